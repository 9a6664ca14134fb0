//! Which entries a session receives: around its activation, after a ban, and in batches.

use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_storage::{Batch, Table, keys, log, value};
use folkmoot_wire::Code;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{History, JoinBody, Kind};
use prost::Message;

use super::client::{Client, error, said, text};
use super::world::World;
use crate::EdgeOptions;

#[tokio::test(start_paused = true)]
async fn an_entry_published_after_the_activation_arrives_once() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    // Three entries are in the store when bob activates the group. They are published after
    // that, together with three later entries.
    world.hold_pushes.store(true, Ordering::SeqCst);
    for i in 0..3 {
        ann.say(group, &format!("before {i}")).await;
    }
    let live_from = bob.activate(group, 0, Bytes::new()).await.live_from;
    assert_eq!(live_from, 5);
    for i in 0..3 {
        ann.say(group, &format!("after {i}")).await;
    }
    world.release_pushes();
    let entries = bob.delivered(6, 8).await;
    let lines: Vec<_> = entries.iter().map(said).collect();
    assert_eq!(lines, ["after 0", "after 1", "after 2"]);
}

#[tokio::test(start_paused = true)]
async fn an_entry_published_during_the_activation_arrives_once() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    // The head that bob's activation reads is 100 ms old when it arrives.
    *world.latency.lock() = Duration::from_millis(100);
    let id = bob.ask_to_activate(group, 0, Bytes::new()).await;
    tokio::time::sleep(Duration::from_millis(50)).await;
    *world.latency.lock() = Duration::ZERO;
    for i in 0..3 {
        ann.say(group, &format!("during {i}")).await;
    }
    let activated = bob.activated(id).await;
    assert_eq!(
        activated.head.unwrap().seq,
        2,
        "this test needs an old head"
    );
    // The first entry was sent at once, and skipped for bob. The others may still be in the
    // window and arrive as pushes.
    assert!((3..=5).contains(&activated.live_from));
    ann.say(group, "after").await;
    bob.delivered(activated.live_from + 1, 6).await;
}

#[tokio::test(start_paused = true)]
async fn a_missed_entry_causes_a_gap() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    ann.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.say(group, "lost").await;
    world.held_pushes.lock().clear();
    world.release_pushes();
    ann.say(group, "seen").await;
    assert_eq!(ann.gap().await.seq, 3);
    ann.say(group, "and on").await;
    assert_eq!(ann.delivered(4, 4).await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_head_without_its_entries_causes_a_gap() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    ann.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.say(group, "lost").await;
    for push in world.held_pushes.lock().iter_mut() {
        (push.covers, push.entries) = (None, vec![]);
        push.rows.clear();
    }
    world.release_pushes();
    assert_eq!(ann.gap().await.seq, 2);
}

#[tokio::test(start_paused = true)]
async fn a_member_sees_no_entry_before_visible_from() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |c| c.history_from_join = true).await;
    for i in 0..5 {
        ann.say(group, &format!("secret {i}")).await;
    }
    let joined = bob.join(group, "bob").await;
    assert_eq!(joined, 7);
    let activated = bob.activate(group, 0, Bytes::new()).await;
    assert_eq!(activated.visible_from, joined);
    let asks = [
        (0, 0, false),
        (2, 0, false),
        (0, 8, false),
        (0, 0, true),
        (0, 5, false),
        (0, 7, true),
    ];
    let mut chain_before = Bytes::new();
    for (after, before, backward) in asks {
        let ask = History {
            group: group.to_bytes(),
            after,
            before,
            backward,
            limit: 100,
        };
        let Body::Log(slice) = bob.call(Request::History(ask)).await else {
            panic!("no log")
        };
        for entry in &slice.entries {
            assert!(entry.decode_header().unwrap().seq >= joined);
        }
        if slice.covers.is_some_and(|covers| covers.from == joined) {
            chain_before = slice.chain_before;
        }
    }
    // A client that has seen nothing yet.
    let again = bob.activate(group, joined - 1, chain_before).await;
    assert!(again.resumed);
    // Bob cannot have seen this resume point.
    let again = bob.activate(group, 3, Bytes::from(vec![0; 32])).await;
    assert!(!again.resumed);
}

#[tokio::test(start_paused = true)]
async fn a_member_who_rejoins_does_not_see_the_entries_between() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |c| c.history_from_join = true).await;
    bob.join(group, "bob").await;
    bob.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    let leave = bob.entry(group, Kind::Leave, Bytes::new());
    bob.send(leave).await;
    ann.say(group, "behind his back").await;
    let body = JoinBody {
        nick: "bob".into(),
        ..JoinBody::default()
    };
    let join = bob.entry(group, Kind::Join, body.encode_to_vec().into());
    bob.send(join).await;
    world.release_pushes();
    let lost = bob
        .push_of(|push| match push {
            Body::AccessLost(lost) => Some(lost),
            Body::Deliver(deliver) => {
                assert_eq!(deliver.covers.unwrap().to, 3, "no entry after bob has left");
                None
            }
            _ => None,
        })
        .await;
    assert_eq!(lost.code, Code::NotFound as u32);
    // Bob can activate the group again.
    let activated = bob.activate(group, 0, Bytes::new()).await;
    assert_eq!(activated.visible_from, 5);
}

#[tokio::test(start_paused = true)]
async fn a_ban_ends_the_delivery_within_a_push() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    bob.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.say(group, "bob receives this").await;
    ann.ban(group, bob.user()).await;
    ann.say(group, "bob does not receive this").await;
    world.release_pushes();
    let deliver = bob.delivery().await;
    assert_eq!(deliver.covers.unwrap().to, 4);
    assert_eq!(deliver.entries.len(), 2);
    assert_matches!(bob.push().await, Body::AccessLost(_));
}

#[tokio::test(start_paused = true)]
async fn a_ban_is_the_last_entry_that_the_user_receives() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let mut cat = Client::connect(&world, "cat").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    cat.join(group, "cat").await;
    bob.activate(group, 0, Bytes::new()).await;
    cat.activate(group, 0, Bytes::new()).await;
    ann.say(group, "bob receives this").await;
    let banned_at = ann.ban(group, bob.user()).await;
    ann.say(group, "bob does not receive this").await;
    // Cat receives all entries.
    assert_eq!(cat.delivered(4, banned_at + 1).await.len(), 3);
    let mut received = 0;
    let code = loop {
        match bob.push().await {
            Body::Deliver(deliver) => received = deliver.covers.unwrap().to,
            Body::AccessLost(lost) => break lost.code,
            _ => {}
        }
    };
    assert_eq!(received, banned_at);
    assert_eq!(code, Code::Banned as u32);
    tokio::time::sleep(Duration::from_secs(3)).await;
    bob.pushes.clear();
    let say = bob.entry(group, Kind::Message, text("let me in"));
    let (code, _) = error(bob.call(Request::Send(say)).await);
    assert_eq!(code, Code::Banned);
    let ask = History {
        group: group.to_bytes(),
        ..History::default()
    };
    let (code, _) = error(bob.call(Request::History(ask)).await);
    assert_eq!(code, Code::Banned);
    let of_group = |push: &Body| matches!(push, Body::Deliver(_) | Body::RowsChanged(_));
    assert!(
        !bob.pushes.iter().any(of_group),
        "after the ban: {:?}",
        bob.pushes
    );
}

/// The numbers of entries in the first five frames, after nine messages at once.
async fn frame_sizes(options: EdgeOptions) -> Vec<usize> {
    let world = World::with(options);
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    bob.activate(group, 0, Bytes::new()).await;
    tokio::time::sleep(Duration::from_millis(300)).await;
    for i in 0..9 {
        ann.say(group, &i.to_string()).await;
    }
    let mut sizes = Vec::new();
    for _ in 0..5 {
        sizes.push(bob.delivery().await.entries.len());
    }
    sizes
}

#[tokio::test(start_paused = true)]
async fn only_many_sessions_get_entries_in_batches() {
    let mut options = EdgeOptions::default();
    assert_eq!(frame_sizes(options.clone()).await, [1; 5]);
    // Now one session counts as many.
    options.window.per_session = options.window.time;
    assert_eq!(frame_sizes(options).await, [1, 1, 1, 1, 5]);
}

#[tokio::test(start_paused = true)]
async fn the_node_follows_a_group_while_a_session_has_it_active() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let follows = || world.wanted.lock().get(&group).copied().unwrap_or_default();
    let (mut one, mut two) = (
        Client::connect(&world, "ann").await,
        Client::connect(&world, "ann").await,
    );
    one.activate(group, 0, Bytes::new()).await;
    two.activate(group, 0, Bytes::new()).await;
    assert_eq!(follows(), 1);
    drop(one);
    tokio::time::sleep(Duration::from_secs(10)).await;
    assert_eq!(follows(), 1);
    drop(two);
    tokio::time::sleep(Duration::from_secs(10)).await;
    assert_eq!(follows(), 0);
    assert_eq!(world.edge().stats().active_groups, 0);
}

#[tokio::test(start_paused = true)]
async fn a_client_resumes_in_an_archive_that_does_not_answer() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    for text in ["one", "two"] {
        ann.say(group, text).await;
    }
    let entry = |seq| log::read_entry(&*world.store, &group, seq).unwrap();
    let chain = |seq| entry(seq).unwrap().chain;
    let mut head = log::read_head(&*world.store, &group).unwrap().unwrap();
    let last = head.archived.get_or_insert_default();
    (last.seq, last.chain) = (2, chain(2));
    let (mut batch, key) = (Batch::new(), keys::heads::key(&group));
    batch.put(Table::Heads, key, value::encode_value(&head));
    world.store.write(batch).unwrap();
    for (seq, chain_of) in [(1, 1), (2, 2), (2, 1)] {
        let answer = ann.activate(group, seq, chain(chain_of)).await;
        assert_eq!((answer.error, answer.resumed), (None, seq == chain_of));
    }
}

#[tokio::test(start_paused = true)]
async fn an_answer_and_its_echo_share_a_write() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    ann.activate(group, 0, Bytes::new()).await;
    tokio::time::sleep(Duration::from_millis(2_500)).await;
    while ann.end.rx.try_recv().is_ok() {}
    let before = ann.end.writes.load(Ordering::SeqCst);

    let commit = Duration::from_millis(10);
    *world.latency.lock() = commit;
    world.hold_pushes.store(true, Ordering::SeqCst);
    let publisher = Arc::clone(&world);
    // As on a node, the entry passes through other tasks than the answer.
    tokio::spawn(async move {
        tokio::time::sleep(commit).await;
        for _ in 0..3 {
            tokio::spawn(async {}).await.unwrap();
        }
        publisher.release_pushes();
    });
    let seq = ann.say(group, "hello").await;
    ann.delivered(seq, seq).await;
    assert_eq!(ann.end.writes.load(Ordering::SeqCst) - before, 1);
}
