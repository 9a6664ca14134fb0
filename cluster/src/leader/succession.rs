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
mod tests;
