//! Reads requests from the stream, and starts their handlers.

use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_transport::{FrameRecv, TransportError};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ClientFrame, server_frame};
use folkmoot_wire::{Code, Fault};
use prost::Message;
use tokio::time::{Instant, timeout};

use super::End;
use crate::frames::encode;
use crate::requests::cost::Cost;
use crate::requests::{signals, table};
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
        self.quota.charge(Box::pin(self.welcome(greeting))).await;
        loop {
            // Charges the user also for data without a frame, such as WebSocket pings.
            let received = self.quota.charge(rx.recv());
            let frame = match timeout(self.core.options.idle, received).await {
                Ok(Ok(Some(frame))) => frame,
                Ok(Ok(None)) => return End::Left,
                Ok(Err(error)) => return stream_error(&error),
                Err(_) => return End::Close(Code::IdleTimeout.into()),
            };
            let accepted = self.quota.charge(Box::pin(self.accept(frame)));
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
        self.core.leased().await;
        let len = frame.len();
        let frame = ClientFrame::decode(frame)
            .map_err(|error| close(Code::MalformedFrame, error.to_string()))?;
        if frame.id == 0 && !matches!(frame.request, Some(Request::SendSignal(_))) {
            return Err(close(
                Code::MalformedFrame,
                "a request needs an id other than 0",
            ));
        }
        Counters::add(&self.core.counters.requests);
        let needs = frame.request.as_ref().map(table::needs).unwrap_or_default();
        let bytes = self.open.room(len + needs.list_bytes).await;
        if frame.id == 0 {
            if let Some(request) = frame.request {
                signals::send_unanswered(self, request, bytes).await;
            }
            return Ok(());
        }
        let pending = match PendingRequest::new(self, frame.id, bytes) {
            Ok(pending) => pending,
            Err(NotAccepted::TooMany) => {
                self.refuse_too_many(frame.id).await;
                return Ok(());
            }
            // The client could not tell the two replies apart.
            Err(NotAccepted::Duplicate) => {
                return Err(close(Code::DuplicateRequest, format!("id {}", frame.id)));
            }
        };
        let Some(pending) = self.charge(pending, needs.cost).await else {
            return Ok(());
        };
        let Some(request) = frame.request else {
            pending.reply(Err(Code::UnknownRequest.into())).await;
            return Ok(());
        };
        match table::start(self, pending, request).await {
            ControlFlow::Continue(()) => Ok(()),
            ControlFlow::Break(()) => Err(End::Left),
        }
    }

    /// Charges a request to the user, and returns it. If the user has sent too much, replies with a
    /// refusal and returns `None`.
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
