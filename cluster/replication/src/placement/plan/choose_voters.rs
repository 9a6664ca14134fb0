//! Chooses the nodes that vote on a shard, spread over as many sites as possible. Within that
//! constraint, current voters stay, and the nodes with the lowest load become new voters.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use folkmoot_wire::NodeId;

use super::{Placement, Shape, Shard, View};

/// The number of shards on which each node votes. A change of voters that is in progress counts as
/// completed.
#[derive(Default)]
pub(super) struct Loads(BTreeMap<NodeId, usize>);

impl Loads {
    pub(super) fn of(placement: &Placement) -> Self {
        let mut loads = Self(BTreeMap::new());
        for shard in placement.shards() {
            for node in Self::counted(shard) {
                *loads.0.entry(*node).or_default() += 1;
            }
        }
        loads
    }

    /// The voters that count towards the load. A change in progress counts as done.
    fn counted(shard: &Shard) -> &[NodeId] {
        match shard.next.is_empty() {
            true => &shard.voters,
            false => &shard.next,
        }
    }

    /// Counts the nodes `next` in place of the shard's voters.
    pub(super) fn replace(&mut self, shard: &Shard, next: &BTreeSet<NodeId>) {
        for node in Self::counted(shard) {
            if let Some(load) = self.0.get_mut(node) {
                *load -= 1;
            }
        }
        for node in next {
            *self.0.entry(*node).or_default() += 1;
        }
    }

    fn get(&self, node: NodeId) -> usize {
        self.0.get(&node).copied().unwrap_or_default()
    }
}

/// Chooses the number of voters that `shape` requires in each region. Suitable voters stay, and
/// nodes with the lowest load fill the gaps. If there are too few nodes, even voters that should
/// leave stay: an additional dead voter is better than a smaller quorum. The total is always odd,
/// because one more voter would tolerate no more failures.
///
/// A voter outside the shard's jurisdiction therefore stays while the node that is to replace it is
/// down.
pub(super) fn fill(
    view: &View<'_>,
    candidates: &BTreeMap<&str, BTreeSet<NodeId>>,
    loads: &Loads,
    shape: &Shape<'_>,
    shard: &Shard,
    voters: &BTreeSet<NodeId>,
) -> BTreeSet<NodeId> {
    let nobody = BTreeSet::new();
    let wanted: usize = shape.iter().map(|(_, count)| count).sum();
    let mut ranked = Vec::new();
    for (region, count) in shape {
        let there = |node: &&NodeId| view.placement.region_of_node(**node) == Some(region);
        let mut stay: Vec<NodeId> = voters
            .iter()
            .filter(there)
            .filter(|node| view.may_vote(**node))
            .copied()
            .collect();
        // If there are too many, keep those that are reachable and have the
        // lowest load.
        stay.sort_by_key(|node| (!view.is_up(*node), loads.get(*node), *node));
        let mut come: Vec<NodeId> = candidates
            .get(region)
            .unwrap_or(&nobody)
            .difference(voters)
            .copied()
            .collect();
        come.sort_by_key(|node| (loads.get(*node), *node));
        stay.extend(come);
        ranked.extend(spread_over_sites(view.placement, stay, *count));
    }
    // Then come the voters that should leave: in other regions, draining or
    // dead.
    let chosen: BTreeSet<NodeId> = ranked.iter().copied().collect();
    let mut rest: Vec<NodeId> = voters.difference(&chosen).copied().collect();
    rest.sort_by_key(|&node| {
        let is_abroad = view.is_abroad(node, shard);
        (!view.may_vote(node), !view.is_up(node), is_abroad, node)
    });
    ranked.extend(rest);
    // If the number is even, drop one voter, preferably a new one.
    let size = wanted.min(ranked.len());
    let size = size - usize::from(size % 2 == 0);
    if size < chosen.len() {
        let kept = |node: &NodeId| (!voters.contains(node), loads.get(*node), *node);
        ranked[..chosen.len()].sort_by_key(kept);
    }
    ranked.truncate(size);
    ranked.into_iter().collect()
}

/// The number of other nodes in `voters` that share the site of `node`.
fn neighbours<'a>(
    placement: &Placement,
    node: NodeId,
    voters: impl IntoIterator<Item = &'a NodeId>,
) -> usize {
    let is_neighbour = |other: &&NodeId| **other != node && placement.share_site(node, **other);
    voters.into_iter().filter(is_neighbour).count()
}

/// Picks `count` of `nodes`. Each pick is the first node whose site has the fewest picked nodes so
/// far.
fn spread_over_sites(placement: &Placement, mut nodes: Vec<NodeId>, count: usize) -> Vec<NodeId> {
    let mut chosen: Vec<NodeId> = Vec::new();
    while chosen.len() < count {
        let crowding = |at: &usize| neighbours(placement, nodes[*at], &chosen);
        let Some(best) = (0..nodes.len()).min_by_key(crowding) else {
            break;
        };
        chosen.push(nodes.remove(best));
    }
    chosen
}

/// Balances the load: replaces one voter with a node of the same region that votes on at least two
/// shards fewer, unless more voters would then share a site. Returns the new voters, or `None` if
/// there is no such replacement.
pub(super) fn balance(
    placement: &Placement,
    candidates: &BTreeMap<&str, BTreeSet<NodeId>>,
    loads: &Loads,
    shape: &Shape<'_>,
    voters: &BTreeSet<NodeId>,
) -> Option<BTreeSet<NodeId>> {
    for (region, _) in shape {
        let Some(here) = candidates.get(region) else {
            continue;
        };
        let mut busiest_first: Vec<NodeId> = here.intersection(voters).copied().collect();
        busiest_first.sort_by_key(|node| Reverse((loads.get(*node), *node)));
        for busy in busiest_first {
            let mut next = voters.clone();
            next.remove(&busy);
            let allowed = neighbours(placement, busy, &next);
            let idlest = here
                .difference(voters)
                .filter(|node| neighbours(placement, **node, &next) <= allowed)
                .min_by_key(|node| (loads.get(**node), **node));
            if let Some(idlest) = idlest
                && loads.get(busy) >= loads.get(*idlest) + 2
            {
                next.insert(*idlest);
                return Some(next);
            }
        }
    }
    None
}
