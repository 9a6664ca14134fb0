//! The traits of a store.

use std::sync::Arc;

use bytes::Bytes;

use crate::{Batch, StoreError, Table, keys};

/// The order of a scan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    /// From the smallest key to the largest.
    Forward,
    /// From the largest key to the smallest.
    Backward,
}

/// A key and its value.
pub type Pair = (Bytes, Bytes);

/// Reads from a store or from a snapshot of one.
pub trait Read: Send + Sync {
    /// The value of a key.
    ///
    /// # Errors
    /// If the store is closed or has failed, or its data is corrupt.
    fn get(&self, table: Table, key: &[u8]) -> Result<Option<Bytes>, StoreError>;

    /// The values of many keys, the same as from [`get`](Self::get) for each key.
    fn get_many(&self, table: Table, keys: &[Bytes]) -> Vec<Result<Option<Bytes>, StoreError>> {
        keys.iter().map(|key| self.get(table, key)).collect()
    }

    /// At most `limit` pairs with keys in `[from, to)`, in `direction`. Empty if `to` is
    /// not greater than `from`.
    ///
    /// # Errors
    /// If the store is closed or has failed, or its data is corrupt.
    fn scan(
        &self,
        table: Table,
        from: &[u8],
        to: &[u8],
        limit: usize,
        direction: Direction,
    ) -> Result<Vec<Pair>, StoreError>;
}

/// Reads all pairs with keys in `[from, to)` in ascending order, in pages of at most `size` pairs.
/// No page is empty, and an error is the last item.
pub fn scan_pages(
    read: &(impl Read + ?Sized),
    table: Table,
    (from, to): (Bytes, Bytes),
    size: usize,
) -> impl Iterator<Item = Result<Vec<Pair>, StoreError>> {
    let mut next = Some(from);
    std::iter::from_fn(move || {
        let page = read.scan(table, &next.take()?, &to, size, Direction::Forward);
        if let Ok(pairs) = &page {
            next = Some(keys::successor(&pairs.last()?.0));
        }
        Some(page)
    })
}

/// A store. All calls may block on a disk, so async code makes them on dedicated threads
/// where this matters.
pub trait Store: Read + 'static {
    /// Writes a batch atomically. It is visible to reads when this returns, and durable
    /// after the next [`sync`](Self::sync).
    ///
    /// # Errors
    /// If the store is closed or read-only, or if the write fails. A failed write stops the
    /// store permanently.
    fn write(&self, batch: Batch) -> Result<(), StoreError>;

    /// Makes all earlier writes durable.
    ///
    /// # Errors
    /// As for [`write`](Self::write).
    fn sync(&self) -> Result<(), StoreError>;

    /// A consistent view of the store at this moment. Use it for a short time only: it
    /// keeps the space of overwritten values from being freed. Closing the store ends it.
    fn snapshot(&self) -> Arc<dyn Read>;

    /// Makes all writes durable and closes the store. Later calls fail with
    /// [`StoreError::Closed`]. Closing a closed store does nothing.
    ///
    /// # Errors
    /// If the last writes could not be made durable. The store is closed anyway.
    fn close(&self) -> Result<(), StoreError>;

    /// Removes overwritten and deleted values with keys in these ranges, `[from, to)`, from all
    /// files. Slow: it rewrites the files.
    ///
    /// # Errors
    /// If the store is closed or has failed, or a file could not be rewritten, as on a full disk.
    /// Former values may then remain.
    fn rewrite(&self, table: Table, ranges: &[(Bytes, Bytes)]) -> Result<(), StoreError>;

    /// The approximate size of the store in bytes; 0 if it is closed.
    fn approximate_bytes(&self) -> u64;
}
