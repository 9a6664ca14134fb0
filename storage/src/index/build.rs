//! Builds the indexes of a store that has none.

use bytes::Bytes;
use folkmoot_wire::row::RowKey;

use super::mentions::Mentions;
use super::read_counts::{self, ReadCounts};
use super::related::RelatedEntries;
use super::tombstones::{is_tombstone, may_be_tombstone_key};
use super::update::{Counts, put_entry, put_member_counts};
use super::{IndexedUser, accounts, groups, member_of, names, place_of};
use crate::{Batch, Pair, Store, StoreError, Table, keys, scan_pages};

/// Number of rows and entries that are processed at once.
const PAGE: usize = 1_024;
/// The version of the indexes. They are rebuilt after a change of this number.
const VERSION: &[u8] = &[9];
/// The version of the last release, which lacks only the indexes of groups, names, bans and
/// accounts.
const WITHOUT_NAMES: &[u8] = &[7];

/// Builds the indexes if they are missing or outdated. An interrupted build starts again. Groups
/// with more than `small` members get read counts.
pub(super) fn build_missing(store: &dyn Store, small: u64) -> Result<(), StoreError> {
    let marked = store.get(Table::Node, keys::node::INDEXED)?;
    if marked.as_deref() == Some(VERSION) {
        return Ok(());
    }
    let mut batch = Batch::new();
    if marked.as_deref() == Some(WITHOUT_NAMES) {
        pages(store, Table::Rows, |rows| Ok(names_and_bans(rows)))?;
        batch.put(Table::Node, keys::node::INDEXED, VERSION);
        return store.write(batch);
    }
    for table in Table::ALL.into_iter().filter(|table| table.is_derived()) {
        batch.delete_range(table, Bytes::new(), keys::TABLE_END);
    }
    let mut building = IndexBuilder {
        batch,
        place: Bytes::new(),
        counts: Counts::default(),
        read_counts: ReadCounts::default(),
        small,
        members: 0,
    };
    pages(store, Table::Rows, |rows| {
        for (key, value) in rows {
            building.row(key, value);
        }
        building.batch.extend(names_and_bans(rows));
        Ok(std::mem::take(&mut building.batch))
    })?;
    building.end_place();
    store.write(std::mem::take(&mut building.batch))?;
    let entries = pages(store, Table::Log, |entries| index_of(store, entries))?;
    building
        .batch
        .put(Table::Node, keys::node::INDEXED, VERSION);
    store.write(building.batch)?;
    if building.members > 0 {
        let members = building.members;
        tracing::info!(
            members,
            entries,
            "built the indexes of members, mentions and threads"
        );
    }
    Ok(())
}

/// Calls a function for each page of a table, writes the batch that it returns, and
/// returns the number of pairs in the table.
fn pages(
    store: &dyn Store,
    table: Table,
    mut follows: impl FnMut(&[Pair]) -> Result<Batch, StoreError>,
) -> Result<usize, StoreError> {
    let mut read = 0;
    for page in scan_pages(store, table, keys::whole_table(), PAGE) {
        let page = page?;
        read += page.len();
        store.write(follows(&page)?)?;
    }
    Ok(read)
}

/// Returns a batch with the index keys of the groups, their names, accounts and bans in these rows.
fn names_and_bans(rows: &[Pair]) -> Batch {
    let mut batch = Batch::new();
    for (key, stored) in rows {
        groups::put(key, &mut batch);
        names::put(key, stored, &mut batch);
        accounts::put(key, stored, &mut batch);
        if let Some((place, user)) = member_of(key)
            && IndexedUser::stored(stored).is_banned
        {
            batch.put(Table::Index, keys::index::ban(place, &user), Bytes::new());
        }
    }
    batch
}

/// Returns a batch that adds these log entries to the indexes of mentions and related entries.
fn index_of(store: &dyn Store, entries: &[Pair]) -> Result<Batch, StoreError> {
    let (mut mentions, mut related) = (Mentions::over(store), RelatedEntries::over(store));
    for (key, stored) in entries {
        mentions.put(key, stored)?;
        related.put(key, stored)?;
    }
    let mut batch = Batch::new();
    mentions.finish(&mut batch);
    related.finish(&mut batch)?;
    Ok(batch)
}

/// Builds the indexes of members, read counts and tombstones from rows that arrive in key order.
struct IndexBuilder {
    batch: Batch,
    /// The key prefix of the group whose members are being counted.
    place: Bytes,
    counts: Counts,
    read_counts: ReadCounts,
    small: u64,
    members: u64,
}

impl IndexBuilder {
    fn row(&mut self, key: &[u8], value: &Bytes) {
        let Some((place, row)) = place_of(key) else {
            return;
        };
        if self.place != place {
            self.end_place();
            self.place = Bytes::copy_from_slice(place);
        }
        if read_counts::counts(key) {
            self.read_counts.stored(value, 1);
        }
        if may_be_tombstone_key(key) && is_tombstone(value) {
            let key = Bytes::copy_from_slice(key);
            self.batch.put(Table::Gone, key, Bytes::new());
        }
        if let (RowKey::Member(user), Some(entry)) = (row, IndexedUser::stored(value).entry) {
            put_entry(&mut self.batch, place, &user, &entry);
            self.counts[usize::from(entry.role)] += 1;
            self.members += 1;
        }
    }

    /// Adds the counts of the current group to the batch, and resets them for the next group.
    fn end_place(&mut self) {
        let (counts, read_counts) = (
            std::mem::take(&mut self.counts),
            std::mem::take(&mut self.read_counts),
        );
        let members: u64 = counts.iter().sum();
        if members > 0 {
            put_member_counts(&mut self.batch, &self.place, &counts);
        }
        if members > self.small {
            read_counts.put(&mut self.batch, &self.place);
        }
    }
}
