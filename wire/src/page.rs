//! Pages of a group's log for clients. Entries that many clients receive are encoded
//! once, and their bytes are copied into each frame.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use bytes::{BufMut, Bytes, BytesMut};
use prost::Message;
use prost::encoding::{
    WireType, encode_key, encode_varint, encoded_len_varint, key_len, message, uint64,
};

use crate::proto::{LogSlice, SealedEntry};

/// Field numbers of `ServerFrame.id`, `ServerFrame.log` and `LogSlice.entries`.
const ID: u32 = 1;
const LOG: u32 = 8;
const ENTRIES: u32 = 4;

/// A run of consecutive entries. Clones and sub-ranges share the entries' memory.
#[derive(Debug, Clone)]
pub struct Run {
    all: Arc<All>,
    /// This run is the range `from..to` of the entries in `all`.
    from: usize,
    to: usize,
}

/// The entries that a run shares with its clones and sub-ranges, both decoded and encoded.
#[derive(Debug)]
struct All {
    /// The seq of the first entry.
    first: u64,
    entries: Vec<SealedEntry>,
    /// Each entry encoded as a field of a [`LogSlice`], one after the other.
    bytes: Bytes,
    /// The end of each entry in `bytes`.
    ends: Vec<usize>,
    /// The earliest end of a timer among the entries with a text, in milliseconds since 1970.
    erase_at_ms: Option<u64>,
}

impl Run {
    /// Creates a run of entries; `first` is the seq of the first one.
    #[must_use]
    pub fn new(first: u64, entries: &[SealedEntry]) -> Self {
        let room = entries.iter().map(field_len).sum();
        let mut buf = BytesMut::with_capacity(room);
        let mut ends = Vec::with_capacity(entries.len());
        for entry in entries {
            message::encode(ENTRIES, entry, &mut buf);
            ends.push(buf.len());
        }
        let bytes = buf.freeze();
        let shared = entries.iter().zip(&ends).map(|(entry, end)| {
            // Decode the entry again, so that it only references `bytes` and keeps no other buffer
            // alive.
            SealedEntry::decode(bytes.slice(end - entry.encoded_len()..*end))
                .unwrap_or_else(|_| entry.clone())
        });
        let with_text = entries.iter().filter(|entry| !entry.is_erased());
        let all = All {
            first,
            erase_at_ms: with_text.filter_map(SealedEntry::erase_at_ms).min(),
            entries: shared.collect(),
            bytes: bytes.clone(),
            ends,
        };
        Self {
            from: 0,
            to: all.entries.len(),
            all: Arc::new(all),
        }
    }

    /// The seq of the first entry. For an empty run, the seq that it would have.
    #[must_use]
    pub fn first(&self) -> u64 {
        self.all.first + self.from as u64
    }

    /// The seq after the last entry.
    #[must_use]
    pub fn end(&self) -> u64 {
        self.all.first + self.to as u64
    }

    /// Whether there are no entries.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.from == self.to
    }

    /// The entries.
    #[must_use]
    pub fn entries(&self) -> &[SealedEntry] {
        &self.all.entries[self.from..self.to]
    }

    /// The entry with this seq.
    #[must_use]
    pub fn get(&self, seq: u64) -> Option<&SealedEntry> {
        let place = usize::try_from(seq.checked_sub(self.first())?).ok()?;
        self.entries().get(place)
    }

    /// The entries encoded as fields of a [`LogSlice`].
    #[must_use]
    pub fn bytes(&self) -> &[u8] {
        &self.all.bytes[self.start_of(self.from)..self.start_of(self.to)]
    }

    /// The entries with `first <= seq < end`.
    #[must_use]
    pub fn part(&self, first: u64, end: u64) -> Self {
        let place = |seq: u64| {
            let place = seq.saturating_sub(self.all.first).min(self.to as u64);
            (place as usize).max(self.from)
        };
        let (from, to) = (place(first), place(end));
        self.places(from, to.max(from))
    }

    /// As many of the first entries (or of the last ones, if `backward`) as fit into
    /// `bytes`.
    #[must_use]
    pub fn fitting(&self, bytes: usize, backward: bool) -> Self {
        let ends = &self.all.ends;
        if backward {
            let end = self.start_of(self.to);
            let starts = (self.from..self.to).map(|place| self.start_of(place));
            let too_far = starts.take_while(|start| end - start > bytes).count();
            return self.places(self.from + too_far, self.to);
        }
        let start = self.start_of(self.from);
        let fit = ends[self.from..self.to].partition_point(|end| end - start <= bytes);
        self.places(self.from, self.from + fit)
    }

    /// The run of the entries with the indexes `from..to` in `all`.
    fn places(&self, from: usize, to: usize) -> Self {
        Self {
            all: Arc::clone(&self.all),
            from,
            to,
        }
    }

    /// The offset in `all.bytes` at which the entry with the index `place` begins.
    fn start_of(&self, place: usize) -> usize {
        match place {
            0 => 0,
            place => self.all.ends[place - 1],
        }
    }
}

fn field_len(entry: &SealedEntry) -> usize {
    message::encoded_len(ENTRIES, entry)
}

/// A page of a log.
#[derive(Debug, Clone, Default)]
pub struct LogPage {
    /// The whole page if `runs` is empty; otherwise all fields but the entries.
    pub slice: LogSlice,
    /// The entries, in order.
    pub runs: Vec<Run>,
}

impl From<LogSlice> for LogPage {
    fn from(slice: LogSlice) -> Self {
        let runs = Vec::new();
        Self { slice, runs }
    }
}

impl From<LogPage> for LogSlice {
    fn from(page: LogPage) -> Self {
        let LogPage { mut slice, runs } = page;
        for run in &runs {
            slice.entries.extend_from_slice(run.entries());
        }
        slice
    }
}

impl LogPage {
    /// The entries in order.
    pub fn entries(&self) -> impl Iterator<Item = &SealedEntry> {
        let shared = self.runs.iter().flat_map(Run::entries);
        self.slice.entries.iter().chain(shared)
    }

    /// Removes all entries before `seq`, and those without a readable seq.
    pub fn begin_at(&mut self, seq: u64) {
        let stays = |entry: &SealedEntry| entry.decode_header().is_ok_and(|it| it.seq >= seq);
        self.slice.entries.retain(stays);
        for run in &mut self.runs {
            *run = run.part(seq, u64::MAX);
        }
    }

    /// Erases the entries whose timers have ended. Runs without such an entry stay shared.
    pub fn erase_due(&mut self, now_ms: u64) {
        let is_due = |run: &Run| run.all.erase_at_ms.is_some_and(|at| at <= now_ms);
        if self.runs.iter().any(is_due) {
            *self = LogSlice::from(std::mem::take(self)).into();
        }
        for entry in &mut self.slice.entries {
            entry.erase_if_due(now_ms);
        }
    }

    /// Erases the entries for which `is_hidden` is true. If there are none, the runs stay shared.
    pub fn erase_where(&mut self, is_hidden: impl Fn(&SealedEntry) -> bool) {
        let must_go = |entry: &SealedEntry| !entry.is_erased() && is_hidden(entry);
        if !self.entries().any(must_go) {
            return;
        }
        *self = LogSlice::from(std::mem::take(self)).into();
        for entry in self.slice.entries.iter_mut().filter(|entry| must_go(entry)) {
            *entry = entry.erased();
        }
    }

    /// The [`ServerFrame`](crate::proto::ServerFrame) that answers the request `id` with
    /// this page. The bytes are the same as those of the encoded schema message.
    #[must_use]
    pub fn frame(&self, id: u64) -> Bytes {
        let (front, back) = self.around();
        let runs: usize = self.runs.iter().map(|run| run.bytes().len()).sum();
        let slice = front.encoded_len() + runs + back.encoded_len();
        let inside = key_len(LOG) + encoded_len_varint(slice as u64) + slice;
        let mut buf = BytesMut::with_capacity(uint64::encoded_len(ID, &id) + inside);
        if id != 0 {
            uint64::encode(ID, &id, &mut buf);
        }
        encode_key(LOG, WireType::LengthDelimited, &mut buf);
        encode_varint(slice as u64, &mut buf);
        front.encode_raw(&mut buf);
        for run in &self.runs {
            buf.put_slice(run.bytes());
        }
        back.encode_raw(&mut buf);
        buf.freeze()
    }

    /// Splits the page's fields into those encoded before the runs and those after them. Protobuf
    /// merges concatenated messages into one.
    fn around(&self) -> (LogSlice, LogSlice) {
        let LogSlice {
            group,
            covers,
            chain_before,
            entries,
            head,
            gone,
        } = self.slice.clone();
        let front = LogSlice {
            group,
            covers,
            chain_before,
            entries,
            ..LogSlice::default()
        };
        let back = LogSlice {
            head,
            gone,
            ..LogSlice::default()
        };
        (front, back)
    }
}
