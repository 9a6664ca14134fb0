//! Logs and counts the leader changes of the shards on which this node votes, and notices
//! elections that keep failing.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use folkmoot_consensus::{RaftShard, Sequencer, Status};
use folkmoot_wire::{NodeId, ShardId};
use tokio::time::{Instant, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::view::ClusterView;

/// Time without a leader after which a warning is logged. A normal election takes less.
const LEADERLESS_AFTER: Duration = Duration::from_secs(2);
/// Maximum interval between checks.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Number of consecutive failed elections beyond which the timeouts count as too short. So many do
/// not tie by chance. Each passed a pre-vote, so a majority is reachable, but the votes come too
/// late: a voter syncs its vote to disk before it answers.
const FAILED_ELECTIONS: u32 = 8;

/// A change worth logging.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LeaderEvent {
    /// This node became the leader.
    Leads,
    /// Another node became the leader.
    Follows(NodeId),
    /// The shard has had no leader for [`LEADERLESS_AFTER`].
    Leaderless,
}

/// The last known state of one replica.
#[derive(Debug, Default)]
struct Observed {
    /// The last leader and its term.
    leader: Option<(NodeId, u64)>,
    leaderless_since: Option<Duration>,
    /// Whether the current period without a leader has been reported.
    is_reported: bool,
    term: u64,
    /// Number of elections since the shard last had a leader.
    elections: u32,
}

impl Observed {
    /// Records the replica's current status. Returns what to log about it, if anything.
    fn observe(&mut self, me: NodeId, status: &Status, now: Duration) -> Option<LeaderEvent> {
        let is_new_term = std::mem::replace(&mut self.term, status.term) != status.term;
        self.elections = match status.leader {
            None => self.elections.saturating_add(is_new_term.into()),
            Some(_) => 0,
        };
        let Some(leader) = status.leader else {
            let since = *self.leaderless_since.get_or_insert(now);
            let late = now.saturating_sub(since) >= LEADERLESS_AFTER;
            return (late && !std::mem::replace(&mut self.is_reported, late))
                .then_some(LeaderEvent::Leaderless);
        };
        (self.leaderless_since, self.is_reported) = (None, false);
        let changed = self.leader.replace((leader, status.term)) != Some((leader, status.term));
        let note = match leader == me {
            true => LeaderEvent::Leads,
            false => LeaderEvent::Follows(leader),
        };
        changed.then_some(note)
    }
}

/// Watches the leader of one replica.
#[derive(Debug, Default)]
pub struct LeaderWatch {
    changes: AtomicU64,
}

impl LeaderWatch {
    /// Number of leader changes since the replica started. A new term of the same leader counts
    /// too.
    #[must_use]
    pub fn changes(&self) -> u64 {
        self.changes.load(Ordering::Relaxed)
    }

    /// Runs until the replica stops.
    pub(crate) async fn run(
        self: Arc<Self>,
        me: NodeId,
        raft: Arc<RaftShard>,
        view: Arc<ClusterView>,
        stop: CancellationToken,
    ) {
        let (mut watch, began) = (raft.watch_leader(), Instant::now());
        let (mut known, mut stale) = (Observed::default(), 0);
        loop {
            let status = raft.status();
            let shard = status.shard;
            if let Some(note) = known.observe(me, &status, began.elapsed()) {
                self.note(shard, status.term, note);
            }
            if known.elections > FAILED_ELECTIONS && view.slow_elections.lock().insert(shard) {
                tracing::warn!(
                    shard = shard.0,
                    "elections keep failing: this node uses its longest timeouts for them until it restarts. Check how long the disks of the voters take for a sync"
                );
                view.notify();
            }
            let refused = raft.stale_appends();
            if refused > stale {
                let (shard, term, times) = (shard.0, status.term, refused - stale);
                tracing::warn!(
                    shard,
                    term,
                    times,
                    "rejected messages from a former leader: it was partitioned or paused, and will become a follower"
                );
                stale = refused;
            }
            let ended = tokio::select! {
                biased;
                () = stop.cancelled() => true,
                changed = timeout_at(view.next_beat(CHECK_INTERVAL), watch.changed()) => matches!(changed, Ok(Err(_))),
            };
            if ended {
                return;
            }
        }
    }

    /// Logs a change, and counts it if the shard has a new leader.
    fn note(&self, shard: ShardId, term: u64, note: LeaderEvent) {
        let shard = shard.0;
        match note {
            LeaderEvent::Leads => {
                tracing::info!(shard, term, "this node is now the leader of the shard")
            }
            LeaderEvent::Follows(leader) => {
                tracing::info!(
                    shard,
                    term,
                    leader = leader.0,
                    "another node is now the leader of the shard"
                );
            }
            LeaderEvent::Leaderless => tracing::warn!(
                shard,
                term,
                "the shard has no leader: messages wait until a majority of its voters is reachable"
            ),
        }
        if note != LeaderEvent::Leaderless {
            self.changes.fetch_add(1, Ordering::Relaxed);
        }
    }
}
