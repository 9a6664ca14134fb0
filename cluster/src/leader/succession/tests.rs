use std::sync::Arc;

use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, ShardRecord};

use super::*;

#[test]
fn the_home_region_comes_first_then_the_longest_log_and_equals_take_turns() {
    let nodes = [(1, "eu"), (2, "us"), (3, "ap")].map(|(id, region)| NodeRecord {
        id,
        region: region.to_owned(),
        ..NodeRecord::default()
    });
    let shards = [1, 2].map(|id| ShardRecord {
        id,
        ..ShardRecord::default()
    });
    let home = RegionRecord {
        name: "eu".to_owned(),
        ..RegionRecord::default()
    };
    let placement = Placement::new(Arc::new(MetaState {
        nodes: nodes.into(),
        shards: shards.into(),
        regions: vec![home],
        ..MetaState::default()
    }));
    let order = |shard, voters: &[(u32, u64)]| {
        let voters = voters.iter().map(|(node, log)| (NodeId(*node), *log));
        let order = successors(&placement, ShardId(shard), voters.collect());
        order.iter().map(|node| node.0).collect::<Vec<_>>()
    };
    assert_eq!(order(1, &[(1, 7), (2, 8), (3, 9)]), [1, 3, 2]);
    assert_eq!(order(1, &[(2, 9), (3, 9)]), [3, 2]);
    assert_eq!(order(2, &[(2, 9), (3, 9)]), [2, 3]);
    assert_eq!(order(1, &[]), [0; 0]);
}
