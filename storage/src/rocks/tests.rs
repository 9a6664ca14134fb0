use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use tempfile::TempDir;

use super::{RocksOptions, RocksStore};
use crate::conformance::Harness;
use crate::{Batch, Read, Store, Table};

mod damage;
mod folders;
mod journal;
#[cfg(target_os = "linux")]
mod page_cache;

/// Small enough for many stores at the same time.
fn options() -> RocksOptions {
    RocksOptions {
        cache_bytes: 8 << 20,
        write_buffer_bytes: 8 << 20,
        ..RocksOptions::default()
    }
}

fn open(path: &Path) -> RocksStore {
    RocksStore::open(path, &options()).expect("open")
}

/// Copies the files while the store is open: this is what a crash of the machine leaves.
fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for item in fs::read_dir(from).unwrap() {
        let item = item.unwrap();
        let target = to.join(item.file_name());
        if item.file_type().unwrap().is_dir() {
            copy(&item.path(), &target);
        } else if let Err(error) = fs::copy(item.path(), target) {
            // RocksDB deletes files that it no longer needs.
            assert_eq!(error.kind(), std::io::ErrorKind::NotFound);
        }
    }
}

struct RocksHarness {
    folder: TempDir,
    stores: Vec<(Arc<dyn Store>, PathBuf)>,
}

impl RocksHarness {
    fn new() -> Self {
        Self {
            folder: TempDir::new().unwrap(),
            stores: Vec::new(),
        }
    }

    fn fresh(&self) -> PathBuf {
        self.folder.path().join(self.stores.len().to_string())
    }

    fn add(&mut self, path: PathBuf) -> Arc<dyn Store> {
        let store: Arc<dyn Store> = Arc::new(open(&path));
        self.stores.push((Arc::clone(&store), path));
        store
    }

    fn path_of(&self, store: &Arc<dyn Store>) -> PathBuf {
        let same = |known: &&(Arc<dyn Store>, PathBuf)| Arc::ptr_eq(&known.0, store);
        let (_, path) = self
            .stores
            .iter()
            .find(same)
            .expect("the harness created the store");
        path.clone()
    }
}

impl Harness for RocksHarness {
    fn open(&mut self) -> Arc<dyn Store> {
        self.add(self.fresh())
    }

    fn reopen(&mut self, store: Arc<dyn Store>) -> Arc<dyn Store> {
        self.add(self.path_of(&store))
    }

    fn crash(&mut self, store: Arc<dyn Store>) -> Arc<dyn Store> {
        let left = self.fresh();
        copy(&self.path_of(&store), &left);
        self.add(left)
    }
}

crate::conformance_tests!(RocksHarness::new());

#[test]
fn names_of_tables_are_stored_names() {
    for table in Table::ALL {
        assert_eq!(Table::from_name(table.name()), Some(table));
    }
    assert_eq!(Table::from_name("default"), None);
}

/// The page cache outlives every crash that a test can simulate, so the crash tests above
/// would pass without any sync. RocksDB's own count of syncs shows the difference.
#[test]
fn a_write_is_not_synced_and_a_sync_syncs_the_wal_once() {
    let folder = TempDir::new().unwrap();
    let cache = rocksdb::Cache::new_lru_cache(8 << 20);
    let mut database = super::options::database(&options(), &cache);
    database.enable_statistics();
    let synced = || database.get_ticker_count(rocksdb::statistics::Ticker::WalFileSynced);
    let store = RocksStore::open_with(folder.path(), &database, &cache).unwrap();
    let before = synced();
    let write = || {
        let mut batch = Batch::new();
        batch.put(Table::Log, "key", "value");
        store.write(batch).unwrap();
    };
    for round in 1..=3 {
        for _ in 0..10 {
            write();
        }
        assert_eq!(synced(), before + round - 1);
        store.sync().unwrap();
        assert_eq!(synced(), before + round);
    }
    write();
    store.close().unwrap();
    assert_eq!(synced(), before + 4);
}

/// The Bloom filters of a million members' rows take several MiB. If they do not fit into
/// the cache, each read of a missing key loads them again; this happened from half a
/// million rows on.
#[test]
fn a_large_filter_stays_in_the_cache() {
    use rocksdb::statistics::Ticker;

    use crate::Read;
    let folder = TempDir::new().unwrap();
    let cache = super::options::cache(32 << 20);
    let mut database = super::options::database(&options(), &cache);
    database.enable_statistics();
    let store = RocksStore::open_with(folder.path(), &database, &cache).unwrap();
    let key = |n: u32, end: u8| [&n.wrapping_mul(0x9e37_79b1).to_be_bytes()[..], &[end]].concat();
    for first in (0..600_000).step_by(10_000) {
        let mut batch = Batch::new();
        for n in first..first + 10_000 {
            batch.put(Table::Rows, key(n, 0), "");
        }
        store.write(batch).unwrap();
    }
    store.compacted_bytes(Table::Rows, &[], &[0xff]).unwrap();
    let missed = || database.get_ticker_count(Ticker::BlockCacheFilterMiss);
    store.get(Table::Rows, &key(0, 1)).unwrap();
    let before = missed();
    for n in 0..100 {
        assert_eq!(store.get(Table::Rows, &key(n, 1)).unwrap(), None);
    }
    assert_eq!(missed(), before);
}

/// Whether a file in the folder contains these bytes.
fn is_in_files(folder: &Path, text: &[u8]) -> bool {
    fs::read_dir(folder).unwrap().any(|item| {
        let path = item.unwrap().path();
        match path.is_dir() {
            true => is_in_files(&path, text),
            false => {
                let content = fs::read(&path).unwrap_or_default();
                content.windows(text.len()).any(|found| found == text)
            }
        }
    })
}

#[test]
fn no_file_has_a_former_value_after_a_rewrite() {
    let folder = TempDir::new().unwrap();
    let store = open(folder.path());
    let text = b"0f2d6c81b7a94e35";
    let put = |key: u8, value: &[u8]| {
        let mut batch = Batch::new();
        batch.put(Table::Log, vec![key], value.to_vec());
        store.write(batch).unwrap();
        store.sync().unwrap();
    };
    put(1, b"before");
    put(2, text);
    put(3, b"behind");
    let whole = [(vec![0].into(), vec![9].into())];
    store.rewrite(Table::Log, &whole).unwrap();
    assert!(is_in_files(folder.path(), text), "on the last level");

    put(2, b"another");
    assert!(is_in_files(folder.path(), text), "nothing rewrote the file");
    let one = [(vec![2].into(), vec![3].into())];
    store.rewrite(Table::Log, &one).unwrap();
    assert!(!is_in_files(folder.path(), text));
    let kept = [1, 2, 3].map(|key| store.get(Table::Log, &[key]).unwrap().unwrap());
    assert_eq!(kept, [&b"before"[..], b"another", b"behind"]);
}

#[test]
fn a_rewrite_that_breaks_off_is_an_error() {
    let folder = TempDir::new().unwrap();
    let store = open(folder.path());
    let flush = |table: Table, keys: &[u8]| {
        let mut batch = Batch::new();
        for key in keys {
            batch.put(table, vec![*key], b"a text".to_vec());
        }
        store.write(batch).unwrap();
        store.rewrite(table, &[]).unwrap();
    };
    let rewrite = |table: Table, from: u8, to: u8| {
        store.rewrite(table, &[(vec![from].into(), vec![to].into())])
    };
    flush(Table::Dedup, &[0]);
    rewrite(Table::Dedup, 0, 1).unwrap();
    flush(Table::Dedup, &[2, 8]);
    rewrite(Table::Dedup, 4, 5).expect("a file around an empty range may remain");

    flush(Table::Log, &[2, 8]);
    let files = store.with(|db| Ok(db.live_files().unwrap())).unwrap();
    let mut files = files.into_iter();
    let file = files.find(|file| file.column_family_name == Table::Log.name());
    let path = folder.path().join(format!("data/{}", file.unwrap().name));
    let mut bytes = fs::read(&path).unwrap();
    bytes[5] ^= 0xff;
    fs::write(&path, bytes).unwrap();
    let error = rewrite(Table::Log, 2, 3).unwrap_err().to_string();
    assert!(error.contains("could not rewrite the files"), "{error}");
}

#[test]
fn a_deleted_key_leaves_the_manifest_too_once_no_snapshot_shows_it() {
    const NICK: &str = "q7zt0vxkb3mwc9rf";
    fn has_nick(path: &std::path::Path) -> bool {
        match std::fs::read_dir(path) {
            Ok(items) => items.flatten().any(|item| has_nick(&item.path())),
            Err(_) => {
                String::from_utf8_lossy(&std::fs::read(path).unwrap_or_default()).contains(NICK)
            }
        }
    }
    let folder = tempfile::tempdir().unwrap();
    let store = RocksStore::open(folder.path(), &RocksOptions::default()).unwrap();
    let rewrite = |table| store.rewrite(table, &[(vec![0].into(), vec![255].into())]);
    let mut batch = Batch::new();
    batch.put(Table::Index, NICK, "");
    batch.put(Table::Node, "other", "");
    store.write(batch).unwrap();
    rewrite(Table::Index).unwrap();
    let snapshot = store.snapshot();
    let mut batch = Batch::new();
    batch.delete(Table::Index, NICK);
    store.write(batch).unwrap();
    assert!(has_nick(folder.path()));
    std::thread::spawn(move || {
        std::thread::sleep(std::time::Duration::from_millis(300));
        drop(snapshot);
    });
    rewrite(Table::Index).unwrap();
    rewrite(Table::Node).unwrap();
    store.close().unwrap();
    assert!(!has_nick(folder.path()));
}
