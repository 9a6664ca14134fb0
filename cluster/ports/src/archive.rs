//! The bucket with the old entries of all groups.

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::proto::{ArchiveSetting, MetaState};
use folkmoot_wire::{Fault, GroupId};

/// The cluster's archive setting. `None`: the archive has never been turned on.
#[must_use]
pub fn setting_of(state: &MetaState) -> Option<ArchiveSetting> {
    state.retention.as_ref()?.archive
}

/// The name of an object in the archive, which holds one part of a group's log. An object is
/// written once, and the group's row `Part(last)` refers to it while it is in use.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PartName {
    pub group: GroupId,
    /// The seq of the part's last entry.
    pub last: u64,
    /// The value of `PartValue.object` in that part's row.
    pub object: Bytes,
}

/// The object store of the archive. The caller applies timeouts and verifies the bytes. Errors are
/// meant only for operators.
#[async_trait]
pub trait ArchiveBucket: Send + Sync + 'static {
    /// Stores an object.
    ///
    /// # Errors
    /// If the object cannot be stored, or this is not the bucket that the other nodes use.
    async fn put(&self, name: &PartName, bytes: Bytes) -> Result<(), Fault>;

    /// Reads an object of this size, in bytes.
    ///
    /// # Errors
    /// If the object cannot be read or does not exist.
    async fn get(&self, name: &PartName, size: u32) -> Result<Bytes, Fault>;
}

/// The sizes, in entries, by which logs are divided into archived parts. Only the simulator, whose
/// logs are short, changes them.
#[derive(Debug, Clone, Copy)]
pub struct PartSizes {
    /// Minimum number of entries in a part, unless the entries are large.
    pub least: u64,
    /// Maximum number of entries in a part.
    pub most: u64,
    /// Number of newest entries that stay in the store, so that a group opens without reading the
    /// bucket.
    pub newest: u64,
}

impl Default for PartSizes {
    fn default() -> Self {
        Self {
            least: 200,
            most: folkmoot_wire::limits::retention::CUT_ENTRIES,
            newest: 100,
        }
    }
}

/// What a node has done with the bucket since its start.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ArchiveCounts {
    /// Number of objects that the node wrote and read back.
    pub written: u64,
    pub failed_writes: u64,
    /// Number of objects that the node loaded for readers.
    pub read: u64,
    /// Loads that failed, and readers that could not wait for one.
    pub failed_reads: u64,
}
