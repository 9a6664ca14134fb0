//! The keys of encrypted conversations, in the table `state`.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::Database;
use crate::store::StoreError;

/// The prefix of the keys' names in the table `state`.
const KEYS: &str = "keys ";

impl Database {
    /// Reads all keys by name. Skips damaged values, which the client then replaces.
    pub(in super::super) fn keys(&self) -> rusqlite::Result<BTreeMap<String, Bytes>> {
        self.sealed_values(KEYS)
    }

    /// Stores or deletes keys in one synced transaction. Unlike the outbox, keys are refused if the
    /// database is only in memory: others would encrypt for a device that is lost when the process
    /// ends.
    pub(in super::super) fn write_keys(
        &self,
        changes: Vec<(String, Option<Bytes>)>,
    ) -> Result<(), StoreError> {
        if self.db.path() == Some("") {
            let (path, reason) = (&self.settings.path, "the file cannot be opened");
            return Err(StoreError::io(path, "keep keys in it", reason));
        }
        let write = || -> rusqlite::Result<()> {
            self.sync_writes(true)?;
            let write = self.db.unchecked_transaction()?;
            for (name, value) in changes {
                self.set_sealed(&format!("{KEYS}{name}"), value.map(Vec::from))?;
            }
            write.commit()
        };
        write().map_err(|error| self.failed("keep keys in it", &error))
    }
}
