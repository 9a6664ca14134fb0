//! The keys of encrypted conversations, in the table `state`.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::Database;
use crate::store::StoreError;

/// The start of their names.
const KEYS: &str = "keys ";

impl Database {
    /// Leaves damaged values out: the client replaces them.
    pub(in super::super) fn keys(&self) -> rusqlite::Result<BTreeMap<String, Bytes>> {
        self.sealed_values(KEYS)
    }

    /// Unlike the outbox, keys never live in memory alone: others would encrypt for a device that
    /// ends with the process.
    pub(in super::super) fn write_keys(
        &self,
        changes: Vec<(String, Option<Bytes>)>,
    ) -> Result<(), StoreError> {
        if self.db.path() == Some("") {
            return Err(StoreError::Io {
                path: self.settings.path.display().to_string(),
                what: "keep keys in it",
                reason: "the file cannot be opened".into(),
            });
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
