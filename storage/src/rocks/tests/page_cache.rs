use tempfile::TempDir;

use super::super::page_cache::EVICT_AFTER;
use super::super::synced::wal_files;
use crate::page_cache::testing::{shows_evictions, uncached_bytes};
use crate::{Batch, Read, RocksOptions, RocksStore, Store, Table};

#[test]
fn a_synced_wal_leaves_the_page_cache_and_survives_a_crash() {
    let parent = TempDir::new().unwrap();
    let [path, crashed] = ["store", "crashed"].map(|name| parent.path().join(name));
    let store = RocksStore::open(&path, &RocksOptions::default()).unwrap();
    let value = |key: u8| vec![key; EVICT_AFTER / 2];
    for key in 0..5 {
        let mut batch = Batch::new();
        batch.put(Table::Log, vec![key], value(key));
        store.write(batch).unwrap();
        store.sync().unwrap();
    }

    if shows_evictions(parent.path()) {
        let files = store.with(|db| Ok(wal_files(db.path()).unwrap())).unwrap();
        let uncached: usize = files.iter().map(|file| uncached_bytes(file)).sum();
        assert!(uncached >= EVICT_AFTER, "only {uncached} bytes");
    } else {
        eprintln!("the page cache is not checked: this file system shows no evictions");
    }
    super::copy(&path, &crashed);
    let recovered = super::open(&crashed);
    for key in 0..5 {
        let found = recovered.get(Table::Log, &[key]).unwrap().unwrap();
        assert!(found == value(key), "key {key}");
    }
}
