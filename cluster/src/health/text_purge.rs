//! Removes the texts of recalled and deleted messages from the files of this node, which also frees
//! their space. A recall or a cut changes every log at once, but former values remain in table
//! files, in the write-ahead log, and in the Raft logs.
//!
//! The local replica of a group that no client has open receives no recalls or cuts, so this also
//! brings such replicas up to date. A *recall* deletes a message for everybody, and a *cut* deletes
//! expired entries.

mod catch_up;
mod full;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_consensus::Sequencer;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{
    Batch, Commit, DeletedRange, Place, Recalled, Store, StoreError, Table, deleted_ranges, keys,
    recalled_entries,
};
use folkmoot_wire::{Code, Fault, GroupId};
use futures_util::stream::{self, StreamExt};
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use crate::deps::node_number;
use crate::environment::Blocking;
use crate::follow::followers::FollowHandle;
use crate::health::log_walk::LogWalk;
use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;

/// Number of entries whose files are rewritten together.
const ENTRIES_AT_ONCE: usize = 10_000;
/// Number of heads read at once.
const HEADS: usize = 1_000;
/// Number of replicas that are updated at the same time. Each waits for a round trip to its home.
const AT_ONCE: usize = 32;
/// Timeout of the purge of a Raft log, which has to wait for entries that are being sent.
const PURGE_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between checks whether the purge of a Raft log has finished.
const PURGE_POLL: Duration = Duration::from_millis(100);
/// The first purge runs after the purge interval divided by this number, so that a node that
/// restarts often also purges.
const FIRST_PAUSE_DIVISOR: u32 = 24;
/// A failed purge is retried after the purge interval divided by this number.
const RETRY_PAUSE_DIVISOR: u32 = 24;
/// Interval at which the disk is checked for lack of space while the next purge is not due yet.
const DISK_CHECK: Duration = Duration::from_mins(5);

/// Removes recalled texts from the files.
pub struct TextPurge {
    pub(crate) shared: Arc<Shared>,
    /// The interval between two purges.
    pub every: Duration,
    pub journal: Arc<dyn Store>,
    pub journal_commit: Arc<dyn Commit>,
    pub blocking: Arc<dyn Blocking>,
}

impl TextPurge {
    /// Runs until the node stops.
    pub async fn run(self) {
        let mut pause = self.every / FIRST_PAUSE_DIVISOR;
        let mut walk = LogWalk::resume(&*self.shared.store, keys::node::UPDATED);
        loop {
            self.wait(pause).await;
            pause = self.every;
            match self.update_replicas(&mut walk).await {
                Ok(true) => {}
                // Purge the texts that are known so far, and continue with the remaining replicas
                // right afterwards.
                Ok(false) => pause = Duration::ZERO,
                Err(error) => {
                    tracing::warn!(%error, "cannot update the copies of groups that no client has open: trying again");
                }
            }
            match self.purge().await {
                Ok(0) => {}
                Ok(entries) => tracing::info!(
                    entries,
                    "removed the texts of recalled and deleted messages from the files of the store"
                ),
                Err(error) => {
                    tracing::warn!(%error, "cannot remove the texts of recalled messages from the files of the store: trying again");
                    // Wait even if the disk is short of space, because each attempt briefly fills
                    // it.
                    sleep(self.every / RETRY_PAUSE_DIVISOR).await;
                    pause = Duration::ZERO;
                }
            }
        }
    }

    /// Waits for `pause`, or until the disk is short of space that deleted entries still take. Full
    /// purges run meanwhile, so that two purges never overlap.
    async fn wait(&self, pause: Duration) {
        let (view, me) = (&self.shared.view, self.shared.me);
        let can_free =
            || deleted_ranges(&*self.shared.store, &[], 1).is_ok_and(|all| !all.is_empty());
        let is_short = async {
            loop {
                sleep_until(view.next_beat(DISK_CHECK)).await;
                if view.short_of_disk().contains(&me) && can_free() {
                    return;
                }
            }
        };
        let mut waited = std::pin::pin!(timeout(pause, is_short));
        loop {
            tokio::select! {
                biased;
                Some(request) = self.shared.purges.next_request() => {
                    let _ = request.send(self.purge_fully().await);
                }
                _ = &mut waited => return,
            }
        }
    }

    /// Runs one purge. Returns the number of recalled entries and deleted ranges whose former texts
    /// are now gone.
    async fn purge(&self) -> Result<usize, StoreError> {
        let has_entries = !recalled_entries(&*self.shared.store, 1)?.is_empty()
            || !deleted_ranges(&*self.shared.store, &[], 1)?.is_empty();
        let mut done = Batch::new();
        for voter in self.shared.local_replicas.all() {
            self.purge_commands(&voter, has_entries, &mut done).await?;
        }
        let entries = match has_entries || !done.is_empty() {
            true => self.purge_entries().await,
            false => Ok(0),
        };
        // Purge the ranges even if the entries failed: this may free the space that was missing.
        let ranges = self.purge_ranges().await;
        let purged = entries? + ranges?;
        self.shared.store.write(done)?;
        Ok(purged)
    }

    async fn purge_entries(&self) -> Result<usize, StoreError> {
        self.rewrite_journal().await?;
        let (mut purged, mut has_more) = (0, true);
        while has_more {
            let entries = recalled_entries(&*self.shared.store, ENTRIES_AT_ONCE)?;
            has_more = entries.len() == ENTRIES_AT_ONCE;
            purged += entries.len();
            let store = Arc::clone(&self.shared.store);
            self.blocking
                .on_store(move || rewrite(&*store, &entries))
                .await?;
        }
        Ok(purged)
    }

    async fn purge_ranges(&self) -> Result<usize, StoreError> {
        let (mut purged, mut after) = (0, Bytes::new());
        loop {
            let ranges = deleted_ranges(&*self.shared.store, &after, ENTRIES_AT_ONCE)?;
            let Some(last) = ranges.last() else {
                break;
            };
            after = last.note.clone();
            purged += ranges.len();
            let store = Arc::clone(&self.shared.store);
            self.blocking
                .on_store(move || rewrite_ranges(&*store, &ranges))
                .await?;
        }
        Ok(purged)
    }

    /// Purges the Raft log of `voter` up to the index that the previous purge recorded: by now,
    /// every voter has those commands. If there are texts to remove (`has_entries`), records the
    /// current index for the next purge. Otherwise, after a successful purge, adds the deletion of
    /// the recorded index to `done`, which the caller writes once the files are rewritten.
    async fn purge_commands(
        &self,
        voter: &LocalReplica,
        has_entries: bool,
        done: &mut Batch,
    ) -> Result<(), StoreError> {
        let key = keys::node::purge(voter.id);
        let upto = node_number(&*self.shared.store, &key)?;
        let is_purged = upto > 0 && purge_raft_log(voter, upto).await;
        if has_entries {
            // Record the index before the files are rewritten: afterwards, nothing else shows that
            // these texts existed.
            self.record_applied_index(voter)?;
        } else if is_purged {
            done.delete(Table::Node, key);
        }
        Ok(())
    }

    /// Records the last applied index of a replica, so that the next purge removes the commands up
    /// to it.
    fn record_applied_index(&self, voter: &LocalReplica) -> Result<(), StoreError> {
        let applied = voter.raft.status().last_applied.to_be_bytes();
        let mut batch = Batch::new();
        batch.put(Table::Node, keys::node::purge(voter.id), applied.to_vec());
        self.shared.store.write(batch)
    }

    /// Rewrites the files of the journal without the purged commands.
    async fn rewrite_journal(&self) -> Result<(), StoreError> {
        // Flush the group commit first, because the purges may still be queued in it.
        let (done, written) = oneshot::channel();
        let done = Box::new(move |result| drop(done.send(result)));
        self.journal_commit.submit(Batch::new(), done);
        written.await.unwrap_or(Err(StoreError::Closed))?;
        let journal = Arc::clone(&self.journal);
        self.blocking
            .on_store(move || journal.rewrite(Table::Raft, &[keys::whole_table()]))
            .await
    }

    /// Fetches what is missing in the replicas that no client has open, for at most one interval.
    /// Returns whether it reached the last replica.
    async fn update_replicas(&self, walk: &mut LogWalk) -> Result<bool, StoreError> {
        let unreachable = &Mutex::new(BTreeSet::new());
        let update = |place: Place| async move {
            let placement = self.shared.view.placement();
            let shard = placement.shard_of_slot(place.region, place.group.slot());
            let shard = shard.filter(|shard| !unreachable.lock().contains(&shard.id));
            if let Some(shard) = shard
                && self.update_replica(shard, place.group).await.is_err()
            {
                unreachable.lock().insert(shard.id);
            }
        };
        visit_logs(&*self.shared.store, walk, self.every, update).await
    }

    /// Brings the local replica of a group up to date, unless this node already keeps it so. Fails
    /// only with `unavailable`, when the home does not answer.
    async fn update_replica(&self, shard: &Shard, group: GroupId) -> Result<(), Fault> {
        let Some(follower) = self.shared.followers.get(shard.id) else {
            return Ok(());
        };
        if self.shared.local_replicas.get(shard.id).is_some() || follower.wants(&group) {
            return Ok(());
        }
        follower.want(group).await;
        let updated = self.shared.read_router.wait_for_home(shard, group).await;
        stop_following(&self.shared, &follower, shard, group).await;
        match updated {
            Err(fault) if fault.code == Code::Unavailable => Err(fault),
            _ => Ok(()),
        }
    }
}

/// Stops following a group in full, unless a client has it open.
async fn stop_following(shared: &Shared, follower: &FollowHandle, shard: &Shard, group: GroupId) {
    if shared.followers.wanted_of(&group).is_none() {
        follower.unwant(group);
        // A client may have opened the group in between.
        if shared.followers.wanted_of(&group) == Some(shard.id) {
            follower.want(group).await;
        }
    }
}

/// Purges the commands up to the index `upto` from the Raft log. Returns false on a timeout.
async fn purge_raft_log(voter: &LocalReplica, upto: u64) -> bool {
    let purged = async {
        while !matches!(voter.raft.purge(upto).await, Ok(true)) {
            sleep(PURGE_POLL).await;
        }
    };
    timeout(PURGE_TIMEOUT, purged).await.is_ok()
}

/// Visits the remaining logs of a walk, several at once. Returns false if it stopped early because
/// the time `within` has passed.
async fn visit_logs<F: Future<Output = ()>>(
    store: &dyn Store,
    walk: &mut LogWalk,
    within: Duration,
    visit: impl Fn(Place) -> F,
) -> Result<bool, StoreError> {
    let (began, mut is_late) = (Instant::now(), false);
    loop {
        let places = walk.next_logs(store, HEADS)?;
        let Some(last) = places.last().copied() else {
            return Ok(true);
        };
        walk.save(store)?;
        if is_late {
            return Ok(false);
        }
        stream::iter(places)
            .for_each_concurrent(AT_ONCE, &visit)
            .await;
        walk.move_to(last);
        is_late = began.elapsed() > within;
    }
}

/// Rewrites the files that contain the former texts of these recalled entries, then removes the
/// entries from the list of pending purges.
fn rewrite(store: &dyn Store, entries: &[Recalled]) -> Result<(), StoreError> {
    let range = |key: &Bytes| (key.clone(), keys::successor(key));
    // These two tables have texts under keys that are already deleted, so rewrite them as a whole.
    for table in [Table::Raft, Table::Node] {
        store.rewrite(table, &[keys::whole_table()])?;
    }
    let entries_of_log: Vec<_> = entries.iter().map(|entry| range(&entry.log)).collect();
    store.rewrite(Table::Log, &entries_of_log)?;
    let records = entries.iter().filter_map(|entry| entry.dedup.as_ref());
    store.rewrite(Table::Dedup, &records.map(range).collect::<Vec<_>>())?;
    let mut batch = Batch::new();
    for entry in entries {
        batch.delete(Table::Node, entry.note.clone());
    }
    store.write(batch)
}

/// Rewrites the files with these deleted entries, and with the former rows and records of their
/// groups.
fn rewrite_ranges(store: &dyn Store, ranges: &[DeletedRange]) -> Result<(), StoreError> {
    let of_log: Vec<_> = ranges.iter().map(|range| range.keys.clone()).collect();
    store.rewrite(Table::Log, &of_log)?;
    let places = of_log
        .iter()
        .filter_map(|(from, _)| Place::split(from).ok());
    let of_groups: Vec<_> = places
        .map(|(place, _)| keys::prefix_range(&place.key()))
        .collect();
    for table in [Table::Rows, Table::Dedup] {
        store.rewrite(table, &of_groups)?;
    }
    let mut batch = Batch::new();
    for range in ranges {
        // If a cut has extended the range during the rewrite, leave it listed for the next purge.
        if store.get(Table::Node, &range.note)?.as_ref() == Some(&range.keys.1) {
            batch.delete(Table::Node, range.note.clone());
        }
    }
    store.write(batch)
}
