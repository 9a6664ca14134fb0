//! Checks that the indexes match the rows and entries.

use bytes::Bytes;

use super::read_counts::ReadCounts;
use super::tombstones::{is_tombstone, may_be_tombstone_key};
use super::update::{Counts, read_member_counts};
use super::{IndexedUser, member_of, mentions, read_counts, related};
use crate::{Place, Read, StoreError, Table, keys, scan_pages};

/// Compares the indexes of a store with its rows and entries. Returns the number of
/// members, or a description of the first difference.
///
/// # Errors
/// If the store fails.
pub fn check_index(read: &dyn Read) -> Result<Result<u64, String>, StoreError> {
    let (mut place, mut counts) = (Bytes::new(), Counts::default());
    let (mut members, mut bans, mut read_counts) = (0, 0, 0);
    let mut wrong: Option<String> = None;
    each(read, Table::Rows, |key, value| {
        let Some((at, user)) = member_of(key) else {
            return Ok(());
        };
        let standing = IndexedUser::stored(value);
        if standing.is_banned {
            bans += 1;
            let ban = keys::index::ban(at, &user);
            if read.get(Table::Index, &ban)?.is_none() {
                wrong.get_or_insert_with(|| format!("the index lacks the ban of {user}"));
            }
        }
        let Some(entry) = standing.entry else {
            return Ok(());
        };
        if place != at {
            wrong = wrong.take().or(wrong_member_counts(read, &place, &counts)?);
            wrong = wrong
                .take()
                .or(wrong_read_counts(read, &place, &mut read_counts)?);
            (place, counts) = (Bytes::copy_from_slice(at), Counts::default());
        }
        counts[usize::from(entry.role)] += 1;
        members += 1;
        let role = keys::index::by_role(at, entry.role, &user);
        let nick = keys::index::by_nick(at, &entry.nick, &user);
        for key in [role, nick] {
            if read.get(Table::Index, &key)?.is_none() {
                wrong.get_or_insert_with(|| format!("the index lacks member {user} as {entry:?}"));
            }
        }
        Ok(())
    })?;
    wrong = wrong.or(wrong_member_counts(read, &place, &counts)?);
    wrong = wrong.or(wrong_read_counts(read, &place, &mut read_counts)?);
    let (mut entries, mut others) = (0, 0);
    each(read, Table::Index, |key, value| {
        entries += u64::from(value.is_empty());
        let (_, rest) = Place::split(key)?;
        others += u64::from(keys::index::is_read_count(rest));
        Ok(())
    })?;
    if wrong.is_none() && others != read_counts {
        wrong = Some(format!(
            "the index has {others} read counts, the rows give {read_counts}"
        ));
    }
    if wrong.is_none() && entries != 2 * members + bans {
        wrong = Some(format!(
            "the index has {entries} entries, the rows give {members} members and {bans} bans"
        ));
    }
    if wrong.is_none() {
        wrong = mentions::check::check(read)?;
    }
    if wrong.is_none() {
        wrong = related::check::check(read)?;
    }
    if wrong.is_none() {
        wrong = check_tombstones(read)?;
    }
    Ok(wrong.map_or(Ok(members), Err))
}

/// Describes how the stored member counts of the group with the key prefix `place` differ from
/// `counts`. `None` if they match, or if `place` is empty.
fn wrong_member_counts(
    read: &dyn Read,
    place: &Bytes,
    counts: &Counts,
) -> Result<Option<String>, StoreError> {
    if place.is_empty() {
        return Ok(None);
    }
    let stored = read_member_counts(read, place)?;
    Ok((stored != *counts).then(|| {
        format!("{place:02x?} has {counts:?} members by role, but the index has {stored:?}")
    }))
}

/// Like [`wrong_member_counts`], for the read counts. Also adds the number of their keys to `keys`.
fn wrong_read_counts(
    read: &dyn Read,
    place: &Bytes,
    keys: &mut u64,
) -> Result<Option<String>, StoreError> {
    if place.is_empty() || !read_counts::is_counted(read, place)? {
        return Ok(None);
    }
    let (stored, wanted) = (
        ReadCounts::stored_all(read, place)?,
        ReadCounts::from_rows(read, place)?.without_zeros(),
    );
    *keys += stored.keys();
    Ok((stored != wanted).then(|| {
        format!("{place:02x?} has the read counts {wanted:?}, but the index has {stored:?}")
    }))
}

/// Compares the tombstones with the rows of a store. Returns a description of the first
/// difference.
fn check_tombstones(read: &dyn Read) -> Result<Option<String>, StoreError> {
    let (mut wanted, mut held, mut wrong) = (0, 0, None);
    each(read, Table::Rows, |key, stored| {
        if may_be_tombstone_key(key) && is_tombstone(stored) {
            wanted += 1;
            if read.get(Table::Gone, key)?.is_none() {
                wrong.get_or_insert_with(|| format!("the index lacks the tombstone {key:02x?}"));
            }
        }
        Ok(())
    })?;
    each(read, Table::Gone, |_, _| {
        held += 1;
        Ok(())
    })?;
    if wrong.is_none() && held != wanted {
        wrong = Some(format!(
            "the index has {held} tombstones, the rows give {wanted}"
        ));
    }
    Ok(wrong)
}

/// Calls `visit` with each key and value of the table, in order.
pub(super) fn each(
    read: &dyn Read,
    table: Table,
    mut visit: impl FnMut(&Bytes, &Bytes) -> Result<(), StoreError>,
) -> Result<(), StoreError> {
    for page in scan_pages(read, table, keys::whole_table(), 1_024) {
        for (key, value) in &page? {
            visit(key, value)?;
        }
    }
    Ok(())
}
