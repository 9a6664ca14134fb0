//! Finds stored messages that may have been recalled by an entry that is missing from the stored
//! log.

use folkmoot_wire::GroupId;
use prost::Message;
use rusqlite::params;

use super::database::Database;
use crate::entry::Entry;

/// The progress of checking a group's stored messages for missed recalls. It survives a restart.
#[derive(Clone, PartialEq, Message)]
struct Progress {
    /// The log has been scanned for gaps up to this seq.
    #[prost(int64, tag = "1")]
    scanned_to: i64,
    /// The messages up to this seq still need the check.
    #[prost(int64, tag = "2")]
    unchecked_to: i64,
}

/// The name under which a group's [`Progress`] is stored.
fn name(group: &GroupId) -> String {
    format!("gaps {group}")
}

impl Database {
    fn progress(&self, group: &GroupId) -> Progress {
        let value = self.value(&name(group)).unwrap_or_default();
        Progress::decode(&value[..]).unwrap_or_default()
    }

    pub(super) fn forget_gaps(&self, group: &GroupId) -> rusqlite::Result<()> {
        self.set_sealed(&name(group), None)
    }

    /// Returns the seqs, newest first, of up to `limit` messages that precede a gap and still need
    /// the check for recalls. See [`Archive::unchecked`](crate::Archive::unchecked).
    pub(super) fn unchecked(&self, group: &GroupId, limit: usize) -> rusqlite::Result<Vec<u64>> {
        let (id, before) = (&group.as_bytes()[..], self.progress(group));
        let mut progress = before.clone();
        // Finds the last entry, and the entry just before the newest gap.
        let sql = "SELECT seq FROM entries AS one WHERE group_id = ?1 AND seq >= ?2
            AND NOT EXISTS (SELECT 1 FROM entries WHERE group_id = ?1 AND seq = one.seq + 1)
            ORDER BY seq DESC LIMIT 2";
        let ends = self.seqs(sql, params![id, progress.scanned_to])?;
        progress.scanned_to = ends.first().copied().unwrap_or(progress.scanned_to);
        progress.unchecked_to = ends.get(1).copied().unwrap_or(progress.unchecked_to);
        // Include the targets of edits: an edit holds the whole text, even if its message is older
        // than all stored entries.
        let sql = "SELECT seq FROM entries WHERE group_id = ?1 AND seq <= ?2 AND target = 0
            UNION SELECT target FROM entries WHERE group_id = ?1 AND target <= ?2 AND target > 0
            ORDER BY 1 DESC LIMIT ?3";
        let limit = i64::try_from(limit).unwrap_or(i64::MAX);
        let seqs = self.seqs(sql, params![id, progress.unchecked_to, limit])?;
        progress.unchecked_to = seqs.first().copied().unwrap_or(0);
        if progress != before {
            self.set(&name(group), &progress.encode_to_vec())?;
        }
        Ok(seqs.into_iter().map(i64::cast_unsigned).collect())
    }

    fn seqs(&self, sql: &str, values: impl rusqlite::Params) -> rusqlite::Result<Vec<i64>> {
        let mut select = self.db.prepare_cached(sql)?;
        select.query_map(values, |row| row.get(0))?.collect()
    }

    /// Deletes the texts of the `recalled` messages, and records that `seqs` have been checked. See
    /// [`Archive::checked`](crate::Archive::checked).
    pub(super) fn checked(
        &self,
        group: &GroupId,
        seqs: &[u64],
        recalled: &[Entry],
    ) -> rusqlite::Result<()> {
        let write = self.db.unchecked_transaction()?;
        for entry in recalled {
            self.delete_text(entry)?;
        }
        let mut progress = self.progress(group);
        // Advance only if no newer gap has restarted the check meanwhile.
        if let (Some(newest), Some(oldest)) = (seqs.first(), seqs.last())
            && newest.cast_signed() == progress.unchecked_to
        {
            progress.unchecked_to = oldest.cast_signed() - 1;
            self.set(&name(group), &progress.encode_to_vec())?;
        }
        write.commit()
    }
}
