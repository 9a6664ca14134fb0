//! Voters in a jurisdiction: they move home, and no failure sends them abroad again.

use std::sync::Arc;

use folkmoot_wire::proto::{SetJurisdiction, ShardRecord, SurvivalGoal, meta_command::Op};
use folkmoot_wire::{NodeId, ShardId, version};

use super::super::{Health, voters_with_goal};
use super::goals::lost;
use super::{Placement, REPLACE_AFTER, World};

fn confine(world: &mut World, regions: &[&str]) {
    world.state.apply_version = version::APPLY_18;
    for node in &mut world.state.nodes {
        node.apply_version = version::APPLY_18;
    }
    let set = SetJurisdiction {
        regions: regions.iter().map(|name| (*name).to_owned()).collect(),
        jurisdiction: "here".into(),
    };
    assert_eq!(world.run(Op::SetJurisdiction(set)), 0);
}

/// A cluster at rest whose only shard should survive the loss of a region.
fn across_regions(nodes: [u32; 3]) -> World {
    let mut world = World::new(nodes, 1, 3, SurvivalGoal::Region);
    world.rest();
    world
}

#[test]
fn voters_move_home_and_their_number_is_predicted() {
    for (nodes, regions, voters) in [
        ([3, 1, 1], &["eu"][..], &[1, 2, 3][..]),
        ([2, 1, 1], &["eu", "us"], &[1, 2, 3]),
        ([2, 2, 1], &["eu", "us", "ap"], &[1, 2, 3, 4, 5]),
        ([1, 1, 1], &["eu", "us"], &[1]),
        ([1, 1, 1], &["eu"], &[1]),
    ] {
        let mut world = across_regions(nodes);
        assert!(world.record(1).voters.contains(&nodes.iter().sum()));
        confine(&mut world, regions);
        let placement = Placement::new(Arc::new(world.state.clone()));
        let predicted = voters_with_goal(&placement, placement.shard(ShardId(1)).unwrap());
        world.rest();
        assert_eq!(world.record(1).voters, voters, "{nodes:?} {regions:?}");
        assert_eq!(predicted, voters.len());
    }
}

#[test]
fn a_voter_abroad_stays_until_the_node_that_replaces_it_is_up() {
    let mut world = across_regions([3, 1, 1]);
    assert_eq!(world.record(1).voters, [1, 4, 5]);
    world.health.insert(NodeId(3), Health::Gone(1));
    confine(&mut world, &["eu"]);
    world.rest();
    assert_eq!(world.record(1).voters, [1, 2, 4]);
    world.health.insert(NodeId(3), Health::Up(0));
    world.rest();
    assert_eq!(world.record(1).voters, [1, 2, 3]);
}

#[test]
fn all_voters_stay_while_the_only_node_at_home_is_dead() {
    let mut world = across_regions([1, 1, 1]);
    world.health.insert(NodeId(1), Health::Gone(REPLACE_AFTER));
    confine(&mut world, &["eu"]);
    world.rest();
    assert_eq!(world.record(1).voters, [1, 2, 3]);
    world.health.insert(NodeId(1), Health::Up(0));
    world.rest();
    assert_eq!(world.record(1).voters, [1]);
}

#[test]
fn a_region_that_demands_three_voters_keeps_a_draining_one_until_it_is_replaced() {
    let mut world = across_regions([3, 1, 1]);
    confine(&mut world, &["eu"]);
    world.rest();
    world.drain(3);
    world.rest();
    assert_eq!(world.record(1).voters, [1, 2, 3]);
}

#[test]
fn nodes_abroad_replace_neither_a_dead_voter_nor_one_that_leaves() {
    let mut world = across_regions([2, 1, 3]);
    confine(&mut world, &["eu", "us"]);
    world.rest();
    assert!(lost(&world, 3).contains("only 2 live nodes would be left in the jurisdiction"));
    world.health.insert(NodeId(3), Health::Gone(REPLACE_AFTER));
    world.rest();
    assert_eq!(world.record(1).voters, [1, 2, 3]);
}

#[test]
fn the_meta_shard_keeps_its_voters_in_all_regions() {
    let mut world = across_regions([1, 1, 1]);
    world.state.shards.push(ShardRecord {
        voters: vec![1],
        ..ShardRecord::default()
    });
    world.leaders.insert(ShardId::META, NodeId(1));
    // The meta shard has the region 0, which no real region has.
    world.state.regions[0].id = 9;
    world.state.shards[0].region = 9;
    confine(&mut world, &["eu"]);
    world.rest();
    assert_eq!(world.record(0).voters, [1, 2, 3]);
    assert_eq!(world.record(1).voters, [1]);
}
