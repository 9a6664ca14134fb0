//! Which nodes index a shard.

use std::cmp::Reverse;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::{Fault, GroupId, NodeId};

/// What the search needs of the cluster beside the `ClusterPort`.
#[async_trait]
pub trait Nodes: Send + Sync + 'static {
    /// The living nodes that index a shard, the nearest one first.
    fn nearest_indexing(&self, shard: &Shard) -> Vec<NodeId>;

    /// Whether this node has a replica of the shard, and may serve the members of its groups from
    /// it.
    fn may_answer(&self, shard: &Shard) -> bool;

    /// Whether this node knows that the shard is not the home of the group.
    ///
    /// # Errors
    /// When the store fails.
    fn has_moved(&self, shard: &Shard, group: &GroupId) -> Result<bool, Fault>;

    /// Sends an encoded request to the [`LocalSearch`](crate::LocalSearch) of a node, which may be
    /// this one.
    ///
    /// # Errors
    /// When the node does not answer, or has no index.
    async fn ask(&self, node: NodeId, question: Bytes) -> Result<Bytes, Fault>;
}

/// The nodes that index a shard: two of its voters, if possible in different regions, and the nodes
/// that follow all groups. Only nodes that may store the shard count. Every node arrives at the same
/// choice.
#[must_use]
pub fn indexing_nodes(
    placement: &Placement,
    shard: &Shard,
    is_off: impl Fn(NodeId) -> bool,
) -> Vec<NodeId> {
    // Both parts of a split keep the nodes that already have their index.
    let parent_of = |shard: &&Shard| placement.shard(shard.parent?);
    let origin = std::iter::successors(Some(shard), parent_of).last();
    let origin = origin.map_or(shard.id, |origin| origin.id);
    let may_index = |node: NodeId| !is_off(node) && placement.may_store(node, shard.region);
    let mut voters = shard.voters.clone();
    voters.retain(|node| may_index(*node));
    voters.sort_by_key(|node| Reverse(rank(origin.0, *node)));
    let mut chosen = Vec::new();
    if let Some((first, others)) = voters.split_first() {
        let region = placement.region_of_node(*first);
        let is_elsewhere = |node: &&NodeId| placement.region_of_node(**node) != region;
        chosen.push(*first);
        chosen.extend(others.iter().find(is_elsewhere).or(others.first()));
    }
    for (node, record) in placement.nodes() {
        if record.follows_all && may_index(node) && !chosen.contains(&node) {
            chosen.push(node);
        }
    }
    chosen
}

/// A rendezvous hash. Nodes of all versions must agree on it.
fn rank(shard: u32, node: NodeId) -> u64 {
    let mut hash = (u64::from(shard) << 32) | u64::from(node.0);
    for _ in 0..3 {
        hash = (hash ^ (hash >> 31)).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    }
    hash
}

#[cfg(test)]
mod tests;
