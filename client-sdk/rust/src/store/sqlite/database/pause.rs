//! Closes the file for a pause, and opens it again.

use rusqlite::Connection;

use super::{Database, Refused};
use crate::store::StoreError;

impl Database {
    /// Closes the file if the store is paused. An in-memory database stays open: it holds no lock,
    /// and would lose its content.
    pub(in super::super) fn close_if_paused(&mut self) -> rusqlite::Result<()> {
        if self.is_paused && !self.is_closed && self.db.path() != Some("") {
            self.db = Connection::open_in_memory()?;
            self.is_closed = true;
        }
        Ok(())
    }

    /// Opens the file if a pause has closed it. After an error, reads and writes
    /// fail as on a broken disk, and the next call tries again.
    pub(in super::super) fn reopen(&mut self) -> Result<(), StoreError> {
        if !self.is_closed {
            return Ok(());
        }
        let opened = Self::open_file(&self.settings, &self.settings.path);
        let opened = opened.map_err(|refused| match refused {
            Refused::Damaged(error) => self.failed("open it", &error),
            Refused::Unusable(error) | Refused::Final(error) => error,
        })?;
        self.db = opened.db;
        self.has_old_index = opened.has_old_index;
        self.is_closed = false;
        // The system may have deleted the file meanwhile.
        self.behind |= opened.saved.device != self.saved.device;
        match self.behind {
            true => self.write(Vec::new()),
            false => Ok(()),
        }
    }
}
