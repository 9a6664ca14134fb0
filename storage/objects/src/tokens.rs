//! The fencing tokens in a folder or bucket.
//!
//! A restored cluster has the same id as its original, and a higher token. When it goes live, it
//! creates the empty object `runs/owner/CLUSTER/TOKEN`. No token overwrites another, so the store
//! needs no conditional writes.

use futures_util::TryStreamExt;

use crate::{Listed, Objects, Result};

/// The tokens that the clusters with one id have written into one store.
#[derive(Debug)]
pub struct Tokens {
    store: Objects,
    folder: String,
}

impl Tokens {
    #[must_use]
    pub fn new(store: &Objects, cluster_id: &str) -> Self {
        Self {
            store: store.unfenced(),
            folder: format!("runs/owner/{cluster_id}"),
        }
    }

    /// The store that has these tokens, without a fence.
    #[must_use]
    pub fn store(&self) -> &Objects {
        &self.store
    }

    /// Reads the highest token; 0 if there is none.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn highest(&self) -> Result<u64> {
        let objects: Vec<Listed> = self.store.list(&self.folder).try_collect().await?;
        let token_of = |object: &Listed| object.name.rsplit('/').next()?.parse().ok();
        Ok(objects.iter().filter_map(token_of).max().unwrap_or(0))
    }

    /// Adds a token.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn add(&self, token: u64) -> Result<()> {
        let name = format!("{}/{token}", self.folder);
        self.store.put(&name, "").await
    }
}
