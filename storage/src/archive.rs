//! Reads the rows that describe the archive of a group. The archive consists of *parts*: ranges of
//! old entries, each stored as one object. `read` is the store as the group's shard sees it.

use std::ops::RangeInclusive;

use folkmoot_wire::GroupId;
use folkmoot_wire::archive::Part;
use folkmoot_wire::limits::retention::LINK_ROWS;
use folkmoot_wire::proto::{EntryHeader, Head, LinksValue, Row, StalePartValue, row};
use folkmoot_wire::row::{RowKey, RowKind};

use crate::{Direction, Read, StoreError, Table, keys, log, value};

/// The archived part that contains the entry `seq`.
///
/// # Errors
/// When the store fails.
pub fn part_with(read: &dyn Read, group: &GroupId, seq: u64) -> Result<Option<Part>, StoreError> {
    let after = RowKey::Part(seq.saturating_sub(1)).to_bytes();
    let found = log::read_rows_of(read, group, RowKind::Part, &after, 1)?.pop();
    Ok(match found.map(|(key, row)| (key, row.value)) {
        Some((RowKey::Part(last), Some(row::Value::Part(value)))) => {
            Some(Part { last, value }).filter(|part| part.after() < seq)
        }
        _ => None,
    })
}

/// Returns the archived part that contains the entry `seq`, and the recalls that are not yet
/// applied to its object. `read` must be a snapshot: an old object with the row of a new one would
/// show recalled texts.
///
/// # Errors
/// When the store fails.
pub fn part_and_recalls(
    read: &dyn Read,
    group: &GroupId,
    seq: u64,
) -> Result<Option<(Part, StalePartValue)>, StoreError> {
    let Some(part) = part_with(read, group, seq)? else {
        return Ok(None);
    };
    let stale = recalls_of(read, group, part.last)?;
    Ok(Some((part, stale)))
}

/// The recalls that are not yet applied to the object of the part that ends with the entry `last`.
pub(crate) fn recalls_of(
    read: &dyn Read,
    group: &GroupId,
    last: u64,
) -> Result<StalePartValue, StoreError> {
    let row = log::read_row(read, group, &RowKey::StalePart(last))?;
    Ok(row.and_then(Row::content).unwrap_or_default())
}

/// The header of a stored entry, or the [`Part::position`] of an archived one. `None` also for a
/// damaged header.
///
/// # Errors
/// When the store fails.
pub fn position(
    read: &dyn Read,
    group: &GroupId,
    head: &Head,
    seq: u64,
) -> Result<Option<EntryHeader>, StoreError> {
    Ok(match head.is_archived(seq) {
        true => part_with(read, group, seq)?.and_then(|part| part.position(seq)),
        false => log::read_entry(read, group, seq)?.and_then(|entry| entry.decode_header().ok()),
    })
}

/// The links to the messages `targets` from archived entries (replies, edits and recalls). Each
/// item has the seq of a message and its links from one part. Later messages and parts come first.
pub(crate) fn links(
    read: &dyn Read,
    group: &GroupId,
    head: &Head,
    targets: RangeInclusive<u64>,
) -> Result<Vec<(u64, LinksValue)>, StoreError> {
    let mut found = Vec::new();
    if !head.has_archive() || targets.is_empty() || *targets.start() > head.seq_before_stored() {
        return Ok(found);
    }
    let from = keys::rows::key(group, &RowKey::Links(*targets.start(), 0));
    let to = keys::rows::key(group, &RowKey::Links(*targets.end(), u64::MAX));
    for (key, stored) in read.scan(Table::Rows, &from, &to, LINK_ROWS, Direction::Backward)? {
        // A replica can have the rows of a part before it has the matching head.
        if let (_, RowKey::Links(target, part)) = keys::rows::parse(&key)?
            && head.is_archived(part)
            && let Some(row::Value::Links(mut links)) = value::decode_value::<Row>(stored)?.value
        {
            links.replies.retain(|seq| head.is_archived(*seq));
            links.repliers.retain(|by| head.is_archived(by.seq));
            found.push((target, links));
        }
    }
    Ok(found)
}
