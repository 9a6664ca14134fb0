//! Anonymous entries: the messages that an erasure keeps, with their body but without a nick.
//!
//! Like a blank entry, such an entry keeps a chain value that nobody can compute again. It loses
//! its salt, with which somebody could guess names until the chain matches. A checksum of header,
//! body and chain takes the salt's place: it reveals damage, but proves nothing.

#[cfg(test)]
mod tests;

use bytes::Bytes;

use super::blank::{ANONYMOUS_FIELD, without_nick};
use super::{CHAIN_LEN, Chain, body_hash, chain_from, link};
use crate::proto::SealedEntry;

impl SealedEntry {
    /// Whether the entry is anonymous, and not damaged.
    #[must_use]
    pub fn is_anonymous(&self) -> bool {
        self.salt.len() == CHAIN_LEN
            && !self.is_erased()
            && self
                .checksum(&self.header)
                .is_some_and(|sum| self.salt == sum[..])
    }

    /// Returns a copy of the entry without nick and salt. An entry that has no body any more
    /// becomes blank.
    #[must_use]
    pub fn anonymized(&self) -> Self {
        let header = without_nick(&self.header, ANONYMOUS_FIELD).filter(|_| !self.is_erased());
        let anonymous = header.and_then(|header| {
            Some(Self {
                salt: Bytes::copy_from_slice(&self.checksum(&header)?),
                header: header.into(),
                ..self.clone()
            })
        });
        anonymous.unwrap_or_else(|| self.blanked())
    }

    fn checksum(&self, header: &[u8]) -> Option<Chain> {
        let chain = chain_from(&self.chain).ok()?;
        Some(link(&chain, header, &body_hash(&[], &self.body)))
    }
}
