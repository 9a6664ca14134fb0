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
/// that follow all groups. Every node arrives at the same choice.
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
    let mut voters = shard.voters.clone();
    voters.retain(|node| !is_off(*node));
    voters.sort_by_key(|node| Reverse(rank(origin.0, *node)));
    let mut chosen = Vec::new();
    if let Some((first, others)) = voters.split_first() {
        let region = placement.region_of_node(*first);
        let is_elsewhere = |node: &&NodeId| placement.region_of_node(**node) != region;
        chosen.push(*first);
        chosen.extend(others.iter().find(is_elsewhere).or(others.first()));
    }
    for (node, record) in placement.nodes() {
        if record.follows_all && !is_off(node) && !chosen.contains(&node) {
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
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;

    use folkmoot_wire::ShardId;
    use folkmoot_wire::proto::{MetaState, NodeRecord, ShardRecord};

    use super::*;

    /// Nodes 1 to 3 vote in 60 shards, of which the last was split off from the first.
    fn placement(regions: [&str; 4]) -> Placement {
        let node = |(id, region): (u32, &str)| NodeRecord {
            id,
            region: region.to_owned(),
            follows_all: id == 4,
            ..NodeRecord::default()
        };
        let shard = |id| ShardRecord {
            id,
            voters: vec![1, 2, 3],
            parent: u32::from(id == 60),
            ..ShardRecord::default()
        };
        Placement::new(Arc::new(MetaState {
            nodes: (1..).zip(regions).map(node).collect(),
            shards: (1..=60).map(shard).collect(),
            ..MetaState::default()
        }))
    }

    #[test]
    fn two_voters_share_the_work_with_the_nodes_that_follow_everything() {
        let placement = placement(["eu"; 4]);
        let mut shards_of = BTreeMap::new();
        for shard in placement.shards() {
            let chosen = indexing_nodes(&placement, shard, |_| false);
            assert_eq!(chosen.len(), 3);
            for node in chosen {
                *shards_of.entry(node.0).or_insert(0) += 1;
            }
            let mut others = indexing_nodes(&placement, shard, |node| node.0 % 2 == 0);
            others.sort();
            assert_eq!(others, [NodeId(1), NodeId(3)]);
        }
        assert_eq!(shards_of.remove(&4), Some(60));
        let is_fair = shards_of.values().all(|count| (28..=52).contains(count));
        assert!(is_fair, "{shards_of:?}");
        let of = |id| indexing_nodes(&placement, placement.shard(ShardId(id)).unwrap(), |_| false);
        assert_eq!(of(60), of(1));
    }

    #[test]
    fn the_two_voters_are_in_different_regions() {
        let placement = placement(["eu", "eu", "us", "eu"]);
        for shard in placement.shards() {
            assert!(indexing_nodes(&placement, shard, |_| false).contains(&NodeId(3)));
        }
    }
}
