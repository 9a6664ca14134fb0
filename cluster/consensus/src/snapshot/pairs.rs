//! The form of one pair in a page: table (1) | key length (4) | key | value length (4) | value.

use std::io;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use folkmoot_storage::{Pair, Table};

use crate::codec::damaged;
use crate::wire::{put_sized, take_sized};

/// The number of a table, on disk and in messages. Never renumber.
pub(crate) fn table_code(table: Table) -> u8 {
    match table {
        Table::Raft => 1,
        Table::Log => 2,
        Table::Heads => 3,
        Table::Rows => 4,
        Table::Dedup => 5,
        Table::Shards => 6,
        Table::Outbox => 7,
        Table::Users => 8,
        Table::Inbox => 9,
        Table::Node => 10,
        Table::Index => 11,
        Table::Mentions => 12,
        Table::Gone => 13,
        Table::Related => 14,
    }
}

pub(crate) fn table_of(code: u8) -> io::Result<Table> {
    Table::ALL
        .into_iter()
        .find(|table| table_code(*table) == code)
        // The Raft log, the node's own records and derived tables are not part of a
        // shard's state.
        .filter(|table| !table.is_derived() && !matches!(table, Table::Raft | Table::Node))
        .ok_or_else(|| damaged(format!("table {code} is not part of a shard's state")))
}

/// Number of bytes that a pair takes in a page.
pub(crate) fn pair_len(key: &[u8], value: &[u8]) -> usize {
    9 + key.len() + value.len()
}

pub(crate) fn put_pair(
    page: &mut BytesMut,
    table: Table,
    key: &[u8],
    value: &[u8],
) -> io::Result<()> {
    page.put_u8(table_code(table));
    put_sized(page, key)?;
    put_sized(page, value)
}

pub(crate) fn take_pair(page: &mut Bytes) -> io::Result<(Table, Pair)> {
    let table = table_of(page.get_u8())?;
    Ok((table, (take_sized(page)?, take_sized(page)?)))
}
