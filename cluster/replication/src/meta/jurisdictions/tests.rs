//! Tests which nodes may store a region's data, and that no command takes it abroad.

use std::sync::Arc;

use folkmoot_wire::proto::meta_command::Op;
use folkmoot_wire::proto::{
    AddToken, ConfirmSettled, DrainNode, InitCluster, JoinToken, MetaCommand, MetaState, MoveShard,
    NodeRecord, RegisterNode, RemoveNode, RemoveRegion, SetJurisdiction, SettleShard, UpdateNode,
};
use folkmoot_wire::{Code, NodeId, RegionId, version};

use crate::meta::{apply, confine_as_in, settle_again};
use crate::placement::Placement;

const DE: RegionId = RegionId(1);
const FR: RegionId = RegionId(2);
const US: RegionId = RegionId(3);

/// Applies a command. A refused one must change nothing.
fn run(state: &mut MetaState, op: Op) -> Result<(), Code> {
    let (before, op) = (state.clone(), Some(op));
    let outcome = apply(state, before.version + 1, MetaCommand { now_ms: 1, op });
    if outcome.code == 0 {
        return Ok(());
    }
    assert_eq!(*state, before);
    Err(Code::from_u32(outcome.code).unwrap())
}

fn node(region: &str) -> Option<NodeRecord> {
    Some(NodeRecord {
        region: region.into(),
        apply_version: version::APPLY_18,
        ..NodeRecord::default()
    })
}

fn join(state: &mut MetaState, region: &str) -> Result<(), Code> {
    register(state, node(region))
}

fn register(state: &mut MetaState, node: Option<NodeRecord>) -> Result<(), Code> {
    let hash = vec![state.next_node as u8];
    let token = Some(JoinToken {
        hash: hash.clone().into(),
        expires_ms: 1_000,
        ..JoinToken::default()
    });
    run(state, Op::AddToken(AddToken { token }))?;
    let register = RegisterNode {
        node,
        token_hash: hash.into(),
        shards: 1,
        ..RegisterNode::default()
    };
    run(state, Op::Register(register))
}

/// Region, node and shard 1 are `de`, 2 are `fr`, and 3 are `us`.
fn cluster() -> MetaState {
    let mut state = MetaState::default();
    let init = InitCluster {
        cluster: vec![1; 16].into(),
        first: node("de"),
        shards: 1,
        apply_version: version::APPLY_18,
        ..InitCluster::default()
    };
    run(&mut state, Op::Init(init)).unwrap();
    join(&mut state, "fr").unwrap();
    join(&mut state, "us").unwrap();
    state
}

fn set(state: &mut MetaState, regions: &[&str], jurisdiction: &str) -> Result<(), Code> {
    let set = SetJurisdiction {
        regions: regions.iter().map(|name| (*name).to_owned()).collect(),
        jurisdiction: jurisdiction.into(),
    };
    run(state, Op::SetJurisdiction(set))
}

fn confirm(state: &mut MetaState, node: u32, region: RegionId) -> Result<(), Code> {
    let region = region.0.into();
    run(state, Op::ConfirmSettled(ConfirmSettled { node, region }))
}

/// Changes the voters of the shard of `de`.
fn change_voters(state: &mut MetaState, next: &[u32]) -> Result<(), Code> {
    let (shard, change, next) = (1, state.shards[1].change, next.to_vec());
    run(
        state,
        Op::MoveShard(MoveShard {
            shard,
            change,
            next,
        }),
    )?;
    let change = change + 1;
    run(state, Op::SettleShard(SettleShard { shard, change }))
}

fn remove(state: &mut MetaState, region: &str, heir_node: u32) -> Result<(), Code> {
    let remove = RemoveRegion {
        region: region.into(),
        heir_node,
        give_up: Vec::new(),
    };
    run(state, Op::RemoveRegion(remove))
}

fn placed(state: &MetaState) -> Placement {
    Placement::new(Arc::new(state.clone()))
}

/// Those of the nodes 1 to 4 that may store the region. Node 4 does not exist at first.
fn permitted(state: &MetaState, region: RegionId) -> Vec<u32> {
    let placement = placed(state);
    (1..=4)
        .filter(|node| placement.may_store(NodeId(*node), region))
        .collect()
}

fn unsettled(state: &MetaState, region: RegionId) -> Vec<u32> {
    placed(state)
        .unsettled_nodes(region)
        .map(|node| node.0)
        .collect()
}

#[test]
fn only_the_nodes_of_a_jurisdiction_may_store_its_regions() {
    let mut state = cluster();
    set(&mut state, &["de", "fr"], "eu").unwrap();
    assert_eq!(permitted(&state, DE), [1, 2]);
    assert_eq!(permitted(&state, US), [1, 2, 3, 4]);
    let placement = placed(&state);
    assert_eq!(
        Vec::from_iter(placement.forbidden_regions(NodeId(3))),
        [DE, FR]
    );
    assert!(!placement.crosses_border(DE, FR));
    assert!(placement.crosses_border(DE, US) && placement.crosses_border(US, DE));
    set(&mut state, &["us"], "usa").unwrap();
    assert_eq!(permitted(&state, US), [3]);
    assert_eq!(permitted(&state, FR), [1, 2]);
}

#[test]
fn a_jurisdiction_needs_a_name_and_known_regions_and_never_changes() {
    let mut state = cluster();
    for name in ["", "EU", "e u", &"e".repeat(33)] {
        assert_eq!(set(&mut state, &["de"], name), Err(Code::Invalid));
    }
    assert_eq!(set(&mut state, &[], "eu"), Err(Code::Invalid));
    assert_eq!(
        set(&mut state, &["de", "xx"], "eu"),
        Err(Code::UnknownRegion)
    );
    set(&mut state, &["de"], "eu").unwrap();
    assert_eq!(set(&mut state, &["fr", "de"], "ch"), Err(Code::Invalid));
    state.apply_version = version::APPLY_17;
    assert_eq!(set(&mut state, &["fr"], "eu"), Err(Code::UnknownRequest));
}

#[test]
fn a_jurisdiction_and_an_older_build_exclude_each_other() {
    let older = Some(NodeRecord {
        region: "us".into(),
        ..NodeRecord::default()
    });
    let announce = |state: &mut MetaState| {
        let node = node("us").map(|node| NodeRecord { id: 4, ..node });
        run(state, Op::UpdateNode(UpdateNode { node })).unwrap();
    };
    let mut state = cluster();
    register(&mut state, older.clone()).unwrap();
    register(&mut state, older.clone()).unwrap();
    announce(&mut state);
    assert_eq!(set(&mut state, &["de"], "eu"), Err(Code::Invalid));
    run(&mut state, Op::RemoveNode(RemoveNode { node: 5 })).unwrap();
    set(&mut state, &["de"], "eu").unwrap();
    assert_eq!(register(&mut state, older), Err(Code::Invalid));

    // An older voter would drop the field.
    let mut state = cluster();
    state.apply_version = version::APPLY_17;
    join(&mut state, "us").unwrap();
    assert_eq!(state.nodes[3].apply_version, 0);
    announce(&mut state);
    assert_eq!(state.nodes[3].apply_version, 0);
}

#[test]
fn a_region_waits_for_each_node_abroad_that_has_neither_confirmed_nor_left() {
    let mut state = cluster();
    join(&mut state, "us").unwrap();
    set(&mut state, &["de"], "eu").unwrap();
    join(&mut state, "us").unwrap();
    assert_eq!(unsettled(&state, DE), [2, 3, 4]);
    assert_eq!(
        Vec::from_iter(placed(&state).regions_to_settle(NodeId(3))),
        [DE]
    );

    confirm(&mut state, 3, DE).unwrap();
    run(&mut state, Op::RemoveNode(RemoveNode { node: 4 })).unwrap();
    assert_eq!(unsettled(&state, DE), [2]);
    confirm(&mut state, 2, DE).unwrap();
    // Naming the region again does not undo the confirmation.
    set(&mut state, &["de", "fr"], "eu").unwrap();
    assert!(!placed(&state).is_settling(DE));
    assert_eq!(unsettled(&state, FR), [3, 5]);

    settle_again(&mut state, 1);
    assert_eq!(unsettled(&state, DE), [3, 5]);
}

/// Moves the shard of `us` to node 1, and removes node 3.
fn remove_american_node(state: &mut MetaState) {
    for shard in &mut state.shards {
        if shard.voters.contains(&3) {
            shard.voters = vec![1];
        }
    }
    run(state, Op::RemoveNode(RemoveNode { node: 3 })).unwrap();
}

#[test]
fn without_the_nodes_abroad_a_region_settles_only_after_another_node_has_confirmed() {
    for is_removed_first in [true, false] {
        let mut state = cluster();
        if is_removed_first {
            remove_american_node(&mut state);
        }
        set(&mut state, &["de", "fr"], "eu").unwrap();
        remove_american_node(&mut state);
        assert_eq!(unsettled(&state, DE), [1]);
        assert_eq!(
            Vec::from_iter(placed(&state).regions_to_settle(NodeId(1))),
            [DE, FR]
        );
        // It is at home, so its replica is no obstacle.
        confirm(&mut state, 1, DE).unwrap();
        assert!(!placed(&state).is_settling(DE));

        join(&mut state, "us").unwrap();
        assert!(!placed(&state).is_settling(DE));
        assert_eq!(unsettled(&state, FR), [4]);
        confirm(&mut state, 4, FR).unwrap();
        assert!(!placed(&state).is_settling(FR));
    }
}

#[test]
fn a_region_still_needs_the_purge_when_the_nodes_abroad_come_home() {
    let mut state = cluster();
    set(&mut state, &["de"], "all").unwrap();
    set(&mut state, &["fr", "us"], "all").unwrap();
    assert_eq!(unsettled(&state, DE), [1]);
    assert!(!placed(&state).is_settling(FR));
}

#[test]
fn a_restored_state_gets_the_later_jurisdictions_and_the_heirs_in_them() {
    let mut later = cluster();
    let mut restored = later.clone();
    restored.apply_version = version::APPLY_17;
    remove(&mut later, "fr", 1).unwrap();
    confine_as_in(&mut restored, &later);
    settle_again(&mut restored, 1);
    assert_eq!(restored.regions, cluster().regions);
    assert_eq!(restored.apply_version, version::APPLY_17);

    join(&mut later, "ch").unwrap();
    set(&mut later, &["de", "ch"], "eu").unwrap();
    confine_as_in(&mut restored, &later);
    settle_again(&mut restored, 1);
    assert_eq!(permitted(&restored, DE), [1]);
    assert_eq!(permitted(&restored, FR), [1]);
    assert_eq!(permitted(&restored, US), [1, 2, 3, 4]);
    assert_eq!(unsettled(&restored, FR), [2, 3]);
    assert_eq!(restored.apply_version, version::APPLY_18);
}

#[test]
fn a_voter_abroad_may_stay_but_not_confirm_and_cannot_return() {
    let mut state = cluster();
    change_voters(&mut state, &[1, 2, 3]).unwrap();
    set(&mut state, &["de", "fr"], "eu").unwrap();
    change_voters(&mut state, &[1, 3]).unwrap();
    assert_eq!(confirm(&mut state, 3, DE), Err(Code::Busy));
    change_voters(&mut state, &[1, 2]).unwrap();
    confirm(&mut state, 3, DE).unwrap();
    assert_eq!(change_voters(&mut state, &[1, 2, 3]), Err(Code::Invalid));
}

#[test]
fn the_heir_of_a_region_is_in_its_jurisdiction() {
    let mut state = cluster();
    set(&mut state, &["de", "fr"], "eu").unwrap();
    assert_eq!(remove(&mut state, "fr", 3), Err(Code::Invalid));
    remove(&mut state, "fr", 1).unwrap();
    assert_eq!(permitted(&state, FR), [1, 2]);
    assert_eq!(placed(&state).home_for_users("fr").unwrap(), DE);
    join(&mut state, "fr").unwrap();
    assert_eq!(placed(&state).region_name(FR), Some("fr"));
}

#[test]
fn a_removed_region_settles_in_the_jurisdiction_of_its_heir_and_stays_there() {
    for is_removed_first in [true, false] {
        let mut state = cluster();
        if is_removed_first {
            remove(&mut state, "us", 1).unwrap();
        }
        set(&mut state, &["de"], "eu").unwrap();
        remove(&mut state, "us", 1).unwrap();
        assert_eq!(permitted(&state, US), [1]);
        assert_eq!(unsettled(&state, US), [2, 3]);
        let undo = Op::DrainNode(DrainNode {
            node: 3,
            draining: false,
        });
        assert_eq!(run(&mut state, undo), Err(Code::Invalid));
        assert_eq!(join(&mut state, "us"), Err(Code::Invalid));
        assert_eq!(remove(&mut state, "us", 2), Err(Code::Invalid));
    }
}
