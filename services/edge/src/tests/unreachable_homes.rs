//! Unreachable homes, and copies that are older than what the clients know.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Kind, Resume};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, UserId, limits};
use tokio::time::Instant;

use super::client::{Client, hello, said};
use super::world::World;
use crate::EdgeOptions;
use folkmoot_ports::{EdgePort, ReadPort};

/// The node has no copy of the group.
fn whole(group: GroupId) -> Resume {
    Resume {
        group: group.to_bytes(),
        ..Resume::default()
    }
}

#[tokio::test(start_paused = true)]
async fn welcome_does_not_wait_for_an_unreachable_home() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let groups = [
        ann.create("tea", |_| {}).await,
        ann.create("cake", |_| {}).await,
    ];
    *world.latency.lock() = Duration::from_secs(60);
    let mut back = hello("ann");
    back.active = groups.map(whole).to_vec();
    back.changed_since = Bytes::from_static(b"what the client has");
    let asked = Instant::now();
    let (mut ann, welcome) = Client::hello(&world, back).await;
    let within = limits::WELCOME_LIST + limits::ACTIVATE_DEADLINE;
    assert!(asked.elapsed() <= within, "{:?}", asked.elapsed());
    let changed = welcome.changed.unwrap();
    assert_eq!(&changed.changed_since[..], b"what the client has");
    for activated in welcome.active {
        let fault = activated.error.unwrap();
        assert_eq!(fault.code, Code::Unavailable as u32);
        assert!(fault.temporary);
    }
    let wanted = |group: GroupId| world.wanted.lock().get(&group).copied().unwrap_or(0);
    assert_eq!(groups.map(wanted), [0, 0]);
    *world.latency.lock() = Duration::ZERO;
    let activated = ann.activate(groups[0], 0, Bytes::new()).await;
    assert_eq!((activated.error, activated.live_from), (None, 1));
}

#[tokio::test(start_paused = true)]
async fn a_session_that_began_without_its_list_gets_bumps_once_the_list_is_readable() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let tea = ann.create("tea", |_| {}).await;
    Client::connect(&world, "bob").await.join(tea, "bob").await;
    world.refuses_rows.store(true, Ordering::Relaxed);
    let (mut bob, welcome) = Client::hello(&world, hello("bob")).await;
    assert_eq!(welcome.changed.unwrap().groups, []);
    tokio::time::sleep(Duration::from_secs(5)).await;
    world.refuses_rows.store(false, Ordering::Relaxed);
    ann.say(tea, "news").await;
    tokio::time::sleep(Duration::from_secs(5)).await;
    let bump = bob.push_of(|push| match push {
        Body::Bump(bump) => Some((bump.group, bump.unread)),
        _ => None,
    });
    assert_eq!(bump.await, (tea.to_bytes(), 1));
}

#[tokio::test(start_paused = true)]
async fn a_client_with_newer_entries_has_to_retry_later() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let before = world.head(group).await.unwrap();
    let mut bob = Client::connect(&world, "bob").await;
    assert_eq!(bob.join(group, "bob").await, 2);
    let chain = world.head(group).await.unwrap().unwrap().chain;
    *world.head_here.lock() = before;
    for home in [None, Some(Code::Unavailable.into())] {
        *world.homes_unreachable.lock() = home;
        let fault = ann.activate(group, 2, chain.clone()).await.error.unwrap();
        assert_eq!(fault.code, Code::NotHere as u32);
        assert!(fault.temporary);
    }
}

#[tokio::test(start_paused = true)]
async fn a_user_whose_home_is_silent_has_access_only_during_its_lease() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let bob = Client::connect(&world, "bob").await;
    let bobs = UserId::from_slice(&bob.user()).unwrap();
    drop(bob);
    world.silent_groups.lock().insert(bobs.self_group());
    let mut bob = Client::connect(&world, "bob").await;

    world.refuses_rows.store(true, Ordering::Relaxed);
    world.edge().reauthorize(&|_| true);
    assert_eq!(bob.closing().await, Code::Unavailable);
    let refused = Client::try_hello(&world, hello("bob")).await.err().unwrap();
    assert_eq!(refused.code, Code::Unavailable as u32);
    assert!(refused.temporary);

    // A voter with a later lease answers for Bob, as one has for Ann all along.
    world.silent_groups.lock().clear();
    Client::connect(&world, "bob").await;
    world.refuses_rows.store(false, Ordering::Relaxed);
    ann.create("tea", |_| {}).await;
}

/// An operator has restored a backup.
#[tokio::test(start_paused = true)]
async fn a_client_with_entries_that_the_home_has_lost_begins_anew() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    for seq in [2, 9, u64::MAX] {
        let activated = ann.activate(group, seq, Bytes::from(vec![0; 32])).await;
        assert_eq!(activated.error, None);
        assert_eq!((activated.resumed, activated.live_from), (false, 1));
    }
}

#[tokio::test(start_paused = true)]
async fn a_client_with_a_list_that_the_home_has_lost_gets_the_whole_list() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    ann.create("tea", |_| {}).await;
    let (_, welcome) = Client::hello(&world, hello("ann")).await;
    let mut token = welcome.changed.unwrap().changed_since.to_vec();
    token[1 + UserId::LEN] = 1; // the highest byte of the list's version
    for (home, whole) in [(None, true), (Some(Code::Unavailable.into()), false)] {
        *world.homes_unreachable.lock() = home;
        let mut back = hello("ann");
        back.changed_since = token.clone().into();
        let (_, welcome) = Client::hello(&world, back).await;
        assert_eq!(welcome.changed.unwrap().whole, whole);
    }
}

/// Many clients connect at once. The edge admits a few at a time, and the refused clients get
/// different times to return at.
#[tokio::test(start_paused = true)]
async fn a_crowd_of_clients_is_admitted_gradually() {
    let world = World::with(EdgeOptions {
        greetings: (2, 2),
        ..EdgeOptions::default()
    });
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    *world.latency.lock() = Duration::from_secs(60);
    let come = |_| {
        let world = Arc::clone(&world);
        tokio::spawn(async move {
            let mut back = hello("ann");
            back.active = vec![whole(group)];
            Client::try_hello(&world, back).await
        })
    };
    let herd: Vec<_> = (0..20).map(come).collect();
    let mut welcome = 0;
    let mut times = BTreeSet::new();
    for one in herd {
        match one.await.unwrap() {
            Ok(_) => welcome += 1,
            Err(fault) => {
                assert_eq!(fault.code, Code::Busy as u32);
                assert!(fault.temporary);
                times.insert(fault.retry_after_ms);
            }
        }
    }
    assert_eq!(welcome, 4);
    assert!(times.len() > 10, "{times:?}");
    let stats = world.edge().stats();
    assert_eq!((stats.refused_greetings, stats.greetings_waiting), (16, 0));
}

/// Each new user costs a commit in the directory. A refused client costs none.
#[tokio::test(start_paused = true)]
async fn a_crowd_of_new_users_is_looked_up_gradually() {
    let world = World::with(EdgeOptions {
        greetings: (2, 2),
        ..EdgeOptions::default()
    });
    Client::connect(&world, "ann").await;
    *world.latency.lock() = Duration::from_secs(1);
    let come = |n| {
        let world = Arc::clone(&world);
        tokio::spawn(async move { Client::try_hello(&world, hello(&format!("user {n}"))).await })
    };
    let herd: Vec<_> = (0..20).map(come).collect();
    tokio::time::sleep(Duration::from_millis(10)).await;
    *world.latency.lock() = Duration::ZERO;
    // A known user does not wait behind them.
    let began = Instant::now();
    Client::connect(&world, "ann").await;
    assert!(began.elapsed() < Duration::from_millis(500));
    let mut refused = 0;
    for one in herd {
        if let Err(fault) = one.await.unwrap() {
            assert_eq!(fault.code, Code::Busy as u32);
            assert!(fault.retry_after_ms > 0);
            refused += 1;
        }
    }
    assert_eq!((refused, world.users.lock().len()), (16, 1 + 4));
}

/// The home has accepted the join, but the row has yet to arrive here.
#[tokio::test(start_paused = true)]
async fn a_user_who_has_just_joined_is_a_member_despite_an_old_copy() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let bobs = UserId::from_slice(&bob.user()).unwrap();
    world.only_at_home.lock().insert(RowKey::Member(bobs));
    let activated = bob.activate(group, 0, Bytes::new()).await;
    assert_eq!(activated.error, None);
    ann.activate(group, 0, Bytes::new()).await;
    ann.say(group, "welcome").await;
    assert_eq!(said(&bob.delivered(3, 3).await[0]), "welcome");
    // A user who is not a member at the home either gets no access.
    let mut eve = Client::connect(&world, "eve").await;
    let activated = eve.activate(group, 0, Bytes::new()).await;
    assert_eq!(activated.error.unwrap().code, Code::NotFound as u32);
}

/// The leader has acknowledged the join and failed, and no other voter has applied it yet.
#[tokio::test(start_paused = true)]
async fn only_a_confirmed_leader_says_that_a_user_is_no_member() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let bobs = RowKey::Member(bob.user.unwrap());
    world.only_at_leader.lock().insert(bobs);
    *world.homes_unreachable.lock() = Some(Code::Unavailable.into());
    let fault = bob.activate(group, 0, Bytes::new()).await.error.unwrap();
    assert_eq!(fault.code, Code::Unavailable as u32);

    // A member whom any copy knows needs no leader.
    let anns = RowKey::Member(ann.user.unwrap());
    world.only_at_home.lock().insert(anns);
    world.confirmed_rows.store(0, Ordering::SeqCst);
    assert_eq!(ann.activate(group, 0, Bytes::new()).await.error, None);
    assert_eq!(world.confirmed_rows.load(Ordering::SeqCst), 0);

    *world.homes_unreachable.lock() = None;
    assert_eq!(bob.activate(group, 0, Bytes::new()).await.error, None);
}

#[tokio::test(start_paused = true)]
async fn a_member_tries_again_while_the_copy_here_lacks_the_group() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut eve = Client::connect(&world, "eve").await;
    let group = ann.create("tea", |_| {}).await;
    world.only_at_home.lock().insert(RowKey::Group);
    for (client, code) in [(&mut ann, Code::NotHere), (&mut eve, Code::NotFound)] {
        let fault = client.activate(group, 0, Bytes::new()).await.error.unwrap();
        assert_eq!(fault.code, code as u32);
    }
}

/// A bug that the simulator found: the home knew the join, whose entry had not arrived here,
/// and the session went live before that entry.
#[tokio::test(start_paused = true)]
async fn a_new_member_goes_live_after_the_join_has_arrived() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    let before = world.head(group).await.unwrap();
    assert_eq!(bob.join(group, "bob").await, 2);
    *world.head_here.lock() = before;
    let never = bob.activate(group, 0, Bytes::new()).await.error.unwrap();
    assert_eq!((never.code, never.temporary), (Code::NotHere as u32, true));
    let (asked, ms) = (Instant::now(), Duration::from_millis);
    let id = bob.ask_to_activate(group, 0, Bytes::new()).await;
    tokio::time::sleep(ms(100)).await;
    *world.head_here.lock() = None;
    let activated = bob.activated(id).await;
    assert_eq!((activated.error, activated.live_from), (None, 2));
    assert!(asked.elapsed() >= ms(100));
}

/// The member row is read again after the wait for its entry.
#[tokio::test(start_paused = true)]
async fn rejoining_does_not_disturb_an_activation_on_another_device() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let mut bobs_phone = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    let before = world.head(group).await.unwrap();
    assert_eq!(bob.join(group, "bob").await, 2);
    *world.head_here.lock() = before;
    let id = bobs_phone.ask_to_activate(group, 0, Bytes::new()).await;
    tokio::time::sleep(Duration::from_millis(100)).await;
    let leave = bob.entry(group, Kind::Leave, Bytes::new());
    assert_eq!(bob.send(leave).await.seq, 3);
    assert_eq!(bob.join(group, "bob").await, 4);
    *world.head_here.lock() = None;
    let activated = bobs_phone.activated(id).await;
    assert_eq!((activated.error, activated.live_from), (None, 4));
}

/// An edge with an old copy gets the entry of a leave after it has read that the user has
/// joined again.
#[tokio::test(start_paused = true)]
async fn an_old_leave_does_not_remove_a_user_who_has_rejoined() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let mut bobs_phone = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    let leave = bob.entry(group, Kind::Leave, Bytes::new());
    assert_eq!(bob.send(leave).await.seq, 3);
    assert_eq!(bob.join(group, "bob").await, 4);
    let activated = bob.activate(group, 0, Bytes::new()).await;
    assert_eq!((activated.error, activated.live_from), (None, 4));
    // One session is live by then, and the other is still joining.
    *world.latency.lock() = Duration::from_millis(100);
    let id = bobs_phone.ask_to_activate(group, 0, Bytes::new()).await;
    tokio::time::sleep(Duration::from_millis(50)).await;
    *world.latency.lock() = Duration::ZERO;
    world.release_pushes();
    let activated = bobs_phone.activated(id).await;
    assert_eq!((activated.error, activated.live_from), (None, 4));
    assert_eq!(ann.say(group, "welcome back").await, 5);
    for client in [&mut bob, &mut bobs_phone] {
        assert_eq!(said(&client.delivered(5, 5).await[0]), "welcome back");
    }
    // A later leave does remove the user.
    let user = bob.user();
    assert_eq!(ann.ban(group, user).await, 6);
    for client in [&mut bob, &mut bobs_phone] {
        let lost = client.push_of(|push| match push {
            Body::AccessLost(lost) => Some(lost.code),
            _ => None,
        });
        assert_eq!(lost.await, Code::Banned as u32);
    }
}
