//! The keys of all rows that are tombstones. Every write of a row updates them, so the
//! garbage collection reads only these rows and not all rows of all changed groups.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::row;

use super::cut::Cleared;
use super::place_of;
use crate::{Batch, Direction, Op, Read, StoreError, Table, value};

/// The keys of tombstones in table Rows, in `[from, to)` and at most `limit`. A tombstone says that
/// a member left, a group is no longer listed, or an applicant has an answer. The result includes
/// tombstones that cannot be collected yet.
///
/// # Errors
/// If the store fails.
pub fn find_tombstones(
    read: &dyn Read,
    from: &[u8],
    to: &[u8],
    limit: usize,
) -> Result<Vec<Bytes>, StoreError> {
    let pairs = read.scan(Table::Gone, from, to, limit, Direction::Forward)?;
    Ok(pairs.into_iter().map(|(key, _)| key).collect())
}

/// Whether a stored row is a tombstone. False for an unreadable row: reads of the row
/// itself report the error.
pub(super) fn is_tombstone(stored: &Bytes) -> bool {
    value::decode_value(stored.clone()).is_ok_and(|row| row::is_tombstone(&row))
}

/// Whether a row with this key can be a tombstone.
pub(super) fn may_be_tombstone_key(key: &[u8]) -> bool {
    place_of(key).is_some_and(|(_, key)| row::may_be_tombstone(key.kind()))
}

/// The changes that a batch makes to the tombstones.
pub(super) struct Tombstones<'a> {
    /// The store before the batch.
    read: &'a dyn Read,
    /// Whether the rows of the batch are tombstones, after the changes so far.
    known: BTreeMap<Bytes, bool>,
    /// Ranges that the batch deletes.
    cleared: Cleared,
}

impl<'a> Tombstones<'a> {
    pub(super) fn over(read: &'a dyn Read) -> Self {
        Self {
            read,
            known: BTreeMap::new(),
            cleared: Cleared::default(),
        }
    }

    /// Adds the effects of a change to `out`.
    pub(super) fn index(&mut self, op: &Op, out: &mut Batch) -> Result<(), StoreError> {
        match op {
            _ if op.table() != Table::Rows => Ok(()),
            Op::Put { key, value, .. } if may_be_tombstone_key(key) => {
                self.row(key, is_tombstone(value), out)
            }
            Op::Delete { key, .. } if may_be_tombstone_key(key) => self.row(key, false, out),
            // Both tables have the same keys, so the range is the same too.
            Op::DeleteRange { from, to, .. } => {
                self.known.retain(|key, _| !(from <= key && key < to));
                self.cleared.0.push((from.clone(), to.clone()));
                out.delete_range(Table::Gone, from.clone(), to.clone());
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Updates table Gone for a written row. `is` says whether the row is now a tombstone.
    fn row(&mut self, key: &Bytes, is: bool, out: &mut Batch) -> Result<(), StoreError> {
        match (self.was_tombstone(key)?, is) {
            (false, true) => out.put(Table::Gone, key.clone(), Bytes::new()),
            (true, false) => out.delete(Table::Gone, key.clone()),
            (true, true) | (false, false) => {}
        }
        self.known.insert(key.clone(), is);
        Ok(())
    }

    /// Whether the row is a tombstone after the changes of the batch that were processed so far.
    fn was_tombstone(&self, key: &Bytes) -> Result<bool, StoreError> {
        if let Some(was_tombstone) = self.known.get(key) {
            return Ok(*was_tombstone);
        }
        if self.cleared.contains(key) {
            return Ok(false);
        }
        Ok(self.read.get(Table::Gone, key)?.is_some())
    }
}
