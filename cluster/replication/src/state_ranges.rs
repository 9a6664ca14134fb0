//! The parts of a node's store that belong to one shard.

use bytes::Bytes;
use folkmoot_storage::keys::slots::Slots;
use folkmoot_storage::{Table, keys};
use folkmoot_wire::proto::DirectoryRange;

use crate::placement::Shard;

/// The key ranges, as `(table, from, to)`, that hold the state of a shard with these slots and
/// these parts of the user directory. They are the same on voters and followers.
#[must_use]
pub fn state_ranges(
    shard: &Shard,
    (first, last): Slots,
    directory: &[DirectoryRange],
) -> Vec<(Table, Bytes, Bytes)> {
    let (from, to) = keys::slots::range(shard.region, first, last);
    let by_group = [
        Table::Log,
        Table::Heads,
        Table::Rows,
        Table::Dedup,
        Table::Inbox,
    ];
    let mut ranges: Vec<_> = by_group
        .into_iter()
        .map(|table| (table, from.clone(), to.clone()))
        .collect();
    let (from, to) = keys::shards::range(shard.id);
    ranges.push((Table::Shards, from, to));
    let (from, to) = keys::outbox::shard_range(shard.id);
    ranges.push((Table::Outbox, from, to));
    for range in directory {
        let (from, to) = keys::users::range(range.from as u16, range.to as u16);
        ranges.push((Table::Users, from, to));
    }
    ranges
}
