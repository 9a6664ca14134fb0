//! The secrets in cookies and links. Nodes store only their hashes.

use std::fmt;

use bytes::Bytes;
use folkmoot_ports::ClockPort;
use folkmoot_wire::{UserId, id_text};

/// Length of a secret, in bytes.
const LEN: usize = 20;

pub(crate) struct Secret([u8; LEN]);

impl Secret {
    pub(crate) fn new(cluster_port: &dyn ClockPort) -> Self {
        let mut secret = [0; LEN];
        cluster_port.random(&mut secret);
        Self(secret)
    }

    pub(crate) fn parse(text: &str) -> Option<Self> {
        id_text::decode(text).map(Self)
    }

    /// Reads `USER.SECRET`.
    pub(crate) fn parse_with_user(text: &str) -> Option<(UserId, Self)> {
        let (user, secret) = text.split_once('.')?;
        Some((user.parse().ok()?, Self::parse(secret)?))
    }

    pub(crate) fn hash(&self) -> Bytes {
        Bytes::copy_from_slice(blake3::hash(&self.0).as_bytes())
    }

    /// Whether this secret has the given hash. Compares in constant time.
    pub(crate) fn has_hash(&self, hash: &[u8]) -> bool {
        blake3::hash(&self.0) == *hash
    }
}

impl fmt::Display for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&id_text::encode(&self.0))
    }
}
