//! Limits for silent, slow and demanding clients, and the ways in which an edge ends.

use std::assert_matches;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::EdgePort;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Goodbye, History, Kind, MarkRead, Ping, Send};
use folkmoot_wire::{Code, Fault, limits};

use super::client::{Client, error, hello, said, text};
use super::world::World;
use crate::{EdgeOptions, UserLimits};

/// Options without a rate limit.
pub(super) fn talkative() -> EdgeOptions {
    EdgeOptions {
        user_limits: UserLimits {
            sends: (1_000_000, 1_000_000),
            ..UserLimits::default()
        },
        ..EdgeOptions::default()
    }
}

#[tokio::test(start_paused = true)]
async fn a_message_after_the_end_of_the_lease_waits_for_the_next_one() {
    use folkmoot_ports::{ClockPort, ReadPort};

    for is_renewed in [true, false] {
        let world = World::new();
        world.edge().set_lease(world.wall_ms() + 9_000);
        let mut ann = Client::connect(&world, "ann").await;
        let group = ann.create("tea", |_| {}).await;
        world.slept_ms.store(10_000, Ordering::Relaxed);
        let message = ann.entry(group, Kind::Message, text("still there?"));
        ann.ask(Request::Send(message)).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
        match is_renewed {
            true => world.edge().set_lease(world.wall_ms() + 9_000),
            false => world.edge().drain().await,
        }
        tokio::time::sleep(Duration::from_secs(1)).await;
        let head = world.head(group).await.unwrap().unwrap();
        assert_eq!(head.seq, 1 + u64::from(is_renewed));
    }
}

#[tokio::test(start_paused = true)]
async fn a_silent_client_is_disconnected() {
    let world = World::new();
    let mut without_stream = Client::silent(&world, false);
    let mut without_hello = Client::silent(&world, true);
    assert_eq!(without_hello.closing().await, Code::HelloTimeout);
    let closed = without_stream
        .end
        .closed
        .wait_for(Option::is_some)
        .await
        .unwrap();
    assert_eq!(closed.clone().unwrap().0, Code::HelloTimeout as u32);
    let mut idle = Client::connect(&world, "ann").await;
    assert_eq!(idle.closing().await, Code::IdleTimeout);
}

#[tokio::test(start_paused = true)]
async fn heartbeats_keep_a_session_open() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    for _ in 0..10 {
        tokio::time::sleep(limits::HEARTBEAT).await;
        assert_matches!(ann.call(Request::Ping(Ping {})).await, Body::Pong(_));
    }
    assert_eq!(world.edge().stats().sessions_sim, 1);
    ann.ask(Request::Goodbye(Goodbye {})).await;
    assert!(ann.frame().await.is_none());
    let closed = ann.end.closed.wait_for(Option::is_some).await.unwrap();
    assert_eq!(closed.clone().unwrap().0, 0);
}

#[tokio::test(start_paused = true)]
async fn a_client_that_reads_nothing_needs_little_memory_and_is_disconnected() {
    let world = World::with(talkative());
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    bob.activate(group, 0, Bytes::new()).await;
    // Bob stops reading. Twelve megabytes follow in messages of 60 KB.
    let large = "x".repeat(60_000);
    for _ in 0..200 {
        ann.say(group, &large).await;
        let queued = world.edge().stats().queue_bytes;
        assert!(
            queued <= limits::SESSION_QUEUE_BYTES as u64,
            "{queued} bytes wait"
        );
    }
    assert!(world.edge().stats().gaps > 0);
    let closed = bob.end.closed.wait_for(Option::is_some).await.unwrap();
    assert_eq!(closed.clone().unwrap().0, Code::SlowConsumer as u32);
    drop(closed);
    assert_eq!(world.edge().stats().slow_consumers, 1);
    // This does not affect ann.
    assert!(ann.say(group, "still here").await > 200);
}

#[tokio::test(start_paused = true)]
async fn a_slow_client_gets_a_gap_and_fetches_the_missing_entries() {
    let world = World::with(talkative());
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let mut known = bob.activate(group, 0, Bytes::new()).await.live_from;
    let large = "x".repeat(50_000);
    let mut last = 0;
    for i in 0..120 {
        last = ann.say(group, &format!("{i} {large}")).await;
    }
    let mut lines = Vec::new();
    let mut gaps = 0;
    while known < last {
        match bob.push().await {
            Body::Deliver(deliver) => {
                let covers = deliver.covers.unwrap();
                assert_eq!(covers.from, known + 1, "entries are missing without a gap");
                known = covers.to;
                lines.extend(deliver.entries.iter().map(said));
            }
            Body::Gap(gap) => {
                gaps += 1;
                let head = gap.head.unwrap().seq;
                while known < head {
                    let ask = History {
                        group: group.to_bytes(),
                        after: known,
                        before: head + 1,
                        ..History::default()
                    };
                    let Body::Log(slice) = bob.call(Request::History(ask)).await else {
                        panic!("no log")
                    };
                    known = slice.covers.unwrap().to;
                    lines.extend(slice.entries.iter().map(said));
                }
            }
            _ => {}
        }
    }
    assert!(gaps > 0);
    let numbers: Vec<_> = lines
        .iter()
        .map(|line| line.split(' ').next().unwrap())
        .collect();
    let expected: Vec<_> = (0..120).map(|i| i.to_string()).collect();
    assert_eq!(numbers, expected);
}

#[tokio::test(start_paused = true)]
async fn a_client_that_sends_too_fast_has_to_wait() {
    let world = World::with(EdgeOptions {
        user_limits: UserLimits {
            sends: (10, 16),
            ..UserLimits::default()
        },
        ..EdgeOptions::default()
    });
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    // Creating a group costs as much as several messages.
    tokio::time::advance(Duration::from_secs(2)).await;
    let mut ids = Vec::new();
    for i in 0..30 {
        let send = ann.entry(group, Kind::Message, text(&i.to_string()));
        ids.push(ann.ask(Request::Send(send)).await);
    }
    let (mut sent, mut refused) = (0, Vec::new());
    for id in ids {
        match ann.answer(id).await {
            Body::Sent(_) if refused.is_empty() => sent += 1,
            body => refused.push(error(body)),
        }
    }
    assert_eq!((sent, refused.len()), (16, 14));
    for (code, error) in &refused {
        assert_eq!(*code, Code::TooManyRequests);
        assert!(error.temporary && error.retry_after_ms > 0);
    }
    tokio::time::sleep(Duration::from_millis(refused[0].1.retry_after_ms)).await;
    assert_eq!(ann.say(group, "slower").await, 2 + 16);
}

#[tokio::test(start_paused = true)]
async fn the_number_of_open_requests_is_limited() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    *world.latency.lock() = Duration::from_secs(1);
    let mut ids = Vec::new();
    for i in 0..limits::SESSION_REQUESTS + 5 {
        let send = ann.entry(group, Kind::Message, text(&i.to_string()));
        ids.push(ann.ask(Request::Send(send)).await);
    }
    let mut codes = Vec::new();
    for id in ids {
        match ann.answer(id).await {
            Body::Sent(_) => codes.push(None),
            body => codes.push(Some(error(body).0)),
        }
    }
    let (taken, refused) = codes.split_at(limits::SESSION_REQUESTS);
    assert!(taken.iter().all(Option::is_none));
    assert!(
        refused
            .iter()
            .all(|code| *code == Some(Code::TooManyRequests))
    );
}

fn seq_of(body: Body) -> u64 {
    match body {
        Body::Sent(sent) => sent.seq,
        other => panic!("not sent: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn after_a_temporary_failure_no_later_message_overtakes_the_retry() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    *world.latency.lock() = Duration::from_millis(50);
    *world.fail.lock() = Some(Fault::from(Code::Busy).retry_after(200));
    let sends: Vec<Send> = (0..5)
        .map(|i| ann.entry(group, Kind::Message, text(&i.to_string())))
        .collect();
    let mut ids = Vec::new();
    for send in &sends {
        ids.push(ann.ask(Request::Send(send.clone())).await);
        // The first message is proposed alone, and the others wait behind it.
        tokio::task::yield_now().await;
    }
    for id in ids {
        let (code, detail) = error(ann.answer(id).await);
        assert_eq!(code, Code::Busy);
        assert_eq!(detail.retry_after_ms, 200);
    }
    // The client had sent this one before it learned of the failure. It is refused too, even
    // if the network has delayed it.
    let early = ann.entry(group, Kind::Message, text("early"));
    for wait in [0, 200, 2_000] {
        tokio::time::sleep(Duration::from_millis(wait)).await;
        let (code, _) = error(ann.call(Request::Send(early.clone())).await);
        assert_eq!(code, Code::Busy);
    }
    for (send, seq) in sends.into_iter().chain([early]).zip(2..) {
        assert_eq!(seq_of(ann.call(Request::Send(send)).await), seq);
    }
}

#[tokio::test(start_paused = true)]
async fn a_client_that_does_not_retry_can_send_again_later() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    *world.fail.lock() = Some(Code::Unavailable.into());
    let given_up = ann.entry(group, Kind::Message, text("given up"));
    error(ann.call(Request::Send(given_up)).await);
    tokio::time::sleep(Duration::from_secs(4)).await;
    let next = ann.entry(group, Kind::Message, text("next"));
    let (code, _) = error(ann.call(Request::Send(next.clone())).await);
    assert_eq!(code, Code::Unavailable);
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_eq!(seq_of(ann.call(Request::Send(next)).await), 2);
}

#[tokio::test(start_paused = true)]
async fn the_number_of_sessions_is_limited() {
    let world = World::with(EdgeOptions {
        sessions: 1,
        ..EdgeOptions::default()
    });
    let _ann = Client::connect(&world, "ann").await;
    let mut retries = Vec::new();
    for _ in 0..8 {
        let mut bob = Client::silent(&world, true);
        let Body::Closing(closing) = bob.push().await else {
            panic!("expected a reason")
        };
        assert_eq!(closing.code, Code::Busy as u32);
        retries.push(closing.retry_after_ms);
        let closed = bob.end.closed.wait_for(Option::is_some).await.unwrap();
        assert_eq!(closed.clone().unwrap().0, Code::Busy as u32);
    }
    let spread = 1..=limits::GREETING_WAIT.as_millis() as u64;
    assert!(
        retries.iter().all(|after| spread.contains(after)),
        "{retries:?}"
    );
    retries.dedup();
    assert!(retries.len() > 1, "the clients return at different times");
    assert_eq!(world.edge().stats().refused_sessions, 8);
}

#[tokio::test(start_paused = true)]
async fn the_number_of_sessions_for_each_user_is_limited() {
    let world = World::with(EdgeOptions {
        user_limits: UserLimits {
            sessions: 2,
            ..UserLimits::default()
        },
        ..EdgeOptions::default()
    });
    let one = Client::connect(&world, "ann").await;
    let _other = Client::connect(&world, "ann").await;
    let refused = Client::try_hello(&world, hello("ann")).await.err();
    let refused = refused.expect("a third session");
    assert_eq!(refused.code, Code::Busy as u32);
    assert!(refused.message.contains("2 sessions"), "{refused:?}");
    Client::connect(&world, "bob").await;
    drop(one);
    tokio::time::sleep(Duration::from_secs(10)).await;
    Client::connect(&world, "ann").await;
}

#[tokio::test(start_paused = true)]
async fn a_drain_answers_open_requests_and_sends_clients_away() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    *world.latency.lock() = Duration::from_millis(500);
    let send = ann.entry(group, Kind::Message, text("last"));
    let id = ann.ask(Request::Send(send)).await;
    tokio::time::sleep(Duration::from_millis(1)).await;
    let edge = std::sync::Arc::clone(world.edge());
    let draining = tokio::spawn(async move { edge.drain().await });
    assert_matches!(ann.answer(id).await, Body::Sent(_));
    assert_eq!(ann.closing().await, Code::Draining);
    draining.await.unwrap();
    let mut late = Client::silent(&world, true);
    let closed = late.end.closed.wait_for(Option::is_some).await.unwrap();
    assert_eq!(closed.clone().unwrap().0, Code::Draining as u32);
}

#[tokio::test(start_paused = true)]
async fn clients_are_sent_away_until_the_clock_is_right() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    world.edge().send_away(true);
    assert_eq!(ann.closing().await, Code::ClockDrift);
    let mut bob = Client::silent(&world, true);
    let closed = bob.end.closed.wait_for(Option::is_some).await.unwrap();
    assert_eq!(closed.clone().unwrap().0, Code::ClockDrift as u32);
    world.edge().send_away(false);
    let mut ann = Client::connect(&world, "ann").await;
    ann.create("tea", |_| {}).await;
}

#[tokio::test(start_paused = true)]
async fn without_a_stamp_no_message_is_accepted() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("g", |_| {}).await;
    world.no_stamp.store(true, Ordering::SeqCst);
    let send = ann.entry(group, Kind::Message, text("a"));
    for request in [Request::Send(send), Request::Ping(Ping {})] {
        assert_eq!(error(ann.call(request).await).0, Code::StorageFailed);
    }
    let head = ann.activate(group, 0, Bytes::new()).await.head;
    assert_eq!(
        head.unwrap().seq,
        1,
        "only the entry that created the group"
    );
}

#[tokio::test(start_paused = true)]
async fn a_cursor_without_room_is_refused_temporarily() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |create| create.open = true).await;
    let mut bob = Client::connect(&world, "bob").await;
    bob.join(group, "bob").await;
    let seq = ann.say(group, "read this").await;
    let group = group.to_bytes();
    let mark = Request::MarkRead(MarkRead {
        group,
        seq,
        mentions_to: None,
    });
    *world.fail.lock() = Some(Code::Busy.into());
    let (code, detail) = error(bob.call(mark.clone()).await);
    assert_eq!(code, Code::Busy);
    assert!(detail.retry_after_ms > 0, "the client has to send it again");
    assert_matches!(bob.call(mark).await, Body::Ok(_));
}

#[tokio::test(start_paused = true)]
async fn sessions_leave_in_turn_and_work_until_then() {
    let (world, mut clients) = (World::new(), Vec::new());
    for number in 0..200 {
        clients.push(Client::connect(&world, &format!("user{number}")).await);
    }
    let edge = std::sync::Arc::clone(world.edge());
    tokio::spawn(async move { edge.leave(Duration::from_secs(20)).await });
    let is_open = |client: &Client| client.end.closed.borrow().is_none();
    // The random numbers of this world are not evenly spread.
    for _ in 0..2 {
        let before = clients.len();
        tokio::time::sleep(Duration::from_secs(5)).await;
        clients.retain(is_open);
        assert!(
            (1..=90).contains(&(before - clients.len())),
            "{before} to {}",
            clients.len()
        );
    }
    clients[0].create("tea", |_| {}).await;
    let mut late = Client::silent(&world, true);
    let closed = late
        .end
        .closed
        .wait_for(Option::is_some)
        .await
        .unwrap()
        .clone();
    assert_eq!(closed.unwrap().0, Code::Draining as u32);
    for mut client in clients {
        assert_eq!(client.closing().await, Code::Draining);
    }
}
