//! Open requests: the session counts them, and answers each exactly once.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::server_frame;
use folkmoot_wire::{Code, Fault, limits};
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

use super::Session;
use crate::frames::encode;
use crate::overload::compression::is_compressible;
use crate::overload::history_budget::PageReservation;

/// The open requests of one session.
pub(crate) struct OpenRequests {
    ids: Mutex<BTreeSet<u64>>,
    max_count: usize,
    count: Arc<Semaphore>,
    max_bytes: usize,
    bytes: Arc<Semaphore>,
}

/// Why the session does not accept a request.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum NotAccepted {
    /// An open request has the same id.
    Duplicate,
    /// Too many requests are open.
    TooMany,
}

impl OpenRequests {
    pub(super) fn new(max_count: usize, max_bytes: usize) -> Self {
        Self {
            ids: Mutex::default(),
            max_count,
            count: Arc::new(Semaphore::new(max_count)),
            max_bytes,
            bytes: Arc::new(Semaphore::new(max_bytes)),
        }
    }

    /// Waits until `len` bytes of the session's memory budget are free, and reserves them. Never
    /// `None` in practice, because the semaphore is never closed.
    pub(crate) async fn room(&self, len: usize) -> Option<OwnedSemaphorePermit> {
        let permits = len.clamp(1, self.max_bytes) as u32;
        Arc::clone(&self.bytes)
            .acquire_many_owned(permits)
            .await
            .ok()
    }

    /// Registers an open request. The permit counts it against `max_count` until it is dropped.
    fn add(&self, id: u64) -> Result<OwnedSemaphorePermit, NotAccepted> {
        let mut ids = self.ids.lock();
        if ids.contains(&id) {
            return Err(NotAccepted::Duplicate);
        }
        let permit = Arc::clone(&self.count)
            .try_acquire_owned()
            .map_err(|_| NotAccepted::TooMany)?;
        ids.insert(id);
        Ok(permit)
    }

    /// Whether every request has had its reply encoded, or was dropped.
    fn is_empty(&self) -> bool {
        self.ids.lock().is_empty()
    }

    /// Waits until every request is answered.
    pub(crate) async fn all_answered(&self) {
        // The semaphore is never closed, so this cannot fail.
        let _ = self.count.acquire_many(self.max_count as u32).await;
    }
}

/// An open request. It is dropped without an answer only when the session ends.
pub(crate) struct PendingRequest {
    pub(crate) session: Arc<Session>,
    id: u64,
    /// Whether `id` has been released, so that the client may use it again.
    answered: AtomicBool,
    _count: OwnedSemaphorePermit,
    _bytes: Option<OwnedSemaphorePermit>,
}

impl PendingRequest {
    pub(crate) fn new(
        session: &Arc<Session>,
        id: u64,
        bytes: Option<OwnedSemaphorePermit>,
    ) -> Result<Self, NotAccepted> {
        let count = session.open.add(id)?;
        Ok(Self {
            session: Arc::clone(session),
            id,
            answered: AtomicBool::new(false),
            _count: count,
            _bytes: bytes,
        })
    }

    /// Replies. Waits while the queue to the client is full.
    pub(crate) async fn reply(self, result: Result<server_frame::Body, Fault>) {
        let frame = self.frame(result);
        self.session.recipient.outbound.reply(frame).await;
    }

    /// Replies before all other queued frames, so that a user on a slow link learns at once
    /// whether a message was accepted.
    pub(crate) async fn reply_first(self, result: Result<server_frame::Body, Fault>) {
        let frame = self.frame(result);
        let more = !self.session.open.is_empty();
        let outbound = &self.session.recipient.outbound;
        outbound.reply_first(frame, more).await;
    }

    /// Replies with a page of history.
    pub(crate) async fn reply_page(
        self,
        result: Result<LogPage, Fault>,
        reservation: PageReservation,
    ) {
        let frame = match result {
            Ok(page) => self
                .session
                .deflate(self.id, self.limited(page.frame(self.id))),
            Err(fault) => self.frame(Err(fault)),
        };
        let page = reservation.attach_to(frame);
        self.session.recipient.outbound.reply_page(page).await;
    }

    /// Encodes the reply for callers that queue it themselves. From now on the client may use
    /// the id again, but the request counts as open until it is dropped.
    pub(crate) fn frame(&self, result: Result<server_frame::Body, Fault>) -> Bytes {
        let mut body = result.unwrap_or_else(|fault| server_frame::Body::Error(fault.into()));
        self.session.withhold(&mut body);
        if is_compressible(&body) {
            let frame = self.limited(encode(self.id, body));
            return self.session.deflate(self.id, frame);
        }
        self.limited(encode(self.id, body))
    }

    /// Releases the request's id and returns `frame`, or an error frame if `frame` is too large.
    fn limited(&self, frame: Bytes) -> Bytes {
        self.release_id();
        if frame.len() <= limits::CLIENT_FRAME_MAX {
            return frame;
        }
        let detail = format!("the reply has {} bytes: request less", frame.len());
        let fault = Fault::new(Code::TooLarge, detail);
        encode(self.id, server_frame::Body::Error(fault.into()))
    }

    fn release_id(&self) {
        if !self.answered.swap(true, Ordering::AcqRel) {
            self.session.open.ids.lock().remove(&self.id);
        }
    }
}

impl Drop for PendingRequest {
    fn drop(&mut self) {
        self.release_id();
    }
}
