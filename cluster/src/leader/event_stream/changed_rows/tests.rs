use folkmoot_chat::Owed;
use folkmoot_chat::events::{Position, Start};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::{RegionId, Slot};
use tokio::time::Instant;

use super::*;

fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [1; 11])
}

fn at(index: u64) -> Position {
    Position {
        index,
        hlc: Hlc::from_parts(index, 0),
        ..Position::default()
    }
}

fn caught_up() -> (ChangedRows, Backlog) {
    let mut backlog = Backlog::new(RegionId(1), Start::After(at(10)));
    backlog.scanned(None);
    (ChangedRows::default(), backlog)
}

fn change(rows: &mut ChangedRows, backlog: &mut Backlog, index: u64, key: RowKey) {
    let news = NewEntries {
        at: at(index),
        groups: Vec::new(),
        changes_heads: true,
        rows: vec![(group(), key)],
        arrived: Vec::new(),
    };
    rows.add(backlog, &news, |_, key| *key != RowKey::Group);
}

#[test]
fn changes_of_one_row_merge_and_the_position_waits_for_them() {
    let ((mut rows, mut backlog), now) = (caught_up(), Instant::now());
    change(&mut rows, &mut backlog, 11, RowKey::Group);
    assert_eq!(backlog.next(now), None);
    change(&mut rows, &mut backlog, 12, RowKey::Person);
    change(&mut rows, &mut backlog, 13, RowKey::Person);
    assert_eq!(backlog.next(now), Some((group(), (1, 2))));
    let taken = rows.take(&group());
    assert_eq!((taken.since_ms, taken.keys.len()), (12, 1));
    assert_eq!(backlog.position_to_store(), Some(at(11)));

    // A change during the delivery needs another one.
    change(&mut rows, &mut backlog, 14, RowKey::Person);
    backlog.delivered(group(), 3, now);
    rows.forget_if_done(&backlog, &group());
    assert_eq!(backlog.next(now), Some((group(), (3, 3))));
    assert_eq!(rows.take(&group()), taken);
    backlog.delivered(group(), 4, now);
    rows.forget_if_done(&backlog, &group());
    assert!(rows.0.is_empty());
    assert_eq!(backlog.position_to_store(), Some(at(14)));
}

#[test]
fn a_search_replaces_too_many_keys_and_outlasts_a_failure() {
    let (mut rows, mut backlog) = caught_up();
    for seq in 0..=KEYS_MAX as u64 {
        change(&mut rows, &mut backlog, 11 + seq, RowKey::Reactions(seq));
    }
    let taken = rows.take(&group());
    assert!(taken.needs_search && taken.keys.is_empty());
    rows.put_back(&group(), taken);
    let again = rows.take(&group());
    assert_eq!((again.needs_search, again.since_ms), (true, 11));
}

#[test]
fn the_rows_of_a_group_that_has_moved_here_are_searched() {
    let (mut rows, mut backlog) = caught_up();
    let news = NewEntries {
        at: at(11),
        groups: Vec::new(),
        changes_heads: true,
        rows: Vec::new(),
        arrived: vec![Owed {
            group: group(),
            entries: None,
            delayed: None,
        }],
    };
    rows.add(&mut backlog, &news, |_, _| true);
    assert_eq!(backlog.next(Instant::now()), Some((group(), (1, 1))));
    assert!(rows.take(&group()).needs_search);
    assert_eq!(backlog.position_to_store(), None);
}

#[test]
fn a_new_leader_searches_a_group_that_has_moved_away_from_the_stored_position_on() {
    let mut rows = ChangedRows::default();
    let mut backlog = Backlog::new(RegionId(1), Start::After(at(10)));
    let moved_at = |version| GroupMoved {
        shard: 2,
        epoch: 1,
        version,
    };
    let earlier = GroupId::new(RegionId(1), Slot(1), [2; 11]);
    let moved = BTreeMap::from([(group(), moved_at(11)), (earlier, moved_at(10))]);
    rows.found_moved(&mut backlog, &moved, at(10));
    backlog.scanned(None);
    assert!(!backlog.waits_for(&earlier));
    assert_eq!(backlog.next(Instant::now()), Some((group(), (1, 1))));
    let taken = rows.take(&group());
    assert_eq!((taken.needs_search, taken.since_ms), (true, 10));
}
