//! The primitives outside MLS. Each use has a label, so that no result serves another purpose.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use aes_gcm::aead::{Aead, Payload};
use aes_gcm::{Aes256Gcm, KeyInit};
use ed25519_dalek::{Signer, SigningKey, VerifyingKey};
use hkdf::Hkdf;
use sha2::{Digest, Sha256};
use x25519_dalek::{PublicKey, StaticSecret};
use zeroize::Zeroize;

use crate::codec::{Key, records};
use crate::error::{Error, Result};

pub(crate) type Signature = [u8; 64];

records! {
    /// A secret key. It has no `Debug`, so no record with one can be logged.
    pub(crate) struct Secret(pub Key);
}

impl Drop for Secret {
    fn drop(&mut self) {
        self.0.zeroize();
    }
}

impl Secret {
    pub fn derive(&self, label: &str, context: &[u8]) -> Self {
        derive(&self.0, label, context)
    }

    /// The public key, if this is one of Ed25519.
    pub fn verifying_key(&self) -> Key {
        SigningKey::from_bytes(&self.0).verifying_key().to_bytes()
    }

    /// The public key, if this is one of X25519.
    pub fn encryption_key(&self) -> Key {
        PublicKey::from(&StaticSecret::from(self.0)).to_bytes()
    }

    pub fn sign(&self, bytes: &[u8]) -> Signature {
        SigningKey::from_bytes(&self.0).sign(bytes).to_bytes()
    }
}

pub(crate) fn verify(key: &Key, bytes: &[u8], signature: &Signature) -> Result<()> {
    VerifyingKey::from_bytes(key)
        .and_then(|key| key.verify_strict(bytes, &signature.into()))
        .map_err(|_| Error::Invalid)
}

pub(crate) fn labelled(label: &str, bytes: &[u8]) -> Vec<u8> {
    [b"folkmoot v1 ", label.as_bytes(), &[0], bytes].concat()
}

pub(crate) fn hash(label: &str, bytes: &[u8]) -> Key {
    Sha256::digest(labelled(label, bytes)).into()
}

pub(crate) fn hmac(key: &[u8], bytes: &[u8]) -> Key {
    // HKDF-Extract is HMAC with the salt as its key.
    Hkdf::<Sha256>::extract(Some(key), bytes).0.into()
}

pub(crate) fn derive(key: &Key, label: &str, context: &[u8]) -> Secret {
    Secret(hmac(key, &labelled(label, context)))
}

/// The first bytes of a hash.
pub(crate) fn first<const N: usize>(hash: &Key) -> [u8; N] {
    std::array::from_fn(|at| hash[at])
}

/// Tells two group keys of one number apart, as after a restored backup. It is public.
#[must_use]
pub fn key_check(key: &Key) -> u64 {
    let hash = Sha256::new_with_prefix("folkmoot v1 key check").chain_update(key);
    u64::from_be_bytes(first(&hash.finalize().into()))
}

pub(crate) fn encrypt(key: &Key, nonce: [u8; 12], aad: &[u8], msg: &[u8]) -> Result<Vec<u8>> {
    let sealed = Aes256Gcm::new(key.into()).encrypt(&nonce.into(), Payload { msg, aad });
    sealed.map_err(|_| Error::TooLong)
}

pub(crate) fn decrypt(key: &Key, nonce: [u8; 12], aad: &[u8], msg: &[u8]) -> Result<Vec<u8>> {
    let opened = Aes256Gcm::new(key.into()).decrypt(&nonce.into(), Payload { msg, aad });
    opened.map_err(|_| Error::WrongKey)
}

/// Stretches the caller's seed. Clones share one counter, so they never repeat each other.
#[derive(Clone)]
pub(crate) struct Random(Arc<(Secret, AtomicU64)>);

impl Random {
    pub fn new(seed: Secret) -> Self {
        Self(Arc::new((seed, AtomicU64::new(0))))
    }

    pub fn secret(&self) -> Secret {
        let (seed, drawn) = &*self.0;
        seed.derive(
            "random",
            &drawn.fetch_add(1, Ordering::Relaxed).to_be_bytes(),
        )
    }
}
