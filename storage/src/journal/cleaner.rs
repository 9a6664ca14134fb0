//! Frees the space of dead values, which were replaced or deleted. Only the oldest file can be
//! freed, because the deletions in a newer one may hide values in older files. Its live values are
//! first written again at the end of the journal.

use std::sync::Arc;
use std::thread;

use super::Shared;
use super::index::Located;
use crate::{Batch, StoreError, Table};

/// Maximum number of keys that the cleaner scans at a time, while its lock on the index blocks
/// writers.
const KEYS: usize = 4_096;
/// The cleaner syncs after it has copied this many bytes, so that no commit has to sync more.
const COPY_BYTES: usize = 1024 * 1024;

impl Shared {
    /// Frees files whenever the thread is woken, until the journal closes or fails.
    pub(super) fn run_cleaner(&self) {
        while self.free_due_files().is_ok() {
            thread::park();
        }
    }

    pub(super) fn is_cleaning_due(&self) -> bool {
        self.index.read().is_oldest_due(2 * self.file_bytes)
    }

    pub(super) fn free_due_files(&self) -> Result<(), StoreError> {
        let _cleaning = self.cleaning.lock();
        self.check()?;
        while self.is_cleaning_due() {
            self.free_oldest_file()?;
        }
        Ok(())
    }

    /// Replaces all files with new ones that contain only live values.
    pub(super) fn free_all_files(&self) -> Result<(), StoreError> {
        let _cleaning = self.cleaning.lock();
        let newest = self.with_writer(|writer| {
            self.begin_file(writer)?;
            Ok(writer.file.start)
        })?;
        let second_file = || self.index.read().second_file();
        while second_file().is_some_and(|second| second <= newest) {
            self.free_oldest_file()?;
        }
        Ok(())
    }

    fn free_oldest_file(&self) -> Result<(), StoreError> {
        for table in Table::ALL {
            self.copy_from_oldest_file(table)?;
        }
        let Some(first) = self.index.read().second_file() else {
            return Ok(());
        };
        self.with_writer(|writer| {
            writer.first = first;
            self.append(writer, &Batch::new())
        })?;
        // The sync also makes durable the writes that replaced or deleted the file's other values.
        self.sync()?;
        let oldest = Arc::make_mut(&mut self.index.write()).remove_oldest();
        let oldest = oldest.ok_or_else(|| StoreError::Failed {
            cause: "the oldest file of the journal kept live values".into(),
        });
        let deleted = oldest.and_then(|oldest| oldest.delete(&self.folder));
        deleted.map_err(|error| self.health.fail(error))
    }

    fn copy_from_oldest_file(&self, table: Table) -> Result<(), StoreError> {
        let (mut values, mut bytes) = (Vec::new(), 0);
        let mut next = Some(Box::default());
        while let Some(from) = next {
            let found;
            (found, next) = self.index.read().in_oldest_file(table, &from, KEYS);
            for value in found {
                bytes += value.key.len() + value.length();
                values.push(value);
                if bytes >= COPY_BYTES {
                    self.copy(table, &std::mem::take(&mut values))?;
                    bytes = 0;
                }
            }
        }
        self.copy(table, &values)
    }

    /// Writes again, at the end of the journal, those of `values` that are still current, and
    /// syncs.
    fn copy(&self, table: Table, values: &[Located]) -> Result<(), StoreError> {
        if values.is_empty() {
            return Ok(());
        }
        let contents: Result<Vec<_>, _> = values.iter().map(Located::read).collect();
        let contents = contents.map_err(|error| self.health.fail(error))?;
        self.with_writer(|writer| {
            let mut batch = Batch::new();
            let index = self.index.read();
            for (value, content) in values.iter().zip(contents) {
                // A write may have replaced or deleted the value meanwhile.
                if index.is_current(table, value) {
                    batch.put(table, value.key.clone(), content);
                }
            }
            drop(index);
            self.append(writer, &batch)
        })?;
        self.sync()
    }
}
