//! Stores the logs and rows of groups: the [`Store`] trait with its implementations
//! ([`RocksStore`], the [`Journal`] of Raft logs and, for tests, `MemStore`), group
//! commit, all [`keys`], and the codec of values.
//!
//! A write is visible at once and durable after the next sync; many writers share one sync
//! through [`Commit`]. After a failed write or sync a store stops permanently
//! ([`StoreError::Failed`]): nobody knows what is on the disk after a failed fsync, so the
//! store could otherwise acknowledge writes that are lost.

mod activity;
pub mod archive;
mod batch;
mod commit;
#[cfg(test)]
pub mod conformance;
mod error;
mod health;
mod index;
mod journal;
pub mod keys;
mod keyspace;
mod layer;
pub mod log;
#[cfg(any(test, feature = "testing"))]
#[path = "../tests/support/mem/mod.rs"]
mod mem;
mod memory_regions;
mod page_cache;
mod place;
mod rocks;
mod store;
mod table;
pub mod value;
mod write_back;
mod write_hook;

pub use activity::activities;
pub use batch::{Batch, Op};
#[cfg(any(test, feature = "testing"))]
pub use commit::TaskCommit;
pub use commit::{Commit, CommitOptions, Done, ThreadCommit};
pub use error::StoreError;
#[cfg(any(test, feature = "testing"))]
pub use index::check_index;
pub use index::{
    ArchivedUnread, DeletedRange, Indexed, ROLES, ReadersOf, Recalled, Sorted, account_candidates,
    archived_unread, deleted_ranges, find_readers, find_tombstones, group_candidates, heads_named,
    inbox, member_counts, members, mentions, messages, messages_from, readers, recalled_entries,
    recalls, threads, without_recalled,
};
pub use journal::Journal;
pub use keyspace::Keyspace;
pub use layer::Layer;
#[cfg(any(test, feature = "testing"))]
pub use mem::{Crash, MemStore};
pub use memory_regions::MemoryRegions;
pub use place::Place;
pub use rocks::{FORMAT_VERSION, RocksOptions, RocksStore};
pub use store::{Direction, Pair, Read, Store, scan_pages};
pub use table::Table;
pub use write_back::{CheckpointOptions, WriteBack};
pub use write_hook::{Change, OnWrite, WriteHook};

#[cfg(test)]
mod model_tests;
