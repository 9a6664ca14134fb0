//! Keeps pushes that arrive before a fetch has filled the gap in front of them.

use std::collections::VecDeque;

use folkmoot_wire::proto::{Deliver, SealedEntry};

/// Maximum number of buffered entries. Above it, the buffer is cleared and the entries are fetched.
const ENTRIES_MAX: usize = 1_024;
/// Maximum size of the buffered entries, in bytes. Above it, the buffer is cleared and the entries
/// are fetched.
const BYTES_MAX: usize = 1024 * 1024;

/// A sequence of pushes without gaps.
#[derive(Debug, Default)]
pub(super) struct ReorderBuffer {
    run: VecDeque<Deliver>,
    /// The last seq that the buffered pushes cover.
    to: u64,
    entries: usize,
    bytes: usize,
}

impl ReorderBuffer {
    /// Adds a push. If it does not continue the sequence, it starts a new one.
    pub(super) fn keep(&mut self, deliver: Deliver) {
        let Some(covers) = deliver.covers else {
            return;
        };
        if !self.run.is_empty() && covers.to <= self.to {
            return;
        }
        if covers.from > self.to + 1 {
            self.clear();
        }
        self.entries += deliver.entries.len();
        self.bytes += bytes(&deliver);
        self.to = covers.to;
        self.run.push_back(deliver);
        if self.entries > ENTRIES_MAX || self.bytes > BYTES_MAX {
            self.clear();
        }
    }

    /// Removes and returns the next push if it continues after `seq`. Drops
    /// pushes that are completely older.
    pub(super) fn take_following(&mut self, seq: u64) -> Option<Deliver> {
        loop {
            let covers = self.run.front()?.covers?;
            if covers.to > seq && covers.from > seq + 1 {
                return None;
            }
            let deliver = self.run.pop_front()?;
            self.entries -= deliver.entries.len();
            self.bytes -= bytes(&deliver);
            if covers.to > seq {
                return Some(deliver);
            }
        }
    }

    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }
}

fn bytes(deliver: &Deliver) -> usize {
    let entry = |e: &SealedEntry| e.header.len() + e.salt.len() + e.body.len() + e.chain.len();
    deliver.entries.iter().map(entry).sum()
}
