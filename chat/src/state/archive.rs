//! What apply knows about archived entries. Apply has only the rows that describe them, and never
//! reads the bucket.
//!
//! A part is a run of consecutive entries that is archived as one object.

use bytes::Bytes;
use folkmoot_wire::archive::{NEEDS_HEADERS, Part};
use folkmoot_wire::limits::retention::{CUT_ENTRIES, LINK_ROWS};
use folkmoot_wire::proto::{Append, EntryHeader, HoldCheck, LinksValue, PartValue, StalePartValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, limits, version, without};
use prost::Message;

use super::group::Group;
use crate::answer::{ApplyError, Checked};

/// The content to remove from an archived message and its edits: the text, the sender's nick, or
/// both.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Removed {
    Text,
    Nick,
    TextAndNick,
}

impl Group<'_> {
    pub(crate) fn is_archived(&mut self, seq: u64) -> Result<bool, ApplyError> {
        let head = self.state.view.cached_head(&self.id)?;
        Ok(head.is_some_and(|head| head.is_archived(seq)))
    }

    /// Returns the part of the archive that contains the entry `seq`, or `None` if the entry is not
    /// archived.
    pub(crate) fn part_with(&mut self, seq: u64) -> Result<Option<Part>, ApplyError> {
        if !self.is_archived(seq)? {
            return Ok(None);
        }
        let keys = self.row_keys_between(RowKey::Part(seq), RowKey::Part(u64::MAX), 1)?;
        let [key @ RowKey::Part(last)] = keys[..] else {
            return Ok(None);
        };
        Ok(self.row(key)?.map(|value| Part { last, value }))
    }

    /// The header of a stored entry, or the [`Part::position`] of an archived one.
    pub(crate) fn position(&mut self, seq: u64) -> Result<Option<EntryHeader>, ApplyError> {
        match self.part_with(seq)? {
            Some(part) => Ok(part.position(seq)),
            None => self.header(seq),
        }
    }

    /// Lets the rules see the archived messages that an entry answers or edits, if the proposer has
    /// added their headers.
    pub(crate) fn take_headers_of(&mut self, append: &Append) -> Result<(), ApplyError> {
        match &append.hold_check {
            Some(check) => self.take_headers(&check.archived_headers),
            None => Ok(()),
        }
    }

    /// Lets the rules see the archived messages with these encoded headers.
    pub(crate) fn take_headers(&mut self, headers: &[Bytes]) -> Result<(), ApplyError> {
        // Before version 17, these headers are ignored. From then on, they are kept.
        match self.supports(version::APPLY_17) {
            true => self.keep_headers(headers),
            false => Ok(()),
        }
    }

    /// Adds the headers of archived entries to `archived_headers`, and ignores all others.
    fn keep_headers(&mut self, headers: &[Bytes]) -> Result<(), ApplyError> {
        for encoded in headers {
            if let Ok(header) = EntryHeader::decode(encoded.clone())
                && self.is_archived(header.seq)?
            {
                self.archived_headers.push(header);
            }
        }
        Ok(())
    }

    /// Lets the rules of a recall see its archived targets, or asks the proposer for their headers.
    pub(crate) fn require_headers(
        &mut self,
        check: Option<&HoldCheck>,
        seqs: &[u64],
    ) -> Checked<()> {
        let Some(check) = check else {
            return Ok(());
        };
        self.keep_headers(&check.archived_headers)?;
        for seq in seqs {
            if self.is_archived(*seq)? && self.header(*seq)?.is_none() {
                let fault = Fault::new(Code::Busy, NEEDS_HEADERS);
                return Err(fault.retry_after(limits::BUSY_RETRY_MS).into());
            }
        }
        Ok(())
    }

    /// Applies a recall to archived entries. The store does that by itself for the entries that it
    /// holds.
    pub(super) fn recall_in_archive(&mut self, recall: &EntryHeader) -> Result<(), ApplyError> {
        without!(PartRecalls => { return Ok(()); });
        if !recall.anonymizes.is_empty() {
            for seq in &recall.anonymizes {
                self.remove_in_archive(*seq, Removed::Nick)?;
            }
            return Ok(());
        }
        let (seq, removed) = match recall.forgets {
            true => (recall.target, Removed::TextAndNick),
            false => (recall.target, Removed::Text),
        };
        let Some(part) = self.remove_in_archive(seq, removed)? else {
            return Ok(());
        };
        let roots = match self.header(seq)? {
            Some(header) => Vec::from_iter(header.thread_root()),
            None => part.value.targets,
        };
        for key in roots.into_iter().map(|root| RowKey::Links(root, part.last)) {
            let mut links: LinksValue = self.row_or_default(key)?;
            if links.replies.contains(&seq) {
                links.replies.retain(|reply| *reply != seq);
                links.repliers.retain(|by| by.seq != seq);
                links.changed = self.timestamp_after(links.changed);
                return self.put(key, links);
            }
        }
        Ok(())
    }

    /// Records that the content `removed` must be erased from the archived message `seq` and its
    /// archived edits. Returns the archive part that contains the message; `None` if no part does.
    fn remove_in_archive(
        &mut self,
        seq: u64,
        removed: Removed,
    ) -> Result<Option<Part>, ApplyError> {
        let head = self.head()?.unwrap_or_default();
        if !head.has_archive() || seq > head.seq_before_stored() {
            return Ok(None);
        }
        self.erase_archived_edits(seq, seq, removed)?;
        let part = self.part_with(seq)?;
        if let Some(part) = &part {
            self.mark_stale(part.last, seq, removed)?;
        }
        Ok(part)
    }

    /// Forgets the archived entries `first..=last`, which a cut deletes.
    pub(crate) fn cut_archive(&mut self, first: u64, last: u64) -> Result<(), ApplyError> {
        let (from, to) = (RowKey::Part(first), RowKey::Part(last + 1));
        for key in self.row_keys_between(from, to, CUT_ENTRIES as usize)? {
            if let RowKey::Part(part) = key {
                for target in self.row_or_default::<PartValue>(key)?.targets {
                    self.delete(RowKey::Links(target, part))?;
                }
                self.delete(RowKey::StalePart(part))?;
                self.delete(key)?;
            }
        }
        self.erase_archived_edits(first, last, Removed::Text)
    }

    /// Marks the archived edits of the messages `first..=last` for erasure, because an edit
    /// contains the whole text of its message.
    fn erase_archived_edits(
        &mut self,
        first: u64,
        last: u64,
        removed: Removed,
    ) -> Result<(), ApplyError> {
        let (from, to) = (RowKey::Links(first, 0), RowKey::Links(last, u64::MAX));
        for key in self.row_keys_between(from, to, LINK_ROWS)? {
            if let RowKey::Links(message, part) = key
                && self.row_or_default::<LinksValue>(key)?.edit > last
            {
                self.mark_stale(part, message, removed)?;
            }
        }
        Ok(())
    }

    /// Records that a message and its edits must lose what is `removed` in the part of the archive
    /// that ends at the seq `part`.
    pub(crate) fn mark_stale(
        &mut self,
        part: u64,
        message: u64,
        removed: Removed,
    ) -> Result<(), ApplyError> {
        let mut stale: StalePartValue = self.row_or_default(RowKey::StalePart(part))?;
        let messages = match removed {
            Removed::Text => &mut stale.recalled,
            Removed::Nick => &mut stale.anonymized,
            Removed::TextAndNick => &mut stale.forgotten,
        };
        if messages.contains(&message) {
            return Ok(());
        }
        messages.push(message);
        // A replica may still have the `StalePart` row that was deleted with the former object, so
        // the new row must be later.
        let written = self
            .row_or_default::<PartValue>(RowKey::Part(part))?
            .changed;
        stale.changed = self.timestamp_after(stale.changed.max(written));
        self.put(RowKey::StalePart(part), stale)
    }
}
