//! The store of a device with keys.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_client::{KeyStore, LocalStore, Record, Saved, StoreError};
use folkmoot_wire::GroupId;
use parking_lot::Mutex;
use tokio::time::sleep;

use crate::sim::local::Local;

/// Passes before and after each write of keys, so that a crash can come at both moments.
const HALF_A_WRITE: Duration = Duration::from_millis(10);

/// What the SDK has written, by name.
pub type StoredKeys = BTreeMap<String, Bytes>;

/// The name of the own keys.
pub const DEVICE: &str = "device";

/// The name of a conversation's MLS state.
pub fn state_of(group: GroupId) -> String {
    format!("{group}/state")
}

/// The name of a group key.
pub fn key_of(group: GroupId, number: u64) -> String {
    format!("{group}/key/{number}")
}

/// Clones share the same store.
#[derive(Clone, Default)]
pub struct Store {
    pub local: Local,
    pub keys: Arc<Mutex<StoredKeys>>,
}

impl Store {
    /// As [`Local::crash`].
    pub fn crash(&self, keep: usize) -> Self {
        Self {
            local: self.local.crash(keep),
            keys: Arc::new(Mutex::new(self.copy_of_keys())),
        }
    }

    pub fn copy_of_keys(&self) -> StoredKeys {
        self.keys.lock().clone()
    }
}

#[async_trait]
impl LocalStore for Store {
    async fn load(&mut self) -> Result<Saved, StoreError> {
        self.local.load().await
    }

    async fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        self.local.append(records).await
    }

    fn keys(&self) -> Option<Arc<dyn KeyStore>> {
        Some(Arc::new(self.clone()))
    }
}

#[async_trait]
impl KeyStore for Store {
    async fn load(&self) -> Result<StoredKeys, StoreError> {
        Ok(self.copy_of_keys())
    }

    async fn write(&self, changes: Vec<(String, Option<Bytes>)>) -> Result<(), StoreError> {
        sleep(HALF_A_WRITE).await;
        for (name, value) in changes {
            match value {
                Some(value) => self.keys.lock().insert(name, value),
                None => self.keys.lock().remove(&name),
            };
        }
        sleep(HALF_A_WRITE).await;
        Ok(())
    }
}
