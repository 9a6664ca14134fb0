//! Adds the changes of the indexes to a batch.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::StoredMemberCounts;

use super::cut::{Cleared, SplitRange};
use super::mentions::Mentions;
use super::names::Names;
use super::read_counts::{self, ReadCounts, each_counted};
use super::related::RelatedEntries;
use super::sizes::CountedGroups;
use super::tombstones::Tombstones;
use super::{Entry, IndexedUser, ROLES, accounts, deleted, member_of, place_of};
use crate::{Batch, Op, Read, StoreError, Table, value};
use crate::{keys, scan_pages};

/// Number of rows that are read at once when a part of a group is deleted.
const PAGE: usize = 256;

/// The number of a group's members, indexed by role.
pub(super) type Counts = [u64; ROLES];

/// The number of a group's members of each role.
pub(super) fn read_member_counts(read: &dyn Read, place: &[u8]) -> Result<Counts, StoreError> {
    let mut counts = Counts::default();
    if let Some(stored) = read.get(Table::Index, &keys::index::counts(place))? {
        let stored: StoredMemberCounts = value::decode_value(stored)?;
        for (count, stored) in counts.iter_mut().zip(stored.by_role) {
            *count = stored;
        }
    }
    Ok(counts)
}

pub(super) fn put_member_counts(batch: &mut Batch, place: &[u8], counts: &Counts) {
    let by_role = counts.to_vec();
    let stored = value::encode_value(&StoredMemberCounts { by_role });
    batch.put(Table::Index, keys::index::counts(place), stored);
}

/// Adds the index entries of a member.
pub(super) fn put_entry(batch: &mut Batch, place: &[u8], user: &UserId, entry: &Entry) {
    let (role, nick) = keys_of(place, user, entry);
    batch.put(Table::Index, role, Bytes::new());
    batch.put(Table::Index, nick, Bytes::new());
}

/// A member's two index keys: by role, and by nick.
fn keys_of(place: &[u8], user: &UserId, entry: &Entry) -> (Bytes, Bytes) {
    (
        keys::index::by_role(place, entry.role, user),
        keys::index::by_nick(place, &entry.nick, user),
    )
}

/// Returns the batch with the changes of the indexes added, and whether it makes the cache `sizes`
/// outdated: it takes a group across the limit of `small` members, or deletes whole groups.
pub(super) fn with_index(
    read: &dyn Read,
    batch: Batch,
    sizes: &CountedGroups,
    small: u64,
) -> Result<(Batch, bool), StoreError> {
    let mut pass = IndexUpdate {
        read,
        out: Batch::with_capacity(2 * batch.len()),
        entries: HashMap::new(),
        counts: BTreeMap::new(),
        rows: BTreeMap::new(),
        cleared: Cleared::default(),
    };
    let (mut mentions, mut gone) = (Mentions::over(read), Tombstones::over(read));
    let (mut related, mut names) = (RelatedEntries::over(read), Names::default());
    for op in batch {
        pass.index(&op)?;
        mentions.index(&op, &mut pass.out)?;
        related.index(&op, &mut pass.out)?;
        gone.index(&op, &mut pass.out)?;
        deleted::note(read, &op, &mut pass.out)?;
        names.index(read, &op, &mut pass.out)?;
        accounts::note(read, &op, &mut pass.out)?;
        pass.out.push(op);
    }
    mentions.finish(&mut pass.out);
    related.finish(&mut pass.out)?;
    let crossed = pass.update_read_counts(sizes, small)?;
    for (place, counts) in &pass.counts {
        put_member_counts(&mut pass.out, place, counts);
    }
    Ok((pass.out, crossed))
}

/// One pass over a batch, which updates the indexes of members, bans and read counts.
struct IndexUpdate<'a> {
    /// The store before the batch.
    read: &'a dyn Read,
    out: Batch,
    /// The members that the batch has changed so far, by the keys of their rows.
    entries: HashMap<Bytes, IndexedUser>,
    /// The member counts of the groups that the batch has changed so far, by key prefix.
    counts: BTreeMap<Bytes, Counts>,
    /// The member and cursor rows that the batch has changed so far, by key. `None`: deleted.
    rows: BTreeMap<Bytes, Option<Bytes>>,
    /// Ranges of complete groups that the batch deletes.
    cleared: Cleared,
}

impl IndexUpdate<'_> {
    fn index(&mut self, op: &Op) -> Result<(), StoreError> {
        match op {
            _ if op.table() != Table::Rows => Ok(()),
            Op::Put { key, value, .. } => self.row(key, Some(value)),
            Op::Delete { key, .. } => self.row(key, None),
            Op::DeleteRange { from, to, .. } => self.range(from, to),
        }
    }

    /// Updates the indexes for the new value of a row. `None`: the row is deleted.
    fn row(&mut self, key: &Bytes, value: Option<&Bytes>) -> Result<(), StoreError> {
        if read_counts::counts(key) {
            self.rows.insert(key.clone(), value.cloned());
        }
        let Some((place, user)) = member_of(key) else {
            return Ok(());
        };
        let now = value.map(IndexedUser::stored).unwrap_or_default();
        let before = self.before(key)?;
        if before == now {
            return Ok(());
        }
        self.entries.insert(key.clone(), now.clone());
        if now.is_banned {
            let ban = keys::index::ban(place, &user);
            self.out.put(Table::Index, ban, Bytes::new());
        } else if before.is_banned {
            self.out
                .delete(Table::Index, keys::index::ban(place, &user));
        }
        if before.entry == now.entry {
            return Ok(());
        }
        let mut counts = self.counts_of(place)?;
        if let Some(before) = &before.entry {
            let (role, nick) = keys_of(place, &user, before);
            self.out.delete(Table::Index, role);
            self.out.delete(Table::Index, nick);
            let count = &mut counts[usize::from(before.role)];
            *count = count.saturating_sub(1);
        }
        if let Some(entry) = &now.entry {
            put_entry(&mut self.out, place, &user, entry);
            counts[usize::from(entry.role)] += 1;
        }
        self.counts.insert(Bytes::copy_from_slice(place), counts);
        Ok(())
    }

    /// What the index has about a member's row, after the changes of the batch so far.
    fn before(&self, key: &Bytes) -> Result<IndexedUser, StoreError> {
        if let Some(standing) = self.entries.get(key) {
            return Ok(standing.clone());
        }
        if self.cleared.contains(key) {
            return Ok(IndexedUser::default());
        }
        let stored = self.read.get(Table::Rows, key)?;
        Ok(stored.as_ref().map(IndexedUser::stored).unwrap_or_default())
    }

    fn counts_of(&self, place: &[u8]) -> Result<Counts, StoreError> {
        match self.counts.get(place) {
            Some(counts) => Ok(*counts),
            None if self.cleared.contains(place) => Ok(Counts::default()),
            None => read_member_counts(self.read, place),
        }
    }

    /// Updates the read counts. Returns whether the cache `sizes` is outdated, because a group has
    /// crossed the limit of `small` members, or whole groups were deleted.
    fn update_read_counts(
        &mut self,
        sizes: &CountedGroups,
        small: u64,
    ) -> Result<bool, StoreError> {
        let mut places: BTreeSet<Bytes> = self.counts.keys().cloned().collect();
        let of_rows = self.rows.keys().filter_map(|key| place_of(key));
        places.extend(of_rows.map(|(place, _)| Bytes::copy_from_slice(place)));
        let mut crossed = !self.cleared.0.is_empty();
        for place in places {
            let cleared = self.cleared.contains(&place);
            let was = !cleared && sizes.is_counted(self.read, &place)?;
            let is = match self.counts.get(&place) {
                Some(counts) => counts.iter().sum::<u64>() > small,
                None => was,
            };
            crossed |= was != is;
            match (was, is) {
                (true, true) => self
                    .changes(&place)?
                    .add(self.read, &mut self.out, &place)?,
                (false, true) => self.whole(&place)?.put(&mut self.out, &place),
                (true, false) => {
                    let (from, to) = keys::index::read_counts(&place);
                    self.out.delete_range(Table::Index, from, to);
                }
                (false, false) => {}
            }
        }
        Ok(crossed)
    }

    /// The changed rows of the group with the key prefix `place`.
    fn rows_of(&self, place: &Bytes) -> impl Iterator<Item = (&Bytes, &Option<Bytes>)> {
        let (from, to) = keys::prefix_range(place);
        self.rows.range(from..to)
    }

    /// The difference that the batch makes to the read counts of a group.
    fn changes(&self, place: &Bytes) -> Result<ReadCounts, StoreError> {
        let mut counts = ReadCounts::default();
        for (key, now) in self.rows_of(place) {
            if !self.cleared.contains(key)
                && let Some(before) = self.read.get(Table::Rows, key)?
            {
                counts.stored(&before, -1);
            }
            if let Some(now) = now {
                counts.stored(now, 1);
            }
        }
        Ok(counts)
    }

    /// The complete read counts of a group after the batch, computed from all its rows.
    fn whole(&self, place: &Bytes) -> Result<ReadCounts, StoreError> {
        let mut counts = self.changes(place)?;
        if !self.cleared.contains(place) {
            each_counted(self.read, place, |_, stored| counts.stored(stored, 1))?;
        }
        Ok(counts)
    }

    /// Processes a deleted range of rows. The index deletes the same range for complete
    /// groups. For the groups at both ends it has to read the rows.
    fn range(&mut self, from: &Bytes, to: &Bytes) -> Result<(), StoreError> {
        let cut = SplitRange::of(from, to);
        for (from, to) in &cut.parts {
            self.part(from, to)?;
        }
        if let Some(whole) = cut.whole {
            self.clear(whole);
        }
        Ok(())
    }

    /// Updates the index for the deletion of a range of complete groups.
    fn clear(&mut self, whole: (Bytes, Bytes)) {
        let within = |key: &Bytes| whole.0 <= *key && *key < whole.1;
        self.entries.retain(|key, _| !within(key));
        self.rows.retain(|key, _| !within(key));
        self.counts.retain(|place, _| !within(place));
        let (from, to) = whole.clone();
        self.out.delete_range(Table::Index, from, to);
        self.cleared.0.push(whole);
    }

    /// Updates the index for the deletion of a part of one group's rows.
    fn part(&mut self, from: &Bytes, to: &Bytes) -> Result<(), StoreError> {
        let written = self.rows.range(from.clone()..to.clone());
        let deleted: Vec<Bytes> = written.map(|(key, _)| key.clone()).collect();
        for key in deleted {
            self.row(&key, None)?;
        }
        for page in scan_pages(self.read, Table::Rows, (from.clone(), to.clone()), PAGE) {
            for (key, _) in &page? {
                self.row(key, None)?;
            }
        }
        Ok(())
    }
}
