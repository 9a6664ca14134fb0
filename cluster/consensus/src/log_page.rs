//! Reads stored entries in pages that suit their size: an entry has a few bytes or a megabyte, and
//! old ones come from the disk.

use std::io;

use bytes::Bytes;
use folkmoot_storage::{Direction, Pair, Read, Table};

/// Most entries of a page.
const ENTRIES_MAX: usize = 256;

/// The first entries of a range of keys. If they are similar in size, they take less than twice
/// `max_bytes`, unless a single one does.
pub(crate) fn read(
    journal: &dyn Read,
    (from, to): &(Bytes, Bytes),
    max_bytes: usize,
) -> io::Result<Vec<Pair>> {
    let mut limit = 1;
    loop {
        // Each scan begins again, so that a page never mixes two states of the log.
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
mod tests {
    use folkmoot_storage::keys::raft;
    use folkmoot_storage::{Batch, MemStore, Store};
    use folkmoot_wire::ShardId;

    use super::*;

    #[test]
    fn a_page_ends_soon_after_its_bytes() {
        let (journal, mut batch) = (MemStore::new(), Batch::new());
        for index in 0..300 {
            batch.put(Table::Raft, raft::entry(ShardId(1), index), vec![0; 100]);
        }
        journal.write(batch).unwrap();
        let entries = |from, max_bytes| {
            let range = raft::entries(ShardId(1), from, 400);
            read(&journal, &range, max_bytes).unwrap().len()
        };
        assert_eq!(entries(0, 1), 1);
        assert_eq!(entries(0, 500), 8);
        assert_eq!(entries(0, usize::MAX), ENTRIES_MAX);
        assert_eq!(entries(295, usize::MAX), 5);
        assert_eq!(entries(300, usize::MAX), 0);
    }
}
