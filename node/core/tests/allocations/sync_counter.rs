//! A store that counts its syncs.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use folkmoot_storage::{Batch, Layer, Read, Store, StoreError, Table};

pub struct SyncCounter {
    pub store: Arc<dyn Store>,
    pub syncs: Arc<AtomicU64>,
}

impl Layer for SyncCounter {
    fn below(&self) -> &dyn Read {
        &*self.store
    }
}

impl Store for SyncCounter {
    fn write(&self, batch: Batch) -> Result<(), StoreError> {
        self.store.write(batch)
    }

    fn sync(&self) -> Result<(), StoreError> {
        self.syncs.fetch_add(1, Ordering::Relaxed);
        self.store.sync()
    }

    fn snapshot(&self) -> Arc<dyn Read> {
        self.store.snapshot()
    }

    fn close(&self) -> Result<(), StoreError> {
        self.store.close()
    }

    fn rewrite(&self, table: Table, ranges: &[(Bytes, Bytes)]) -> Result<(), StoreError> {
        self.store.rewrite(table, ranges)
    }

    fn approximate_bytes(&self) -> u64 {
        self.store.approximate_bytes()
    }
}
