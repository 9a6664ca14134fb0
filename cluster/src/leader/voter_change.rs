//! Carries out a change of a shard's voters, at the shard's leader: first in
//! Raft, then in the record of the meta shard. Each step is idempotent, so the
//! next leader can continue an unfinished change.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_consensus::{ProposeError, RaftOptions, RaftShard, Sequencer};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::proto::{SettleShard, meta_command};
use folkmoot_wire::{Code, NodeId, ShardId, limits};
use tokio::time::{sleep, timeout};

use crate::shared::Shared;
use crate::view::ClusterView;

/// Pause between the steps of a change.
const STEP_PAUSE: Duration = Duration::from_millis(300);

/// Changes the voters of one shard.
pub struct VoterChange {
    pub(crate) shared: Arc<Shared>,
    pub shard: ShardId,
    /// This node's replica.
    pub raft: Arc<RaftShard>,
    /// The timing of a shard whose voters are all in one region.
    pub timing: RaftOptions,
}

impl VoterChange {
    /// Like [`Self::run`], but for a replica whose log an earlier build may have begun.
    ///
    /// Such a build applied the first commands of a shard with apply version 1, whose rules this
    /// build lacks. A replica that applied them again would diverge from the others. So this
    /// replica first purges the start of its log: from then on, it can only send a snapshot to an
    /// empty replica.
    pub async fn run_after_upgrade(self) {
        while !matches!(self.raft.purge(1).await, Ok(true)) {
            sleep(STEP_PAUSE).await;
        }
        self.run().await;
    }

    /// Runs until the replica ends.
    pub async fn run(self) {
        let mut changed = self.shared.view.watch();
        loop {
            changed.mark_unchanged();
            let placement = self.shared.view.placement();
            let shard = placement.shard(self.shard);
            let Some(shard) = shard.filter(|shard| !shard.next.is_empty()) else {
                // `changed` cannot fail: `self.shared` holds the sender.
                let _ = changed.changed().await;
                continue;
            };
            if self.raft.status().is_leader && self.has_right_timeouts(&placement, shard) {
                // Limit the time of a step, because the placement may change meanwhile.
                let step = timeout(limits::MOVE_STEP, self.step(shard));
                self.log_failure(shard, step.await.ok());
            }
            sleep(STEP_PAUSE).await;
        }
    }

    /// Whether the replica's election timeouts suit the regions of the next voters: with
    /// short timeouts, a leader loses its lease before other regions answer.
    fn has_right_timeouts(&self, placement: &Placement, shard: &Shard) -> bool {
        let timing = timing(&self.timing, &self.shared.view, placement, shard);
        self.raft.lease() == timing.election_max
    }

    /// Logs a step that has failed, or has timed out (`None`).
    fn log_failure(&self, shard: &Shard, step: Option<Result<(), ProposeError>>) {
        let id = shard.id.0;
        match step {
            Some(Ok(())) => {}
            Some(Err(error)) => {
                tracing::info!(shard = id, %error, "a step of the voter change failed: trying again")
            }
            None => {
                let now = self.raft.membership();
                let learning: Vec<u32> = now.learners.iter().map(|node| node.0).collect();
                let matched = &now.matched;
                tracing::warn!(
                    shard = id,
                    ?learning,
                    ?matched,
                    "the voter change waits until the new voters have copied the shard"
                );
            }
        }
    }

    async fn step(&self, shard: &Shard) -> Result<(), ProposeError> {
        let raft = &self.raft;
        if self.shard == ShardId::META && !raft.purge(1).await? {
            // A new voter must start from a snapshot, so the log must not start at its
            // first entry.
            return Ok(());
        }
        if !shard.next.contains(&self.shared.me) {
            return self.hand_over(shard).await;
        }
        raft.set_voters(&shard.next).await?;
        let now = raft.membership();
        if now.settled && now.voters == shard.next.iter().copied().collect() {
            self.report_completion(shard).await;
        }
        Ok(())
    }

    /// Hands leadership to a voter that stays, because this leader is about to leave.
    async fn hand_over(&self, shard: &Shard) -> Result<(), ProposeError> {
        let raft = &self.raft;
        let now = raft.membership();
        let alive = |node: &&NodeId| self.shared.view.alive(**node);
        let has = |node: &&NodeId| now.matched.get(*node).copied();
        let stays = shard.next.iter().filter(|node| now.voters.contains(node));
        if let Some(to) = stays.filter(alive).max_by_key(has) {
            return raft.transfer(*to).await;
        }
        // No voter stays: old and new voters first vote together.
        let all: BTreeSet<NodeId> = shard.voters.iter().chain(&shard.next).copied().collect();
        raft.set_voters(&all.into_iter().collect::<Vec<_>>()).await
    }

    /// Reports to the meta shard that the change of voters is complete.
    async fn report_completion(&self, shard: &Shard) {
        let settled = SettleShard {
            shard: shard.id.0,
            change: shard.change,
        };
        let op = meta_command::Op::SettleShard(settled);
        match self.shared.change_meta(op).await {
            Ok(_) => tracing::info!(
                shard = shard.id.0,
                voters = ?shard.next.iter().map(|node| node.0).collect::<Vec<_>>(),
                "the voter change is complete"
            ),
            // An earlier report arrived, but its answer was lost.
            Err(fault) if fault.code == Code::AlreadyExists => {}
            Err(fault) => {
                tracing::info!(shard = shard.id.0, %fault, "cannot report the voter change to the meta shard now: trying again");
            }
        }
    }
}

/// The timing of a shard's replicas, which depends on the regions and the disks of its voters.
pub(crate) fn timing(
    options: &RaftOptions,
    view: &ClusterView,
    placement: &Placement,
    shard: &Shard,
) -> RaftOptions {
    match placement.is_across_regions(shard) {
        true => options.clone().across_regions(),
        // Keep the heartbeat interval, because other voters may still have the short timeouts. The
        // lease deliberately differs from the one across regions: it shows which timing a replica
        // has.
        false if view.slow_elections.lock().contains(&shard.id) => RaftOptions {
            election_min: Duration::from_millis(1_000),
            election_max: Duration::from_millis(1_700),
            ..options.clone()
        },
        false => options.clone(),
    }
}
