use folkmoot_wire::{GroupId, RegionId, Slot};

use super::*;
use crate::Place;

fn key(shard_region: u16, slot: u16) -> Bytes {
    let group = GroupId::new(RegionId(1), Slot(slot), [7; 11]);
    let region = RegionId(shard_region);
    Place { region, group }.key()
}

#[test]
fn a_write_locks_the_slots_that_it_touches() {
    let put = |table, key| {
        let value = "".into();
        locks_of(&Op::Put { table, key, value })
    };
    assert_eq!(put(Table::Rows, key(1, 0)), 1);
    assert_eq!(put(Table::Index, key(1, u16::MAX)), 1 << 63);
    assert_eq!(put(Table::Log, key(2, 1_024)), 2, "a migrated group");
    assert_eq!(put(Table::Shards, key(1, 0)), 0);
    assert_eq!(put(Table::Node, keys::node::cut(b"a")), Locks::MAX);
    assert_eq!(put(Table::Node, keys::node::INCARNATION.into()), 0);

    let table = Table::Rows;
    let range = |from, to| locks_of(&Op::DeleteRange { table, from, to });
    assert_eq!(range(key(1, 1_024), key(1, 3_072)), 0b1110);
    assert_eq!(range(key(1, 60_000), key(2, 0)), Locks::MAX);
    assert_eq!(range("".into(), key(1, 0)), Locks::MAX);
}
