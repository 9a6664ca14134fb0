//! The entries that refer to a message: the replies in its thread, its edits and its recall.
//! Every write of an entry updates them, so that a client can ask for a thread, or for a single
//! message with its current text, without the entries in between.

#[cfg(any(test, feature = "testing"))]
#[path = "../../tests/support/index_check/related.rs"]
pub(super) mod check;
mod messages;
mod recalled;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet, HashMap};

use bytes::Bytes;
use folkmoot_wire::limits::threads::{REPLIERS, REPLIERS_SEARCHED};
use folkmoot_wire::proto::{Head, Kind, StoredThread, Thread};
use folkmoot_wire::{limits, without};

pub use messages::{messages, messages_from};
use recalled::After;
pub use recalled::{Recalled, recalled_entries, without_recalled};

use super::cut::{Cleared, SplitRange};
use super::outline::{Outline, entry_of, seq_at};
use crate::keys::related::{self, Related};
use crate::{
    Batch, Direction, Op, Place, Read, StoreError, Table, archive, keys, log, scan_pages, value,
};

/// Number of records that are read at once.
const PAGE: usize = 256;

/// Summarizes the threads whose first message has a seq in `from..=to`, including archived replies.
///
/// # Errors
/// If the store fails.
pub fn threads(
    read: &dyn Read,
    place: &Place,
    from: u64,
    to: u64,
) -> Result<Vec<Thread>, StoreError> {
    let at = place.key();
    let keyspace = place.keyspace(read);
    let head = log::read_head(&keyspace, &place.group)?.unwrap_or_default();
    let archived = archive::links(&keyspace, &place.group, &head, from..=to)?;
    let (from, to) = related::threads(&at, from, to);
    let most = limits::RESPONSES as usize;
    let found = read.scan(Table::Related, &from, &to, most, Direction::Forward)?;
    let mut threads = BTreeMap::new();
    for (key, stored) in found {
        let Some(Related::Thread(seq)) = Related::parse(&key[at.len()..]) else {
            continue;
        };
        let StoredThread { replies } = value::decode_value(stored)?;
        let (latest, _) = self::replies(read, place, seq, 0, REPLIERS_SEARCHED)?;
        threads.insert(
            seq,
            Thread {
                seq,
                replies,
                last: latest.last().copied().unwrap_or_default(),
                repliers: repliers(read, &at, &latest)?,
            },
        );
    }
    for (seq, links) in archived {
        let Some(last) = links.replies.last() else {
            continue;
        };
        let thread = threads.entry(seq).or_default();
        (thread.seq, thread.last) = (seq, thread.last.max(*last));
        thread.replies += links.replies.len() as u64;
        for by in links.repliers {
            if thread.repliers.len() < REPLIERS && !thread.repliers.contains(&by.user) {
                thread.repliers.push(by.user);
            }
        }
    }
    Ok(threads.into_values().take(most).collect())
}

/// The last users who have sent these replies, the latest first.
fn repliers(read: &dyn Read, place: &[u8], replies: &[u64]) -> Result<Vec<Bytes>, StoreError> {
    let mut users = Vec::new();
    for seq in replies.iter().rev() {
        if users.len() == REPLIERS {
            break;
        }
        let stored = read.get(Table::Log, &[place, &seq.to_be_bytes()].concat())?;
        if let Some(Outline { header, .. }) = stored.as_ref().and_then(Outline::of)
            && !header.sender.is_empty()
            && !users.contains(&header.sender)
        {
            users.push(header.sender);
        }
    }
    Ok(users)
}

/// Returns the seqs of up to `limit` last replies in a thread before the entry `before` (0: no
/// bound), in order, and whether there are earlier ones.
///
/// # Errors
/// If the store fails.
pub fn replies(
    read: &dyn Read,
    place: &Place,
    root: u64,
    before: u64,
    limit: usize,
) -> Result<(Vec<u64>, bool), StoreError> {
    let at = place.key();
    let (from, mut to) = related::replies(&at, root);
    if before > 0 {
        to = Related::Reply { root, seq: before }.key(&at);
    }
    let found = read.scan(Table::Related, &from, &to, limit + 1, Direction::Backward)?;
    let seqs = found.iter().take(limit).rev();
    let seqs = seqs.filter_map(|(key, _)| match Related::parse(&key[at.len()..]) {
        Some(Related::Reply { seq, .. }) => Some(seq),
        _ => None,
    });
    Ok((seqs.collect(), found.len() > limit))
}

/// The seq of the recall of a message, or of its latest edit.
///
/// # Errors
/// If the store fails.
pub fn latest_change(
    read: &dyn Read,
    place: &Place,
    target: u64,
) -> Result<Option<u64>, StoreError> {
    let at = place.key();
    let (from, to) = related::changes(&at, target);
    let last = read.scan(Table::Related, &from, &to, 1, Direction::Backward)?;
    Ok(last
        .first()
        .and_then(|(key, _)| match Related::parse(&key[at.len()..]) {
            Some(Related::Change { seq, .. }) => Some(seq),
            _ => None,
        }))
}

/// How an entry refers to another one.
enum Reference {
    /// The entry is a reply in the thread that begins with the message at this seq.
    ToThread(u64),
    Changes {
        /// The seq of the message that the entry edits or recalls.
        target: u64,
        /// True for a recall, false for an edit.
        recalls: bool,
    },
}

impl Reference {
    fn by(outline: &Outline) -> Option<Self> {
        let header = &outline.header;
        match header.kind() {
            Kind::Edit | Kind::Recall if header.target > 0 => Some(Self::Changes {
                target: header.target,
                recalls: header.kind() == Kind::Recall,
            }),
            Kind::Message | Kind::Action if header.thread > 0 => {
                // A thread begins before its replies.
                (header.thread < header.seq).then_some(Self::ToThread(header.thread))
            }
            _ => None,
        }
    }
}

/// Whether an entry refers to another one.
pub(super) fn concerns(outline: &Outline) -> bool {
    Reference::by(outline).is_some() || !outline.header.anonymizes.is_empty()
}

/// The changes that a batch makes to table Related.
pub(super) struct RelatedEntries<'a> {
    /// The store before the batch.
    read: &'a dyn Read,
    /// The records that the batch has changed so far, by key. `None`: deleted.
    changed: BTreeMap<Bytes, Option<Bytes>>,
    /// The entries of the batch that are replies, with the first message of their thread.
    roots: HashMap<Bytes, u64>,
    /// Ranges of complete groups that the batch deletes.
    cleared: Cleared,
    /// The keys of the entries that lose their text.
    withdrawn: BTreeSet<Bytes>,
    /// The keys in `withdrawn` whose entries also lose their sender's nick.
    forgotten: BTreeSet<Bytes>,
    /// The keys of the entries that lose only their sender's nick.
    anonymized: BTreeSet<Bytes>,
    /// For each group, the edits whose message the batch deletes, as a map from the edit's seq to
    /// the message's seq.
    orphans: BTreeMap<Bytes, BTreeMap<u64, u64>>,
}

impl<'a> RelatedEntries<'a> {
    pub(super) fn over(read: &'a dyn Read) -> Self {
        Self {
            read,
            changed: BTreeMap::new(),
            roots: HashMap::new(),
            cleared: Cleared::default(),
            withdrawn: BTreeSet::new(),
            forgotten: BTreeSet::new(),
            anonymized: BTreeSet::new(),
            orphans: BTreeMap::new(),
        }
    }

    /// Processes a change. Adds its immediate effects to `out`.
    pub(super) fn index(&mut self, op: &Op, out: &mut Batch) -> Result<(), StoreError> {
        match op {
            _ if op.table() != Table::Log => Ok(()),
            Op::Put { key, value, .. } => self.put(key, value),
            Op::Delete { key, .. } => self.part(key, &keys::successor(key)),
            Op::DeleteRange { from, to, .. } => self.range(from, to, out),
        }
    }

    /// Indexes a log entry that the batch writes. Ignores an unreadable one.
    pub(super) fn put(&mut self, key: &Bytes, stored: &Bytes) -> Result<(), StoreError> {
        let (Some((place, seq)), Some(outline)) = (entry_of(key), Outline::of(stored)) else {
            return Ok(());
        };
        for message in &outline.header.anonymizes {
            let versions = self.versions(place, *message)?;
            self.anonymized.extend(versions);
        }
        match Reference::by(&outline) {
            Some(Reference::ToThread(root)) => {
                self.roots.insert(key.clone(), root);
                // A repair of the log writes entries again. The entry may have been recalled
                // while it was unreadable.
                if outline.erased || self.is_recalled(place, seq)? {
                    self.withdraw(place, root, seq)
                } else {
                    self.add_reply(place, root, seq)
                }
            }
            Some(Reference::Changes { target, recalls }) => {
                let change = Related::Change {
                    target,
                    recalls,
                    seq,
                };
                self.changed.insert(change.key(place), Some(Bytes::new()));
                if recalls {
                    self.withdraw_text(place, target, outline.header.forgets)?;
                } else if self.is_recalled(place, target)? {
                    self.withdrawn.insert(key.clone());
                }
                match self.root_of(place, target)? {
                    Some(root) if recalls => self.withdraw(place, root, target),
                    _ => Ok(()),
                }
            }
            None => Ok(()),
        }
    }

    /// A record of table Related, after the changes of the batch so far.
    fn get(&self, key: &Bytes) -> Result<Option<Bytes>, StoreError> {
        match self.changed.get(key) {
            Some(value) => Ok(value.clone()),
            None if self.cleared.contains(key) => Ok(None),
            None => self.read.get(Table::Related, key),
        }
    }

    fn is_recalled(&self, place: &[u8], seq: u64) -> Result<bool, StoreError> {
        let recall = |seq_of_recall| {
            let change = Related::Change {
                target: seq,
                recalls: true,
                seq: seq_of_recall,
            };
            change.key(place)
        };
        let (from, to) = (recall(0), recall(u64::MAX));
        let mut written = self.changed.range(from.clone()..to.clone());
        if written.any(|(_, value)| value.is_some()) {
            return Ok(true);
        }
        if self.cleared.contains(&from) {
            return Ok(false);
        }
        let stored = self
            .read
            .scan(Table::Related, &from, &to, PAGE, Direction::Forward)?;
        Ok(stored
            .iter()
            .any(|(key, _)| !self.changed.contains_key(key)))
    }

    /// The first message of the thread in which an entry is a reply.
    fn root_of(&self, place: &[u8], seq: u64) -> Result<Option<u64>, StoreError> {
        let key = Bytes::from([place, &seq.to_be_bytes()].concat());
        if let Some(root) = self.roots.get(&key) {
            return Ok(Some(*root));
        }
        if self.cleared.contains(&key) {
            return Ok(None);
        }
        let stored = self.read.get(Table::Log, &key)?;
        let refers = stored.as_ref().and_then(Outline::of);
        Ok(match refers.as_ref().and_then(Reference::by) {
            Some(Reference::ToThread(root)) => Some(root),
            _ => None,
        })
    }

    fn add_reply(&mut self, place: &[u8], root: u64, seq: u64) -> Result<(), StoreError> {
        let reply = Related::Reply { root, seq }.key(place);
        if self.get(&reply)?.is_none() {
            self.changed.insert(reply, Some(Bytes::new()));
            self.count(place, root, |replies| replies + 1)?;
        }
        Ok(())
    }

    /// Removes the reply `seq` from the thread of `root`, and from its count of replies.
    fn withdraw(&mut self, place: &[u8], root: u64, seq: u64) -> Result<(), StoreError> {
        without!(RecalledReply => { return Ok(()); });
        let reply = Related::Reply { root, seq }.key(place);
        if self.get(&reply)?.is_some() {
            self.changed.insert(reply, None);
            self.count(place, root, |replies| replies.saturating_sub(1))?;
        }
        Ok(())
    }

    /// Applies `change` to the number of replies of `root`. At zero, deletes the thread's record.
    fn count(
        &mut self,
        place: &[u8],
        root: u64,
        change: impl Fn(u64) -> u64,
    ) -> Result<(), StoreError> {
        let key = Related::Thread(root).key(place);
        let StoredThread { replies } = match self.get(&key)? {
            Some(stored) => value::decode_value(stored)?,
            None => StoredThread::default(),
        };
        let replies = change(replies);
        let stored = (replies > 0).then(|| value::encode_value(&StoredThread { replies }));
        self.changed.insert(key, stored);
        Ok(())
    }

    /// Updates the index for the deletion of the keys `[from, to)` of table Log.
    fn range(&mut self, from: &Bytes, to: &Bytes, out: &mut Batch) -> Result<(), StoreError> {
        let cut = SplitRange::of(from, to);
        for (from, to) in &cut.parts {
            self.part(from, to)?;
        }
        if let Some((from, to)) = cut.whole {
            let within = |key: &Bytes| from <= *key && *key < to;
            self.changed.retain(|key, _| !within(key));
            self.roots.retain(|key, _| !within(key));
            self.withdrawn.retain(|key| !within(key));
            out.delete_range(Table::Related, from.clone(), to.clone());
            self.cleared.0.push((from, to));
        }
        Ok(())
    }

    /// Updates the index for the deletion of a part of one group's log. An entry refers only to
    /// earlier ones, so deleting the beginning of a long log reads few records.
    fn part(&mut self, from: &Bytes, to: &Bytes) -> Result<(), StoreError> {
        let Ok((_, rest)) = Place::split(from) else {
            return Ok(());
        };
        let place = from.slice(..from.len() - rest.len());
        let deleted = seq_at(&place, from)..seq_at(&place, to);
        self.roots.retain(|key, _| !(from <= key && key < to));
        self.withdrawn.retain(|key| !(from <= key && key < to));
        for range in related::entries_about(&place, deleted.end) {
            self.remove_in(&place, range, &deleted)?;
        }
        Ok(())
    }

    /// Removes those records in a range of keys that are about the deleted entries.
    fn remove_in(
        &mut self,
        place: &[u8],
        (begin, end): (Bytes, Bytes),
        deleted: &std::ops::Range<u64>,
    ) -> Result<(), StoreError> {
        let written = self.changed.range(begin.clone()..end.clone());
        let written = written.filter(|(_, value)| value.is_some());
        for key in written.map(|(key, _)| key.clone()).collect::<Vec<_>>() {
            self.remove(place, key, deleted)?;
        }
        if self.cleared.contains(&begin) {
            return Ok(());
        }
        for page in scan_pages(self.read, Table::Related, (begin, end), PAGE) {
            for (key, _) in page? {
                if !self.changed.contains_key(&key) {
                    self.remove(place, key, deleted)?;
                }
            }
        }
        Ok(())
    }

    /// Removes the record of a reply or a change whose seq is in `deleted`, the deleted entries. An
    /// edit that outlives its message is added to `orphans` instead.
    fn remove(
        &mut self,
        place: &[u8],
        key: Bytes,
        deleted: &std::ops::Range<u64>,
    ) -> Result<(), StoreError> {
        match Related::parse(&key[place.len()..]) {
            Some(Related::Reply { root, seq }) if deleted.contains(&seq) => {
                self.withdraw(place, root, seq)
            }
            Some(Related::Change { seq, .. }) if deleted.contains(&seq) => {
                self.changed.insert(key, None);
                Ok(())
            }
            Some(Related::Change {
                target,
                recalls: false,
                seq,
            }) if deleted.contains(&target) => {
                let edits = self.orphans.entry(Bytes::copy_from_slice(place));
                edits.or_default().insert(seq, target);
                Ok(())
            }
            _ => Ok(()),
        }
    }

    /// Marks for erasure the edits whose message was deleted permanently (a *cut*), because an edit
    /// contains the whole text of its message. Only messages up to the head's floor count as cut:
    /// installing a snapshot also deletes the beginning of a log, but then writes it again.
    fn withdraw_orphans(&mut self, after: &After) -> Result<(), StoreError> {
        for (place, edits) in &self.orphans {
            let head = after.get(Table::Heads, place)?;
            let head = head.and_then(|stored| value::decode_value::<Head>(stored).ok());
            let floor = head.map_or(0, |head| head.floor_seq());
            for (seq, _) in edits.iter().filter(|(_, message)| **message <= floor) {
                let key = Bytes::from([&place[..], &seq.to_be_bytes()].concat());
                let stored = self.read.get(Table::Log, &key)?;
                let outline = stored.as_ref().and_then(Outline::of);
                // Skips an edit that is already erased: each later cut meets it again, and must not
                // cause another rewrite of its file.
                if outline.is_none_or(|edit| !edit.erased) {
                    self.withdrawn.insert(key);
                }
            }
        }
        Ok(())
    }

    /// Marks a message and all its edits for the erasure of their text. With `forgets`, they also
    /// lose their nicks.
    fn withdraw_text(
        &mut self,
        place: &[u8],
        target: u64,
        forgets: bool,
    ) -> Result<(), StoreError> {
        for key in self.versions(place, target)? {
            if forgets {
                self.forgotten.insert(key.clone());
            }
            self.withdrawn.insert(key);
        }
        Ok(())
    }

    /// The keys in table Log of a message and all its edits.
    fn versions(&self, place: &[u8], target: u64) -> Result<Vec<Bytes>, StoreError> {
        let (from, to) = related::edits(place, target);
        let written = self.changed.range(from.clone()..to.clone());
        let written = written.filter(|(_, value)| value.is_some());
        let mut edits: Vec<Bytes> = written.map(|(key, _)| key.clone()).collect();
        if !self.cleared.contains(&from) {
            let limit = usize::MAX;
            let stored = (self.read).scan(Table::Related, &from, &to, limit, Direction::Forward)?;
            edits.extend(stored.into_iter().map(|(key, _)| key));
        }
        let edits = edits
            .iter()
            .filter_map(|key| match Related::parse(&key[place.len()..])? {
                Related::Change { seq, .. } => Some(seq),
                _ => None,
            });
        let key = |seq: u64| Bytes::from([place, &seq.to_be_bytes()].concat());
        Ok(edits.chain([target]).map(key).collect())
    }

    /// Adds the changed records, and removes the text of recalled messages and the nicks of
    /// anonymized ones.
    pub(super) fn finish(mut self, out: &mut Batch) -> Result<(), StoreError> {
        if !self.withdrawn.is_empty() || !self.orphans.is_empty() || !self.anonymized.is_empty() {
            let mut after = After::new(self.read, out);
            for key in &self.anonymized {
                recalled::anonymize(&mut after, key, out)?;
            }
            self.withdraw_orphans(&after)?;
            for key in &self.withdrawn {
                without!(RecallErases => { break; });
                recalled::erase(&mut after, key, out)?;
                if self.forgotten.contains(key) {
                    recalled::blank(&after, key, out)?;
                }
            }
        }
        for (key, value) in self.changed {
            match value {
                Some(value) => out.put(Table::Related, key, value),
                None => out.delete(Table::Related, key),
            }
        }
        Ok(())
    }
}
