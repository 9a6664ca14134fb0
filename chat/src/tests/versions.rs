//! Apply versions: a build must support the rules of the shard.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_storage::{Batch, MemStore, Store, Table, keys, value};
use folkmoot_wire::proto::{Command, SetApplyVersion, StoredApplied, command};
use folkmoot_wire::version;

use crate::testing::{SHARD, START_MS, at, config, payload};
use crate::{ApplyError, ChatMachine};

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
