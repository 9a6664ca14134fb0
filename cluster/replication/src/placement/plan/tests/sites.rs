//! The voters of a shard take different sites.

use super::*;
use crate::placement::plan::fatal_site;

/// One region with a node at each of these sites. The first three nodes vote on all shards.
fn world_with(sites: &[&str], shards: u32) -> World {
    let mut world = World::new([sites.len() as u32, 0, 0], shards, 3, SurvivalGoal::Node);
    for (node, site) in world.state.nodes.iter_mut().zip(sites) {
        node.site = (*site).to_owned();
    }
    world
}

fn fatal_sites(world: &World) -> BTreeSet<String> {
    let placement = Placement::new(Arc::new(world.state.clone()));
    let fatal = |shard| fatal_site(&placement, shard).map(str::to_owned);
    placement.shards().filter_map(fatal).collect()
}

#[test]
fn voters_spread_over_the_sites_and_share_the_load_within_each() {
    let mut world = world_with(&["a", "a", "a", "b", "b", "c"], 12);
    assert_eq!(fatal_sites(&world), BTreeSet::from(["a".to_owned()]));
    world.rest();
    assert_eq!(fatal_sites(&world), BTreeSet::new());
    assert_eq!(world.loads(1..=6), [4, 4, 4, 6, 6, 12]);
}

#[test]
fn other_sites_replace_a_lost_one_until_it_returns() {
    let mut world = world_with(&["a", "b", "c", "c"], 4);
    world.rest();
    world
        .health
        .insert(NodeId(2), Health::Gone(REPLACE_AFTER - 1));
    assert_eq!(world.step(true), 0);
    world.health.insert(NodeId(2), Health::Gone(REPLACE_AFTER));
    world.rest();
    assert_eq!(world.loads(1..=4), [4, 0, 4, 4]);
    world.health.insert(NodeId(2), Health::Up(0));
    world.rest();
    assert_eq!(world.loads(1..=4), [4, 4, 2, 2]);
}

proptest! {
    #[test]
    fn any_sites_come_to_rest_and_three_survive_the_loss_of_one(
        sites in prop::collection::vec(prop::sample::select(vec!["a", "b", "c", ""]), 3..9),
    ) {
        let mut world = world_with(&sites, 8);
        world.rest();
        let named: BTreeSet<_> = sites.iter().filter(|site| !site.is_empty()).collect();
        let places = named.len() + sites.iter().filter(|site| site.is_empty()).count();
        prop_assert_eq!(fatal_sites(&world).is_empty(), places >= 3);
    }
}
