//! The node's side of the archive, outside the cluster logic: accesses the bucket, checks it before
//! an operator turns the archive on, monitors it, and deletes the objects that are no longer
//! needed.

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
