//! Where a device keeps the keys of encrypted conversations.

use std::collections::BTreeMap;

use async_trait::async_trait;
use bytes::Bytes;

use super::StoreError;

/// Keeps secret values under names. It belongs to one device: never copy it to another.
#[async_trait]
pub trait KeyStore: Send + Sync {
    /// All values. The client calls this once, after [`LocalStore::load`](super::LocalStore::load).
    ///
    /// # Errors
    /// When the values cannot be read.
    async fn load(&self) -> Result<BTreeMap<String, Bytes>, StoreError>;

    /// Writes the changes atomically: sets each value, or deletes it if it is `None`. The changes
    /// are on disk when this returns.
    ///
    /// # Errors
    /// When the write failed. The client then sends nothing that depends on it.
    async fn write(&self, changes: Vec<(String, Option<Bytes>)>) -> Result<(), StoreError>;
}
