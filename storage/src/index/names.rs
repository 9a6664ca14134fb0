//! Finds groups by their names, ignoring case and accents. An index key has only 16 bits of the
//! name's checksum, too few to reveal the name, and stays when a range of rows is deleted. So a
//! search also compares the name in the group's row.

use std::collections::HashMap;

use bytes::Bytes;
use folkmoot_wire::proto::{Head, Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::words::search_form;

use super::{groups, place_of};
use crate::{Batch, Direction, Op, Place, Read, StoreError, Table, keys, log, value};

/// Like [`log::read_heads`], but returns only the groups that are called `name`.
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

/// Updates the indexes of groups and of their names for the group rows that one batch writes.
#[derive(Default)]
pub(super) struct Names {
    /// The new index key of each group row whose name the batch has changed so far. `None`: the
    /// group no longer has a name.
    changed: HashMap<Bytes, Option<Bytes>>,
}

impl Names {
    /// If `op` creates a group or changes its name, adds the changes of the indexes to `out`. Other
    /// writes of the group's row, as for a join, add nothing.
    pub(super) fn index(
        &mut self,
        read: &dyn Read,
        op: &Op,
        out: &mut Batch,
    ) -> Result<(), StoreError> {
        let (table, key, row) = match op {
            Op::Put { table, key, value } => (*table, key, Some(value)),
            Op::Delete { table, key } => (*table, key, None),
            Op::DeleteRange { .. } => return Ok(()),
        };
        if table != Table::Rows || !matches!(place_of(key), Some((_, RowKey::Group))) {
            return Ok(());
        }
        let before = match self.changed.get(key) {
            Some(changed) => changed.clone(),
            None => match read.get(Table::Rows, key)? {
                Some(stored) => key_for_row(key, &stored),
                None => {
                    groups::put(key, out);
                    None
                }
            },
        };
        let now = row.and_then(|stored| key_for_row(key, stored));
        if before != now {
            if let Some(before) = before {
                out.delete(Table::Node, before);
            }
            if let Some(now) = &now {
                out.put(Table::Node, now.clone(), Bytes::new());
            }
            self.changed.insert(key.clone(), now);
        }
        Ok(())
    }
}

/// Adds the key for a row, if it is that of a group with a name.
pub(super) fn put(key: &[u8], stored: &Bytes, out: &mut Batch) {
    if let Some(key) = key_for_row(key, stored) {
        out.put(Table::Node, key, Bytes::new());
    }
}

fn key_for_row(key: &[u8], stored: &Bytes) -> Option<Bytes> {
    let (place, _) = place_of(key).filter(|(_, row)| matches!(row, RowKey::Group))?;
    Some(key_of(&name_in(stored.clone())?, place))
}

fn key_of(name: &str, place: &[u8]) -> Bytes {
    let [first, second, ..] = crc32fast::hash(name.as_bytes()).to_be_bytes();
    keys::node::named([first, second], place)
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
