//! The identity of a node in the membership.

use std::net::SocketAddr;

use folkmoot_wire::NodeId;
use serde::{Deserialize, Serialize};

/// Maximum length of a region's name, in bytes.
pub const REGION_MAX: usize = 64;

/// Bit of [`Wire::flags`]: the node accepts no new work.
const DRAINING: u8 = 1;
/// Bit of [`Wire::flags`]: the node is leaving permanently.
const LEAVING: u8 = 2;

/// Why an identity is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdentityError {
    /// The number 0 belongs to no node.
    #[error("node id 0 is invalid: use the id that this node received when it joined the cluster")]
    NoNode,
    /// The region's name is empty or too long.
    #[error("a region name must have 1 to {REGION_MAX} bytes, but has {0}")]
    Region(usize),
}

/// A node as SWIM knows it. A node has only one identity at a time: the later one (by
/// incarnation, then by renewal) replaces the earlier.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(try_from = "Wire", into = "Wire")]
pub struct Identity {
    // Conflicts are decided by the fields in this order.
    incarnation: u64,
    /// Rises when the node changes its identity without a restart: to drain, leave or rejoin.
    renewal: u32,
    flags: u8,
    addr: SocketAddr,
    quic: SocketAddr,
    region: String,
    node: u32,
}

impl Identity {
    /// The identity of a node that has just started. The caller stores `incarnation`,
    /// which must be higher than at every earlier start of the node. `addr` is the
    /// address of its gossip socket for other nodes, `quic` that of its QUIC endpoint.
    ///
    /// # Errors
    /// If `node` is 0, or the region's name is empty or too long.
    pub fn new(
        node: NodeId,
        region: impl Into<String>,
        addr: SocketAddr,
        quic: SocketAddr,
        incarnation: u64,
    ) -> Result<Self, IdentityError> {
        let region = region.into();
        if node.0 == 0 {
            return Err(IdentityError::NoNode);
        }
        if region.is_empty() || region.len() > REGION_MAX {
            return Err(IdentityError::Region(region.len()));
        }
        Ok(Self {
            incarnation,
            renewal: 0,
            flags: 0,
            addr,
            quic,
            region,
            node: node.0,
        })
    }

    /// Returns a placeholder for the still unknown node at `addr`, to which an announcement to a
    /// seed is addressed.
    pub(crate) fn seed(addr: SocketAddr) -> Self {
        Self {
            incarnation: 0,
            renewal: 0,
            flags: 0,
            addr,
            quic: addr,
            region: String::new(),
            node: 0,
        }
    }

    /// Whether this is a [`Self::seed`].
    pub(crate) fn is_seed(&self) -> bool {
        self.node == 0
    }

    /// The node's id.
    #[must_use]
    pub fn node(&self) -> NodeId {
        NodeId(self.node)
    }

    /// The name of the node's region.
    #[must_use]
    pub fn region(&self) -> &str {
        &self.region
    }

    /// The address of its gossip socket.
    #[must_use]
    pub fn gossip_addr(&self) -> SocketAddr {
        self.addr
    }

    /// The address of its QUIC endpoint.
    #[must_use]
    pub fn quic_addr(&self) -> SocketAddr {
        self.quic
    }

    /// The node's incarnation number, which is higher after each restart.
    #[must_use]
    pub fn incarnation(&self) -> u64 {
        self.incarnation
    }

    /// Whether the node accepts no new work.
    #[must_use]
    pub fn draining(&self) -> bool {
        self.flags & DRAINING != 0
    }

    /// Whether the node is leaving permanently.
    #[must_use]
    pub fn leaving(&self) -> bool {
        self.flags & LEAVING != 0
    }

    pub(crate) fn with_draining(&self) -> Self {
        self.renewed(self.flags | DRAINING)
    }

    pub(crate) fn with_leaving(&self) -> Self {
        self.renewed(self.flags | LEAVING)
    }

    fn renewed(&self, flags: u8) -> Self {
        Self {
            renewal: self.renewal.saturating_add(1),
            flags,
            ..self.clone()
        }
    }
}

impl foca::Identity for Identity {
    // The key is the node's id, not its network address: a node that returns with another address
    // is the same node and replaces its earlier identity.
    type Addr = u32;

    /// Returns a new identity with the same incarnation, for a node that the cluster wrongly
    /// considers dead. Returns `None` for a node that is leaving.
    fn renew(&self) -> Option<Self> {
        (!self.leaving() && self.renewal < u32::MAX).then(|| self.renewed(self.flags))
    }

    fn addr(&self) -> u32 {
        self.node
    }

    fn win_addr_conflict(&self, adversary: &Self) -> bool {
        self > adversary
    }
}

/// The form of an identity in messages.
#[derive(Clone, Serialize, Deserialize)]
struct Wire {
    node: u32,
    incarnation: u64,
    renewal: u32,
    flags: u8,
    region: String,
    addr: SocketAddr,
    quic: SocketAddr,
}

impl From<Identity> for Wire {
    fn from(identity: Identity) -> Self {
        Self {
            node: identity.node,
            incarnation: identity.incarnation,
            renewal: identity.renewal,
            flags: identity.flags,
            region: identity.region,
            addr: identity.addr,
            quic: identity.quic,
        }
    }
}

impl TryFrom<Wire> for Identity {
    type Error = IdentityError;

    fn try_from(wire: Wire) -> Result<Self, IdentityError> {
        // The placeholder of a seed has no region. The codec checks who may use one.
        if wire.region.len() > REGION_MAX || (wire.region.is_empty() && wire.node != 0) {
            return Err(IdentityError::Region(wire.region.len()));
        }
        Ok(Self {
            incarnation: wire.incarnation,
            renewal: wire.renewal,
            flags: wire.flags,
            addr: wire.addr,
            quic: wire.quic,
            region: wire.region,
            node: wire.node,
        })
    }
}

#[cfg(test)]
mod tests;
