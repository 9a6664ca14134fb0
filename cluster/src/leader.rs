//! Duties of a shard leader, and of the leader of the meta shard.

pub(crate) mod archiver;
pub mod auto_rehome;
mod call_checks;
pub mod cuts;
pub mod event_stream;
pub(crate) mod held_copies;
pub(crate) mod ledger_tasks;
pub(crate) mod list_completion;
pub(crate) mod outbox;
pub mod placement_driver;
pub(crate) mod rehome;
pub mod rehome_request;
pub(crate) mod reports;
mod scheduled_messages;
pub mod split;
pub(crate) mod succession;
pub(crate) mod sweep;
pub(crate) mod tasks;
pub(crate) mod tombstone_gc;
pub(crate) mod version_raiser;
pub(crate) mod voter_change;
