//! Backups of a cluster, and their restore. `docs/design/backup.md` explains the format.
//!
//! The leader of each shard saves its state once a week and its committed batches every minute
//! ([`shard_writer`]). A [`restore`] loads a state and applies the later batches again, up to the
//! wanted time. Nodes have only the public half of the recovery key. [`backups`] has the tasks of a
//! running node.

pub mod archive;
pub mod backups;
pub mod calendar;
pub mod catalog;
pub mod check;
pub mod cleanup;
mod contents;
pub mod copy_watch;
pub mod ended_access;
pub mod erased;
pub mod file_owner;
pub mod files;
pub mod folder_copies;
pub mod host;
pub mod keys;
pub mod kit;
pub mod live;
pub mod location;
pub mod named_files;
pub mod names;
pub mod repository;
pub mod restore;
pub mod restored_folder;
pub mod settings;
pub mod shard_writer;
pub mod waiting_files;

#[cfg(test)]
mod tests;
