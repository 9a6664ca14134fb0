//! Changes the voters of shards, one change per shard at a time, and removes
//! nodes.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use folkmoot_wire::proto::{DrainNode, MetaState, MoveShard, NodeRecord, RemoveNode, SettleShard};
use folkmoot_wire::{Code, Fault, limits};

use super::checks::{invalid, may_vote, shard_at_change};
use super::{jurisdictions, splits};
use crate::placement::plan::takes_votes;

fn node(state: &mut MetaState, id: u32) -> Result<&mut NodeRecord, Fault> {
    let node = state.nodes.iter_mut().find(|node| node.id == id);
    node.ok_or_else(|| invalid(format!("node {id} does not exist")))
}

/// Starts a change of voters, or replaces one that cannot finish.
pub(super) fn start(state: &mut MetaState, to: MoveShard) -> Result<u32, Fault> {
    let next: BTreeSet<u32> = to.next.into_iter().collect();
    if next.is_empty() || next.len() > limits::VOTERS_MAX {
        let most = limits::VOTERS_MAX;
        return Err(invalid(format!("a shard must have 1 to {most} voters")));
    }
    for id in &next {
        if node(state, *id)?.left {
            return Err(invalid(format!("node {id} has left")));
        }
        if node(state, *id)?.no_votes {
            return Err(invalid(format!("node {id} only serves clients")));
        }
    }
    jurisdictions::check_voters(state, to.shard, &next)?;
    if splits::is_under_way(state, to.shard) {
        let detail = format!("shard {} is being split", to.shard);
        return Err(Fault::new(Code::Busy, detail));
    }
    let record = shard_at_change(state, to.shard, to.change)?;
    let tried = record.tried.iter().chain(&record.next).copied();
    let tried: BTreeSet<u32> = tried.collect();
    record.tried = tried.into_iter().collect();
    record.next = next.into_iter().collect();
    record.change += 1;
    Ok(0)
}

/// Finishes a change: only the new voters vote from now on.
pub(super) fn settle(state: &mut MetaState, settled: &SettleShard) -> Result<u32, Fault> {
    let record = shard_at_change(state, settled.shard, settled.change)?;
    if record.next.is_empty() {
        return Err(invalid("no change of voters is in progress"));
    }
    record.voters = std::mem::take(&mut record.next);
    record.tried.clear();
    record.change += 1;
    Ok(0)
}

/// Starts or stops draining a node, which moves all its replicas to other nodes.
pub(super) fn drain(state: &mut MetaState, drain: &DrainNode) -> Result<u32, Fault> {
    let changed = NodeRecord {
        draining: drain.draining,
        ..node(state, drain.node)?.clone()
    };
    if changed.left {
        return Err(invalid(format!("node {} has left", drain.node)));
    }
    if takes_votes(&changed) {
        // If the node's region was removed, this undoes the removal.
        let name = &changed.region;
        jurisdictions::check_return(state, name)?;
        if let Some(region) = state.regions.iter_mut().find(|region| region.name == *name) {
            region.heir = 0;
        }
    }
    *node(state, drain.node)? = changed;
    Ok(drain.node)
}

/// Removes a node permanently. No shard may depend on it.
pub(super) fn remove(state: &mut MetaState, remove: &RemoveNode) -> Result<u32, Fault> {
    let mut kept = state.shards.iter();
    if let Some(shard) = kept.find(|shard| may_vote(shard).contains(&remove.node)) {
        let what = match shard.id {
            0 => "the meta shard".to_owned(),
            id => format!("shard {id}"),
        };
        let detail = format!("node {} may vote on {what}: drain it first", remove.node);
        return Err(Fault::new(Code::Forbidden, detail));
    }
    node(state, remove.node)?.left = true;
    Ok(remove.node)
}
