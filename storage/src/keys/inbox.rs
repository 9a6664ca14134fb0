//! Table Inbox: group (16), source shard (4). The value is the number of the last delivery
//! from that shard's outbox that the group has accepted.

use bytes::Bytes;
use folkmoot_wire::{GroupId, ShardId};

use super::reader::Reader;
use crate::{StoreError, Table};

/// The key of one record.
#[must_use]
pub fn key(group: &GroupId, source: ShardId) -> Bytes {
    Bytes::from([&group.as_bytes()[..], &source.0.to_be_bytes()].concat())
}

/// The keys of all records of a group.
#[must_use]
pub fn group_range(group: &GroupId) -> (Bytes, Bytes) {
    super::prefix_range(group.as_bytes())
}

/// Reads a key.
///
/// # Errors
/// When it is not a key of this table.
pub fn parse(key: &[u8]) -> Result<(GroupId, ShardId), StoreError> {
    let mut reader = Reader::new(Table::Inbox, key);
    let group = reader.group()?;
    let shard = reader.shard()?;
    reader.end()?;
    Ok((group, shard))
}
