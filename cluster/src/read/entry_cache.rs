//! Caches entries that were proven correct by the hash chain, because many clients that reconnect
//! request the newest entries of the same groups at the same time.
//!
//! Each entry is determined by all entries before it, so a proven entry stays correct for every
//! replica. The head of a replica decides each time which entries the replica has, and which ones
//! may still be read. A recall erases entries in place, so it removes the blocks of its group.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use folkmoot_storage::Read;
use folkmoot_wire::page::Run;
use folkmoot_wire::proto::{Head, LogSlice, SealedEntry};
use folkmoot_wire::{GroupId, entry, limits};
use moka::sync::Cache;

use crate::read::log_proof::{self, Page, ProofError, ProvenEntries};

/// Number of entries that are read and cached together.
const BLOCK: u64 = 64;
/// Maximum size of a block in bytes. Larger blocks are not cached.
const BLOCK_BYTES: usize = limits::PIECE_BYTES;
/// Memory that an entry needs in addition to its bytes.
const ENTRY_OVERHEAD: usize = size_of::<SealedEntry>() + size_of::<usize>();

/// The cached entries.
pub(crate) struct EntryCache {
    /// The blocks, keyed by group and block number, which is `(seq - 1)` divided by [`BLOCK`].
    blocks: Cache<(GroupId, u64), Arc<Block>>,
    /// Number of calls of [`EntryCache::forget`] and [`EntryCache::clear`].
    invalidation_count: AtomicU64,
}

/// Consecutive entries.
struct Block {
    /// The value of the chain before the first entry.
    chain_before: Bytes,
    entries: Run,
}

/// A block to fetch: the entries with `after < seq < before`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingBlock {
    pub number: u64,
    pub after: u64,
    pub before: u64,
}

/// Consecutive entries, encoded for sending.
#[derive(Debug)]
pub(crate) struct Found {
    /// The seq of the first entry, or of the entry that would be first.
    pub(crate) from: u64,
    /// The value of the chain before the first entry.
    pub(crate) chain_before: Bytes,
    /// Sorted by seq, without gaps.
    pub(crate) runs: Vec<Run>,
}

impl From<ProvenEntries> for Found {
    fn from(proven: ProvenEntries) -> Self {
        Self {
            from: proven.from,
            chain_before: proven.chain_before,
            runs: vec![Run::new(proven.from, &proven.entries)],
        }
    }
}

impl Found {
    /// The seq after the last entry.
    pub(crate) fn end(&self) -> u64 {
        self.runs.last().map_or(self.from, Run::end)
    }
}

/// The local replica of a group's log, from which uncached entries are read.
pub(crate) struct Source<'a> {
    pub(crate) store: &'a dyn Read,
    pub(crate) cluster: &'a [u8; 16],
    pub(crate) group: &'a GroupId,
    pub(crate) head: &'a Head,
}

impl Source<'_> {
    fn read(&self, page: &Page) -> Result<ProvenEntries, ProofError> {
        log_proof::read(self.store, self.cluster, self.group, self.head, page)
    }
}

impl Block {
    fn holds(&self, seq: u64) -> bool {
        self.entries.get(seq).is_some()
    }

    /// The value of the chain before the entry `seq`, which is in this block.
    fn chain_before(&self, seq: u64) -> Bytes {
        let before = self.entries.get(seq - 1);
        before
            .map_or(&self.chain_before, |sealed| &sealed.chain)
            .clone()
    }

    fn weight(&self) -> u32 {
        let bytes =
            self.entries.bytes().len() + (self.entries.entries().len() + 1) * ENTRY_OVERHEAD;
        u32::try_from(bytes).unwrap_or(u32::MAX)
    }
}

impl Default for EntryCache {
    fn default() -> Self {
        Self {
            blocks: Cache::builder()
                .max_capacity(limits::RECENT_BYTES)
                .weigher(|_, block: &Arc<Block>| block.weight())
                .build(),
            invalidation_count: AtomicU64::new(0),
        }
    }
}

impl EntryCache {
    /// Removes the blocks of a group, because some of its entries were erased.
    pub(crate) fn forget(&self, group: &GroupId) {
        self.invalidation_count.fetch_add(1, Ordering::SeqCst);
        let of_group = self.blocks.iter().map(|(key, _)| *key);
        let of_group: Vec<_> = of_group.filter(|(of, _)| of == group).collect();
        for key in of_group {
            self.blocks.invalidate(&key);
        }
    }

    /// A counter that increases whenever blocks are removed because of a recall.
    pub(crate) fn invalidation_count(&self) -> u64 {
        self.invalidation_count.load(Ordering::SeqCst)
    }

    /// Removes all blocks.
    pub(crate) fn clear(&self) {
        self.invalidation_count.fetch_add(1, Ordering::SeqCst);
        self.blocks.invalidate_all();
    }

    /// Like [`log_proof::read`], but uses the cache. The page must not extend beyond the head.
    pub(crate) fn read(&self, source: &Source<'_>, page: &Page) -> Result<Found, ProofError> {
        if let Some(found) = page_from_blocks(page, |seq| self.block(source, seq))? {
            return Ok(found);
        }
        source.read(page).map(Found::from)
    }

    /// Returns a page from the cache alone, or `None` if any of its entries is not cached.
    pub(crate) fn cached_page(&self, group: &GroupId, page: &Page) -> Option<Found> {
        let block = |seq| Ok(self.cached_block(group, seq));
        page_from_blocks(page, block).ok().flatten()
    }

    /// The blocks of a page that are not cached. Returns `None` when one of them is too large
    /// for the cache.
    pub(crate) fn missing(
        &self,
        group: &GroupId,
        head: &Head,
        page: &Page,
    ) -> Option<Vec<MissingBlock>> {
        let (first, last) = page.wanted();
        if first > last {
            return Some(Vec::new());
        }
        let floor = head.floor_seq();
        let numbers = (first - 1) / BLOCK..=(last - 1) / BLOCK;
        let pieces = numbers.map(|number| MissingBlock {
            number,
            after: (number * BLOCK).max(floor),
            before: ((number + 1) * BLOCK + 1).min(head.seq.saturating_add(1)),
        });
        let missing = |piece: &MissingBlock| {
            let ends = [piece.after + 1, piece.before - 1];
            ends.iter()
                .any(|seq| self.cached_block(group, *seq).is_none())
        };
        let pieces: Vec<MissingBlock> = pieces.filter(missing).collect();
        let too_large = |piece: &MissingBlock| {
            let block = self.blocks.get(&(*group, piece.number));
            block.is_some_and(|block| block.entries.is_empty())
        };
        (!pieces.iter().any(too_large)).then_some(pieces)
    }

    /// Verifies and caches a fetched block. An empty `slice` marks the block as too large for the
    /// cache. Returns whether `slice` has all entries of the block and they match the hash chain.
    pub(crate) fn learn(&self, group: &GroupId, piece: &MissingBlock, slice: &LogSlice) -> bool {
        let (from, end) = (piece.after + 1, piece.before);
        let Ok(mut chain) = entry::chain_from(&slice.chain_before) else {
            return false;
        };
        for (sealed, seq) in slice.entries.iter().zip(from..) {
            match sealed.verify(&chain, seq) {
                Ok((_, next)) => chain = next,
                Err(_) => return false,
            }
        }
        let whole = slice.entries.len() as u64 == end.saturating_sub(from);
        if whole || slice.entries.is_empty() {
            let block = Block {
                chain_before: slice.chain_before.clone(),
                entries: Run::new(from, &slice.entries),
            };
            self.blocks.insert((*group, piece.number), Arc::new(block));
        }
        whole
    }

    /// The cached block with the entry `seq`.
    fn cached_block(&self, group: &GroupId, seq: u64) -> Option<Arc<Block>> {
        let block = self.blocks.get(&(*group, (seq - 1) / BLOCK))?;
        block.holds(seq).then_some(block)
    }

    /// The block with the entry `seq`, from the cache or from the store. Returns `None` when
    /// the block is too large, or contains a corrupt entry.
    fn block(&self, source: &Source<'_>, seq: u64) -> Result<Option<Arc<Block>>, ProofError> {
        if let Some(block) = self.cached_block(source.group, seq) {
            return Ok(Some(block));
        }
        let number = (seq - 1) / BLOCK;
        let before = (number + 1) * BLOCK + 1;
        let invalidation_count = self.invalidation_count.load(Ordering::SeqCst);
        let page = Page {
            after: (number * BLOCK).max(source.head.seq_before_first()),
            before: before.min(source.head.seq.saturating_add(1)),
            limit: BLOCK as usize,
            max_bytes: BLOCK_BYTES,
            backward: false,
        };
        let proven = match source.read(&page) {
            // The corrupt entry may not be one of the requested entries.
            Err(ProofError::Damaged { .. }) => return Ok(None),
            read => read?,
        };
        let block = Arc::new(Block {
            chain_before: proven.chain_before,
            entries: Run::new(proven.from, &proven.entries),
        });
        if block.entries.is_empty() || block.entries.end() < page.before {
            return Ok(None);
        }
        let key = (*source.group, number);
        self.blocks.insert(key, Arc::clone(&block));
        if self.invalidation_count.load(Ordering::SeqCst) != invalidation_count {
            // The entries may have been read before they were erased.
            self.blocks.invalidate(&key);
        }
        Ok(Some(block))
    }
}

/// Builds a page from blocks. Returns `None` when a block is not available, or when the page
/// has no entries.
fn page_from_blocks(
    page: &Page,
    block: impl Fn(u64) -> Result<Option<Arc<Block>>, ProofError>,
) -> Result<Option<Found>, ProofError> {
    let (first, last) = page.wanted();
    if first > last {
        return Ok(None);
    }
    let mut left = page.max_bytes;
    let mut runs = Vec::new();
    // The range that is still missing. It shrinks from the front, or from the back.
    let (mut from, mut end) = (first, last + 1);
    let mut chain_before = Bytes::new();
    while from < end {
        let seq = if page.backward { end - 1 } else { from };
        let Some(block) = block(seq)? else {
            return Ok(None);
        };
        let wanted = block.entries.part(from, end);
        let mut run = wanted.fitting(left, page.backward);
        if run.is_empty() && runs.is_empty() {
            // Always return at least one entry.
            run = wanted.part(seq, seq + 1);
        }
        if run.is_empty() {
            break;
        }
        if page.backward || runs.is_empty() {
            chain_before = block.chain_before(run.first());
        }
        left = left.saturating_sub(run.bytes().len());
        let all_fit = run.entries().len() == wanted.entries().len();
        match page.backward {
            true => end = run.first(),
            false => from = run.end(),
        }
        runs.push(run);
        if !all_fit {
            break;
        }
    }
    if page.backward {
        runs.reverse();
    }
    Ok(Some(Found {
        from: runs.first().map_or(first, Run::first),
        chain_before,
        runs,
    }))
}
