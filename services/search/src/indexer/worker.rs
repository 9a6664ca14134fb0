//! The thread of the index. Each index has a numbered folder, so that a rebuild can write the next
//! one while the current one answers.

use std::fs;
use std::io::ErrorKind;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use folkmoot_storage::Store;
use parking_lot::Mutex;
use tantivy::TantivyError;
use tantivy::index::SegmentId;
use tokio::sync::oneshot;

use super::changes::Work;
use super::{IndexOptions, IndexState, Published};
use crate::feed::{Area, Feed};
use crate::index::{Index, is_damage};

/// Maximum size of an index whose checksums are verified at startup, in bytes. A larger index is
/// verified at the first purge.
const CHECKED_AT_START: u64 = 1_000_000_000;
/// Pause after the second failure in a row, such as on a full disk.
const RETRY: Duration = Duration::from_secs(30);
/// The purge interval is divided by this to get the delay of the first purge, so that a node that
/// restarts often purges too.
const FIRST_PURGE: u32 = 24;
/// The free disk space is divided by this to get the maximum size of a segment that a purge
/// rewrites. The store needs the rest.
const COPY_SHARE: u64 = 4;

pub(super) struct Worker {
    options: IndexOptions,
    store: Arc<dyn Store>,
    published: Arc<Mutex<Published>>,
    /// The number of the current folder.
    number: u64,
    current: Option<Feed>,
    /// The index that a rebuild writes.
    next: Option<Feed>,
    /// Number of consecutive failed passes.
    failures: u32,
    /// When the uncommitted changes of the current index are due, if it has any.
    commit_at: Option<Instant>,
    purge_at: Instant,
    /// The segments that the running purge has still to rewrite.
    to_rewrite: Option<Vec<SegmentId>>,
    /// The helper thread of a purge, which waits for a segment's rewrite or verifies the checksums.
    purging: Option<JoinHandle<()>>,
    /// For a purge that was requested: the channel for the response, and the segments whose files
    /// must be gone by then.
    requested: Option<(oneshot::Sender<()>, Vec<SegmentId>)>,
}

impl Worker {
    pub(super) fn new(
        options: IndexOptions,
        store: Arc<dyn Store>,
        published: Arc<Mutex<Published>>,
    ) -> Self {
        Self {
            purge_at: Instant::now() + options.purge_every / FIRST_PURGE,
            options,
            store,
            published,
            number: 0,
            current: None,
            next: None,
            failures: 0,
            commit_at: None,
            to_rewrite: None,
            purging: None,
            requested: None,
        }
    }

    pub(super) fn run(mut self) {
        let (mut has_work, mut rest_end) = (false, Instant::now());
        loop {
            let until = match has_work {
                true => Instant::now(),
                false => self.purge_at.min(self.commit_at.unwrap_or(self.purge_at)),
            };
            let mut work = self.options.changes.take(rest_end, until);
            let request = work.purge_request.take();
            if work.stops {
                return;
            }
            let began = Instant::now();
            let end = began + self.options.index_every;
            let Some(areas) = &work.areas else {
                // The work can be dropped until the areas are known, because the first pass
                // compares all heads.
                has_work = true;
                thread::sleep(Duration::from_millis(100));
                continue;
            };
            let passed = without_panic(|| {
                self.pass(&work, areas, end)?;
                match request.filter(|_| !work.is_paused) {
                    Some(request) => self.begin_requested_purge(request),
                    None => Ok(()),
                }
            });
            match passed {
                Ok(()) => self.failures = 0,
                Err(error) => {
                    tracing::error!(%error, "cannot update the search index: checking its files, and trying again");
                    (self.current, self.next, self.to_rewrite) = (None, None, None);
                    self.requested = None;
                    self.failures += 1;
                }
            }
            self.publish(areas.len(), work.is_paused);
            for waiting in work.commit_requests.drain(..) {
                let _ = waiting.send(self.published.lock().coverage.clone());
            }
            self.commit_at = (self.current.as_ref())
                .filter(|feed| !feed.writer.is_committed())
                .map(|_| self.commit_at.unwrap_or(began + self.options.commit_after));
            let is_behind = self.current.as_ref().is_none_or(Feed::has_work);
            has_work = !work.is_paused && (is_behind || self.next.is_some());
            if self.failures > 1 {
                thread::sleep(RETRY);
            } else if began >= rest_end && (has_work || !work.groups.is_empty() || work.sweeps) {
                // A pass that interrupted the rest does not prolong it.
                rest_end = end;
            }
        }
    }

    /// Does one round of `work`: opens, updates, commits, rebuilds and purges the index as needed.
    /// Works on the backlog only until `end`.
    fn pass(&mut self, work: &Work, areas: &[Area], end: Instant) -> tantivy::Result<()> {
        let purges = Instant::now() >= self.purge_at;
        if purges {
            self.purge_at = Instant::now() + self.options.purge_every;
        }
        if work.suspects_damage {
            (self.current, self.next) = (None, None);
        }
        if self.current.is_none() {
            let index = self.open(work.suspects_damage || self.failures > 0)?;
            self.current = Some(Feed::new(index, Arc::clone(&self.store)));
        }
        if work.rebuilds && self.next.is_none() {
            let folder = self.folder(self.number + 1);
            remove(&folder);
            self.next = Some(Feed::new(Index::open(&folder)?, Arc::clone(&self.store)));
        }
        // A rebuild keeps the thread busy for longer than a search waits for its commit.
        let commits = self.next.is_some()
            || !work.commit_requests.is_empty()
            || self.commit_at.is_some_and(|due| Instant::now() >= due);
        for feed in [&mut self.current, &mut self.next].into_iter().flatten() {
            feed.set_areas(areas);
            feed.writer.set_paused(work.is_paused);
            if work.sweeps || work.is_paused {
                feed.sweep_again();
            }
            if !work.is_paused {
                feed.pass(&work.groups, end)?;
            }
            if commits {
                feed.writer.commit()?;
            }
            if purges {
                feed.delete_other_groups()?;
            }
            if work.frees_files {
                feed.writer.free_files()?;
            }
        }
        if let Some(rebuilt) = self.next.take_if(|next| !next.has_work()) {
            self.current = Some(rebuilt);
            remove(&self.folder(self.number));
            self.number += 1;
            tracing::info!("the new search index is complete, and has replaced the old one");
        }
        let is_purging = self.to_rewrite.is_some()
            || (self.purging.as_ref()).is_some_and(|thread| !thread.is_finished());
        if let Some(feed) = self.current.as_ref().filter(|_| purges && !is_purging) {
            self.to_rewrite = Some(feed.writer.segments_to_rewrite()?);
            self.continue_purge()?;
        } else if work.continues_purge {
            self.continue_purge()?;
        }
        Ok(())
    }

    /// Starts a purge on request. Drops the request if the index is behind, or if a rebuild or
    /// another purge is running.
    fn begin_requested_purge(&mut self, request: oneshot::Sender<()>) -> tantivy::Result<()> {
        let is_free = self.next.is_none() && self.to_rewrite.is_none();
        let Some(feed) = (self.current.as_mut()).filter(|feed| is_free && feed.is_current()) else {
            return Ok(());
        };
        feed.delete_other_groups()?;
        let segments = feed.writer.segments_to_rewrite()?;
        self.requested = Some((request, segments.clone()));
        self.to_rewrite = Some(segments);
        self.continue_purge()
    }

    /// Opens the oldest index, or replaces it with an empty one if it is damaged or of another
    /// version. Deletes newer indexes, which are left over from unfinished rebuilds. With
    /// `is_suspected`, verifies the checksums even of a large index.
    fn open(&mut self, is_suspected: bool) -> tantivy::Result<Index> {
        let folders = match fs::read_dir(&self.options.folder) {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            listed => listed?.collect::<Result<Vec<_>, _>>()?,
        };
        let number_of = |folder: fs::DirEntry| folder.file_name().to_str()?.parse::<u64>().ok();
        let mut numbers: Vec<u64> = folders.into_iter().filter_map(number_of).collect();
        numbers.sort_unstable();
        for unfinished in numbers.iter().skip(1) {
            remove(&self.folder(*unfinished));
        }
        self.number = numbers.first().copied().unwrap_or(1);
        let folder = self.folder(self.number);
        let opened = without_panic(|| {
            let index = Index::open(&folder)?;
            if (is_suspected || index.bytes() <= CHECKED_AT_START) && index.has_damaged_files()? {
                let why = "the checksum of a file is wrong".to_owned();
                return Err(TantivyError::InternalError(why));
            }
            Ok(index)
        });
        match opened {
            Err(error) if !numbers.is_empty() && is_damage(&error) => {
                if matches!(error, TantivyError::SchemaError(_)) {
                    tracing::info!(
                        "another version has written the search index: this node builds a new one from its logs"
                    );
                } else {
                    tracing::warn!(%error, "the search index is damaged: this node builds a new one from its logs");
                }
                self.published.lock().coverage = None;
                remove(&folder);
                self.number = self.number.saturating_add(1);
                Index::open(&self.folder(self.number))
            }
            opened => opened,
        }
    }

    /// Removes the words of deleted messages from the next segment. It rewrites one at a time, because
    /// the copy needs space until the old files are gone. After the last one, it verifies the
    /// checksums. Both can take long, so another thread waits for them.
    fn continue_purge(&mut self) -> tantivy::Result<()> {
        let (Some(feed), Some(segments)) = (&mut self.current, &mut self.to_rewrite) else {
            return Ok(());
        };
        let index = Arc::clone(&feed.writer.index);
        let free = (self.options.free_bytes)(&self.options.folder);
        let fits = |segment: &SegmentId| index.segment_bytes(*segment) <= free / COPY_SHARE;
        let rewrite = match segments.iter().position(fits) {
            Some(at) => Some(feed.writer.rewrite(segments.swap_remove(at))?),
            None => None,
        };
        if rewrite.is_none()
            && let Some(left) = self.to_rewrite.take().filter(|left| !left.is_empty())
        {
            tracing::warn!(
                segments = left.len(),
                "the disk is too full to remove the words of deleted messages from the search index: they stay until a later purge"
            );
        }
        if let Some((request, segments)) = self.requested.take_if(|_| rewrite.is_none()) {
            feed.writer.free_files()?;
            if segments.iter().all(|old| index.segment_bytes(*old) == 0) {
                let _ = request.send(());
            }
            return Ok(());
        }
        let changes = Arc::clone(&self.options.changes);
        let finish = move || {
            let is_last = rewrite.is_none();
            // The rewrite fails if a merge has taken the segment. That merge removes the words too.
            if let Some(Err(error)) = rewrite.map(|rewrite| rewrite.wait()) {
                tracing::debug!(%error, "a segment of the search index was not rewritten");
            }
            let is_damaged = without_panic(|| {
                index.reload()?;
                Ok(is_last && index.has_damaged_files()?)
            });
            changes.request(|work| {
                // An error may only mean that a merge has just replaced a file.
                work.suspects_damage |= is_damaged.unwrap_or(false);
                work.frees_files = true;
                work.continues_purge |= !is_last;
            });
        };
        let thread = thread::Builder::new().name("search-purge".to_owned());
        self.purging = Some(thread.spawn(finish)?);
        Ok(())
    }

    fn publish(&self, shards: usize, is_paused: bool) {
        let state = match &self.current {
            None => IndexState::Failed,
            Some(_) if is_paused => IndexState::Paused,
            Some(_) if self.next.is_some() => IndexState::Rebuilding,
            Some(feed) if feed.has_work() => IndexState::Building,
            Some(_) => IndexState::Ready,
        };
        let coverage = self.current.as_ref().map(|feed| Arc::new(feed.coverage()));
        *self.published.lock() = Published {
            state,
            shards,
            coverage,
        };
    }

    fn folder(&self, number: u64) -> PathBuf {
        self.options.folder.join(number.to_string())
    }
}

/// Runs `work`, and turns a panic into an error. Tantivy may panic on a damaged file.
fn without_panic<T>(work: impl FnOnce() -> tantivy::Result<T>) -> tantivy::Result<T> {
    let panicked = |_| Err(TantivyError::InternalError("a file is unreadable".into()));
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(panicked)
}

fn remove(folder: &Path) {
    if let Err(error) = fs::remove_dir_all(folder)
        && folder.exists()
    {
        tracing::warn!(folder = %folder.display(), %error, "cannot delete an old search index");
    }
}
