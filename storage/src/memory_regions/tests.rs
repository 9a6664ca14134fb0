use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::proto::{
    EntryHeader, GroupValue, Kind, MemberAuthority, MemberStatus, MemberValue, Row, SealedEntry,
    row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, RegionId, Slot, UserId};
use proptest::prelude::*;
use prost::Message;

use super::MemoryRegions;
use crate::conformance::Harness;
use crate::model_tests::{Step, batch, everything, step};
use crate::{
    Batch, Crash, Direction, Indexed, Keyspace, MemStore, Op, Pair, Read, Store, StoreError, Table,
    check_index, deleted_ranges, keys, log, value,
};

const HOME: RegionId = RegionId(1);
const ABROAD: RegionId = RegionId(2);

fn open(disk: &Arc<MemStore>, regions: &[RegionId]) -> Arc<MemoryRegions> {
    let memory = MemoryRegions::over(disk.clone(), u64::MAX);
    for region in regions {
        memory.set_kept(*region, true);
    }
    memory
}

/// Keeps the keys that begin with `ba` or `tw` in memory, so the suite's batches and scans cover
/// both parts.
#[derive(Default)]
struct Mixed(Vec<(Arc<dyn Store>, Arc<MemStore>)>);

impl Mixed {
    fn add(&mut self, disk: MemStore) -> Arc<dyn Store> {
        let regions = [*b"ba", *b"tw"].map(|start| RegionId(u16::from_be_bytes(start)));
        let disk = Arc::new(disk);
        let store: Arc<dyn Store> = open(&disk, &regions);
        self.0.push((Arc::clone(&store), disk));
        store
    }
}

impl Harness for Mixed {
    fn open(&mut self) -> Arc<dyn Store> {
        self.add(MemStore::new())
    }

    fn reopen(&mut self, store: Arc<dyn Store>) -> Arc<dyn Store> {
        self.crash(store)
    }

    fn crash(&mut self, store: Arc<dyn Store>) -> Arc<dyn Store> {
        let known = self.0.iter().find(|(known, _)| Arc::ptr_eq(known, &store));
        let survived = known.unwrap().1.crash(Crash::LoseUnsynced);
        self.add(survived)
    }
}

mod mixed {
    crate::conformance_tests!(super::Mixed::default());
}

/// Moves every key into the region [`ABROAD`].
struct Prefixed<R: ?Sized>(Arc<R>);

fn prefixed(key: &[u8]) -> Bytes {
    [&ABROAD.0.to_be_bytes()[..], key].concat().into()
}

impl<R: Read + ?Sized> Read for Prefixed<R> {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.0.get(table, &prefixed(key))
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        let (from, to) = (prefixed(from), prefixed(to));
        let pairs = self.0.scan(table, &from, &to, limit, direction)?;
        let plain = |(key, value): Pair| (key.slice(2..), value);
        Ok(pairs.into_iter().map(plain).collect())
    }
}

impl Store for Prefixed<MemoryRegions> {
    fn write(&self, batch: Batch) -> Result<(), StoreError> {
        let mut moved = Batch::new();
        for op in batch {
            match op {
                Op::Put { table, key, value } => moved.put(table, prefixed(&key), value),
                Op::Delete { table, key } => moved.delete(table, prefixed(&key)),
                Op::DeleteRange { table, from, to } => {
                    moved.delete_range(table, prefixed(&from), prefixed(&to));
                }
            }
        }
        self.0.write(moved)
    }

    fn sync(&self) -> Result<(), StoreError> {
        self.0.sync()
    }

    fn snapshot(&self) -> Arc<dyn Read> {
        Arc::new(Prefixed::<dyn Read>(self.0.snapshot()))
    }

    fn close(&self) -> Result<(), StoreError> {
        self.0.close()
    }

    fn rewrite(&self, table: Table, ranges: &[(Bytes, Bytes)]) -> Result<(), StoreError> {
        self.0.rewrite(table, ranges)
    }

    fn approximate_bytes(&self) -> u64 {
        self.0.approximate_bytes()
    }
}

/// Keeps all keys of groups in memory, so the tests of the disk's durability and size do not apply.
/// It carries the contents over to a reopened store, so that tests which close a store can go on.
#[derive(Default)]
struct AllInMemory(Option<Arc<MemoryRegions>>);

impl Harness for AllInMemory {
    fn open(&mut self) -> Arc<dyn Store> {
        let memory = self.0.insert(open(&Arc::default(), &[ABROAD]));
        Arc::new(Prefixed(Arc::clone(memory)))
    }

    fn reopen(&mut self, _: Arc<dyn Store>) -> Arc<dyn Store> {
        let contents = self.0.take().unwrap().contents.load_full();
        let store = self.open();
        let reopened = Arc::new(contents.reopened());
        self.0.as_ref().unwrap().contents.store(reopened);
        store
    }

    fn crash(&mut self, _: Arc<dyn Store>) -> Arc<dyn Store> {
        self.open()
    }
}

mod all_in_memory {
    crate::conformance_tests!(@each super::AllInMemory::default();
        reads_of_an_empty_store
        tables_are_separate
        many_are_read_at_once
        changes_of_a_batch_are_ordered
        scans_keep_their_bounds
        ranges_are_deleted
        large_values
        batches_are_atomic
        snapshots_do_not_change
        writers_do_not_disturb_each_other
        closed_is_closed
    );
}

/// The keys of the model begin with these regions, with others, or are too short for a region.
const MODEL_REGIONS: [RegionId; 3] = [RegionId(0x0001), RegionId(0x00ff), RegionId(0x0100)];

fn compare_with_model(steps: &[Step]) -> Result<(), TestCaseError> {
    let (disk, model) = (Arc::new(MemStore::new()), MemStore::new());
    let memory = open(&disk, &MODEL_REGIONS);
    let mut views: Vec<(Arc<dyn Read>, Arc<dyn Read>)> = Vec::new();
    for step in steps {
        match step {
            Step::Write(changes) => {
                memory.write(batch(changes)).unwrap();
                model.write(batch(changes)).unwrap();
            }
            Step::Get(table, key) => {
                prop_assert_eq!(memory.get(*table, key), model.get(*table, key));
            }
            Step::Scan(table, from, to, limit, direction) => {
                let scan = |read: &dyn Read| read.scan(*table, from, to, *limit, *direction);
                prop_assert_eq!(scan(&*memory), scan(&model));
            }
            Step::Snapshot => views.push((memory.snapshot(), model.snapshot())),
            Step::Sync | Step::Reopen => memory.sync().unwrap(),
        }
    }
    prop_assert_eq!(everything(&*memory), everything(&model));
    for (view, expected) in &views {
        prop_assert_eq!(everything(&**view), everything(&**expected));
    }
    for region in MODEL_REGIONS {
        prop_assert!(!memory.has_on_disk(region).unwrap());
        memory.set_kept(region, false);
    }
    prop_assert_eq!(memory.bytes(), 0);
    Ok(())
}

proptest! {
    #[test]
    fn memory_and_disk_together_behave_like_one_store(
        steps in prop::collection::vec(step(), 1..80),
    ) {
        compare_with_model(&steps)?;
    }
}

/// Many ranges begin or end between two nodes of the map, and some have no key.
#[test]
fn every_range_of_a_deep_map_has_its_keys() {
    let memory = open(&Arc::default(), &[ABROAD]);
    let key = |number: u16| prefixed(&number.to_be_bytes());
    let mut batch = Batch::new();
    for number in (0..1_000).step_by(2) {
        batch.put(Table::Log, key(number), "");
    }
    memory.write(batch).unwrap();
    for (from, length) in (0..990).flat_map(|from| [(from, 1), (from, 7)]) {
        let numbers = (from..from + length).filter(|number: &u16| number.is_multiple_of(2));
        let mut expected: Vec<Pair> = numbers.map(|it| (key(it), Bytes::new())).collect();
        for direction in [Direction::Forward, Direction::Backward] {
            let found = memory.scan(Table::Log, &key(from), &key(from + length), 9, direction);
            assert_eq!(found.unwrap(), expected);
            expected.reverse();
        }
    }
}

/// A named group with a member, a message and its recall. The group was created
/// in `born`, and has its home in `home`.
fn write_group(store: &dyn Store, born: RegionId, home: RegionId) -> GroupId {
    let group = GroupId::new(born, Slot(3), [7; 11]);
    let user = UserId::new(born, Slot(4), [8; 11]);
    let named = row::Value::Group(GroupValue {
        name: "a name".into(),
        ..GroupValue::default()
    });
    let member = row::Value::Member(MemberValue {
        authority: Some(MemberAuthority {
            seq: 1,
            status: MemberStatus::Member as i32,
            ..MemberAuthority::default()
        }),
        self_: None,
    });
    let mut batch = Batch::new();
    for (key, content) in [(RowKey::Group, named), (RowKey::Member(user), member)] {
        let row = Row {
            key: key.to_bytes(),
            value: Some(content),
        };
        let key = keys::rows::key(&group, &key);
        batch.put(Table::Rows, key, value::encode_value(&row));
    }
    for (seq, kind, target) in [(1, Kind::Message, 0), (2, Kind::Recall, 1)] {
        let header = EntryHeader {
            seq,
            kind: kind as i32,
            target,
            ..EntryHeader::default()
        };
        let entry = SealedEntry {
            header: header.encode_to_vec().into(),
            body: Bytes::from_static(b"a text"),
            ..SealedEntry::default()
        };
        let key = keys::log::key(&group, seq);
        batch.put(Table::Log, key, value::encode_value(&entry));
    }
    store.write(Keyspace::new((), home).batch(batch)).unwrap();
    group
}

#[test]
fn nothing_of_a_group_in_memory_reaches_the_disk() {
    let disk = Arc::new(MemStore::new());
    let memory = open(&disk, &[ABROAD]);
    let store = Indexed::over(memory.clone()).unwrap();
    let writes = disk.writes();
    let group = write_group(&*store, ABROAD, ABROAD);
    write_group(&*store, HOME, ABROAD);
    assert_eq!(check_index(&*store).unwrap(), Ok(2));
    let recalled = log::read_entry(&*store, &group, 1).unwrap().unwrap();
    assert!(recalled.is_erased());

    store.write(memory.deletion(ABROAD).unwrap()).unwrap();
    assert_eq!((memory.bytes(), disk.writes()), (0, writes));

    // The home decides, not the region in which the group was created.
    write_group(&*store, ABROAD, HOME);
    assert_eq!(check_index(&*disk).unwrap(), Ok(1));
    assert_eq!(memory.bytes(), 0);
}

#[test]
fn a_region_leaves_only_notes_for_the_purge_on_disk() {
    let disk = Arc::new(MemStore::new());
    let memory = open(&disk, &[]);
    let store = Indexed::over(memory.clone()).unwrap();
    write_group(&*store, HOME, HOME);
    let before = everything(&*disk);
    let group = write_group(&*store, ABROAD, ABROAD);
    assert!(memory.has_on_disk(ABROAD).unwrap());

    store.write(memory.deletion(ABROAD).unwrap()).unwrap();
    memory.set_kept(ABROAD, true);
    let deleted = deleted_ranges(&*store, &[], 9).unwrap();
    assert_eq!(deleted.len(), 1);
    assert_eq!(deleted[0].keys, keys::region_range(ABROAD));
    let mut purged = Batch::new();
    purged.delete(Table::Node, deleted[0].note.clone());
    purged.delete(Table::Node, keys::node::erased(&keys::log::key(&group, 1)));
    store.write(purged).unwrap();
    assert_eq!(everything(&*disk), before);
}

#[test]
fn a_full_memory_takes_writes_and_has_room_after_a_deletion() {
    let memory = MemoryRegions::over(Arc::new(MemStore::new()), 10_000);
    memory.set_kept(ABROAD, true);
    let put = |key: &[u8], length: usize| {
        let mut batch = Batch::new();
        batch.put(Table::Log, prefixed(key), vec![0; length]);
        memory.write(batch).unwrap();
        memory.is_full()
    };
    assert!(!put(b"a", 6_000) && !put(b"a", 6_000));
    assert!(put(b"b", 6_000) && put(b"c", 1));
    assert!(!put(b"a", 0));
}
