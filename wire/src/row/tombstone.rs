//! Tombstones: rows that only say that a member left, a group is no longer listed, or an applicant
//! has an answer. They can be collected once all nodes with a replica of the group know them.

use folkmoot_crdt::hlc::Hlc;

use super::kinds::RowKind;
use crate::limits;
use crate::proto::row::Value;
use crate::proto::{MemberStatus, Role, Row, Tombstone};

/// Whether rows of this kind can be a [`tombstone`]. Rows of all other kinds are never collected as
/// one.
#[must_use]
pub fn may_be_tombstone(kind: RowKind) -> bool {
    matches!(kind, RowKind::Member | RowKind::Listed | RowKind::Applicant)
}

/// The version of a row, which orders the rows of one key; higher is newer. Usually it is the seq
/// of the entry that wrote the row, and the number of the entry-less change after that entry. Some
/// kinds have only a position or a timestamp, and all others `(0, 0)`.
fn age(row: &Row) -> (u64, u64) {
    match &row.value {
        Some(Value::Member(member)) => {
            let authority = member.authority.unwrap_or_default();
            (authority.seq, authority.quiet)
        }
        Some(Value::Cursor(cursor)) => (cursor.seq, 0),
        Some(Value::Delivered(delivered)) => (delivered.seq, 0),
        Some(Value::Listed(listed)) => (listed.source_seq, listed.source_quiet),
        Some(Value::Pair(pair)) => (pair.source_seq, pair.source_quiet),
        Some(Value::Applicant(applicant)) => (applicant.seq, applicant.quiet),
        Some(Value::Followed(followed)) => (followed.changed, 0),
        Some(Value::StalePart(stale)) => (stale.changed, 0),
        _ => (0, 0),
    }
}

/// The tombstone of a row that was collected.
#[must_use]
pub fn tombstone_of(row: &Row) -> Tombstone {
    let (seq, quiet) = age(row);
    Tombstone {
        key: row.key.clone(),
        seq,
        quiet,
    }
}

/// Returns the tombstone of a row, if the row can be collected once the group's log has reached the
/// timestamp `log`.
///
/// Returns `None` if the row still has information: a ban, even a lifted one that ended a
/// membership; a removal by the team or by the group's deletion; a read-only role; a mute that has
/// not ended at `log`; a recent message in slow mode; or settings with a timestamp after `log`,
/// which could override those of a member who returns.
#[must_use]
pub fn tombstone(row: &Row, log: Hlc) -> Option<Tombstone> {
    let gone = match row.value.as_ref()? {
        Value::Member(member) => {
            let authority = member.authority.unwrap_or_default();
            let own = member.self_.as_ref().map_or(0, |own| own.hlc);
            authority.status() == MemberStatus::Left
                && !authority.banned_as_member
                && !authority.removed_by_team
                && !authority.left_by_deletion
                && authority.role() != Role::ReadOnly
                && authority.muted_until_ms <= log.millis()
                && !spoke_lately(authority.posted_ms, log)
                && Hlc::from_u64(own) <= log
        }
        Value::Listed(listed) => !listed.listed,
        Value::Applicant(applicant) => !applicant.waits,
        _ => false,
    };
    gone.then(|| tombstone_of(row))
}

/// Whether a message sent at `posted_ms` is so recent at `log` that slow mode could still delay the
/// member's next one.
fn spoke_lately(posted_ms: u64, log: Hlc) -> bool {
    let most = limits::SLOW_MAX.as_millis() as u64;
    posted_ms > 0 && posted_ms.saturating_add(most) > log.millis()
}

/// Whether [`tombstone`] accepts this row, now or once the group's log has reached a later time.
#[must_use]
pub fn is_tombstone(row: &Row) -> bool {
    tombstone(row, Hlc::from_u64(u64::MAX)).is_some()
}

/// Whether `tombstone` covers this row: it has the same key, and the same or a newer version.
#[must_use]
pub fn is_collected(tombstone: &Tombstone, row: &Row) -> bool {
    tombstone.key == row.key && age(row) <= (tombstone.seq, tombstone.quiet)
}
