//! Encrypts stored values with the application's key. The stored form is a random nonce, then the
//! ciphertext with its tag.

use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::rand::{SecureRandom, SystemRandom};

/// Encrypts and decrypts values. Without a key, it leaves them as they are.
pub(super) struct Seal(Option<LessSafeKey>);

impl Seal {
    pub(super) fn new(key: Option<&[u8; 32]>) -> Self {
        let key = key.and_then(|key| UnboundKey::new(&CHACHA20_POLY1305, key).ok());
        Self(key.map(LessSafeKey::new))
    }

    pub(super) fn has_key(&self) -> bool {
        self.0.is_some()
    }

    /// Encrypts a value. `place` is the associated data: it names where the value is stored, so
    /// that the value cannot be decrypted elsewhere. Returns `None` if the system has no random
    /// numbers.
    pub(super) fn seal(&self, place: &[u8], mut value: Vec<u8>) -> Option<Vec<u8>> {
        let Some(key) = &self.0 else {
            return Some(value);
        };
        let mut nonce = [0; NONCE_LEN];
        SystemRandom::new().fill(&mut nonce).ok()?;
        let unique = Nonce::assume_unique_for_key(nonce);
        key.seal_in_place_append_tag(unique, Aad::from(place), &mut value)
            .ok()?;
        Some([&nonce[..], &value].concat())
    }

    /// Decrypts a value. Returns `None` if it is damaged, or was encrypted with another key or for
    /// another `place`.
    pub(super) fn open(&self, place: &[u8], mut value: Vec<u8>) -> Option<Vec<u8>> {
        let Some(key) = &self.0 else {
            return Some(value);
        };
        let (nonce, sealed) = value.split_at_mut_checked(NONCE_LEN)?;
        let nonce = Nonce::try_assume_unique_for_key(nonce).ok()?;
        let open = key.open_in_place(nonce, Aad::from(place), sealed).ok()?;
        Some(open.to_vec())
    }
}
