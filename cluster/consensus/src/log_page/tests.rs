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
