//! Ties the journal to its store. The store knows how far the journal was synced, so that a missing
//! or outdated journal does not open: its node would have forgotten votes and entries.
//!
//! A store without this position has its Raft logs in table Raft: it is new, or an earlier build or
//! a repair has written it. The logs move in three steps, and a crash may come at any point:
//!
//! 1. They are copied to `journal.new/`. The next start would begin again.
//! 2. One batch deletes them from the table and stores the position. The next start would continue.
//! 3. The folder gets its name, `journal/`.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;

use folkmoot_wire::ShardId;
use rocksdb::WriteBatch;

use super::error::from_rocks;
use super::synced::JOURNAL_SYNCED;
use super::{RocksStore, read, sync_wal};
use crate::error::failed;
use crate::journal::{FILE_BYTES, Journal};
use crate::{Batch, Store, StoreError, Table, keys, scan_pages};

const JOURNAL: &str = "journal";
const JOURNAL_NEW: &str = "journal.new";
/// Maximum number of records that are copied at once. Each can be 2 MiB large.
const PAGE: usize = 32;

impl RocksStore {
    /// Opens the journal in the folder of this store; call this once. The first call for a folder
    /// moves the Raft logs and votes from table Raft to a new journal. Close the journal before
    /// this store.
    ///
    /// # Errors
    /// If the journal is damaged, missing, or does not belong to this store; if the disk fails.
    pub fn open_journal(&self) -> Result<Journal, StoreError> {
        let syncs = self.syncs.as_ref().ok_or(StoreError::ReadOnly)?;
        let (folder, new) = (self.path_of(JOURNAL)?, self.path_of(JOURNAL_NEW)?);
        let synced = match self.journal_synced()? {
            Some(synced) => synced,
            None => {
                let (shards, synced) = self.copy_logs(&new)?;
                self.delete_logs(&shards, synced)?;
                synced
            }
        };
        if new.exists() && !folder.exists() {
            fs::rename(&new, &folder).map_err(|error| failed("rename", &new, &error))?;
        }
        sync_parent(&folder)?;
        let journal = Journal::open(&folder, synced, FILE_BYTES)?;
        syncs.follow(journal.synced());
        Ok(journal)
    }

    /// Opens the journal for reading, and changes no file. `None`: the Raft logs and votes are
    /// still in table Raft of this store.
    ///
    /// # Errors
    /// As for [`open_journal`](Self::open_journal).
    pub fn read_journal(&self) -> Result<Option<Journal>, StoreError> {
        let (folder, new) = (self.path_of(JOURNAL)?, self.path_of(JOURNAL_NEW)?);
        let is_unnamed = new.exists() && !folder.exists();
        let folder = if is_unnamed { new } else { folder };
        let open = |synced| Journal::open_read_only(&folder, synced);
        self.journal_synced()?.map(open).transpose()
    }

    fn path_of(&self, name: &str) -> Result<PathBuf, StoreError> {
        let open = self.open.read();
        let open = open.as_ref().ok_or(StoreError::Closed)?;
        Ok(open.folder.path().join(name))
    }

    /// How far the journal was synced; `None`: this store has no journal yet.
    fn journal_synced(&self) -> Result<Option<u64>, StoreError> {
        let stored = self.with(|db| {
            let stored = db.get(JOURNAL_SYNCED);
            stored.map_err(|error| from_rocks("read the store", &error))
        })?;
        let folder = self.path_of(JOURNAL)?;
        match stored.map(<[u8; 8]>::try_from) {
            Some(Ok(synced)) => Ok(Some(u64::from_be_bytes(synced))),
            None if !folder.exists() => Ok(None),
            _ => Err(StoreError::Corrupt {
                detail: format!(
                    "the journal in {} is newer than the rest of the store",
                    folder.display()
                ),
            }),
        }
    }

    /// Copies the records of the journal from table Raft to a new journal. Returns their shards,
    /// and the end of the journal.
    pub(super) fn copy_logs(&self, new: &Path) -> Result<(BTreeSet<ShardId>, u64), StoreError> {
        if new.exists() {
            fs::remove_dir_all(new).map_err(|error| failed("delete", new, &error))?;
        }
        let journal = Journal::create(new, FILE_BYTES)?;
        let mut shards = BTreeSet::new();
        for page in scan_pages(self, Table::Raft, keys::whole_table(), PAGE) {
            let mut batch = Batch::new();
            for (key, value) in page? {
                let shard = keys::raft::parse(&key)?.shard;
                let (first, end) = keys::raft::state_range(shard);
                if !(first..end).contains(&key) {
                    shards.insert(shard);
                    batch.put(Table::Raft, key, value);
                }
            }
            journal.write(batch)?;
        }
        journal.close()?;
        sync_parent(new)?;
        Ok((shards, journal.synced().load(Ordering::Acquire)))
    }

    /// Deletes the copied records from table Raft. From then on, the journal is authoritative.
    pub(super) fn delete_logs(
        &self,
        shards: &BTreeSet<ShardId>,
        synced: u64,
    ) -> Result<(), StoreError> {
        self.with_writable(|db, syncs| {
            let (table, mut batch) = (read::family(db, Table::Raft)?, WriteBatch::default());
            for shard in shards {
                let (all, state) = (
                    keys::raft::shard_range(*shard),
                    keys::raft::state_range(*shard),
                );
                batch.delete_range_cf(table, all.0, state.0);
                batch.delete_range_cf(table, state.1, all.1);
            }
            batch.put(JOURNAL_SYNCED, synced.to_be_bytes());
            let written = db.write(batch);
            written.map_err(|error| from_rocks("write to the store", &error))?;
            sync_wal(db, syncs)
        })?;
        if shards.is_empty() {
            return Ok(());
        }
        tracing::info!(shards = shards.len(), "moved the Raft logs to the journal");
        // The table now gets too few writes for RocksDB to free this space by itself.
        if let Err(error) = self.rewrite(Table::Raft, &[keys::whole_table()]) {
            tracing::warn!(%error, "the former Raft logs keep their space until a purge of recalled texts");
        }
        Ok(())
    }
}

/// Makes the name of a folder durable.
fn sync_parent(folder: &Path) -> Result<(), StoreError> {
    let parent = folder.parent().unwrap_or(folder);
    let synced = File::open(parent).and_then(|parent| parent.sync_all());
    synced.map_err(|error| failed("sync", parent, &error))
}
