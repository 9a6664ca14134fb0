//! Finds the leader of a shard, for state that only the leader has in memory.

use std::collections::BTreeSet;

use folkmoot_consensus::Sequencer;
use folkmoot_wire::{Code, Fault, NodeId, ShardId};

use crate::replica::local_replica::LocalReplicas;
use crate::replica::proposal_batcher::{NotDone, not_leader};
use crate::view::ClusterView;

/// Maximum number of nodes that are asked, one after the other, to find the leader of a shard.
const MAX_ASKED: usize = 6;

/// The term in which this node leads a shard.
///
/// # Errors
/// `NotLeader`, or `unavailable` without a replica.
pub fn leading_term(local_replicas: &LocalReplicas, shard: ShardId) -> Result<u64, NotDone> {
    let voter = local_replicas.get(shard).ok_or(Code::Unavailable);
    let voter = voter.map_err(|code| NotDone::Fault(code.into()))?;
    let status = voter.raft.status();
    match status.is_leader {
        true => Ok(status.term),
        false => Err(not_leader(shard, status.leader, status.term)),
    }
}

/// Asks one node after the other until the leader of the shard answers. Returns the leader and
/// its answer.
///
/// # Errors
/// A refusal that is not temporary, or `unavailable` when no leader can be reached.
pub async fn ask_leader<T, F>(
    local_replicas: &LocalReplicas,
    view: &ClusterView,
    shard: ShardId,
    ask: impl Fn(NodeId) -> F,
) -> Result<(NodeId, T), Fault>
where
    F: Future<Output = Result<T, NotDone>>,
{
    let mut asked = BTreeSet::new();
    let mut target = next(local_replicas, view, shard, &asked);
    while let Some(node) = target.filter(|_| asked.len() < MAX_ASKED) {
        asked.insert(node);
        let led_by = match ask(node).await {
            Ok(answer) => return Ok((node, answer)),
            Err(NotDone::NotLeader(hint)) => Some(NodeId(hint.leader)),
            Err(NotDone::Fault(fault)) if !fault.code.temporary() => return Err(fault),
            Err(NotDone::Fault(_)) => None,
        };
        let led_by = led_by.filter(|other| other.0 != 0 && !asked.contains(other));
        target = led_by.or_else(|| next(local_replicas, view, shard, &asked));
    }
    Err(Fault::new(
        Code::Unavailable,
        "the shard has no reachable leader",
    ))
}

/// The next node to ask: the last known leader, or a living voter that was not asked yet.
/// The last known leader may be outdated.
fn next(
    local_replicas: &LocalReplicas,
    view: &ClusterView,
    shard: ShardId,
    asked: &BTreeSet<NodeId>,
) -> Option<NodeId> {
    let known = local_replicas.leader(shard).into_iter();
    let placement = view.placement();
    let placed = placement.shard(shard).map(|shard| shard.voters.clone());
    known
        .chain(view.leader(shard))
        .chain(placed.unwrap_or_default())
        .find(|node| !asked.contains(node) && view.alive(*node))
}
