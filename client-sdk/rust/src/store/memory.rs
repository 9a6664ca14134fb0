//! A store in memory, for tests and for clients that need no durable state.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;

use super::{KeyStore, LocalStore, Record, Saved, StoreError};
use crate::mutex::Mutex;

/// Keeps records in memory. Clones share their records, so that a test can
/// restart a client with the same store.
#[derive(Debug, Clone, Default)]
pub struct MemoryStore {
    saved: Arc<Mutex<Saved>>,
    keys: Arc<MemoryKeys>,
}

impl MemoryStore {
    /// The current state.
    #[must_use]
    pub fn saved(&self) -> Saved {
        self.saved.lock().clone()
    }
}

#[async_trait]
impl LocalStore for MemoryStore {
    async fn load(&mut self) -> Result<Saved, StoreError> {
        Ok(self.saved())
    }

    async fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        let mut saved = self.saved.lock();
        records.into_iter().for_each(|record| saved.apply(record));
        Ok(())
    }

    fn keys(&self) -> Option<Arc<dyn KeyStore>> {
        Some(self.keys.clone())
    }
}

#[derive(Default)]
struct MemoryKeys(Mutex<BTreeMap<String, Bytes>>);

impl fmt::Debug for MemoryKeys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("MemoryKeys").finish_non_exhaustive()
    }
}

#[async_trait]
impl KeyStore for MemoryKeys {
    async fn load(&self) -> Result<BTreeMap<String, Bytes>, StoreError> {
        Ok(self.0.lock().clone())
    }

    async fn write(&self, changes: Vec<(String, Option<Bytes>)>) -> Result<(), StoreError> {
        let mut values = self.0.lock();
        for (name, value) in changes {
            match value {
                Some(value) => values.insert(name, value),
                None => values.remove(&name),
            };
        }
        Ok(())
    }
}
