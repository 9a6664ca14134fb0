//! The two ids of a message: the one from the cluster and the one from the client.

use std::fmt;
use std::str::FromStr;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;

use super::{IdError, NodeId};
use crate::id_text;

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
        let id: [u8; Self::LEN] = bytes.try_into().map_err(|_| IdError::Length {
            what: "message id",
            expected: Self::LEN,
            got: bytes.len(),
        })?;
        let (hlc, node) = id.split_at(8);
        let mut h = [0; 8];
        h.copy_from_slice(hlc);
        let mut n = [0; 4];
        n.copy_from_slice(node);
        Ok(Self {
            hlc: Hlc::from_u64(u64::from_be_bytes(h)),
            node: NodeId(u32::from_be_bytes(n)),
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

impl fmt::Display for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "m{}", id_text::encode(&self.to_array()))
    }
}

impl fmt::Debug for MessageId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for MessageId {
    type Err = IdError;
    fn from_str(text: &str) -> Result<Self, IdError> {
        let bad = || IdError::Text {
            what: "message id",
            text: text.into(),
            hint: "use m and 20 of the characters 0-9 a-z without i l o u",
        };
        let rest = text.strip_prefix('m').ok_or_else(bad)?;
        let id: [u8; Self::LEN] = id_text::decode(rest).ok_or_else(bad)?;
        Self::from_slice(&id)
    }
}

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
        bytes.try_into().map(Self).map_err(|_| IdError::Length {
            what: "client message id",
            expected: Self::LEN,
            got: bytes.len(),
        })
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

impl fmt::Display for ClientMsgId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "c{}", id_text::encode(&self.0))
    }
}

impl fmt::Debug for ClientMsgId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for ClientMsgId {
    type Err = IdError;
    fn from_str(text: &str) -> Result<Self, IdError> {
        text.strip_prefix('c')
            .and_then(id_text::decode)
            .map(Self)
            .ok_or_else(|| IdError::Text {
                what: "client message id",
                text: text.into(),
                hint: "use c and 26 of the characters 0-9 a-z without i l o u",
            })
    }
}
