//! Holds back the changed rows that are not worth a frame of their own to every session: the counts
//! in the group's row, the first cursor of a member who joined without an entry, and in large
//! groups the reactions and the notes. The sessions get their latest versions once a second, and a
//! crowd gets the counts less often.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::limits::SMALL_GROUP;
use folkmoot_wire::limits::room::CROWD_COUNT_PAUSE;
use folkmoot_wire::proto::{GroupPush, GroupValue, MemberAuthority, MemberStatus, Row, row};
use folkmoot_wire::row::RowKey;
use tokio::time::Instant;

/// Limits how often a crowd (more than [`SMALL_GROUP`] active sessions) gets a changed count.
#[derive(Default)]
pub(super) struct CountPace {
    pushed: Option<Instant>,
}

impl CountPace {
    /// Whether a group with this many active sessions may get the count now.
    pub(super) fn allows(&self, sessions: usize, now: Instant) -> bool {
        let is_over = |pushed: Instant| now >= pushed + CROWD_COUNT_PAUSE;
        sessions <= SMALL_GROUP as usize || self.pushed.is_none_or(is_over)
    }

    pub(super) fn note_push(&mut self, now: Instant) {
        self.pushed = Some(now);
    }
}

/// The delayed rows of one group.
#[derive(Default)]
pub(super) struct Delayed {
    rows: BTreeMap<Bytes, Row>,
    /// The group's row as the sessions know it, without its counts and version.
    settings: Option<Box<GroupValue>>,
    pace: CountPace,
    /// Whether the group's row has had to wait for `pace`. It then leaves with the next entries,
    /// which cause a write to every session anyway.
    is_overdue: bool,
}

impl Delayed {
    pub(super) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// Notes the group's row as the sessions know it. Returns whether its settings have changed.
    pub(super) fn note_settings(&mut self, value: &GroupValue) -> bool {
        let settings = GroupValue {
            seq: 0,
            quiet: 0,
            member_count: 0,
            applicants: 0,
            ..value.clone()
        };
        let has_changed = self.settings.as_deref() != Some(&settings);
        if has_changed {
            self.settings = Some(Box::new(settings));
        }
        has_changed
    }

    /// Forgets the known settings, so that the next version of the group's row is sent at once.
    pub(super) fn forget_settings(&mut self) {
        self.settings = None;
    }

    /// Delays some rows of a push, and returns the rows to send now. `small` says whether the group
    /// is small.
    pub(super) fn filter(&mut self, push: &GroupPush, small: bool, now: Instant) -> Vec<Row> {
        for tombstone in &push.gone {
            self.rows.remove(&tombstone.key);
        }
        // For each new member of a small group, the key of the cursor and its first position.
        let members = push.rows.iter().filter(|_| small);
        let first_cursors: BTreeMap<Bytes, u64> = members.filter_map(first_cursor).collect();
        let mut pushed = Vec::new();
        for row in &push.rows {
            let waits = match &row.value {
                Some(row::Value::Group(value)) => {
                    self.rows.remove(&row.key);
                    !self.note_settings(value) && value.quiet > 0
                }
                Some(row::Value::Cursor(cursor)) => {
                    cursor.hidden == 0 && first_cursors.get(&row.key) == Some(&cursor.seq)
                }
                Some(row::Value::Reactions(_) | row::Value::Note(_)) => !small,
                _ => false,
            };
            // An older version must not follow this one.
            if waits || self.rows.contains_key(&row.key) {
                self.rows.insert(row.key.clone(), row.clone());
            }
            if !waits {
                pushed.push(row.clone());
            }
        }
        if !push.entries.is_empty() && self.is_overdue {
            pushed.extend(self.take_group_row(now));
        }
        pushed
    }

    /// Takes the delayed rows that are due, in a group with this many active sessions. The caller
    /// runs it once a second.
    pub(super) fn take_due(&mut self, sessions: usize, now: Instant) -> Vec<Row> {
        let is_group = |one: &Row| matches!(one.value, Some(row::Value::Group(_)));
        if self.rows.values().all(is_group) && !self.pace.allows(sessions, now) {
            self.is_overdue = !self.rows.is_empty();
            return Vec::new();
        }
        let group_row = self.take_group_row(now);
        let others = std::mem::take(&mut self.rows).into_values();
        group_row.into_iter().chain(others).collect()
    }

    fn take_group_row(&mut self, now: Instant) -> Option<Row> {
        self.is_overdue = false;
        let row = self.rows.remove(&RowKey::Group.to_bytes())?;
        self.pace.note_push(now);
        Some(row)
    }
}

/// The role and status (`MemberAuthority`) of a member who joined without an entry in the log.
/// `None` for any other row.
pub(super) fn quiet_member(row: &Row) -> Option<MemberAuthority> {
    let Some(row::Value::Member(member)) = &row.value else {
        return None;
    };
    let authority = member.authority?;
    (authority.quiet > 0 && authority.status() == MemberStatus::Member).then_some(authority)
}

/// For a member who joined without an entry: the key of their cursor row, and the seq at which the
/// cursor starts.
fn first_cursor(member: &Row) -> Option<(Bytes, u64)> {
    let authority = quiet_member(member)?;
    let Ok(RowKey::Member(user)) = RowKey::from_slice(&member.key) else {
        return None;
    };
    Some((RowKey::Cursor(user).to_bytes(), authority.cursor_base))
}
