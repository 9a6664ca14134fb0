//! Keeps the groups of some regions in memory, so that a node can follow groups that it may not
//! store.
//!
//! The keys of a group begin with the region of its home, so the first two bytes of a key decide
//! where it goes. Everything else passes to the disk unchanged. A region in memory is not durable:
//! it is empty after a restart, so only followers may write to it.

mod contents;

use std::sync::Arc;

use arc_swap::ArcSwap;
use bytes::Bytes;
use folkmoot_wire::RegionId;
use parking_lot::{Mutex, RwLock};

use crate::{Batch, Direction, Pair, Read, Store, StoreError, Table, keys, scan_pages};
use contents::{Contents, Target};

/// Number of index keys that are read at once.
const PAGE: usize = 1_024;

/// A store that keeps some regions in memory. It belongs below [`Indexed`](crate::Indexed), so that
/// the indexes of these regions stay in memory too.
///
/// A group is either in memory or on disk, so every read sees a consistent group. Only a snapshot
/// sees both parts at the same moment.
pub struct MemoryRegions {
    disk: Arc<dyn Store>,
    /// The data of the regions in memory. Each write replaces it with a changed clone, so readers
    /// never wait, not even for the deletion of a large group.
    contents: ArcSwap<Contents>,
    /// Held while `contents` is replaced.
    turn: Mutex<()>,
    /// A lock that blocks new snapshots while a batch is written to the disk but not yet to memory.
    both: RwLock<()>,
    bytes_max: u64,
}

impl MemoryRegions {
    /// Wraps a store, with all regions on disk. The memory [is full](Self::is_full) at `bytes_max`.
    #[must_use]
    pub fn over(disk: Arc<dyn Store>, bytes_max: u64) -> Arc<Self> {
        Arc::new(Self {
            disk,
            contents: ArcSwap::default(),
            turn: Mutex::default(),
            both: RwLock::default(),
            bytes_max,
        })
    }

    /// Whether the groups of a region are in memory.
    #[must_use]
    pub fn keeps(&self, region: RegionId) -> bool {
        self.contents.load().has_region(region)
    }

    /// Sends the future writes of a region to memory, or to the disk again. It moves no data: write
    /// the region's [`deletion`](Self::deletion) first, and nothing else of the region meanwhile.
    pub fn set_kept(&self, region: RegionId, is_kept: bool) {
        let _turn = self.turn.lock();
        let mut next = Contents::clone(&self.contents.load());
        next.set_region(region, is_kept);
        self.contents.store(Arc::new(next));
    }

    /// Returns a batch that deletes all groups of a region. Write it through the layers above, which
    /// delete their indexes and forget their caches.
    ///
    /// # Errors
    /// If the store fails.
    pub fn deletion(&self, region: RegionId) -> Result<Batch, StoreError> {
        let (mut batch, (from, to)) = (Batch::new(), keys::region_range(region));
        for table in keys::slots::TABLES {
            batch.delete_range(table, from.clone(), to.clone());
        }
        // These keys outlive their groups, and most of them are not sorted by region.
        for range in keys::node::indexes() {
            for page in scan_pages(&*self.disk, Table::Node, range, PAGE) {
                for (key, _) in page? {
                    if keys::node::place_in_index(&key).is_some_and(|it| it.starts_with(&from)) {
                        batch.delete(Table::Node, key);
                    }
                }
            }
        }
        Ok(batch)
    }

    /// Whether the disk has any part of a group of this region.
    ///
    /// # Errors
    /// If the store fails.
    pub fn has_on_disk(&self, region: RegionId) -> Result<bool, StoreError> {
        let (from, to) = keys::region_range(region);
        for table in Table::ALL.into_iter().filter(|table| table.is_by_group()) {
            let first = self.disk.scan(table, &from, &to, 1, Direction::Forward)?;
            if !first.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// About how many bytes the regions take in memory.
    #[must_use]
    pub fn bytes(&self) -> u64 {
        self.contents.load().bytes()
    }

    /// Whether the memory has reached its limit. Writes still succeed, because open groups must go
    /// on receiving their messages.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.bytes() >= self.bytes_max
    }

    fn is_for_disk(&self, batch: &Batch) -> bool {
        let contents = self.contents.load();
        !contents.has_regions() || batch.iter().all(|op| contents.target(op) == Target::Disk)
    }
}

impl Read for MemoryRegions {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.contents.load().get(&*self.disk, table, key)
    }

    fn get_many(&self, table: Table, keys: &[Bytes]) -> Vec<Result<Option<Bytes>, StoreError>> {
        self.contents.load().get_many(&*self.disk, table, keys)
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        let contents = self.contents.load();
        contents.scan(&*self.disk, table, (from, to), limit, direction)
    }
}

impl Store for MemoryRegions {
    fn write(&self, batch: Batch) -> Result<(), StoreError> {
        if self.is_for_disk(&batch) {
            return self.disk.write(batch);
        }
        let _turn = self.turn.lock();
        let mut next = Contents::clone(&self.contents.load());
        let for_disk = next.write(batch)?;
        let _both = (!for_disk.is_empty()).then(|| self.both.write());
        if !for_disk.is_empty() {
            self.disk.write(for_disk)?;
        }
        self.contents.store(Arc::new(next));
        Ok(())
    }

    fn sync(&self) -> Result<(), StoreError> {
        self.disk.sync()
    }

    fn snapshot(&self) -> Arc<dyn Read> {
        if !self.contents.load().has_regions() {
            return self.disk.snapshot();
        }
        let _both = self.both.read();
        Arc::new(Snapshot {
            contents: self.contents.load_full(),
            disk: self.disk.snapshot(),
        })
    }

    fn close(&self) -> Result<(), StoreError> {
        self.contents.load().close();
        self.disk.close()
    }

    /// Also rewrites the ranges of regions in memory, whose former copies may be in the files.
    fn rewrite(&self, table: Table, ranges: &[(Bytes, Bytes)]) -> Result<(), StoreError> {
        self.disk.rewrite(table, ranges)
    }

    /// The size on disk, without [`MemoryRegions::bytes`].
    fn approximate_bytes(&self) -> u64 {
        self.disk.approximate_bytes()
    }
}

struct Snapshot {
    contents: Arc<Contents>,
    disk: Arc<dyn Read>,
}

impl Read for Snapshot {
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError> {
        self.contents.get(&*self.disk, table, key)
    }

    fn get_many(&self, table: Table, keys: &[Bytes]) -> Vec<Result<Option<Bytes>, StoreError>> {
        self.contents.get_many(&*self.disk, table, keys)
    }

    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError> {
        (self.contents).scan(&*self.disk, table, (from, to), limit, direction)
    }
}

#[cfg(test)]
mod tests;
