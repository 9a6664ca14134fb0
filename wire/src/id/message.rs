//! The two ids of a message: the one from the cluster and the one from the client.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;

use super::{IdError, NodeId, exactly};

/// The id of a message: the timestamp of the edge that accepted it, and the node of that
/// edge.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MessageId {
    /// The timestamp of the edge.
    pub hlc: Hlc,
    /// The node of the edge.
    pub node: NodeId,
}

impl MessageId {
    /// Length of the binary form, in bytes.
    pub const LEN: usize = 12;

    /// Reads the binary form.
    ///
    /// # Errors
    /// If it does not have 12 bytes.
    pub fn from_slice(bytes: &[u8]) -> Result<Self, IdError> {
        let [hlc @ .., a, b, c, d]: [u8; Self::LEN] = exactly("message id", bytes)?;
        Ok(Self {
            hlc: Hlc::from_u64(u64::from_be_bytes(hlc)),
            node: NodeId(u32::from_be_bytes([a, b, c, d])),
        })
    }

    /// The binary form: timestamp, then node, big-endian.
    #[must_use]
    pub fn to_array(&self) -> [u8; Self::LEN] {
        let mut id = [0; Self::LEN];
        id[..8].copy_from_slice(&self.hlc.as_u64().to_be_bytes());
        id[8..].copy_from_slice(&self.node.0.to_be_bytes());
        id
    }

    /// The binary form as a field of a message.
    #[must_use]
    pub fn to_bytes(&self) -> Bytes {
        Bytes::copy_from_slice(&self.to_array())
    }
}

text_form!(MessageId, "message id", 'm', 20, to_array());

/// The idempotency key that a client gives to a message. It consists of a timestamp from an edge,
/// stored before the first attempt to send, and 8 bytes that the client chooses.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClientMsgId([u8; 16]);

impl ClientMsgId {
    /// Length of the binary form, in bytes.
    pub const LEN: usize = 16;

    /// Creates an id.
    #[must_use]
    pub fn new(stamp: Hlc, unique: u64) -> Self {
        let mut id = [0; 16];
        id[..8].copy_from_slice(&stamp.as_u64().to_be_bytes());
        id[8..].copy_from_slice(&unique.to_be_bytes());
        Self(id)
    }

    /// Reads the binary form.
    ///
    /// # Errors
    /// If it does not have 16 bytes.
    pub fn from_slice(bytes: &[u8]) -> Result<Self, IdError> {
        exactly("client message id", bytes).map(Self)
    }

    /// The timestamp of the edge.
    #[must_use]
    pub fn stamp(&self) -> Hlc {
        let mut stamp = [0; 8];
        stamp.copy_from_slice(&self.0[..8]);
        Hlc::from_u64(u64::from_be_bytes(stamp))
    }

    /// The binary form.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8; 16] {
        &self.0
    }

    /// The binary form as a field of a message.
    #[must_use]
    pub fn to_bytes(&self) -> Bytes {
        Bytes::copy_from_slice(&self.0)
    }
}

text_form!(ClientMsgId, "client message id", 'c', 26, 0);
