//! Nodes without votes, and temporary ones.

use super::super::to_remove;
use super::*;

const DAY: u64 = 86_400_000;

fn with_temporary_nodes(lasting: u32, voters: u32) -> World {
    let mut world = World::new([lasting + 3, 0, 0], 4, voters, SurvivalGoal::Node);
    for node in &mut world.state.nodes[lasting as usize..] {
        (node.no_votes, node.temporary) = (true, true);
    }
    world
}

#[test]
fn nodes_without_votes_neither_share_the_load_nor_replace_a_voter() {
    let mut world = with_temporary_nodes(3, 3);
    world.rest();
    world.health.insert(NodeId(3), Health::Gone(DAY));
    world.rest();
    assert_eq!(world.loads(1..=6), [4, 4, 4, 0, 0, 0]);
    let (shard, change, next) = (1, world.record(1).change, vec![1, 2, 4]);
    assert_ne!(
        world.run(Op::MoveShard(MoveShard {
            shard,
            change,
            next
        })),
        0
    );
}

#[test]
fn nodes_without_votes_do_not_raise_the_goal_or_get_the_key_of_the_ca() {
    let mut world = with_temporary_nodes(2, 1);
    world.state.regions[0].voters = 0;
    world.rest();
    assert_eq!(world.loads(1..=3), [2, 2, 0]);
    let placement = Placement::new(Arc::new(world.state));
    assert_eq!(
        [2, 3].map(|id| placement.should_have_ca(NodeId(id))),
        [true, false]
    );
}

#[test]
fn a_temporary_node_is_removed_after_its_goodbye_or_a_day_in_a_living_region() {
    let mut world = with_temporary_nodes(2, 1);
    world.drain(2);
    world.drain(3);
    let placement = Placement::new(Arc::new(world.state));
    let removed = |first: Health, others: Health, said_goodbye: bool| {
        let view = View {
            placement: &placement,
            health: &|node| if node == NodeId(1) { first } else { others },
            leaders: &BTreeMap::new(),
            replace_after_ms: REPLACE_AFTER,
            lead_after_ms: LEAD_AFTER,
            behind: &BTreeSet::new(),
        };
        to_remove(&view, |_| said_goodbye)
    };
    assert_eq!(removed(Health::Up(0), Health::Gone(0), true), [NodeId(3)]);
    assert_eq!(
        removed(Health::Up(DAY), Health::Gone(DAY), false),
        [3, 4, 5].map(NodeId)
    );
    assert!(removed(Health::Up(DAY), Health::Gone(DAY - 1), false).is_empty());
    for region in [Health::Gone(DAY), Health::Up(1_000)] {
        assert!(removed(region, Health::Gone(DAY), false).is_empty());
    }
}
