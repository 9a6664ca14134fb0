//! Marks in the write-ahead log (WAL) that record how far it was synced.
//!
//! After a power failure, any part of the unsynced end of the WAL can be missing or full of zeros.
//! RocksDB's point-in-time recovery then keeps everything before the first gap. But a gap in the
//! synced part looks the same to RocksDB, and there it means that the disk has lost committed data.
//! Therefore a mark follows each sync, with the sequence number up to which the WAL is synced. If a
//! mark's number is beyond what recovery would keep, the store is damaged.
//!
//! Only the last sync can lack its mark, namely when the same failure destroys both.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use memchr::memmem;
use rocksdb::{DBRecoveryMode, Error, Options, WriteBatch, WriteOptions};

use super::error::from_rocks;
use super::read::Db;
use crate::StoreError;

/// The key in RocksDB's default table whose presence shows that the WAL has sync marks. Stores of
/// earlier builds lack the key.
pub(super) const HAS_MARKS: &[u8] = b"wal has sync marks";

/// The key in RocksDB's default table of the position up to which the journal was synced: u64.
pub(super) const JOURNAL_SYNCED: &[u8] = b"journal synced";

/// Size in bytes of a mark's sequence number plus its bitwise complement, which shows whether the
/// mark is intact.
const MARK_NUMBER_BYTES: usize = 16;

/// How much of a WAL file to read at once, in bytes.
const PIECE: u64 = 1024 * 1024;

/// Syncs the WAL and marks what was synced.
pub(super) struct WalSyncer {
    /// The prefix of each mark. It is random and secret, so that no stored message can look like a
    /// mark.
    identity: Vec<u8>,
    /// The highest sequence number for which a mark was written.
    marked: AtomicU64,
    /// The position up to which the journal is synced. Empty until the journal is opened.
    journal: OnceLock<Arc<AtomicU64>>,
    /// The last position that was stored under [`JOURNAL_SYNCED`].
    journal_stored: AtomicU64,
}

impl WalSyncer {
    /// Prepares the syncs of `db`, and durably stores [`HAS_MARKS`] in it if that is missing.
    pub(super) fn of(db: &Db) -> Result<Self, Error> {
        if db.get(HAS_MARKS)?.is_none() {
            db.put(HAS_MARKS, b"")?;
            db.flush_wal(true)?;
        }
        Ok(Self {
            identity: db.get_db_identity()?,
            marked: AtomicU64::new(0),
            journal: OnceLock::new(),
            journal_stored: AtomicU64::new(0),
        })
    }

    /// From now on, each sync stores how far the journal is synced.
    pub(super) fn follow(&self, journal: Arc<AtomicU64>) {
        self.journal.get_or_init(|| journal);
    }

    /// Makes all earlier writes durable.
    pub(super) fn sync(&self, db: &Db) -> Result<(), Error> {
        if let Some(journal) = self.journal.get() {
            let position = journal.load(Ordering::Acquire);
            if self.journal_stored.fetch_max(position, Ordering::Relaxed) < position {
                db.put(JOURNAL_SYNCED, position.to_be_bytes())?;
            }
        }
        let synced = db.latest_sequence_number();
        db.flush_wal(true)?;
        if self.marked.fetch_max(synced, Ordering::Relaxed) >= synced {
            return Ok(());
        }
        let numbers = [synced.to_be_bytes(), (!synced).to_be_bytes()].concat();
        let mut mark = WriteBatch::default();
        // `put_log_data` writes only to the WAL, not to any table.
        mark.put_log_data([&self.identity[..], &numbers].concat());
        let mut options = WriteOptions::default();
        options.set_sync(false);
        db.write_opt(mark, &options)
    }
}

/// How RocksDB must recover the WAL in `data`.
///
/// # Errors
/// If a part of the WAL that was synced is damaged.
pub(super) fn recovery(options: &Options, data: &Path) -> Result<DBRecoveryMode, StoreError> {
    let failed = |error| from_rocks(&format!("read the store in {}", data.display()), &error);
    let mut options = options.clone();
    options.create_if_missing(false);
    options.create_missing_column_families(false);
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
    // Reads the whole WAL, but keeps only the default table, which is almost empty.
    let recovered = Db::open_for_read_only(&options, data, false).map_err(failed)?;
    if recovered.get(HAS_MARKS).map_err(failed)?.is_none() {
        return Ok(DBRecoveryMode::TolerateCorruptedTailRecords);
    }
    let identity = recovered.get_db_identity().map_err(failed)?;
    let synced = last_mark(data, &identity)
        .map_err(|error| StoreError::io(format!("read {}", data.display()), &error))?;
    let end = recovered.latest_sequence_number();
    if end < synced {
        return Err(StoreError::Corrupt {
            detail: format!(
                "the write-ahead log is readable up to record {end}, but was synced up to record {synced}"
            ),
        });
    }
    Ok(DBRecoveryMode::PointInTime)
}

/// The files of the WAL in `data`, in any order.
pub(super) fn wal_files(data: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for item in fs::read_dir(data)? {
        let path = item?.path();
        if path.extension().is_some_and(|ending| ending == "log") {
            files.push(path);
        }
    }
    Ok(files)
}

/// The highest number of all marks in the WAL files; 0 if there are none.
fn last_mark(data: &Path, identity: &[u8]) -> io::Result<u64> {
    let mut last = 0;
    for path in wal_files(data)? {
        last = last.max(last_mark_in(&mut File::open(path)?, identity)?);
    }
    Ok(last)
}

fn last_mark_in(file: &mut impl Read, identity: &[u8]) -> io::Result<u64> {
    let mut last = 0;
    let mut piece = Vec::new();
    while file.by_ref().take(PIECE).read_to_end(&mut piece)? > 0 {
        for at in memmem::find_iter(&piece, identity) {
            // Rarely, RocksDB splits a record at the end of a block. A split mark counts as
            // missing, and the previous mark still applies.
            last = last.max(number(&piece[at + identity.len()..]).unwrap_or(0));
        }
        // A mark can begin in one piece and end in the next.
        let kept = piece.len().min(identity.len() + MARK_NUMBER_BYTES - 1);
        piece.drain(..piece.len() - kept);
    }
    Ok(last)
}

/// The number at the beginning of `bytes`, if it is intact.
fn number(bytes: &[u8]) -> Option<u64> {
    let (number, rest) = bytes.split_first_chunk()?;
    let number = u64::from_be_bytes(*number);
    rest.starts_with(&(!number).to_be_bytes()).then_some(number)
}

#[cfg(test)]
mod tests;
