//! Slow mode: a minimum time between two messages of a member, set by admins.
//!
//! The time is measured by the timestamps of the edges that accepted the
//! messages. Messages that waited during an outage of the home therefore count
//! from the time at which they were sent. Edges apply the same rule while the
//! home is unreachable.

use folkmoot_wire::proto::{GroupKind, GroupValue, MemberAuthority, Role, SlowBody};
use folkmoot_wire::{Code, Fault, MessageId, limits};

use super::authority::Actor;
use super::sequence::Request;
use super::{Answer, ChatMachine, Step, done, refuse};

/// The time, in milliseconds, that a member must wait before a message sent at
/// `said_ms` is allowed. Admins never wait. A message that is older than the
/// last one by at least the interval is allowed too: it was sent during an
/// outage.
#[must_use]
pub fn must_wait(group: &GroupValue, who: &MemberAuthority, said_ms: u64) -> Option<u64> {
    let last = who.posted_ms;
    let waits = who.role < Role::Admin as i32 && last.abs_diff(said_ms) < group.slow_ms;
    waits.then(|| last.saturating_add(group.slow_ms).saturating_sub(said_ms))
}

impl ChatMachine {
    /// Sets the interval, or ends slow mode.
    pub(super) fn slow(&mut self, step: &Step, request: &Request) -> Answer {
        let body: SlowBody = match request.body() {
            Ok(body) => body,
            Err(fault) => return Ok(Err(fault)),
        };
        let most = limits::SLOW_MAX.as_millis() as u64;
        if body.interval_ms > most {
            return refuse(Code::Invalid, format!("interval_ms can be at most {most}"));
        }
        let actor = match self.require_role(request, Role::Admin)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        if actor.group.kind() != GroupKind::Group {
            return refuse(Code::Forbidden, "only ordinary groups have a slow mode");
        }
        if actor.group.slow_ms == body.interval_ms {
            return done();
        }
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        let group = GroupValue {
            seq: header.seq,
            quiet: 0,
            slow_ms: body.interval_ms,
            ..actor.group
        };
        self.put_group_value(request.group, group)?;
        Self::committed(&header)
    }

    /// Refuses a message that arrives too soon.
    pub(super) fn too_soon(request: &Request, actor: &Actor) -> Option<Fault> {
        let wait = must_wait(&actor.group, &actor.sender.authority, said_ms(request))?;
        let detail = format!(
            "slow mode allows one message every {} ms",
            actor.group.slow_ms
        );
        Some(Fault::new(Code::SlowMode, detail).retry_after(wait))
    }

    /// The time of the last message to store in the sender's row. `None` if
    /// slow mode does not apply to the sender.
    pub(super) fn posted_ms(request: &Request, actor: &Actor) -> Option<u64> {
        let counts = actor.group.slow_ms > 0 && actor.sender.rank() < Role::Admin as i32;
        counts.then(|| actor.sender.authority.posted_ms.max(said_ms(request)))
    }
}

/// The time at which an edge accepted the message, in milliseconds since 1970.
pub(super) fn said_ms(request: &Request) -> u64 {
    MessageId::from_slice(&request.append.id).map_or(0, |id| id.hlc.millis())
}
