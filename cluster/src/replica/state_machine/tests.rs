use folkmoot_storage::MemStore;
use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::version::APPLY;

use super::*;

#[test]
fn the_meta_shard_stops_at_rules_that_this_build_lacks() {
    let store: Arc<dyn Store> = Arc::new(MemStore::new());
    let open = || {
        let view = ClusterView::new(MetaState::default());
        MetaMachine::open(Arc::clone(&store), Arc::new(view))
    };
    let mut machine = open().unwrap();
    let at = Position {
        index: 1,
        term: 1,
        leader: folkmoot_wire::NodeId(1),
    };
    let mut raise = |version| {
        let op = Some(Op::RaiseApplyVersion(version));
        let payload = MetaCommand { now_ms: 1, op }.encode_to_vec().into();
        machine.apply(at, &payload, false, &mut Batch::default())
    };
    raise(APPLY).unwrap();
    let stopped = raise(APPLY + 1).unwrap_err().to_string();
    assert!(stopped.contains("install a newer build"), "{stopped}");

    let mut batch = Batch::default();
    let key = keys::shards::key(ShardId::META);
    batch.put(Table::Shards, key, value::encode_value(&machine.state));
    store.write(batch).unwrap();
    assert!(open().is_err());
}
