//! Counters of gossip. The node defines the names of the metrics.

use std::collections::BTreeMap;

use crate::seal::Refused;

/// Counters since the start.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GossipStats {
    /// Received datagrams, including rejected ones.
    pub packets_in: u64,
    /// Datagrams passed to the socket.
    pub packets_out: u64,
    /// Received bytes.
    pub bytes_in: u64,
    /// Bytes passed to the socket.
    pub bytes_out: u64,
    /// Rejected packets by reason.
    pub refused: BTreeMap<Refused, u64>,
    /// Number of times that this node was considered dead and rejoined with a new identity.
    pub rejoins: u64,
    /// Number of times that this node found itself without other active nodes.
    pub idles: u64,
    /// Timers and messages that SWIM rejected.
    pub swim_errors: u64,
    /// Failed sends and receives of the socket.
    pub socket_errors: u64,
    /// Sent node-state messages.
    pub state_out: u64,
    /// Received node-state messages.
    pub state_in: u64,
    /// Dropped node-state messages: the node was unreachable, or too many were being sent.
    pub state_dropped: u64,
    /// Received node-state messages that were unreadable or from another cluster.
    pub state_refused: u64,
}

impl GossipStats {
    /// Number of rejected packets for all reasons.
    #[must_use]
    pub fn refused_total(&self) -> u64 {
        self.refused.values().sum()
    }
}
