//! Finds the rows in which two replicas of a group differ. The cost depends on the difference, not
//! on the size (Meyer, "Range-Based Set Reconciliation", 2022).
//!
//! The node that asks keeps a [`Session`]. The node that answers is stateless and calls
//! [`answer()`]. Both compare the digests of key ranges. They take turns in splitting the ranges
//! that differ, so each message goes two levels down. For a range with few rows, the asking node
//! lists a short fingerprint of each row. The answer contains the rows that are not in the list,
//! and the positions of listed rows that the answering node lacks. Merging rows is commutative and
//! idempotent, so both nodes can ask each other in any order.
//!
//! [`Sums`] provides the digests of ranges. It keeps digests of blocks of rows in memory, and reads
//! a block again after one of its rows was written.

mod answer;
mod local_rows;
mod session;
mod span;
mod sums;
mod watch;

pub use answer::answer;
pub use session::{Found, Session};
pub use sums::Sums;
pub use watch::RowSums;

use bytes::Bytes;
use folkmoot_crdt::digest::{Fingerprint, RowSetDigest};

/// How ranges are split.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shape {
    /// Number of parts into which the first message splits all rows.
    pub first: usize,
    /// Number of parts into which a range that differs is split.
    pub parts: usize,
    /// A range with at most this many rows is not split: the fingerprint of each row is sent.
    pub leaf: usize,
}

/// The shape that nodes use.
pub const SHAPE: Shape = Shape {
    first: 64,
    parts: 16,
    leaf: 16,
};

/// The row keys in `[from, to)`. An empty `to` means that there is no upper bound.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
struct Range {
    from: Bytes,
    to: Bytes,
}

impl Range {
    fn holds(&self, key: &[u8]) -> bool {
        key >= &self.from[..] && (self.to.is_empty() || key < &self.to[..])
    }

    fn is_inside(&self, outer: &Self) -> bool {
        let ends = outer.to.is_empty() || (!self.to.is_empty() && self.to <= outer.to);
        self.from >= outer.from && ends
    }

    /// Whether the range starts before it ends.
    fn is_valid(&self) -> bool {
        self.to.is_empty() || self.from < self.to
    }
}

/// Extracts the `word`-th 32 bits of a digest or fingerprint; only these bits are compared. The
/// digest of a range is the sum of its fingerprints, so both can be shortened in the same way.
fn word_of(bytes: &[u8; 32], word: u32) -> u32 {
    let at = word as usize % 8 * 4;
    bytes[at..at + 4]
        .iter()
        .fold(0, |word, byte| word << 8 | u32::from(*byte))
}

fn sum_word(digest: &RowSetDigest, word: u32) -> u32 {
    word_of(&digest.sum, word)
}

fn fingerprint_word(fingerprint: &Fingerprint, word: u32) -> u32 {
    word_of(&fingerprint.0, word)
}

#[cfg(test)]
mod tests;
