//! Effects that arrive from other groups.
//!
//! An outbox delivers each effect at least once. The receiver remembers the highest number of each
//! source shard, so a repeated delivery changes nothing.

use folkmoot_wire::proto::OutboxDelivery;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::{Code, ShardId};

use crate::answer::{Answer, done, refuse};
use crate::rules::sweeps;
use crate::rules::{contacts, create, group_list, invites, names, pairs, private};
use crate::state::group::Group;

/// Applies an effect that another group has sent to this one.
pub(crate) fn deliver(group: &mut Group, delivery: OutboxDelivery) -> Answer {
    let source = ShardId(delivery.source_shard);
    if delivery.number <= group.last_delivery(source)? {
        return done();
    }
    if let Some(Effect::Renamed(renamed)) = &delivery.effect {
        // A repeated delivery must not undo a later change back to the old name.
        if names::receive(group, renamed)? {
            group.put_last_delivery(source, delivery.number);
        }
        return done();
    }
    let Some(user) = group.id().self_user() else {
        let Some(Effect::Block(block)) = &delivery.effect else {
            return refuse(Code::Invalid, "only self groups can receive deliveries");
        };
        group.require_existence()?;
        match block.by.is_empty() {
            true => contacts::receive_block(group, block)?,
            false => pairs::receive_block(group, block)?,
        }
        return done();
    };
    // The first delivery creates the group. Each shard delivers in its own
    // order, so any of them can come first.
    create::create_self(group, user)?;
    match &delivery.effect {
        Some(effect) if !sweeps::admit_effect(group, effect)? => {}
        Some(Effect::Trace(effect)) => sweeps::receive_trace(group, effect)?,
        Some(Effect::Listed(effect)) => group_list::receive(group, effect)?,
        Some(Effect::Contact(effect)) => contacts::receive(group, effect)?,
        Some(Effect::Invite(effect)) => invites::receive(group, effect)?,
        Some(Effect::Told(effect)) => private::receive_notice(group, effect)?,
        Some(Effect::JoinRefusal(effect)) => private::receive_join_refusal(group, effect)?,
        Some(Effect::CreateSelf(_) | Effect::Block(_) | Effect::Renamed(_)) | None => {}
    }
    group.put_last_delivery(source, delivery.number);
    done()
}

#[cfg(test)]
mod tests;
