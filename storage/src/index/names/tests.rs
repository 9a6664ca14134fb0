use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use folkmoot_wire::proto::GroupValue;
use folkmoot_wire::{GroupId, RegionId, Slot, UserId};

use super::*;
use crate::{Indexed, MemStore, Pair, Store, group_candidates};

/// Counts the values that a reader asks for or receives.
struct Counting<'a>(&'a dyn Read, AtomicUsize);

impl Read for Counting<'_> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.1.fetch_add(1, Ordering::Relaxed);
        self.0.get(table, key)
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        let pairs = self.0.scan(table, from, to, limit, direction)?;
        self.1.fetch_add(pairs.len(), Ordering::Relaxed);
        Ok(pairs)
    }
}

fn group(slot: u16) -> GroupId {
    GroupId::new(RegionId(1), Slot(slot), [7; 11])
}

fn set_names(store: &dyn Store, names: &[(u16, &str)]) {
    let mut batch = Batch::new();
    for (slot, name) in names {
        let row = Row {
            key: Bytes::new(),
            value: Some(row::Value::Group(GroupValue {
                name: (*name).to_owned(),
                ..GroupValue::default()
            })),
        };
        let key = keys::rows::key(&group(*slot), &RowKey::Group);
        batch.put(Table::Rows, key, value::encode_value(&row));
        let head = value::encode_value(&Head::default());
        batch.put(Table::Heads, keys::heads::key(&group(*slot)), head);
    }
    store.write(batch).unwrap();
}

fn slots(read: &dyn Read, name: &str, after: Option<u16>, limit: usize) -> Vec<u16> {
    let after = after.map(|slot| Place::of_origin(group(slot)));
    let heads = heads_named(read, name, after.as_ref(), limit).unwrap();
    heads.iter().map(|(at, _)| at.group.slot().0).collect()
}

#[test]
fn a_name_costs_a_few_reads_among_many_groups_also_after_an_upgrade() {
    let below: Arc<dyn Store> = Arc::new(MemStore::new());
    for slot in 0..300 {
        set_names(&*below, &[(slot, &format!("Ticket {slot}"))]);
    }
    let mut batch = Batch::new();
    batch.put(Table::Node, keys::node::INDEXED, vec![7_u8]);
    below.write(batch).unwrap();
    let store = Indexed::over(below).unwrap();
    let counting = Counting(&*store, AtomicUsize::new(0));
    assert_eq!(slots(&counting, "ticket 29", None, 10), [29]);
    // Two keys with their rows, because "ticket 105" has the same checksum, and one head.
    assert_eq!(counting.1.into_inner(), 5);
}

#[test]
fn the_names_follow_renamed_and_deleted_groups() {
    let store = Indexed::over(Arc::new(MemStore::new())).unwrap();
    let names = [(1, "Åsa"), (2, "Åsa"), (3, "A\u{30a}sa"), (4, "Åsa")];
    set_names(&*store, &names);
    set_names(&*store, &[(1, "Bo"), (4, "Cy"), (4, "Åsa")]);
    let (from, to) = keys::prefix_range(group(2).as_bytes());
    let mut batch = Batch::new();
    batch.delete_range(Table::Rows, from, to);
    store.write(batch).unwrap();
    assert_eq!(slots(&*store, "Åsa", None, 1), [3]);
    assert_eq!(slots(&*store, "Åsa", Some(3), 10), [4]);
    assert_eq!(slots(&*store, "Bo", None, 10), [1]);
    assert!(slots(&*store, "Cy", None, 10).is_empty());
    for (name, slot) in [("asa", 1), ("cy", 4)] {
        let former = key_of(name, group(slot).as_bytes());
        assert_eq!(store.get(Table::Node, &former).unwrap(), None);
    }
}

#[test]
fn a_row_that_keeps_its_name_writes_no_key() {
    let store = MemStore::new();
    set_names(&store, &[(1, "Bo")]);
    let (table, key) = (Table::Rows, keys::rows::key(&group(1), &RowKey::Group));
    let value = store.get(table, &key).unwrap().unwrap();
    let (op, mut out) = (Op::Put { table, key, value }, Batch::new());
    Names::default().index(&store, &op, &mut out).unwrap();
    assert!(out.is_empty());
}

#[test]
fn a_list_of_groups_reads_no_users_also_after_an_upgrade() {
    let add_users = |store: &dyn Store, slots: std::ops::Range<u16>| {
        let mut batch = Batch::new();
        for slot in slots {
            let own = UserId::new(RegionId(1), Slot(slot), [7; 11]).self_group();
            let key = keys::rows::key(&own, &RowKey::Group);
            batch.put(Table::Rows, key, value::encode_value(&Row::default()));
        }
        store.write(batch).unwrap();
    };
    let below: Arc<dyn Store> = Arc::new(MemStore::new());
    set_names(&*below, &[(40, "Old"), (250, "")]);
    add_users(&*below, 0..150);
    let mut batch = Batch::new();
    batch.put(Table::Node, keys::node::INDEXED, vec![7_u8]);
    below.write(batch).unwrap();
    let store = Indexed::over(below).unwrap();
    set_names(
        &*store,
        &[(90, "New"), (200, ""), (400, "In another shard")],
    );
    add_users(&*store, 150..300);

    let counting = Counting(&*store, AtomicUsize::new(0));
    let (from, to) = keys::slots::range(RegionId(1), Slot(0), Slot(299));
    let found = group_candidates(&counting, &from, &to, 100).unwrap();
    assert_eq!(found, [40, 90, 200, 250].map(|slot| group(slot).to_bytes()));
    assert_eq!(counting.1.into_inner(), 4);
}
