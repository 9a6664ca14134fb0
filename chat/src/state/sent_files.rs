//! Records which files the entries of the last days have referred to. The notification to a file's
//! owner can be lost, and a recalled or cut entry refers to nothing. Without these rows, its file
//! would look like an unsent one, which members may read and send for a day.

use folkmoot_wire::entry::files;
use folkmoot_wire::limits::reports::EVIDENCE_FILES;
use folkmoot_wire::proto::{EntryHeader, SentFileValue};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{ObjectId, version};

use super::group::Group;
use crate::answer::ApplyError;

/// Maximum number of old rows that one entry deletes. It exceeds the number that an entry can add.
const OLD_ROWS: usize = 2 * EVIDENCE_FILES;

impl Group<'_> {
    /// The files that get a row when an entry with this header and body is committed.
    pub(super) fn files_to_note(&self, header: &EntryHeader, body: &[u8]) -> Vec<ObjectId> {
        // Before version 16, sent files get no rows. From then on, they do.
        if !self.supports(version::APPLY_16) {
            return Vec::new();
        }
        let mut named = files::named_by(header, body);
        // No valid entry has more.
        named.truncate(EVIDENCE_FILES);
        named
    }

    /// Notes that the entry `seq` names these files.
    pub(super) fn note_sent(&mut self, seq: u64, named: Vec<ObjectId>) -> Result<(), ApplyError> {
        if named.is_empty() {
            return Ok(());
        }
        // Use the proposal's time, because the time of an imported entry is long past.
        let now_ms = self.proposed().millis();
        // Delete nothing during a move, because the new home may already have the rows.
        if !self.is_leaving()? {
            let needed = files::oldest_needed_day(now_ms);
            for key in self.row_keys(&[RowKind::SentFile as u8], OLD_ROWS)? {
                if matches!(key, RowKey::SentFile(day, _) if day < needed) {
                    self.delete(key)?;
                }
            }
        }
        for file in named {
            let key = RowKey::SentFile(files::day_of(now_ms), file);
            self.put(key, SentFileValue { seq })?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
