//! Reads a shard from its stores for a backup, and initializes a replica on a restored state. All
//! functions may block on the disk.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use bytes::{Buf, Bytes};
use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Batch, Direction, Read, Table};
use folkmoot_wire::{NodeId, ShardId};

use crate::codec::decode_entry;
use crate::snapshot::chunker::{ChunkSizes, Chunker};
use crate::snapshot::install::read_applied;
use crate::snapshot::pages;
use crate::snapshot::pairs::take_pair;
use crate::split_init::put_beginning;
use crate::types::{Membership, Payload};
use crate::{Position, Range};

/// Maximum number of entries in one read. An entry can be as large as 2 MiB.
const SCAN: usize = 16;
/// The size from which [`ChunkSizes::of`] derives pages of about 1 MiB, and of at most 4 MiB.
const PART_BYTES: usize = 64 * 1024 * 1024;

/// The index of the last entry that was applied to a state. `None`: the state has no replica of the
/// shard.
///
/// # Errors
/// When the store fails or its record does not decode.
pub fn applied_index(shard: ShardId, state: &dyn Read) -> io::Result<Option<u64>> {
    let applied = read_applied(shard, state)?.and_then(|applied| applied.last_log_id);
    Ok(applied.map(|applied| applied.index))
}

/// Splits a state into pages, as snapshots are split into chunks: a change alters only the pages
/// around it.
pub struct StatePages {
    view: Arc<dyn Read>,
    chunker: Chunker,
}

impl StatePages {
    /// The pages of these ranges in a consistent view of the store.
    #[must_use]
    pub fn new(view: Arc<dyn Read>, ranges: Vec<Range>) -> Self {
        let sizes = ChunkSizes::of(PART_BYTES);
        let chunker = Chunker::new(Arc::clone(&view), ranges, sizes);
        Self { view, chunker }
    }

    /// The next page that is not empty; `None` after the last one.
    ///
    /// # Errors
    /// When the store fails.
    pub fn next_page(&mut self) -> io::Result<Option<Bytes>> {
        while let Some(chunk) = self.chunker.next()? {
            if chunk.digest.pairs > 0 {
                return pages::read(&*self.view, &chunk.range).map(Some);
            }
        }
        Ok(None)
    }
}

/// Builds the batch that writes the key-value pairs of a page.
///
/// # Errors
/// When the bytes are no page of [`StatePages`].
pub fn batch_of_page(mut page: Bytes) -> io::Result<Batch> {
    let mut batch = Batch::new();
    while page.has_remaining() {
        let (table, (key, value)) = take_pair(&mut page)?;
        batch.put(table, key, value);
    }
    Ok(batch)
}

/// Consecutive entries of a log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogPart {
    /// The index before the first entry.
    pub after: u64,
    /// The index of the last entry; `after` if there is none.
    pub last: u64,
    /// The entries that have a payload for the machine.
    pub payloads: Vec<(Position, Bytes)>,
}

/// Reads about `max_bytes` of the entries after `after` and up to `applied`. If the journal has
/// purged the first of them, the part begins later.
///
/// # Errors
/// When the journal fails or an entry does not decode.
pub fn read_log(
    shard: ShardId,
    journal: &dyn Read,
    (after, applied): (u64, u64),
    max_bytes: usize,
) -> io::Result<LogPart> {
    let (mut first, mut last, mut bytes) = (None, after, 0);
    let mut payloads = Vec::new();
    'reading: while last < applied && bytes < max_bytes {
        let (from, to) = keys::entries(shard, last + 1, applied + 1);
        let page = journal.scan(Table::Raft, &from, &to, SCAN, Direction::Forward);
        let page = page.map_err(io::Error::other)?;
        if page.is_empty() {
            break;
        }
        for (key, value) in page {
            let index = keys::parse(&key).map_err(io::Error::other)?.index;
            // The next entries were purged during this read.
            if first.is_some() && index != last + 1 {
                break 'reading;
            }
            first.get_or_insert(index);
            (last, bytes) = (index, bytes + value.len());
            let entry = decode_entry(index, value)?;
            if let Payload::Normal(command) = entry.payload {
                let (term, leader) = (*entry.log_id.leader_id, NodeId(command.proposer));
                let position = Position {
                    index,
                    term,
                    leader,
                };
                payloads.push((position, command.data));
            }
        }
    }
    let (after, last) = first.map_or((applied, applied), |first| (first - 1, last));
    Ok(LogPart {
        after,
        last,
        payloads,
    })
}

/// Adds the writes to `batch` that turn a restored state into a replica with one voter, whose log
/// begins after `index`.
///
/// # Errors
/// When the record cannot be encoded.
pub fn begin_alone(shard: ShardId, voter: NodeId, index: u64, batch: &mut Batch) -> io::Result<()> {
    let voters = Membership::new_with_defaults(vec![BTreeSet::from([voter.0])], [voter.0]);
    put_beginning(shard, index, voters, batch)
}
