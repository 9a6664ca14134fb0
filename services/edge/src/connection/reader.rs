//! Reads requests from the stream, and starts their handlers.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_transport::{FrameRecv, TransportError};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ClientFrame, History, Pong, Resume, server_frame};
use folkmoot_wire::{Code, Fault, limits};
use prost::Message;
use tokio::time::{Instant, timeout};

use super::End;
use super::cost::{Cost, cost};
use crate::frames::encode;
use crate::requests::{self, history, send, settings};
use crate::session::activation_queue::ActivationRequest;
use crate::session::pending_request::NotAccepted;
use crate::session::{Greeting, PendingRequest, Session};
use crate::stats::Counters;

/// How long a client with too many open requests should wait, in milliseconds.
const TOO_MANY_RETRY_MS: u64 = 100;

impl Session {
    /// Welcomes the client, and reads until the session has to end.
    pub(super) async fn read(
        self: &Arc<Self>,
        greeting: Box<Greeting>,
        rx: &mut Box<dyn FrameRecv>,
    ) -> End {
        // The rare steps are boxed, so that they do not enlarge the task of every idle
        // session.
        Box::pin(self.quota.charge(self.welcome(greeting))).await;
        loop {
            // Charges the user also for data without a frame, such as WebSocket pings.
            let received = self.quota.charge(rx.recv());
            let frame = match timeout(self.core.options.idle, received).await {
                Ok(Ok(Some(frame))) => frame,
                Ok(Ok(None)) => return End::Left,
                Ok(Err(error)) => return stream_error(&error),
                Err(_) => return End::Close(Code::IdleTimeout.into()),
            };
            let accepted = Box::pin(self.quota.charge(self.accept(frame)));
            if let Err(end) = accepted.await {
                return end;
            }
            if self.quota.debt(Instant::now()).is_some() {
                Box::pin(self.quota.delay_frame()).await;
            }
        }
    }

    /// Accepts one frame. Returns an error if the session has to end.
    async fn accept(self: &Arc<Self>, frame: Bytes) -> Result<(), End> {
        let len = frame.len();
        let frame = ClientFrame::decode(frame)
            .map_err(|error| close(Code::MalformedFrame, error.to_string()))?;
        if frame.id == 0 {
            return Err(close(
                Code::MalformedFrame,
                "a request needs an id other than 0",
            ));
        }
        Counters::add(&self.core.counters.requests);
        let bytes = self.open.room(len + list_bytes(frame.request.as_ref()));
        let request = match PendingRequest::new(self, frame.id, bytes.await) {
            Ok(request) => request,
            Err(NotAccepted::TooMany) => {
                self.refuse_too_many(frame.id).await;
                return Ok(());
            }
            // The client could not tell the two replies apart.
            Err(NotAccepted::Duplicate) => {
                return Err(close(Code::DuplicateRequest, format!("id {}", frame.id)));
            }
        };
        self.dispatch(request, frame.request).await
    }

    async fn dispatch(
        self: &Arc<Self>,
        pending: PendingRequest,
        request: Option<Request>,
    ) -> Result<(), End> {
        let cost = request.as_ref().map_or(Cost::FREE, cost);
        let Some(pending) = self.charge(pending, cost).await else {
            return Ok(());
        };
        match request {
            None => pending.reply(Err(Code::UnknownRequest.into())).await,
            Some(Request::Goodbye(_)) => return Err(End::Left),
            Some(Request::Hello(_)) => {
                let fault = Fault::new(Code::Invalid, "this session has already had its Hello");
                pending.reply(Err(fault)).await;
            }
            Some(Request::Ping(_)) => {
                self.recipient.outbound.end_idle_streams();
                let pong = self.core.cluster_port.stamp().map(|stamp| {
                    let stamp = stamp.as_u64();
                    server_frame::Body::Pong(Pong { stamp })
                });
                pending.reply(pong).await;
            }
            Some(Request::Send(request)) => send::send(self, pending, request).await,
            Some(Request::UpdateProfile(request)) => {
                send::update_profile(self, pending, request).await;
            }
            Some(Request::ChangeSettings(request)) => {
                settings::change(self, pending, request).await;
            }
            Some(Request::Activate(request)) => {
                self.queue_activation(ActivationRequest::Activate(pending, request));
            }
            Some(Request::Deactivate(request)) => {
                self.queue_activation(ActivationRequest::Deactivate(pending, request));
            }
            Some(Request::History(request)) => {
                let session = Arc::clone(self);
                self.spawn(async move { session.reply_history(pending, request).await });
            }
            Some(request) => {
                let session = Arc::clone(self);
                let mut handler = Box::pin(async move {
                    let concurrent = match may_be_large(&request) {
                        true => &session.concurrent_large,
                        false => &session.concurrent,
                    };
                    // The semaphores are never closed.
                    let _permit = concurrent.acquire().await;
                    let result = match session.wait_for_quota().await {
                        Ok(()) => requests::answer(&session, request).await,
                        Err(fault) => Err(fault),
                    };
                    pending.reply(result).await;
                });
                // Most requests need only local data and finish at once, without a task.
                if futures_util::poll!(handler.as_mut()).is_pending() {
                    self.spawn(handler);
                }
            }
        }
        Ok(())
    }

    /// Replies with a page of history when there is memory for it.
    async fn reply_history(self: Arc<Self>, pending: PendingRequest, request: History) {
        if let Err(fault) = self.wait_for_quota().await {
            return pending.reply(Err(fault)).await;
        }
        match self.core.history_budget.reserve(&self.pages).await {
            Some(reservation) => {
                let result = history::history(&self, &request).await;
                pending.reply_page(result, reservation).await;
            }
            None => {
                Counters::add(&self.core.counters.refused_pages);
                let fault = self.retry_within(limits::PAGES_RETRY, Code::Busy);
                pending.reply(Err(fault)).await;
            }
        }
    }

    /// Charges a request to the user. Refuses it if the user has sent too much.
    async fn charge(&self, pending: PendingRequest, cost: Cost) -> Option<PendingRequest> {
        let now = Instant::now();
        let (what, wait) = if cost.sends > 0
            && let Err(wait) = self.quota.may_send(cost.sends, now)
        {
            ("sends", wait)
        } else if cost.bytes > 0
            && let Err(wait) = self.quota.may_store(cost.bytes, now)
        {
            ("the daily amount of messages", wait)
        } else {
            return Some(pending);
        };
        Counters::add(&self.core.counters.too_many_requests);
        let ms = (wait.as_millis() as u64).max(1);
        let fault = Fault::new(Code::TooManyRequests, what).retry_after(ms);
        pending.reply_first(Err(fault)).await;
        None
    }

    async fn refuse_too_many(&self, id: u64) {
        Counters::add(&self.core.counters.too_many_requests);
        let fault = Fault::new(Code::TooManyRequests, "open requests");
        let fault = fault.retry_after(TOO_MANY_RETRY_MS);
        let frame = encode(id, server_frame::Body::Error(fault.into()));
        self.recipient.outbound.reply(frame).await;
    }
}

/// The memory that the lists of a request take in addition to its frame. An item may have
/// only one or two bytes in the frame. Counts the requests that may have to wait.
fn list_bytes(request: Option<&Request>) -> usize {
    let (items, item) = match request {
        Some(Request::Activate(request)) => (request.groups.len(), size_of::<Resume>()),
        Some(Request::Deactivate(request)) => (request.groups.len(), size_of::<Bytes>()),
        Some(Request::GetCursors(request)) => (request.users.len(), size_of::<Bytes>()),
        Some(Request::WatchPresence(request)) => (request.users.len(), size_of::<Bytes>()),
        Some(Request::GetReceipts(request)) => (request.seqs.len(), size_of::<u64>()),
        Some(Request::UpdateOwn(request)) => (request.hide.len(), size_of::<u64>()),
        _ => (0, 0),
    };
    items * item
}

/// Whether the reply may be as large as a frame.
fn may_be_large(request: &Request) -> bool {
    matches!(
        request,
        Request::GetMembers(_)
            | Request::GetCursors(_)
            | Request::GetReaders(_)
            | Request::GetProfile(_)
            | Request::GetSettings(_)
            | Request::GetUnread(_)
            | Request::ListGroups(_)
            | Request::GetContacts(_)
            | Request::GetInvites(_)
            | Request::GetOwn(_)
    )
}

fn close(code: Code, detail: impl Into<String>) -> End {
    End::Close(Fault::new(code, detail))
}

/// Decides how the session ends after an error of the stream. The client learns about an
/// invalid frame; after other errors it is no longer connected.
fn stream_error(error: &TransportError) -> End {
    match error.code() {
        code @ (Code::FrameTooLarge | Code::MalformedFrame) => close(code, error.to_string()),
        _ => End::Left,
    }
}
