//! Reads stored entries in pages whose length adapts to the size of the entries. An entry can have
//! a few bytes or a megabyte, and old entries come from the disk.

use std::io;

use bytes::Bytes;
use folkmoot_storage::{Direction, Pair, Read, Table};

/// Maximum number of entries in a page.
const ENTRIES_MAX: usize = 256;

/// Reads the first entries in a range of keys. If the entries are similar in size, the result is
/// smaller than twice `max_bytes`, unless a single entry is that large.
pub(crate) fn read(
    journal: &dyn Read,
    (from, to): &(Bytes, Bytes),
    max_bytes: usize,
) -> io::Result<Vec<Pair>> {
    let mut limit = 1;
    loop {
        // Each scan starts from the beginning, so that a page never mixes two states of the log.
        let page = journal.scan(Table::Raft, from, to, limit, Direction::Forward);
        let page = page.map_err(io::Error::other)?;
        let bytes: usize = page.iter().map(|(_, value)| value.len()).sum();
        if page.len() < limit || limit == ENTRIES_MAX || bytes >= max_bytes {
            return Ok(page);
        }
        limit *= 2;
    }
}

#[cfg(test)]
mod tests;
