//! The last entries that mention a user.

use std::collections::BTreeMap;
use std::ops::Range;

use bytes::Bytes;
use folkmoot_wire::limits;
use folkmoot_wire::proto::StoredMentions;

use crate::{Batch, Read, StoreError, Table, value};

/// The seqs of the entries that mention one user, and whether a recall or an edit has withdrawn
/// each. Withdrawn ones stay in the record, so that its content does not depend on the order of the
/// changes.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(super) struct Record(BTreeMap<u64, bool>);

impl Record {
    pub(super) fn read(read: &dyn Read, key: &[u8]) -> Result<Self, StoreError> {
        let stored = read.get(Table::Mentions, key)?;
        stored.map_or(Ok(Self::default()), |stored| Self::stored(&stored))
    }

    /// Decodes a stored record.
    pub(super) fn stored(bytes: &Bytes) -> Result<Self, StoreError> {
        let stored: StoredMentions = value::decode_value(bytes.clone())?;
        let mut seqs: BTreeMap<u64, bool> = stored.seqs.into_iter().map(|s| (s, false)).collect();
        for seq in stored.withdrawn {
            seqs.insert(seq, true);
        }
        Ok(Self(seqs))
    }

    pub(super) fn write(self, key: Bytes, out: &mut Batch) {
        if self.0.is_empty() {
            return out.delete(Table::Mentions, key);
        }
        let of = |withdrawn: bool| {
            let seqs = self.0.iter().filter(move |(_, is)| **is == withdrawn);
            seqs.map(|(seq, _)| *seq).collect()
        };
        let stored = StoredMentions {
            seqs: of(false),
            withdrawn: of(true),
        };
        out.put(Table::Mentions, key, value::encode_value(&stored));
    }

    /// Adds a mention, and drops the oldest one beyond the limit. A withdrawn mention stays
    /// withdrawn.
    pub(super) fn add(&mut self, seq: u64, withdrawn: bool) {
        *self.0.entry(seq).or_default() |= withdrawn;
        if self.0.len() > limits::MENTIONS_KEPT {
            self.0.pop_first();
        }
    }

    pub(super) fn withdraw(&mut self, seq: u64) {
        if let Some(withdrawn) = self.0.get_mut(&seq) {
            *withdrawn = true;
        }
    }

    /// Removes the mentions in the entries `seqs`. Returns whether there were any.
    pub(super) fn remove(&mut self, seqs: &Range<u64>) -> bool {
        let before = self.0.len();
        self.0.retain(|seq, _| !seqs.contains(seq));
        before != self.0.len()
    }

    /// The seqs of the mentions that are not withdrawn, ascending.
    pub(super) fn present(&self) -> impl Iterator<Item = u64> {
        let kept = self.0.iter().filter(|(_, withdrawn)| !**withdrawn);
        kept.map(|(seq, _)| *seq)
    }

    /// The number of mentions after `seq` that are not withdrawn.
    pub(super) fn count_after(&self, seq: u64) -> u64 {
        let behind = self.0.range(seq.saturating_add(1)..);
        behind.filter(|(_, withdrawn)| !**withdrawn).count() as u64
    }
}
