//! Compares a received manifest with the local state, and stores the chunks that differ.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Batch, Read, Store, Table};
use folkmoot_wire::ShardId;

use crate::codec::damaged;
use crate::port::Range;
use crate::snapshot::chunker::{Chunk, RangeReader, digest_of, has_digest};
use crate::snapshot::install::read_applied;
use crate::snapshot::manifest::{Coverage, Description, Missing, WireChunk};
use crate::snapshot::overlay::Fetched;
use crate::snapshot::pages;
use crate::snapshot::pairs::pair_len;
use crate::types::{LogId, SnapshotMeta};

/// A number of chunks and their bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) struct ChunkTally {
    pub(crate) chunks: u64,
    pub(crate) bytes: u64,
}

impl ChunkTally {
    pub(crate) fn add(&mut self, bytes: u64) {
        self.chunks += 1;
        self.bytes = self.bytes.saturating_add(bytes);
    }
}

/// The difference between the local state and a snapshot, chunk by chunk.
///
/// The replica may continue to apply entries while chunks arrive. All chunks are therefore
/// compared with one view of the store, which is kept: it still contains the chunks that
/// were not sent because they matched, even if the store has changed since
/// ([`Delta::restore_changed`]).
pub(crate) struct Delta {
    pub(crate) meta: SnapshotMeta,
    pub(crate) view: Arc<dyn Read>,
    /// The last applied entry in the view.
    applied: Option<LogId>,
    ranges: Vec<Range>,
    cover: Coverage,
    /// Chunks of the last part of the manifest that have not arrived yet.
    lacking: BTreeMap<u32, Chunk>,
    /// The ranges of the received chunks, with their numbers on disk.
    pub(crate) fetched: Arc<Fetched>,
    /// Ranges that match the snapshot; adjacent ones are joined.
    kept: Vec<Range>,
    /// Number of chunks on disk.
    pub(crate) staged: u64,
    /// All chunks that the manifest has listed so far.
    pub(crate) all: ChunkTally,
    /// The chunks that have been received.
    pub(crate) received: ChunkTally,
}

impl Delta {
    pub(crate) fn begin(shard: ShardId, store: &dyn Store, begin: Description) -> io::Result<Self> {
        pages::check_ranges(&begin.ranges)?;
        let view = store.snapshot();
        let applied = read_applied(shard, &*view)?;
        let ranges = begin.ranges.iter().cloned().map(pages::range_of);
        Ok(Self {
            meta: begin.meta,
            applied: applied.and_then(|applied| applied.last_log_id),
            view,
            ranges: ranges.collect::<io::Result<_>>()?,
            cover: Coverage::new(begin.ranges)?,
            lacking: BTreeMap::new(),
            fetched: Arc::default(),
            kept: Vec::new(),
            staged: 0,
            all: ChunkTally::default(),
            received: ChunkTally::default(),
        })
    }

    /// Compares the chunks of one part of the manifest with the view, and returns those that
    /// differ, which the sender must send.
    pub(crate) async fn part(&mut self, chunks: Vec<WireChunk>) -> io::Result<Missing> {
        if !self.lacking.is_empty() {
            return Err(damaged(
                "chunks of the previous manifest part have not arrived",
            ));
        }
        let mut missing = Missing::new(chunks.len());
        for (number, chunk) in (0..).zip(chunks) {
            let chunk = self.cover.chunk(chunk)?;
            self.all.add(chunk.digest.bytes);
            if has_digest(&*self.view, &chunk.range, &chunk.digest)? {
                self.keep(chunk.range);
            } else {
                missing.set(number as usize);
                self.lacking.insert(number, chunk);
            }
            // A comparison may read much; let other tasks use this thread too.
            tokio::task::yield_now().await;
        }
        Ok(missing)
    }

    fn keep(&mut self, range: Range) {
        match self.kept.last_mut() {
            Some((table, _, to)) if *table == range.0 && *to == range.1 => *to = range.2,
            _ => self.kept.push(range),
        }
    }

    /// Checks received chunks against the manifest, and stores them. Fails if one does not match.
    pub(crate) fn take(
        &mut self,
        shard: ShardId,
        store: &dyn Store,
        chunks: Vec<(u32, Bytes)>,
    ) -> io::Result<()> {
        let mut batch = Batch::new();
        for (number, page) in chunks {
            let chunk = self.lacking.remove(&number);
            let chunk = chunk.ok_or_else(|| {
                damaged(format!("received chunk {number}, which was not requested"))
            })?;
            pages::check_chunk(&page, &chunk)?;
            let key = keys::key(shard, keys::Kind::Stage, self.staged);
            batch.put(Table::Raft, key, pages::to_stage(&chunk.range, &page)?);
            self.received.add(page.len() as u64);
            Arc::make_mut(&mut self.fetched).insert(chunk.range, self.staged);
            self.staged += 1;
        }
        store.write(batch).map_err(io::Error::other)
    }

    /// Fails unless all chunks are here.
    pub(crate) fn check_complete(&self) -> io::Result<()> {
        if self.lacking.is_empty() && self.cover.is_done() {
            return Ok(());
        }
        Err(damaged(
            "the sender asked to install a snapshot that is incomplete",
        ))
    }

    /// The parts of the `own` ranges that the snapshot does not contain.
    pub(crate) fn outside_snapshot(&self, own: Vec<Range>) -> Vec<Range> {
        pages::outside(own, &self.ranges)
    }

    /// Handles ranges that matched the snapshot when they were compared, but that entries up to
    /// `applied` have changed since: stores their old content from the view as further chunks. Call
    /// this when no more entries can be applied.
    pub(crate) async fn restore_changed(
        &mut self,
        shard: ShardId,
        store: &dyn Store,
        applied: Option<&LogId>,
        page_bytes: usize,
    ) -> io::Result<()> {
        if self.applied.as_ref() == applied {
            return Ok(());
        }
        for range in std::mem::take(&mut self.kept) {
            let mut from = range.1.clone();
            while from < range.2 {
                let to = self.page_end((range.0, from.clone(), range.2.clone()), page_bytes)?;
                let piece = (range.0, from, to.clone());
                if digest_of(store, &piece)? != digest_of(&*self.view, &piece)? {
                    let page = pages::read(&*self.view, &piece)?;
                    let mut batch = Batch::new();
                    let key = keys::key(shard, keys::Kind::Stage, self.staged);
                    batch.put(Table::Raft, key, pages::to_stage(&piece, &page)?);
                    store.write(batch).map_err(io::Error::other)?;
                    self.staged += 1;
                }
                from = to;
                tokio::task::yield_now().await;
            }
        }
        Ok(())
    }

    /// The key that follows about the first `bytes` bytes of the range, or the end of the range.
    fn page_end(&self, range: Range, bytes: usize) -> io::Result<Bytes> {
        let (mut reader, mut read) = (RangeReader::new(&range), 0);
        while let Some((key, value)) = reader.next(&*self.view)? {
            if read >= bytes {
                return Ok(key);
            }
            read += pair_len(&key, &value);
        }
        Ok(range.2)
    }
}
