//! The log of one group, as this client reads it: every entry once, in order,
//! and proved by the chain.
//!
//! Pushes, gaps and fetched pages can arrive in any order and repeatedly; the
//! output has no gaps and no duplicates. Entries that arrive early are kept up
//! to a limit while a fetch is running, and otherwise fetched again. Nothing is
//! kept for a slow reader. It gets the number of entries that it has asked for
//! ([`Timeline::grant`]), and the rest is fetched when it asks again.

mod reorder_buffer;
#[cfg(test)]
mod tests;

use folkmoot_wire::entry::{Chain, chain_from, genesis};
use folkmoot_wire::keys::WAITING;
use folkmoot_wire::proto::{Activated, Deliver, Head, LogSlice, Resume, SealedEntry};
use folkmoot_wire::{GroupId, limits};

use crate::entry::Entry;
use reorder_buffer::ReorderBuffer;

/// Number of consecutive fetches without progress after which the client asks the edge to check its
/// position in the log.
const FUTILE_FETCHES: u32 = 3;

/// Maximum number of entries by which a reader of recent entries may lag. A reader that is further
/// behind skips to the newest entries.
const CATCH_UP_ENTRIES: u64 = 1_000;
/// Maximum number of missed entries to fetch for a reader that stays at the end of the log.
const NEWEST_ENTRIES: u64 = 50;

/// A position in a log, after the entry `seq`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Point {
    /// The seq of the last entry before this position. 0 at the beginning of the log.
    pub seq: u64,
    /// The chain at this entry. `None` if it is not known yet.
    pub chain: Option<Chain>,
}

impl Point {
    pub(crate) fn without_chain(seq: u64) -> Self {
        Self { seq, chain: None }
    }

    /// The position after `seq`, with the chain hash as the edge sent it, unless that is malformed.
    pub(crate) fn with_chain(seq: u64, chain: &[u8]) -> Self {
        let chain = chain_from(chain).ok();
        Self { seq, chain }
    }

    pub(crate) fn after(entry: &Entry) -> Self {
        let (seq, chain) = (entry.seq(), Some(entry.chain));
        Self { seq, chain }
    }
}

/// The position at which a client starts to read a group's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Start {
    /// The last read position in the local store, or else the beginning.
    #[default]
    Stored,
    /// The first entry that this user can see.
    Beginning,
    /// This many entries before the head. 0: only new entries.
    Recent(u64),
    /// After a position that the application has stored.
    After(Point),
}

impl Start {
    /// The position for a log with this head.
    fn point(self, head: &Head) -> Point {
        match self {
            Self::Stored | Self::Beginning => Point::without_chain(0),
            Self::Recent(0) => Point::with_chain(head.seq, &head.chain),
            Self::Recent(entries) => Point::without_chain(head.seq.saturating_sub(entries)),
            Self::After(point) => point,
        }
    }
}

/// A page of the log to fetch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Fetch {
    /// The page starts after this seq.
    pub after: u64,
    /// The maximum number of entries.
    pub limit: u32,
}

/// A notice to the reader about a break in the log's history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Note {
    /// The entries read so far do not belong to this log. The reader must
    /// discard them, and reads the log again from the start.
    Reset,
    /// The entries after `after`, up to and including `to`, no longer exist.
    Gone {
        /// The last seq before the gap.
        after: u64,
        /// The last seq of the gap.
        to: u64,
    },
    /// The edge's entries do not continue from the reader's position. Activate the group again to
    /// check that position.
    Suspect,
}

/// What the timeline passes to its reader after an activation, a push or a fetch.
#[derive(Debug, Default, PartialEq)]
pub struct Output {
    /// Entries for the reader, in order.
    pub entries: Vec<Entry>,
    /// Notes for the reader, which come before the entries.
    pub notes: Vec<Note>,
}

/// The state of one group's log.
#[derive(Debug)]
pub struct Timeline {
    group: GroupId,
    start: Start,
    position: Option<Point>,
    /// The position at which the current reader started.
    base: Option<Point>,
    /// The chain hash before the log's first entry. `None` before the first activation.
    genesis: Option<Chain>,
    /// The highest known seq of the log.
    known: u64,
    /// The first seq that this user may see, or `WAITING` until the user is admitted.
    visible_from: u64,
    /// The last entry that was deleted from the start of the log.
    floor: Point,
    /// The last entry in the archive of the cluster.
    archived: Option<Point>,
    active: bool,
    fetching: bool,
    /// The seq that the last activation asked to resume after; 0 if it named none.
    resumed_with: u64,
    /// The number of further entries that the reader has room for.
    credit: usize,
    /// Whether the next entry continues the reader's previous one without a gap.
    follows: bool,
    /// The number of consecutive fetches without progress.
    futile: u32,
    /// Whether the reader wants only recent entries, so that older ones may be skipped.
    recent: bool,
    reorder_buffer: ReorderBuffer,
}

impl Timeline {
    /// The log of `group`, read from `start`.
    #[must_use]
    pub fn new(group: GroupId, start: Start) -> Self {
        let position = match start {
            Start::After(point) => Some(point),
            _ => None,
        };
        Self {
            group,
            start,
            position,
            base: position,
            genesis: None,
            known: 0,
            visible_from: 0,
            floor: Point::without_chain(0),
            archived: None,
            active: false,
            fetching: false,
            resumed_with: 0,
            credit: 0,
            follows: position.is_some(),
            futile: 0,
            recent: false,
            reorder_buffer: ReorderBuffer::default(),
        }
    }

    /// The last entry that the reader got. `None` before the first activation.
    #[must_use]
    pub fn position(&self) -> Option<Point> {
        self.position
    }

    /// Whether the edge pushes this group in this session.
    #[must_use]
    pub fn is_active(&self) -> bool {
        self.active
    }

    /// Whether the user still waits to be admitted to this encrypted conversation. Only a new
    /// activation tells where the user's history begins.
    pub(crate) fn waits(&self) -> bool {
        self.visible_from == WAITING
    }

    /// The request to activate the group. Pass the answer to
    /// [`Timeline::activated`].
    pub fn resume(&mut self) -> Resume {
        let (seq, chain) = match self.position {
            Some(Point {
                seq,
                chain: Some(chain),
            }) if seq > 0 => (seq, chain.to_vec()),
            _ => (0, Vec::new()),
        };
        self.resumed_with = seq;
        Resume {
            group: self.group.to_bytes(),
            seq,
            chain: chain.into(),
            opening: None,
            watch: false,
        }
    }

    /// Handles the activation of the group. `cluster` determines the start of
    /// the chain.
    pub fn activated(&mut self, answer: &Activated, cluster: &[u8; 16]) -> Output {
        let mut output = Output::default();
        self.active = true;
        self.fetching = false;
        self.futile = 0;
        self.reorder_buffer.clear();
        self.genesis = Some(genesis(cluster, &self.group));
        self.visible_from = answer.visible_from;
        if self.waits() {
            return output;
        }
        let head = answer.head.clone().unwrap_or_default();
        let is_replaced = self.resumed_with > 0 && !answer.resumed;
        if is_replaced {
            self.floor = Point::without_chain(0);
        }
        self.note_head(&head);
        // Do not keep a higher known seq: it may come from another history or
        // from a faulty edge.
        self.known = head.seq.max(answer.live_from);
        if is_replaced {
            self.position = None;
            self.start = Start::Beginning;
            output.notes.push(Note::Reset);
        }
        // A view may have set the position while the activation was in flight.
        if let Some(position) = self.position.filter(|at| at.seq != self.resumed_with) {
            self.check_if_ahead(position);
        }
        if self.recent
            && self
                .known
                .saturating_sub(self.position.map_or(0, |p| p.seq))
                > CATCH_UP_ENTRIES
        {
            self.position = None;
            self.start = Start::Recent(limits::PAGE_ENTRIES.into());
        }
        let is_new = self.position.is_none();
        if is_new {
            self.position = Some(self.start.point(&head));
            self.follows = false;
        }
        self.skip_unseen(&mut output);
        if is_new {
            self.base = self.position;
        }
        output
    }

    /// Handles the end of the session.
    pub fn disconnected(&mut self) {
        self.active = false;
        self.fetching = false;
        self.reorder_buffer.clear();
    }

    /// Adds credit: the reader is ready for `entries` more entries.
    pub fn grant(&mut self, entries: usize) {
        self.credit = self.credit.saturating_add(entries);
    }

    /// Prepares for a new reader, which starts without credit. It continues after `taken`, the last
    /// entry that the previous reader took. If that is `None`, it starts where that reader started.
    pub fn rewind(&mut self, taken: Option<Point>) {
        self.credit = 0;
        self.recent = false;
        if let (Some(point), Some(position)) = (taken.or(self.base), self.position)
            && point.seq <= position.seq
        {
            self.known = self.known.max(position.seq);
            self.position = Some(point);
            self.base = self.position;
            self.reorder_buffer.clear();
        }
    }

    /// Continues after `point`, with a reader of recent entries. It starts
    /// without credit.
    pub fn show_after(&mut self, point: Point) {
        self.rewind(None);
        self.check_if_ahead(point);
        self.position = Some(point);
        self.base = self.position;
        self.known = self.known.max(point.seq);
        self.follows = true;
        self.recent = true;
        self.reorder_buffer.clear();
    }

    /// Forces a new activation if the position is beyond the newest seq that the edge has reported.
    /// After a restore from a backup, the position may not exist, and no push would continue from
    /// it.
    fn check_if_ahead(&mut self, position: Point) {
        if position.seq > self.known && position.chain.is_some() {
            self.active = false;
        }
    }

    /// Handles pushed entries.
    pub fn deliver(&mut self, deliver: Deliver) -> Output {
        let mut output = Output::default();
        let (Some(covers), Some(position)) = (deliver.covers, self.position) else {
            return output;
        };
        self.known = self.known.max(covers.to);
        if self.waits() || covers.to <= position.seq || covers.from > covers.to {
            return output;
        }
        if covers.from > position.seq + 1 || position.chain.is_none() {
            if self.credit > 0 {
                self.reorder_buffer.keep(deliver);
            }
            return output;
        }
        if !self.advance(&deliver.entries, &mut output.entries) {
            self.reorder_buffer.clear();
        }
        output
    }

    /// Handles the edge's notice that pushes were skipped, because the session was too slow or the
    /// edge lost its position.
    pub fn gap(&mut self, head: &Head) {
        self.note_head(head);
    }

    /// Skips all missing entries except the newest `NEWEST_ENTRIES`.
    pub(crate) fn skip_to_newest(&mut self) {
        let seq = self.known.saturating_sub(NEWEST_ENTRIES);
        if !self.fetching && self.position.is_some_and(|position| position.seq < seq) {
            self.position = Some(Point::without_chain(seq));
            self.base = self.position;
            self.follows = false;
        }
    }

    /// The next page to fetch. Call [`Timeline::fetched`] with the answer, or
    /// [`Timeline::fetch_failed`].
    pub fn fetch(&mut self) -> Option<Fetch> {
        let position = self.position?;
        if !self.active
            || self.waits()
            || self.fetching
            || self.credit == 0
            || self.known <= position.seq
        {
            return None;
        }
        self.fetching = true;
        let limit = self.credit.min(limits::PAGE_ENTRIES as usize);
        Some(Fetch {
            after: position.seq,
            limit: u32::try_from(limit).unwrap_or(limits::PAGE_ENTRIES),
        })
    }

    /// Handles a failed fetch. A reader of recent entries does not wait for the archive: it skips
    /// the archived entries.
    pub fn fetch_failed(&mut self) {
        self.fetching = false;
        if self.recent
            && let (Some(position), Some(archived)) = (self.position, self.archived)
            && position.seq < archived.seq
        {
            self.position = Some(archived);
            self.base = self.position;
            self.follows = false;
        }
    }

    /// Handles a fetched page. Returns the output for the reader, and `false` if the fetch made no
    /// progress although the reader has room. In that case, delay the next fetch.
    pub fn fetched(&mut self, slice: &LogSlice) -> (Output, bool) {
        let mut output = Output::default();
        self.fetching = false;
        let Some(before) = self.position else {
            return (output, false);
        };
        if let Some(head) = &slice.head {
            self.note_head(head);
            if slice.gone {
                self.skip_unseen(&mut output);
            }
        }
        self.anchor(slice);
        self.advance(&slice.entries, &mut output.entries);
        self.drain_reorder_buffer(&mut output.entries);
        if self.position != Some(before) || self.credit == 0 {
            self.futile = 0;
            return (output, true);
        }
        self.futile += 1;
        if self.futile >= FUTILE_FETCHES {
            self.futile = 0;
            output.notes.push(Note::Suspect);
        }
        (output, false)
    }

    /// Takes the chain hash at the current position from a fetched page, if it is not known yet.
    /// This happens at the first entry that this client can see or wants to read.
    fn anchor(&mut self, slice: &LogSlice) {
        let from = slice.covers.map_or(0, |covers| covers.from);
        if let Some(position) = &mut self.position
            && position.chain.is_none()
            && from == position.seq + 1
        {
            position.chain = chain_from(&slice.chain_before).ok();
        }
    }

    /// Verifies entries and appends those that continue the log to `out`. Returns false if an entry
    /// fails verification.
    fn advance(&mut self, entries: &[SealedEntry], out: &mut Vec<Entry>) -> bool {
        for sealed in entries {
            let Some(Point {
                seq,
                chain: Some(chain),
            }) = self.position
            else {
                return true;
            };
            match sealed.decode_header() {
                Ok(header) if header.seq <= seq => continue,
                Ok(_) if self.credit == 0 => return true,
                Ok(_) => {}
                Err(_) => return false,
            }
            let Ok((header, chain)) = sealed.verify(&chain, seq + 1) else {
                return false;
            };
            self.position = Some(Point {
                seq: seq + 1,
                chain: Some(chain),
            });
            self.known = self.known.max(seq + 1);
            self.credit -= 1;
            out.push(Entry::received(
                self.group,
                header,
                sealed,
                chain,
                std::mem::replace(&mut self.follows, true),
            ));
        }
        true
    }

    fn drain_reorder_buffer(&mut self, out: &mut Vec<Entry>) {
        while let Some(position) = self.position
            && let Some(deliver) = self.reorder_buffer.take_following(position.seq)
        {
            if !self.advance(&deliver.entries, out) {
                self.reorder_buffer.clear();
            }
        }
    }

    fn note_head(&mut self, head: &Head) {
        self.known = self.known.max(head.seq);
        self.archived = head
            .archived
            .as_ref()
            .map(|last| Point::with_chain(last.seq, &last.chain));
        if let Some(floor) = &head.floor
            && floor.seq > self.floor.seq
        {
            self.floor = Point::with_chain(floor.seq, &floor.chain);
        }
    }

    /// Skips entries that this client cannot read: entries that were deleted,
    /// and entries from before the user could see the group.
    fn skip_unseen(&mut self, output: &mut Output) {
        let Some(position) = &mut self.position else {
            return;
        };
        if position.seq == 0 && position.chain.is_none() {
            position.chain = self.genesis;
        }
        if self.floor.seq > position.seq {
            output.notes.push(Note::Gone {
                after: position.seq,
                to: self.floor.seq,
            });
            *position = self.floor;
            self.follows = false;
        }
        if self.visible_from != WAITING && self.visible_from > position.seq + 1 {
            *position = Point::without_chain(self.visible_from - 1);
            self.follows = false;
        }
    }
}
