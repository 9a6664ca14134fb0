//! The regions in memory and their keys, at one moment. The maps are persistent: a clone shares
//! them, and a change copies only the path to its key.

use std::ops::Bound;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use folkmoot_wire::RegionId;
use imbl::OrdMap;

use crate::{Batch, Direction, Op, Pair, Read, StoreError, Table, keys};

/// The estimated memory of a pair besides its key and value, in bytes: its place in a map whose
/// nodes are partly empty, and the reference counts.
const PAIR_OVERHEAD: usize = 160;

/// Where a change goes, or where a range of keys lies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    Disk,
    Memory,
    Both,
    /// The change is dropped: it is a record of table Node about a group in memory. That table's
    /// notes concern the store's files, and cluster-wide searches use only the indexes of voters.
    Nowhere,
}

#[derive(Clone, Default)]
pub(super) struct Contents {
    /// The key range of each region.
    regions: Arc<Vec<(Bytes, Bytes)>>,
    tables: [OrdMap<Bytes, Bytes>; Table::ALL.len()],
    bytes: u64,
    /// Whether the store is closed. All clones share the flag, so closing also ends the snapshots.
    is_closed: Arc<AtomicBool>,
}

impl Contents {
    pub(super) fn has_regions(&self) -> bool {
        !self.regions.is_empty()
    }

    pub(super) fn has_region(&self, region: RegionId) -> bool {
        self.is_in_region(&region.0.to_be_bytes())
    }

    /// Adds a region, or removes it. In both cases, the memory has none of its keys afterwards.
    pub(super) fn set_region(&mut self, region: RegionId, is_kept: bool) {
        let range = keys::region_range(region);
        for table in Table::ALL {
            self.delete_range(table, &range.0, &range.1);
        }
        let regions = Arc::make_mut(&mut self.regions);
        regions.retain(|other| *other != range);
        if is_kept {
            regions.push(range);
        }
    }

    pub(super) fn bytes(&self) -> u64 {
        self.bytes
    }

    pub(super) fn close(&self) {
        self.is_closed.store(true, Ordering::Release);
    }

    /// Returns a clone of these contents that is not marked as closed.
    #[cfg(test)]
    pub(super) fn reopened(&self) -> Self {
        Self {
            is_closed: Arc::default(),
            ..self.clone()
        }
    }

    fn check_open(&self) -> Result<(), StoreError> {
        match self.is_closed.load(Ordering::Acquire) {
            true => Err(StoreError::Closed),
            false => Ok(()),
        }
    }

    /// Whether a key that begins with a group belongs to a region in memory.
    fn is_in_region(&self, key: &[u8]) -> bool {
        self.regions.iter().any(|(start, _)| key.starts_with(start))
    }

    fn is_in_memory(&self, table: Table, key: &[u8]) -> bool {
        self.is_in_region(key) && table.is_by_group()
    }

    fn target_of_range(&self, table: Table, from: &[u8], to: &[u8]) -> Target {
        let mut regions = self.regions.iter().map(|(start, end)| (&**start, &**end));
        let overlapping = regions.find(|(start, end)| from < *end && *start < to);
        match overlapping.filter(|_| table.is_by_group()) {
            None => Target::Disk,
            Some((start, end)) if start <= from && to <= end => Target::Memory,
            Some(_) => Target::Both,
        }
    }

    pub(super) fn target(&self, op: &Op) -> Target {
        let (table, key) = match op {
            Op::Put { table, key, .. } | Op::Delete { table, key } => (*table, key),
            Op::DeleteRange { table, from, to } => return self.target_of_range(*table, from, to),
        };
        if self.is_in_memory(table, key) {
            return Target::Memory;
        }
        if table != Table::Node {
            return Target::Disk;
        }
        // The disk may still have notes from the time when the region was there. The purge of the
        // files must be able to delete them.
        let noted = keys::node::entry_in_note(key).filter(|_| matches!(op, Op::Put { .. }));
        match keys::node::place_in_index(key).or(noted) {
            Some(place) if self.is_in_region(place) => Target::Nowhere,
            _ => Target::Disk,
        }
    }

    /// Makes the changes that belong in memory, and returns those for the disk.
    pub(super) fn write(&mut self, batch: Batch) -> Result<Batch, StoreError> {
        self.check_open()?;
        let mut for_disk = Batch::new();
        for op in batch {
            match self.target(&op) {
                Target::Disk => for_disk.push(op),
                Target::Memory => self.apply(&op),
                Target::Both => {
                    self.apply(&op);
                    for_disk.push(op);
                }
                Target::Nowhere => {}
            }
        }
        Ok(for_disk)
    }

    fn apply(&mut self, op: &Op) {
        match op {
            Op::Put { table, key, value } => self.put(*table, key, value),
            Op::Delete { table, key } => self.delete(*table, key),
            Op::DeleteRange { table, from, to } => self.delete_range(*table, from, to),
        }
    }

    /// Sets `key` to `value` in memory. Copies both, because either may be a slice that keeps a
    /// large buffer alive.
    fn put(&mut self, table: Table, key: &[u8], value: &[u8]) {
        let map = &mut self.tables[table as usize];
        let before = map.insert(Bytes::copy_from_slice(key), Bytes::copy_from_slice(value));
        self.bytes += size_of_pair(key, value);
        self.bytes -= before.map_or(0, |before| size_of_pair(key, &before));
    }

    fn delete(&mut self, table: Table, key: &[u8]) {
        let before = self.tables[table as usize].remove(key);
        self.bytes -= before.map_or(0, |before| size_of_pair(key, &before));
    }

    fn delete_range(&mut self, table: Table, from: &[u8], to: &[u8]) {
        let before = self.tables[table as usize].clone();
        for (key, _) in before.range::<_, [u8]>((Bound::Included(from), Bound::Excluded(to))) {
            self.delete(table, key);
        }
    }

    pub(super) fn get(
        &self,
        disk: &dyn Read,
        table: Table,
        key: &[u8],
    ) -> Result<Option<Bytes>, StoreError> {
        if !self.is_in_memory(table, key) {
            return disk.get(table, key);
        }
        self.check_open()?;
        Ok(self.tables[table as usize].get(key).cloned())
    }

    pub(super) fn get_many(
        &self,
        disk: &dyn Read,
        table: Table,
        keys: &[Bytes],
    ) -> Vec<Result<Option<Bytes>, StoreError>> {
        match keys.iter().any(|key| self.is_in_memory(table, key)) {
            true => keys.iter().map(|key| self.get(disk, table, key)).collect(),
            false => disk.get_many(table, keys),
        }
    }

    pub(super) fn scan(
        &self,
        disk: &dyn Read,
        table: Table,
        (from, to): (&[u8], &[u8]),
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        let target = self.target_of_range(table, from, to);
        if target == Target::Disk || to <= from {
            return disk.scan(table, from, to, limit, direction);
        }
        self.check_open()?;
        let bounds = (Bound::Included(from), Bound::Excluded(to));
        let found = self.tables[table as usize].range::<_, [u8]>(bounds);
        let own = |(key, value): (&Bytes, &Bytes)| (key.clone(), value.clone());
        let mut pairs: Vec<Pair> = match direction {
            Direction::Forward => found.take(limit).map(own).collect(),
            Direction::Backward => found.rev().take(limit).map(own).collect(),
        };
        if target == Target::Both {
            pairs.extend(disk.scan(table, from, to, limit, direction)?);
            pairs.sort_by(|(one, _), (other, _)| match direction {
                Direction::Forward => one.cmp(other),
                Direction::Backward => other.cmp(one),
            });
            pairs.truncate(limit);
        }
        Ok(pairs)
    }
}

fn size_of_pair(key: &[u8], value: &[u8]) -> u64 {
    (key.len() + value.len() + PAIR_OVERHEAD) as u64
}
