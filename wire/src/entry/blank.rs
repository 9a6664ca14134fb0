//! Blank entries: those of an erased person, without body and without nick.
//!
//! The chain covers the nick, so nobody can compute it again. A blank entry keeps its chain value,
//! and readers continue from that. It loses the hash of its body, with which somebody could try
//! names until the chain fits. A checksum of header and chain takes that place: it shows damage,
//! but proves nothing.

#[cfg(test)]
mod tests;

use bytes::Bytes;
use prost::encoding::{self, DecodeContext, decode_key, skip_field};

use super::{Chain, chain_from, link};
use crate::proto::SealedEntry;

/// The numbers of two fields of a header.
const NICK_FIELD: u32 = 7;
const BLANK_FIELD: u32 = 461;

impl SealedEntry {
    /// Whether the entry is blank, and not damaged. A blank entry is also erased.
    #[must_use]
    pub fn is_blank(&self) -> bool {
        self.is_erased()
            && self.salt.is_empty()
            && self.body.is_empty()
            && checksum(&self.header, &self.chain).is_some_and(|sum| self.body_hash == sum[..])
    }

    /// The same entry without nick, salt and body. An unreadable one is only erased.
    #[must_use]
    pub fn blanked(&self) -> Self {
        let blank = blank_header(&self.header).and_then(|header| {
            Some(Self {
                body_hash: Bytes::copy_from_slice(&checksum(&header, &self.chain)?),
                header: header.into(),
                chain: self.chain.clone(),
                ..Self::default()
            })
        });
        blank.unwrap_or_else(|| self.erased())
    }
}

fn checksum(header: &[u8], chain: &[u8]) -> Option<Chain> {
    Some(link(&chain_from(chain).ok()?, header, &[0; 32]))
}

/// Copies field by field, so that nodes of all versions get the same bytes.
fn blank_header(mut rest: &[u8]) -> Option<Vec<u8>> {
    let mut blank = Vec::with_capacity(rest.len());
    while !rest.is_empty() {
        let before = rest;
        let (field, wire_type) = decode_key(&mut rest).ok()?;
        skip_field(wire_type, field, &mut rest, DecodeContext::default()).ok()?;
        if field != NICK_FIELD && field != BLANK_FIELD {
            blank.extend_from_slice(&before[..before.len() - rest.len()]);
        }
    }
    encoding::bool::encode(BLANK_FIELD, &true, &mut blank);
    Some(blank)
}
