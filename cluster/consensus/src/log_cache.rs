//! The end of the log in memory: appended entries that may not be in the store yet, and
//! recent entries that followers and the state machine will read next.

use std::collections::BTreeMap;

use crate::codec::entry_len;
use crate::types::{Entry, LogId};

/// Caches the first and last log ids, and the newest entries, which reach to the end of the log
/// without a gap.
#[derive(Debug, Default)]
pub(crate) struct LogCache {
    /// The entries by index, each with the number of the append that added it.
    entries: BTreeMap<u64, (u64, Entry)>,
    bytes: usize,
    max_bytes: usize,
    /// The number of the last append that is in the store.
    stored: u64,
    /// The number of the latest append. Each call of `append` gets the next number.
    appends: u64,
    last: Option<LogId>,
    /// The index up to which the log is on disk.
    durable_index: u64,
    purged: Option<LogId>,
    committed: Option<LogId>,
    /// Whether `committed` has changed since the last call of `take_committed`.
    committed_is_new: bool,
}

impl LogCache {
    pub(crate) fn new(
        max_bytes: usize,
        last: Option<LogId>,
        purged: Option<LogId>,
        committed: Option<LogId>,
    ) -> Self {
        Self {
            max_bytes,
            last: last.max(purged),
            durable_index: last.max(purged).map_or(0, |last| last.index),
            purged,
            committed,
            ..Self::default()
        }
    }

    /// Adds entries at the end. Returns the number of the append, for
    /// [`stored`](Self::stored).
    pub(crate) fn append(&mut self, entries: impl IntoIterator<Item = Entry>) -> u64 {
        self.appends += 1;
        for entry in entries {
            self.last = Some(entry.log_id);
            self.bytes += entry_len(&entry);
            self.entries
                .insert(entry.log_id.index, (self.appends, entry));
        }
        self.appends
    }

    /// Notes that the append `number` and all earlier ones are in the store.
    pub(crate) fn stored(&mut self, number: u64) {
        self.stored = self.stored.max(number);
        self.evict();
    }

    /// The number of the append that contains the entry at `index`, if it is not in the
    /// store yet.
    pub(crate) fn pending_append_of(&self, index: u64) -> Option<u64> {
        let (number, _) = self.entries.get(&index)?;
        (*number > self.stored).then_some(*number)
    }

    fn evict(&mut self) {
        while self.bytes > self.max_bytes {
            match self.entries.first_entry() {
                Some(first) if first.get().0 <= self.stored => {
                    self.bytes -= entry_len(&first.remove().1);
                }
                _ => return,
            }
        }
    }

    /// Removes the entries after `last`.
    pub(crate) fn truncate(&mut self, last: Option<LogId>) {
        let from = last.map_or(0, |last| last.index + 1);
        for (_, (_, entry)) in self.entries.split_off(&from) {
            self.bytes -= entry_len(&entry);
        }
        self.last = last;
        self.durable_index = self.durable_index.min(last.map_or(0, |last| last.index));
    }

    /// Notes that the append that ends at `index` is on disk. Entries that were truncated in the
    /// meantime do not count.
    pub(crate) fn note_durable(&mut self, index: u64) {
        self.durable_index = index.min(self.last.map_or(0, |last| last.index));
    }

    /// The index up to which the log is on disk.
    pub(crate) fn durable_index(&self) -> u64 {
        self.durable_index
    }

    /// Removes the entries up to `upto`. Returns the first index that was not purged
    /// before.
    pub(crate) fn purge(&mut self, upto: LogId) -> u64 {
        let from = self.first();
        let kept = self.entries.split_off(&(upto.index + 1));
        for (_, (_, entry)) in std::mem::replace(&mut self.entries, kept) {
            self.bytes -= entry_len(&entry);
        }
        self.purged = self.purged.max(Some(upto));
        self.last = self.last.max(self.purged);
        from
    }

    pub(crate) fn last(&self) -> Option<LogId> {
        self.last
    }

    pub(crate) fn purged(&self) -> Option<LogId> {
        self.purged
    }

    /// The last known commit. `None` if it is beyond the end of the log: after a crash, the commit
    /// mark can be ahead of the entries.
    pub(crate) fn committed(&self) -> Option<LogId> {
        self.committed
            .filter(|committed| Some(*committed) <= self.last)
    }

    pub(crate) fn set_committed(&mut self, committed: Option<LogId>) {
        if committed > self.committed {
            self.committed = committed;
            self.committed_is_new = true;
        }
    }

    /// The id of the last committed entry, if it has changed since the last call.
    pub(crate) fn take_committed(&mut self) -> Option<LogId> {
        std::mem::take(&mut self.committed_is_new)
            .then_some(self.committed)
            .flatten()
    }

    /// The first index that was not purged.
    pub(crate) fn first(&self) -> u64 {
        self.purged.map_or(0, |purged| purged.index + 1)
    }

    /// Finds the entries from `from` on, as far as possible without the store.
    pub(crate) fn read(&self, from: u64, to: u64, max_bytes: usize) -> Found {
        let end = self.last.map_or(0, |last| last.index + 1).min(to);
        if from >= end || from < self.first() {
            return Found::Nothing;
        }
        match self.entries.first_key_value() {
            Some((&first, _)) if first <= from => {
                let mut bytes = 0;
                let found = self
                    .entries
                    .range(from..end)
                    .map(|(_, (_, entry))| entry)
                    .take_while(|entry| {
                        let before = bytes;
                        bytes += entry_len(entry);
                        before == 0 || bytes <= max_bytes
                    });
                Found::Entries(found.cloned().collect())
            }
            Some((&first, _)) => Found::InStore(end.min(first)),
            None => Found::InStore(end),
        }
    }
}

/// The result of looking entries up in the [`LogCache`].
#[derive(Debug, PartialEq)]
pub(crate) enum Found {
    /// The log does not have the first entry of the range, or the range is empty.
    Nothing,
    /// The entries are in memory. The list has at least one.
    Entries(Vec<Entry>),
    /// The entries before this index must be read from the store.
    InStore(u64),
}

#[cfg(test)]
mod tests;
