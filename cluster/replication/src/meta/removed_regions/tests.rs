//! The removal of a region, and the placement that follows it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{
    AddToken, DrainNode, InitCluster, JoinToken, MetaCommand, MetaState, NodeRecord, RegisterNode,
    RemoveRegion,
};
use folkmoot_wire::{GroupId, NodeId, RegionId, ShardId, Slot, version};

use crate::meta::{apply, loss_of, new_user_id};
use crate::placement::Placement;
use crate::placement::plan::{Health, View};
use crate::preview::preview;

/// Whether the meta shard takes the command.
fn run(state: &mut MetaState, op: Op) -> bool {
    let (index, op) = (state.version + 1, Some(op));
    apply(state, index, MetaCommand { now_ms: 1, op }).code == 0
}

fn node(region: &str) -> Option<NodeRecord> {
    Some(NodeRecord {
        region: region.into(),
        ..NodeRecord::default()
    })
}

fn join(state: &mut MetaState, region: &str) {
    let hash = vec![state.next_node as u8];
    let token = Some(JoinToken {
        hash: hash.clone().into(),
        expires_ms: 1_000,
        ..JoinToken::default()
    });
    assert!(run(state, Op::AddToken(AddToken { token })));
    let register = RegisterNode {
        node: node(region),
        token_hash: hash.into(),
        shards: 1,
        ..RegisterNode::default()
    };
    assert!(run(state, Op::Register(register)));
}

/// Region, node and shard 1 are `eu`, 2 are `us`, and 3 are `ap`.
fn cluster() -> MetaState {
    let mut state = MetaState::default();
    let init = InitCluster {
        cluster: vec![1; 16].into(),
        first: node("eu"),
        shards: 1,
        apply_version: version::APPLY_17,
        ..InitCluster::default()
    };
    assert!(run(&mut state, Op::Init(init)));
    join(&mut state, "us");
    join(&mut state, "ap");
    state
}

fn removal(region: &str, heir_node: u32, give_up: &[u32]) -> Op {
    Op::RemoveRegion(RemoveRegion {
        region: region.into(),
        heir_node,
        give_up: give_up.to_vec(),
    })
}

fn placed(state: &MetaState) -> Placement {
    Placement::new(Arc::new(state.clone()))
}

#[test]
fn the_shards_of_a_removed_region_move_to_its_heir() {
    let view = View {
        placement: &placed(&cluster()),
        health: &|_| Health::Up(0),
        leaders: &BTreeMap::new(),
        replace_after_ms: u64::MAX,
        lead_after_ms: u64::MAX,
        behind: &BTreeSet::new(),
    };
    let after = preview(&view, removal("ap", 2, &[])).unwrap();
    assert_eq!(after.shard(ShardId(3)).unwrap().voters, [NodeId(2)]);
    assert_eq!(after.region_name(RegionId(3)), Some("us"));
    let mut shards = after.all_shards();
    assert!(shards.all(|shard| !shard.replicas.contains(&NodeId(3))));
}

#[test]
fn a_lost_shard_begins_again_once_and_under_a_new_id() {
    let mut state = cluster();
    for _ in 0..2 {
        assert!(run(&mut state, removal("ap", 1, &[3])));
    }
    let placement = placed(&state);
    let group = GroupId::new(RegionId(3), Slot(5), [7; 11]);
    let home = placement.birth_shard(&group).unwrap();
    assert_eq!((home.id, home.generation), (ShardId(4), 2));
    assert_eq!(home.voters, [NodeId(1)]);
    assert_eq!(placement.shard_since(ShardId(3), &group), Some(home));
    assert!(placement.is_given_up(ShardId(3)));
    assert_eq!(placement.shards().count(), 3);
}

#[test]
fn the_users_of_a_lost_shard_are_told_from_later_ones_and_from_others() {
    let mut state = cluster();
    let new = |state: &MetaState, region| new_user_id(state, RegionId(region), Slot(5), [7; 11]);
    let admitted = |state: &MetaState, user| loss_of(state, user).map(|loss| loss.admitted);
    let (old, other) = (new(&state, 3), new(&state, 2));
    assert!(!run(&mut state, Op::AdmitLostUsers(3)));
    assert!(run(&mut state, removal("ap", 2, &[3])));
    let later = new(&state, 3);
    let all = [old, other, later].map(|user| admitted(&state, user));
    assert_eq!(all, [Some(false), None, None]);

    assert!(run(&mut state, Op::AdmitLostUsers(3)));
    assert!(run(&mut state, removal("ap", 2, &[3])));
    assert_eq!(admitted(&state, old), Some(true));

    // The shard that has taken the slots is lost too.
    assert!(run(&mut state, removal("us", 1, &[4])));
    let all = [old, other, later].map(|user| admitted(&state, user));
    assert_eq!(all, [Some(false), None, Some(false)]);
    assert_eq!(state.lost_users.len(), 1);
}

#[test]
fn an_heir_passes_on_what_it_keeps_and_a_new_node_takes_it_back() {
    let mut state = cluster();
    assert!(run(&mut state, removal("ap", 2, &[])));
    assert!(!run(&mut state, removal("us", 3, &[])));
    assert!(run(&mut state, removal("us", 1, &[])));
    assert_eq!(placed(&state).region_name(RegionId(3)), Some("eu"));
    join(&mut state, "ap");
    assert_eq!(placed(&state).region_name(RegionId(3)), Some("ap"));
}

#[test]
fn nobody_can_choose_a_removed_region() {
    let mut state = cluster();
    assert!(run(&mut state, removal("ap", 2, &[])));
    let placement = placed(&state);
    let refusal = placement.check_not_removed("ap").unwrap_err();
    assert!(refusal.detail.contains("such as us"), "{refusal}");
    for name in ["eu", "us", ""] {
        assert!(placement.check_not_removed(name).is_ok(), "{name}");
    }
}

#[test]
fn the_end_of_a_drain_undoes_the_removal() {
    let mut state = cluster();
    assert!(run(&mut state, removal("ap", 2, &[])));
    for (draining, keeper) in [(true, "us"), (false, "ap")] {
        let drain = DrainNode { node: 3, draining };
        assert!(run(&mut state, Op::DrainNode(drain)));
        assert_eq!(placed(&state).region_name(RegionId(3)), Some(keeper));
    }
}

#[test]
fn a_refused_removal_changes_nothing() {
    let mut state = cluster();
    let before = state.clone();
    for refused in [
        removal("eu", 2, &[1]),
        removal("ap", 1, &[2]),
        removal("ap", 1, &[0]),
        removal("ap", 3, &[]),
        removal("ue", 1, &[]),
    ] {
        assert!(!run(&mut state, refused));
    }
    assert_eq!(state, before);
    state.apply_version = version::APPLY_17 - 1;
    assert!(!run(&mut state, removal("ap", 1, &[])));
}
