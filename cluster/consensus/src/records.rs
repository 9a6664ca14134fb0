//! Reads a shard's records and its last entry from the journal.

use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Direction, Read, Table};
use folkmoot_wire::ShardId;

use crate::ConsensusError;
use crate::codec::{decode_entry, decode_record};
use crate::types::LogId;

/// Reads and decodes a record: a value that is not a log entry, such as the vote. `what` names it
/// in errors. `None`: the key does not exist.
pub(crate) fn record<T: serde::de::DeserializeOwned>(
    journal: &dyn Read,
    what: &str,
    key: &[u8],
) -> Result<Option<T>, ConsensusError> {
    let stored = journal.get(Table::Raft, key)?;
    Ok(stored
        .map(|bytes| decode_record(what, &bytes))
        .transpose()?)
}

/// The log id of the last entry in the journal.
pub(crate) fn last_stored(
    shard: ShardId,
    journal: &dyn Read,
) -> Result<Option<LogId>, ConsensusError> {
    let (from, to) = keys::entries_from(shard, 0);
    let last = journal.scan(Table::Raft, &from, &to, 1, Direction::Backward)?;
    let Some((key, value)) = last.into_iter().next() else {
        return Ok(None);
    };
    let index = keys::parse(&key)?.index;
    Ok(Some(decode_entry(index, value)?.log_id))
}
