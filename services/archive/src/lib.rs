//! What a node does for the archive outside the cluster: it has the bucket, checks it before an
//! operator turns the archive on, watches it, and deletes the objects that nothing needs any longer.

pub mod bucket;
mod claims;
mod collector;
pub mod for_backup;
pub mod losses;
pub mod parts;
pub mod purge;
pub mod restore;
pub mod same_bucket;
pub mod schedule;
pub mod usage;
pub mod watch;

pub use collector::Collected;
