//! Runs the handlers whose order does not matter, and sends their replies.

use std::pin::Pin;
use std::sync::Arc;

use folkmoot_wire::Fault;
use folkmoot_wire::proto::server_frame::Body;

use crate::session::{PendingRequest, Session};

/// The result of a request handler: the body of the reply, or the error that the client gets.
pub(super) type Reply = Result<Body, Fault>;

/// The future of a request handler, not yet polled.
pub(super) type Handler = Pin<Box<dyn Future<Output = Reply> + Send>>;

/// How large the reply to a request can be. A session runs fewer handlers with large replies at the
/// same time.
pub(super) enum ReplySize {
    Small,
    /// The reply may be as large as a frame.
    Large,
}

/// Runs a handler and sends its reply. Never waits: a handler that has to wait continues in a task.
pub(super) async fn answer(
    session: &Arc<Session>,
    pending: PendingRequest,
    size: ReplySize,
    handler: Handler,
) {
    let owner = Arc::clone(session);
    let mut work = Box::pin(async move {
        let concurrent = match size {
            ReplySize::Small => &owner.concurrent,
            ReplySize::Large => &owner.concurrent_large,
        };
        // The semaphores are never closed.
        let _permit = concurrent.acquire().await;
        let result = match owner.wait_for_quota().await {
            Ok(()) => handler.await,
            Err(fault) => Err(fault),
        };
        pending.reply(result).await;
    });
    // Most requests need only local data and finish at once, without a task.
    if futures_util::poll!(work.as_mut()).is_pending() {
        session.spawn(work);
    }
}
