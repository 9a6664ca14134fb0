//! Deletes messages when they expire, even while offline. This relies on the clock of the device:
//! if the clock is ahead, messages are deleted early, and the client only has to fetch them again.

use std::time::{Duration, SystemTime};

use folkmoot_wire::GroupId;
use folkmoot_wire::proto::GroupSummary;
use rusqlite::{OptionalExtension, params};
use tracing::warn;

use super::database::Database;
use crate::entry::Entry;

/// Maximum sleep before the next expiry, because the clock can jump. Also the delay before a retry
/// after an error.
const WAIT_MAX_MS: u64 = 60_000;

fn now_ms() -> u64 {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH);
    now.map_or(0, |now| now.as_millis() as u64)
}

impl Database {
    /// How long the thread of the store may sleep. `None`: until the next job.
    pub(super) fn until_next_expiry(&self) -> Option<Duration> {
        let at_ms = self.next_expiry_ms.get().filter(|_| !self.is_paused)?;
        let left_ms = at_ms.saturating_sub(now_ms()).min(WAIT_MAX_MS);
        Some(Duration::from_millis(left_ms))
    }

    /// Schedules the next check for expired messages for `at_ms`, unless an earlier one is due.
    fn schedule_check(&self, at_ms: u64) {
        let next = self.next_expiry_ms.get().map_or(at_ms, |ms| ms.min(at_ms));
        self.next_expiry_ms.set(Some(next));
    }

    /// Schedules the expiry of a new entry, by its own timer and by its group's retention period.
    pub(super) fn schedule_expiry(&self, entry: &Entry) -> rusqlite::Result<()> {
        if let Some(at_ms) = entry.disappears_at_ms() {
            let insert = "INSERT OR IGNORE INTO timers (at, group_id, seq) VALUES (?1, ?2, ?3)";
            let (group, seq) = (&entry.group.as_bytes()[..], entry.seq().cast_signed());
            self.db
                .execute(insert, params![at_ms.cast_signed(), group, seq])?;
            self.schedule_check(at_ms);
        }
        if let Some(keep_ms) = self.period(&entry.group)? {
            self.schedule_check(entry.hlc().millis().saturating_add(keep_ms));
        }
        Ok(())
    }

    /// Schedules the expiry of each group's last message in the list of groups.
    pub(super) fn schedule_preview_expiry(&self, groups: &[GroupSummary]) {
        let lasts = groups.iter().filter_map(|summary| summary.last.as_ref());
        for last in lasts.filter(|last| last.erase_at_ms > 1) {
            self.schedule_check(last.erase_at_ms);
        }
    }

    /// The group's retention period in milliseconds, or `None` if it has none.
    fn period(&self, group: &GroupId) -> rusqlite::Result<Option<u64>> {
        let mut select =
            (self.db).prepare_cached("SELECT keep FROM periods WHERE group_id = ?1")?;
        let keep = select.query_row([&group.as_bytes()[..]], |row| row.get::<_, i64>(0));
        Ok(keep.optional()?.map(i64::cast_unsigned))
    }

    /// Deletes a group's entries up to the seq `floor`, and stores `keep_ms` as its retention
    /// period.
    pub(super) fn set_retention(
        &self,
        group: &GroupId,
        floor: u64,
        keep_ms: u64,
    ) -> rusqlite::Result<()> {
        let id = &group.as_bytes()[..];
        if self.period(group)?.unwrap_or(0) != keep_ms {
            self.db
                .execute("DELETE FROM periods WHERE group_id = ?1", [id])?;
            let insert = "INSERT INTO periods (group_id, keep) SELECT ?1, ?2 WHERE ?2 > 0";
            self.db
                .execute(insert, params![id, keep_ms.cast_signed()])?;
            self.schedule_check(0);
        }
        if floor > 0 && self.delete_up_to(id, floor.cast_signed())? {
            self.truncate_wal()?;
        }
        Ok(())
    }

    /// Deletes the entries of a group that are at or before `seq`. Returns whether there were any.
    fn delete_up_to(&self, group: &[u8], seq: i64) -> rusqlite::Result<bool> {
        let old = "FROM entries WHERE group_id = ?1 AND seq <= ?2";
        let delete = self.db.unchecked_transaction()?;
        let words = format!("DELETE FROM words WHERE rowid IN (SELECT id {old})");
        delete.execute(&words, params![group, seq])?;
        let deleted = delete.execute(&format!("DELETE {old}"), params![group, seq])?;
        delete.commit()?;
        Ok(deleted > 0)
    }

    /// Truncates SQLite's write-ahead log, which still has the pages with the deleted texts.
    fn truncate_wal(&self) -> rusqlite::Result<()> {
        self.db.execute_batch("PRAGMA wal_checkpoint(TRUNCATE)")
    }

    /// Deletes what has expired by now, if anything has.
    pub(super) fn delete_expired(&mut self) {
        let now_ms = now_ms();
        if self.next_expiry_ms.get().is_none_or(|ms| ms > now_ms) {
            return;
        }
        self.next_expiry_ms.set(None);
        if let Err(error) = self.delete_expired_at(now_ms) {
            warn!(%error, "the local store cannot delete expired messages");
            self.next_expiry_ms.set(Some(now_ms + WAIT_MAX_MS));
        }
    }

    pub(super) fn delete_expired_at(&self, now_ms: u64) -> rusqlite::Result<()> {
        let now = now_ms.cast_signed();
        let deleted = [
            self.erase_timed_out(now)?,
            self.enforce_retention(now)?,
            self.clear_expired_previews(now_ms),
        ];
        match deleted.contains(&true) {
            true => self.truncate_wal(),
            false => Ok(()),
        }
    }

    /// Erases the texts of messages whose timers have run out, and returns whether any timer was
    /// due. The entries themselves stay, so that pages have no gaps.
    fn erase_timed_out(&self, now: i64) -> rusqlite::Result<bool> {
        let mut select = self
            .db
            .prepare("SELECT group_id, seq FROM timers WHERE at <= ?1")?;
        let due = select.query_map([now], |row| Ok((row.get(0)?, row.get(1)?)))?;
        let due: Vec<(Vec<u8>, i64)> = due.collect::<rusqlite::Result<_>>()?;
        for (group, seq) in &due {
            if let Ok(group) = GroupId::from_slice(group)
                && let Some(entry) = self.entry(&group, seq.cast_unsigned())?
                && entry.disappears_at_ms().is_some()
            {
                self.unindex(&group, entry.seq())?;
                self.erase(entry)?;
            }
        }
        if !due.is_empty() {
            self.db
                .execute("DELETE FROM timers WHERE at <= ?1", [now])?;
        }
        let next: Option<i64> =
            (self.db).query_row("SELECT min(at) FROM timers", [], |row| row.get(0))?;
        next.into_iter()
            .for_each(|at| self.schedule_check(at.cast_unsigned()));
        Ok(!due.is_empty())
    }

    /// Deletes the entries that are older than their group's retention period, and schedules the
    /// next expiry. Returns whether any entry was deleted.
    fn enforce_retention(&self, now: i64) -> rusqlite::Result<bool> {
        let mut select = self.db.prepare("SELECT group_id, keep FROM periods")?;
        let periods = select.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?;
        let periods: Vec<(Vec<u8>, i64)> = periods.collect::<rusqlite::Result<_>>()?;
        let mut has_deleted = false;
        for (group, keep) in periods {
            // `time` is the HLC, which never decreases, so the expired entries begin the log.
            let sql = "SELECT seq, time FROM entries WHERE group_id = ?1 AND time > ?2 ORDER BY seq LIMIT 1";
            let values = params![group, now.saturating_sub(keep)];
            let first_kept: Option<(i64, i64)> = (self.db)
                .query_row(sql, values, |row| Ok((row.get(0)?, row.get(1)?)))
                .optional()?;
            let floor = first_kept.map_or(i64::MAX, |(seq, _)| seq - 1);
            has_deleted |= self.delete_up_to(&group, floor)?;
            if let Some((_, time)) = first_kept {
                self.schedule_check(time.saturating_add(keep).cast_unsigned());
            }
        }
        Ok(has_deleted)
    }

    /// Clears the expired previews of last messages in the stored list of groups, and returns
    /// whether there were any. An `erase_at_ms` of 0 means never, and 1 means already cleared.
    fn clear_expired_previews(&self, now_ms: u64) -> bool {
        let (mut groups, mut has_ended) = (self.groups(), false);
        for last in groups
            .iter_mut()
            .filter_map(|summary| summary.last.as_mut())
        {
            if (2..=now_ms).contains(&last.erase_at_ms) {
                (last.text, last.erase_at_ms, has_ended) = (String::new(), 1, true);
            }
        }
        self.schedule_preview_expiry(&groups);
        if has_ended {
            self.keep_groups(groups);
        }
        has_ended
    }
}
