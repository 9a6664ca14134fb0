//! What remains of a replica that left the group and deleted its log: its vote and its
//! last log id.
//!
//! The entries that it acknowledged still matter to a voter that does not know of the
//! removal: with the help of this replica, that voter could win an election of the old
//! group without all committed entries. So the replica keeps its promises: it votes for
//! no log that is shorter than its own was, and starts no election with a shorter one.

use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Batch, Read, Table};
use folkmoot_wire::ShardId;

use crate::codec::encode_record;
use crate::durable::{make_durable, sync};
use crate::records::{last_stored, record};
use crate::snapshot::install::{read_applied, read_marker};
use crate::types::{LogId, Vote};
use crate::{ConsensusError, Stored, Stores};

/// Reads the tombstone: the last log id that the replica had acknowledged before its log was
/// deleted or lost. `None`: there is no tombstone.
pub(crate) fn read(shard: ShardId, journal: &dyn Read) -> Result<Option<LogId>, ConsensusError> {
    record(journal, "the replica's tombstone", &keys::retired(shard))
}

/// The last log id that the state contains, or will contain after an interrupted installation.
pub(crate) fn last_in_state(
    shard: ShardId,
    state: &dyn Read,
) -> Result<Option<LogId>, ConsensusError> {
    let applied = read_applied(shard, state)?;
    let installing = read_marker(shard, state)?;
    let applied = applied.and_then(|applied| applied.last_log_id);
    Ok(applied.max(installing.and_then(|marker| marker.meta.last_log_id)))
}

/// The last log id that this node ever stored for the shard, even if it was deleted.
pub(crate) fn last_ever(
    shard: ShardId,
    stored: Stored<'_>,
) -> Result<Option<LogId>, ConsensusError> {
    let last = [
        read(shard, stored.journal)?,
        last_stored(shard, stored.journal)?,
        record(stored.journal, "the purge mark", &keys::purged(shard))?,
        last_in_state(shard, stored.state)?,
    ];
    Ok(last.into_iter().max().flatten())
}

/// Whether this node has a replica of the shard: its entries or its state.
///
/// # Errors
/// When a store fails or its records cannot be read.
pub fn has_replica(shard: ShardId, stored: Stored<'_>) -> Result<bool, ConsensusError> {
    Ok(read_applied(shard, stored.state)?.is_some()
        || is_installing(shard, stored.state)?
        || last_stored(shard, stored.journal)?.is_some())
}

/// Whether the replica stopped during the installation of a snapshot. The next start
/// finishes the installation, which replaces the whole state.
///
/// # Errors
/// As [`has_replica`].
pub fn is_installing(shard: ShardId, state: &dyn Read) -> Result<bool, ConsensusError> {
    Ok(read_marker(shard, state)?.is_some())
}

/// Deletes a replica that is not running, except its vote and its last log id. Call this
/// only after the change of voters that removed the replica was committed. The changes in
/// `batch` are written atomically with the deletion in the state store.
///
/// The log is deleted first. A crash in between leaves a state without a log, like that after a
/// snapshot, and the tombstone binds this replica.
///
/// # Errors
/// When a store fails or its records cannot be read.
pub async fn delete_replica(
    shard: ShardId,
    stores: &Stores,
    mut batch: Batch,
) -> Result<(), ConsensusError> {
    // Entries that the replica appended last may not be written yet.
    sync(&*stores.journal_commit).await?;
    let vote: Option<Vote> = record(&*stores.journal, "the vote", &keys::vote(shard))?;
    let last = last_ever(shard, stores.stored())?;
    let (from, to) = keys::shard_range(shard);
    let mut tombstone = Batch::new();
    tombstone.delete_range(Table::Raft, from, to);
    if let Some(vote) = vote {
        tombstone.put(Table::Raft, keys::vote(shard), encode_record(&vote)?);
    }
    if let Some(last) = last {
        tombstone.put(Table::Raft, keys::retired(shard), encode_record(&last)?);
    }
    make_durable(&*stores.journal_commit, tombstone).await?;
    let (from, to) = keys::state_range(shard);
    batch.delete_range(Table::Raft, from, to);
    Ok(make_durable(&*stores.state_commit, batch).await?)
}
