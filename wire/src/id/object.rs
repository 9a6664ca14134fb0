//! Ids of uploaded files.

use bytes::Bytes;

use super::{IdError, NodeId, exactly};

/// The id of an uploaded file: the node that took the upload, and 16 random bytes. Nobody can
/// guess it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ObjectId([u8; Self::LEN]);

impl ObjectId {
    /// Length of the binary form, in bytes.
    pub const LEN: usize = 20;

    /// Creates an id; `unique` must be random.
    #[must_use]
    pub fn new(node: NodeId, unique: [u8; 16]) -> Self {
        let mut id = [0; Self::LEN];
        id[..4].copy_from_slice(&node.0.to_be_bytes());
        id[4..].copy_from_slice(&unique);
        Self(id)
    }

    /// Reads the binary form.
    ///
    /// # Errors
    /// If it does not have 20 bytes.
    pub fn from_slice(bytes: &[u8]) -> Result<Self, IdError> {
        exactly("object id", bytes).map(Self)
    }

    /// The binary form as a field of a message.
    #[must_use]
    pub fn to_bytes(&self) -> Bytes {
        Bytes::copy_from_slice(&self.0)
    }

    /// The node that took the upload.
    #[must_use]
    pub fn node(&self) -> NodeId {
        NodeId(u32::from_be_bytes([
            self.0[0], self.0[1], self.0[2], self.0[3],
        ]))
    }
}

text_form!(ObjectId, "object id", 'f', 32, 0);
