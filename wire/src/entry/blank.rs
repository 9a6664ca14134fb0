//! Blank entries: the entries of an erased person, without body and without nick.
//!
//! The chain covers the nick, so the chain value can no longer be computed. A blank entry keeps its
//! old chain value, and readers continue from that. The hash of the body is removed too, because
//! with it somebody could guess names until the chain matches. A checksum of header and chain
//! replaces that hash: it reveals damage, but proves nothing.

#[cfg(test)]
mod tests;

use bytes::Bytes;
use prost::encoding::{self, DecodeContext, decode_key, skip_field};

use super::{Chain, chain_from, link};
use crate::proto::SealedEntry;

/// The Protobuf field numbers of `nick`, `blank` and `anonymous` in an entry's header.
const NICK_FIELD: u32 = 7;
const BLANK_FIELD: u32 = 461;
pub(super) const ANONYMOUS_FIELD: u32 = 640;

impl SealedEntry {
    /// Whether the entry is blank, and not damaged. A blank entry is also erased.
    #[must_use]
    pub fn is_blank(&self) -> bool {
        self.is_erased()
            && self.salt.is_empty()
            && self.body.is_empty()
            && checksum(&self.header, &self.chain).is_some_and(|sum| self.body_hash == sum[..])
    }

    /// Returns a copy of the entry without nick, salt and body. An entry that cannot be parsed is
    /// only erased.
    #[must_use]
    pub fn blanked(&self) -> Self {
        self.to_blank().unwrap_or_else(|| self.erased())
    }

    /// Like [`Self::blanked`], but `None` if the entry cannot be parsed.
    pub(super) fn to_blank(&self) -> Option<Self> {
        let header = without_nick(&self.header, BLANK_FIELD)?;
        Some(Self {
            body_hash: Bytes::copy_from_slice(&checksum(&header, &self.chain)?),
            header: header.into(),
            chain: self.chain.clone(),
            ..Self::default()
        })
    }
}

fn checksum(header: &[u8], chain: &[u8]) -> Option<Chain> {
    Some(link(&chain_from(chain).ok()?, header, &[0; 32]))
}

/// Removes the nick from an encoded header and sets the field `mark`, which is `blank` or
/// `anonymous`. Copies field by field, so that nodes of all versions get the same bytes.
pub(super) fn without_nick(mut rest: &[u8], mark: u32) -> Option<Vec<u8>> {
    let mut blank = Vec::with_capacity(rest.len());
    while !rest.is_empty() {
        let before = rest;
        let (field, wire_type) = decode_key(&mut rest).ok()?;
        skip_field(wire_type, field, &mut rest, DecodeContext::default()).ok()?;
        if ![NICK_FIELD, BLANK_FIELD, ANONYMOUS_FIELD].contains(&field) {
            blank.extend_from_slice(&before[..before.len() - rest.len()]);
        }
    }
    encoding::bool::encode(mark, &true, &mut blank);
    Some(blank)
}
