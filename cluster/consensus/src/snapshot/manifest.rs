//! The messages of a snapshot transfer: the sender lists the chunks, the receiver answers
//! which ones it lacks, and the sender sends those.

use std::io;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use serde::{Deserialize, Serialize};

use crate::codec::damaged;
use crate::port::Range;
use crate::snapshot::chunker::{Chunk, Digest};
use crate::snapshot::pages::range_of;
use crate::types::{SnapshotMeta, Vote};
use crate::wire::{WireRange, decode, encode, put_sized, take_sized, truncated};

/// Maximum number of chunks that one message lists. They cover about 16 MiB of state, which a
/// receiver can compare within the deadline of a call.
pub(crate) const PART_CHUNKS: usize = 1_024;
/// Maximum number of chunks that a received message may list.
const PART_CHUNKS_MAX: usize = 4_096;

/// The header of each message of a transfer.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Header {
    /// The vote of the leader that sends the snapshot.
    pub(crate) vote: Vote,
    /// Number of the transfer, counted by the sender.
    pub(crate) transfer: u64,
    /// Number of the message, from 0.
    pub(crate) number: u64,
}

/// Describes the snapshot of a transfer.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Description {
    /// The last log id and the membership that the snapshot contains.
    pub(crate) meta: SnapshotMeta,
    /// The ranges that its chunks cover.
    pub(crate) ranges: Vec<WireRange>,
}

/// One chunk in a manifest. Its start is implicit: a chunk begins where the previous one ends, and
/// the first one where the first range begins, so there are no gaps.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct WireChunk {
    /// The key after the last one of the chunk.
    to: Bytes,
    pairs: u64,
    bytes: u64,
    hash: [u8; 32],
}

impl From<&Chunk> for WireChunk {
    fn from(chunk: &Chunk) -> Self {
        Self {
            to: chunk.range.2.clone(),
            pairs: chunk.digest.pairs,
            bytes: chunk.digest.bytes,
            hash: chunk.digest.hash,
        }
    }
}

/// Lists chunks. The answer is [`Missing`].
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct ManifestPart {
    pub(crate) step: Header,
    /// The description of the snapshot. Set only in the first message.
    pub(crate) begin: Option<Description>,
    pub(crate) chunks: Vec<WireChunk>,
}

/// The listed chunks that the receiver lacks: one bit for each chunk, the lowest bit first.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Missing(Vec<u8>);

impl Missing {
    pub(crate) fn new(of: usize) -> Self {
        Self(vec![0; of.div_ceil(8)])
    }

    pub(crate) fn set(&mut self, chunk: usize) {
        if let Some(byte) = self.0.get_mut(chunk / 8) {
            *byte |= 1 << (chunk % 8);
        }
    }

    pub(crate) fn has(&self, chunk: usize) -> bool {
        self.0
            .get(chunk / 8)
            .is_some_and(|byte| byte & (1 << (chunk % 8)) != 0)
    }
}

/// Converts received chunks, and checks that they cover the ranges in order.
#[derive(Debug)]
pub(crate) struct Coverage {
    ranges: std::vec::IntoIter<WireRange>,
    /// The part of the current range that is not covered yet.
    rest: Option<Range>,
}

impl Coverage {
    pub(crate) fn new(ranges: Vec<WireRange>) -> io::Result<Self> {
        let mut this = Self {
            ranges: ranges.into_iter(),
            rest: None,
        };
        this.next_range()?;
        Ok(this)
    }

    fn next_range(&mut self) -> io::Result<()> {
        self.rest = self.ranges.next().map(range_of).transpose()?;
        match &self.rest {
            Some((table, from, to)) if from >= to => Err(damaged(format!(
                "the snapshot lists an empty range of table {table}"
            ))),
            _ => Ok(()),
        }
    }

    /// Whether everything is covered.
    pub(crate) fn is_done(&self) -> bool {
        self.rest.is_none()
    }

    /// Converts the next chunk of the manifest, and marks its range as covered. Fails if the chunk
    /// does not end within the current range.
    pub(crate) fn chunk(&mut self, wire: WireChunk) -> io::Result<Chunk> {
        let Some((table, from, end)) = &mut self.rest else {
            return Err(damaged("a chunk lies outside the ranges of the snapshot"));
        };
        if wire.to <= *from || wire.to > *end {
            return Err(damaged(format!(
                "a chunk of table {table} does not end within its range"
            )));
        }
        let chunk = Chunk {
            range: (*table, std::mem::replace(from, wire.to.clone()), wire.to),
            digest: Digest {
                pairs: wire.pairs,
                bytes: wire.bytes,
                hash: wire.hash,
            },
        };
        if from == end {
            self.next_range()?;
        }
        Ok(chunk)
    }
}

pub(crate) fn decode_part(bytes: &[u8]) -> io::Result<ManifestPart> {
    let part: ManifestPart = decode(bytes)?;
    if part.chunks.len() > PART_CHUNKS_MAX {
        return Err(damaged(format!(
            "a message lists {} chunks, which exceeds the limit",
            part.chunks.len()
        )));
    }
    Ok(part)
}

/// Encodes a message with chunks: header length (4) | header | for each chunk: its number in its
/// part of the manifest (4) | length (4) | page.
pub(crate) fn encode_chunks(step: &Header, chunks: &[(u32, Bytes)]) -> io::Result<Bytes> {
    let header = encode(step)?;
    let len: usize = chunks.iter().map(|(_, page)| 8 + page.len()).sum();
    let mut bytes = BytesMut::with_capacity(4 + header.len() + len);
    put_sized(&mut bytes, &header)?;
    for (number, page) in chunks {
        bytes.put_u32(*number);
        put_sized(&mut bytes, page)?;
    }
    Ok(bytes.freeze())
}

/// Reads what [`encode_chunks`] wrote.
pub(crate) fn decode_chunks(mut bytes: Bytes) -> io::Result<(Header, Vec<(u32, Bytes)>)> {
    let step = decode(&take_sized(&mut bytes)?)?;
    let mut chunks = Vec::new();
    while !bytes.is_empty() {
        let number = bytes.try_get_u32().map_err(|_| truncated())?;
        chunks.push((number, take_sized(&mut bytes)?));
    }
    Ok((step, chunks))
}
