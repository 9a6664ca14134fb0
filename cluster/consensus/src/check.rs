//! Checks the stored log of a replica that is not running.

use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Table, scan_pages};
use folkmoot_wire::ShardId;

use crate::codec::decode_entry;
use crate::promise::promise;
use crate::records::record;
use crate::replica_tombstone::last_in_state;
use crate::types::LogId;
use crate::{ConsensusError, Stored};

/// Maximum number of entries in one read.
const PAGE: usize = 256;

/// Checks that the stored log of a replica has no gaps, and that its entries and its records (such
/// as the vote) can be decoded. Returns the number of entries.
///
/// # Errors
/// With the first entry or record that is missing or unreadable.
pub fn check(shard: ShardId, stored: Stored<'_>) -> Result<u64, ConsensusError> {
    promise(shard, stored)?;
    check_purge_mark(shard, stored)?;
    let range = keys::entries_from(shard, 0);
    let (mut entries, mut next) = (0, None);
    for page in scan_pages(stored.journal, Table::Raft, range, PAGE) {
        for (key, value) in page? {
            let index = keys::parse(&key)?.index;
            let due = next.unwrap_or(index);
            if index != due {
                return Err(ConsensusError::Damaged(format!(
                    "the log lacks entry {due}: entry {index} follows"
                )));
            }
            decode_entry(index, value)
                .map_err(|error| ConsensusError::Damaged(format!("entry {index}: {error}")))?;
            next = Some(index + 1);
            entries += 1;
        }
    }
    Ok(entries)
}

/// Checks that all purged entries have been applied to the state, because they can no longer be
/// replayed from the log.
///
/// # Errors
/// If the log is purged beyond the last applied entry, or a record is unreadable.
pub fn check_purge_mark(shard: ShardId, stored: Stored<'_>) -> Result<(), ConsensusError> {
    let purged: Option<LogId> = record(stored.journal, "the purge mark", &keys::purged(shard))?;
    let applied = last_in_state(shard, stored.state)?.map(|applied| applied.index);
    match purged {
        Some(purged) if Some(purged.index) > applied => Err(ConsensusError::Damaged(format!(
            "the log of shard {shard} is purged up to entry {}, but its state ends at entry {}",
            purged.index,
            applied.unwrap_or(0)
        ))),
        _ => Ok(()),
    }
}
