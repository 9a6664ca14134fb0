//! The default goal gives each shard three voters whenever the cluster has three voting nodes.

use std::sync::Arc;

use folkmoot_wire::proto::{NodeRecord, RegionRecord, ShardRecord, SurvivalGoal};
use folkmoot_wire::{NodeId, ShardId};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::super::{Action, Health, Survives, survives, survives_with_goal};
use super::{LEAD_AFTER, Placement, REPLACE_AFTER, World};

/// A cluster whose first node has founded it.
fn founded() -> World {
    let mut world = World::new([1, 0, 0], 1, 1, SurvivalGoal::Topology);
    world.state.regions.truncate(1);
    world.state.regions[0].voters = 0;
    world
}

/// Adds a node. The first voting node of a region is the only voter of the region's shard.
fn join(world: &mut World, region: u32, no_votes: bool) {
    let (id, state) = (world.health.len() as u32 + 1, &mut world.state);
    let name = match region {
        0 => "eu".to_owned(),
        other => format!("region-{other}"),
    };
    if !no_votes && state.regions.iter().all(|known| known.id != region) {
        state.regions.push(RegionRecord {
            id: region,
            name: name.clone(),
            ..state.regions[0].clone()
        });
        state.shards.push(ShardRecord {
            id,
            region,
            voters: vec![id],
            ..ShardRecord::default()
        });
        world.leaders.insert(ShardId(id), NodeId(id));
    }
    state.nodes.push(NodeRecord {
        id,
        region: name,
        no_votes,
        ..NodeRecord::default()
    });
    world.health.insert(NodeId(id), Health::Up(LEAD_AFTER));
}

/// Takes one step after the other. [`World::rest`] expects all shards to have the same home.
fn rest(world: &mut World) {
    for _ in 0..500 {
        let Some(action) = world.plan().into_iter().next() else {
            return;
        };
        match action {
            Action::Move {
                shard,
                change,
                next,
            } => {
                world.start(shard.0, change, &next);
                world.settle();
            }
            Action::Lead { shard, to } => drop(world.leaders.insert(shard, to)),
        }
    }
    panic!("it does not come to rest: {:?}", world.plan());
}

fn check(world: &World) {
    let placement = Placement::new(Arc::new(world.state.clone()));
    let voting = placement.nodes().filter(|(_, node)| !node.no_votes).count();
    for shard in placement.shards() {
        let region = placement.keeper(shard.region).unwrap();
        let survived = survives(&placement, shard, |_| true);
        assert_eq!(survived >= Survives::Node, voting >= 3, "{shard:?}");
        assert_eq!(survived, survives_with_goal(&placement, region));
        let leader = placement.region_of_node(world.leaders[&shard.id]);
        assert_eq!(leader, Some(region.name.as_str()), "it is led at home");
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(3),
        ..ProptestConfig::with_cases(256)
    })]

    /// Without a plan between the joins, all shards still have one voter, as after an upgrade.
    #[test]
    fn three_voting_nodes_in_any_layout_survive_the_loss_of_one(
        regions in 1..=5_u32,
        joins in prop::collection::vec((0..60_u32, prop::bool::weighted(0.15)), 0..9),
        plans_between in any::<bool>(),
    ) {
        let mut world = founded();
        for (region, no_votes) in joins {
            join(&mut world, region % regions, no_votes);
            if plans_between {
                rest(&mut world);
                check(&world);
            }
        }
        rest(&mut world);
        check(&world);
    }
}

#[test]
fn in_two_regions_a_dead_voter_stays_until_a_node_of_either_can_replace_it() {
    let mut world = World::new([2, 1, 0], 1, 1, SurvivalGoal::Topology);
    rest(&mut world);
    world.health.insert(NodeId(2), Health::Gone(REPLACE_AFTER));
    rest(&mut world);
    assert_eq!(world.record(1).voters, [1, 2, 3]);
    world.state.nodes.push(NodeRecord {
        id: 4,
        ..world.state.nodes[2].clone()
    });
    world.health.insert(NodeId(4), Health::Up(LEAD_AFTER));
    rest(&mut world);
    assert_eq!(world.record(1).voters, [1, 3, 4]);
}
