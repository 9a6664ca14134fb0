//! Counts sent and received snapshots, for metrics.

use parking_lot::Mutex;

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

/// The statistics that the sender and the receiver of snapshots update.
pub(crate) type SnapshotCounters = Mutex<SnapshotStats>;
