//! Finds groups by their names, apart from case and accents. A key has only a checksum of the name,
//! and stays when a range of rows is deleted, so a reader compares the row.

use bytes::Bytes;
use folkmoot_wire::proto::{Head, Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::words::search_form;

use super::place_of;
use crate::{Batch, Direction, Op, Pair, Place, Read, StoreError, Table, keys, log, value};

/// As [`log::read_heads`], for the groups with a name.
///
/// # Errors
/// When the store fails or a head cannot be read.
pub fn heads_named(
    read: &dyn Read,
    name: &str,
    after: Option<&Place>,
    limit: usize,
) -> Result<Vec<(Place, Head)>, StoreError> {
    let name = search_form(name);
    let (prefix, end) = keys::prefix_range(&key_of(&name, &[]));
    let mut from = keys::successor(&key_of(&name, &after.map(Place::key).unwrap_or_default()));
    let mut heads = Vec::new();
    loop {
        let wanted = limit - heads.len();
        let page = read.scan(Table::Node, &from, &end, wanted, Direction::Forward)?;
        for (key, _) in &page {
            let (place, _) = Place::split(&key[prefix.len()..])?;
            if stored_name(read, &place)?.as_ref() == Some(&name) {
                let head = log::read_head(&place.keyspace(read), &place.group)?;
                heads.extend(head.map(|head| (place, head)));
            }
        }
        match page.last() {
            Some((last, _)) if heads.len() < limit => from = keys::successor(last),
            _ => return Ok(heads),
        }
    }
}

/// Follows a write of a group's own row.
pub(super) fn note(read: &dyn Read, op: &Op, out: &mut Batch) -> Result<(), StoreError> {
    let (table, key, row) = match op {
        Op::Put { table, key, value } => (*table, key, Some(value)),
        Op::Delete { table, key } => (*table, key, None),
        Op::DeleteRange { .. } => return Ok(()),
    };
    if table == Table::Rows
        && let Some((place, RowKey::Group)) = place_of(key)
    {
        let before = read.get(Table::Rows, key)?.and_then(name_in);
        let now = row.cloned().and_then(name_in);
        if let Some(before) = before.filter(|before| Some(before) != now.as_ref()) {
            out.delete(Table::Node, key_of(&before, place));
        }
        // Also for the same name: an earlier write of the batch may have deleted its key.
        if let Some(now) = now {
            out.put(Table::Node, key_of(&now, place), Bytes::new());
        }
    }
    Ok(())
}

/// The keys for the groups with these heads.
pub(super) fn index_of(read: &dyn Read, heads: &[Pair]) -> Result<Batch, StoreError> {
    let mut batch = Batch::new();
    for (key, _) in heads {
        if let Ok((place, _)) = Place::split(key)
            && let Some(name) = stored_name(read, &place)?
        {
            batch.put(Table::Node, key_of(&name, key), Bytes::new());
        }
    }
    Ok(batch)
}

fn key_of(name: &str, place: &[u8]) -> Bytes {
    keys::node::named(crc32fast::hash(name.as_bytes()), place)
}

fn stored_name(read: &dyn Read, place: &Place) -> Result<Option<String>, StoreError> {
    let key = keys::rows::key(&place.group, &RowKey::Group);
    let stored = place.keyspace(read).get(Table::Rows, &key)?;
    Ok(stored.and_then(name_in))
}

/// The search form of the name in a row. `None` also for an unreadable row: reads of the row itself
/// report the error.
fn name_in(stored: Bytes) -> Option<String> {
    match value::decode_value::<Row>(stored).ok()?.value? {
        row::Value::Group(group) if !group.name.is_empty() => Some(search_form(&group.name)),
        _ => None,
    }
}

#[cfg(test)]
mod tests;
