use serde_json::{Value, json};

use super::{is_spread_evenly, regions_of};

fn spread_evenly(shards: &[Value]) -> bool {
    let nodes = [(1, "eu"), (2, "eu"), (3, "us")];
    let nodes = nodes.map(|(node, region)| json!({ "node": node, "region": region }));
    is_spread_evenly(&regions_of(&nodes), shards)
}

#[test]
fn shards_are_spread_when_each_node_has_its_share_and_no_shard_moves() {
    let shard = |voter: u64| json!({ "voters": [voter], "next": [] });
    assert!(!spread_evenly(&[shard(1), shard(1), shard(3)]));
    assert!(spread_evenly(&[shard(1), shard(2), shard(3)]));
    assert!(spread_evenly(&[shard(1), shard(3), shard(3), shard(3)]));
    let moves = json!({ "voters": [1], "next": [2] });
    assert!(!spread_evenly(&[shard(2), moves]));
}
