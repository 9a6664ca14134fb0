//! The votes and entries that a replica has acknowledged, and how a replica that lost
//! this knowledge is made safe again.
//!
//! A voter whose data folder was restored from a backup, or lost, may have voted and
//! acknowledged entries that it no longer knows. It could vote twice in one term, or
//! elect a leader whose log lacks entries that were committed with its help.
//!
//! The other voters know what it forgot: the candidate that received its vote is in
//! that term itself, and the leader that received an acknowledgement has the entry. So
//! before it sends anything, the replica adopts the highest term and the last log id
//! of all other voters. It is then bound like a replica that left the group and deleted
//! its log (`replica_tombstone`).
//!
//! All other voters must be asked, not only a majority: with three voters, a single one
//! may have the entry that this replica acknowledged. Liskov and Cowling, "Viewstamped
//! Replication Revisited" (2012), section 4.3, describe the same problem.

use folkmoot_storage::keys::raft as keys;
use folkmoot_storage::{Batch, Table};
use folkmoot_wire::{NodeId, ShardId};
use openraft::vote::RaftLeaderId;

use crate::codec::encode_record;
use crate::durable::make_durable;
use crate::records::record;
use crate::replica_tombstone::{self, last_ever};
use crate::types::{LogId, Types, Vote};
use crate::{ConsensusError, Mark, Stored, Stores};

type LeaderId = openraft::alias::LeaderIdOf<Types>;

/// The last entry of a log. The order is that in which an election compares logs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct LastEntry {
    /// Term of the leader that proposed it.
    pub term: u64,
    /// Its index. Term and index are 0 if the log has no entry.
    pub index: u64,
}

/// The term and the last entry that a replica has acknowledged. The replica must never act as if it
/// had less.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub struct Promise {
    /// The last term in which it voted or followed a leader.
    pub term: u64,
    /// The last entry that it has, or had before it left the group.
    pub last: LastEntry,
}

impl Promise {
    pub(crate) fn new(term: u64, last: Option<LogId>) -> Self {
        let last = last.map_or_else(LastEntry::default, |last| LastEntry {
            term: *last.leader_id,
            index: last.index,
        });
        Self { term, last }
    }

    /// The highest term and log index that a replica with this promise may have reported as
    /// durable.
    #[must_use]
    pub fn mark(&self) -> Mark {
        Mark {
            term: self.term,
            index: self.last.index,
        }
    }
}

/// Reads the promise of a replica that is not running.
///
/// # Errors
/// When the store fails or its records cannot be read.
pub fn promise(shard: ShardId, stored: Stored<'_>) -> Result<Promise, ConsensusError> {
    let vote: Option<Vote> = record(stored.journal, "the vote", &keys::vote(shard))?;
    let term = vote.map_or(0, |vote| vote.leader_id.term);
    Ok(Promise::new(term, last_ever(shard, stored)?))
}

/// Adds a vote to `batch` if the replica has lost its journal but not its state. Otherwise a single
/// voter would lead again in a term before that of its last applied entry.
///
/// # Errors
/// When a store fails or its records cannot be read.
pub fn replace_lost_vote(
    shard: ShardId,
    me: NodeId,
    stored: Stored<'_>,
    batch: &mut Batch,
) -> Result<(), ConsensusError> {
    let promise = promise(shard, stored)?;
    if promise.term < promise.last.term {
        let vote = encode_record(&Vote::new(promise.last.term, me.0))?;
        batch.put(Table::Raft, keys::vote(shard), vote);
    }
    Ok(())
}

/// Makes a replica that is not running adopt the highest term and last entry of the other voters,
/// which cover everything that it may have forgotten. `others` are the promises of all other
/// voters, collected after this node had stopped sending. The changes in `batch` go to the state
/// store once the promise is durable.
///
/// # Errors
/// When the store fails or its records cannot be read.
pub async fn adopt_promises(
    shard: ShardId,
    me: NodeId,
    stores: &Stores,
    batch: Batch,
    others: &[Promise],
) -> Result<(), ConsensusError> {
    let (journal, mut promised) = (&*stores.journal, Batch::new());
    let vote: Option<Vote> = record(journal, "the vote", &keys::vote(shard))?;
    let term = others.iter().map(|other| other.term).max().unwrap_or(0);
    if vote.is_none_or(|vote| vote.leader_id.term < term) && term > 0 {
        // Record a vote for this node itself, because nobody knows for whom it voted in this term.
        let vote = Vote::new(term, me.0);
        promised.put(Table::Raft, keys::vote(shard), encode_record(&vote)?);
    }
    let known = others.iter().map(|other| other.last).max();
    let known = known.filter(|last| *last > LastEntry::default());
    let last = known
        .map(|last| LogId::new(LeaderId::new(last.term, 0).to_committed(), last.index))
        .max(replica_tombstone::read(shard, journal)?);
    if let Some(last) = last {
        promised.put(Table::Raft, keys::retired(shard), encode_record(&last)?);
    }
    make_durable(&*stores.journal_commit, promised).await?;
    Ok(make_durable(&*stores.state_commit, batch).await?)
}
