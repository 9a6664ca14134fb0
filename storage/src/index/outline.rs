//! The fields of a stored entry that the indexes need. The body and the sender are not
//! decoded.

use bytes::Bytes;
use folkmoot_wire::MentionHeader;
use prost::Message;

use crate::{Place, value};

/// The fields of a `SealedEntry` that are decoded here. Only an erased entry has a `body_hash`.
#[derive(Clone, PartialEq, prost::Message)]
struct Sealed {
    #[prost(bytes = "bytes", tag = "1")]
    header: Bytes,
    #[prost(bytes = "bytes", tag = "4")]
    body_hash: Bytes,
}

/// What the indexes need of an entry.
pub(super) struct Outline {
    pub(super) header: MentionHeader,
    /// Whether the body was erased.
    pub(super) erased: bool,
}

impl Outline {
    /// Decodes a stored entry. Returns `None` if it is unreadable: reads of the entry itself report
    /// the error.
    pub(super) fn of(stored: &Bytes) -> Option<Self> {
        let sealed: Sealed = value::decode_value(stored.clone()).ok()?;
        Some(Self {
            header: MentionHeader::decode(sealed.header).ok()?,
            erased: !sealed.body_hash.is_empty(),
        })
    }
}

/// Splits a key of table Log into its place (the key prefix of its group) and its seq.
pub(super) fn entry_of(key: &[u8]) -> Option<(&[u8], u64)> {
    let (_, rest) = Place::split(key).ok()?;
    let seq = u64::from_be_bytes(rest.try_into().ok()?);
    Some((&key[..key.len() - rest.len()], seq))
}

/// The lowest seq whose key, in the group with the prefix `place`, is at or after `bound`.
pub(super) fn seq_at(place: &[u8], bound: &[u8]) -> u64 {
    let Some(rest) = bound.strip_prefix(place) else {
        return u64::MAX;
    };
    let mut seq = [0; 8];
    let length = rest.len().min(seq.len());
    seq[..length].copy_from_slice(&rest[..length]);
    let seq = u64::from_be_bytes(seq);
    seq.saturating_add(u64::from(rest.len() > 8))
}
