//! Nodes that gossip does not report, and the homes of groups that moved.

use folkmoot_gossip::{Member, MemberState};
use folkmoot_wire::proto::{MetaState, ShardRecord};
use folkmoot_wire::{NodeId, RegionId, Slot};

use super::*;
use crate::view::{ClusterView, FIRST_REPORT};

fn member(node: u32, state: MemberState) -> Member {
    let addr = "127.0.0.1:7300".parse().unwrap();
    Member {
        node: NodeId(node),
        state,
        quic: addr,
        addr,
        region: "eu".into(),
        incarnation: 1,
    }
}

#[tokio::test(start_paused = true)]
async fn only_the_recorded_key_speaks_for_a_node() {
    use folkmoot_transport::Fingerprint;
    use folkmoot_wire::proto::NodeRecord;
    let (own, forged) = (Fingerprint([1; 32]), Fingerprint([2; 32]));
    let record = |id, key: &[u8]| NodeRecord {
        id,
        key_fingerprint: key.to_vec().into(),
        ..NodeRecord::default()
    };
    let view_of = |nodes| {
        ClusterView::new(MetaState {
            nodes,
            ..MetaState::default()
        })
    };
    let me = NodeId(1);
    let alone = view_of(vec![record(1, &[])]);
    assert!(!alone.accepts(me, NodeId(9), forged));
    let view = view_of(vec![record(1, &[]), record(2, &own.0), record(3, &[])]);
    assert!(view.accepts(me, NodeId(2), own));
    assert!(!view.accepts(me, NodeId(2), forged));
    assert!(view.accepts(me, NodeId(3), own), "an older version");
    assert!(!view.accepts(me, NodeId(9), forged));
    // Nodes 2 and 3 were replaced while this node was away.
    view.set_members(&[1, 9].map(|node| member(node, MemberState::Alive)));
    tokio::time::sleep(FIRST_REPORT).await;
    assert!(view.accepts(me, NodeId(9), own));
    assert!(!view.accepts(me, NodeId(2), forged));
}

/// Gossip forgets a dead node after five minutes. The node then seemed to be alive again, and
/// edges followed only this node.
#[tokio::test(start_paused = true)]
async fn who_is_dead_stays_so_once_gossip_has_forgotten_it() {
    let view = ClusterView::new(MetaState::default());
    let (here, there, gone) = (NodeId(1), NodeId(2), NodeId(3));
    let alive = |node: u32| member(node, MemberState::Alive);
    assert!(!view.set_members(&[alive(1)]));
    tokio::time::sleep(2 * FIRST_REPORT).await;
    assert!(
        view.alive(there),
        "gossip has not reported any other node yet"
    );
    assert!(view.set_members(&[alive(1), alive(2)]));
    assert!(view.alive(gone), "gossip may report the node soon");
    assert!(!view.set_members(&[alive(1), alive(2), member(3, MemberState::Dead)]));
    assert!(!view.alive(gone));
    tokio::time::sleep(FIRST_REPORT).await;
    view.set_members(&[alive(1), alive(2)]);
    assert_eq!(
        [here, there, gone].map(|node| view.alive(node)),
        [true, true, false]
    );
    // A node that is isolated for long forgets all others.
    view.set_members(&[alive(1)]);
    assert!(!view.alive(there));
    view.set_members(&[alive(1), alive(3)]);
    assert!(view.alive(gone), "the node is back");
}

#[test]
fn only_a_newer_meta_state_replaces_the_present_one() {
    let view = ClusterView::new(MetaState::default());
    let replaced = [2, 1, 2, 3].map(|version| {
        let is_replaced = view.set_meta(MetaState {
            version,
            ..MetaState::default()
        });
        (is_replaced, view.placement().state().version)
    });
    assert_eq!(replaced, [(true, 2), (false, 2), (false, 2), (true, 3)]);
    assert_eq!(view.changes(), 2);
}

#[test]
fn a_region_is_found_in_other_capitals() {
    let region = |name: &str| folkmoot_wire::proto::RegionRecord {
        name: name.into(),
        ..Default::default()
    };
    let view = ClusterView::new(MetaState {
        regions: vec![region("eu"), region("US"), region("us")],
        ..MetaState::default()
    });
    let other = |name| view.region_in_other_case(name);
    assert_eq!(other("EU"), Some("eu".to_owned()));
    assert_eq!([other("eu"), other("us"), other("ap")], [None, None, None]);
}

#[test]
fn only_enough_permanent_nodes_can_tell_a_node_that_it_was_removed() {
    // The nodes after the `permanent` ones are temporary.
    let is_removed = |permanent: u32, peers: &[u32], code: Code| {
        let record = |id: u32| folkmoot_wire::proto::NodeRecord {
            id,
            temporary: id > permanent,
            ..Default::default()
        };
        let view = ClusterView::new(MetaState {
            nodes: (1..=9).map(record).collect(),
            ..MetaState::default()
        });
        let closed = TransportError::Closed {
            code: code as u32,
            reason: String::new(),
        };
        for peer in peers {
            view.handle_close(NodeId(*peer), &closed);
        }
        view.denied.is_cancelled()
    };
    for (permanent, needed) in [(1, 1), (2, 1), (3, 2), (4, 2), (5, 3)] {
        let peers = &[1, 2, 3][..needed];
        assert!(is_removed(permanent, peers, Code::Forbidden));
        assert!(!is_removed(permanent, &peers[1..], Code::Forbidden));
    }
    assert!(!is_removed(3, &[1, 1, 4, 5, 6, 7], Code::Forbidden));
    assert!(!is_removed(3, &[1, 2, 3], Code::Unavailable));
}

#[test]
fn one_node_can_tell_another_that_its_region_was_removed() {
    let record = |id| folkmoot_wire::proto::NodeRecord {
        id,
        ..Default::default()
    };
    let view = ClusterView::new(MetaState {
        nodes: (1..=4).map(record).collect(),
        ..MetaState::default()
    });
    let closed = TransportError::Closed {
        code: Code::Forbidden as u32,
        reason: REGION_REMOVED.to_owned(),
    };
    view.handle_close(NodeId(1), &closed);
    assert!(view.denied.is_cancelled());
}

const BIRTH: ShardId = ShardId(1);

fn view() -> ClusterView {
    let shard = |id: u32| ShardRecord {
        id,
        region: id,
        slot_to: u32::from(u16::MAX),
        ..ShardRecord::default()
    };
    ClusterView::new(MetaState {
        shards: (1..=3).map(shard).collect(),
        ..MetaState::default()
    })
}

fn group() -> GroupId {
    GroupId::new(RegionId(1), Slot(5), [7; 11])
}

fn home(view: &ClusterView) -> u32 {
    view.home_of(&group()).unwrap().id.0
}

fn told(view: &ClusterView, asked: u32, shard: u32, epoch: u64) -> u32 {
    let fault = view.moved(&group(), ShardId(asked), Moved { shard, epoch });
    assert_eq!(fault.code, Code::Moved);
    home(view)
}

#[test]
fn each_voter_is_listed_once_and_the_leader_first() {
    let view = view();
    let mut shard = view.home_of(&group()).unwrap();
    shard.voters = [1, 2, 3].map(NodeId).to_vec();
    for (leader, expected) in [(3, [3, 1, 2]), (1, [1, 2, 3]), (4, [1, 2, 3])] {
        view.set_leader(shard.id, Some(NodeId(leader)));
        assert_eq!(view.voters_leader_first(&shard), expected.map(NodeId));
    }
}

#[test]
fn a_group_is_at_home_where_it_was_born_unless_it_was_heard_to_move() {
    let view = view();
    assert_eq!(home(&view), BIRTH.0);
    assert_eq!(told(&view, 1, 2, 1), 2);
    assert_eq!(view.place_of(&group()).region, RegionId(2));
}

#[test]
fn many_groups_are_at_home_where_each_of_them_is() {
    let view = view();
    told(&view, 1, 2, 1);
    let other = |n| GroupId::new(RegionId(1), Slot(5), [n; 11]);
    let homes = view.homes_of(&[other(8), group(), other(9)]);
    let homes = homes.into_iter().map(|(home, asked)| (home.id.0, asked));
    let expected = [
        (1, vec![(0, other(8)), (2, other(9))]),
        (2, vec![(1, group())]),
    ];
    assert_eq!(homes.collect::<Vec<_>>(), expected);
}

#[test]
fn later_epochs_win_in_whatever_order_they_are_heard_of() {
    let view = view();
    assert_eq!(told(&view, 2, 3, 2), 3);
    assert_eq!(told(&view, 1, 2, 1), 3, "an outdated replica");
    assert_eq!(told(&view, 3, 1, 3), 1, "the group came back");
}

#[test]
fn who_is_taken_for_the_home_and_does_not_know_leaves_it_to_the_birth_shard() {
    let view = view();
    told(&view, 1, 2, 1);
    assert_eq!(
        told(&view, 3, 0, 0),
        2,
        "another shard that does not know the group"
    );
    assert_eq!(told(&view, 2, 0, 0), BIRTH.0);
}

#[test]
fn a_shard_that_is_not_placed_is_not_believed_in() {
    let view = view();
    assert_eq!(told(&view, 1, 9, 1), BIRTH.0);
}

/// A view in which shard 9 was lost with its region.
fn view_after_a_loss() -> ClusterView {
    let view = view();
    let mut state = MetaState::clone(view.placement().state());
    state.version += 1;
    state.given_up.push(ShardRecord {
        id: 9,
        ..ShardRecord::default()
    });
    view.set_meta(state);
    view
}

#[test]
fn a_read_ends_at_any_redirect_to_a_lost_shard() {
    let view = view_after_a_loss();
    let read = |asked, shard, epoch| {
        let fault = view.moved_during_read(&group(), ShardId(asked), Moved { shard, epoch });
        (fault.code, home(&view))
    };
    assert_eq!(read(1, 2, 1), (Code::Moved, 2));
    assert_eq!(read(2, 9, 2), (Code::NotFound, BIRTH.0));
}

#[test]
fn only_the_birth_shard_confirms_that_a_group_was_lost() {
    let view = view_after_a_loss();
    told(&view, 1, 2, 1);
    assert_eq!(told(&view, 2, 9, 2), BIRTH.0, "the group may have moved on");
    let fault = view.moved(&group(), BIRTH, Moved { shard: 9, epoch: 2 });
    assert_eq!(fault.code, Code::NotFound);
    told(&view, 1, 3, 3);
    assert_eq!(told(&view, 1, 9, 2), 3, "a later move is known");
}

#[test]
fn a_slot_that_was_split_off_is_looked_for_where_it_is() {
    let view = view();
    told(&view, 1, 2, 1);
    let mut state = MetaState::clone(view.placement().state());
    state.version += 1;
    let slot = u32::from(group().slot().0);
    let child = ShardRecord {
        id: 4,
        slot_from: slot,
        parent: 2,
        unborn: true,
        ..state.shards[1].clone()
    };
    state.shards[1].slot_to = slot - 1;
    state.shards.push(child);
    view.set_meta(state.clone());
    // Until the split is complete, the old shard answers, because it knows more.
    assert_eq!(home(&view), 2);
    assert_eq!(told(&view, 2, 4, 0), 4);
    // A node that only knows the move finds the new home too, and the next one from there.
    let other = ClusterView::new(state.clone());
    other.moved(&group(), BIRTH, Moved { shard: 2, epoch: 1 });
    assert_eq!(home(&other), 2);
    state.version += 1;
    state.shards[3].unborn = false;
    other.set_meta(state);
    assert_eq!(home(&other), 4);
    assert_eq!(told(&other, 4, 3, 2), 3);
    assert_eq!(told(&other, 3, 0, 0), BIRTH.0);
}

#[tokio::test(start_paused = true)]
async fn nodes_that_start_at_different_times_have_the_same_beats() {
    let start = |wall_ms| ClusterView::new(MetaState::default()).with_wall_clock(wall_ms);
    let first = start(5_020);
    tokio::time::advance(Duration::from_millis(2_345)).await;
    let second = start(5_020 + 2_345);
    for interval in [folkmoot_wire::beat::BEAT, Duration::from_secs(1)] {
        assert_eq!(first.next_beat(interval), second.next_beat(interval));
    }
}
