//! The content of a [`MemStore`](super::MemStore).

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

use bytes::Bytes;

use crate::store::Pair;
use crate::{Batch, Direction, Op, StoreError, Table};

/// One table. Snapshots share it; a write copies it while it is shared.
pub(super) type Map = Arc<BTreeMap<Bytes, Bytes>>;

/// All tables.
#[derive(Clone, Default)]
pub(super) struct Maps([Map; Table::ALL.len()]);

impl Maps {
    pub(super) fn of(&self, table: Table) -> &Map {
        &self.0[table as usize]
    }

    fn of_mut(&mut self, table: Table) -> &mut BTreeMap<Bytes, Bytes> {
        Arc::make_mut(&mut self.0[table as usize])
    }
}

/// The value of a key before a write. A crash restores these values in reverse order.
struct Undo {
    table: Table,
    key: Bytes,
    before: Option<Bytes>,
}

/// The tables, the changes since the last sync, and the requested faults.
#[derive(Default)]
pub(super) struct State {
    pub(super) maps: Maps,
    /// Bytes of keys and values in the maps.
    pub(super) bytes: u64,
    pub(super) closed: bool,
    pub(super) fail_write: bool,
    pub(super) fail_sync: bool,
    pub(super) capacity: Option<u64>,
    pub(super) writes: u64,
    pub(super) syncs: u64,
    failed: Option<String>,
    /// One list per batch since the last sync.
    undo: Vec<Vec<Undo>>,
}

fn size(key: &Bytes, value: &Bytes) -> u64 {
    (key.len() + value.len()) as u64
}

impl State {
    /// Fails if the store is closed or has failed.
    pub(super) fn check(&self) -> Result<(), StoreError> {
        if self.closed {
            return Err(StoreError::Closed);
        }
        match &self.failed {
            Some(cause) => Err(StoreError::Failed {
                cause: cause.clone(),
            }),
            None => Ok(()),
        }
    }

    fn fail(&mut self, error: StoreError) -> StoreError {
        self.failed = Some(error.to_string());
        error
    }

    pub(super) fn unsynced(&self) -> usize {
        self.undo.len()
    }

    pub(super) fn write(&mut self, batch: &Batch) -> Result<(), StoreError> {
        self.check()?;
        if std::mem::take(&mut self.fail_write) {
            return Err(self.fail(StoreError::Io {
                action: "write to the store".into(),
                detail: "the test requested a fault".into(),
            }));
        }
        let mut undo = Vec::with_capacity(batch.len());
        for op in batch {
            match op {
                Op::Put { table, key, value } => {
                    self.set(*table, key, Some(value.clone()), &mut undo);
                }
                Op::Delete { table, key } => self.set(*table, key, None, &mut undo),
                Op::DeleteRange { table, from, to } => {
                    let keys: Vec<Bytes> = range(self.maps.of(*table), from, to)
                        .map(|(key, _)| key.clone())
                        .collect();
                    for key in &keys {
                        self.set(*table, key, None, &mut undo);
                    }
                }
            }
        }
        if self.capacity.is_some_and(|capacity| self.bytes > capacity) {
            self.undo(undo);
            return Err(self.fail(StoreError::NoSpace {
                detail: "the test limits the capacity".into(),
            }));
        }
        self.undo.push(undo);
        self.writes += 1;
        Ok(())
    }

    fn set(&mut self, table: Table, key: &Bytes, value: Option<Bytes>, undo: &mut Vec<Undo>) {
        let before = self.replace(table, key, value);
        undo.push(Undo {
            table,
            key: key.clone(),
            before,
        });
    }

    fn replace(&mut self, table: Table, key: &Bytes, value: Option<Bytes>) -> Option<Bytes> {
        let map = self.maps.of_mut(table);
        let before = match value {
            Some(value) => {
                self.bytes += size(key, &value);
                map.insert(key.clone(), value)
            }
            None => map.remove(key),
        };
        if let Some(before) = &before {
            self.bytes -= size(key, before);
        }
        before
    }

    fn undo(&mut self, undo: Vec<Undo>) {
        for Undo { table, key, before } in undo.into_iter().rev() {
            self.replace(table, &key, before);
        }
    }

    pub(super) fn sync(&mut self) -> Result<(), StoreError> {
        self.check()?;
        if std::mem::take(&mut self.fail_sync) {
            return Err(self.fail(StoreError::Io {
                action: "sync the store".into(),
                detail: "the test requested a fault".into(),
            }));
        }
        self.undo.clear();
        self.syncs += 1;
        Ok(())
    }

    pub(super) fn close(&mut self) -> Result<(), StoreError> {
        if self.closed {
            return Ok(());
        }
        let synced = self.sync();
        self.closed = true;
        synced
    }

    /// The tables as they were at the last sync.
    pub(super) fn synced(&self) -> Maps {
        let mut maps = self.maps.clone();
        for Undo { table, key, before } in self.undo.iter().flatten().rev() {
            match before {
                Some(value) => maps.of_mut(*table).insert(key.clone(), value.clone()),
                None => maps.of_mut(*table).remove(key),
            };
        }
        maps
    }

    /// Closes this state. Returns the state in which only the first `keep` unsynced batches
    /// survive.
    pub(super) fn crash(&mut self, keep: usize) -> Self {
        for undo in self
            .undo
            .split_off(keep.min(self.undo.len()))
            .into_iter()
            .rev()
        {
            self.undo(undo);
        }
        let survivor = Self {
            maps: self.maps.clone(),
            bytes: self.bytes,
            ..Self::default()
        };
        self.closed = true;
        self.undo.clear();
        survivor
    }
}

pub(super) fn get(map: &Map, key: &[u8]) -> Option<Bytes> {
    map.get(key).cloned()
}

fn range<'a>(
    map: &'a Map,
    from: &[u8],
    to: &[u8],
) -> impl DoubleEndedIterator<Item = (&'a Bytes, &'a Bytes)> {
    // BTreeMap::range panics if a range ends before it begins.
    let to = to.max(from);
    map.range::<[u8], _>((Bound::Included(from), Bound::Excluded(to)))
}

pub(super) fn scan(
    map: &Map,
    from: &[u8],
    to: &[u8],
    limit: usize,
    direction: Direction,
) -> Vec<Pair> {
    let pairs = range(map, from, to);
    let own = |(key, value): (&Bytes, &Bytes)| (key.clone(), value.clone());
    match direction {
        Direction::Forward => pairs.take(limit).map(own).collect(),
        Direction::Backward => pairs.rev().take(limit).map(own).collect(),
    }
}
