//! Counts sent and received snapshots, for metrics.

use std::sync::atomic::{AtomicU64, Ordering};

/// Snapshots of one replica since its start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct SnapshotStats {
    /// Snapshots that this node sent and the receiver installed.
    pub sent: u64,
    /// Snapshots that this node received and installed.
    pub installed: u64,
    /// Snapshots that failed verification, before sending or after receiving.
    pub refused: u64,
    /// Bytes of sent chunks and manifests.
    pub bytes_sent: u64,
    /// Bytes of received chunks.
    pub bytes_received: u64,
    /// Bytes of chunks that were not sent because this node already had them.
    pub bytes_spared: u64,
}

#[derive(Debug, Default)]
pub(crate) struct SnapshotCounters {
    pub(crate) sent: AtomicU64,
    pub(crate) installed: AtomicU64,
    pub(crate) refused: AtomicU64,
    pub(crate) bytes_sent: AtomicU64,
    pub(crate) bytes_received: AtomicU64,
    pub(crate) bytes_spared: AtomicU64,
}

pub(crate) fn add(count: &AtomicU64, more: u64) {
    count.fetch_add(more, Ordering::Relaxed);
}

impl SnapshotCounters {
    pub(crate) fn read(&self) -> SnapshotStats {
        let read = |count: &AtomicU64| count.load(Ordering::Relaxed);
        SnapshotStats {
            sent: read(&self.sent),
            installed: read(&self.installed),
            refused: read(&self.refused),
            bytes_sent: read(&self.bytes_sent),
            bytes_received: read(&self.bytes_received),
            bytes_spared: read(&self.bytes_spared),
        }
    }
}
