//! Maintains the index of this node on a dedicated thread, which sleeps while nothing changes. An
//! *area* is the groups of one shard.

mod changes;
#[cfg(test)]
mod tests;
mod worker;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_storage::Store;
use folkmoot_wire::{GroupId, limits};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::feed::{Area, Coverage};
pub use changes::Changes;
use worker::Worker;

/// The settings of the index of a node.
pub struct IndexOptions {
    /// The folder for the index. Nothing else may use it.
    pub folder: PathBuf,
    /// Interval between purges, which remove the words of deleted messages from the files.
    pub purge_every: Duration,
    /// Interval at which new messages are added to the index.
    pub index_every: Duration,
    /// How long added messages stay uncommitted, unless a search needs them.
    pub commit_after: Duration,
    /// Reports which groups have changed in the store.
    pub changes: Arc<Changes>,
    /// Returns the free bytes on the disk that holds the given folder.
    pub free_bytes: fn(&Path) -> u64,
}

/// What the index of a node is doing.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum IndexState {
    /// The node indexes nothing.
    #[default]
    Off,
    /// The index lacks older messages.
    Building,
    /// The index has all messages but those of the last seconds.
    Ready,
    /// The index answers while the node builds a new one.
    Rebuilding,
    /// The node is short of disk space, and indexes nothing new.
    Paused,
    /// The node cannot write the index, and tries again soon.
    Failed,
}

/// What operators see of the index of a node.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct IndexStatus {
    pub state: IndexState,
    /// Number of shards that the node indexes.
    pub shards: usize,
    pub messages: u64,
    /// Size of the index files, in bytes.
    pub bytes: u64,
}

/// The state that the index thread shares with searches and with operators.
#[derive(Clone)]
struct Published {
    state: IndexState,
    shards: usize,
    /// The index and what it covers; `None` if no index is available for searches.
    coverage: Option<Arc<Coverage>>,
}

/// The handle of the index thread. Dropping it stops the thread.
pub struct Indexer {
    changes: Arc<Changes>,
    published: Arc<Mutex<Published>>,
}

impl Indexer {
    /// Starts the thread, which waits for [`Indexer::set_areas`].
    ///
    /// # Errors
    /// When the system cannot create a thread.
    pub fn start(options: IndexOptions, store: Arc<dyn Store>) -> std::io::Result<Self> {
        let published = Arc::new(Mutex::new(Published {
            state: IndexState::Building,
            shards: 0,
            coverage: None,
        }));
        let changes = Arc::clone(&options.changes);
        let worker = Worker::new(options, store, Arc::clone(&published));
        let thread = std::thread::Builder::new().name("search-index".to_owned());
        thread.spawn(move || worker.run())?;
        Ok(Self { changes, published })
    }

    /// Sets the areas that this node indexes. While `is_paused` is set, nothing new is indexed.
    pub fn set_areas(&self, areas: Vec<Area>, is_paused: bool) {
        self.changes.set_areas(areas, is_paused);
    }

    /// Builds a new index in the background. The old one answers until the new one is complete.
    pub fn rebuild(&self) {
        let mut published = self.published.lock();
        if published.state == IndexState::Ready {
            published.state = IndexState::Rebuilding;
        }
        self.changes.request(|work| work.rebuilds = true);
    }

    /// Removes from the index files the words of all messages that have been deleted from the store
    /// so far. Returns false if some may be left: the index is behind or busy, or its disk is too
    /// full.
    pub async fn purge(&self) -> bool {
        // Purges twice, because a merge that ran during the first purge may have copied deleted
        // words.
        for _ in 0..2 {
            let (request, purged) = tokio::sync::oneshot::channel();
            (self.changes).request(|work| work.purge_request = Some(request));
            if purged.await.is_err() {
                return false;
            }
        }
        true
    }

    /// Indexes the latest messages and commits them now. Returns what the index covers when that is
    /// done, or after `COMMIT_WAIT`.
    pub(crate) async fn commit(&self) -> Option<Arc<Coverage>> {
        let (request, done) = tokio::sync::oneshot::channel();
        (self.changes).request(|work| work.commit_requests.push(request));
        match tokio::time::timeout(limits::search::COMMIT_WAIT, done).await {
            Ok(Ok(coverage)) => coverage,
            _ => self.coverage(),
        }
    }

    /// Commits the messages that were added to the index, if there are any, and returns what it
    /// then covers. `None` if no index is available. Only the periodic indexing leaves messages
    /// uncommitted, so any number of searches causes about one commit per `index_every`.
    pub(crate) async fn committed_coverage(&self) -> Option<Arc<Coverage>> {
        let coverage = self.coverage()?;
        if !coverage.needs_commit() {
            return Some(coverage);
        }
        self.commit().await
    }

    /// Whether the index has documents of the group. `None` if it cannot be read.
    pub(crate) async fn has_documents_of(&self, group: GroupId) -> Option<bool> {
        let coverage = self.committed_coverage().await?;
        Some(coverage.index.progress(group).ok()?.is_some())
    }

    /// Ends the thread after its current pass. Call it before the store closes.
    pub fn stop(&self) {
        self.changes.request(|work| work.stops = true);
    }

    /// Returns the state and the size of the index. Blocks while it reads the disk.
    #[must_use]
    pub fn status(&self) -> IndexStatus {
        let published = self.published.lock().clone();
        let index = published.coverage.as_ref().map(|coverage| &coverage.index);
        IndexStatus {
            state: published.state,
            shards: published.shards,
            messages: index.and_then(|index| index.messages().ok()).unwrap_or(0),
            bytes: index.map_or(0, |index| index.bytes()),
        }
    }

    fn coverage(&self) -> Option<Arc<Coverage>> {
        self.published.lock().coverage.clone()
    }

    /// Asks the index thread to check its files. Called when a search could not read the index.
    pub(crate) fn suspect_damage(&self) {
        self.changes.request(|work| work.suspects_damage = true);
    }
}

impl Drop for Indexer {
    fn drop(&mut self) {
        self.stop();
    }
}
