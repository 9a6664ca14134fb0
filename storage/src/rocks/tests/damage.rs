//! How a store reacts to a disk that loses, changes or rejects data.

use std::assert_matches;
use std::fs;
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use super::super::read::Db;
use super::super::synced::HAS_MARKS;
use super::{RocksOptions, RocksStore, copy, open, options};
use crate::{Batch, Direction, Read, Store, StoreError, Table};

const RECORDS: u64 = 20;

fn record(i: u64) -> Batch {
    let mut batch = Batch::new();
    batch.put(Table::Log, i.to_be_bytes().to_vec(), noise(i, 500));
    batch
}

/// Bytes that cannot be compressed.
fn noise(seed: u64, len: usize) -> Vec<u8> {
    let mut x = seed | 1 << 40;
    std::iter::repeat_with(|| {
        x ^= x << 13;
        x ^= x >> 7;
        x ^= x << 17;
        x as u8
    })
    .take(len)
    .collect()
}

fn count(store: &dyn Read) -> u64 {
    let all = store.scan(Table::Log, b"", &[0xff; 9], usize::MAX, Direction::Forward);
    all.expect("scan").len() as u64
}

/// The largest file in `data/` with this ending: the one with the records.
fn file(folder: &Path, ending: &str) -> PathBuf {
    fs::read_dir(folder.join("data"))
        .unwrap()
        .map(|item| item.unwrap().path())
        .filter(|path| path.extension().is_some_and(|e| e == ending))
        .max_by_key(|path| fs::metadata(path).unwrap().len())
        .expect("a file")
}

fn flip(path: &Path, at: usize) {
    let mut bytes = fs::read(path).unwrap();
    bytes[at] ^= 0x40;
    fs::write(path, bytes).unwrap();
}

/// A folder after a crash of the machine. All records are in the WAL: `RECORDS` synced ones,
/// then as many that were not synced.
struct Crashed {
    folder: TempDir,
    /// The size of the WAL after the sync.
    synced: usize,
}

impl Crashed {
    fn new() -> Self {
        let (live, left) = (TempDir::new().unwrap(), TempDir::new().unwrap());
        let store = open(live.path());
        for i in 0..RECORDS {
            store.write(record(i)).unwrap();
        }
        store.sync().unwrap();
        let synced = fs::metadata(file(live.path(), "log")).unwrap().len() as usize;
        for i in RECORDS..2 * RECORDS {
            store.write(record(i)).unwrap();
        }
        copy(live.path(), left.path());
        Self {
            folder: left,
            synced,
        }
    }

    /// Changes the WAL.
    fn damage(self, change: impl FnOnce(&mut Vec<u8>)) -> Self {
        let wal = file(self.folder.path(), "log");
        let mut bytes = fs::read(&wal).unwrap();
        change(&mut bytes);
        fs::write(wal, bytes).unwrap();
        self
    }

    /// The store opens with everything that was synced, and with the records before the first
    /// gap. Returns their number.
    fn opens(&self) -> u64 {
        let reader = RocksStore::open_read_only(self.folder.path()).expect("open to read");
        let kept = count(&reader);
        reader.close().unwrap();
        assert!(kept >= RECORDS, "{kept}");
        let store = open(self.folder.path());
        assert_eq!(count(&store), kept);
        for i in 0..kept {
            let read = store.get(Table::Log, &i.to_be_bytes()).unwrap();
            assert!(read.is_some(), "record {i} of {kept}");
        }
        store.write(record(kept)).unwrap();
        store.close().unwrap();
        assert_eq!(count(&open(self.folder.path())), kept + 1);
        kept
    }

    /// The store does not open, however often one tries.
    fn is_refused(&self) {
        for _ in 0..2 {
            let errors = [
                RocksStore::open_read_only(self.folder.path()).err(),
                RocksStore::open(self.folder.path(), &options()).err(),
            ];
            for error in errors {
                assert_matches!(error, Some(StoreError::Corrupt { .. }));
            }
        }
    }
}

#[test]
fn an_intact_wal_keeps_everything() {
    assert_eq!(Crashed::new().opens(), 2 * RECORDS);
}

#[test]
fn a_truncated_end_loses_only_unsynced_writes() {
    for lost in [1, 100, 5_000] {
        let crashed = Crashed::new().damage(|wal| wal.truncate(wal.len() - lost));
        assert!(crashed.opens() < 2 * RECORDS);
    }
}

/// The file system has stored the new length of the file, but not all of its new content.
#[test]
fn zeros_at_the_end_lose_only_unsynced_writes() {
    for lost in [1, 100, 5_000] {
        let crashed = Crashed::new().damage(|wal| {
            let from = wal.len() - lost;
            wal[from..].fill(0);
        });
        assert!(crashed.opens() < 2 * RECORDS);
    }
    let crashed = Crashed::new();
    let synced = crashed.synced;
    assert_eq!(crashed.damage(|wal| wal[synced..].fill(0)).opens(), RECORDS);
}

/// The disk has stored later writes, but not earlier ones.
#[test]
fn a_gap_in_unsynced_writes_ends_the_log() {
    let crashed = Crashed::new();
    let gap = crashed.synced + 2_000;
    let crashed = crashed.damage(|wal| wal[gap..gap + 2_000].fill(0));
    assert!(crashed.opens() < RECORDS + 5);
}

#[test]
fn damage_in_the_middle_of_synced_writes_is_an_error() {
    Crashed::new().damage(|wal| wal[3_000] ^= 0x40).is_refused();
    Crashed::new()
        .damage(|wal| wal[3_000..6_000].fill(0))
        .is_refused();
}

#[test]
fn damage_at_the_end_of_synced_writes_is_an_error() {
    let crashed = Crashed::new();
    let in_last = crashed.synced - 200;
    crashed.damage(|wal| wal[in_last] ^= 0x40).is_refused();
    // Also if nothing was written after the sync.
    let crashed = Crashed::new();
    let synced = crashed.synced;
    crashed
        .damage(|wal| {
            wal.truncate(synced);
            wal[in_last] ^= 0x40;
        })
        .is_refused();
}

/// Earlier builds did not record what was synced. Their logs may only be truncated.
#[test]
fn a_wal_of_an_earlier_build_must_be_intact_up_to_its_end() {
    let earlier = || {
        let (live, left) = (TempDir::new().unwrap(), TempDir::new().unwrap());
        open(live.path()).close().unwrap();
        let data = live.path().join("data");
        let rocks = rocksdb::Options::default();
        let names = Db::list_cf(&rocks, &data).unwrap();
        let db = Db::open_cf(&rocks, &data, names).unwrap();
        db.delete(HAS_MARKS).unwrap();
        let log = db.cf_handle(Table::Log.name()).unwrap();
        for i in 0..2 * RECORDS {
            db.put_cf(log, i.to_be_bytes(), noise(i, 500)).unwrap();
        }
        db.flush_wal(true).unwrap();
        copy(live.path(), left.path());
        Crashed {
            folder: left,
            synced: 0,
        }
    };
    assert_eq!(earlier().opens(), 2 * RECORDS);
    let truncated = earlier().damage(|wal| wal.truncate(wal.len() - 100));
    assert_eq!(truncated.opens(), 2 * RECORDS - 1);
    earlier().damage(|wal| wal[3_000] ^= 0x40).is_refused();
}

#[test]
fn a_damaged_table_file_is_detected_when_it_is_read() {
    let folder = Crashed::new().folder;
    // Opening the store writes the content of the WAL to table files.
    open(folder.path()).close().unwrap();
    flip(&file(folder.path(), "sst"), 100);
    let store = open(folder.path());
    let read = store.get(Table::Log, &0u64.to_be_bytes());
    assert_matches!(read, Err(StoreError::Corrupt { .. }));
    let read = store.scan(Table::Log, b"", &[0xff; 9], 100, Direction::Forward);
    assert_matches!(read, Err(StoreError::Corrupt { .. }));
}

#[test]
fn a_failed_write_stops_the_store_for_good() {
    let folder = TempDir::new().unwrap();
    let small = RocksOptions {
        write_buffer_bytes: 64 << 10,
        ..options()
    };
    let store = RocksStore::open(folder.path(), &small).unwrap();
    store.write(record(0)).unwrap();
    let view = store.snapshot();
    // Without the folder, RocksDB cannot create its next log file.
    fs::rename(folder.path().join("data"), folder.path().join("moved")).unwrap();
    let mut writes = (1..5_000).map(|i| store.write(record(i)));
    let first = writes.find_map(Result::err).expect("a write must fail");
    assert_matches!(first, StoreError::Io { .. });
    let failed = StoreError::Failed {
        cause: first.to_string(),
    };
    assert_eq!(store.write(record(1)), Err(failed.clone()));
    assert_eq!(store.sync(), Err(failed.clone()));
    let key = 0u64.to_be_bytes();
    assert_eq!(store.get(Table::Log, &key), Err(failed.clone()));
    assert_eq!(view.get(Table::Log, &key), Err(failed.clone()));
    assert_eq!(store.close(), Err(failed));
    assert_eq!(store.sync(), Err(StoreError::Closed));
}
