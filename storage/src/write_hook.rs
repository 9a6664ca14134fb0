//! Calls a function after each write to one table.

use std::sync::Arc;

use bytes::Bytes;

use crate::{Batch, Layer, Op, Read, Store, StoreError, Table};

/// One change that a write has made.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Change {
    /// The value of this key was set or deleted.
    Key(Bytes),
    /// Keys in `[from, to)` were deleted.
    Range(Bytes, Bytes),
}

/// Called after each write, on the thread of the writer.
pub type OnWrite = Box<dyn Fn(&[Change]) + Send + Sync>;

/// A store that calls a function after each write to one of its tables.
pub struct WriteHook {
    store: Arc<dyn Store>,
    table: Table,
    on_write: OnWrite,
}

impl WriteHook {
    /// Calls `on_write` after each write to `table` that passes through this store.
    pub fn new(store: Arc<dyn Store>, table: Table, on_write: OnWrite) -> Self {
        Self {
            store,
            table,
            on_write,
        }
    }

    fn changes(&self, batch: &Batch) -> Vec<Change> {
        let change = |op: &Op| match op {
            Op::Put { table, key, .. } | Op::Delete { table, key } if *table == self.table => {
                Some(Change::Key(key.clone()))
            }
            Op::DeleteRange { table, from, to } if *table == self.table => {
                Some(Change::Range(from.clone(), to.clone()))
            }
            _ => None,
        };
        batch.iter().filter_map(change).collect()
    }
}

impl Layer for WriteHook {
    fn below(&self) -> &dyn Read {
        &*self.store
    }
}

impl Store for WriteHook {
    fn write(&self, batch: Batch) -> Result<(), StoreError> {
        let changes = self.changes(&batch);
        self.store.write(batch)?;
        if !changes.is_empty() {
            (self.on_write)(&changes);
        }
        Ok(())
    }

    fn sync(&self) -> Result<(), StoreError> {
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

#[cfg(test)]
mod tests;
