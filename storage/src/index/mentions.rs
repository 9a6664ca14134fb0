//! The index of mentions: for each user and group, the last entries that mention or answer the
//! user. Every write of an entry updates it, so a count of mentions is a single read, however long
//! the log is. Recalled messages, which unread counts leave out, are indexed in the same way.

mod archived;
#[cfg(any(test, feature = "testing"))]
#[path = "../../tests/support/index_check/mentions.rs"]
pub(super) mod check;
mod record;
mod runs;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_wire::proto::{Kind, Recalls};
use folkmoot_wire::{MentionHeader, UserId};

pub use archived::{ArchivedUnread, archived_unread};
use record::Record;
pub use runs::recalls;

use super::cut::{Cleared, SplitRange};
use super::outline::{Outline, entry_of, seq_at};
use crate::{Batch, Op, Place, Read, StoreError, Table, keys, scan_pages, value};

/// Number of records or entries that are read at once.
const PAGE: usize = 256;

/// For each group and seq in `behind`, the number of entries after that seq that mention or answer
/// `user` and are not recalled. At most [`MENTIONS_KEPT`](folkmoot_wire::limits::MENTIONS_KEPT).
pub fn mentions(
    read: &dyn Read,
    user: &UserId,
    behind: &[(Place, u64)],
) -> Vec<Result<u64, StoreError>> {
    let key = |(place, _): &(Place, u64)| {
        let place = keys::migrated::stored_key(place.region, place.group.as_bytes());
        keys::mentions::key(&place, user)
    };
    let keys: Vec<Bytes> = behind.iter().map(key).collect();
    let records = read.get_many(Table::Mentions, &keys);
    let count = |(stored, (_, seq)): (Result<Option<Bytes>, StoreError>, &(Place, u64))| {
        let record = stored?.map_or(Ok(Record::default()), |stored| Record::stored(&stored));
        Ok(record?.count_after(*seq))
    };
    records.into_iter().zip(behind).map(count).collect()
}

/// The seqs of the last entries that mention or answer a user and are not recalled, ascending.
pub(super) fn seqs(read: &dyn Read, place: &Place, user: &UserId) -> Result<Vec<u64>, StoreError> {
    let record = Record::read(read, &keys::mentions::key(&place.key(), user))?;
    Ok(record.present().collect())
}

/// The users for whom an entry counts as a mention.
fn mentioned(header: &MentionHeader) -> impl Iterator<Item = UserId> {
    users(header.named().filter(|_| header.countable))
}

fn users<'a>(ids: impl Iterator<Item = &'a Bytes>) -> impl Iterator<Item = UserId> {
    ids.filter_map(|id| UserId::from_slice(id).ok())
}

/// Whether an entry changes the mentions, or the runs (consecutive ranges) of recalled messages.
pub(super) fn concerns(Outline { header, erased }: &Outline) -> bool {
    *erased
        || header.kind() == Kind::Recall
        || header.removes_mention_of_all
        || !header.removed_mentions.is_empty()
        || mentioned(header).next().is_some()
}

/// The changes that a batch makes to the mentions.
pub(super) struct Mentions<'a> {
    /// The store before the batch.
    read: &'a dyn Read,
    /// The records by key, after the changes of the batch so far.
    records: BTreeMap<Bytes, Record>,
    /// The runs of recalled messages by key, after the changes of the batch so far.
    runs: BTreeMap<Bytes, Recalls>,
    /// The entries of the batch with their keys. Only recalls and edits search them.
    entries: Vec<(Bytes, Bytes)>,
    /// Keys of entries that the batch recalls.
    recalls: BTreeSet<Bytes>,
    /// Ranges of complete groups that the batch deletes.
    cleared: Cleared,
}

impl<'a> Mentions<'a> {
    pub(super) fn over(read: &'a dyn Read) -> Self {
        Self {
            read,
            records: BTreeMap::new(),
            runs: BTreeMap::new(),
            entries: Vec::new(),
            recalls: BTreeSet::new(),
            cleared: Cleared::default(),
        }
    }

    /// Processes a change. Adds its immediate effects to `out`.
    pub(super) fn index(&mut self, op: &Op, out: &mut Batch) -> Result<(), StoreError> {
        match op {
            _ if op.table() != Table::Log => Ok(()),
            Op::Put { key, value, .. } => self.put(key, value),
            Op::Delete { key, .. } => self.part(key, &keys::successor(key), out),
            Op::DeleteRange { from, to, .. } => self.range(from, to, out),
        }
    }

    /// Indexes a log entry that the batch writes. Ignores an unreadable one.
    pub(super) fn put(&mut self, key: &Bytes, stored: &Bytes) -> Result<(), StoreError> {
        let (Some((place, seq)), Some(outline)) = (entry_of(key), Outline::of(stored)) else {
            return Ok(());
        };
        self.entries.push((key.clone(), stored.clone()));
        if !concerns(&outline) {
            return Ok(());
        }
        let Outline { header, erased } = outline;
        match header.kind() {
            Kind::Recall => self.recall(place, header.target),
            Kind::Edit => self.edit(place, &header),
            _ => {
                // A repair of the log writes entries again. The entry may have been
                // recalled while it was unreadable.
                let withdrawn = erased || self.is_recalled(place, seq)?;
                for user in mentioned(&header) {
                    self.record(place, &user)?.add(seq, withdrawn);
                }
                if withdrawn {
                    runs::add_message(self.runs(place)?, &header);
                }
                Ok(())
            }
        }
    }

    fn recall(&mut self, place: &[u8], target: u64) -> Result<(), StoreError> {
        if let Some(message) = self.header(place, target)? {
            for user in mentioned(&message) {
                self.record(place, &user)?.withdraw(target);
            }
            runs::add_message(self.runs(place)?, &message);
        }
        self.recalls.insert(keys::mentions::recalled(place, target));
        Ok(())
    }

    fn edit(&mut self, place: &[u8], edit: &MentionHeader) -> Result<(), StoreError> {
        for user in users(edit.removed_mentions.iter()) {
            self.record(place, &user)?.withdraw(edit.target);
        }
        if edit.removes_mention_of_all
            && let Some(message) = self.header(place, edit.target)?
        {
            runs::add_mention_of_all(self.runs(place)?, &message);
        }
        Ok(())
    }

    /// Whether an entry that was processed earlier recalls the entry `seq`.
    fn is_recalled(&self, place: &[u8], seq: u64) -> Result<bool, StoreError> {
        let key = keys::mentions::recalled(place, seq);
        if self.recalls.contains(&key) {
            return Ok(true);
        }
        Ok(!self.cleared.contains(&key) && self.read.get(Table::Mentions, &key)?.is_some())
    }

    /// The header of an entry, from the batch or the store. `None` if the entry is missing or
    /// unreadable: reads of the entry itself report the error.
    fn header(&self, place: &[u8], seq: u64) -> Result<Option<MentionHeader>, StoreError> {
        let key = [place, &seq.to_be_bytes()].concat();
        let stored = match self.entries.iter().rfind(|(held, _)| *held == key) {
            Some((_, stored)) => Some(stored.clone()),
            None if self.cleared.contains(&key) => None,
            None => self.read.get(Table::Log, &key)?,
        };
        let outline = stored.as_ref().and_then(Outline::of);
        Ok(outline.map(|outline| outline.header))
    }

    /// The runs of recalled messages of the group with the key prefix `place`, loaded for changing.
    fn runs(&mut self, place: &[u8]) -> Result<&mut Recalls, StoreError> {
        let key = keys::mentions::recalls(place);
        if !self.runs.contains_key(&key) && !self.cleared.contains(&key) {
            let stored = runs::decode(self.read.get(Table::Mentions, &key)?)?;
            self.runs.insert(key.clone(), stored);
        }
        Ok(self.runs.entry(key).or_default())
    }

    /// The mentions of `user` in the group with the key prefix `place`, loaded for changing.
    fn record(&mut self, place: &[u8], user: &UserId) -> Result<&mut Record, StoreError> {
        let key = keys::mentions::key(place, user);
        if !self.records.contains_key(&key) {
            let record = match self.cleared.contains(&key) {
                true => Record::default(),
                false => Record::read(self.read, &key)?,
            };
            self.records.insert(key.clone(), record);
        }
        Ok(self.records.entry(key).or_default())
    }

    /// Updates the index for the deletion of the keys `[from, to)` of table Log.
    fn range(&mut self, from: &Bytes, to: &Bytes, out: &mut Batch) -> Result<(), StoreError> {
        let cut = SplitRange::of(from, to);
        for (from, to) in &cut.parts {
            self.part(from, to, out)?;
        }
        if let Some((from, to)) = cut.whole {
            let within = |key: &Bytes| from <= *key && *key < to;
            self.records.retain(|key, _| !within(key));
            self.runs.retain(|key, _| !within(key));
            self.entries.retain(|(key, _)| !within(key));
            self.recalls.retain(|key| !within(key));
            out.delete_range(Table::Mentions, from.clone(), to.clone());
            self.cleared.0.push((from, to));
        }
        Ok(())
    }

    /// Updates the index for the deletion of a part of one group's log. Scans the records of the
    /// mentioned users and not the entries, which may be many more.
    fn part(&mut self, from: &Bytes, to: &Bytes, out: &mut Batch) -> Result<(), StoreError> {
        let Ok((_, rest)) = Place::split(from) else {
            return Ok(());
        };
        let place = from.slice(..from.len() - rest.len());
        let deleted = seq_at(&place, from)..seq_at(&place, to);
        runs::remove(self.runs(&place)?, &deleted);
        self.entries.retain(|(key, _)| !(from <= key && key < to));
        let (first, last) = [deleted.start, deleted.end]
            .map(|seq| keys::mentions::recalled(&place, seq))
            .into();
        self.recalls.retain(|key| !(first <= *key && *key < last));
        out.delete_range(Table::Mentions, first, last);
        let (begin, end) = keys::mentions::users(&place);
        for (_, record) in self.records.range_mut(begin.clone()..end.clone()) {
            record.remove(&deleted);
        }
        if self.cleared.contains(&begin) {
            return Ok(());
        }
        for page in scan_pages(self.read, Table::Mentions, (begin, end), PAGE) {
            for (key, stored) in &page? {
                if !self.records.contains_key(key) {
                    let mut record = Record::stored(stored)?;
                    if record.remove(&deleted) {
                        self.records.insert(key.clone(), record);
                    }
                }
            }
        }
        Ok(())
    }

    /// Adds the changed records to `out`.
    pub(super) fn finish(self, out: &mut Batch) {
        for key in self.recalls {
            out.put(Table::Mentions, key, Bytes::new());
        }
        for (key, runs) in self.runs {
            match runs == Recalls::default() {
                true => out.delete(Table::Mentions, key),
                false => out.put(Table::Mentions, key, value::encode_value(&runs)),
            }
        }
        for (key, record) in self.records {
            record.write(key, out);
        }
    }
}
