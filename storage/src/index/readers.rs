//! Finds the members who have read an entry, or have not.

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::{MemberAuthority, MemberStatus, Row, row};
use folkmoot_wire::row::{RowKey, RowKind};

use super::read_counts;
use crate::{Direction, Place, Read, StoreError, Table, keys, value};

/// Which members to find.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReadersOf {
    pub seq: u64,
    /// Members who have not read the entry and may see it.
    pub unread: bool,
    /// What members read with receipts turned off counts as unread.
    pub as_shown: bool,
}

impl ReadersOf {
    fn has(&self, authority: &MemberAuthority, cursor: u64) -> bool {
        // A cursor that the join put at the head does not count as reading.
        let read = cursor >= self.seq && authority.cursor_base < self.seq;
        let may_see = authority.visible_from <= self.seq;
        authority.status() == MemberStatus::Member && may_see && read != self.unread
    }
}

/// The number of users who have read each of the entries: their cursor is at the entry or
/// after it, and was not put there by their join. What they read with receipts turned off does
/// not count.
///
/// # Errors
/// If the store fails.
pub fn readers(read: &dyn Read, place: &Place, seqs: &[u64]) -> Result<Vec<u64>, StoreError> {
    read_counts::readers(read, &place.key(), seqs)
}

/// Checks `limit` members after a user. Returns the matching rows, and the user after
/// whom the next page begins (empty after the last page).
///
/// # Errors
/// If the store fails.
pub fn find_readers(
    read: &dyn Read,
    place: &Place,
    wanted: ReadersOf,
    after: Option<UserId>,
    limit: usize,
) -> Result<(Vec<Row>, Bytes), StoreError> {
    let group = &place.group;
    let (mut from, to) = keys::rows::kind_range(group, RowKind::Member);
    if let Some(user) = after {
        from = keys::successor(&keys::rows::key(group, &RowKey::Member(user)));
    }
    let keyspace = place.keyspace(read);
    let page = keyspace.scan(Table::Rows, &from, &to, limit, Direction::Forward)?;
    let (mut rows, mut last) = (Vec::new(), None);
    let full = page.len() == limit;
    for (key, stored) in page {
        let Ok((_, RowKey::Member(user))) = keys::rows::parse(&key) else {
            continue;
        };
        last = Some(user);
        let row: Row = value::decode_value(stored)?;
        let Some(row::Value::Member(member)) = &row.value else {
            continue;
        };
        let cursor = keys::rows::key(group, &RowKey::Cursor(user));
        let cursor = match keyspace.get(Table::Rows, &cursor)? {
            Some(stored) => value::decode_value::<Row>(stored)?.value,
            None => None,
        };
        let cursor = match cursor {
            Some(row::Value::Cursor(cursor)) if wanted.as_shown => cursor.shown_seq(),
            Some(row::Value::Cursor(cursor)) => cursor.seq,
            _ => 0,
        };
        let authority = member.authority.unwrap_or_default();
        if wanted.has(&authority, cursor) {
            rows.push(row);
        }
    }
    let next = last.filter(|_| full).map(|user| user.to_bytes());
    Ok((rows, next.unwrap_or_default()))
}
