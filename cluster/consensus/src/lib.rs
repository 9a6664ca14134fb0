//! Orders the commands of each shard with one Raft group per shard. The rest of the
//! system uses the trait [`Sequencer`]; the engine is openraft.
//!
//! [`RaftShard`] runs one replica. Its log and its vote are in the journal, and it
//! acknowledges them only after the fsync of the group commit. A [`Machine`] applies the
//! committed payloads; each batch of effects is written to the state store, atomically with
//! the applied position ([`Stores`]). Replicas communicate through a [`RaftLink`]. A term
//! has at most one leader, so a term identifies the leader's epoch.

mod append_pacer;
mod applier;
mod check;
mod codec;
mod durable;
pub mod export;
mod health;
mod inbound;
mod liveness;
mod log;
mod log_cache;
mod log_page;
mod membership;
mod network;
mod options;
mod port;
mod promise;
mod purge;
mod records;
mod replica_tombstone;
mod report;
mod role;
mod shard;
mod shared_heartbeat;
mod snapshot;
mod split_init;
mod stores;
mod timekeeper;
mod types;
mod uncancellable;
mod wire;

pub use check::{check, check_purge_mark};
pub use codec::entry_author;
pub use membership::Membership;
pub use options::{ConsensusError, RaftOptions};
pub use port::{
    Inspector, InvalidState, LinkError, Machine, MachineError, Mark, Position, ProposeError,
    Proposed, RaftLink, Range, Room, Sequencer, StateOrigin, Status,
};
pub use promise::{LastEntry, Promise, adopt_promises, promise, replace_lost_vote};
pub use replica_tombstone::{delete_replica, has_replica, is_installing};
pub use shard::RaftShard;
pub use shared_heartbeat::SharedHeartbeat;
pub use snapshot::stats::SnapshotStats;
pub use stores::{Stored, Stores};

#[cfg(test)]
mod tests;
