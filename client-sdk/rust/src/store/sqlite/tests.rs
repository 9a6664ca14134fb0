//! The cost of the store's operations, counted in instructions of SQLite's virtual machine.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{Content, EntryHeader, Kind};
use folkmoot_wire::{GroupId, RegionId, Slot};
use prost::Message as _;

use super::{Database, MAX_AGE, MAX_BYTES, Settings};
use crate::entry::Entry;

const KEEP_MS: u64 = 1_000_000;

fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(2), [3; 11])
}

/// An entry whose time is `seq` seconds.
fn entry(seq: u64, kind: Kind, target: u64) -> Entry {
    let content = Content {
        text: format!("message {seq}"),
        ..Content::default()
    };
    Entry {
        group: group(),
        header: EntryHeader {
            seq,
            hlc: Hlc::from_parts(1_000 * seq, 0).as_u64(),
            kind: kind as i32,
            target,
            ..EntryHeader::default()
        },
        body: content.encode_to_vec().into(),
        chain: [1; 32],
        erased: false,
        follows: true,
    }
}

/// A store with `count` entries, of which every fourth edits the one before it.
fn filled(count: u64) -> (Database, tempfile::TempDir) {
    let folder = tempfile::tempdir().expect("a folder");
    let settings = Settings {
        path: folder.path().join("store"),
        key: None,
        max_bytes: MAX_BYTES,
        max_age: MAX_AGE,
    };
    let (mut database, _) = Database::open(settings).expect("a new file");
    let entries = (1..=count).map(|seq| match seq % 4 {
        0 => entry(seq, Kind::Edit, seq - 1),
        _ => entry(seq, Kind::Message, 0),
    });
    database.keep(&entries.collect::<Vec<_>>()).expect("stored");
    (database, folder)
}

/// The instructions that `operation` takes in a store with `count` entries.
fn instructions(count: u64, operation: fn(&mut Database) -> rusqlite::Result<()>) -> u64 {
    let (mut database, _folder) = filled(count);
    let counted = Arc::new(AtomicU64::new(0));
    let counter = Arc::clone(&counted);
    let count_one = move || {
        counter.fetch_add(1, Ordering::Relaxed);
        false
    };
    (database.db.progress_handler(1, Some(count_one))).expect("a handler");
    operation(&mut database).expect("it works");
    counted.load(Ordering::Relaxed)
}

#[track_caller]
fn assert_costs_no_more_in_a_long_log(operation: fn(&mut Database) -> rusqlite::Result<()>) {
    let [short, long] = [40, 800].map(|count| instructions(count, operation));
    assert!(long < 2 * short, "{short} instructions became {long}");
}

#[test]
fn a_message_an_edit_and_a_recall_cost_no_more_in_a_long_log() {
    assert_costs_no_more_in_a_long_log(|store| store.keep(&[entry(900, Kind::Message, 0)]));
    assert_costs_no_more_in_a_long_log(|store| store.keep(&[entry(900, Kind::Edit, 3)]));
    assert_costs_no_more_in_a_long_log(|store| store.keep(&[entry(900, Kind::Recall, 3)]));
}

#[test]
fn reading_costs_no_more_in_a_long_log() {
    assert_costs_no_more_in_a_long_log(|store| store.page(group(), None, 20).map(drop));
    assert_costs_no_more_in_a_long_log(|store| store.message(entry(3, Kind::Message, 0)).map(drop));
}

#[test]
fn an_expiry_costs_no_more_in_a_long_log() {
    assert_costs_no_more_in_a_long_log(|store| store.set_retention(&group(), 2, 0));
    assert_costs_no_more_in_a_long_log(|store| {
        store.set_retention(&group(), 0, KEEP_MS)?;
        store.delete_expired_at(KEEP_MS + 2_000)
    });
}

#[test]
fn an_entry_expires_when_the_retention_period_has_passed() {
    let (store, _folder) = filled(10);
    store.set_retention(&group(), 0, KEEP_MS).expect("stored");
    // The time after the period, the entries that remain, and the time of the next expiry.
    for (ms, remaining, next) in [
        (999, 10, Some(1_000)),
        (1_000, 9, Some(2_000)),
        (9_999, 1, Some(10_000)),
        (10_000, 0, None),
    ] {
        store.next_expiry_ms.set(None);
        store.delete_expired_at(KEEP_MS + ms).expect("deleted");
        let page = store.page(group(), None, 99).expect("read");
        assert_eq!(page.len(), remaining, "after {ms} ms");
        assert_eq!(store.next_expiry_ms.get(), next.map(|ms| KEEP_MS + ms));
    }
}
