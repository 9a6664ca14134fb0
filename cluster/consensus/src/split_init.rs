//! Initializes the replica of a shard that was split off from another one. It starts as if
//! it had applied and purged its log up to the position of the split in the parent's log.
//! A later voter of the new shard, which did not take part in the split, receives a
//! snapshot. CockroachDB ("Raft log truncated state" of a new range) and TiKV do the same.

use std::io;

use folkmoot_storage::Batch;
use folkmoot_wire::ShardId;
use openraft::vote::RaftLeaderId;

use crate::snapshot::install::put_applied;
use crate::types::{LogId, Membership, SnapshotMeta, StoredMembership, Types};
use crate::{Stored, replica_tombstone};

type LeaderId = openraft::alias::LeaderIdOf<Types>;

/// Adds the applied position of the replica to `batch`. Its log continues after `index`, the
/// position of the split in the parent's log, because the versions of groups must keep
/// rising. Its terms start again below every term that an election will use.
///
/// The journal gets nothing yet: at its start, the engine purges a log that ends before the state.
pub(crate) fn begin(
    child: ShardId,
    index: u64,
    voters: StoredMembership,
    stored: Stored<'_>,
    batch: &mut Batch,
) -> io::Result<()> {
    // If this node's data folder was restored from a backup, the split may be applied a
    // second time. Then only the promises of the child's replica remain in the store, and
    // they stay. A replica that exists is never initialized again.
    let held = replica_tombstone::has_replica(child, stored).map_err(io::Error::other)?;
    if held {
        let why = format!(
            "this node already has a replica of shard {child}, which is only now split off"
        );
        return Err(io::Error::other(why));
    }
    put_beginning(child, index, voters.membership().clone(), batch)
}

/// Adds the applied position of a replica whose log begins after `index`.
pub(crate) fn put_beginning(
    shard: ShardId,
    index: u64,
    voters: Membership,
    batch: &mut Batch,
) -> io::Result<()> {
    let begins = LogId::new(LeaderId::new(0, 0).to_committed(), index);
    let voters = StoredMembership::new(Some(begins), voters);
    let applied = SnapshotMeta {
        last_log_id: Some(begins),
        last_membership: voters,
    };
    put_applied(shard, &applied, batch)
}
