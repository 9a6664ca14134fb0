//! Digests of a group's rows, block by block. This ordered summary in memory
//! needs a hundredth of the size of the rows. After a write, only the block
//! with the changed row is read again.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_crdt::digest::RowSetDigest;
use folkmoot_storage::Read;
use folkmoot_wire::GroupId;

use super::local_rows::{self, FingerprintedRow};
use super::{Range, local_rows::between};
use folkmoot_chat::ApplyError;

/// Number of rows in a new block.
const NEW_BLOCK_ROWS: usize = 128;
/// A block with more rows is split.
const BLOCK_ROWS_MAX: usize = 2 * NEW_BLOCK_ROWS;

/// A range with at least this many blocks is split at the boundaries of blocks.
/// This needs no reads, even if it makes fewer parts.
const SPLIT_BY_BLOCKS_MIN: usize = 4;

struct Block {
    /// The first key of the block. The block ends where the next one starts.
    start: Bytes,
    digest: RowSetDigest,
    /// Whether a row of the block may have changed since the digest was
    /// calculated.
    stale: bool,
}

/// One part of a split range: the key before which it ends, and the digest of its rows.
pub(super) struct Part {
    pub(super) end: Bytes,
    pub(super) digest: RowSetDigest,
}

/// The summary of one group's rows: a digest for each block of consecutive rows.
pub struct Sums {
    pub(super) store: Arc<dyn Read>,
    pub(super) digest_key: [u8; 32],
    pub(super) group: GroupId,
    /// Ordered by start. The first block starts at the empty key.
    blocks: Vec<Block>,
    /// All blocks before this position are up to date.
    fresh: usize,
    /// Number of rows read so far.
    reads: u64,
}

impl Sums {
    /// Creates the summary of a group, without reading anything yet.
    pub fn new(store: Arc<dyn Read>, digest_key: [u8; 32], group: GroupId) -> Self {
        let whole = Block {
            start: Bytes::new(),
            digest: RowSetDigest::default(),
            stale: true,
        };
        Self {
            store,
            digest_key,
            group,
            blocks: vec![whole],
            fresh: 0,
            reads: 0,
        }
    }

    /// The number of blocks in memory.
    #[must_use]
    pub fn blocks(&self) -> usize {
        self.blocks.len()
    }

    /// The number of rows read so far.
    #[must_use]
    pub fn reads(&self) -> u64 {
        self.reads
    }

    /// Marks a row as written or deleted.
    pub fn touched(&mut self, key: &[u8]) {
        let at = self.place(key);
        self.mark(at);
    }

    /// Marks all rows with keys in `[from, to)` as written or deleted. An empty
    /// end includes all following keys.
    pub fn touched_range(&mut self, from: &[u8], to: &[u8]) {
        let first = self.place(from);
        for at in first..self.blocks.len() {
            if at > first && !to.is_empty() && &self.blocks[at].start[..] >= to {
                break;
            }
            self.mark(at);
        }
    }

    fn mark(&mut self, at: usize) {
        self.blocks[at].stale = true;
        self.fresh = self.fresh.min(at);
    }

    /// The position of the block that contains `key`.
    fn place(&self, key: &[u8]) -> usize {
        let after = self.blocks.partition_point(|block| &block.start[..] <= key);
        after.saturating_sub(1)
    }

    /// The key before which the block at this position ends. Empty for the last block.
    fn end(&self, at: usize) -> Bytes {
        let next = self.blocks.get(at + 1);
        next.map_or_else(Bytes::new, |next| next.start.clone())
    }

    /// Updates the digests of outdated blocks, and stops after reading about `rows` rows. Returns
    /// whether all blocks are up to date now.
    ///
    /// # Errors
    /// When the store fails or contains invalid data.
    pub fn refresh(&mut self, rows: usize) -> Result<bool, ApplyError> {
        let until = self.reads.saturating_add(rows as u64);
        while self.fresh < self.blocks.len() {
            if !self.blocks[self.fresh].stale {
                self.fresh += 1;
            } else if self.reads >= until {
                return Ok(false);
            } else {
                self.read_block(self.fresh)?;
            }
        }
        Ok(true)
    }

    /// Recalculates the digest of the block at this position. Splits the block if it is too large,
    /// and removes it if it is empty and not the first.
    fn read_block(&mut self, at: usize) -> Result<(), ApplyError> {
        let range = Range {
            from: self.blocks[at].start.clone(),
            to: self.end(at),
        };
        // Read one more row than fits, to learn whether there are more.
        let mut rows = self.read(&range, BLOCK_ROWS_MAX + 1)?;
        if rows.is_empty() && at > 0 {
            self.blocks.remove(at); // the previous block now includes its range
            return Ok(());
        }
        if rows.len() <= BLOCK_ROWS_MAX {
            self.blocks[at].digest = local_rows::sum(&rows);
            self.blocks[at].stale = false;
            return Ok(());
        }
        let next = between(
            &rows[NEW_BLOCK_ROWS - 1].row.key,
            &rows[NEW_BLOCK_ROWS].row.key,
        );
        rows.truncate(NEW_BLOCK_ROWS);
        self.blocks[at].digest = local_rows::sum(&rows);
        self.blocks[at].stale = false;
        let rest = Block {
            start: next,
            digest: RowSetDigest::default(),
            stale: true,
        };
        self.blocks.insert(at + 1, rest);
        Ok(())
    }

    pub(super) fn read(
        &mut self,
        range: &Range,
        limit: usize,
    ) -> Result<Vec<FingerprintedRow>, ApplyError> {
        let store = Arc::clone(&self.store);
        let rows = local_rows::read(&*store, &self.digest_key, &self.group, range, limit)?;
        self.reads += rows.len() as u64;
        Ok(rows)
    }

    /// The digest of all rows.
    #[must_use]
    pub fn total(&self) -> RowSetDigest {
        self.blocks
            .iter()
            .fold(RowSetDigest::default(), |all, block| {
                all.combine(&block.digest)
            })
    }

    /// The digest of the rows in `range`.
    pub(super) fn sum(&mut self, range: &Range) -> Result<RowSetDigest, ApplyError> {
        let mut total = RowSetDigest::default();
        for (_, digest) in self.pieces(range)? {
            total = total.combine(&digest);
        }
        Ok(total)
    }

    /// The parts of `range` that fall into each block: the start and the
    /// digest.
    fn pieces(&mut self, range: &Range) -> Result<Vec<(Bytes, RowSetDigest)>, ApplyError> {
        let mut pieces = Vec::new();
        let mut from = range.from.clone();
        for at in self.place(&range.from)..self.blocks.len() {
            let end = self.end(at);
            let last = end.is_empty() || (!range.to.is_empty() && end >= range.to);
            let to = if last { range.to.clone() } else { end.clone() };
            let whole = from == self.blocks[at].start && to == end;
            let digest = if whole {
                self.blocks[at].digest
            } else {
                let part = Range {
                    from: from.clone(),
                    to: to.clone(),
                };
                local_rows::sum(&self.read(&part, usize::MAX)?)
            };
            pieces.push((from, digest));
            if last {
                break;
            }
            from = to;
        }
        Ok(pieces)
    }

    /// Splits `range` into at most `parts` parts with about the same number of
    /// rows. Makes at least two parts if the range has two rows.
    pub(super) fn split(&mut self, range: &Range, parts: usize) -> Result<Vec<Part>, ApplyError> {
        let pieces = self.pieces(range)?;
        if pieces.len() >= SPLIT_BY_BLOCKS_MIN.min(parts) {
            let split = even(range, pieces, parts);
            if split.len() > 1 {
                return Ok(split);
            }
        }
        let rows = self.read(range, usize::MAX)?;
        Ok(even(range, single_rows(range, &rows), parts))
    }
}

/// Joins adjacent pieces into at most `parts` parts with about the same number
/// of rows.
fn even(range: &Range, pieces: Vec<(Bytes, RowSetDigest)>, parts: usize) -> Vec<Part> {
    let count: u64 = pieces.iter().map(|(_, digest)| digest.count).sum();
    let (mut done, mut seen) = (Vec::new(), 0);
    let mut open = RowSetDigest::default();
    for (start, digest) in pieces {
        let due = (done.len() as u64 + 1) * count / parts as u64;
        if open.count > 0 && seen >= due && done.len() + 1 < parts {
            done.push(Part {
                end: start,
                digest: std::mem::take(&mut open),
            });
        }
        seen += digest.count;
        open = open.combine(&digest);
    }
    done.push(Part {
        end: range.to.clone(),
        digest: open,
    });
    done
}

/// Makes one piece for each row.
fn single_rows(range: &Range, rows: &[FingerprintedRow]) -> Vec<(Bytes, RowSetDigest)> {
    let mut before: Option<&FingerprintedRow> = None;
    let piece = |row| {
        let start = match before.replace(row) {
            None => range.from.clone(),
            Some(before) => between(&before.row.key, &row.row.key),
        };
        let mut digest = RowSetDigest::default();
        digest.insert(&row.fingerprint);
        (start, digest)
    };
    rows.iter().map(piece).collect()
}
