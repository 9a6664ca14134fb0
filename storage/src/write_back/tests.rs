use std::assert_matches;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use proptest::prelude::*;
use tokio::time::sleep;

use super::{BYTES_PER_GROUP, CheckpointOptions, FROZEN_MAX, WriteBack};
use crate::conformance::Harness;
use crate::model_tests::{Step, batch, everything, step};
use crate::{
    Batch, Commit, CommitOptions, Crash, Direction, MemStore, Pair, Read, Store, StoreError, Table,
    TaskCommit,
};

/// A few writes fill it.
const SMALL: CheckpointOptions = CheckpointOptions {
    after: Duration::from_secs(1),
    busy_bytes: 1_000,
    bytes: 2_000,
    bytes_max: 4_000,
};

fn open(options: CheckpointOptions) -> (Arc<WriteBack>, Arc<MemStore>) {
    let disk = Arc::new(MemStore::new());
    (WriteBack::over(disk.clone(), options), disk)
}

fn put(key: &'static str, value: impl Into<Bytes>) -> Batch {
    let mut batch = Batch::new();
    batch.put(Table::Heads, key, value);
    batch
}

#[derive(Default)]
struct WriteBackHarness(Vec<(Arc<dyn Store>, Arc<MemStore>)>);

impl WriteBackHarness {
    fn add(&mut self, disk: MemStore) -> Arc<dyn Store> {
        let disk = Arc::new(disk);
        let store: Arc<dyn Store> = WriteBack::over(disk.clone(), SMALL);
        self.0.push((Arc::clone(&store), disk));
        store
    }

    fn disk_of(&self, store: &Arc<dyn Store>) -> &MemStore {
        let known = self.0.iter().find(|(known, _)| Arc::ptr_eq(known, store));
        &known.expect("the harness created the store").1
    }
}

impl Harness for WriteBackHarness {
    fn open(&mut self) -> Arc<dyn Store> {
        self.add(MemStore::new())
    }

    fn reopen(&mut self, store: Arc<dyn Store>) -> Arc<dyn Store> {
        self.add(self.disk_of(&store).reopen())
    }

    fn crash(&mut self, store: Arc<dyn Store>) -> Arc<dyn Store> {
        let seed = self.0.len() as u64;
        self.add(self.disk_of(&store).crash(Crash::KeepPrefix { seed }))
    }
}

crate::conformance_tests!(WriteBackHarness::default());

/// Runs the steps on a store with checkpoints and on one without.
fn compare(steps: &[Step]) -> Result<(), TestCaseError> {
    let (store, disk) = open(SMALL);
    let model = MemStore::new();
    let mut snapshots = Vec::new();
    let mut states = vec![everything(&model)];
    for step in steps {
        match step {
            Step::Write(changes) => {
                model.write(batch(changes))?;
                store.write(batch(changes))?;
                states.push(everything(&model));
                prop_assert!(states.contains(&everything(&*disk)), "a part of a batch");
            }
            Step::Sync | Step::Reopen => {
                store.sync()?;
                prop_assert_eq!(everything(&*disk), everything(&model));
                prop_assert_eq!(disk.unsynced(), 0);
            }
            Step::Get(table, key) => {
                let keys = [Bytes::from(key.clone()), Bytes::new()];
                let get = |read: &dyn Read| (read.get(*table, key), read.get_many(*table, &keys));
                prop_assert_eq!(get(&*store), get(&model));
                for (snapshot, of_model) in &snapshots {
                    let [snapshot, of_model]: [&Arc<dyn Read>; 2] = [snapshot, of_model];
                    prop_assert_eq!(get(&**snapshot), get(&**of_model));
                }
            }
            Step::Scan(table, from, to, limit, direction) => {
                let scan = |read: &dyn Read| read.scan(*table, from, to, *limit, *direction);
                prop_assert_eq!(scan(&*store), scan(&model));
                for (snapshot, of_model) in &snapshots {
                    prop_assert_eq!(scan(&**snapshot), scan(&**of_model));
                }
            }
            Step::Snapshot => snapshots.push((store.snapshot(), model.snapshot())),
        }
    }
    prop_assert_eq!(everything(&*store), everything(&model));
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(500))]

    #[test]
    fn reads_do_not_depend_on_checkpoints(steps in prop::collection::vec(step(), 1..120)) {
        compare(&steps)?;
    }
}

#[test]
fn long_keys_keep_the_order_of_their_bytes() {
    let (store, _) = open(CheckpointOptions::default());
    let keys = [&[7; 31][..], &[7; 32], &[7; 33], &[7; 40], &[8]];
    let mut keys = keys.map(<[u8]>::to_vec).to_vec();
    keys.extend([[&[7; 31][..], &[0]].concat(), [&[7; 32][..], &[0]].concat()]);
    let mut batch = Batch::new();
    for key in &keys {
        batch.put(Table::Rows, key.clone(), "");
    }
    store.write(batch).unwrap();
    keys.sort();
    let pairs = store.scan(Table::Rows, b"", &[9], 10, Direction::Forward);
    let scanned: Vec<_> = pairs.unwrap().into_iter().map(|(key, _)| key).collect();
    assert_eq!(scanned, keys);
    for key in &keys {
        assert!(store.get(Table::Rows, key).unwrap().is_some());
    }
}

#[test]
fn a_checkpoint_writes_only_the_last_value() {
    let (store, disk) = open(SMALL);
    for number in 0..1_000 {
        store.write(put("head", number.to_string())).unwrap();
    }
    assert_eq!(disk.writes(), 0);
    store.sync().unwrap();
    assert_eq!(disk.writes(), 1);
    assert_eq!(disk.get(Table::Heads, b"head").unwrap().unwrap(), "999");
}

#[test]
fn values_of_any_size_pass_a_checkpoint() {
    let (store, disk) = open(CheckpointOptions::default());
    let model = MemStore::new();
    let lengths = [0, 1, 4_095, 4_096, 70_000, 262_143, 600_000, 300].repeat(2);
    // The second pass replaces each value in its place, and the third one with a longer value.
    for (byte, longer) in [(1, 0), (2, 0), (3, 1)] {
        for (key, length) in (0_u8..).zip(&lengths) {
            let mut batch = Batch::new();
            batch.put(Table::Log, vec![key], vec![key + byte; length + longer]);
            model.write(batch.clone()).unwrap();
            store.write(batch).unwrap();
        }
        assert!(everything(&*store) == everything(&model));
    }
    store.sync().unwrap();
    assert!(everything(&*disk) == everything(&model));
}

#[test]
fn snapshots_do_not_pile_up_changes() {
    let (store, _) = open(CheckpointOptions::default());
    for number in 0..100 {
        store.write(put("head", number.to_string())).unwrap();
        let head = store.snapshot().get(Table::Heads, b"head").unwrap();
        assert_eq!(head.unwrap(), number.to_string());
        assert!(store.pending.read().frozen.len() <= FROZEN_MAX);
    }
}

#[test]
fn a_disk_that_fills_during_a_checkpoint_stops_the_store() {
    let (store, disk) = open(SMALL);
    store.write(put("first", "1")).unwrap();
    store.sync().unwrap();
    disk.set_capacity(Some(disk.approximate_bytes() + 10));
    store.write(put("first", "2")).unwrap();
    store.write(put("second", vec![0; 100])).unwrap();
    assert_matches!(store.sync(), Err(StoreError::NoSpace { .. }));
    let is_stopped = |error| matches!(error, StoreError::Failed { .. });
    assert!(is_stopped(store.get(Table::Heads, b"first").unwrap_err()));
    assert!(is_stopped(store.write(put("third", "3")).unwrap_err()));
    assert!(is_stopped(store.close().unwrap_err()));
    let survived = disk.reopen();
    assert_eq!(survived.get(Table::Heads, b"first").unwrap().unwrap(), "1");
    assert_eq!(survived.get(Table::Heads, b"second").unwrap(), None);
}

type Hook = Box<dyn Fn() + Send + Sync>;

/// A disk that calls a function before its next write, and one before its next read of many keys.
#[derive(Default)]
struct HookedDisk {
    disk: MemStore,
    before_write: Mutex<Option<Hook>>,
    before_read: Mutex<Option<Hook>>,
}

fn call_once(hook: &Mutex<Option<Hook>>) {
    let hook = hook.lock().take();
    hook.inspect(|hook| hook());
}

impl Read for HookedDisk {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.disk.get(table, key)
    }

    fn get_many(&self, table: Table, keys: &[Bytes]) -> Vec<Result<Option<Bytes>, StoreError>> {
        call_once(&self.before_read);
        self.disk.get_many(table, keys)
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        call_once(&self.before_read);
        self.disk.scan(table, from, to, limit, direction)
    }
}

impl Store for HookedDisk {
    fn write(&self, batch: Batch) -> Result<(), StoreError> {
        call_once(&self.before_write);
        self.disk.write(batch)
    }

    fn sync(&self) -> Result<(), StoreError> {
        self.disk.sync()
    }

    fn snapshot(&self) -> Arc<dyn Read> {
        self.disk.snapshot()
    }

    fn close(&self) -> Result<(), StoreError> {
        self.disk.close()
    }

    fn rewrite(&self, _: Table, _: &[(Bytes, Bytes)]) -> Result<(), StoreError> {
        Ok(())
    }

    fn approximate_bytes(&self) -> u64 {
        0
    }
}

#[test]
fn a_read_sees_no_half_of_a_batch_that_overtakes_it() {
    let disk = Arc::new(HookedDisk::default());
    let store = WriteBack::over(disk.clone(), SMALL);
    let overtake = |value: &'static str| {
        store.write(put("a", "old")).unwrap();
        let writer = Arc::clone(&store);
        *disk.before_read.lock() = Some(Box::new(move || {
            let mut batch = put("a", value);
            batch.extend(put("b", value));
            writer.write(batch).unwrap();
            writer.checkpoint().unwrap();
        }));
    };
    overtake("1");
    let pairs = store.scan(Table::Heads, b"a", b"z", 9, Direction::Forward);
    let values: Vec<_> = pairs.unwrap().into_iter().map(|pair| pair.1).collect();
    assert_eq!(values, ["1", "1"]);
    overtake("2");
    let values = store.get_many(Table::Heads, &["a".into(), "b".into()]);
    assert_eq!(values, [Ok(Some("2".into())), Ok(Some("2".into()))]);
}

#[test]
fn a_slow_checkpoint_holds_writers_only_when_memory_is_full() {
    let disk = Arc::new(HookedDisk::default());
    let store = WriteBack::over(disk.clone(), SMALL);
    let (has_begun, begun) = mpsc::channel();
    let (release, released) = mpsc::channel::<()>();
    let released = Mutex::new(released);
    *disk.before_write.lock() = Some(Box::new(move || {
        has_begun.send(()).unwrap();
        let _ = released.lock().recv();
    }));
    store.write(put("a", "1")).unwrap();
    let is_released = AtomicBool::new(false);
    std::thread::scope(|scope| {
        scope.spawn(|| store.sync().unwrap());
        begun.recv().unwrap();
        store.write(put("b", "2")).unwrap();
        assert_eq!(store.get(Table::Heads, b"a").unwrap().unwrap(), "1");
        scope.spawn(|| {
            store.write(put("c", vec![0; SMALL.bytes_max])).unwrap();
            assert!(is_released.load(Ordering::SeqCst));
        });
        while store.get(Table::Heads, b"c").unwrap().is_none() {
            std::thread::yield_now();
        }
        is_released.store(true, Ordering::SeqCst);
        drop(release);
    });
    assert_eq!(store.approximate_bytes(), 0);
}

#[tokio::test(start_paused = true)]
async fn checkpoints_come_by_time_or_by_size_and_never_without_writes() {
    let (store, disk) = open(SMALL);
    let commit = TaskCommit::start(store.clone(), CommitOptions::default(), Duration::ZERO);
    let commit: Arc<dyn Commit> = Arc::new(commit);
    let checkpoints = tokio::spawn(Arc::clone(&store).run_checkpoints(Arc::downgrade(&commit)));
    sleep(SMALL.after * 10).await;
    assert_eq!(disk.syncs(), 0);

    store.write(put("a", "1")).unwrap();
    sleep(SMALL.after / 2).await;
    assert_eq!(disk.writes(), 0);
    sleep(SMALL.after * 10).await;
    assert_eq!((disk.writes(), disk.syncs()), (1, 1));

    store.write(put("b", vec![0; SMALL.bytes])).unwrap();
    sleep(SMALL.after / 2).await;
    assert_eq!((disk.writes(), disk.syncs()), (2, 2));

    store.write(put("c", vec![0; SMALL.busy_bytes])).unwrap();
    sleep(SMALL.after * 3).await;
    assert_eq!(disk.writes(), 2);
    sleep(SMALL.after * 2).await;
    assert_eq!((disk.writes(), disk.syncs()), (3, 3));

    store.close().unwrap();
    checkpoints.await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn more_groups_wait_for_a_larger_checkpoint() {
    let (store, disk) = open(CheckpointOptions {
        busy_bytes: SMALL.busy_bytes,
        ..CheckpointOptions::default()
    });
    let commit = TaskCommit::start(store.clone(), CommitOptions::default(), Duration::ZERO);
    let commit: Arc<dyn Commit> = Arc::new(commit);
    tokio::spawn(Arc::clone(&store).run_checkpoints(Arc::downgrade(&commit)));
    let checkpoints_after = async |writes: &[(&'static str, usize)]| {
        for (group, shares) in writes {
            let head = vec![0; shares * BYTES_PER_GROUP];
            store.write(put(group, head)).unwrap();
        }
        sleep(SMALL.after / 10).await;
        disk.writes()
    };
    assert_eq!(checkpoints_after(&[("a", 1)]).await, 1);
    assert_eq!(checkpoints_after(&[("a", 0), ("b", 1)]).await, 1);
    // The changes are full, then not, then full again. That makes only one checkpoint.
    assert_eq!(checkpoints_after(&[("a", 1), ("c", 0), ("c", 1)]).await, 2);
    assert_eq!(checkpoints_after(&[("a", 0)]).await, 2);
}
