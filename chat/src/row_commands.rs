//! Commands that change rows and make no entry: read cursors and members' own
//! settings. They arrive in batches, and one invalid change does not stop the
//! others.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{CursorBatch, CursorValue, MemberSelf, Row, SelfRows, row};
use folkmoot_wire::row::{self as row_key, RowKey};
use folkmoot_wire::{GroupId, UserId, limits, version};

use super::{Answer, ApplyError, ChatMachine, Step, done};

impl ChatMachine {
    /// Moves read cursors forward, never past the head. An invalid change is
    /// skipped: the edge that sent it saw an older head.
    pub(super) fn cursors(&mut self, group: GroupId, batch: &CursorBatch) -> Answer {
        let Some(head) = self.view.head(&group)? else {
            return done();
        };
        for change in batch.changes.iter().take(limits::BATCH_COMMANDS) {
            let Ok(user) = UserId::from_slice(&change.user) else {
                continue;
            };
            if change.seq == 0 || change.seq > head.seq {
                continue;
            }
            if self.member_state(&group, &user)?.is_member() {
                self.move_cursor(group, user, change.seq)?;
            }
        }
        done()
    }

    fn move_cursor(&mut self, group: GroupId, user: UserId, seq: u64) -> Result<(), ApplyError> {
        if seq <= self.read_to(&group, user)? {
            return Ok(());
        }
        let Some(entry) = self.view.entry(&group, seq)? else {
            return Ok(());
        };
        let header = entry.decode_header().map_err(|error| ApplyError::Corrupt {
            group,
            what: format!("entry {seq}: {error}"),
        })?;
        let cursor = CursorValue {
            seq,
            count: header.count,
            at_all: header.at_all,
        };
        self.put_cursor(group, user, cursor)
    }

    fn read_to(&mut self, group: &GroupId, user: UserId) -> Result<u64, ApplyError> {
        let row = self.view.row(group, RowKey::Cursor(user))?;
        Ok(match row.and_then(|row| row.value) {
            Some(row::Value::Cursor(cursor)) => cursor.seq,
            _ => 0,
        })
    }

    /// Stores a cursor that is not behind the current one.
    pub(super) fn put_cursor(
        &mut self,
        group: GroupId,
        user: UserId,
        cursor: CursorValue,
    ) -> Result<(), ApplyError> {
        let key = RowKey::Cursor(user);
        let row = Row {
            key: key.to_bytes(),
            value: Some(row::Value::Cursor(cursor)),
        };
        self.view.put_row(group, key, row, false)
    }

    /// Merges members' own settings. The last writer by `(hlc, node)` wins.
    pub(super) fn self_rows(&mut self, step: &Step, group: GroupId, rows: SelfRows) -> Answer {
        // No later change could replace a setting with a timestamp far in the
        // future.
        let latest = step.proposed.millis() + limits::HLC_DRIFT_MS;
        for change in rows.changes.into_iter().take(limits::BATCH_COMMANDS) {
            let (Ok(user), Some(own)) = (UserId::from_slice(&change.user), change.self_) else {
                continue;
            };
            let stamp = Hlc::from_u64(own.hlc).millis();
            if self.text_unit().length(&own.nick) <= limits::NICK_MAX && stamp <= latest {
                self.merge_self(group, user, own)?;
            }
        }
        done()
    }

    fn merge_self(
        &mut self,
        group: GroupId,
        user: UserId,
        mut own: MemberSelf,
    ) -> Result<(), ApplyError> {
        let Some(mut value) = self.member(&group, &user)? else {
            return Ok(());
        };
        let key = RowKey::Member(user);
        let held = Row {
            key: key.to_bytes(),
            value: Some(row::Value::Member(value.clone())),
        };
        // The log decides about nicks: a rename is an entry.
        own.nick = value.self_.take().unwrap_or_default().nick;
        if self.apply_version() < version::APPLY_CHAT {
            // Older replicas do not know this field.
            own.notify = 0;
        }
        value.self_ = Some(own);
        let written = Row {
            key: key.to_bytes(),
            value: Some(row::Value::Member(value)),
        };
        if let Ok(merged) = row_key::merge(&held, &written) {
            self.view.put_row(group, key, merged, false)?;
        }
        Ok(())
    }
}
