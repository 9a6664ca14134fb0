//! Finds the members who have read an entry, or have not.

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::{MemberAuthority, MemberStatus, Row, row};
use folkmoot_wire::row::{RowKey, RowKind};

use super::{ROLES, read_counts};
use crate::{Direction, Place, Read, StoreError, Table, keys, value};

/// Which members to find.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ReadersOf {
    pub seq: u64,
    /// Whether to find the members who may see the entry and have not read it, instead of those who
    /// have.
    pub unread: bool,
    /// Whether reading with read receipts turned off counts as not having read.
    pub as_shown: bool,
}

impl ReadersOf {
    /// Whether a member whose read cursor is at the seq `cursor` is one of those to find.
    fn has(&self, authority: &MemberAuthority, cursor: u64) -> bool {
        // A cursor that the join put at the head does not count as reading.
        let read = cursor >= self.seq && authority.cursor_base < self.seq;
        let may_see = authority.visible_from <= self.seq;
        may_see && read != self.unread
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

/// Checks up to `limit` members after the user `after`. Returns the matching rows, and the cursor
/// for the next page (empty after the last page). The cursor is a member's id, and never that of a
/// user who has left or is banned, because all members can read it.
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
    loop {
        let page = keyspace.scan(Table::Rows, &from, &to, limit, Direction::Forward)?;
        let (mut rows, mut last_user, mut last_member) = (Vec::new(), None, None);
        let full = page.len() == limit;
        for (key, stored) in page {
            let Ok((_, RowKey::Member(user))) = keys::rows::parse(&key) else {
                continue;
            };
            last_user = Some(user);
            let row: Row = value::decode_value(stored)?;
            let Some(row::Value::Member(member)) = &row.value else {
                continue;
            };
            let authority = member.authority.unwrap_or_default();
            if authority.status() != MemberStatus::Member {
                continue;
            }
            last_member = Some(user);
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
            if wanted.has(&authority, cursor) {
                rows.push(row);
            }
        }
        let Some(last_user) = last_user.filter(|_| full) else {
            return Ok((rows, Bytes::new()));
        };
        if let Some(member) = last_member {
            return Ok((rows, member.to_bytes()));
        }
        let Some(member) = member_after(read, place, &last_user)? else {
            return Ok((rows, Bytes::new()));
        };
        from = keys::rows::key(group, &RowKey::Member(member));
    }
}

/// The first member after a user. The index skips any number of former members at once.
fn member_after(
    read: &dyn Read,
    place: &Place,
    user: &UserId,
) -> Result<Option<UserId>, StoreError> {
    let (at, mut firsts) = (place.key(), Vec::new());
    for role in 0..ROLES as u8 {
        let from = keys::successor(&keys::index::by_role(&at, role, user));
        let (_, to) = keys::index::role_range(&at, role);
        let found = read.scan(Table::Index, &from, &to, 1, Direction::Forward)?;
        firsts.extend(found.first().and_then(|(key, _)| keys::index::user_of(key)));
    }
    Ok(firsts.into_iter().min())
}
