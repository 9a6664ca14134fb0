//! Encrypts every packet with AES-256-GCM and the gossip key of the cluster.
//!
//! ```text
//! version 1 | key id 1 | cluster tag 4 | nonce 12 | ciphertext | tag 16
//! ```
//!
//! The first six bytes and the id of the cluster are authenticated too. There is no
//! protection against replays: the messages of SWIM are idempotent and ordered by
//! incarnations. Nonces are random, so replace a key well before it has encrypted 2^32
//! packets (NIST SP 800-38D, 8.3): with a hundred packets per second this takes about a
//! year.

use std::collections::BTreeMap;
use std::fmt;

use rand::Rng;
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::digest;
use zeroize::Zeroizing;

use crate::port::DATAGRAM_MAX;

/// The version of the packet format and of the messages inside it, which are foca 2 messages with
/// our identities, encoded with postcard.
const VERSION: u8 = 1;
const CLUSTER_AT: usize = 2;
const NONCE_AT: usize = 6;
const BODY_AT: usize = NONCE_AT + NONCE_LEN;
const TAG_LEN: usize = 16;
/// Number of bytes that the encryption adds to a packet.
pub const OVERHEAD: usize = BODY_AT + TAG_LEN;
/// Maximum number of keys. A rotation needs two.
pub const KEYS_MAX: usize = 8;

/// Why a packet was rejected.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, thiserror::Error)]
pub enum Refused {
    /// Shorter than the encryption overhead.
    #[error("too short to be a gossip packet")]
    Short,
    /// Longer than any node sends.
    #[error("longer than {DATAGRAM_MAX} bytes")]
    Long,
    /// The packet has an older or newer format version.
    #[error("unknown packet version: do the nodes run very different versions of Folkmoot?")]
    Version,
    /// Encrypted for another cluster.
    #[error("the sender belongs to another cluster: check the addresses of the seeds")]
    Cluster,
    /// Encrypted with a key that this node does not have.
    #[error(
        "encrypted with a key that this node does not have: configure all gossip keys of the cluster on this node"
    )]
    Key,
    /// The cluster and the key's number match, but the authentication failed.
    #[error(
        "failed authentication: forged, damaged, or encrypted with another key of the same number"
    )]
    Forged,
    /// Authentic, but not a valid message.
    #[error("authentic but unreadable: do the nodes run very different versions of Folkmoot?")]
    Malformed,
    /// Authentic, and sent with the id of this node.
    #[error("sent with the id of this node: check whether another node has the same id")]
    OwnId,
}

impl Refused {
    /// All reasons.
    pub const ALL: [Self; 8] = [
        Self::Short,
        Self::Long,
        Self::Version,
        Self::Cluster,
        Self::Key,
        Self::Forged,
        Self::Malformed,
        Self::OwnId,
    ];

    /// A short, stable name for metrics.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Short => "short",
            Self::Long => "long",
            Self::Version => "version",
            Self::Cluster => "cluster",
            Self::Key => "key",
            Self::Forged => "forged",
            Self::Malformed => "malformed",
            Self::OwnId => "own_id",
        }
    }
}

/// Why a set of keys is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KeyringError {
    /// The current key is not among the keys.
    #[error("the current gossip key {0} is not among the configured keys")]
    NoCurrent(u8),
    /// There are more than [`KEYS_MAX`] keys.
    #[error(
        "at most {KEYS_MAX} gossip keys are allowed, got {0}: remove the keys that no node uses for encryption"
    )]
    TooMany(usize),
    /// The length of the key is wrong.
    #[error("gossip key {0} is not a 256-bit key")]
    Key(u8),
}

/// The gossip keys of the cluster. All of them decrypt; the current one encrypts. To
/// rotate: add the new key on every node, make it the current one on every node, then
/// remove the old key.
pub struct Keyring {
    current: u8,
    keys: BTreeMap<u8, LessSafeKey>,
}

impl fmt::Debug for Keyring {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Keyring")
            .field("current", &self.current)
            .field("ids", &self.keys.keys().collect::<Vec<_>>())
            .finish_non_exhaustive()
    }
}

impl Keyring {
    /// Creates a keyring of `(key id, key)` that encrypts with the key `current`.
    ///
    /// # Errors
    /// If `current` is missing or there are too many keys.
    pub fn new(
        current: u8,
        keys: impl IntoIterator<Item = (u8, Zeroizing<[u8; 32]>)>,
    ) -> Result<Self, KeyringError> {
        let mut ring = BTreeMap::new();
        for (id, key) in keys {
            let key = UnboundKey::new(&AES_256_GCM, &key[..]).map_err(|_| KeyringError::Key(id))?;
            ring.insert(id, LessSafeKey::new(key));
        }
        if ring.len() > KEYS_MAX {
            return Err(KeyringError::TooMany(ring.len()));
        }
        if !ring.contains_key(&current) {
            return Err(KeyringError::NoCurrent(current));
        }
        Ok(Self {
            current,
            keys: ring,
        })
    }
}

/// Encrypts and decrypts the packets of one cluster.
#[derive(Debug)]
pub struct Seal {
    keyring: Keyring,
    cluster: String,
    cluster_tag: [u8; 4],
}

impl Seal {
    /// Creates the cipher for the cluster whose id is `cluster`.
    #[must_use]
    pub fn new(cluster: impl Into<String>, keyring: Keyring) -> Self {
        let cluster = cluster.into();
        let digest = digest::digest(&digest::SHA256, cluster.as_bytes());
        let mut cluster_tag = [0; 4];
        cluster_tag.copy_from_slice(&digest.as_ref()[..4]);
        Self {
            keyring,
            cluster,
            cluster_tag,
        }
    }

    /// Replaces the keys.
    pub fn set_keyring(&mut self, keyring: Keyring) {
        self.keyring = keyring;
    }

    fn aad(&self, head: &[u8]) -> Aad<Vec<u8>> {
        Aad::from([head, self.cluster.as_bytes()].concat())
    }

    /// Encrypts `plain` with the current key. `None` if this fails, which AES-GCM does
    /// only for packets of gigabytes.
    pub fn seal(&self, plain: &[u8], rng: &mut dyn Rng) -> Option<Vec<u8>> {
        let key = self.keyring.keys.get(&self.keyring.current)?;
        let mut nonce = [0; NONCE_LEN];
        rng.fill_bytes(&mut nonce);

        let mut packet = Vec::with_capacity(plain.len() + OVERHEAD);
        packet.extend_from_slice(&[VERSION, self.keyring.current]);
        packet.extend_from_slice(&self.cluster_tag);
        let aad = self.aad(&packet);
        packet.extend_from_slice(&nonce);
        packet.extend_from_slice(plain);
        let tag = key
            .seal_in_place_separate_tag(
                Nonce::assume_unique_for_key(nonce),
                aad,
                &mut packet[BODY_AT..],
            )
            .ok()?;
        packet.extend_from_slice(tag.as_ref());
        Some(packet)
    }

    /// Decrypts a packet.
    ///
    /// # Errors
    /// If the packet is not an authentic packet of this cluster.
    pub fn open(&self, packet: &[u8]) -> Result<Vec<u8>, Refused> {
        if packet.len() < OVERHEAD {
            return Err(Refused::Short);
        }
        if packet.len() > DATAGRAM_MAX {
            return Err(Refused::Long);
        }
        if packet[0] != VERSION {
            return Err(Refused::Version);
        }
        if packet[CLUSTER_AT..NONCE_AT] != self.cluster_tag {
            return Err(Refused::Cluster);
        }
        let key = self.keyring.keys.get(&packet[1]).ok_or(Refused::Key)?;
        let nonce = Nonce::try_assume_unique_for_key(&packet[NONCE_AT..BODY_AT])
            .map_err(|_| Refused::Short)?;
        let mut body = packet[BODY_AT..].to_vec();
        let length = key
            .open_in_place(nonce, self.aad(&packet[..NONCE_AT]), &mut body)
            .map_err(|_| Refused::Forged)?
            .len();
        body.truncate(length);
        Ok(body)
    }
}

#[cfg(test)]
mod tests;
