use std::sync::Arc;

use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, ShardRecord, SurvivalGoal};
use folkmoot_wire::{NodeId, ShardId};

use super::{Change, Outage, shard_list, voter_without_space};
use crate::placement::Placement;
use crate::placement::plan::{Survives, survives, survives_with_goal};

/// Nodes in these regions, numbered from 1. All vote on the meta shard and on shards 1 and 2.
fn cluster(regions: &[&str]) -> Placement {
    let nodes = regions.iter().zip(1..).map(|(region, id)| NodeRecord {
        id,
        region: (*region).to_owned(),
        ..NodeRecord::default()
    });
    let nodes: Vec<NodeRecord> = nodes.collect();
    let shards = [ShardId::META.0, 1, 2].map(|id| ShardRecord {
        id,
        voters: nodes.iter().map(|node| node.id).collect(),
        ..ShardRecord::default()
    });
    Placement::new(Arc::new(MetaState {
        nodes,
        shards: shards.into(),
        ..MetaState::default()
    }))
}

fn without(placement: &Placement, dead: &[u32]) -> Outage {
    Outage::of(placement, |node| !dead.contains(&node.0))
}

#[test]
fn problems_name_what_is_lost_with_the_worst_first() {
    let regions = cluster(&["eu", "us", "ap"]);
    assert_eq!(without(&regions, &[]).problems(), [""; 0]);
    assert_eq!(
        without(&regions, &[2, 3]).problems(),
        [
            "no majority for shards 1, 2: the groups there commit no messages",
            "no majority for the meta shard: no node can join, and the cluster replaces no voters",
            "region ap is unreachable",
            "region us is unreachable",
        ]
    );
    assert_eq!(
        without(&cluster(&["eu"; 3]), &[2]).problems(),
        [
            "unreachable: node 2",
            "the loss of one more voter stops the meta shard and shards 1, 2",
        ]
    );
}

#[test]
fn each_loss_and_each_return_is_one_change() {
    let placement = cluster(&["eu", "eu", "us"]);
    let [whole, one_dead, two_dead] = [&[][..], &[2], &[2, 3]].map(|d| without(&placement, d));
    assert_eq!(one_dead.changes_since(&one_dead, &placement), []);
    assert_eq!(
        one_dead.changes_since(&whole, &placement),
        [Change::Worse(
            "node 2 in region eu is unreachable; the loss of one more voter stops the meta shard and shards 1, 2".into()
        )]
    );
    let back = [
        "node 3 in region us is back",
        "region us is back",
        "the majority of the meta shard and shards 1, 2 is back",
    ];
    assert_eq!(
        one_dead.changes_since(&two_dead, &placement),
        back.map(|line| Change::Better(line.into()))
    );
}

#[test]
fn a_dead_node_that_an_operator_removed_is_not_back() {
    let before = without(&cluster(&["eu", "eu", "us"]), &[3]);
    let smaller = cluster(&["eu", "eu"]);
    assert_eq!(without(&smaller, &[]).changes_since(&before, &smaller), []);
}

#[test]
fn only_living_voters_count_for_what_a_shard_survives() {
    let placement = cluster(&["eu", "eu", "us", "us", "ap"]);
    let shard = placement.shard(ShardId(1)).expect("a shard");
    let after = |dead: &[u32]| survives(&placement, shard, |node: NodeId| !dead.contains(&node.0));
    assert_eq!(after(&[]), Survives::Region);
    assert_eq!(after(&[5]), Survives::Node);
    assert_eq!(after(&[1, 2]), Survives::Nothing);
    assert_eq!(after(&[1, 2, 3, 4]), Survives::Nothing);
}

#[test]
fn the_goal_node_protects_only_a_region_with_three_nodes() {
    let placement = cluster(&["eu", "us", "ap", "ap", "ap"]);
    let with = |name: &str, goal: SurvivalGoal| {
        let region = RegionRecord {
            name: name.to_owned(),
            goal: goal.into(),
            ..RegionRecord::default()
        };
        survives_with_goal(&placement, &region)
    };
    assert_eq!(with("eu", SurvivalGoal::Topology), Survives::Region);
    assert_eq!(with("eu", SurvivalGoal::Node), Survives::Nothing);
    assert_eq!(with("ap", SurvivalGoal::Node), Survives::Node);
}

#[test]
fn a_long_list_of_shards_is_counted() {
    let shards = (1..=500).map(ShardId).collect();
    assert_eq!(
        shard_list(&shards),
        "shards 1, 2, 3, 4, 5, 6, 7, 8 and 492 more"
    );
}

#[test]
fn a_shard_refuses_content_only_without_a_majority_that_has_room() {
    let refuses = |voters: usize, short: &[u32], dead: &[u32]| {
        let placement = cluster(&vec!["eu"; voters]);
        let short: Vec<NodeId> = short.iter().copied().map(NodeId).collect();
        let shard = placement.shard(ShardId(1)).unwrap();
        voter_without_space(shard, &short, |node| !dead.contains(&node.0)).map(|node| node.0)
    };
    assert_eq!(refuses(1, &[1], &[]), Some(1));
    assert_eq!(refuses(1, &[2], &[]), None, "it is no voter");
    assert_eq!(refuses(3, &[3], &[]), None);
    assert_eq!(refuses(3, &[2, 3], &[]), Some(2));
    assert_eq!(refuses(3, &[3], &[1]), Some(3), "the shard needs that disk");
    assert_eq!(refuses(3, &[], &[1, 2]), None, "messages become tentative");
    assert_eq!(refuses(5, &[4, 5], &[]), None);
}
