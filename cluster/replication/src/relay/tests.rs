//! The relay tree: every node calculates it, and it has no loops.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_wire::proto::{MetaState, NodeRecord, RegionRecord, ShardRecord};
use folkmoot_wire::{NodeId, ShardId};
use proptest::prelude::*;

use super::{Upstream, rendezvous, upstream};
use crate::placement::{Placement, Shard};

const REGIONS: [&str; 3] = ["eu", "us", "ap"];

fn shard(id: u32, voters: &[u32]) -> Shard {
    Shard::from(&ShardRecord {
        id,
        region: 1,
        slot_to: 9,
        voters: voters.to_vec(),
        generation: 1,
        ..ShardRecord::default()
    })
}

/// Nodes 1, 2, 3, ... in these regions.
fn nodes(regions: &[usize]) -> Placement {
    let nodes = (1..)
        .zip(regions)
        .map(|(id, region)| NodeRecord {
            id,
            region: REGIONS[*region].into(),
            ..NodeRecord::default()
        })
        .collect();
    Placement::new(Arc::new(MetaState {
        nodes,
        ..MetaState::default()
    }))
}

fn all(_: NodeId) -> bool {
    true
}

#[test]
fn a_region_lists_its_nodes_without_those_that_left() {
    let mut state = MetaState::clone(nodes(&[1, 0, 1, 1]).state());
    state.nodes[2].left = true;
    let placement = Placement::new(Arc::new(state));
    let ids: Vec<u32> = placement.nodes_in("us").map(|(id, _)| id.0).collect();
    assert_eq!(ids, [1, 4]);
    assert_eq!(placement.nodes_in("ap").count(), 0);
}

#[test]
fn voters_have_the_shard_and_their_region_follows_them() {
    let placement = nodes(&[0, 0, 1, 1]);
    let shard = shard(1, &[1, 3]);
    let of = |me, leader| upstream(NodeId(me), &shard, &placement, &all, leader, false);
    assert_eq!(of(1, None), Upstream::Local);
    // Even if the leader is in the other region.
    assert_eq!(of(2, Some(NodeId(3))), Upstream::Voter(NodeId(1)));
    assert_eq!(of(4, Some(NodeId(1))), Upstream::Voter(NodeId(3)));
    assert_eq!(of(99, None), Upstream::Nobody);
}

#[test]
fn one_relay_per_region_follows_a_voter() {
    let placement = nodes(&[0, 1, 1, 1, 1]);
    let shard = shard(1, &[1]);
    let region = (2..=5).map(NodeId);
    let relay = rendezvous("us", shard.id, region.clone()).expect("a relay");
    for me in region {
        let chosen = upstream(me, &shard, &placement, &all, Some(NodeId(1)), false);
        let expected = if me == relay {
            Upstream::Voter(NodeId(1))
        } else {
            Upstream::Relay(relay)
        };
        assert_eq!(chosen, expected);
        // A node with followers always follows a voter.
        let relaying = upstream(me, &shard, &placement, &all, None, true);
        assert_eq!(relaying, Upstream::Voter(NodeId(1)));
    }
}

/// Followers could not get groups through a relay that does not have them.
#[test]
fn nodes_that_follow_all_groups_are_preferred_as_relays() {
    let some = nodes(&[0, 1, 1, 1, 1]);
    for id in 0..64 {
        let shard = shard(id, &[1]);
        for full in [&[3][..], &[2, 5], &[2, 3, 4, 5]] {
            let mut state = MetaState::clone(some.state());
            for node in &mut state.nodes {
                node.follows_all = full.contains(&node.id);
            }
            let placement = Placement::new(Arc::new(state));
            let of = |me| upstream(NodeId(me), &shard, &placement, &all, None, false);
            let relays: Vec<u32> = (2..=5)
                .filter(|me| of(*me) == Upstream::Voter(NodeId(1)))
                .collect();
            let [relay] = relays[..] else {
                panic!("one copy comes to the region: {relays:?}")
            };
            assert!(full.contains(&relay));
            let mut others = (2..=5).filter(|me| *me != relay);
            assert!(others.all(|me| of(me) == Upstream::Relay(NodeId(relay))));
        }
    }
}

/// Otherwise one node would keep the open groups of its whole region in memory.
#[test]
fn abroad_a_node_that_follows_all_groups_is_not_preferred() {
    let mut state = MetaState::clone(nodes(&[0, 1, 1]).state());
    state.nodes[1].follows_all = true;
    state.regions.push(RegionRecord {
        id: 1,
        name: REGIONS[0].into(),
        jurisdiction: "eu".into(),
        ..RegionRecord::default()
    });
    let placement = Placement::new(Arc::new(state));
    let of = |id| upstream(NodeId(2), &shard(id, &[1]), &placement, &all, None, false);
    assert!((1..64).any(|id| of(id) == Upstream::Relay(NodeId(3))));
}

#[test]
fn dead_nodes_are_not_chosen() {
    let placement = nodes(&[0, 0, 1, 1]);
    let shard = shard(1, &[1, 2]);
    let first_dead = |node: NodeId| node != NodeId(1);
    let relay = rendezvous("us", shard.id, [NodeId(3), NodeId(4)].into_iter()).expect("a relay");
    let chosen = upstream(
        relay,
        &shard,
        &placement,
        &first_dead,
        Some(NodeId(1)),
        false,
    );
    assert_eq!(chosen, Upstream::Voter(NodeId(2)));
    let nobody = |_: NodeId| false;
    assert_eq!(
        upstream(relay, &shard, &placement, &nobody, None, false),
        Upstream::Nobody
    );
}

#[test]
fn shards_spread_over_the_nodes_of_a_region() {
    let mut relays = BTreeSet::new();
    for id in 1..100 {
        relays.extend(rendezvous("us", ShardId(id), (1..=4).map(NodeId)));
    }
    assert_eq!(relays.len(), 4);
}

proptest! {
    #[test]
    fn a_node_that_leaves_only_moves_its_own_shards(
        nodes in proptest::collection::btree_set(1..50u32, 2..12),
        gone in any::<proptest::sample::Index>(),
        id in any::<u32>(),
    ) {
        let all: Vec<_> = nodes.iter().copied().map(NodeId).collect();
        let gone = all[gone.index(all.len())];
        let before = rendezvous("eu", ShardId(id), all.iter().copied()).expect("one");
        let left = all.iter().copied().filter(|node| *node != gone);
        let after = rendezvous("eu", ShardId(id), left).expect("one");
        prop_assert!(after == before || before == gone);
        let reversed = rendezvous("eu", ShardId(id), all.into_iter().rev());
        prop_assert_eq!(reversed, Some(before));
    }

    /// The nodes can disagree about which nodes are alive. When the relays know
    /// that they have followers, every path of upstreams ends at a voter.
    #[test]
    fn different_views_never_cause_a_loop(
        regions in proptest::collection::vec(0..3usize, 2..10),
        voter in any::<proptest::sample::Index>(),
        views in proptest::collection::vec(any::<u16>(), 10),
        id in any::<u32>(),
    ) {
        let placement = nodes(&regions);
        let count = regions.len() as u32;
        let shard = shard(id, &[voter.index(regions.len()) as u32 + 1]);
        let choose = |me: u32, relaying: bool| {
            let view = views[me as usize - 1];
            let alive = |node: NodeId| view & (1 << node.0) != 0;
            upstream(NodeId(me), &shard, &placement, &alive, None, relaying)
        };
        let mut edges: BTreeMap<u32, Upstream> = (1..=count).map(|me| (me, choose(me, false))).collect();
        let followed: BTreeSet<u32> = edges
            .values()
            .filter_map(|edge| match edge { Upstream::Relay(node) => Some(node.0), _ => None })
            .collect();
        for me in followed {
            edges.insert(me, choose(me, true));
        }
        for mut me in 1..=count {
            for hop in 0.. {
                prop_assert!(hop <= 2, "node {} is {} hops away", me, hop);
                me = match edges[&me] {
                    Upstream::Relay(node) | Upstream::Voter(node) => node.0,
                    Upstream::Local | Upstream::Nobody => break,
                };
            }
        }
    }
}
