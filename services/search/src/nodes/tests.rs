use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_wire::ShardId;
use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, ShardRecord};

use super::*;

/// Nodes 1 to 3 vote in 60 shards, of which the last was split off from the first.
fn placement(regions: [&str; 4]) -> Placement {
    let node = |(id, region): (u32, &str)| NodeRecord {
        id,
        region: region.to_owned(),
        follows_all: id == 4,
        ..NodeRecord::default()
    };
    let shard = |id| ShardRecord {
        id,
        voters: vec![1, 2, 3],
        parent: u32::from(id == 60),
        ..ShardRecord::default()
    };
    Placement::new(Arc::new(MetaState {
        nodes: (1..).zip(regions).map(node).collect(),
        shards: (1..=60).map(shard).collect(),
        ..MetaState::default()
    }))
}

#[test]
fn two_voters_share_the_work_with_the_nodes_that_follow_everything() {
    let placement = placement(["eu"; 4]);
    let mut shards_of = BTreeMap::new();
    for shard in placement.shards() {
        let chosen = indexing_nodes(&placement, shard, |_| false);
        assert_eq!(chosen.len(), 3);
        for node in chosen {
            *shards_of.entry(node.0).or_insert(0) += 1;
        }
        let mut others = indexing_nodes(&placement, shard, |node| node.0 % 2 == 0);
        others.sort();
        assert_eq!(others, [NodeId(1), NodeId(3)]);
    }
    assert_eq!(shards_of.remove(&4), Some(60));
    let is_fair = shards_of.values().all(|count| (28..=52).contains(count));
    assert!(is_fair, "{shards_of:?}");
    let of = |id| indexing_nodes(&placement, placement.shard(ShardId(id)).unwrap(), |_| false);
    assert_eq!(of(60), of(1));
}

#[test]
fn the_two_voters_are_in_different_regions() {
    let placement = placement(["eu", "eu", "us", "eu"]);
    for shard in placement.shards() {
        assert!(indexing_nodes(&placement, shard, |_| false).contains(&NodeId(3)));
    }
}

#[test]
fn no_node_abroad_indexes_a_shard() {
    let mut state = MetaState::clone(placement(["eu", "eu", "us", "us"]).state());
    state.regions.push(RegionRecord {
        id: 1,
        name: "eu".to_owned(),
        jurisdiction: "eu".to_owned(),
        ..RegionRecord::default()
    });
    state.shards[0].region = 1;
    let placement = Placement::new(Arc::new(state));
    let of = |id| indexing_nodes(&placement, placement.shard(ShardId(id)).unwrap(), |_| false);
    let mut chosen = of(1);
    chosen.sort();
    assert_eq!(chosen, [NodeId(1), NodeId(2)]);
    assert!(of(2).ends_with(&[NodeId(4)]) && of(2).contains(&NodeId(3)));
}
