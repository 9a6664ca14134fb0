//! Handles the signals of clients.

use folkmoot_wire::proto::{Ok as Done, SendSignal, server_frame};
use folkmoot_wire::{Code, Fault};
use tokio::time::Instant;

use super::arguments::{group_id, invalid, too_many};
use crate::session::Session;
use crate::signals;
use crate::stats::Counters;

pub(super) async fn send(
    session: &Session,
    request: SendSignal,
) -> Result<server_frame::Body, Fault> {
    let core = &session.core;
    // First, so that a flood reads no rows and takes no lock that other users need.
    if let Err(wait) = session.quota.may_signal(Instant::now()) {
        Counters::add(&core.counters.too_many_requests);
        return Err(too_many("signals", wait));
    }
    let group = group_id(&request.group)?;
    let Some(signal) = request.signal else {
        return Err(invalid("a signal needs a count or a value"));
    };
    // The fan-out ensures that the user of a live session is a member or a watcher.
    if !core.fanout.is_live(&session.recipient, &group) {
        let detail = "the edge is checking your access to the group: try again";
        return Err(match core.fanout.is_active(&session.recipient, &group) {
            true => Fault::new(Code::Unavailable, detail),
            false => invalid("the group is not active: activate it first"),
        });
    }
    signals::send(core, group, Some(session.user), request.name, signal).await?;
    Ok(server_frame::Body::Ok(Done {}))
}
