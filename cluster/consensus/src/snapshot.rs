//! Snapshots: a node whose log lacks entries that the leader has purged receives
//! the state of the shard instead. The leader sends only the chunks that differ.

pub(crate) mod chunker;
pub(crate) mod delta;
pub(crate) mod install;
pub(crate) mod manifest;
pub(crate) mod overlay;
pub(crate) mod pages;
pub(crate) mod pairs;
pub(crate) mod receiver;
pub(crate) mod stats;
