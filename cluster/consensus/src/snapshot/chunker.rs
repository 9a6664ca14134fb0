//! Splits the ranges of a snapshot into chunks and computes the digest of each chunk.
//!
//! The keys decide where a chunk ends: a pair starts a new chunk if the hash of its key is
//! small enough and the chunk's size is within its bounds. An insertion or a deletion
//! therefore moves only the boundaries next to it, and two replicas that differ in few
//! places have nearly all chunks in common. This is content-defined chunking
//! (Muthitacharoen, Chen, Mazières: A Low-bandwidth Network File System, SOSP 2001), with
//! boundaries taken from keys as in trees over sorted sets (Auvolat, Taïani: Merkle Search
//! Trees, SRDS 2019). Larger pairs are more likely to start a chunk, so that chunks have
//! similar sizes whatever they contain.

use std::collections::VecDeque;
use std::io;
use std::sync::Arc;

use bytes::BytesMut;
use folkmoot_storage::{Direction, Pair, Read, Table, keys};

use crate::port::Range;
use crate::snapshot::pairs::{pair_len, put_pair};

/// Maximum number of key-value pairs in one read from the store.
const SCAN: usize = 128;
/// Number of bytes that are buffered before they are hashed.
const HASH_BUFFER_BYTES: usize = 64 * 1024;

/// Bounds for the size of a chunk, measured in bytes of its encoded form (its page).
#[derive(Debug, Clone, Copy)]
pub(crate) struct ChunkSizes {
    /// The minimum size: no key ends a chunk that is smaller.
    min: usize,
    /// The expected size.
    target: usize,
    /// The maximum size. Only a chunk of a single larger pair exceeds it.
    max: usize,
}

impl ChunkSizes {
    /// Sizes for messages of `part_bytes`. With 1 MiB, a single difference costs about 16
    /// KiB, and the manifest is 0.3% of the state.
    pub(crate) fn of(part_bytes: usize) -> Self {
        let target = (part_bytes / 64).max(1);
        Self {
            min: target / 4,
            target,
            max: target * 4,
        }
    }

    /// Whether a chunk of `bytes` ends before a pair with this key and length.
    fn ends(&self, bytes: usize, key: &[u8], len: usize) -> bool {
        bytes.saturating_add(len) > self.max || (bytes >= self.min && self.is_boundary(key, len))
    }

    /// Whether the hash of the key selects this pair as the start of a chunk. The probability is
    /// `len / target`.
    fn is_boundary(&self, key: &[u8], len: usize) -> bool {
        let hash = blake3::hash(key);
        let mut first = [0; 8];
        first.copy_from_slice(&hash.as_bytes()[..8]);
        let most = (u64::MAX / self.target as u64).saturating_mul(len as u64);
        u64::from_be_bytes(first) <= most
    }
}

/// The size and the hash of the key-value pairs in a range, in their encoded form (the *page*).
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Digest {
    pub(crate) pairs: u64,
    /// Length of the range's page.
    pub(crate) bytes: u64,
    pub(crate) hash: [u8; 32],
}

impl Digest {
    /// Whether length and hash match a page. Ignores the number of pairs.
    pub(crate) fn matches_page(&self, page: &[u8]) -> bool {
        self.bytes == page.len() as u64 && self.hash == *blake3::hash(page).as_bytes()
    }
}

/// Computes a digest and keeps only a small part of the page in memory.
#[derive(Default)]
struct DigestBuilder {
    page: BytesMut,
    hasher: blake3::Hasher,
    pairs: u64,
    bytes: usize,
}

impl DigestBuilder {
    fn add(&mut self, table: Table, (key, value): &Pair) -> io::Result<()> {
        put_pair(&mut self.page, table, key, value)?;
        self.pairs += 1;
        self.bytes += pair_len(key, value);
        if self.page.len() >= HASH_BUFFER_BYTES {
            self.hasher.update(&self.page);
            self.page.clear();
        }
        Ok(())
    }

    fn end(mut self) -> Digest {
        self.hasher.update(&self.page);
        Digest {
            pairs: self.pairs,
            bytes: self.bytes as u64,
            hash: *self.hasher.finalize().as_bytes(),
        }
    }
}

/// Reads the pairs of a range in the order of their keys.
pub(crate) struct RangeReader {
    /// The part of the range that is not read from the store yet; `None` after its last pair.
    unread: Option<Range>,
    /// The pairs that were read from the store, and not returned yet.
    ahead: VecDeque<Pair>,
}

impl RangeReader {
    pub(crate) fn new(range: &Range) -> Self {
        Self {
            unread: Some(range.clone()),
            ahead: VecDeque::new(),
        }
    }

    /// Returns the next pair without taking it.
    fn peek(&mut self, read: &dyn Read) -> io::Result<Option<&Pair>> {
        if self.ahead.is_empty()
            && let Some((table, from, to)) = &self.unread
        {
            let pairs = read.scan(*table, from, to, SCAN, Direction::Forward);
            self.ahead = pairs.map_err(io::Error::other)?.into();
            let last = self.ahead.back().filter(|_| self.ahead.len() == SCAN);
            self.unread = last.map(|(key, _)| (*table, keys::successor(key), to.clone()));
        }
        Ok(self.ahead.front())
    }

    pub(crate) fn next(&mut self, read: &dyn Read) -> io::Result<Option<Pair>> {
        self.peek(read)?;
        Ok(self.ahead.pop_front())
    }
}

/// Computes the digest of a range.
pub(crate) fn digest_of(read: &dyn Read, range: &Range) -> io::Result<Digest> {
    let mut builder = DigestBuilder::default();
    let mut reader = RangeReader::new(range);
    while let Some(pair) = reader.next(read)? {
        builder.add(range.0, &pair)?;
    }
    Ok(builder.end())
}

/// Whether a range has the digest `wanted`. Stops reading once the range is larger: the
/// sender may have deleted most of what this replica still has.
pub(crate) fn has_digest(read: &dyn Read, range: &Range, wanted: &Digest) -> io::Result<bool> {
    let mut builder = DigestBuilder::default();
    let mut reader = RangeReader::new(range);
    while let Some(pair) = reader.next(read)? {
        builder.add(range.0, &pair)?;
        if builder.bytes as u64 > wanted.bytes {
            return Ok(false);
        }
    }
    Ok(builder.end() == *wanted)
}

/// A range and its digest.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Chunk {
    pub(crate) range: Range,
    pub(crate) digest: Digest,
}

/// Splits ranges into chunks that cover them in order and without gaps.
pub(crate) struct Chunker {
    view: Arc<dyn Read>,
    sizes: ChunkSizes,
    ranges: VecDeque<Range>,
    /// The reader of the first range; `None` until its first chunk begins.
    reader: Option<RangeReader>,
}

impl Chunker {
    /// Creates a chunker for `ranges`, none of which may be empty.
    pub(crate) fn new(view: Arc<dyn Read>, ranges: Vec<Range>, sizes: ChunkSizes) -> Self {
        Self {
            view,
            sizes,
            ranges: ranges.into(),
            reader: None,
        }
    }

    /// The next chunk; `None` after the last one.
    pub(crate) fn next(&mut self) -> io::Result<Option<Chunk>> {
        let Some(mut range) = self.ranges.front().cloned() else {
            return Ok(None);
        };
        let reader = self.reader.get_or_insert_with(|| RangeReader::new(&range));
        let mut builder = DigestBuilder::default();
        loop {
            let Some(pair) = reader.peek(&*self.view)? else {
                self.ranges.pop_front();
                self.reader = None;
                break;
            };
            let (key, value) = pair;
            if builder.pairs > 0 && self.sizes.ends(builder.bytes, key, pair_len(key, value)) {
                // The chunk ends before this key, and the rest of the range begins with it.
                range.2 = key.clone();
                self.ranges[0].1 = key.clone();
                break;
            }
            builder.add(range.0, pair)?;
            reader.ahead.pop_front();
        }
        let digest = builder.end();
        Ok(Some(Chunk { range, digest }))
    }
}

#[cfg(test)]
mod tests;
