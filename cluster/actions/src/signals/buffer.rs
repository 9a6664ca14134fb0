//! Merges signals until they are passed on. What exceeds a limit is dropped.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::limits::live::{
    MERGED_BYTES, MERGED_COUNTS, MERGED_PIECE_BYTES, MERGED_VALUE_BYTES, SIGNAL_NAME_MAX,
};
use folkmoot_wire::proto::{SignalCount, SignalValue, Signals, StreamPiece};

use super::texts::join;

/// Upper bound on the bytes that a count, a value or a piece takes in a frame, without its texts.
const ITEM_BYTES: usize = 64;
/// Upper bound on the bytes that a group takes in a frame, without its signals but with the list of
/// nodes that receive them.
const GROUP_BYTES: usize = 256;

/// The merged signals of many groups.
#[derive(Default)]
pub(super) struct Buffer {
    groups: BTreeMap<GroupId, Merged>,
    bytes: usize,
}

impl Buffer {
    pub(super) fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    pub(super) fn add(&mut self, group: GroupId, signals: Signals) {
        if self.bytes >= MERGED_BYTES {
            return;
        }
        self.bytes -= self.groups.get(&group).map_or(0, Merged::bytes);
        let merged = self.groups.entry(group).or_default();
        for count in signals.counts {
            merged.add_count(count);
        }
        for value in signals.values {
            merged.add_value(value);
        }
        for piece in signals.pieces {
            merged.add_piece(piece);
        }
        self.bytes += merged.bytes();
    }

    /// Empties the buffer. The pieces of a group are sorted by seq.
    pub(super) fn take(&mut self) -> BTreeMap<GroupId, Signals> {
        let groups = std::mem::take(self).groups.into_iter();
        groups
            .map(|(group, merged)| (group, merged.into_signals(group)))
            .collect()
    }
}

/// The signals of one group: counts are summed, a value replaces the previous one, and pieces of
/// text are joined.
#[derive(Default)]
struct Merged {
    counts: BTreeMap<String, u64>,
    /// The latest value for each pair of a sender and a signal name.
    values: BTreeMap<(Bytes, String), String>,
    value_bytes: usize,
    /// The joined pieces of streamed text, by the seq of their message.
    pieces: BTreeMap<u64, StreamPiece>,
    piece_bytes: usize,
}

impl Merged {
    fn bytes(&self) -> usize {
        let count_bytes = self.counts.len() * (ITEM_BYTES + SIGNAL_NAME_MAX);
        GROUP_BYTES + count_bytes + self.value_bytes + self.piece_bytes
    }

    fn add_count(&mut self, SignalCount { name, count }: SignalCount) {
        if let Some(sum) = self.counts.get_mut(&name) {
            *sum = sum.saturating_add(count);
        } else if self.counts.len() < MERGED_COUNTS {
            self.counts.insert(name, count);
        }
    }

    fn add_value(&mut self, new: SignalValue) {
        let overhead = ITEM_BYTES + new.name.len();
        let key = (new.sender, new.name);
        let replaced = self.values.get(&key).map_or(0, |old| overhead + old.len());
        let bytes = self.value_bytes - replaced + overhead + new.value.len();
        if bytes <= MERGED_VALUE_BYTES {
            self.value_bytes = bytes;
            self.values.insert(key, new.value);
        }
    }

    fn add_piece(&mut self, new: StreamPiece) {
        if self.piece_bytes + size_of_piece(&new) > MERGED_PIECE_BYTES {
            return;
        }
        let piece = match self.pieces.entry(new.seq) {
            Entry::Vacant(place) => place.insert(new),
            Entry::Occupied(place) => {
                let held = place.into_mut();
                self.piece_bytes -= size_of_piece(held);
                join(held, new);
                held
            }
        };
        self.piece_bytes += size_of_piece(piece);
    }

    fn into_signals(self, group: GroupId) -> Signals {
        let count = |(name, count)| SignalCount { name, count };
        let value = |((sender, name), value)| SignalValue {
            sender,
            name,
            value,
        };
        Signals {
            group: group.to_bytes(),
            counts: self.counts.into_iter().map(count).collect(),
            values: self.values.into_iter().map(value).collect(),
            pieces: self.pieces.into_values().collect(),
            viewers: None,
        }
    }
}

fn size_of_piece(piece: &StreamPiece) -> usize {
    ITEM_BYTES + piece.text.len()
}
