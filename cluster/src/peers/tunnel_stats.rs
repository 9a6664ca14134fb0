//! Counts the tunnels that this node opens, forwards and serves, for metrics and for the status
//! of the node.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use folkmoot_wire::NodeId;
use parking_lot::Mutex;

/// The tunnel statistics of this node.
#[derive(Default)]
pub struct TunnelStats {
    /// The destination and the intermediate node of each open tunnel, keyed by a serial number.
    opened: Mutex<BTreeMap<u64, (NodeId, NodeId)>>,
    opened_ever: AtomicU64,
    /// Number of streams that this node is forwarding for other nodes.
    passing: AtomicU64,
    /// Number of tunnelled streams that end at this node.
    serving: AtomicU64,
    /// Number of streams forwarded since the start. `bytes` is the total size of their frames.
    passed: AtomicU64,
    bytes: AtomicU64,
}

/// A guard that lists a tunnel of this node as open until the guard is dropped.
pub(crate) struct OpenTunnel(Arc<TunnelStats>, u64);

impl Drop for OpenTunnel {
    fn drop(&mut self) {
        self.0.opened.lock().remove(&self.1);
    }
}

/// Counts a stream that this node forwards or serves, while the stream is open.
pub struct TunnelledStream {
    counts: Arc<TunnelStats>,
    /// True if this node forwards the stream, false if it is the destination.
    passed_on: bool,
}

impl TunnelledStream {
    fn gauge(&self) -> &AtomicU64 {
        match self.passed_on {
            true => &self.counts.passing,
            false => &self.counts.serving,
        }
    }
}

impl Drop for TunnelledStream {
    fn drop(&mut self) {
        self.gauge().fetch_sub(1, Ordering::Relaxed);
    }
}

impl TunnelStats {
    pub(crate) fn opened(self: &Arc<Self>, to: NodeId, through: NodeId) -> OpenTunnel {
        let number = self.opened_ever.fetch_add(1, Ordering::Relaxed);
        self.opened.lock().insert(number, (to, through));
        OpenTunnel(Arc::clone(self), number)
    }

    /// Counts a stream as open until the result is dropped. `passed_on` is true if this node
    /// forwards the stream, and false if it is the destination.
    pub(crate) fn stream(self: &Arc<Self>, passed_on: bool) -> TunnelledStream {
        let stream = TunnelledStream {
            counts: Arc::clone(self),
            passed_on,
        };
        stream.gauge().fetch_add(1, Ordering::Relaxed);
        if passed_on {
            self.passed.fetch_add(1, Ordering::Relaxed);
        }
        stream
    }

    pub(crate) fn add_bytes(&self, bytes: usize) {
        self.bytes.fetch_add(bytes as u64, Ordering::Relaxed);
    }

    /// The nodes that this node reaches through a tunnel, as pairs of destination and intermediate
    /// node.
    #[must_use]
    pub fn reached(&self) -> Vec<(NodeId, NodeId)> {
        let mut reached: Vec<_> = self.opened.lock().values().copied().collect();
        reached.sort_unstable();
        reached.dedup();
        reached
    }

    /// Number of tunnels that this node has opened since its start.
    #[must_use]
    pub fn opened_ever(&self) -> u64 {
        self.opened_ever.load(Ordering::Relaxed)
    }

    /// Number of streams that this node forwards now.
    #[must_use]
    pub fn passing(&self) -> u64 {
        self.passing.load(Ordering::Relaxed)
    }

    /// Number of streams that this node serves now as the end of a tunnel.
    #[must_use]
    pub fn serving(&self) -> u64 {
        self.serving.load(Ordering::Relaxed)
    }

    /// Number of streams that this node has forwarded since its start, and the bytes of their
    /// frames.
    #[must_use]
    pub fn passed(&self) -> (u64, u64) {
        let (streams, bytes) = (&self.passed, &self.bytes);
        (
            streams.load(Ordering::Relaxed),
            bytes.load(Ordering::Relaxed),
        )
    }
}
