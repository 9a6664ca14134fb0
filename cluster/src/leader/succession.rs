//! A leader that is about to stop chooses its successor. Otherwise the other voters would notice
//! only after their election timeout, and the groups of the shard would wait until then.

use std::cmp::Reverse;

use folkmoot_consensus::{RaftShard, Sequencer};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::{NodeId, ShardId};

use crate::view::ClusterView;

/// Hands the leadership of a shard to the best other voter. Does nothing if this replica does not
/// lead, or if no other voter answers.
pub(crate) async fn hand_over(view: &ClusterView, shard: ShardId, raft: &RaftShard) {
    let mut voters = raft.answering_voters();
    voters.retain(|(node, _)| view.alive(*node));
    for to in successors(&view.placement(), shard, voters) {
        if !raft.status().is_leader {
            return;
        }
        let Err(error) = raft.transfer(to).await else {
            return;
        };
        tracing::info!(shard = shard.0, to = to.0, %error, "cannot hand leadership to this voter");
    }
}

/// Ranks `voters`, each given with the length of its log: those in the home region first, then the
/// longest log first. Ties are broken differently for each shard, so that the voters share the
/// work.
fn successors(placement: &Placement, id: ShardId, mut voters: Vec<(NodeId, u64)>) -> Vec<NodeId> {
    let shard = placement.shard(id);
    let home = shard.and_then(|shard| placement.region_name(shard.region));
    let first = (id.0 as usize).checked_rem(voters.len());
    voters.rotate_left(first.unwrap_or(0));
    voters.sort_by_key(|(node, log)| (placement.region_of_node(*node) != home, Reverse(*log)));
    voters.into_iter().map(|(node, _)| node).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, ShardRecord};

    use super::*;

    #[test]
    fn the_home_region_comes_first_then_the_longest_log_and_equals_take_turns() {
        let nodes = [(1, "eu"), (2, "us"), (3, "ap")].map(|(id, region)| NodeRecord {
            id,
            region: region.to_owned(),
            ..NodeRecord::default()
        });
        let shards = [1, 2].map(|id| ShardRecord {
            id,
            ..ShardRecord::default()
        });
        let home = RegionRecord {
            name: "eu".to_owned(),
            ..RegionRecord::default()
        };
        let placement = Placement::new(Arc::new(MetaState {
            nodes: nodes.into(),
            shards: shards.into(),
            regions: vec![home],
            ..MetaState::default()
        }));
        let order = |shard, voters: &[(u32, u64)]| {
            let voters = voters.iter().map(|(node, log)| (NodeId(*node), *log));
            let order = successors(&placement, ShardId(shard), voters.collect());
            order.iter().map(|node| node.0).collect::<Vec<_>>()
        };
        assert_eq!(order(1, &[(1, 7), (2, 8), (3, 9)]), [1, 3, 2]);
        assert_eq!(order(1, &[(2, 9), (3, 9)]), [3, 2]);
        assert_eq!(order(2, &[(2, 9), (3, 9)]), [2, 3]);
        assert_eq!(order(1, &[]), [0; 0]);
    }
}
