//! Decides whether a shard that overloads a core or a disk splits by itself. A split cannot be
//! undone, so the rules refuse whenever its gain is in doubt.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_storage::keys::slots::Slots;
use folkmoot_wire::limits::splits::{
    BUSY_CHECKS, BUSY_SHARE, HALF_BYTES_MIN, HALF_DISK_PERCENT, SMALLER_SHARE, UPTIME_MIN,
};
use folkmoot_wire::proto::NodeStatus;
use folkmoot_wire::{GroupId, NodeId, Slot, version};

use super::plan::takes_votes;
use super::{Placement, Shard};

/// Detects overload: counts the consecutive checks at which a shard was busy applying commands.
#[derive(Debug, Default)]
pub struct BusyChecks {
    /// The total apply time at the last check.
    last: Option<Duration>,
    count: u32,
}

impl BusyChecks {
    /// Takes the replica's total apply time, and the time since the last check. Returns whether the
    /// shard is overloaded; the count then starts again.
    pub fn check(&mut self, apply_time: Duration, elapsed: Duration) -> bool {
        let last = self.last.replace(apply_time).unwrap_or(apply_time);
        let is_busy = apply_time.saturating_sub(last) > elapsed.mul_f64(BUSY_SHARE);
        self.count = if is_busy { self.count + 1 } else { 0 };
        let is_overloaded = self.count == BUSY_CHECKS;
        self.count %= BUSY_CHECKS;
        is_overloaded
    }
}

/// The rates of a shard's recent entries, in any one unit.
#[derive(Debug)]
pub struct Rates {
    /// The rate of the whole shard.
    pub total: f64,
    /// The rates of single groups. The rest of `total` counts as spread evenly over the slots.
    pub groups: BTreeMap<GroupId, f64>,
}

/// Why an overloaded shard is not split.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Obstacle {
    /// A node does not answer, has just started, or must not lead.
    Outage,
    /// The nodes run different versions, or the cluster still applies older rules.
    Upgrade,
    /// A shard of the region is splitting or changing its voters.
    OtherChange,
    /// The region has no cores for another shard.
    NoCores,
    /// No slot splits the shard so that both parts get enough of the recent entries.
    Indivisible,
}

impl Obstacle {
    /// The explanation for an operator.
    #[must_use]
    pub fn reason(self) -> &'static str {
        match self {
            Self::Outage => "a node is down or has just started: see `folkmoot status`",
            Self::Upgrade => "the cluster is being upgraded",
            Self::OtherChange => "a shard of the region is splitting or changing its voters",
            Self::NoCores => "the region has no cores for another shard: add nodes or cores",
            Self::Indivisible => "its load cannot be divided, as when one group causes most of it",
        }
    }
}

/// The first slot of the shard that should be split off from an overloaded one. `statuses` are
/// those of the nodes with votes that have answered. Each node is assumed to have `cores` cores.
///
/// # Errors
/// When the shard should stay whole for now.
pub fn split_slot(
    placement: &Placement,
    shard: &Shard,
    rates: &Rates,
    statuses: &[NodeStatus],
    cores: usize,
) -> Result<Slot, Obstacle> {
    check_steady(placement, shard, statuses)?;
    check_cores(placement, shard, cores)?;
    dividing_slot(shard.slots, rates).ok_or(Obstacle::Indivisible)
}

/// Whether a split would let another node take half of the shard from one of its voters. The nodes
/// in `short_of_disk` cannot.
#[must_use]
pub fn split_would_spread(placement: &Placement, shard: &Shard, short_of_disk: &[NodeId]) -> bool {
    let load = |node: NodeId| {
        let shards = placement.shards();
        shards.filter(|it| it.voters.contains(&node)).count()
    };
    let can_take = |node: NodeId| !shard.voters.contains(&node) && !short_of_disk.contains(&node);
    shard.voters.iter().any(|voter| {
        let mut nodes = placement.nodes_in(placement.region_of_node(*voter).unwrap_or_default());
        // The placement evens out a difference of two shards without a split.
        nodes.any(|(id, node)| takes_votes(node) && can_take(id) && load(id) + 1 == load(*voter))
    })
}

/// The two halves of a shard's slots. `None` if it has only one slot.
#[must_use]
pub fn halves((first, last): Slots) -> Option<[Slots; 2]> {
    let middle = first.0 + (last.0 - first.0) / 2;
    (first < last).then(|| [(first, Slot(middle)), (Slot(middle + 1), last)])
}

/// Whether half of a shard is large enough to become a shard of its own. Each of its `parts`, such as
/// the store or the files, is a number of bytes and the size of the disk that holds them.
#[must_use]
pub fn is_large(parts: &[(u64, u64)]) -> bool {
    let bytes: u64 = parts.iter().map(|(bytes, _)| bytes).sum();
    let per_mille = |&(bytes, disk): &(u64, u64)| (bytes * 1_000).checked_div(disk);
    let filled: u64 = parts.iter().filter_map(per_mille).sum();
    bytes >= HALF_BYTES_MIN && filled >= HALF_DISK_PERCENT * 10
}

/// Checks that neither the nodes nor the shards of the region are changing. `statuses` are as for
/// [`split_slot`].
///
/// # Errors
/// When the shard should stay whole for now.
pub fn check_steady(
    placement: &Placement,
    shard: &Shard,
    statuses: &[NodeStatus],
) -> Result<(), Obstacle> {
    check_nodes(placement, statuses)?;
    let shards = shards_of_region(placement, shard);
    match shards.iter().any(|it| it.splitting || !it.next.is_empty()) {
        true => Err(Obstacle::OtherChange),
        false => Ok(()),
    }
}

/// All shards with the same home as `shard`.
fn shards_of_region<'a>(placement: &'a Placement, shard: &Shard) -> Vec<&'a Shard> {
    let home = placement.region_name(shard.region);
    let is_home = |other: &&Shard| placement.region_name(other.region) == home;
    placement.shards().filter(is_home).collect()
}

/// Checks that all nodes with votes have answered, may lead, have been up long enough, and run the
/// same build, whose apply version the cluster has reached.
fn check_nodes(placement: &Placement, statuses: &[NodeStatus]) -> Result<(), Obstacle> {
    let is_steady = |status: &NodeStatus| {
        !status.must_not_lead && Duration::from_millis(status.uptime_ms) >= UPTIME_MIN
    };
    if statuses.len() < placement.nodes_with_votes().count() || !statuses.iter().all(is_steady) {
        return Err(Obstacle::Outage);
    }
    let is_same_build = |status: &NodeStatus| {
        status.apply_version == version::APPLY && status.version == statuses[0].version
    };
    let is_upgraded = placement.state().apply_version >= version::APPLY;
    match is_upgraded && statuses.iter().all(is_same_build) {
        true => Ok(()),
        false => Err(Obstacle::Upgrade),
    }
}

/// Checks that the shard's home region has enough cores for one more shard. Every voter applies all
/// commands, so each needs a core, and not only the leader. A node with several cores keeps one for
/// its clients, the network and the disk.
fn check_cores(placement: &Placement, shard: &Shard, cores: usize) -> Result<(), Obstacle> {
    let home = placement.region_name(shard.region);
    let shards = shards_of_region(placement, shard);
    // The new shard starts with the voters of the old one.
    let voters = shards.iter().flat_map(|it| &it.voters).chain(&shard.voters);
    let is_at_home = |node: &&NodeId| placement.region_of_node(**node) == home;
    let nodes = placement.nodes_in(home.unwrap_or_default());
    let nodes = nodes.filter(|(_, node)| takes_votes(node)).count();
    match voters.filter(is_at_home).count() <= nodes * cores.saturating_sub(1).max(1) {
        true => Ok(()),
        false => Err(Obstacle::NoCores),
    }
}

/// The slot at which to split: of those that leave enough of the load on both sides, the one
/// nearest to the middle, because future groups spread evenly. `None` if there is no such slot.
fn dividing_slot((first, last): Slots, rates: &Rates) -> Option<Slot> {
    let width = usize::from(last.0 - first.0) + 1;
    let rest = (rates.total - rates.groups.values().sum::<f64>()).max(0.0);
    let mut by_slot = vec![rest / width as f64; width];
    for (group, rate) in &rates.groups {
        if (first..=last).contains(&group.slot()) {
            by_slot[usize::from(group.slot().0 - first.0)] += rate;
        }
    }
    let total: f64 = by_slot.iter().sum();
    let mut below = 0.0_f64;
    let dividing = (1..width).filter(|kept| {
        below += by_slot[kept - 1];
        below.min(total - below) > total * SMALLER_SHARE
    });
    let kept = dividing.min_by_key(|kept| kept.abs_diff(width / 2))?;
    Some(Slot(first.0 + kept as u16))
}
