//! The entries that wait on this node's disk until the record of its region takes them: one file for
//! each, named by a rising number. All functions block.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;

use anyhow::{Context, ensure};
use folkmoot_data_folder::Folder;
use parking_lot::Mutex;

use super::Entry;

/// Most entries that wait. Beyond it, the node refuses actions that need an entry.
const WAITING_MAX: usize = 100_000;

pub(super) struct Backlog {
    folder: Folder,
    /// The numbers of the complete files.
    numbers: Mutex<BTreeSet<u64>>,
    /// The number of the last file. Its lock lets one thread write at a time.
    last: Mutex<u64>,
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

    /// The oldest entry, with its number. A damaged file stays for the operator, and is skipped.
    pub(super) fn oldest(&self) -> Option<(u64, Entry)> {
        loop {
            let number = self.numbers.lock().first().copied()?;
            match self.read(number) {
                Ok(entry) => return Some((number, entry)),
                Err(error) => {
                    let folder = self.folder.path().display();
                    tracing::error!(
                        "the audit log lacks the entry in {folder}/{number}: {error:#}"
                    );
                    self.numbers.lock().remove(&number);
                }
            }
        }
    }

    /// Up to `limit` entries with a number below `before`, the newest first.
    pub(super) fn newest(&self, before: u64, limit: usize) -> Vec<(u64, Entry)> {
        let numbers: Vec<u64> = {
            let numbers = self.numbers.lock();
            numbers.range(..before).rev().take(limit).copied().collect()
        };
        // The record may have taken an entry in the meantime.
        let read = |number| Some((number, self.read(number).ok()?));
        numbers.into_iter().filter_map(read).collect()
    }

    /// Forgets an entry that the record has taken.
    pub(super) fn remove(&self, number: u64) {
        self.numbers.lock().remove(&number);
        // If the file stays, the record recognises the entry after the next start.
        let _ = fs::remove_file(self.folder.path().join(number.to_string()));
    }

    fn read(&self, number: u64) -> anyhow::Result<Entry> {
        let json = self.folder.read(&number.to_string())?;
        Ok(serde_json::from_str(&json)?)
    }
}

#[cfg(test)]
mod tests {
    use super::super::Way;
    use super::*;

    #[test]
    fn entries_survive_a_restart_in_their_order_and_a_damaged_one_blocks_nothing() {
        let data = tempfile::tempdir().unwrap();
        let entry = |number: u64| Entry::new(Way::Machine, &format!("action {number}"));
        let backlog = Backlog::open(data.path());
        for number in 1..=10 {
            backlog.push(&entry(number)).unwrap();
        }
        backlog.remove(1);
        fs::write(data.path().join("audit/2"), "{").unwrap();
        let backlog = Backlog::open(data.path());
        backlog.push(&entry(11)).unwrap();
        assert_eq!(backlog.oldest(), Some((3, entry(3))));
        assert_eq!(backlog.newest(12, 2), [(11, entry(11)), (10, entry(10))]);
    }
}
