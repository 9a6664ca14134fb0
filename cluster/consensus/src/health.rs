//! The health of a shard, judged by recent contact with the other replicas. A replica remembers its
//! last leader until an election succeeds, so the remembered leader does not reveal a lost
//! majority.

use std::time::Duration;

use folkmoot_wire::NodeId;
use openraft::Instant;
use openraft::async_runtime::WatchReceiver;

use crate::{RaftShard, Sequencer};

/// Minimum time for which a leader counts as working after its last sign of life. With less, a busy
/// machine would fail its health checks because of a single late heartbeat.
const LEADER_GRACE: Duration = Duration::from_secs(2);

impl RaftShard {
    /// The leader, if it works: this replica leads and a majority has answered it recently, or
    /// this replica has recently heard from the leader.
    #[must_use]
    pub fn confirmed_leader(&self) -> Option<NodeId> {
        let patience = self.lease().max(LEADER_GRACE);
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let is_confirmed = match metrics.state.is_leader() {
            true => self.liveness.leads(&metrics, patience),
            false => self
                .liveness
                .last_leader_contact()
                .is_some_and(|at| at.elapsed() < patience),
        };
        metrics.current_leader.map(NodeId).filter(|_| is_confirmed)
    }

    /// How many of the entries that were committed before this replica started it has not applied
    /// yet.
    #[must_use]
    pub fn backlog(&self) -> u64 {
        let status = self.status();
        let first = self.inbound.first_commit();
        let first = first.filter(|commit| commit.term == status.term);
        first.map_or(0, |commit| commit.index.saturating_sub(status.last_applied))
    }

    /// The other voters that answer this leader, each with the last index that it has on disk.
    /// Empty if this replica does not lead.
    #[must_use]
    pub fn answering_voters(&self) -> Vec<(NodeId, u64)> {
        let members = self.membership();
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let answers = metrics.heartbeat.iter().flatten();
        let all_answer = self.liveness.have_all_confirmed();
        answers
            .filter(|(_, at)| {
                all_answer || at.as_ref().is_some_and(|at| at.elapsed() < self.lease())
            })
            .map(|(node, _)| NodeId(*node))
            .filter(|node| node.0 != metrics.id && members.voters.contains(node))
            .map(|node| (node, members.matched.get(&node).copied().unwrap_or(0)))
            .collect()
    }
}
