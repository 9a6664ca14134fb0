//! Chooses the node through which a node follows a shard. Each node calculates this by itself,
//! without coordination.
//!
//! If a region has voters of the shard, its nodes follow one of them. Otherwise one node of the
//! region is the relay of the shard: it follows a voter, and the other nodes follow the relay.
//! Rendezvous hashing (Thaler and Ravishankar, 1998) of region and shard selects the relay. Nodes
//! that follow every group are preferred, because they never depend on a node with fewer groups. A
//! relay always follows a voter and never another relay. If nodes disagree on which nodes are
//! alive, the region may therefore receive the data twice, but there is never a loop.

#[cfg(test)]
mod tests;

use folkmoot_wire::proto::NodeRecord;
use folkmoot_wire::{NodeId, ShardId};

use crate::placement::{Placement, Shard};

/// The node from which a node receives a shard.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Upstream {
    /// No upstream is needed: the node has a replica itself.
    Local,
    /// A voter.
    Voter(NodeId),
    /// The relay of the region.
    Relay(NodeId),
    /// No node with the shard seems to be alive.
    Nobody,
}

/// Chooses the upstream of `me` for `shard`. `alive` is the state from gossip,
/// and `leader` is the last known leader. `relaying` means that other nodes of
/// the region already follow the shard through `me`; it is then a relay
/// whatever the hash says.
#[must_use]
pub fn upstream(
    me: NodeId,
    shard: &Shard,
    placement: &Placement,
    alive: &dyn Fn(NodeId) -> bool,
    leader: Option<NodeId>,
    relaying: bool,
) -> Upstream {
    if shard.replicas.contains(&me) {
        return Upstream::Local;
    }
    let Some(region) = placement.region_of_node(me) else {
        return Upstream::Nobody;
    };
    let living = |node: &NodeId| alive(*node);
    let voters: Vec<NodeId> = shard.voters.iter().copied().filter(living).collect();
    let neighbours = voters
        .iter()
        .copied()
        .filter(|voter| placement.region_of_node(*voter) == Some(region));
    if let Some(voter) = rendezvous(region, shard.id, neighbours) {
        return Upstream::Voter(voter);
    }
    let candidates = || {
        placement
            .nodes_in(region)
            // A node that is still becoming a voter does not have all data yet.
            .filter(|(id, _)| !shard.replicas.contains(id))
            .filter(|(id, _)| *id == me || alive(*id))
    };
    // Abroad, no node follows every group.
    let may_store = placement.may_store(me, shard.region);
    // Nodes without votes come last, because they may come and go.
    let rank = |node: &NodeRecord| (node.follows_all && may_store, !node.no_votes);
    let best = candidates().map(|(_, node)| rank(node)).max();
    let able = candidates().filter(|(_, node)| Some(rank(node)) == best);
    match rendezvous(region, shard.id, able.map(|(id, _)| id)) {
        Some(relay) if relay != me && !relaying => Upstream::Relay(relay),
        _ => match leader.filter(|leader| voters.contains(leader)) {
            Some(leader) => Upstream::Voter(leader),
            None => rendezvous(region, shard.id, voters.into_iter())
                .map_or(Upstream::Nobody, Upstream::Voter),
        },
    }
}

/// Picks one of `nodes` by rendezvous hashing. All nodes that see the same candidates pick the same
/// one, and adding or removing a candidate affects only the shards of that candidate.
#[must_use]
pub fn rendezvous(
    region: &str,
    shard: ShardId,
    nodes: impl Iterator<Item = NodeId>,
) -> Option<NodeId> {
    nodes.max_by_key(|node| (weight(region, shard, *node), *node))
}

fn weight(region: &str, shard: ShardId, node: NodeId) -> u64 {
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 relay");
    hasher.update(region.as_bytes());
    hasher.update(&shard.0.to_be_bytes());
    hasher.update(&node.0.to_be_bytes());
    let mut weight = [0; 8];
    weight.copy_from_slice(&hasher.finalize().as_bytes()[..8]);
    u64::from_be_bytes(weight)
}
