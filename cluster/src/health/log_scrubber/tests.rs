//! Finds entries and repairs heads that a disk has changed.

use folkmoot_storage::{MemStore, Read};
use folkmoot_wire::proto::EntryHeader;
use folkmoot_wire::{RegionId, Slot, entry};

use super::*;

const CLUSTER: [u8; 16] = *b"sixteen bytes ok";

fn group() -> GroupId {
    GroupId::new(RegionId(0), Slot(1), [9; 11])
}

/// A log of two entries, and its head.
fn copy() -> (MemStore, Head) {
    let store = MemStore::new();
    let head = write_log(&store, &group(), 2);
    (store, head)
}

fn write_log(store: &MemStore, group: &GroupId, entries: u64) -> Head {
    let mut batch = Batch::new();
    let mut chain = entry::genesis(&CLUSTER, group);
    for seq in 1..=entries {
        let header = EntryHeader {
            seq,
            ..EntryHeader::default()
        };
        let salt = vec![0; entry::SALT_LEN].into();
        let sealed = entry::seal(&chain, &header, salt, Bytes::new());
        chain = entry::chain_from(&sealed.chain).unwrap();
        let key = keys::log::key(group, seq);
        batch.put(Table::Log, key, value::encode_value(&sealed));
    }
    let head = Head {
        seq: entries,
        chain: Bytes::copy_from_slice(&chain),
        ..Head::default()
    };
    let key = keys::heads::key(group);
    batch.put(Table::Heads, key, value::encode_value(&head));
    store.write(batch).unwrap();
    head
}

fn put(store: &MemStore, head: &Head) {
    let mut batch = Batch::new();
    let key = keys::heads::key(&group());
    batch.put(Table::Heads, key, value::encode_value(head));
    store.write(batch).unwrap();
}

fn head(store: &MemStore) -> Head {
    log::read_head(store, &group()).unwrap().unwrap()
}

/// The simulator found this case: a client received a damaged head before the copy was
/// followed again, and concluded that the group had another history.
#[test]
fn a_head_is_that_of_its_log() {
    let (store, right) = copy();
    assert_eq!(repair_heads(&store, &CLUSTER).unwrap(), 0);
    let chain = Bytes::from_static(&[7; 32]);
    put(
        &store,
        &Head {
            chain,
            ..right.clone()
        },
    );
    assert_eq!(repair_heads(&store, &CLUSTER).unwrap(), 1);
    assert_eq!(head(&store), right);
}

#[test]
fn a_log_that_proves_nothing_changes_no_head() {
    let (store, right) = copy();
    let key = keys::log::key(&group(), 2);
    let stored = store.get(Table::Log, &key).unwrap().unwrap();
    let mut last: SealedEntry = value::decode_value(stored).unwrap();
    last.chain = Bytes::from_static(&[7; 32]);
    let mut batch = Batch::new();
    batch.put(Table::Log, key, value::encode_value(&last));
    store.write(batch).unwrap();
    assert_eq!(repair_heads(&store, &CLUSTER).unwrap(), 0);
    assert_eq!(head(&store), right);
}

/// Logs of these lengths, in the order of the store.
fn logs(lengths: &[u64]) -> (MemStore, Vec<Place>) {
    let (store, mut places) = (MemStore::new(), Vec::new());
    for (slot, length) in (0..).zip(lengths) {
        let group = GroupId::new(RegionId(0), Slot(slot), [9; 11]);
        write_log(&store, &group, *length);
        places.push(Place::of_origin(group));
    }
    (store, places)
}

fn damage(store: &MemStore, place: Place, seq: u64) {
    let mut sealed = log::read_entry(store, &place.group, seq).unwrap().unwrap();
    sealed.chain = Bytes::from_static(&[7; 32]);
    let mut batch = Batch::new();
    let key = keys::log::key(&place.group, seq);
    batch.put(Table::Log, key, value::encode_value(&sealed));
    store.write(batch).unwrap();
}

/// Checks at most this many pages, like a node that has just started. Returns the damaged logs,
/// and whether all logs are checked.
fn check_after_start(store: &MemStore, pages: usize) -> (Vec<Place>, bool) {
    let damaged = DamagedLogs::default();
    let mut walk = LogWalk::resume(store, keys::node::SCRUBBED);
    let has_more = (0..pages).all(|_| check_page(store, &CLUSTER, &damaged, &mut walk).unwrap());
    (damaged.all(), !has_more)
}

#[test]
fn short_logs_share_a_page() {
    let (store, places) = logs(&[2; 2 * limits::SCRUB_LOGS + 10]);
    // The first page ends between these logs.
    let wrong = &places[limits::SCRUB_LOGS - 2..limits::SCRUB_LOGS + 2];
    for place in wrong {
        damage(&store, *place, 2);
    }
    assert_eq!(check_after_start(&store, 3), (wrong.to_vec(), true));
}

#[test]
fn a_node_that_restarts_after_each_page_reaches_the_last_entry() {
    let long = 2 * u64::from(limits::PAGE_ENTRIES) + 100;
    let (store, places) = logs(&[2, long]);
    damage(&store, places[1], long);
    for _ in 0..2 {
        assert_eq!(check_after_start(&store, 1), (vec![], false));
    }
    assert_eq!(check_after_start(&store, 1).0, [places[1]]);
}

#[test]
fn a_resumed_check_also_finds_damage_before_its_position() {
    let (store, places) = logs(&[2, 2 * u64::from(limits::PAGE_ENTRIES)]);
    assert_eq!(check_after_start(&store, 1), (vec![], false));
    damage(&store, places[0], 1);
    assert_eq!(check_after_start(&store, 10), (vec![places[0]], true));
}

#[tokio::test(start_paused = true)]
async fn a_log_that_cannot_be_repaired_stops_no_check_and_is_tried_ever_less_often() {
    let (store, places) = logs(&[2; 3 * limits::SCRUB_LOGS]);
    let wrong = [places[0], places[places.len() - 1]];
    for place in wrong {
        damage(&store, place, 2);
    }
    let (damaged, attempts) = (DamagedLogs::default(), std::cell::Cell::new(0));
    let fail = |place: Place| {
        damaged.note_failure(&place);
        attempts.set(attempts.get() + 1);
        std::future::ready(())
    };
    let work = scrub(&store, &CLUSTER, &damaged, fail);
    let _ = tokio::time::timeout(std::time::Duration::from_secs(100), work).await;
    assert_eq!(damaged.all(), wrong);
    assert_eq!(damaged.unrepaired(), 2);
    // After 0, 2, 6, 14, 30, 60 and 90 seconds.
    assert_eq!(attempts.get(), 2 * 7);
    damaged.note_repair(&wrong[0]);
    assert_eq!(damaged.unrepaired(), 1);
}
