//! The voters of a shard, and how they change: new voters first receive the log as
//! learners, then a majority of the old and one of the new voters must agree (joint
//! consensus), then the new voters decide alone. The engine skips the joint step if each old
//! majority overlaps each new one. Each step can be repeated.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_wire::NodeId;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::ChangeMembershipError;
use openraft::errors::{ClientWriteError, RaftError};
use openraft::impls::EmptyNode;
use openraft::{ChangeMembers, RaftMetrics};
use tokio::time::{Instant, sleep};

use crate::shard::RaftShard;
use crate::types::Types;
use crate::{ProposeError, Sequencer};

/// How long new voters wait for the backup. A backup that fails must not keep a shard from getting
/// its voters.
const BACKUP_WAIT_MAX: Duration = Duration::from_secs(10);
/// Interval between checks during that wait.
const BACKUP_POLL: Duration = Duration::from_millis(50);

/// The members of a shard, as one replica knows them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Membership {
    /// The voters; during a change both the old and the new ones.
    pub voters: BTreeSet<NodeId>,
    /// Whether a change is in progress: both sets of voters must agree.
    pub joint: bool,
    /// Replicas that receive the log and do not vote.
    pub learners: BTreeSet<NodeId>,
    /// Whether the voters are committed and not joint: no other set of voters can
    /// elect a leader.
    pub settled: bool,
    /// Only at the leader: the index up to which each other replica has the log on disk.
    pub matched: BTreeMap<NodeId, u64>,
}

impl Membership {
    pub(crate) fn of(metrics: &RaftMetrics<Types>) -> Self {
        let effective = metrics.membership_config.membership();
        let joint = effective.get_joint_config().len() > 1;
        let committed = metrics.committed_membership_config.log_id();
        let matched = metrics.replication.iter().flatten();
        Self {
            voters: effective.voter_ids().map(NodeId).collect(),
            joint,
            learners: effective.non_write_voter_ids().map(NodeId).collect(),
            settled: !joint && committed == metrics.membership_config.log_id(),
            matched: matched
                .map(|(node, at)| (NodeId(*node), at.map_or(0, |at| at.index)))
                .collect(),
        }
    }
}

impl RaftShard {
    /// The members of this shard.
    #[must_use]
    pub fn membership(&self) -> Membership {
        Membership::of(&self.raft.metrics().borrow_watched())
    }

    /// Makes `voters` the only voters of the shard. New voters first receive all that
    /// the leader has now, however long that takes. Works only at the leader. If the
    /// future is dropped or the leader dies half way, the next call continues the
    /// change.
    ///
    /// # Errors
    /// As for [`Sequencer::propose`]; `Busy` while another change is in progress.
    pub async fn set_voters(&self, voters: &[NodeId]) -> Result<(), ProposeError> {
        if voters.is_empty() {
            return Err(ProposeError::Refused(
                "a shard needs at least one voter".into(),
            ));
        }
        self.check_running()?;
        self.liveness.wake_to_write().await;
        // A new leader may change nothing until an entry of its own term is committed.
        let is_established = |now: &RaftMetrics<Types>| {
            let applied_term = now.last_applied.map(|last| *last.leader_id);
            !now.state.is_leader() || applied_term == Some(now.current_term)
        };
        let wait = self.raft.wait(Some(self.lease()));
        // Ignore a failure: the membership change below will report it.
        let _ = wait.metrics(is_established, "an entry of this term").await;
        let wanted: BTreeSet<NodeId> = voters.iter().copied().collect();
        let before = self.membership();
        for node in &wanted {
            if !before.voters.contains(node) && !before.learners.contains(node) {
                let added = self.raft.add_learner(node.0, EmptyNode::new(), false).await;
                added.map_err(|error| self.change_error(error))?;
            }
        }
        for node in wanted.difference(&before.voters) {
            self.caught_up(*node).await?;
        }
        if !wanted.is_subset(&before.voters) {
            self.wait_for_backup().await;
            // An idle shard may have gone to sleep meanwhile.
            self.liveness.wake_to_write().await;
        }
        if !before.settled || before.voters != wanted {
            let numbers: BTreeSet<u32> = wanted.iter().map(|node| node.0).collect();
            let changed = self.raft.change_membership(numbers, false).await;
            changed.map_err(|error| self.change_error(error))?;
        }
        // Remove the learners that a cancelled change left behind.
        let after = self.membership();
        let rest: BTreeSet<u32> = after.learners.iter().map(|node| node.0).collect();
        if !rest.is_empty() {
            let unused = ChangeMembers::RemoveNodes(rest);
            let changed = self.raft.change_membership(unused, false).await;
            changed.map_err(|error| self.change_error(error))?;
        }
        Ok(())
    }

    /// Waits until the backup has the entries that are applied now. A new voter that began with a
    /// snapshot lacks them, so it could not continue the backup's log if it became the leader.
    async fn wait_for_backup(&self) {
        let (applied, began) = (self.status().last_applied, Instant::now());
        while self.log_kept_after().is_some_and(|saved| saved < applied)
            && began.elapsed() < BACKUP_WAIT_MAX
        {
            sleep(BACKUP_POLL).await;
        }
    }

    /// Waits until `node` has all that the leader has now. openraft's own wait ends
    /// earlier: it accepts a learner that lags by as much as the log keeps.
    pub(crate) async fn caught_up(&self, node: NodeId) -> Result<(), ProposeError> {
        let goal = self.status().last_log;
        let mut metrics = self.raft.metrics();
        loop {
            let caught_up = {
                let metrics = metrics.borrow_and_update();
                if let Err(fatal) = &metrics.running_state {
                    return Err(self.fatal(fatal));
                }
                let Some(replication) = &metrics.replication else {
                    return Err(ProposeError::NotLeader {
                        leader: metrics.current_leader.map(NodeId),
                        term: metrics.current_term,
                    });
                };
                let matched = replication.get(&node.0).and_then(Option::as_ref);
                matched.is_some_and(|matched| matched.index >= goal)
            };
            if caught_up {
                return Ok(());
            }
            metrics.changed().await.map_err(|_| ProposeError::Stopped)?;
        }
    }

    fn change_error(&self, error: RaftError<Types, ClientWriteError<Types>>) -> ProposeError {
        match error {
            RaftError::APIError(ClientWriteError::ChangeMembershipError(
                ChangeMembershipError::InProgress(_)
                | ChangeMembershipError::UncommittedLeaderLog(_),
            )) => ProposeError::Busy,
            other => self.write_error(other),
        }
    }
}
