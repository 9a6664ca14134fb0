//! What remains of a replica that left the group and deleted its log: its vote and its
//! last log id.
//!
//! The entries that it acknowledged still matter to a voter that does not know of the
//! removal: with the help of this replica, that voter could win an election of the old
//! group without all committed entries. So the replica keeps its promises: it votes for
//! no log that is shorter than its own was, and starts no election with a shorter one.

use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Batch, Commit, Store, Table};
use folkmoot_wire::ShardId;

use crate::ConsensusError;
use crate::codec::encode_record;
use crate::durable::make_durable;
use crate::records::{last_stored, record};
use crate::snapshot::install::{read_applied, read_marker};
use crate::types::{LogId, Vote};

/// The last log id before the log was deleted.
pub(crate) fn read(shard: ShardId, store: &dyn Store) -> Result<Option<LogId>, ConsensusError> {
    record(store, "the replica's tombstone", &keys::retired(shard))
}

/// The last log id that this node ever stored for the shard, even if it was deleted.
pub(crate) fn last_ever(
    shard: ShardId,
    store: &dyn Store,
) -> Result<Option<LogId>, ConsensusError> {
    let broken = |error: std::io::Error| ConsensusError::Damaged(error.to_string());
    let purged: Option<LogId> = record(store, "the purge mark", &keys::purged(shard))?;
    let applied = read_applied(shard, store).map_err(broken)?;
    let installing = read_marker(shard, store).map_err(broken)?;
    let last = [
        read(shard, store)?,
        last_stored(shard, store)?,
        purged,
        applied.and_then(|applied| applied.last_log_id),
        installing.and_then(|marker| marker.meta.last_log_id),
    ];
    Ok(last.into_iter().max().flatten())
}

/// Whether the store contains a replica of the shard: its entries or its state.
///
/// # Errors
/// When the store fails or its records cannot be read.
pub fn has_replica(shard: ShardId, store: &dyn Store) -> Result<bool, ConsensusError> {
    let broken = |error: std::io::Error| ConsensusError::Damaged(error.to_string());
    Ok(last_stored(shard, store)?.is_some()
        || read_applied(shard, store).map_err(broken)?.is_some()
        || read_marker(shard, store).map_err(broken)?.is_some())
}

/// Whether the replica stopped during the installation of a snapshot. The next start
/// finishes the installation, which replaces the whole state.
///
/// # Errors
/// As [`has_replica`].
pub fn is_installing(shard: ShardId, store: &dyn Store) -> Result<bool, ConsensusError> {
    let marker = read_marker(shard, store);
    marker
        .map(|marker| marker.is_some())
        .map_err(|error| ConsensusError::Damaged(error.to_string()))
}

/// Deletes a replica that is not running, except its vote and its last log id. Call this
/// only after the change of voters that removed the replica was committed. The changes in
/// `batch` are written atomically with the deletion.
///
/// # Errors
/// When the store fails or its records cannot be read.
pub async fn delete_replica(
    shard: ShardId,
    store: &dyn Store,
    commit: &dyn Commit,
    mut batch: Batch,
) -> Result<(), ConsensusError> {
    let broken = |error: std::io::Error| ConsensusError::Damaged(error.to_string());
    // Entries that the replica appended last may not be written yet.
    make_durable(commit, Batch::new()).await.map_err(broken)?;
    let vote: Option<Vote> = record(store, "the vote", &keys::vote(shard))?;
    let last = last_ever(shard, store)?;
    let (from, to) = keys::shard_range(shard);
    batch.delete_range(Table::Raft, from, to);
    if let Some(vote) = vote {
        let vote = encode_record(&vote).map_err(broken)?;
        batch.put(Table::Raft, keys::vote(shard), vote);
    }
    if let Some(last) = last {
        let last = encode_record(&last).map_err(broken)?;
        batch.put(Table::Raft, keys::retired(shard), last);
    }
    make_durable(commit, batch).await.map_err(broken)
}
