//! Encrypts the page tokens of anonymous polls.
//!
//! A page of `GetReactors` ends at the row of a user, which may exist only because that user has
//! voted. So a client must not be able to read this position. Nor may it choose one: the ends of
//! such pages would reveal the voters' ids.

use std::fmt;

use bytes::Bytes;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};

/// The key for page tokens. All nodes have the same one, so a client can continue at any of them.
#[derive(Clone)]
pub struct PageTokenKey([u8; 32]);

impl fmt::Debug for PageTokenKey {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("PageTokenKey(..)")
    }
}

impl PageTokenKey {
    /// Derives the key from a secret that all nodes have.
    #[must_use]
    pub fn derive(secret: &[u8; 32]) -> Self {
        Self(blake3::derive_key("folkmoot v1 page tokens", secret))
    }

    /// The token of the page that begins after `user`. The nonce must be random.
    pub(crate) fn seal(
        &self,
        group: GroupId,
        seq: u64,
        user: UserId,
        nonce: [u8; NONCE_LEN],
    ) -> Result<Bytes, Fault> {
        let mut body = user.as_bytes().to_vec();
        self.of_poll(group, seq)?
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::empty(), &mut body)
            .map_err(|_| Code::Internal)?;
        Ok([&nonce[..], &body].concat().into())
    }

    /// Decrypts a token, and returns the user after whom its page begins.
    pub(crate) fn open(&self, group: GroupId, seq: u64, token: &[u8]) -> Result<UserId, Fault> {
        let invalid = || Fault::new(Code::Invalid, "page: not valid, ask for the first page");
        let (nonce, body) = token.split_first_chunk().ok_or_else(invalid)?;
        let nonce = Nonce::assume_unique_for_key(*nonce);
        let mut body = body.to_vec();
        let user = self
            .of_poll(group, seq)?
            .open_in_place(nonce, Aad::empty(), &mut body)
            .map_err(|_| invalid())?;
        UserId::from_slice(user).map_err(|_| invalid())
    }

    /// Derives the key of one poll. With a shared key, a client could decode a token by using it on
    /// a poll whose voters it knows.
    fn of_poll(&self, group: GroupId, seq: u64) -> Result<LessSafeKey, Fault> {
        let mut hasher = blake3::Hasher::new_keyed(&self.0);
        hasher.update(group.as_bytes()).update(&seq.to_be_bytes());
        let key = UnboundKey::new(&CHACHA20_POLY1305, hasher.finalize().as_bytes());
        Ok(LessSafeKey::new(key.map_err(|_| Code::Internal)?))
    }
}
