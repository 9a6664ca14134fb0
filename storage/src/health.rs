//! Stops a store on disk after its first failure.

use std::sync::OnceLock;

use crate::StoreError;

/// Contains the first failure of a write or a sync. After it the store neither reads nor
/// writes.
#[derive(Default)]
pub(crate) struct Health(OnceLock<String>);

impl Health {
    pub(crate) fn check(&self) -> Result<(), StoreError> {
        match self.0.get() {
            Some(cause) => Err(StoreError::Failed {
                cause: cause.clone(),
            }),
            None => Ok(()),
        }
    }

    /// Stops the store, logs `error` and returns it. Only the first failure is remembered.
    pub(crate) fn fail(&self, error: StoreError) -> StoreError {
        // Records the failure before logging it, because the log may be on the failed disk.
        self.0.get_or_init(|| error.to_string());
        tracing::error!(%error, "the store has failed: this node stops. Check the disk, then restart the node");
        error
    }
}
