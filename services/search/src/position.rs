//! The order of hits.

use std::cmp::Reverse;

use bytes::{Buf, Bytes};
use folkmoot_wire::proto::SearchHit;
use folkmoot_wire::{Code, Fault, GroupId};
use folkmoot_words::Rank;

/// The sort key of a message across all groups. Hits are listed from the highest position down.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position {
    pub(crate) rank: Reverse<Rank>,
    pub(crate) time_ms: u64,
    pub(crate) group: GroupId,
    pub(crate) seq: u64,
}

impl Position {
    pub(crate) fn of(hit: &SearchHit) -> Option<Self> {
        let header = hit.entry.as_ref()?.decode_header().ok()?;
        Some(Self {
            rank: Reverse(*Rank::ALL.get(hit.rank as usize)?),
            time_ms: header.time_ms(),
            group: GroupId::from_slice(&hit.group).ok()?,
            seq: header.seq,
        })
    }

    /// Encodes a position as a page cursor. `None` becomes empty bytes.
    pub(crate) fn encode(position: Option<Self>) -> Bytes {
        let Some(position) = position else {
            return Bytes::new();
        };
        let mut cursor = vec![position.rank.0 as u8];
        cursor.extend(position.time_ms.to_be_bytes());
        cursor.extend(position.seq.to_be_bytes());
        cursor.extend_from_slice(&position.group.as_bytes()[..]);
        cursor.into()
    }

    pub(crate) fn decode(mut bytes: &[u8]) -> Result<Option<Self>, Fault> {
        let Ok(rank) = bytes.try_get_u8() else {
            return Ok(None);
        };
        Ok(Some(Self {
            rank: Reverse(*Rank::ALL.get(usize::from(rank)).ok_or_else(invalid_page)?),
            time_ms: bytes.try_get_u64().map_err(|_| invalid_page())?,
            seq: bytes.try_get_u64().map_err(|_| invalid_page())?,
            group: GroupId::from_slice(bytes).map_err(|_| invalid_page())?,
        }))
    }
}

pub(crate) fn invalid_page() -> Fault {
    Fault::new(Code::Invalid, "page: use `next` of the previous answer")
}
