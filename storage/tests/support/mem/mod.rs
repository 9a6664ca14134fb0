//! A store in memory, for simulation and tests. It can lose unsynced writes in a crash, and
//! fail on request.

mod state;

use std::sync::Arc;

use bytes::Bytes;
use parking_lot::Mutex;

use crate::store::Pair;
use crate::{Batch, Direction, Read, Store, StoreError, Table};
use state::{Maps, State, get, scan};

/// Which writes since the last sync survive a crash.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Crash {
    /// None.
    LoseUnsynced,
    /// The first ones, a number drawn from the seed: a system writes its pages back at any
    /// time, and recovery ends the log at its first gap.
    KeepPrefix {
        /// Determines how many writes survive.
        seed: u64,
    },
}

impl Crash {
    /// Returns a crash of this kind for a second store of the machine, with another seed for the
    /// number of writes that survive.
    #[must_use]
    pub fn independent(self) -> Self {
        match self {
            Self::LoseUnsynced => self,
            Self::KeepPrefix { seed } => Self::KeepPrefix { seed: !seed },
        }
    }
}

/// A store in memory.
///
/// In a simulation the data outlives the process: [`crash`](Self::crash) closes this
/// handle, so that a task of the dead process can no longer change the data, and returns
/// a new handle.
pub struct MemStore {
    state: Arc<Mutex<State>>,
}

impl Default for MemStore {
    fn default() -> Self {
        Self::new()
    }
}

impl MemStore {
    /// An empty store.
    #[must_use]
    pub fn new() -> Self {
        Self::from_state(State::default())
    }

    fn from_state(state: State) -> Self {
        Self {
            state: Arc::new(Mutex::new(state)),
        }
    }

    /// Simulates a power failure: closes this handle and its snapshots, and returns a store
    /// with what survived. Requested faults and the capacity do not carry over.
    #[must_use]
    pub fn crash(&self, crash: Crash) -> Self {
        let mut state = self.state.lock();
        let keep = match crash {
            Crash::LoseUnsynced => 0,
            Crash::KeepPrefix { seed } => {
                let choices = state.unsynced() as u64 + 1;
                // Below 2^32 choices the bias of the remainder is negligible.
                usize::try_from(split_mix(seed) % choices).unwrap_or(0)
            }
        };
        Self::from_state(state.crash(keep))
    }

    /// The data that would survive every crash, even if the store has failed since.
    #[must_use]
    pub fn synced(&self) -> impl Read + use<> {
        MemSnapshot {
            maps: self.state.lock().synced(),
            state: Arc::default(),
        }
    }

    /// Opens a closed store again, without losing writes.
    #[must_use]
    pub fn reopen(&self) -> Self {
        self.crash(Crash::LoseUnsynced)
    }

    /// Makes the next write fail, which stops the store.
    pub fn fail_next_write(&self) {
        self.state.lock().fail_write = true;
    }

    /// Makes the next sync fail, which stops the store. Writes since the last sync stay
    /// unsynced.
    pub fn fail_next_sync(&self) {
        self.state.lock().fail_sync = true;
    }

    /// Limits the size of all keys and values; `None` removes the limit. A write beyond it
    /// fails with [`StoreError::NoSpace`], which stops the store.
    pub fn set_capacity(&self, bytes: Option<u64>) {
        self.state.lock().capacity = bytes;
    }

    /// Cancels requested faults that have not happened yet, and removes the limit of the
    /// size.
    pub fn cancel_faults(&self) {
        let mut state = self.state.lock();
        state.fail_write = false;
        state.fail_sync = false;
        state.capacity = None;
    }

    /// Number of batches since the last sync.
    #[must_use]
    pub fn unsynced(&self) -> usize {
        self.state.lock().unsynced()
    }

    /// Number of syncs of this handle.
    #[must_use]
    pub fn syncs(&self) -> u64 {
        self.state.lock().syncs
    }

    /// Number of batches written by this handle.
    #[must_use]
    pub fn writes(&self) -> u64 {
        self.state.lock().writes
    }
}

/// SplitMix64 (Steele, Lea, Flood 2014): a well-mixed number from a seed.
fn split_mix(seed: u64) -> u64 {
    let mut z = seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
    z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    z ^ (z >> 31)
}

impl Read for MemStore {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        let state = self.state.lock();
        state.check()?;
        Ok(get(state.maps.of(table), key))
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        let state = self.state.lock();
        state.check()?;
        Ok(scan(state.maps.of(table), from, to, limit, direction))
    }
}

impl Store for MemStore {
    fn write(&self, batch: Batch) -> Result<(), StoreError> {
        self.state.lock().write(&batch)
    }

    fn sync(&self) -> Result<(), StoreError> {
        self.state.lock().sync()
    }

    fn snapshot(&self) -> Arc<dyn Read> {
        Arc::new(MemSnapshot {
            maps: self.state.lock().maps.clone(),
            state: Arc::clone(&self.state),
        })
    }

    fn close(&self) -> Result<(), StoreError> {
        self.state.lock().close()
    }

    /// Memory has no former values.
    fn rewrite(&self, _: Table, _: &[(Bytes, Bytes)]) -> Result<(), StoreError> {
        self.state.lock().check()
    }

    fn approximate_bytes(&self) -> u64 {
        let state = self.state.lock();
        if state.closed { 0 } else { state.bytes }
    }
}

/// The tables at one moment. A write copies a table that a snapshot still shares.
struct MemSnapshot {
    maps: Maps,
    state: Arc<Mutex<State>>,
}

impl Read for MemSnapshot {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.state.lock().check()?;
        Ok(get(self.maps.of(table), key))
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        self.state.lock().check()?;
        Ok(scan(self.maps.of(table), from, to, limit, direction))
    }
}

#[cfg(test)]
mod tests;
