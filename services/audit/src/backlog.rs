//! A queue on this node's disk for the audit entries that the record of its region has not accepted
//! yet. Each entry is a file, named by an increasing number. The functions that are not `async` do
//! blocking I/O.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, ensure};
use folkmoot_data_folder::Folder;
use folkmoot_wire::Fault;
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::task::spawn_blocking;

use super::Entry;

/// Maximum number of queued entries. Beyond it, the node refuses actions that need an entry.
const WAITING_MAX: usize = 100_000;
/// Maximum number of entries that are committed in one batch.
const AT_ONCE: usize = 128;

pub(super) struct Backlog {
    folder: Folder,
    /// The numbers of the complete files.
    numbers: Mutex<BTreeSet<u64>>,
    /// The number of the last file. Its lock lets one thread write at a time.
    last: Mutex<u64>,
    /// Whether the record accepted the last entries that were sent to it.
    is_draining: watch::Sender<bool>,
}

impl Backlog {
    /// Finds the entries that an earlier process has left in the data folder.
    pub(super) fn open(data: &Path) -> Self {
        let folder = Folder::new(data.join("audit"));
        // The folder exists only if an entry has ever waited.
        let files = fs::read_dir(folder.path()).into_iter().flatten().flatten();
        let numbers: BTreeSet<u64> = files
            .filter_map(|file| file.file_name().to_str()?.parse().ok())
            .collect();
        Self {
            folder,
            last: Mutex::new(numbers.last().copied().unwrap_or_default()),
            numbers: Mutex::new(numbers),
            is_draining: watch::Sender::new(false),
        }
    }

    pub(super) fn count(&self) -> usize {
        self.numbers.lock().len()
    }

    /// Adds an entry, and syncs it to the disk.
    pub(super) fn push(&self, entry: &Entry) -> anyhow::Result<()> {
        let mut last = self.last.lock();
        ensure!(
            self.count() < WAITING_MAX,
            "{WAITING_MAX} entries already wait"
        );
        let mut builder = fs::DirBuilder::new();
        let created = builder
            .recursive(true)
            .mode(0o700)
            .create(self.folder.path());
        created.context("cannot create the folder for waiting entries")?;
        *last += 1;
        let json = serde_json::to_vec(entry)?;
        self.folder.write(&last.to_string(), &json)?;
        self.numbers.lock().insert(*last);
        Ok(())
    }

    /// Records that a commit has failed, so that [`Self::wait_for_drain`] stops waiting.
    pub(super) fn stall(&self) {
        self.is_draining.send_replace(false);
    }

    /// Waits until the backlog is empty or stalls. If new entries joined a draining backlog instead
    /// of waiting, it would never empty under steady load.
    pub(super) async fn wait_for_drain(&self) {
        let mut is_draining = self.is_draining.subscribe();
        let has_ended = |is_draining: &bool| !is_draining || self.count() == 0;
        // This fails only without the sender, which `self` has.
        let _ = is_draining.wait_for(has_ended).await;
    }

    /// Commits the oldest entries concurrently, and removes those that the record has accepted.
    /// Returns whether there were any entries to commit.
    pub(super) async fn hand_over<F: Future<Output = Result<(), Fault>>>(
        self: &Arc<Self>,
        commit: impl Fn(Entry) -> F,
    ) -> Result<bool, Fault> {
        let backlog = Arc::clone(self);
        // The blocking tasks fail only while the runtime shuts down.
        let oldest = spawn_blocking(move || backlog.oldest()).await;
        let (numbers, entries): (Vec<_>, Vec<_>) = oldest.unwrap_or_default().into_iter().unzip();
        if entries.is_empty() {
            return Ok(false);
        }
        let results = join_all(entries.into_iter().map(commit)).await;
        let (mut taken, mut outcome) = (Vec::new(), Ok(true));
        for (number, result) in numbers.into_iter().zip(results) {
            match result {
                Ok(()) => taken.push(number),
                Err(fault) => outcome = Err(fault),
            }
        }
        let backlog = Arc::clone(self);
        let _ = spawn_blocking(move || backlog.remove(&taken)).await;
        self.is_draining.send_replace(outcome.is_ok());
        outcome
    }

    /// Reads the oldest entries, with their numbers. The batch stops before it would contain both
    /// entries of an action, because the second must not overtake the first. A damaged file is
    /// skipped, and left for the operator.
    fn oldest(&self) -> Vec<(u64, Entry)> {
        let mut oldest: Vec<(u64, Entry)> = Vec::new();
        while oldest.len() < AT_ONCE {
            let from = oldest.last().map_or(0, |(number, _)| number + 1);
            let next = self.numbers.lock().range(from..).next().copied();
            let Some(number) = next else {
                break;
            };
            match self.read(number) {
                Ok(entry) if oldest.iter().any(|(_, earlier)| earlier.id == entry.id) => break,
                Ok(entry) => oldest.push((number, entry)),
                Err(error) => {
                    let folder = self.folder.path().display();
                    tracing::error!(
                        "the audit log lacks the entry in {folder}/{number}: {error:#}"
                    );
                    self.numbers.lock().remove(&number);
                }
            }
        }
        oldest
    }

    /// Up to `limit` entries with a number below `before`, the newest first.
    pub(super) fn newest(&self, before: u64, limit: usize) -> Vec<(u64, Entry)> {
        let numbers: Vec<u64> = {
            let numbers = self.numbers.lock();
            numbers.range(..before).rev().take(limit).copied().collect()
        };
        // Skip unreadable files: an entry may have been committed and removed in the meantime.
        let read = |number| Some((number, self.read(number).ok()?));
        numbers.into_iter().filter_map(read).collect()
    }

    /// Removes the entries with these numbers from the queue, after they were committed.
    fn remove(&self, numbers: &[u64]) {
        for number in numbers {
            self.numbers.lock().remove(number);
            // A file that cannot be removed is sent again after the next start, and the record
            // recognizes the duplicate.
            let _ = fs::remove_file(self.folder.path().join(number.to_string()));
        }
    }

    fn read(&self, number: u64) -> anyhow::Result<Entry> {
        let json = self.folder.read(&number.to_string())?;
        Ok(serde_json::from_str(&json)?)
    }
}

#[cfg(test)]
mod tests;
