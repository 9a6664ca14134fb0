//! Splits shards by their slots. The meta shard decides which slots belong to
//! the new shard, and the log of the old shard decides when, through a command
//! of its leader. A split cannot be undone, and it needs nothing but a working
//! old shard. Neither shard gets other voters until the split is known to be
//! done, so that both start with the same ones.

#[cfg(test)]
mod tests;

use folkmoot_wire::proto::{MetaState, SettleSplit, ShardRecord, SplitShard};
use folkmoot_wire::{Code, Fault, ShardId, limits};

use super::checks::{invalid, shard_at_change};

/// Whether the shard is part of a split that is not done yet.
pub(super) fn is_under_way(state: &MetaState, shard: u32) -> bool {
    let mut unborn = state.shards.iter().filter(|record| record.unborn);
    unborn.any(|record| record.id == shard || record.parent == shard)
}

/// Begins a split that gives the slots from `split.at` on to a new shard. Returns that shard's id.
pub(super) fn start(state: &mut MetaState, split: &SplitShard) -> Result<u32, Fault> {
    if split.shard == ShardId::META.0 {
        return Err(invalid("the meta shard has no slots"));
    }
    let busy = |why: &str| Fault::new(Code::Busy, format!("shard {}: {why}", split.shard));
    if is_under_way(state, split.shard) {
        return Err(busy("a split is in progress"));
    }
    let id = state.next_shard;
    let record = shard_at_change(state, split.shard, split.change)?;
    if !record.next.is_empty() || !record.tried.is_empty() {
        return Err(busy(
            "its voters are changing: try again when the change is done",
        ));
    }
    let (from, to, at) = (record.slot_from, record.slot_to, split.at);
    if at <= from || at > to {
        let first = from + 1;
        return Err(invalid(match first > to {
            true => format!(
                "shard {} has only one slot and cannot be split",
                split.shard
            ),
            false => format!(
                "shard {} can only be split at a slot from {first} to {to}",
                split.shard
            ),
        }));
    }
    let child = ShardRecord {
        id,
        slot_from: at,
        slot_to: to,
        // The Raft terms of the new shard start from the beginning, so it needs a higher generation
        // to keep its epochs rising.
        generation: record.generation + 1,
        // The new shard starts with the state of its parent.
        change: 1,
        parent: record.id,
        unborn: true,
        slots_made: 0,
        ..record.clone()
    };
    let region = child.region;
    let held = state.shards.iter().filter(|record| record.region == region);
    if held.count() >= limits::SHARDS_PER_REGION_MAX as usize {
        let most = limits::SHARDS_PER_REGION_MAX;
        return Err(Fault::new(
            Code::TooLarge,
            format!("a region can have at most {most} shards"),
        ));
    }
    let record = shard_at_change(state, split.shard, split.change)?;
    record.slots_made = match record.slots_made {
        0 => to - from + 1,
        made => made,
    };
    record.slot_to = at - 1;
    record.change += 1;
    state.shards.push(child);
    state.next_shard += 1;
    Ok(id)
}

/// Finishes a split: the new shard has a leader.
pub(super) fn settle(state: &mut MetaState, settled: &SettleSplit) -> Result<u32, Fault> {
    let record = shard_at_change(state, settled.shard, settled.change)?;
    if !record.unborn {
        return Err(invalid("no split is in progress"));
    }
    record.unborn = false;
    record.change += 1;
    Ok(record.id)
}
