//! The number of users who have read each entry of a large group, without reading a row
//! for each user. Cursors are counted at their seq and again in spans of many seqs, so
//! that the count "from this seq on" is a sum of few numbers.
//!
//! A join may put a new member's cursor at the head. This is not reading, so the counts
//! exclude such cursors until they move.

#[cfg(any(test, feature = "testing"))]
#[path = "../../tests/support/index_check/read_counts.rs"]
mod check;

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::proto::{Row, StoredTally, row};
use folkmoot_wire::row::RowKey;

use super::place_of;
use crate::{Batch, Read, StoreError, Table, keys, scan_pages, value};

/// Number of seqs in a span.
const SPAN: u64 = 1_024;
/// The level of the counts for single seqs.
const SEQS: u8 = 0;
/// The level of the counts for whole spans.
const SPANS: u8 = 1;
/// The level of the key that marks a group as having read counts. The other levels are `SEQS` and
/// `SPANS`.
const MARK: u8 = u8::MAX;
/// Number of keys that are read at once.
const PAGE: usize = 1_024;

/// Numbers of cursors, or changes of these numbers. The key is a level (`SEQS` or `SPANS`), and a
/// seq or a span's number.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(super) struct ReadCounts(BTreeMap<(u8, u64), i64>);

impl ReadCounts {
    /// Adds (`times` = 1) or subtracts (-1) the effect of a row. A cursor's row counts one at its
    /// seq. A member's row counts minus one where the join put the cursor, which cancels an unmoved
    /// cursor.
    pub(super) fn row(&mut self, row: &Row, times: i64) {
        let (seq, cursors) = match &row.value {
            Some(row::Value::Cursor(cursor)) => (cursor.shown_seq(), times),
            Some(row::Value::Member(member)) => {
                let authority = member.authority.as_ref();
                (authority.map_or(0, |a| a.cursor_base), -times)
            }
            _ => return,
        };
        if seq > 0 {
            *self.0.entry((SEQS, seq)).or_default() += cursors;
            *self.0.entry((SPANS, seq / SPAN)).or_default() += cursors;
        }
    }

    /// Decodes a stored row, and adds its cursors to the counts (`times` is 1) or subtracts them
    /// (-1). Ignores an unreadable row: reads of the row itself report the error.
    pub(super) fn stored(&mut self, bytes: &Bytes, times: i64) {
        if let Ok(row) = value::decode_value(bytes.clone()) {
            self.row(&row, times);
        }
    }

    /// Computes the counts from all rows of the group with the key prefix `place`.
    pub(super) fn from_rows(read: &dyn Read, place: &[u8]) -> Result<Self, StoreError> {
        let mut counts = Self::default();
        each_counted(read, place, |_, stored| counts.stored(stored, 1))?;
        Ok(counts)
    }

    /// Reads the stored counts that are needed for these seqs.
    fn stored_from(read: &dyn Read, place: &[u8], seqs: &[u64]) -> Result<Self, StoreError> {
        let mut counts = Self::default();
        let Some(first) = seqs.iter().min() else {
            return Ok(counts);
        };
        let end = keys::index::read_counts(place).1;
        let spans = keys::index::read_count(place, SPANS, first / SPAN + 1);
        counts.read(read, spans, end)?;
        let mut of_seqs: Vec<u64> = seqs.iter().map(|seq| seq / SPAN).collect();
        of_seqs.sort_unstable();
        of_seqs.dedup();
        for span in of_seqs {
            let first = keys::index::read_count(place, SEQS, span * SPAN);
            let end = keys::index::read_count(place, SEQS, (span + 1).saturating_mul(SPAN));
            counts.read(read, first, end)?;
        }
        Ok(counts)
    }

    /// Loads the stored counts with keys in `[from, to)`.
    fn read(&mut self, read: &dyn Read, from: Bytes, to: Bytes) -> Result<(), StoreError> {
        for page in scan_pages(read, Table::Index, (from, to), PAGE) {
            for (key, stored) in page? {
                let Some((level, span)) = keys::index::span_of(&key) else {
                    continue;
                };
                if level != MARK {
                    let stored: StoredTally = value::decode_value(stored)?;
                    self.0.insert((level, span), stored.cursors);
                }
            }
        }
        Ok(())
    }

    /// The number of cursors at `seq` or after it.
    fn from(&self, seq: u64) -> u64 {
        let span = seq / SPAN + 1;
        let near = self.0.range((SEQS, seq)..(SEQS, span.saturating_mul(SPAN)));
        let far = self.0.range((SPANS, span)..(SPANS + 1, 0));
        let sum: i64 = near.chain(far).map(|(_, cursors)| cursors).sum();
        u64::try_from(sum).unwrap_or(0)
    }

    /// Stores the counts of a group that has none yet.
    pub(super) fn put(&self, batch: &mut Batch, place: &[u8]) {
        batch.put(
            Table::Index,
            keys::index::read_count(place, MARK, 0),
            value::encode_value(&StoredTally::default()),
        );
        for (&(level, span), &cursors) in &self.0 {
            put_one(batch, place, level, span, cursors);
        }
    }

    /// Adds these changes to the stored counts.
    pub(super) fn add(
        &self,
        read: &dyn Read,
        batch: &mut Batch,
        place: &[u8],
    ) -> Result<(), StoreError> {
        for (&(level, span), change) in self.0.iter().filter(|(_, change)| **change != 0) {
            let key = keys::index::read_count(place, level, span);
            let before = match read.get(Table::Index, &key)? {
                Some(stored) => value::decode_value::<StoredTally>(stored)?.cursors,
                None => 0,
            };
            match before + change {
                0 => batch.delete(Table::Index, key),
                cursors => put_one(batch, place, level, span, cursors),
            }
        }
        Ok(())
    }
}

fn put_one(batch: &mut Batch, place: &[u8], level: u8, span: u64, cursors: i64) {
    if cursors != 0 {
        let key = keys::index::read_count(place, level, span);
        let stored = value::encode_value(&StoredTally { cursors });
        batch.put(Table::Index, key, stored);
    }
}

/// Whether the group with the key prefix `place` has stored read counts.
pub(super) fn is_counted(read: &dyn Read, place: &[u8]) -> Result<bool, StoreError> {
    let mark = keys::index::read_count(place, MARK, 0);
    Ok(read.get(Table::Index, &mark)?.is_some())
}

/// The number of users who have read each of the entries.
pub(super) fn readers(read: &dyn Read, place: &[u8], seqs: &[u64]) -> Result<Vec<u64>, StoreError> {
    let counts = match is_counted(read, place)? {
        true => ReadCounts::stored_from(read, place, seqs)?,
        false => ReadCounts::from_rows(read, place)?,
    };
    Ok(seqs.iter().map(|seq| counts.from(*seq)).collect())
}

/// Calls `visit` for each row of a group that affects the counts.
pub(super) fn each_counted(
    read: &dyn Read,
    place: &[u8],
    mut visit: impl FnMut(&Bytes, &Bytes),
) -> Result<(), StoreError> {
    for page in scan_pages(read, Table::Rows, keys::prefix_range(place), PAGE) {
        for (key, stored) in &page? {
            if counts(key) {
                visit(key, stored);
            }
        }
    }
    Ok(())
}

/// Whether the row with this key affects the counts.
pub(super) fn counts(key: &[u8]) -> bool {
    let row = place_of(key).map(|(_, row)| row);
    matches!(row, Some(RowKey::Member(_) | RowKey::Cursor(_)))
}
