use openraft::EntryPayload;

use super::{Found, LogCache};
use crate::types::{Entry, LogId};

fn id(term: u64, index: u64) -> LogId {
    LogId::new_term_index(term, index)
}

fn blanks(term: u64, indexes: std::ops::Range<u64>) -> Vec<Entry> {
    indexes
        .map(|index| Entry {
            log_id: id(term, index),
            payload: EntryPayload::Blank,
        })
        .collect()
}

#[test]
fn keeps_entries_that_are_not_stored_whatever_their_size() {
    let mut cache = LogCache::new(0, None, None, None);
    let first = cache.append(blanks(1, 0..3));
    let second = cache.append(blanks(1, 3..5));
    assert_eq!(cache.read(0, 9, 1000), Found::Entries(blanks(1, 0..5)));
    assert_eq!(
        (cache.pending_append_of(2), cache.pending_append_of(3)),
        (Some(first), Some(second))
    );
    cache.stored(first);
    assert_eq!(
        (cache.pending_append_of(2), cache.pending_append_of(3)),
        (None, Some(second))
    );
    assert_eq!(cache.read(0, 9, 1000), Found::InStore(3));
    assert_eq!(cache.read(3, 9, 1000), Found::Entries(blanks(1, 3..5)));
    cache.stored(second);
    assert_eq!(cache.read(3, 9, 1000), Found::InStore(5));
    assert_eq!(cache.read(5, 9, 1000), Found::Nothing);
}

#[test]
fn never_reads_past_a_truncated_end() {
    let mut cache = LogCache::new(0, Some(id(1, 9)), None, None);
    cache.truncate(Some(id(1, 4)));
    assert_eq!(cache.read(3, 20, 1000), Found::InStore(5));
    assert_eq!(cache.read(5, 20, 1000), Found::Nothing);
    cache.append(blanks(2, 5..6));
    assert_eq!(cache.read(5, 20, 1000), Found::Entries(blanks(2, 5..6)));
    assert_eq!(cache.read(2, 20, 1000), Found::InStore(5));
}

#[test]
fn a_read_is_bounded_and_never_empty() {
    let mut cache = LogCache::new(1 << 20, None, None, None);
    cache.append(blanks(1, 0..100));
    assert_eq!(cache.read(0, 100, 0), Found::Entries(blanks(1, 0..1)));
    assert_eq!(cache.read(0, 100, 30), Found::Entries(blanks(1, 0..2)));
    assert_eq!(cache.read(10, 12, 1000), Found::Entries(blanks(1, 10..12)));
}

#[test]
fn purging_moves_both_ends() {
    let mut cache = LogCache::new(1 << 20, None, None, None);
    cache.append(blanks(1, 0..10));
    assert_eq!(cache.purge(id(1, 3)), 0);
    assert_eq!(cache.purge(id(1, 5)), 4);
    assert_eq!(cache.read(5, 99, 1000), Found::Nothing);
    assert_eq!(cache.read(6, 99, 1000), Found::Entries(blanks(1, 6..10)));
    // A snapshot can be ahead of the log.
    assert_eq!(cache.purge(id(2, 40)), 6);
    assert_eq!(cache.last(), Some(id(2, 40)));
    assert_eq!(cache.purged(), Some(id(2, 40)));
    assert_eq!(cache.read(40, 99, 1000), Found::Nothing);
}

#[test]
fn the_commit_mark_only_rises_and_stays_within_the_log() {
    let mut cache = LogCache::new(0, Some(id(1, 4)), None, Some(id(1, 9)));
    assert_eq!(cache.committed(), None);
    cache.set_committed(Some(id(1, 8)));
    assert_eq!(cache.take_committed(), None);
    cache.append(blanks(1, 5..12));
    assert_eq!(cache.committed(), Some(id(1, 9)));
    cache.set_committed(Some(id(1, 10)));
    assert_eq!(cache.take_committed(), Some(id(1, 10)));
    assert_eq!(cache.take_committed(), None);
}
