//! Batches the read cursors and delivery receipts of this node's clients. Merges them, sends them
//! to the home once a second or when a hundred are queued, and keeps them until the home
//! acknowledges them.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::Arc;

use folkmoot_ports::Progress;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{Command, CursorBatch, command};
use folkmoot_wire::{GroupId, ShardId, UserId, limits};
use futures_util::future::join_all;
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout, timeout_at};

use crate::read::read_router::ReadRouter;
use crate::view::ClusterView;
use crate::write::home_search::final_results;
use crate::write::router::Router;

/// A group, a user, and the user's read and delivery positions in the group.
type Change = (GroupId, UserId, Progress);

/// Queues changes of read cursors and delivery positions until their home acknowledges them.
#[derive(Default)]
pub struct CursorBatcher {
    pub(super) waiting: Mutex<BTreeMap<(GroupId, UserId), Progress>>,
    /// Triggers an early flush when a full batch is waiting.
    many: Notify,
    /// The number of sessions for which the queue has room.
    sessions: usize,
}

impl CursorBatcher {
    /// A batcher with room for two changes of each session, and at least [`limits::CURSORS_WAITING`].
    #[must_use]
    pub fn for_sessions(sessions: usize) -> Self {
        Self {
            sessions,
            ..Self::default()
        }
    }

    /// Moves a cursor; the furthest position wins. Returns false when too many changes are
    /// already waiting.
    #[must_use]
    pub fn put(&self, group: GroupId, user: UserId, progress: Progress) -> bool {
        // Delivery receipts matter less than read cursors: they may fill only half of the queue,
        // and never trigger an early flush.
        let has_read = progress.read > 0;
        let room = limits::CURSORS_WAITING.max(2 * self.sessions) / if has_read { 1 } else { 2 };
        let mut waiting = self.waiting.lock();
        if waiting.len() >= room && !waiting.contains_key(&(group, user)) {
            return false;
        }
        let held = waiting.entry((group, user)).or_default();
        *held = held.merge(progress);
        if has_read && waiting.len() >= limits::CURSOR_BATCH {
            self.many.notify_one();
        }
        true
    }

    /// Sends the changes until the node stops. A home that does not answer delays only its own
    /// changes.
    pub async fn run(self: Arc<Self>, router: Arc<Router>, reader: Arc<ReadRouter>) {
        let view = &*reader.view;
        let mut sending = FuturesUnordered::new();
        let mut busy = BTreeSet::new();
        let mut due = pin!(self.due(view));
        loop {
            tokio::select! {
                biased;
                Some(shard) = sending.next() => {
                    busy.remove(&shard);
                }
                () = &mut due => {
                    for (shard, changes) in self.by_home(view, &busy) {
                        busy.insert(shard.id);
                        sending.push(self.send(&router, &reader, shard, changes));
                    }
                    due.set(self.due(view));
                }
            }
        }
    }

    /// Sends all waiting changes once, because the node stops.
    pub async fn finish(&self, router: &Router, reader: &ReadRouter) {
        let homes = self.by_home(&reader.view, &BTreeSet::new()).into_iter();
        let sending = homes.map(|(shard, changes)| self.send(router, reader, shard, changes));
        let _ = timeout(limits::CURSOR_FLUSH, join_all(sending)).await;
    }

    /// Waits until changes have to be sent.
    async fn due(&self, view: &ClusterView) {
        let beat = view.next_beat(limits::CURSOR_FLUSH);
        if timeout_at(beat, self.many.notified()).await.is_ok() {
            // Limits how often a busy edge sends commands.
            sleep(limits::CURSOR_FLUSH / 20).await;
        }
    }

    /// The waiting changes, by their home. Skips the homes in `busy`, which have not answered
    /// yet.
    fn by_home(&self, view: &ClusterView, busy: &BTreeSet<ShardId>) -> Vec<(Shard, Vec<Change>)> {
        let waiting = self.waiting.lock();
        let mut homes: BTreeMap<ShardId, (Shard, Vec<Change>)> = BTreeMap::new();
        let mut home: Option<(GroupId, Option<Shard>)> = None;
        for ((group, user), progress) in waiting.iter() {
            if home.as_ref().is_none_or(|(of, _)| of != group) {
                let free = |shard: &Shard| !busy.contains(&shard.id);
                home = Some((*group, view.home_of(group).filter(free)));
            }
            if let Some((_, Some(shard))) = &home {
                let (_, changes) = homes
                    .entry(shard.id)
                    .or_insert_with(|| (shard.clone(), Vec::new()));
                changes.push((*group, *user, *progress));
            }
        }
        homes.into_values().collect()
    }

    /// Sends changes to one shard, and returns its id. Changes without a final result stay queued.
    async fn send(
        &self,
        router: &Router,
        reader: &ReadRouter,
        shard: Shard,
        changes: Vec<Change>,
    ) -> ShardId {
        for part in changes.chunks(limits::BATCH_COMMANDS) {
            let groups: Vec<&[Change]> = part.chunk_by(|a, b| a.0 == b.0).collect();
            let commands = groups.iter().map(|changes| command_of(changes)).collect();
            let Ok(outcomes) = router.propose(&shard, commands).await else {
                break;
            };
            let ids: Vec<GroupId> = groups.iter().map(|changes| changes[0].0).collect();
            let outcomes = ids.into_iter().zip(outcomes);
            let results = final_results(router, reader, shard.id, outcomes).await;
            for (changes, result) in groups.into_iter().zip(results) {
                if result.is_some() {
                    self.acknowledge(changes);
                }
            }
        }
        shard.id
    }

    /// Removes acknowledged changes from the queue, except cursors that have moved on since.
    fn acknowledge(&self, sent: &[Change]) {
        let mut waiting = self.waiting.lock();
        for (group, user, progress) in sent {
            if waiting.get(&(*group, *user)) == Some(progress) {
                waiting.remove(&(*group, *user));
            }
        }
    }
}

/// Combines the changes of one group, of which there must be at least one.
fn command_of(changes: &[Change]) -> Command {
    let change = |(_, user, progress): &Change| progress.change_of(*user);
    let batch = CursorBatch {
        changes: changes.iter().map(change).collect(),
    };
    Command::for_group(&changes[0].0, command::Op::Cursors(batch))
}
