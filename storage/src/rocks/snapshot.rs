//! Snapshots that keep their database open, and end when the store closes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use self_cell::self_cell;

use super::read::{self, Db, Snapshot};
use crate::health::Health;
use crate::store::Pair;
use crate::{Direction, Read, StoreError, Table};

self_cell!(
    struct OwnedSnapshot {
        owner: Arc<Db>,

        #[covariant]
        dependent: Snapshot,
    }
);

/// Maximum number of times that a rewrite checks whether the snapshots have ended. It is high
/// because a leader nearly always holds a snapshot while a voter is down: each attempt to reach the
/// voter takes seconds.
const WAIT_CHECKS: u32 = 6_000;
/// The interval between two of these checks.
const WAIT_INTERVAL: Duration = Duration::from_millis(10);

/// Holds one snapshot. `None` once it has ended.
type Slot = Arc<RwLock<Option<OwnedSnapshot>>>;

#[derive(Default)]
struct OpenSnapshots {
    /// The id of the next snapshot.
    next: u64,
    slots: BTreeMap<u64, Slot>,
}

/// The existing snapshots. They keep the database open, so closing the store ends them
/// first.
#[derive(Default)]
pub(super) struct Snapshots(Mutex<OpenSnapshots>);

impl Snapshots {
    /// Takes a snapshot. If the store is closed, the snapshot has already ended.
    pub(super) fn take(
        self: &Arc<Self>,
        db: Option<&Arc<Db>>,
        health: &Arc<Health>,
    ) -> Arc<RocksSnapshot> {
        let held = db.map(|db| OwnedSnapshot::new(Arc::clone(db), |db| db.snapshot()));
        let slot: Slot = Arc::new(RwLock::new(held));
        let mut alive = self.0.lock();
        let id = alive.next;
        alive.next += 1;
        alive.slots.insert(id, Arc::clone(&slot));
        Arc::new(RocksSnapshot {
            id,
            held: slot,
            health: Arc::clone(health),
            all: Arc::clone(self),
        })
    }

    /// Waits up to a minute for the snapshots that exist now to end. Returns whether they have
    /// ended.
    pub(super) fn wait_for_existing(&self) -> bool {
        let next = self.0.lock().next;
        for _ in 0..WAIT_CHECKS {
            if self.0.lock().slots.range(..next).next().is_none() {
                return true;
            }
            std::thread::sleep(WAIT_INTERVAL);
        }
        false
    }

    /// Ends all snapshots, after waiting for current reads. When this returns, no
    /// snapshot keeps the database open.
    pub(super) fn end(&self) {
        let slots = std::mem::take(&mut self.0.lock().slots);
        for slot in slots.values() {
            *slot.write() = None;
        }
    }
}

/// A consistent view of the store at one moment.
pub(super) struct RocksSnapshot {
    id: u64,
    held: Slot,
    health: Arc<Health>,
    all: Arc<Snapshots>,
}

impl RocksSnapshot {
    /// Runs `work` on the snapshot and keeps the database open meanwhile.
    fn with<T>(
        &self,
        work: impl FnOnce(&Db, &Snapshot<'_>) -> Result<T, StoreError>,
    ) -> Result<T, StoreError> {
        let held = self.held.read();
        let held = held.as_ref().ok_or(StoreError::Closed)?;
        self.health.check()?;
        work(held.borrow_owner(), held.borrow_dependent())
    }
}

impl Drop for RocksSnapshot {
    fn drop(&mut self) {
        // Release the database before removing the snapshot from the list: `end` relies on
        // snapshots outside the list not keeping the database open.
        *self.held.write() = None;
        self.all.0.lock().slots.remove(&self.id);
    }
}

impl Read for RocksSnapshot {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.with(|db, snapshot| read::get(db, Some(snapshot), table, key))
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        self.with(|db, snapshot| {
            read::scan(db, Some(snapshot), table, (from, to), limit, direction)
        })
    }
}
