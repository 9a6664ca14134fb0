//! Reads groups, either from this node's store or from the group's home region.

mod activity;
pub(crate) mod archive;
pub(crate) mod archived_entries;
pub mod authority_lease;
pub mod damaged_logs;
pub mod entry_cache;
mod expired;
pub mod group_scan;
pub mod history_fetch;
pub mod local_reads;
pub mod log_pages;
pub mod log_proof;
pub mod message_reads;
pub mod part_object;
pub mod read_router;
pub mod staleness;
