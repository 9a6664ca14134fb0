//! Removes the synced write-ahead log (WAL) from the page cache, because only a recovery reads it.
//!
//! New table files stay there. Direct I/O would save processor time, but apply would then wait for
//! the disk to read recent rows and entries.

use std::fs::File;
use std::io;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::synced::wal_files;
use crate::page_cache::evict;

/// Number of bytes written between two evictions. Each eviction has to list RocksDB's folder.
pub(super) const EVICT_AFTER: usize = 4 * 1024 * 1024;
/// The largest unit (folio) in which Linux usually caches a file. The last unit of a file is not
/// evicted, because the next write would have to read it again.
const FOLIO_BYTES: u64 = 2 * 1024 * 1024;

/// Counts the bytes of the WAL that are in the page cache.
#[derive(Default)]
pub(super) struct CachedWal {
    bytes: AtomicUsize,
}

impl CachedWal {
    pub(super) fn add(&self, bytes: usize) {
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
    }

    /// Evicts the WAL from the page cache once [`EVICT_AFTER`] bytes were written. Call this after
    /// a sync, because the system keeps pages that are not on disk yet. A failure only costs
    /// memory.
    pub(super) fn evict_if_large(&self, data: &Path) {
        if self.bytes.load(Ordering::Relaxed) < EVICT_AFTER {
            return;
        }
        self.bytes.store(0, Ordering::Relaxed);
        if let Err(error) = evict_wal(data) {
            tracing::debug!(%error, "could not remove the write-ahead log from the page cache");
        }
    }
}

fn evict_wal(data: &Path) -> io::Result<()> {
    for path in wal_files(data)? {
        let file = match File::open(path) {
            // RocksDB deletes a file when the tables have its writes.
            Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
            file => file?,
        };
        evict(&file, file.metadata()?.len() / FOLIO_BYTES * FOLIO_BYTES)?;
    }
    Ok(())
}
