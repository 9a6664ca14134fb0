//! The bucket with the old entries of all groups.

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::proto::{ArchiveSetting, MetaState};
use folkmoot_wire::{Fault, GroupId};

/// The setting of a cluster; `None`: its archive was never on.
#[must_use]
pub fn setting_of(state: &MetaState) -> Option<ArchiveSetting> {
    state.retention.as_ref()?.archive
}

/// Names an object. It is written once, and the row `Part(last)` of its group names it while it is in use.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct PartName {
    pub group: GroupId,
    pub last: u64,
    /// `PartValue.object`.
    pub object: Bytes,
}

/// The caller limits the time and checks the bytes. Errors are only for operators.
#[async_trait]
pub trait ArchiveBucket: Send + Sync + 'static {
    /// Stores an object.
    ///
    /// # Errors
    /// Also if this is not the bucket that the other nodes use.
    async fn put(&self, name: &PartName, bytes: Bytes) -> Result<(), Fault>;

    /// Reads an object of this size, in bytes.
    ///
    /// # Errors
    /// Also if it does not exist.
    async fn get(&self, name: &PartName, size: u32) -> Result<Bytes, Fault>;
}

/// How logs are divided, in entries. Only the simulator, whose logs are short, changes it.
#[derive(Debug, Clone, Copy)]
pub struct PartSizes {
    /// Fewer entries are not worth an object, unless they are large.
    pub least: u64,
    pub most: u64,
    /// The newest entries stay in the store, so a group opens without the bucket.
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
    /// Objects that it wrote, and read back.
    pub written: u64,
    pub failed_writes: u64,
    /// Objects that it loaded for readers.
    pub read: u64,
    /// Loads that failed, and readers that could not wait for one.
    pub failed_reads: u64,
}
