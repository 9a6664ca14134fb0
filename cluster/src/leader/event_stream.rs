//! Delivers the committed entries of a shard to the consumers of this node while it leads the
//! shard: in order for each group, and at least once. The shard stores a position for each
//! consumer, where the next leader continues.
//!
//! Notifications from the change feed say which groups have new entries; the content comes from the
//! log. If a consumer was away or notifications were lost, a scan of all heads finds its groups.
//! Memory use therefore depends only on the number of groups, however far a slow consumer is
//! behind.

mod backlog;
mod changed_rows;
mod reached;
mod stream;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_chat::events::{Position, kept_positions};
use folkmoot_consensus::Sequencer;
use folkmoot_ports::events::{Consumer, ConsumerId, Consumers};
use folkmoot_wire::hooks::{hook_of, is_delayed};
use folkmoot_wire::proto::{ConsumerStatus, KeepPositions, KeptPosition, StuckEvent, command};
use folkmoot_wire::{Fault, RegionId, ShardId, limits};
use parking_lot::Mutex;
use tokio::time::interval;
use tokio_util::task::AbortOnDropHandle;

use crate::replica::change_feed::FeedHandle;
use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;
use backlog::Backlog;
use stream::Stream;

/// Interval at which changed positions are stored in the shard. A new leader redelivers at most the
/// entries of one interval, besides those that it has to deliver anyway.
const STORE_EVERY: Duration = Duration::from_secs(2);

/// Delivers the committed entries of one shard to all consumers, such as hooks.
pub struct EventStream {
    pub voter: LocalReplica,
    pub region: RegionId,
    pub feed: FeedHandle,
    pub(crate) shared: Arc<Shared>,
    pub consumers: Arc<Consumers>,
    pub progress: Arc<EventProgress>,
}

/// The streams to the consumers, while this node leads the shard in one term.
type Streams = BTreeMap<ConsumerId, Running>;

struct Running {
    consumer: Arc<dyn Consumer>,
    progress: Arc<Progress>,
    _task: AbortOnDropHandle<()>,
}

impl EventStream {
    /// Runs until the replica ends.
    pub async fn run(self: Arc<Self>) {
        let mut consumers = self.consumers.watch();
        loop {
            if consumers.wait_for(|all| !all.is_empty()).await.is_err() {
                return;
            }
            match self.term() {
                Some(term) => self.lead(term).await,
                None => self.voter.raft.wait_until_leading().await,
            }
        }
    }

    /// The term in which this node leads the shard.
    fn term(&self) -> Option<u64> {
        let status = self.voter.raft.status();
        status.is_leader.then_some(status.term)
    }

    /// Runs the streams while this node leads in this term.
    async fn lead(self: &Arc<Self>, term: u64) {
        let mut consumers = self.consumers.watch();
        let mut streams = Streams::new();
        let mut unkept = BTreeMap::new();
        let mut removed = self.removed();
        let mut keep = interval(STORE_EVERY);
        consumers.mark_changed();
        while self.term() == Some(term) {
            tokio::select! {
                biased;
                changed = consumers.changed() => {
                    if changed.is_err() {
                        return;
                    }
                    let now = Arc::clone(&consumers.borrow_and_update());
                    streams.retain(|id, stream| {
                        let same = |one| Arc::ptr_eq(one, &stream.consumer);
                        now.get(id).is_some_and(same)
                    });
                    for (id, consumer) in &*now {
                        streams
                            .entry(*id)
                            .or_insert_with(|| self.start(*id, Arc::clone(consumer)));
                    }
                    removed = self.removed();
                    if now.is_empty() {
                        return;
                    }
                }
                _ = keep.tick() => {
                    let new = streams.iter().filter_map(|(id, stream)| {
                        let position = stream.progress.0.lock().keep.take()?;
                        Some((*id, position))
                    });
                    unkept.extend(new);
                    if unkept.is_empty() && removed.is_empty() {
                        continue;
                    }
                    match self.store_positions(&unkept, &removed).await {
                        Ok(()) => {
                            unkept.clear();
                            removed.clear();
                        }
                        Err(fault) => {
                            tracing::debug!(shard = self.voter.id.0, %fault, "cannot keep the positions of the consumers now: trying again");
                        }
                    }
                }
            }
        }
    }

    fn start(self: &Arc<Self>, id: ConsumerId, consumer: Arc<dyn Consumer>) -> Running {
        let progress = self.progress.add(id, self.voter.id);
        let stream = Stream {
            of: Arc::clone(self),
            id,
            consumer: Arc::clone(&consumer),
            progress: Arc::clone(&progress),
            rows: Mutex::default(),
        };
        Running {
            consumer,
            progress,
            _task: AbortOnDropHandle::new(tokio::spawn(stream.run())),
        }
    }

    /// Hooks that an operator removed, and whose positions the shard still keeps.
    fn removed(&self) -> Vec<ConsumerId> {
        let placement = self.shared.view.placement();
        let Some(hooks) = &placement.state().hooks else {
            return Vec::new();
        };
        // This node may not know the newest hooks yet.
        let is_gone = |id: &ConsumerId| {
            let id = hook_of(*id);
            (1..=hooks.last).contains(&id) && !hooks.hooks.iter().any(|hook| hook.id == id)
        };
        let kept = kept_positions(&*self.shared.store, self.voter.id).unwrap_or_default();
        let kept = kept.into_iter().map(|(id, _)| id);
        kept.filter(is_gone).collect()
    }

    /// Stores the consumers' `positions` in the shard, and deletes those of the `removed`
    /// consumers.
    async fn store_positions(
        &self,
        positions: &BTreeMap<ConsumerId, Position>,
        removed: &[ConsumerId],
    ) -> Result<(), Fault> {
        let kept = |(id, at): (&ConsumerId, &Position)| KeptPosition {
            consumer: *id,
            position: Some((*at).into()),
        };
        let keep = KeepPositions {
            positions: positions.iter().map(kept).collect(),
            removed: removed.to_vec(),
        };
        let op = command::Op::KeepPositions(keep);
        let outcome = self.shared.router.propose_to_shard(self.voter.id, op);
        outcome.await.map(drop)
    }
}

/// The progress of one consumer in one shard.
#[derive(Debug, Default)]
struct Progress(Mutex<Reported>);

#[derive(Debug, Default)]
struct Reported {
    /// Number of known undelivered entries.
    waiting: u64,
    /// The time up to which the consumer has everything, in milliseconds since 1970. 0 if it has
    /// all entries.
    behind_ms: u64,
    error: String,
    stuck: Vec<StuckEvent>,
    stuck_groups: u64,
    /// The position that should be stored in the shard next.
    keep: Option<Position>,
}

impl Progress {
    fn set(&self, backlog: &Backlog, error: &str, keep: Option<Position>) {
        let mut reported = self.0.lock();
        (reported.waiting, reported.behind_ms) = backlog.status();
        (reported.stuck, reported.stuck_groups) = backlog.stuck();
        error.clone_into(&mut reported.error);
        reported.keep = keep.or(reported.keep);
    }
}

/// The progress of all consumers in the shards that this node leads.
#[derive(Debug, Default)]
pub struct EventProgress(Mutex<BTreeMap<(ConsumerId, ShardId), Weak<Progress>>>);

impl EventProgress {
    fn add(&self, consumer: ConsumerId, shard: ShardId) -> Arc<Progress> {
        let progress = Arc::default();
        let mut all = self.0.lock();
        all.retain(|_, one| one.strong_count() > 0);
        all.insert((consumer, shard), Arc::downgrade(&progress));
        progress
    }

    /// The status of each consumer, over all shards. The consumers of one hook count as one.
    #[must_use]
    pub fn status(&self) -> Vec<ConsumerStatus> {
        let mut by_consumer: BTreeMap<ConsumerId, ConsumerStatus> = BTreeMap::new();
        for ((consumer, _), progress) in &*self.0.lock() {
            let Some(progress) = progress.upgrade() else {
                continue;
            };
            let shard = progress.0.lock();
            let status = by_consumer.entry(hook_of(*consumer)).or_default();
            status.consumer = hook_of(*consumer);
            status.stuck_groups += shard.stuck_groups;
            status.stuck.extend_from_slice(&shard.stuck);
            status.stuck.sort_by_key(|one| Reverse(one.attempts));
            status.stuck.truncate(limits::HOOK_STUCK_LISTED);
            // The consumer that looks for unread messages is behind on purpose.
            if !is_delayed(*consumer) {
                status.waiting += shard.waiting;
                let behind = [status.behind_ms, shard.behind_ms].into_iter();
                status.behind_ms = behind.filter(|ms| *ms > 0).min().unwrap_or(0);
            }
            if !shard.error.is_empty() {
                status.error.clone_from(&shard.error);
            }
        }
        by_consumer.into_values().collect()
    }
}
