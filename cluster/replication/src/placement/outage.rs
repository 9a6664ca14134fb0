//! Describes for operators which nodes, regions and shard majorities a cluster has lost or
//! regained.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;

use folkmoot_wire::{NodeId, ShardId};

use super::{Placement, Shard};

/// Maximum number of ids that a list shows. Further ids are only counted.
const LISTED: usize = 8;

/// The parts of a cluster that do not work.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Outage {
    /// The unreachable nodes, each with its region.
    nodes: BTreeMap<NodeId, String>,
    /// Regions without a reachable node.
    regions: BTreeSet<String>,
    /// Shards without a majority of reachable voters.
    stopped: BTreeSet<ShardId>,
    /// Shards that have lost a voter, and would lose their majority with one more.
    endangered: BTreeSet<ShardId>,
}

/// A change of an outage, for the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    /// A node, region or majority was lost.
    Worse(String),
    /// A node, region or majority is back.
    Better(String),
}

impl Outage {
    /// Calculates the outage. `is_alive` says which nodes are reachable.
    #[must_use]
    pub fn of(placement: &Placement, is_alive: impl Fn(NodeId) -> bool) -> Self {
        let mut outage = Self::default();
        let mut living_regions = BTreeSet::new();
        for (id, node) in placement.nodes() {
            if is_alive(id) {
                living_regions.insert(&node.region);
            } else if !node.temporary {
                outage.nodes.insert(id, node.region.clone());
            }
        }
        let regions = outage.nodes.values();
        let lost = regions.filter(|region| !living_regions.contains(region));
        outage.regions = lost.cloned().collect();
        for shard in placement.all_shards() {
            let living = shard.voters.iter().filter(|node| is_alive(**node)).count();
            if living == shard.voters.len() {
                continue;
            }
            if living < shard.majority() {
                outage.stopped.insert(shard.id);
            } else if living == shard.majority() {
                outage.endangered.insert(shard.id);
            }
        }
        outage
    }

    /// The number of unreachable nodes.
    #[must_use]
    pub fn unreachable_nodes(&self) -> usize {
        self.nodes.len()
    }

    /// The shards without a majority of reachable voters, including the meta shard.
    #[must_use]
    pub fn stopped_shards(&self) -> &BTreeSet<ShardId> {
        &self.stopped
    }

    /// Describes each problem, the worst first. Empty if nothing is wrong.
    #[must_use]
    pub fn problems(&self) -> Vec<String> {
        let mut problems = majority_lost(&self.stopped);
        problems.extend(self.regions.iter().map(|region| region_lost(region)));
        let single = self.nodes.iter();
        let single = single.filter(|(_, region)| !self.regions.contains(*region));
        let single: Vec<NodeId> = single.map(|(node, _)| *node).collect();
        if !single.is_empty() {
            problems.push(format!("unreachable: {}", list("node", &single)));
        }
        problems.extend(self.next_loss());
        problems
    }

    /// The changes since the outage `before`. A dead node that an operator has removed is no longer
    /// part of the outage, but is not reported as back.
    #[must_use]
    pub fn changes_since(&self, before: &Self, placement: &Placement) -> Vec<Change> {
        let mut worse = Vec::new();
        for (node, region) in &self.nodes {
            if !before.nodes.contains_key(node) {
                let mut line = format!("node {node} in region {region} is unreachable");
                line.extend(self.next_loss().map(|next| format!("; {next}")));
                worse.push(line);
            }
        }
        let regions = self.regions.difference(&before.regions);
        worse.extend(regions.map(|region| region_lost(region)));
        worse.extend(majority_lost(&(&self.stopped - &before.stopped)));

        let mut better = Vec::new();
        for (node, record) in placement.nodes() {
            if before.nodes.contains_key(&node) && !self.nodes.contains_key(&node) {
                better.push(format!("node {node} in region {} is back", record.region));
            }
        }
        for region in before.regions.difference(&self.regions) {
            if placement.nodes().any(|(_, node)| node.region == *region) {
                better.push(format!("region {region} is back"));
            }
        }
        let resumed = &before.stopped - &self.stopped;
        if !resumed.is_empty() {
            better.push(format!("the majority of {} is back", shard_list(&resumed)));
        }
        let worse = worse.into_iter().map(Change::Worse);
        worse
            .chain(better.into_iter().map(Change::Better))
            .collect()
    }

    /// A warning that names the shards that one more lost voter would stop. `None` if there are
    /// none.
    fn next_loss(&self) -> Option<String> {
        (!self.endangered.is_empty()).then(|| {
            let shards = shard_list(&self.endangered);
            format!("the loss of one more voter stops {shards}")
        })
    }
}

/// Finds a voter whose lack of disk space makes the shard refuse new content. `short` lists the
/// nodes that are short of space. `None` while a majority of the voters is alive and has space: the
/// shard then tolerates a full disk like the loss of that node.
#[must_use]
pub fn voter_without_space(
    shard: &Shard,
    short: &[NodeId],
    is_alive: impl Fn(NodeId) -> bool,
) -> Option<NodeId> {
    let voters = || shard.voters.iter().copied();
    let voter = voters().find(|node| short.contains(node))?;
    let with_room = voters().filter(|node| is_alive(*node) && !short.contains(node));
    (with_room.count() < shard.majority()).then_some(voter)
}

fn region_lost(region: &str) -> String {
    format!("region {region} is unreachable")
}

/// Describes the effects of these shards having no majority: one line for the shards with groups,
/// and one for the meta shard.
fn majority_lost(shards: &BTreeSet<ShardId>) -> Vec<String> {
    let mut lines = Vec::new();
    let mut of_groups = shards.clone();
    let has_meta = of_groups.remove(&ShardId::META);
    if !of_groups.is_empty() {
        let shards = shard_list(&of_groups);
        lines.push(format!(
            "no majority for {shards}: the groups there commit no messages"
        ));
    }
    if has_meta {
        lines.push(
            "no majority for the meta shard: no node can join, and the cluster replaces no voters"
                .to_owned(),
        );
    }
    lines
}

/// Names shards, such as "the meta shard and shards 1, 2".
#[must_use]
pub fn shard_list(shards: &BTreeSet<ShardId>) -> String {
    let numbered: Vec<_> = shards.iter().filter(|id| **id != ShardId::META).collect();
    match (numbered.is_empty(), shards.contains(&ShardId::META)) {
        (true, _) => "the meta shard".to_owned(),
        (false, true) => format!("the meta shard and {}", list("shard", &numbered)),
        (false, false) => list("shard", &numbered),
    }
}

/// Formats items after their noun, such as "node 1" or "nodes 1, 2".
fn list(noun: &str, items: &[impl Display]) -> String {
    let shown: Vec<String> = items.iter().take(LISTED).map(ToString::to_string).collect();
    let shown = shown.join(", ");
    match items.len() {
        1 => format!("{noun} {shown}"),
        ..=LISTED => format!("{noun}s {shown}"),
        count => format!("{noun}s {shown} and {} more", count - LISTED),
    }
}
