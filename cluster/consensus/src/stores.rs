//! The two stores of a replica. A crash loses the unsynced writes of each one independently,
//! so a write that depends on the other store first waits for a sync of that store:
//!
//! | write | waits for |
//! |---|---|
//! | effects of an entry | the entry in the journal |
//! | the marker of a snapshot installation | the truncation of conflicting entries |
//! | a purge of the log | the state up to the purged entry, or the marker of an installation |
//! | the first vote or entry after a start | the state that the replica starts from |
//! | the deletion of a replica's state | its tombstone in the journal |
//! | the record that `adopt_promises` is done | the adopted vote and last log id in the journal |
//!
//! Appends and votes never sync the state store, which can therefore be far behind after a crash.

use std::sync::Arc;

use folkmoot_storage::{Commit, Read, Store};

/// The stores that all replicas of a node share, each with its group commit.
#[derive(Clone)]
pub struct Stores {
    /// Contains entries, votes, the ids of the last committed and the last purged entry, and the
    /// tombstones of deleted replicas.
    pub journal: Arc<dyn Store>,
    /// The group commit of the journal.
    pub journal_commit: Arc<dyn Commit>,
    /// Contains the effects of entries, applied positions and received snapshots.
    pub state: Arc<dyn Store>,
    /// The group commit of the state store.
    pub state_commit: Arc<dyn Commit>,
}

impl Stores {
    /// The stores, for reading.
    #[must_use]
    pub fn stored(&self) -> Stored<'_> {
        Stored {
            journal: &*self.journal,
            state: &*self.state,
        }
    }
}

/// Read access to the two [`Stores`].
#[derive(Clone, Copy)]
pub struct Stored<'a> {
    /// See [`Stores::journal`].
    pub journal: &'a dyn Read,
    /// See [`Stores::state`].
    pub state: &'a dyn Read,
}
