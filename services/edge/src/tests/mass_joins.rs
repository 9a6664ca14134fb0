//! Many users join a large group. The members get only the new number of members.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::limits::room::CROWD_COUNT_PAUSE;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    CreateGroup, GetUnread, Kind, MemberSelf, SetApplyVersion, UpdateSelf, command, row,
};
use folkmoot_wire::{GroupId, limits, version};
use tokio::time::timeout;

use super::client::Client;
use super::world::World;
use folkmoot_ports::WritePort;

/// Longer than the interval between two such pushes.
const WHILE: Duration = Duration::from_millis(2_500);

fn large(create: &mut CreateGroup) {
    create.member_cap = limits::MEMBER_CAP_MAX;
}

async fn square() -> (Arc<World>, Client, GroupId) {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    // Joins without entries need the latest apply version.
    let version = version::APPLY;
    let raise = command::Op::SetApplyVersion(SetApplyVersion { version });
    let own = ann.user.unwrap().self_group();
    world.propose(own, raise).await.unwrap();
    let group = ann.create("square", large).await;
    ann.say(group, "welcome").await;
    ann.activate(group, 2, Bytes::new()).await;
    (world, ann, group)
}

/// All pushes about the group within [`WHILE`].
async fn pushes(client: &mut Client) -> Vec<Body> {
    let mut all = Vec::new();
    let until = tokio::time::Instant::now() + WHILE;
    while let Ok(push) = tokio::time::timeout_at(until, client.push()).await {
        if matches!(push, Body::Deliver(_) | Body::RowsChanged(_) | Body::Gap(_)) {
            all.push(push);
        }
    }
    all
}

/// The numbers of members in the pushes. Checks that no push contains an entry or a member row.
/// Cursors are allowed, because they are public while the group is small.
fn counts(pushes: &[Body]) -> Vec<u32> {
    let mut counts = Vec::new();
    for push in pushes {
        let Body::RowsChanged(changed) = push else {
            panic!("{push:?}")
        };
        for row in &changed.rows {
            match &row.value {
                Some(row::Value::Group(value)) => counts.push(value.member_count),
                Some(row::Value::Cursor(_)) => {}
                other => panic!("{other:?}"),
            }
        }
    }
    counts
}

#[tokio::test(start_paused = true)]
async fn members_get_the_new_count_once_a_second() {
    let (world, mut ann, group) = square().await;
    for n in 0..50 {
        let mut one = Client::connect(&world, &format!("user{n}")).await;
        assert_eq!(one.join(group, &format!("nick{n}")).await, 0);
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let pushed = pushes(&mut ann).await;
    let (frames, counts) = (pushed.len(), counts(&pushed));
    assert!((1..=3).contains(&frames), "{frames} frames: {counts:?}");
    assert_eq!(counts.last(), Some(&51));
    assert!(pushes(&mut ann).await.is_empty());
}

async fn arrive(world: &Arc<World>, group: GroupId, name: &str) -> Client {
    let mut one = Client::connect(world, name).await;
    one.join(group, name).await;
    assert_eq!(one.activate(group, 0, Bytes::new()).await.error, None);
    one
}

#[tokio::test(start_paused = true)]
async fn a_crowd_gets_few_frames_for_a_trickle_of_arrivals_and_then_the_exact_count() {
    let (world, mut ann, group) = square().await;
    let mut crowd = Vec::new();
    for n in 0..limits::SMALL_GROUP + 10 {
        crowd.push(arrive(&world, group, &format!("early{n}")).await);
    }
    tokio::time::sleep(CROWD_COUNT_PAUSE).await;
    pushes(&mut ann).await;
    // Nine seconds of arrivals: one count at the next second, and one after each of two pauses.
    for n in 0..18 {
        crowd.push(arrive(&world, group, &format!("late{n}")).await);
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
    tokio::time::sleep(CROWD_COUNT_PAUSE).await;
    let pushed = pushes(&mut ann).await;
    let (frames, counts) = (pushed.len(), counts(&pushed));
    assert!(frames <= 3, "{frames} frames for 18 arrivals: {counts:?}");
    assert_eq!(counts.last(), Some(&(crowd.len() as u32 + 1)));
}

#[tokio::test(start_paused = true)]
async fn a_new_member_can_read_at_once_and_has_no_unread_entries() {
    let (world, mut ann, group) = square().await;
    let mut bob = Client::connect(&world, "bob").await;
    bob.join(group, "bob").await;
    let Body::Unread(unread) = bob.call(Request::GetUnread(GetUnread::default())).await else {
        panic!("no unread")
    };
    assert!(unread.groups.is_empty());
    let active = bob.activate(group, 0, Bytes::new()).await;
    assert_eq!((active.error, active.live_from), (None, 2));
    ann.say(group, "hello bob").await;
    bob.delivered(3, 3).await;
    // The user's own settings are pushed to the user's sessions only.
    let own = MemberSelf {
        muted: true,
        ..MemberSelf::default()
    };
    let update = UpdateSelf {
        group: group.to_bytes(),
        self_: Some(own),
    };
    bob.call(Request::UpdateSelf(update)).await;
    let own = bob.push_of(|push| match push {
        Body::RowsChanged(changed) => Some(changed.rows),
        _ => None,
    });
    let rows = timeout(WHILE, own).await.expect("a push");
    assert!(rows.iter().any(|row| matches!(
        &row.value,
        Some(row::Value::Member(member)) if member.self_.as_ref().is_some_and(|own| own.muted)
    )));
    let mut pushed = pushes(&mut ann).await;
    pushed.retain(|push| !matches!(push, Body::Deliver(_)));
    assert_eq!(counts(&pushed).last(), Some(&2));
}

#[tokio::test(start_paused = true)]
async fn a_member_who_rejoins_can_activate_the_group() {
    let (world, mut ann, group) = square().await;
    let mut bob = Client::connect(&world, "bob").await;
    bob.join(group, "bob").await;
    bob.activate(group, 0, Bytes::new()).await;
    let leave = bob.entry(group, Kind::Leave, Bytes::new());
    assert_eq!(bob.send(leave).await.seq, 3);
    bob.push_of(|push| match push {
        Body::AccessLost(lost) => Some(lost),
        _ => None,
    })
    .await;
    assert_eq!(bob.join(group, "bob").await, 0);
    let active = bob.activate(group, 0, Bytes::new()).await;
    assert_eq!(active.error, None);
    ann.say(group, "there you are").await;
    bob.delivered(4, 4).await;
}
