use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;
use folkmoot_wire::proto::{
    Floor, GroupFilter, HiddenEntries, Kind, MemberAuthority, MemberSelf, PageStart, SealedEntry,
    row,
};
use folkmoot_wire::{RegionId, Slot};
use prost::Message;

use super::*;
use crate::value::encode_value;
use crate::{Batch, Direction, MemStore, Pair, Store};

const NOW_MS: u64 = 1_000_000;

/// A store that counts the values that are read.
struct Counting {
    store: MemStore,
    reads: AtomicUsize,
}

impl Read for Counting {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.reads.fetch_add(1, Ordering::Relaxed);
        self.store.get(table, key)
    }

    fn scan(
        &self,
        _: Table,
        _: &[u8],
        _: &[u8],
        _: usize,
        _: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        panic!("sorting needs no scan");
    }
}

fn user() -> UserId {
    UserId::new(RegionId(1), Slot(1), [1; 11])
}

/// An entry's kind, the time of its timestamp, and its original time if it is imported.
type Line = (Kind, u64, u64);

impl Counting {
    fn new() -> Self {
        Self {
            store: MemStore::new(),
            reads: AtomicUsize::new(0),
        }
    }

    /// Stores a group whose history the user sees from the entry `joined` on.
    fn add(&self, slot: u16, data: &str, joined: u64, lines: &[Line]) -> GroupId {
        let group = GroupId::new(RegionId(1), Slot(slot), [0; 11]);
        let (mut batch, mut head) = (Batch::new(), Head::default());
        for (kind, ms, said_ms) in lines.iter().copied() {
            let countable = kind == Kind::Message && said_ms == 0;
            (head.seq, head.hlc) = (head.seq + 1, ms << 16);
            head.count += u64::from(countable);
            let header = EntryHeader {
                seq: head.seq,
                hlc: head.hlc,
                count: head.count,
                kind: kind as i32,
                said_ms,
                ..EntryHeader::default()
            };
            let entry = SealedEntry {
                header: header.encode_to_vec().into(),
                ..SealedEntry::default()
            };
            batch.put(
                Table::Log,
                keys::log::key(&group, head.seq),
                encode_value(&entry),
            );
        }
        batch.put(Table::Heads, keys::heads::key(&group), encode_value(&head));
        let member = row::Value::Member(MemberValue {
            authority: Some(MemberAuthority {
                status: MemberStatus::Member as i32,
                visible_from: joined,
                cursor_base: joined,
                ..MemberAuthority::default()
            }),
            self_: Some(MemberSelf {
                hlc: lines[joined as usize - 1].1 << 16,
                ..MemberSelf::default()
            }),
        });
        let value = row::Value::Group(GroupValue {
            data: data.into(),
            imported_messages: lines.iter().filter(|line| line.2 > 0).count() as u64,
            ..GroupValue::default()
        });
        for (key, value) in [(RowKey::Member(user()), member), (RowKey::Group, value)] {
            let row = Row {
                key: key.to_bytes(),
                value: Some(value),
            };
            batch.put(
                Table::Rows,
                keys::rows::key(&group, &key),
                encode_value(&row),
            );
        }
        self.store.write(batch).unwrap();
        group
    }

    /// The time of each group. With a filter, only groups with the data `open` match.
    fn times(&self, groups: &[GroupId], query: &ActivityQuery) -> Vec<u64> {
        let accepts = |_: &GroupId, data: &str| query.filter.is_none() || data == "open";
        let found = activities(self, user(), groups, query, &accepts).unwrap();
        found.iter().map(|activity| activity.ms).collect()
    }
}

fn first(limit: u32) -> ActivityQuery {
    ActivityQuery {
        limit,
        ..ActivityQuery::default()
    }
}

#[test]
fn the_newest_of_many_groups_take_one_read_for_each_or_two_after_a_migration() {
    for is_migrated in [false, true] {
        let store = Counting::new();
        let add = |n: u16| {
            let ms = 1_000 + u64::from(n);
            // The migration takes the newest conversations first, so the heads mislead.
            let (stored_ms, said_ms) = if is_migrated {
                (NOW_MS - ms, ms)
            } else {
                (ms, 0)
            };
            let lines = [
                (Kind::Create, stored_ms, 0),
                (Kind::Message, stored_ms, said_ms),
            ];
            store.add(
                n,
                if n.is_multiple_of(2) {
                    "open"
                } else {
                    "closed"
                },
                1,
                &lines,
            )
        };
        let groups: Vec<GroupId> = (0..1_500).map(add).collect();
        let mut query = first(20);
        query.filter = Some(GroupFilter {
            data: "open".into(),
            ..GroupFilter::default()
        });
        let mut times = store.times(&groups, &query);
        times.retain(|ms| *ms > 0);
        assert_eq!(times, Vec::from_iter((2_460..2_500).step_by(2)));
        // 40 rows of groups, and the member and the message of 20.
        let for_each = if is_migrated { 2 } else { 1 };
        assert_eq!(store.reads.into_inner(), for_each * 1_500 + 40 + 2 * 20);
    }
}

#[test]
fn only_messages_that_the_user_can_see_raise_a_group() {
    let store = Counting::new();
    let (create, message) = ((Kind::Create, 10, 0), (Kind::Message, 20, 0));
    let after = |line: Line, times: usize| [vec![create, message], vec![line; times]].concat();
    let many = limits::PAGE_ENTRIES as usize + 100;
    let migrated = vec![create, (Kind::Message, 20, 5)];
    let groups = [
        store.add(0, "", 1, &[create, (Kind::Profile, 30, 0)]),
        store.add(1, "", 1, &after((Kind::Edit, 30, 0), 2)),
        store.add(2, "", 1, &after((Kind::Join, 30, 0), many)),
        // The message is from before the user's history.
        store.add(3, "", 3, &after((Kind::Join, 30, 0), 1)),
        // A migration has met a live message.
        store.add(4, "", 1, &after((Kind::Message, 30, 5), many)),
        // The user has deleted the second message.
        store.add(5, "", 1, &after((Kind::Message, 30, 0), 1)),
        store.add(
            6,
            "",
            1,
            &[migrated, vec![(Kind::Join, 30, 0); many]].concat(),
        ),
    ];
    let mut query = first(10);
    query.hidden.push(HiddenEntries {
        group: groups[5].to_bytes(),
        ranges: vec![HiddenRange {
            from: 3,
            ..HiddenRange::default()
        }],
    });
    assert_eq!(store.times(&groups, &query), [10, 20, 20, 30, 20, 20, 5]);
}

#[test]
fn an_event_does_not_raise_a_group_whose_messages_are_cut_off() {
    let store = Counting::new();
    let lines = [
        (Kind::Create, 10, 0),
        (Kind::Message, 20, 0),
        (Kind::Profile, 30, 0),
    ];
    let group = store.add(0, "", 1, &lines);
    let head = Head {
        seq: 3,
        hlc: 30 << 16,
        count: 1,
        floor: Some(Floor {
            seq: 2,
            count: 1,
            ..Floor::default()
        }),
        ..Head::default()
    };
    let mut batch = Batch::new();
    batch.put(Table::Heads, keys::heads::key(&group), encode_value(&head));
    store.store.write(batch).unwrap();
    assert_eq!(store.times(&[group], &first(1)), [10]);
}

#[test]
fn a_later_page_neither_loses_nor_repeats_a_group_with_a_new_or_late_message() {
    let store = Counting::new();
    let add = |slot: u16, times: [u64; 2]| {
        store.add(slot, "", 1, &times.map(|ms| (Kind::Message, ms, 0)))
    };
    // The first page has ended at 50, and was read at 200.
    let groups = [
        add(0, [40, 150]),
        add(1, [60, 150]),
        add(2, [40, 300]),
        add(3, [60, 300]),
    ];
    let mut query = first(10);
    query.start = Some(PageStart {
        moment_ms: 200,
        settled_ms: 100,
        after_ms: 50,
        after_group: groups[0].to_bytes(),
    });
    assert_eq!(store.times(&groups, &query), [150, 0, 40, 0]);
}
