//! Brings an index up to date with the store. It compares the head of a group with the progress in
//! the index, so it does not matter how the log has changed: by messages, a cut, a move, an import
//! or a snapshot. A group's *head* is the stored summary of its log, with the last seq. A *cut*
//! deletes old entries.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use folkmoot_storage::keys::slots::{self, Slots, has_slot};
use folkmoot_storage::{Keyspace, Place, Store, StoreError, keys, log, messages};
use folkmoot_wire::proto::{GetMessages, Head, Kind, SealedEntry};
use folkmoot_wire::{GroupId, RegionId};

use crate::document::{Document, find_in};
use crate::index::{Index, Progress, Writer};

/// Maximum number of entries of a group that one step reads, and their maximum total size in bytes.
const STEP: (usize, usize) = (500, 1_000_000);
/// Maximum number of group heads that one step of a sweep reads. A sweep here is a scan of all
/// groups of an area.
const HEADS: usize = 256;
/// No progress is stored for a log that has fewer entries than this and no messages: reading it
/// again is cheaper than a commit.
const SHORT_LOG: u64 = 64;

/// The groups of one shard, identified by region and slots. A split gives a shard another id, but
/// its groups keep their keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Area {
    /// The region of the shard.
    pub region: RegionId,
    /// The range of slots that the shard covers.
    pub slots: Slots,
}

impl Area {
    fn contains(&self, other: &Self) -> bool {
        self.region == other.region
            && self.slots.0 <= other.slots.0
            && other.slots.1 <= self.slots.1
    }

    fn has(&self, place: &Place) -> bool {
        self.region == place.region && has_slot(self.slots, &place.group)
    }

    fn keys(&self) -> (Bytes, Bytes) {
        slots::range(self.region, self.slots.0, self.slots.1)
    }
}

/// An index, and which groups are completely indexed in it.
pub(crate) struct Coverage {
    pub(crate) index: Arc<Index>,
    complete: Vec<Area>,
    behind: BTreeSet<GroupId>,
    uncommitted: BTreeSet<GroupId>,
}

impl Coverage {
    pub(crate) fn has_all_of(&self, place: &Place) -> bool {
        !self.behind.contains(&place.group)
            && !self.uncommitted.contains(&place.group)
            && self.complete.iter().any(|area| area.has(place))
    }

    /// Whether a commit would let a search find more.
    pub(crate) fn needs_commit(&self) -> bool {
        !self.uncommitted.is_empty()
    }
}

#[derive(Debug, thiserror::Error)]
enum StepError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("the log lacks entry {0}")]
    Missing(u64),
    #[error(transparent)]
    Index(#[from] tantivy::TantivyError),
}

/// Whether this is a group in which people write, and not a self group or a record.
pub(crate) fn is_conversation(group: &GroupId) -> bool {
    group.self_user().is_none() && !group.is_record()
}

/// Keeps one index up to date with the logs in the store.
pub(crate) struct Feed {
    pub(crate) writer: Writer,
    store: Arc<dyn Store>,
    /// The areas to index.
    areas: Vec<Area>,
    /// The areas whose heads have not all been compared with the index yet, each with the key at
    /// which the scan continues.
    sweeps: BTreeMap<Area, Bytes>,
    /// Groups whose index is still behind their log.
    behind: BTreeSet<GroupId>,
    /// Groups whose log was unreadable. They are retried at their next change, and at the next
    /// purge.
    stalled: BTreeSet<GroupId>,
}

impl Feed {
    pub(crate) fn new(index: Index, store: Arc<dyn Store>) -> Self {
        Self {
            writer: Writer::new(Arc::new(index)),
            store,
            areas: Vec::new(),
            sweeps: BTreeMap::new(),
            behind: BTreeSet::new(),
            stalled: BTreeSet::new(),
        }
    }

    pub(crate) fn set_areas(&mut self, areas: &[Area]) {
        let complete = self.complete_areas();
        self.sweeps.retain(|area, _| areas.contains(area));
        for area in areas {
            if !complete.iter().any(|known| known.contains(area)) {
                self.sweeps.entry(*area).or_insert_with(|| area.keys().0);
            }
        }
        self.areas = areas.to_vec();
    }

    /// Restarts the scan of all heads. For use when it is unknown which groups have changed.
    pub(crate) fn sweep_again(&mut self) {
        let starts = self.areas.iter().map(|area| (*area, area.keys().0));
        self.sweeps = starts.collect();
    }

    fn complete_areas(&self) -> Vec<Area> {
        let areas = self.areas.iter().copied();
        areas
            .filter(|area| !self.sweeps.contains_key(area))
            .collect()
    }

    pub(crate) fn has_work(&self) -> bool {
        !self.behind.is_empty() || !self.sweeps.is_empty()
    }

    /// Whether the index has all changes up to the last pass.
    pub(crate) fn is_current(&self) -> bool {
        !self.has_work() && self.stalled.is_empty()
    }

    /// Returns the index, and which groups were completely indexed after the last pass.
    pub(crate) fn coverage(&self) -> Coverage {
        Coverage {
            index: Arc::clone(&self.writer.index),
            complete: self.complete_areas(),
            behind: &self.behind | &self.stalled,
            uncommitted: self.writer.uncommitted_groups(),
        }
    }

    /// Indexes the groups in `changed`, then works on the backlog until the deadline `end`. Commits
    /// only after a backlog or many changes, because a commit costs far more than a few messages.
    pub(crate) fn pass(
        &mut self,
        changed: &BTreeSet<GroupId>,
        end: Instant,
    ) -> tantivy::Result<()> {
        for group in changed {
            if self.writer.is_full() {
                self.writer.commit()?;
            }
            self.step(*group)?;
        }
        let had_backlog = self.has_work();
        while self.has_work() && !self.writer.is_full() && Instant::now() < end {
            match self.behind.first().copied() {
                Some(group) => self.step(group)?,
                None if self.sweep() => {}
                None => break,
            }
        }
        if had_backlog || self.writer.has_many_changes() {
            self.writer.commit()?;
        }
        Ok(())
    }

    /// Deletes the groups that this node no longer indexes, and queues the stalled ones again.
    /// Afterwards all changes are committed.
    pub(crate) fn delete_other_groups(&mut self) -> tantivy::Result<()> {
        self.behind.append(&mut self.stalled);
        // The list of groups has only the committed ones.
        self.writer.commit()?;
        for group in self.writer.index.groups()? {
            if matches!(self.replica_of(group), Ok(None)) && self.writer.progress(group)?.is_some()
            {
                self.writer.delete_group(group)?;
            }
        }
        self.writer.commit()
    }

    /// Queues the next groups of an area. Returns false if the store has failed.
    fn sweep(&mut self) -> bool {
        let Some((area, from)) = self.sweeps.pop_first() else {
            return true;
        };
        let keyspace = Keyspace::new(&*self.store, area.region);
        let heads = match log::heads_in(&keyspace, &from, &area.keys().1, HEADS) {
            Ok(heads) => heads,
            Err(error) => {
                tracing::warn!(%error, "cannot read the heads of groups for the search index: trying again");
                self.sweeps.insert(area, from);
                return false;
            }
        };
        if let Some((last, _)) = heads.last() {
            let place = Place {
                region: area.region,
                group: *last,
            };
            self.sweeps.insert(area, keys::successor(&place.key()));
        }
        let groups = heads.into_iter().map(|(group, _)| group);
        self.behind.extend(groups.filter(is_conversation));
        true
    }

    /// Indexes the next batch of a group's entries, and records whether the group is still behind
    /// or has stalled. Fails only if the index does.
    fn step(&mut self, group: GroupId) -> tantivy::Result<()> {
        self.behind.remove(&group);
        let was_stalled = self.stalled.remove(&group);
        match self.catch_up(group) {
            Ok(true) => {}
            Ok(false) => {
                self.behind.insert(group);
            }
            Err(StepError::Index(error)) => return Err(error),
            Err(error) => {
                if !was_stalled {
                    tracing::warn!(%group, %error, "cannot index a group: searches in it are incomplete until its log is readable");
                }
                self.stalled.insert(group);
            }
        }
        Ok(())
    }

    /// Finds the place and head of a group in the indexed areas. During a move there may be two
    /// replicas; the one with the longer log is returned.
    fn replica_of(&self, group: GroupId) -> Result<Option<(Place, Head)>, StoreError> {
        let mut copies = Vec::new();
        for area in (self.areas.iter()).filter(|area| has_slot(area.slots, &group)) {
            let region = area.region;
            let head = log::read_head(&Keyspace::new(&*self.store, region), &group)?;
            copies.extend(head.map(|head| (Place { region, group }, head)));
        }
        Ok(copies.into_iter().max_by_key(|(_, head)| head.seq))
    }

    /// Indexes the next batch of a group's entries. Returns whether the index has reached the
    /// group's head.
    fn catch_up(&mut self, group: GroupId) -> Result<bool, StepError> {
        let known = self.writer.progress(group)?;
        let Some((place, head)) = self.replica_of(group)? else {
            // A replica outside the indexed areas may be back inside in a moment, so its documents
            // stay. If not, a purge deletes them.
            if known.is_some() && log::copies_of(&*self.store, &group)?.is_empty() {
                self.writer.delete_group(group)?;
            }
            return Ok(true);
        };
        let mut progress = self.drop_lost_entries(&place, &head, known)?;
        let keyspace = Keyspace::new(&*self.store, place.region);
        let (after, before) = (progress.seq, head.seq + 1);
        let entries = log::read_entries(&keyspace, &group, after, before, STEP.0, STEP.1);
        let mut has_messages = false;
        // If indexing fails midway, the progress of the entries before the failure must still be
        // stored.
        let indexed = entries.map_err(StepError::from).and_then(|entries| {
            for (seq, entry) in entries {
                if seq != progress.seq + 1 {
                    break;
                }
                has_messages |= self.index_entry(&place, &entry)?;
                (progress.seq, progress.chain) = (seq, chain_start(&entry.chain));
            }
            Ok(())
        });
        let is_needed = known.is_some() || has_messages || head.seq >= SHORT_LOG;
        if is_needed && known != Some(progress) {
            self.writer.set_progress(group, progress);
        }
        indexed?;
        if progress.seq == after && after < head.seq {
            return Err(StepError::Missing(after + 1));
        }
        Ok(progress.seq >= head.seq)
    }

    /// Deletes from the index the messages that the log no longer has. Returns the group's progress
    /// after that.
    fn drop_lost_entries(
        &mut self,
        place: &Place,
        head: &Head,
        known: Option<Progress>,
    ) -> Result<Progress, StepError> {
        let group = place.group;
        let floor = head.seq_before_first();
        let nothing = Progress {
            floor,
            seq: floor,
            chain: 0,
        };
        let Some(mut progress) = known else {
            return Ok(nothing);
        };
        if progress.seq > head.seq {
            // After a crash, the store is behind the index until it has applied its journal again.
            self.writer.delete_range(group, head.seq + 1..=u64::MAX)?;
            (progress.seq, progress.chain) = (head.seq, chain_start(&head.chain));
        }
        let last = log::read_entry(&place.keyspace(&*self.store), &group, progress.seq)?;
        let is_other_history = progress.seq > progress.floor
            && last.is_some_and(|last| chain_start(&last.chain) != progress.chain);
        if is_other_history || floor < progress.floor || floor > progress.seq {
            self.writer.delete_group(group)?;
            return Ok(nothing);
        }
        if floor > progress.floor {
            self.writer.delete_range(group, 1..=floor)?;
            progress.floor = floor;
        }
        Ok(progress)
    }

    /// Adds a message to the index, or applies an edit or a recall. Returns whether a document was
    /// added.
    fn index_entry(&mut self, place: &Place, entry: &SealedEntry) -> Result<bool, StepError> {
        let header = entry.decode_header().unwrap_or_default();
        match header.kind() {
            Kind::Recall if !header.anonymizes.is_empty() => {
                let mut has_added = false;
                for seq in &header.anonymizes {
                    has_added |= self.index_again(place, *seq)?;
                }
                Ok(has_added)
            }
            Kind::Edit | Kind::Recall => self.index_again(place, header.target),
            _ => self.add_document(place, Document::of(entry, None)),
        }
    }

    /// Replaces the document of a message that has changed. Returns whether it still has one.
    fn index_again(&mut self, place: &Place, seq: u64) -> Result<bool, StepError> {
        let wanted = GetMessages {
            seqs: vec![seq],
            ..GetMessages::default()
        };
        let found = messages(&*self.store, place, &wanted, 0)?;
        self.writer.delete(place.group, seq)?;
        let message = find_in(&found, seq);
        self.add_document(
            place,
            message.and_then(|(entry, change)| Document::of(entry, change)),
        )
    }

    fn add_document(
        &mut self,
        place: &Place,
        document: Option<Document>,
    ) -> Result<bool, StepError> {
        if let Some(document) = &document {
            self.writer.add(place.group, document)?;
        }
        Ok(document.is_some())
    }
}

/// The first eight bytes of a chain hash as a number; 0 if it is shorter.
fn chain_start(chain: &[u8]) -> u64 {
    chain
        .first_chunk()
        .map_or(0, |start| u64::from_be_bytes(*start))
}
