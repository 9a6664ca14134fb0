//! Splits slots off a shard into a new shard.
//!
//! Data under the keys of groups stays where it is; from this command on it
//! belongs to the new shard. Only the shard's own records about groups get new
//! keys. The cost of a split therefore depends on the number of moved groups,
//! not on all groups. Each replica of the new shard starts when it applies this
//! command, and all of them start with the same state.

use folkmoot_storage::keys::slots::{Slots, has_slot};
use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::proto::{
    BeginOutbox, HomePhase, SlotRange, SplitOff, StoredApplied, StoredHome,
};
use folkmoot_wire::{Code, ShardId, Slot};

use super::positions;
use crate::answer::{Answer, ApplyError, done, refuse};
use crate::state::State;

/// Gives the slots from `split.from` on to the new shard `split.shard`.
pub(crate) fn split_off(state: &mut State, split: SplitOff) -> Answer {
    let (first, last) = state.slots();
    let at = Slot(split.from as u16);
    if at > last {
        return done(); // already applied: it was proposed twice
    }
    if at <= first {
        let detail = format!("the shard would keep no slots before {}", at.0);
        return refuse(Code::Invalid, detail);
    }
    let child = ShardId(split.shard);
    let (ours, theirs) = ((first, Slot(at.0 - 1)), (at, last));
    hand_over_homes(state, theirs, child)?;
    let begins = StoredApplied {
        index: state.batch_index(),
        apply_version: state.applied.apply_version,
        next_outbox: 1,
        outbox_waits: undelivered(&state.applied),
        last_hlc: state.applied.last_hlc,
        moves: state.applied.moves,
        has_deadlines: state.applied.has_deadlines,
        cut_fence: state.applied.cut_fence,
        slots: Some(slot_range(theirs)),
        ..StoredApplied::default()
    };
    let key = keys::shards::key(child);
    state
        .view
        .put(Table::Shards, key, value::encode_value(&begins));
    positions::copy_to(state, child)?;
    state.applied.slots = Some(slot_range(ours));
    state.applied.split_at = state.batch_index();
    state.applied.split_off = child.0;
    state.forget_split_homes();
    state.child = Some(child);
    done()
}

/// Gives the new shard the home records of the groups in its slots.
fn hand_over_homes(state: &mut State, slots: Slots, child: ShardId) -> Result<(), ApplyError> {
    let parent = state.config.shard;
    let (from, to) = keys::homes::shard_range(parent);
    for (key, bytes) in state.view.range(Table::Shards, &from, &to)? {
        let (_, group) = keys::homes::parse(&key)?;
        if !has_slot(slots, &group) {
            continue;
        }
        let mut home: StoredHome = value::decode_value(bytes)?;
        // The new shard continues the move, under the old shard's id, which the destination knows
        // as the source.
        if matches!(home.phase(), HomePhase::Leaving | HomePhase::Fenced) && home.leaves_as == 0 {
            home.leaves_as = parent.0;
        }
        state.view.delete(Table::Shards, key);
        let key = keys::homes::key(child, &group);
        state
            .view
            .put(Table::Shards, key, value::encode_value(&home));
    }
    Ok(())
}

/// Computes the new shard's `outbox_waits`: the old shard's next outbox number, or 0 if there is
/// nothing to wait for. The old shard must deliver all lower numbers first, so that no effect
/// overtakes an earlier one of the same group.
fn undelivered(applied: &StoredApplied) -> u64 {
    let last = applied.next_outbox.saturating_sub(1);
    let waits = applied.outbox_acked < last || applied.outbox_waits > 0;
    if waits { last + 1 } else { 0 }
}

/// Lets a new shard's outbox start delivering. The old shard has delivered everything up to
/// `up_to`, and is not itself waiting for another shard.
pub(crate) fn begin_outbox(state: &mut State, begin: BeginOutbox) -> Answer {
    if begin.up_to.saturating_add(1) < state.applied.outbox_waits {
        let detail = "the old shard has not delivered everything from before the split";
        return refuse(Code::Busy, detail);
    }
    state.applied.outbox_waits = 0;
    done()
}

fn slot_range((from, to): Slots) -> SlotRange {
    SlotRange {
        from: u32::from(from.0),
        to: u32::from(to.0),
    }
}

#[cfg(test)]
mod tests;
