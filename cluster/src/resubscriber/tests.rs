use folkmoot_wire::proto::{GroupMoved, Head, MetaState, ShardRecord};
use folkmoot_wire::{RegionId, Slot};

use super::*;

const BIRTH: ShardId = ShardId(1);

fn group(n: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(5), [n; 11])
}

fn resubscriber() -> Resubscriber {
    let shard = |id: u32| ShardRecord {
        id,
        region: id,
        slot_to: u32::from(u16::MAX),
        ..ShardRecord::default()
    };
    let view = ClusterView::new(MetaState {
        shards: (1..=2).map(shard).collect(),
        ..MetaState::default()
    });
    Resubscriber::new(Arc::new(view), Arc::default())
}

fn push(n: u8, moved: bool) -> GroupPush {
    let to = GroupMoved {
        shard: 2,
        epoch: 1,
        version: 9,
    };
    GroupPush {
        group: group(n).to_bytes(),
        head: (!moved).then(Head::default),
        moved: moved.then_some(to),
        ..GroupPush::default()
    }
}

#[test]
fn what_tells_of_no_move_goes_on_as_it_is() {
    assert_eq!(resubscriber().take_moves(BIRTH, &[push(1, false)]), None);
}

#[test]
fn sessions_see_nothing_of_a_move_and_the_node_learns_of_it() {
    let resubscriber = resubscriber();
    let pushes = [push(1, false), push(2, true)];
    assert_eq!(
        resubscriber.take_moves(BIRTH, &pushes),
        Some(vec![push(1, false)])
    );
    let home = |n| resubscriber.view.home_of(&group(n)).unwrap().id;
    assert_eq!((home(1), home(2)), (BIRTH, ShardId(2)));
}

#[test]
fn only_what_sessions_want_is_followed_elsewhere() {
    let resubscriber = resubscriber();
    resubscriber.followers.want(BIRTH, group(1));
    let pushes = [push(1, true), push(2, true)];
    assert_eq!(resubscriber.take_moves(BIRTH, &pushes), Some(Vec::new()));
    let due: Vec<GroupId> = resubscriber.due.lock().iter().copied().collect();
    assert_eq!(due, [group(1)]);
}

#[test]
fn what_is_wanted_of_slots_that_a_shard_lost_is_looked_for_again() {
    let resubscriber = resubscriber();
    let other = GroupId::new(RegionId(1), Slot(9), [3; 11]);
    for group in [group(1), group(2), other] {
        resubscriber.followers.want(BIRTH, group);
    }
    resubscriber.slots_changed(BIRTH, (Slot(0), Slot(9)));
    assert!(resubscriber.due.lock().is_empty());
    resubscriber.slots_changed(BIRTH, (Slot(0), Slot(8)));
    let due: Vec<GroupId> = resubscriber.due.lock().iter().copied().collect();
    assert_eq!(due, [other]);
}

#[tokio::test]
async fn what_goes_on_while_it_is_being_followed_is_followed_once_more() {
    let resubscriber = resubscriber();
    resubscriber.follow(vec![group(1)]);
    let followed = Mutex::new(0);
    let follow = |group| {
        let (resubscriber, followed) = (&resubscriber, &followed);
        async move {
            *followed.lock() += 1;
            if *followed.lock() == 1 {
                // The new home is split, or the group moves again.
                resubscriber.follow(vec![group]);
            }
            Ok(())
        }
    };
    resubscriber.follow_due(follow).await;
    resubscriber.follow_due(follow).await;
    resubscriber.follow_due(follow).await;
    assert_eq!(*followed.lock(), 2);
}

#[tokio::test]
async fn what_cannot_be_followed_now_stays_due() {
    let resubscriber = resubscriber();
    resubscriber.follow(vec![group(1), group(2), group(3)]);
    let refused = |one: GroupId| async move {
        match one == group(1) {
            true => Err(Code::Unavailable.into()),
            false => Err(Code::NotFound.into()),
        }
    };
    resubscriber.follow_due(refused).await;
    let due: Vec<GroupId> = resubscriber.due.lock().iter().copied().collect();
    assert_eq!(due, [group(1)]);
}
