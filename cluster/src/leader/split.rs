//! Splits a shard by its slots, as `docs/design/moves-and-splits.md` describes. The meta
//! shard decides the split, and the leader proposes it to the shard's own log. Each voter
//! starts the new shard when it applies this command. The new shard's leader then reports
//! to the meta shard.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::applied;
use folkmoot_consensus::Sequencer;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::proto::{
    BeginOutbox, SettleSplit, SplitOff, SplitShard, StoredApplied, command, meta_command,
};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, Slot};
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout_at};

use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;

/// Interval between checks during a split.
const ACTIVE_INTERVAL: Duration = Duration::from_millis(100);
/// Interval between checks after a split, until the log is purged and the new outboxes are
/// released.
const CLEANUP_INTERVAL: Duration = Duration::from_secs(2);
/// Interval between checks while there is no split.
const IDLE_INTERVAL: Duration = Duration::from_secs(10);
/// The leader waits this long for voters that have not applied the split.
const VOTER_WAIT: Duration = Duration::from_secs(60);
/// How long the purge after a split waits for the backup.
const BACKUP_WAIT: Duration = Duration::from_secs(30);

/// The progress after a split, so that steps are not repeated.
#[derive(Default)]
struct Cleanup {
    /// The index up to which the log must be purged, and when the first attempt was made.
    purging: Option<(u64, Instant)>,
    /// New shards that may deliver their outboxes.
    released: BTreeSet<ShardId>,
}

/// Carries out splits of one shard, on each of its replicas.
pub struct Splitter {
    pub voter: LocalReplica,
    /// Asks the shard's outbox to acknowledge its deliveries at once.
    pub outbox_awaited: Arc<Notify>,
    pub(crate) shared: Arc<Shared>,
}

impl Splitter {
    /// Runs until the replica ends.
    pub async fn run(self) {
        let mut changed = self.shared.view.watch();
        let mut done = Cleanup::default();
        loop {
            changed.mark_unchanged();
            match self.advance(&mut done).await {
                Some(pause) => sleep(pause).await,
                // The leader can change without a change of the view.
                None => drop(
                    timeout_at(self.shared.view.next_beat(IDLE_INTERVAL), changed.changed()).await,
                ),
            }
        }
    }

    fn leads(&self) -> bool {
        self.voter.raft.status().is_leader
    }

    /// Takes the next steps. Returns the pause before the next check, if the split is not
    /// complete.
    async fn advance(&self, done: &mut Cleanup) -> Option<Duration> {
        let placement = self.shared.view.placement();
        let shard = placement.shard(self.voter.id)?;
        let applied = match applied(&*self.shared.store, shard.id) {
            Ok(applied) => applied.unwrap_or_default(),
            Err(error) => {
                tracing::error!(shard = shard.id.0, %error, "cannot read the applied state: splits of this shard wait");
                return None;
            }
        };
        let settled = !shard.unborn || (self.leads() && self.report_completion(shard).await);
        let split = match child_of(&placement, shard.id) {
            Some(child) => self.split_off(shard, child).await,
            None => true,
        };
        let purged = self.purge(shard, applied.split_at, done).await;
        let released = self.release_outboxes(&placement, &applied, done).await;
        match settled && split {
            false => Some(ACTIVE_INTERVAL),
            true => (!purged || !released).then_some(CLEANUP_INTERVAL),
        }
    }

    /// Purges the Raft log up to the split at index `at`. Returns false if it must be called again.
    ///
    /// A later replica must not replay older entries: they change slots that now belong to the new
    /// shard. The leader first waits a while for its voters, because a voter that lacks purged
    /// entries needs a whole snapshot.
    async fn purge(&self, shard: &Shard, at: u64, done: &mut Cleanup) -> bool {
        if at == 0 {
            return true;
        }
        let since = match done.purging {
            Some((of, since)) if of == at => since,
            _ => done.purging.insert((at, Instant::now())).1,
        };
        let matched = self.voter.raft.membership().matched;
        let has = |node: &NodeId| matched.get(node).is_none_or(|matched| *matched >= at);
        if self.leads() && !shard.voters.iter().all(has) && since.elapsed() < VOTER_WAIT {
            return false;
        }
        // Stop waiting for the backup: a gap in a backup that is failing is the smaller harm.
        if since.elapsed() >= BACKUP_WAIT && self.voter.raft.is_purge_waiting() {
            self.voter.raft.keep_log_after(Some(at));
        }
        self.voter.raft.purge(at).await.unwrap_or(true)
    }

    /// Lets the new shards deliver their outboxes, once this shard has delivered everything from
    /// before the split. Returns whether no new shard is still waiting for that.
    async fn release_outboxes(
        &self,
        placement: &Placement,
        applied: &StoredApplied,
        done: &mut Cleanup,
    ) -> bool {
        let children = placement.shards().filter(|shard| {
            let born = shard.parent == Some(self.voter.id) && !shard.unborn;
            born && !done.released.contains(&shard.id)
        });
        let waiting: Vec<&Shard> = children.collect();
        if waiting.is_empty() || !self.leads() || applied.outbox_waits > 0 {
            return waiting.is_empty();
        }
        for child in &waiting {
            let up_to = applied.outbox_acked;
            let begin = command::Op::BeginOutbox(BeginOutbox { up_to });
            match self.shared.router.propose_to_shard(child.id, begin).await {
                Ok(_) => drop(done.released.insert(child.id)),
                Err(fault) => {
                    tracing::debug!(shard = child.id.0, %fault, "the new shard cannot deliver its outbox yet: trying again");
                }
            }
        }
        waiting
            .iter()
            .all(|child| done.released.contains(&child.id))
    }

    /// Reports to the meta shard that the new shard exists. Returns whether the report has arrived.
    async fn report_completion(&self, shard: &Shard) -> bool {
        let settled = SettleSplit {
            shard: shard.id.0,
            change: shard.change,
        };
        let op = meta_command::Op::SettleSplit(settled);
        match self.shared.change_meta(op).await {
            Ok(_) => {
                let parent = shard.parent.map_or(0, |parent| parent.0);
                tracing::info!(
                    shard = shard.id.0,
                    parent,
                    "the split is complete: this shard is new"
                );
                true
            }
            // An earlier report arrived, but its answer was lost.
            Err(fault) if fault.code == Code::AlreadyExists => true,
            Err(fault) => {
                tracing::info!(shard = shard.id.0, %fault, "cannot report the split to the meta shard now: trying again");
                false
            }
        }
    }

    /// Proposes the split, at the leader. The child's replica on this node then stands for election
    /// at once, because the child has no leader yet. Always returns false, meaning "not complete":
    /// the split ends only when the child has reported to the meta shard.
    async fn split_off(&self, shard: &Shard, child: &Shard) -> bool {
        if !self.leads() {
            return false;
        }
        let split = command::Op::SplitOff(SplitOff {
            from: u32::from(child.slots.0.0),
            shard: child.id.0,
        });
        if self.voter.extent.slots().1 >= child.slots.0
            && let Err(fault) = self.shared.router.propose_to_shard(shard.id, split).await
        {
            tracing::info!(shard = shard.id.0, child = child.id.0, %fault, "cannot split the shard now: trying again");
            return false;
        }
        // The outbox of the new shard waits for that of this shard.
        self.outbox_awaited.notify_one();
        if let Some(born) = self.shared.local_replicas.get(child.id)
            && born.raft.status().leader.is_none()
        {
            // If this election fails, the voters start another one soon.
            let _ = born.raft.start_election().await;
        }
        false
    }
}

/// The shard that a running split of `parent` creates.
fn child_of(placement: &Placement, parent: ShardId) -> Option<&Shard> {
    let mut unborn = placement.shards().filter(|shard| shard.unborn);
    unborn.find(|shard| shard.parent == Some(parent))
}

/// A split that the meta shard has decided on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Split {
    /// The shard that is split.
    pub shard: ShardId,
    /// The slots that this shard keeps.
    pub keeps: (Slot, Slot),
    /// The new shard.
    pub child: ShardId,
    /// The slots of the new shard.
    pub slots: (Slot, Slot),
}

/// The command that splits a shard at a slot or in the middle, and the slots of the shard.
///
/// # Errors
/// `not_found` when the shard does not exist.
pub fn split_command(
    placement: &Placement,
    shard: ShardId,
    at: Option<Slot>,
) -> Result<(SplitShard, (Slot, Slot)), Fault> {
    let placed = placement
        .shard(shard)
        .ok_or_else(|| Fault::new(Code::NotFound, format!("no shard has the number {shard}")))?;
    let (first, last) = placed.slots;
    let middle = u32::from(first.0) + (u32::from(last.0) - u32::from(first.0)).div_ceil(2);
    let split = SplitShard {
        shard: shard.0,
        change: placed.change,
        at: at.map_or(middle, |at| u32::from(at.0)),
    };
    Ok((split, placed.slots))
}

/// Starts splits of shards.
pub struct SplitRequests {
    pub(crate) shared: Arc<Shared>,
}

impl SplitRequests {
    /// Splits a shard. `at` becomes the first slot of the new shard; without it, the
    /// middle. Returns once the meta shard has decided the split. The shard's leader
    /// then carries it out.
    ///
    /// # Errors
    /// `not_found` when the shard does not exist, `invalid` when `at` is not one of its
    /// slots, `busy` during another split or a change of voters, `unavailable` when a
    /// node does not support splits or does not answer.
    pub async fn start(&self, shard: ShardId, at: Option<Slot>) -> Result<Split, Fault> {
        let (split, (first, last)) = split_command(&self.shared.view.placement(), shard, at)?;
        let at = split.at;
        let op = meta_command::Op::SplitShard(split);
        let made = self.shared.change_meta(op).await?;
        let at = Slot(at as u16);
        let split = Split {
            shard,
            keeps: (first, Slot(at.0 - 1)),
            child: ShardId(made.node),
            slots: (at, last),
        };
        tracing::info!(?split, "splitting a shard");
        Ok(split)
    }
}
