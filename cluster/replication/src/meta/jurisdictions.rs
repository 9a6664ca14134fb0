//! Puts regions into jurisdictions, and records which nodes abroad may still store their data.
//!
//! The data of a region comes under a jurisdiction at most once, and never leaves it. A node's
//! confirmation therefore cannot be outdated. A node is *abroad* for a region if it is outside that
//! region's jurisdiction. The *heir* of a removed region is the region that has taken over its
//! shards.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_wire::proto::{ConfirmSettled, MetaState, NodeRecord, SetJurisdiction};
use folkmoot_wire::{Code, Fault, RegionId, ShardId, limits, version};

use super::checks::{check_supported, invalid, may_vote};
use super::providers;
use crate::placement::residency::{of_data, of_nodes_in, permits};

/// Gives the regions their jurisdiction. A repetition changes nothing.
pub(super) fn set(state: &mut MetaState, set: &SetJurisdiction) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_18)?;
    check_name(&set.jurisdiction)?;
    if set.regions.is_empty() {
        return Err(invalid("the command does not name a region"));
    }
    for name in &set.regions {
        let Some(region) = state.regions.iter().find(|region| region.name == *name) else {
            let detail = format!("region {name} does not exist");
            return Err(Fault::new(Code::UnknownRegion, detail));
        };
        if region.heir != 0 {
            let detail = format!("region {name} was removed");
            return Err(Fault::new(Code::UnknownRegion, detail));
        }
        if !region.jurisdiction.is_empty() && region.jurisdiction != set.jurisdiction {
            return Err(invalid(format!(
                "region {name} belongs to jurisdiction {}, and the jurisdiction of a region never changes",
                region.jurisdiction
            )));
        }
    }
    let mut members = state.nodes.iter().filter(|node| !node.left);
    if let Some(NodeRecord { id, .. }) = members.find(|node| is_older(node)) {
        return Err(invalid(format!(
            "node {id} has not run this version of Folkmoot yet, and an older one would ignore the jurisdiction: \
             start the node with this version, or remove it"
        )));
    }
    let before = confined(state);
    for region in &mut state.regions {
        if set.regions.contains(&region.name) {
            region.jurisdiction.clone_from(&set.jurisdiction);
        }
    }
    start_settling(state, &before);
    Ok(0)
}

/// Whether the node may run a build without jurisdictions. Such a build stores whatever it follows.
/// It also drops the jurisdictions from its copy of the state, which other nodes may fetch.
fn is_older(node: &NodeRecord) -> bool {
    node.apply_version < version::APPLY_18
}

/// Refuses a new node whose build would ignore the cluster's jurisdictions.
pub(super) fn check_joining(state: &MetaState, node: &NodeRecord) -> Result<(), Fault> {
    match is_older(node) && !confined(state).is_empty() {
        true => Err(invalid(
            "the cluster has a jurisdiction, which this version of Folkmoot would ignore: upgrade the node first",
        )),
        false => Ok(()),
    }
}

fn check_name(name: &str) -> Result<(), Fault> {
    let most = limits::JURISDICTION_NAME_MAX;
    let is_allowed = |byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
    match (1..=most).contains(&name.len()) && name.bytes().all(is_allowed) {
        true => Ok(()),
        false => Err(invalid(format!(
            "the name of a jurisdiction must have 1 to {most} lowercase letters, digits or hyphens"
        ))),
    }
}

/// The ids of the regions whose data is under a jurisdiction.
pub(super) fn confined(state: &MetaState) -> BTreeSet<u32> {
    let ids = state.regions.iter().map(|region| region.id);
    ids.filter(|id| of_data(state, RegionId(*id as u16)).is_some())
        .collect()
}

/// The ids of the nodes that may not store the data of a region, and have not left.
fn nodes_abroad(state: &MetaState, region: u32) -> Vec<u32> {
    let members = state.nodes.iter().filter(|node| !node.left);
    let abroad = members.filter(|node| !permits(state, &node.region, RegionId(region as u16)));
    abroad.map(|node| node.id).collect()
}

/// Lists the nodes abroad as `unsettled` in each region that has newly come under a jurisdiction,
/// so that each must confirm that it stores no data of the region. `before` has the ids of the
/// regions that were already under a jurisdiction.
pub(super) fn start_settling(state: &mut MetaState, before: &BTreeSet<u32>) {
    for at in 0..state.regions.len() {
        let id = state.regions[at].id;
        let home = of_data(state, RegionId(id as u16));
        if home.is_none() || before.contains(&id) {
            continue;
        }
        let mut unsettled = nodes_abroad(state, id);
        // The shards of a region abroad outlast its nodes, and their logs still need the purge.
        let mut shards = state
            .shards
            .iter()
            .filter(|shard| shard.id != ShardId::META.0);
        if unsettled.is_empty()
            && shards.any(|shard| of_data(state, RegionId(shard.region as u16)) != home)
        {
            let member = state.nodes.iter().find(|node| !node.left);
            unsettled.extend(member.map(|node| node.id));
        }
        state.regions[at].unsettled = unsettled;
    }
}

/// Expects a new confirmation from every node abroad, because a restore has put all data on one
/// node, and has begun new logs. With a jurisdiction, also raises the apply version, because an
/// older release would ignore it. The restoring node can do that, because it is the only voter.
pub fn settle_again(state: &mut MetaState, now: u64) {
    if !confined(state).is_empty() {
        providers::raise_apply_version(state, now, version::APPLY_18);
    }
    for at in 0..state.regions.len() {
        state.regions[at].unsettled = nodes_abroad(state, state.regions[at].id);
    }
}

/// Confines the regions of a restored `state` as they were in a `later` state of the cluster,
/// because a restore must not undo a jurisdiction. A region that was later removed into a
/// jurisdiction gets that heir, if the heir exists in `state`.
pub fn confine_as_in(state: &mut MetaState, later: &MetaState) {
    let before = confined(state);
    // A restored cluster gives out the ids of later regions again, so only names are comparable.
    let ids: BTreeMap<String, u32> = (state.regions.iter())
        .map(|region| (region.name.clone(), region.id))
        .collect();
    for region in &later.regions {
        let Some(&id) = ids.get(&region.name) else {
            continue;
        };
        let heir = later.regions.iter().find(|heir| heir.id == region.heir);
        let heir = heir.filter(|heir| !heir.jurisdiction.is_empty());
        let heir = heir.and_then(|heir| ids.get(&heir.name).copied());
        if before.contains(&id) || (heir.is_none() && region.jurisdiction.is_empty()) {
            continue;
        }
        for record in &mut state.regions {
            if record.id == id {
                record.jurisdiction.clone_from(&region.jurisdiction);
                record.heir = heir.unwrap_or(0);
            } else if record.heir == id {
                record.heir = heir.unwrap_or(id);
            }
        }
    }
}

/// Records a node's confirmation that all nodes have purged their Raft logs, and that this node, if
/// it is abroad, stores nothing of the region. Returns the node's id. A repetition changes nothing.
pub(super) fn confirm(state: &mut MetaState, settled: &ConfirmSettled) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_18)?;
    let (node, id) = (settled.node, settled.region);
    let abroad = nodes_abroad(state, id);
    let mut shards = state.shards.iter().filter(|shard| shard.region == id);
    if abroad.contains(&node)
        && let Some(shard) = shards.find(|shard| may_vote(shard).contains(&node))
    {
        let detail = format!("node {node} still has a replica of shard {}", shard.id);
        return Err(Fault::new(Code::Busy, detail));
    }
    let region = state.regions.iter_mut().find(|region| region.id == id);
    let region = region.ok_or(Code::UnknownRegion)?;
    // A node that has left or come home stays listed until now, as a record of the missing purge.
    region
        .unsettled
        .retain(|other| *other != node && abroad.contains(other));
    Ok(node)
}

/// Refuses nodes abroad as new voters of a shard. Nodes abroad that are already voters may stay,
/// until nodes inside the jurisdiction replace them.
pub(super) fn check_voters(
    state: &MetaState,
    shard: u32,
    next: &BTreeSet<u32>,
) -> Result<(), Fault> {
    let Some(shard) = state.shards.iter().find(|record| record.id == shard) else {
        return Ok(());
    };
    let nodes = state.nodes.iter();
    let mut new = nodes.filter(|node| next.contains(&node.id) && !shard.voters.contains(&node.id));
    match new.find(|node| !permits(state, &node.region, RegionId(shard.region as u16))) {
        Some(node) => Err(invalid(format!(
            "node {} is outside the jurisdiction of shard {}",
            node.id, shard.id
        ))),
        None => Ok(()),
    }
}

/// Refuses an heir that would take the data of a removed region out of its jurisdiction.
pub(super) fn check_heir(state: &MetaState, removed: u32, heir: &str) -> Result<(), Fault> {
    let removed = RegionId(removed as u16);
    match of_data(state, removed).filter(|_| !permits(state, heir, removed)) {
        Some(name) => Err(invalid(format!(
            "the shards must stay in jurisdiction {name}, and region {heir} is outside it: name one of its regions with --to. \
             If none is left, start a node in a new region, and run `folkmoot region set REGION --jurisdiction {name}`"
        ))),
        None => Ok(()),
    }
}

/// Refuses to give a removed region its shards back if those shards have since come under a
/// jurisdiction that the region is not in.
pub(super) fn check_return(state: &MetaState, name: &str) -> Result<(), Fault> {
    let region = state.regions.iter().find(|region| region.name == name);
    let current = region.and_then(|region| of_data(state, RegionId(region.id as u16)));
    match current.filter(|current| of_nodes_in(state, name) != Some(*current)) {
        Some(current) => Err(invalid(format!(
            "region {name} cannot return, because its shards now belong to jurisdiction {current}: start nodes in a region with another name"
        ))),
        None => Ok(()),
    }
}
