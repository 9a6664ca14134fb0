//! The deterministic cores of replication: how a shard orders a log, and how
//! copies of the log follow it. They use no I/O, no clock and no randomness.
//! Each core is a function of its input, or `handle(event, now) -> actions`.
//!
//! - [`apply`]: turns committed commands into entries and rows.
//! - [`events`]: the entries that a consumer of events does not have yet.
//! - [`follow`]: pushes a log to followers, and keeps a follower's copy up to
//!   date.
//! - [`meetings`]: people at the same place who type the same digits.
//! - [`meta`]: the state of the cluster that all nodes agree on.
//! - [`placement`]: the shard of a group, user or directory slot.
//! - [`presence`]: which users are online, and who is typing.
//! - [`reconcile`]: finds the rows in which two copies differ.
//! - [`rehome`]: moves a group to another shard.
//! - [`relay`]: chooses the node through which another node follows a shard.
//! - [`rows`]: digests of a group's rows.
//! - [`tentative`]: messages that wait while the home of their group is
//!   unreachable.

pub mod apply;
pub mod events;
pub mod follow;
pub mod meetings;
pub mod meta;
pub mod placement;
pub mod presence;
pub mod reactions;
pub mod reconcile;
pub mod rehome;
pub mod relay;
pub mod rows;
pub mod tentative;

#[cfg(test)]
mod testing;
