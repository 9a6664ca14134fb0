//! Finds members with the index.

use bytes::Bytes;
use folkmoot_wire::limits;
use folkmoot_wire::proto::{Row, row};
use folkmoot_wire::row::RowKey;

use super::update::{Counts, read_member_counts};
use super::words::Words;
use super::{Entry, ROLES, is_ban};
use crate::{Direction, Place, Read, StoreError, Table, keys, value};

/// The first byte of a page cursor that continues the search for words within nicks. No key of the
/// index begins with it.
const IN_WORDS: u8 = u8::MAX;
/// Number of keys that the search for words reads at once.
const SCAN: usize = 500;

/// Which members to find, and in which order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Sorted {
    /// The members with a role, by user id.
    Role(u8),
    /// The members whose nick begins with this text, followed by those whose nick has, for each
    /// word of the text, a word that begins with it. Each of the two lists is sorted by nick.
    /// Ignores case and accents.
    Nick(String),
    /// The banned users by id, also those whose ban has expired. The page cursor is the row key of
    /// the last user, not a key of the index.
    Banned,
}

impl Sorted {
    fn range(&self, place: &[u8]) -> (Bytes, Bytes) {
        match self {
            Self::Role(role) => keys::index::role_range(place, *role),
            Self::Nick(prefix) => keys::index::nick_range(place, &keys::index::fold(prefix)),
            Self::Banned => keys::index::ban_range(place),
        }
    }

    /// Whether a member's row matches this filter. It can differ from the index if the disk has
    /// since corrupted a replica.
    fn has(&self, row: &Row) -> bool {
        match self {
            Self::Role(role) => Entry::of(row).is_some_and(|entry| entry.role == *role),
            Self::Nick(prefix) => Entry::of(row)
                .is_some_and(|entry| entry.nick.starts_with(&keys::index::fold(prefix))),
            Self::Banned => is_ban(row),
        }
    }
}

/// Returns a page of members' rows, and the cursor for the next page (empty after the last page).
/// `after` is the cursor from the previous page. A page of a search can be short or empty although
/// more follow: it looks at no more than [`limits::MEMBERS_SEARCHED`] nicks.
///
/// # Errors
/// If the store fails.
pub fn members(
    read: &dyn Read,
    place: &Place,
    sorted: &Sorted,
    after: &[u8],
    limit: usize,
) -> Result<(Vec<Row>, Bytes), StoreError> {
    let search = match sorted {
        Sorted::Nick(search) if !search.trim().is_empty() => search,
        Sorted::Banned => return bans(read, place, after, limit),
        _ => return in_range(read, place, sorted, after, limit),
    };
    if let Some(after) = after.strip_prefix(&[IN_WORDS]) {
        return with_words(read, place, search, after, limit);
    }
    let (mut rows, next) = in_range(read, place, sorted, after, limit)?;
    if !next.is_empty() {
        return Ok((rows, next));
    }
    let (more, next) = with_words(read, place, search, &[], limit - rows.len())?;
    rows.extend(more);
    Ok((rows, next))
}

/// A page of the banned users.
fn bans(
    read: &dyn Read,
    place: &Place,
    after: &[u8],
    limit: usize,
) -> Result<(Vec<Row>, Bytes), StoreError> {
    let after = keys::index::user_of(after).map(|user| keys::index::ban(&[], &user));
    let (rows, next) = in_range(
        read,
        place,
        &Sorted::Banned,
        &after.unwrap_or_default(),
        limit,
    )?;
    let next = keys::index::user_of(&next).map(|user| RowKey::Member(user).to_bytes());
    Ok((rows, next.unwrap_or_default()))
}

/// A page of the users in one contiguous range of the index (a role, a prefix of the nick, or the
/// bans), and the cursor for the next page.
fn in_range(
    read: &dyn Read,
    place: &Place,
    sorted: &Sorted,
    after: &[u8],
    limit: usize,
) -> Result<(Vec<Row>, Bytes), StoreError> {
    let at = place.key();
    let (mut from, to) = sorted.range(&at);
    if !after.is_empty() {
        let behind = [&at[..], after].concat();
        from = from.max(keys::successor(&behind));
    }
    let found = read.scan(Table::Index, &from, &to, limit, Direction::Forward)?;
    let next = match found.last() {
        Some((key, _)) if found.len() == limit => key.slice(at.len()..),
        _ => Bytes::new(),
    };
    let mut rows = Vec::with_capacity(found.len());
    for (key, _) in &found {
        rows.extend(row_of(read, place, key)?.filter(|row| sorted.has(row)));
    }
    Ok((rows, next))
}

/// A page of the members whose nick has the words of a search, but does not begin with it.
fn with_words(
    read: &dyn Read,
    place: &Place,
    search: &str,
    after: &[u8],
    limit: usize,
) -> Result<(Vec<Row>, Bytes), StoreError> {
    let at = place.key();
    let (words, prefix) = (Words::of(search), keys::index::fold(search));
    let is_wanted = |row: &Row| {
        Entry::of(row).is_some_and(|entry| !entry.nick.starts_with(&prefix))
            && words.are_in(nick_of(row))
    };
    let next_after = |key: &[u8]| Bytes::from([&[IN_WORDS], &key[at.len()..]].concat());
    let (first, to) = keys::index::nick_range(&at, "");
    let (mut last, mut rows) = (first.max([&at[..], after].concat().into()), Vec::new());
    for _ in 0..limits::MEMBERS_SEARCHED / SCAN {
        let from = keys::successor(&last);
        if from >= to {
            return Ok((rows, Bytes::new()));
        }
        let page = read.scan(Table::Index, &from, &to, SCAN, Direction::Forward)?;
        let is_last_page = page.len() < SCAN;
        for (key, _) in page {
            if keys::index::whole_nick(&at, &key).is_none_or(|nick| words.are_in(nick)) {
                rows.extend(row_of(read, place, &key)?.filter(is_wanted));
                if rows.len() >= limit {
                    return Ok((rows, next_after(&key)));
                }
            }
            last = key;
        }
        if is_last_page {
            return Ok((rows, Bytes::new()));
        }
    }
    Ok((rows, next_after(&last)))
}

/// The row of the member whom a key of the index names.
fn row_of(read: &dyn Read, place: &Place, key: &[u8]) -> Result<Option<Row>, StoreError> {
    let Some(user) = keys::index::user_of(key) else {
        return Ok(None);
    };
    let key = keys::rows::key(&place.group, &RowKey::Member(user));
    let stored = place.keyspace(read).get(Table::Rows, &key)?;
    stored.map(value::decode_value).transpose()
}

fn nick_of(row: &Row) -> &str {
    match &row.value {
        Some(row::Value::Member(member)) => member.self_.as_ref().map_or("", |own| &own.nick),
        _ => "",
    }
}

/// The number of a group's members of each role, by the number of the role.
///
/// # Errors
/// If the store fails.
pub fn member_counts(read: &dyn Read, place: &Place) -> Result<[u64; ROLES], StoreError> {
    let counts: Counts = read_member_counts(read, &place.key())?;
    Ok(counts)
}
