//! What a group's head and rows say about its archived entries, without reading the archive's
//! objects. An archive consists of parts: runs of consecutive entries, each stored as one object.

use std::collections::BTreeMap;

use folkmoot_crdt::hlc::Hlc;
use prost::Message;

use crate::MentionHeader;
use crate::ObjectId;
use crate::entry::EntryError;
use crate::entry::files::named_by;
use crate::limits::retention::PART_MENTIONS;
use crate::limits::threads::REPLIERS;
use crate::proto::{
    AddPart, ArchivedMention, EntryFiles, EntryHeader, Floor, Head, Kind, LinksValue, PartValue,
    Replier, SealedEntry, StalePartValue,
};

/// The error detail with which applying a command asks the proposer to supply
/// `HoldCheck.archived_headers`.
pub const NEEDS_HEADERS: &str = "the message is in the archive, which does not answer: try again";

/// The flag bits of a value in `PartValue.steps`. The bits above them hold the time.
const COUNTABLE: u64 = 1;
const MENTIONS_ALL: u64 = 2;
const BEGINS_THREAD: u64 = 4;
const IMPORTED: u64 = 8;
const TIME_SHIFT: u32 = 4;

impl Head {
    /// The seq of the last entry that is deleted or archived, and so in no node's store; 0 if there
    /// is none.
    #[must_use]
    pub fn seq_before_stored(&self) -> u64 {
        let archived = self.archived.as_ref().map_or(0, |last| last.seq);
        archived.max(self.floor_seq())
    }

    /// Whether the entry `seq` exists only in the archive.
    #[must_use]
    pub fn is_archived(&self, seq: u64) -> bool {
        self.floor_seq() < seq && seq <= self.seq_before_stored()
    }

    /// Whether any entry exists only in the archive.
    #[must_use]
    pub fn has_archive(&self) -> bool {
        self.floor_seq() < self.seq_before_stored()
    }
}

/// A part of an archive, as its row describes it.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Part {
    /// The seq of its last entry.
    pub last: u64,
    pub value: PartValue,
}

impl Part {
    /// The seq before its first entry.
    #[must_use]
    pub fn after(&self) -> u64 {
        self.last.saturating_sub(self.value.steps.len() as u64)
    }

    /// The position after this part, as a `Floor`: the seq, the running counts and the chain value
    /// of its last entry.
    #[must_use]
    pub fn end(&self) -> Floor {
        Floor {
            seq: self.last,
            count: self.value.count,
            at_all: self.value.at_all,
            chain: self.value.chain.clone(),
        }
    }

    /// Like [`EntryHeader::can_begin_thread`], for the archived entry `seq`.
    #[must_use]
    pub fn can_begin_thread(&self, seq: u64) -> bool {
        self.has_bit(seq, BEGINS_THREAD)
    }

    /// Like [`EntryHeader::is_imported_message`], for the archived entry `seq`.
    #[must_use]
    pub fn is_imported_message(&self, seq: u64) -> bool {
        self.has_bit(seq, IMPORTED)
    }

    fn has_bit(&self, seq: u64, bit: u64) -> bool {
        let at = seq.checked_sub(self.after() + 1);
        let step = at.and_then(|at| self.value.steps.get(at as usize));
        step.is_some_and(|step| step & bit != 0)
    }

    /// Returns a header with only the seq, the time in milliseconds and the running counts of the
    /// entry `seq`, if it is in this part.
    #[must_use]
    pub fn position(&self, seq: u64) -> Option<EntryHeader> {
        let length = seq.checked_sub(self.after()).filter(|length| *length > 0)?;
        let (earlier, later) = self.value.steps.split_at_checked(length as usize)?;
        let later_with = |bit| later.iter().filter(|step| **step & bit != 0).count() as u64;
        Some(EntryHeader {
            seq,
            hlc: Hlc::from_parts(sum_ms(earlier), 0).as_u64(),
            count: self.value.count.saturating_sub(later_with(COUNTABLE)),
            at_all: self.value.at_all.saturating_sub(later_with(MENTIONS_ALL)),
            ..EntryHeader::default()
        })
    }

    /// Returns blank entries without a kind, which replace those of a lost object. They
    /// keep the times and counts, and the chain from which the next entry continues.
    #[must_use]
    pub fn lost_entries(&self) -> Vec<SealedEntry> {
        let mut entries = Vec::new();
        for mut header in (self.after() + 1..=self.last).filter_map(|seq| self.position(seq)) {
            let id = [
                &header.hlc.to_be_bytes()[..],
                &header.seq.to_be_bytes()[4..],
            ]
            .concat();
            header.id = id.into();
            let entry = SealedEntry {
                header: header.encode_to_vec().into(),
                chain: self.value.chain.clone(),
                ..SealedEntry::default()
            };
            entries.push(entry.blanked());
        }
        entries
    }

    /// Records in `PartValue.recalled` which messages of this part `stale` lists as recalled or
    /// forgotten. The part's next object will lack their texts.
    pub fn note_recalls(&mut self, stale: &StalePartValue) {
        let seqs = self.after() + 1..=self.last;
        let lost = stale.recalled.iter().chain(&stale.forgotten);
        let recalled = &mut self.value.recalled;
        recalled.extend(lost.filter(|seq| seqs.contains(*seq)));
        recalled.sort_unstable();
        recalled.dedup();
    }

    /// Returns the seq and the running counts of each recalled entry, newest first. `before` has
    /// the counts of the entry before the part, because the first step does not tell whether its
    /// entry raised them.
    pub fn recalled_entries(&self, before: &Floor) -> impl Iterator<Item = MentionHeader> {
        let (mut count, mut at_all) = (self.value.count, self.value.at_all);
        let newest_first = (1..=self.last).rev().zip(self.value.steps.iter().rev());
        newest_first.filter_map(move |(seq, step)| {
            let countable = step & COUNTABLE != 0 && count > before.count;
            let mentions_all = step & MENTIONS_ALL != 0 && at_all > before.at_all;
            let is_recalled = self.value.recalled.binary_search(&seq).is_ok();
            let header = is_recalled.then(|| MentionHeader {
                seq,
                countable,
                count,
                at_all,
                mentions_all,
                ..MentionHeader::default()
            });
            count = count.saturating_sub(u64::from(countable));
            at_all = at_all.saturating_sub(u64::from(mentions_all));
            header
        })
    }

    /// Removes the entries up to and including `seq` from the part's row.
    pub fn begin_after(&mut self, seq: u64) {
        self.value.recalled.retain(|recalled| *recalled > seq);
        self.value.mentions.retain(|mention| mention.seq > seq);
        self.value.files.retain(|files| files.message > seq);
        let length = seq.min(self.last).saturating_sub(self.after()) as usize;
        let dropped: Vec<u64> = self.value.steps.drain(..length).collect();
        if let Some(first) = self.value.steps.first_mut() {
            *first = first.saturating_add(sum_ms(&dropped) << TIME_SHIFT);
        }
    }
}

fn sum_ms(steps: &[u64]) -> u64 {
    steps
        .iter()
        .fold(0, |ms, step| ms.saturating_add(step >> TIME_SHIFT))
}

/// Builds `PartValue.steps` for consecutive entries. Each step has the milliseconds since the entry
/// before (for the first, since 1970), and the entry's flag bits.
fn steps_of(headers: &[EntryHeader]) -> Vec<u64> {
    let mut before = (0, 0, 0);
    let step = |header: &EntryHeader| {
        let now = (header.hlc_ms(), header.count, header.at_all);
        let (ms, count, at_all) = std::mem::replace(&mut before, now);
        (now.0.saturating_sub(ms) << TIME_SHIFT)
            + u64::from(header.count > count) * COUNTABLE
            + u64::from(header.at_all > at_all) * MENTIONS_ALL
            + u64::from(header.can_begin_thread()) * BEGINS_THREAD
            + u64::from(header.is_imported_message()) * IMPORTED
    };
    headers.iter().map(step).collect()
}

/// Builds `PartValue.mentions`: the last `PART_MENTIONS` mentions in these consecutive entries,
/// without those that a later one of the entries removes.
fn mentions_of(headers: &[EntryHeader]) -> Vec<ArchivedMention> {
    let mut mentions: Vec<ArchivedMention> = Vec::new();
    for header in headers {
        if header.countable {
            let (seq, users) = (header.seq, header.named().cloned());
            mentions.extend(users.map(|user| ArchivedMention { seq, user }));
        } else if !header.removed_mentions.is_empty() {
            let removed = &header.removed_mentions;
            mentions.retain(|one| one.seq != header.target || !removed.contains(&one.user));
        }
    }
    mentions.split_off(mentions.len().saturating_sub(PART_MENTIONS))
}

impl AddPart {
    /// Builds the command that archives these consecutive entries. The fields that describe the
    /// object are left empty.
    ///
    /// # Errors
    /// If a header is invalid.
    pub fn of(entries: &[SealedEntry]) -> Result<Self, EntryError> {
        let headers = entries.iter().map(SealedEntry::decode_header);
        let headers = headers.collect::<Result<Vec<_>, _>>()?;
        let mut links = BTreeMap::<u64, LinksValue>::new();
        let (mut files, mut recalled) = (Vec::new(), Vec::new());
        for (header, entry) in headers.iter().zip(entries) {
            recalled.extend((header.countable && entry.is_erased()).then_some(header.seq));
            files.extend(EntryFiles::of(header, entry));
            match (header.kind(), header.thread_root()) {
                (Kind::Edit, _) => links.entry(header.target).or_default().edit = header.seq,
                (Kind::Recall, _) if header.anonymizes.is_empty() => {
                    links.entry(header.target).or_default().recall = header.seq;
                }
                (_, Some(root)) if !entry.is_erased() => {
                    links.entry(root).or_default().add_reply(header)
                }
                _ => {}
            }
        }
        let end = headers.last().zip(entries.last());
        let end = end.map_or_else(Floor::default, |(header, entry)| Floor::at(header, entry));
        Ok(Self {
            last: end.seq,
            part: Some(PartValue {
                count: end.count,
                at_all: end.at_all,
                chain: end.chain,
                steps: steps_of(&headers),
                targets: links.keys().copied().collect(),
                files,
                recalled,
                mentions: mentions_of(&headers),
                ..PartValue::default()
            }),
            links: links.into_values().collect(),
            read_to: 0,
        })
    }
}

impl EntryFiles {
    /// The files that an entry names; `None` if it names none or is erased.
    fn of(header: &EntryHeader, entry: &SealedEntry) -> Option<Self> {
        let files = named_by(header, &entry.body);
        (!entry.is_erased() && !files.is_empty()).then(|| Self {
            message: entry.edited_message().unwrap_or(header.seq),
            ids: files.iter().flat_map(ObjectId::to_bytes).collect(),
        })
    }

    /// The ids of the files.
    pub fn objects(&self) -> impl Iterator<Item = ObjectId> {
        let ids = self.ids.chunks(ObjectId::LEN);
        ids.filter_map(|id| ObjectId::from_slice(id).ok())
    }
}

impl LinksValue {
    fn add_reply(&mut self, reply: &EntryHeader) {
        let (seq, user) = (reply.seq, reply.sender.clone());
        self.replies.push(seq);
        if !user.is_empty() {
            self.repliers.retain(|by| by.user != user);
            self.repliers.insert(0, Replier { seq, user });
            self.repliers.truncate(REPLIERS);
        }
    }
}

impl StalePartValue {
    /// Removes the files of recalled and forgotten messages from `files`, a `PartValue.files`.
    pub fn drop_files(&self, files: &mut Vec<EntryFiles>) {
        files.retain(|EntryFiles { message, .. }| {
            !self.recalled.contains(message) && !self.forgotten.contains(message)
        });
    }

    /// Returns an entry of the archived object as readers may see it: erased if its message was
    /// recalled, blank if it was forgotten, and without its nick if it was anonymized.
    #[must_use]
    pub fn current(&self, seq: u64, entry: &SealedEntry) -> SealedEntry {
        let message = entry.edited_message().unwrap_or(seq);
        let is_recalled = self.recalled.contains(&message);
        let is_anonymized = self.anonymized.contains(&message);
        if self.forgotten.contains(&message) || (is_recalled && is_anonymized) {
            entry.blanked()
        } else if is_recalled {
            entry.erased()
        } else if is_anonymized {
            entry.anonymized()
        } else {
            entry.clone()
        }
    }
}

impl EntryHeader {
    /// Whether this entry is a placeholder for one whose archive object was lost. See
    /// [`Part::lost_entries`].
    #[must_use]
    pub fn is_lost(&self) -> bool {
        self.blank && self.kind == Kind::Unspecified as i32
    }

    /// Whether this is a message from an import, which the running count leaves out.
    #[must_use]
    pub fn is_imported_message(&self) -> bool {
        matches!(self.kind(), Kind::Message | Kind::Action) && self.said_ms > 0
    }

    /// Whether this is a message that is no reply itself.
    #[must_use]
    pub fn can_begin_thread(&self) -> bool {
        matches!(self.kind(), Kind::Message | Kind::Action) && self.thread == 0
    }

    /// The first message of the thread in which this entry is a reply.
    #[must_use]
    pub fn thread_root(&self) -> Option<u64> {
        let is_message = matches!(self.kind(), Kind::Message | Kind::Action);
        (is_message && (1..self.seq).contains(&self.thread)).then_some(self.thread)
    }
}

#[cfg(test)]
mod tests;
