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
        let sql = "SELECT name, value FROM state WHERE name LIKE ?1 || '%'";
        let mut select = self.db.prepare(sql)?;
        let rows = select.query_map([KEYS], |row| Ok((row.get(0)?, row.get(1)?)))?;
        let mut values = BTreeMap::new();
        for row in rows {
            let (name, sealed): (String, Vec<u8>) = row?;
            let value = self.seal.open(name.as_bytes(), sealed).map(Bytes::from);
            values.extend(name.strip_prefix(KEYS).map(str::to_owned).zip(value));
        }
        Ok(values)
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
                let name = format!("{KEYS}{name}");
                let Some(value) = value else {
                    write.execute("DELETE FROM state WHERE name = ?1", [name])?;
                    continue;
                };
                let sealed = self.seal.seal(name.as_bytes(), value.to_vec());
                self.set(&name, &sealed.ok_or(rusqlite::Error::InvalidQuery)?)?;
            }
            write.commit()
        };
        write().map_err(|error| self.failed("keep keys in it", &error))
    }
}
