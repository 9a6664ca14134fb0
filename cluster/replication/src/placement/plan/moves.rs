//! Limits the number of concurrent voter changes in each region. A change counts in the shard's
//! home region, which sends the data, and in each region that receives a new replica. Receivers
//! count because, when a region is lost or returns, the shards of many homes move to the same
//! region.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_wire::{NodeId, ShardId, limits};

use super::{Placement, Shard};

/// The shards whose voters are changing, by region.
pub(super) struct Moves<'a> {
    placement: &'a Placement,
    shards: BTreeMap<&'a str, BTreeSet<ShardId>>,
}

impl<'a> Moves<'a> {
    pub(super) fn of(placement: &'a Placement) -> Self {
        let shards = BTreeMap::new();
        let mut moves = Self { placement, shards };
        for shard in placement.shards().filter(|shard| !shard.next.is_empty()) {
            moves.add(shard, &shard.next.iter().copied().collect());
        }
        moves
    }

    /// Whether a change to the voters `next` may begin. If `next` is empty, only the limit of the
    /// shard's home region is checked.
    pub(super) fn has_room(&self, shard: &Shard, next: &BTreeSet<NodeId>) -> bool {
        let regions = self.regions(shard, next).into_iter();
        let mut busy = regions.filter_map(|region| self.shards.get(region));
        busy.all(|shards| shards.len() < limits::MOVES_AT_ONCE)
    }

    pub(super) fn add(&mut self, shard: &Shard, next: &BTreeSet<NodeId>) {
        for region in self.regions(shard, next) {
            self.shards.entry(region).or_default().insert(shard.id);
        }
    }

    /// The regions in which a change to the voters `next` counts: those of the new voters, and the
    /// shard's home.
    fn regions(&self, shard: &Shard, next: &BTreeSet<NodeId>) -> Vec<&'a str> {
        let placement = self.placement;
        let new = next.iter().filter(|node| !shard.voters.contains(node));
        let regions = new.filter_map(|node| placement.region_of_node(*node));
        regions.chain(placement.region_name(shard.region)).collect()
    }
}
