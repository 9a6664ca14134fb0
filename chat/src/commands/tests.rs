//! Apply versions: a build must support the rules of the shard.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_storage::{Batch, MemStore, Store, Table, keys, value};
use folkmoot_wire::proto::{Command, CreateBody, SetApplyVersion, StoredApplied, command};
use folkmoot_wire::{limits, version};

use crate::testing::{Got, Home, SHARD, START_MS, at, config, group, open_body, payload, user};
use crate::{ApplyError, ChatMachine, applied};

const NEWER: u32 = version::APPLY + 1;

fn is_newer(error: &ApplyError) -> bool {
    matches!(
        error,
        ApplyError::Newer {
            shard: SHARD,
            version: NEWER
        }
    )
}

#[test]
fn a_replica_stops_at_an_unsupported_apply_version() {
    let store = Arc::new(MemStore::new());
    let mut shard = ChatMachine::open(config(), store.clone()).expect("an empty one");
    let set = SetApplyVersion { version: NEWER };
    let raise = Command {
        group: Bytes::new(),
        op: Some(command::Op::SetApplyVersion(set)),
    };
    let mut batch = Batch::default();
    let raised = shard.apply(at(1), &payload(START_MS, vec![raise]), &mut batch);
    assert!(is_newer(&raised.expect_err("unknown rules")));
}

/// A node was downgraded to an earlier build.
#[test]
fn an_older_build_refuses_a_shard_with_a_newer_apply_version() {
    let store = Arc::new(MemStore::new());
    let applied = StoredApplied {
        apply_version: NEWER,
        ..StoredApplied::default()
    };
    let mut batch = Batch::default();
    let key = keys::shards::key(SHARD);
    batch.put(Table::Shards, key, value::encode_value(&applied));
    store.write(batch).expect("written");
    let opened = ChatMachine::open(config(), store);
    assert!(is_newer(&opened.err().expect("unknown rules")));
}

/// Replicas of released builds must store the same record.
#[test]
fn a_new_shard_has_the_oldest_rules_and_stores_the_version_of_its_log() {
    let stored = |home: &Home| {
        let applied = applied(&*home.store, SHARD).expect("reads");
        applied.expect("a record").apply_version
    };
    let mut home = Home::at(version::APPLY_12);
    let large = CreateBody {
        member_cap: limits::MEMBER_CAP_MAX,
        ..open_body()
    };
    home.create(group(1), user(1), large);
    // By the rules of version 1, this join would make an entry.
    assert_eq!(home.join(group(1), user(2)), Got::Done);
    assert_eq!(stored(&home), 1);
    for (raised, expected) in [(3, 3), (12, 12), (14, 14), (12, 14)] {
        home.raise(raised);
        assert_eq!(stored(&home), expected);
    }
}
