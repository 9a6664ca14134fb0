//! Handles the signals of clients.

use std::sync::Arc;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Ok as Done, SendSignal};
use folkmoot_wire::{Code, Fault};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;

use super::answer::Reply;
use super::arguments::{group_id, invalid, too_many};
use super::encrypted::refuse_plain;
use crate::session::Session;
use crate::signals;
use crate::stats::Counters;

/// Handles a signal whose sender wants no response. Never waits, so that the session keeps reading:
/// the signal is dropped if too many handlers are running. `bytes` is the permit for the memory of
/// its frame.
pub(crate) async fn send_unanswered(
    session: &Arc<Session>,
    request: Request,
    bytes: Option<OwnedSemaphorePermit>,
) {
    let (Ok(()), Request::SendSignal(signal)) = (refuse_plain(&request), request) else {
        return;
    };
    let owner = Arc::clone(session);
    let mut work = Box::pin(async move {
        let _bytes = bytes;
        let Ok(_permit) = owner.concurrent.try_acquire() else {
            return;
        };
        let _ = send(&owner, signal).await;
    });
    if futures_util::poll!(work.as_mut()).is_pending() {
        session.spawn(work);
    }
}

pub(super) async fn send(session: &Session, request: SendSignal) -> Reply {
    let core = &session.core;
    // Check the rate limit first, so that a flood reads no rows and takes no lock that other users
    // need.
    if let Err(wait) = session.quota.may_signal(Instant::now()) {
        Counters::add(&core.counters.too_many_requests);
        return Err(too_many("signals", wait));
    }
    let group = group_id(&request.group)?;
    let Some(signal) = request.signal else {
        return Err(invalid("a signal needs a count or a value"));
    };
    // A session is live in a group while the fan-out sends it the group's entries, which it does
    // only for a member or a watcher.
    if !core.fanout.is_live(&session.recipient, &group) {
        let detail = "the edge is checking your access to the group: try again";
        return Err(match core.fanout.is_active(&session.recipient, &group) {
            true => Fault::new(Code::Unavailable, detail),
            false => invalid("the group is not active: activate it first"),
        });
    }
    signals::send(core, group, Some(session.user), request.name, signal).await?;
    Ok(Body::Ok(Done {}))
}
