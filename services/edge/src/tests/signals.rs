//! Signals, pieces and the number of viewers, at an edge that is its own hub.

use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_ports::EdgePort;
use folkmoot_ports::moderation::ModerationService;
use folkmoot_wire::limits::live::{
    SIGNAL_BACKLOG, SIGNAL_COUNT_MAX, SIGNAL_INTERVAL, SIGNAL_NAME_MAX, SIGNAL_VALUE_MAX,
    SIGNALS_PER_SECOND, TINY_GROUP,
};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::send_signal::Signal;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::signal_request::What;
use folkmoot_wire::proto::{
    Append, ClientFrame, GroupViewers, Kind, OpenDirect, Outcome, RuleReport, SendSignal,
    SignalRequest, Signals, StreamPiece, UpdateContact, ViewerReport,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, UserId, version};
use futures_util::future::join_all;
use prost::Message;
use tokio::time::{Instant, sleep, timeout_at};

use super::client::{Client, error, hello};
use super::encrypted::with_group;
use super::receipts::raise_apply_version;
use super::settings::set;
use super::watching::watchable;
use super::world::World;
use crate::EdgeOptions;
use crate::signals::{publish_piece, text_so_far};

const HEART: Signal = Signal::Count(1);

async fn connect(world: &Arc<World>, name: &str) -> Client {
    let mut hello = hello(name);
    hello.features = vec![version::SIGNALS.into()];
    Client::hello(world, hello).await.0
}

async fn enter(world: &Arc<World>, group: GroupId, name: &str) -> Client {
    let mut client = connect(world, name).await;
    client.join(group, name).await;
    client.activate(group, 0, Bytes::new()).await;
    client
}

/// Ann owns the group. She and Bob have it active.
async fn room(world: &Arc<World>) -> (GroupId, Client, Client) {
    let mut ann = connect(world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    ann.activate(group, 0, Bytes::new()).await;
    (group, ann, enter(world, group, "bob").await)
}

/// Creates a group that admits watchers, and therefore shows its viewers. Ann owns it, and she and
/// Bob have it active.
async fn live_room(world: &Arc<World>) -> (GroupId, Client, Client) {
    let (group, mut ann, bob) = room(world).await;
    raise_apply_version(world, &ann).await;
    let sent = set(&mut ann, group, watchable(true)).await;
    assert_matches!(sent, Body::Sent(_));
    (group, ann, bob)
}

async fn send(client: &mut Client, group: GroupId, name: &str, signal: Signal) -> Result<(), Code> {
    let request = SendSignal {
        group: group.to_bytes(),
        name: name.into(),
        signal: Some(signal),
    };
    match client.call(Request::SendSignal(request)).await {
        Body::Ok(_) => Ok(()),
        other => Err(error(other).0),
    }
}

async fn tap(client: &mut Client, group: GroupId) -> Result<(), Code> {
    send(client, group, "heart", HEART).await
}

async fn tap_as_application(world: &World, group: GroupId) {
    let sent = world.edge().send_signal(group, None, "heart".into(), HEART);
    sent.await.unwrap();
}

/// The frames with signals that have arrived, or arrive within so many seconds.
async fn frames(client: &mut Client, seconds: u64) -> Vec<Signals> {
    let (mut frames, end) = (Vec::new(), Instant::now() + Duration::from_secs(seconds));
    while let Ok(push) = timeout_at(end, client.push()).await {
        if let Body::Signals(signals) = push {
            frames.push(signals);
        }
    }
    frames
}

fn hearts(frames: &[Signals]) -> u64 {
    let counts = frames.iter().flat_map(|frame| &frame.counts);
    counts.map(|one| one.count).sum()
}

fn viewers(frames: &[Signals]) -> Vec<u64> {
    frames.iter().filter_map(|frame| frame.viewers).collect()
}

fn texts(frames: &[Signals]) -> Vec<&str> {
    let pieces = frames.iter().flat_map(|frame| &frame.pieces);
    pieces.map(|piece| piece.text.as_str()).collect()
}

#[tokio::test(start_paused = true)]
async fn a_crowd_gets_every_tap_in_four_frames_a_second_without_a_commit() {
    const CROWD: u64 = 30;
    const SECONDS: u64 = 5;
    let world = World::new();
    let mut owner = connect(&world, "ann").await;
    let group = owner.create("tea", |_| {}).await;
    let mut crowd = Vec::new();
    for number in 0..CROWD {
        let name = format!("fan{number}");
        let mut fan = connect(&world, &name).await;
        fan.join(group, &name).await;
        crowd.push((number, fan));
    }
    // The edge tries to store the `sub` of each new user for some time.
    sleep(Duration::from_secs(17)).await;
    for (_, fan) in &mut crowd {
        fan.activate(group, 0, Bytes::new()).await;
    }
    let proposals = world.calls.lock().len();
    let fans = crowd.iter_mut().map(|(number, fan)| async move {
        sleep(Duration::from_millis(*number * 1_000 / CROWD)).await;
        let mut got = Vec::new();
        for _ in 0..SECONDS {
            tap(fan, group).await.unwrap();
            got.extend(frames(fan, 1).await);
        }
        got.extend(frames(fan, 2).await);
        got
    });
    for got in join_all(fans).await {
        assert_eq!(hearts(&got), CROWD * SECONDS);
        assert!(got.len() as u64 <= 4 * (SECONDS + 1), "{}", got.len());
        assert_eq!(viewers(&got).last(), Some(&CROWD));
    }
    assert_eq!(world.calls.lock().len(), proposals);
    assert_eq!(world.edge().stats().signals, CROWD * SECONDS);
}

#[tokio::test(start_paused = true)]
async fn a_signal_with_id_0_gets_no_answer_and_keeps_the_limits() {
    let world = World::new();
    let (group, mut ann, mut bob) = room(&world).await;
    frames(&mut ann, 3).await;
    // The edge refuses the first one, and the end of the flood.
    for name in std::iter::once("").chain(["heart"; 100]) {
        let request = Some(Request::SendSignal(SendSignal {
            group: group.to_bytes(),
            name: name.into(),
            signal: Some(HEART),
        }));
        let frame = ClientFrame { id: 0, request };
        ann.raw(frame.encode_to_vec().into()).await;
    }
    let (mut got, end) = (Vec::new(), Instant::now() + Duration::from_secs(3));
    while let Ok(frame) = timeout_at(end, ann.frame()).await {
        match frame.expect("the session goes on").body {
            Some(Body::Signals(signals)) => got.push(signals),
            other => panic!("{other:?} has no signals"),
        }
    }
    let taken = hearts(&got);
    assert!((1..100).contains(&taken), "{taken}");
    assert_eq!(hearts(&frames(&mut bob, 1).await), taken);
    assert_eq!(world.edge().stats().too_many_requests, 100 - taken);
}

#[tokio::test(start_paused = true)]
async fn viewers_learn_their_number_and_its_changes_and_a_released_client_only_counts() {
    let world = World::new();
    let (group, mut ann, mut bob) = live_room(&world).await;
    assert_eq!(viewers(&frames(&mut bob, 1).await).last(), Some(&2));
    let mut released = Client::connect(&world, "cid").await;
    released.join(group, "cid").await;
    released.activate(group, 0, Bytes::new()).await;
    tap(&mut ann, group).await.unwrap();
    assert!(frames(&mut released, 3).await.is_empty());
    assert_eq!(viewers(&frames(&mut bob, 1).await), [3]);
    assert!(frames(&mut bob, 5).await.is_empty(), "nothing has changed");
    drop((ann, released));
    assert_eq!(viewers(&frames(&mut bob, 3).await), [1]);
    assert_eq!(world.edge().viewers(group).await, Ok(1));
}

#[tokio::test(start_paused = true)]
async fn a_tiny_group_shows_no_viewers_until_it_grows() {
    let world = World::new();
    let (group, mut ann, _bob) = room(&world).await;
    for members in 3..=TINY_GROUP + 1 {
        assert!(viewers(&frames(&mut ann, 3).await).is_empty());
        let name = format!("fan{members}");
        connect(&world, &name).await.join(group, &name).await;
    }
    assert_eq!(viewers(&frames(&mut ann, 3).await), [2]);
}

#[tokio::test(start_paused = true)]
async fn a_member_who_was_only_added_is_no_viewer_until_they_write() {
    let world = World::new();
    let (group, mut ann, _bob) = live_room(&world).await;
    let mut cid = connect(&world, "cid").await;
    let mut add = ann.entry(group, Kind::Join, Bytes::new());
    add.subject = cid.user();
    let added = ann.call(Request::Send(add)).await;
    assert_matches!(added, Body::Sent(_));
    assert_eq!(viewers(&frames(&mut ann, 3).await).last(), Some(&2));
    cid.activate(group, 0, Bytes::new()).await;
    assert!(frames(&mut ann, 5).await.is_empty());
    assert_eq!(viewers(&frames(&mut cid, 1).await), [2]);
    cid.say(group, "hello").await;
    assert_eq!(viewers(&frames(&mut ann, 5).await), [3]);
}

#[tokio::test(start_paused = true)]
async fn small_changes_of_a_large_audience_cost_no_frames_until_they_add_up() {
    let world = World::new();
    let (group, _ann, mut bob) = live_room(&world).await;
    frames(&mut bob, 1).await;
    for (sum, told) in [
        (10_000_u64, Some(10_000_u64)),
        (9_900, None),
        (10_100, None),
        (10_101, Some(10_101)),
    ] {
        // Another edge has all viewers but Ann and Bob.
        let report = ViewerReport {
            number: 1,
            follows: 0,
            groups: vec![GroupViewers {
                group: group.to_bytes(),
                viewers: sum - 2,
                hidden: 0,
            }],
        };
        let request = SignalRequest {
            what: Some(What::Report(report)),
        };
        world.edge().signals(NodeId(2), request).unwrap();
        assert_eq!(viewers(&frames(&mut bob, 3).await), Vec::from_iter(told));
        assert_eq!(world.edge().viewers(group).await, Ok(sum));
    }
}

#[tokio::test(start_paused = true)]
async fn neither_an_outsider_nor_a_banned_user_sends_or_gets_a_signal() {
    let world = World::new();
    let (group, mut ann, mut bob) = live_room(&world).await;
    let mut outsider = connect(&world, "cid").await;
    outsider.activate(group, 0, Bytes::new()).await;
    // This one is on its way during the ban.
    tap(&mut ann, group).await.unwrap();
    ann.ban(group, bob.user()).await;
    for client in [&mut bob, &mut outsider] {
        assert_eq!(tap(client, group).await, Err(Code::Invalid));
        assert_eq!(hearts(&frames(client, 1).await), 0);
    }
    let got = frames(&mut ann, 3).await;
    assert_eq!((hearts(&got), viewers(&got).pop()), (1, Some(1)));
}

#[tokio::test(start_paused = true)]
async fn a_suspended_session_gets_nothing_until_its_access_is_checked() {
    let world = World::new();
    let (group, mut ann, mut bob) = live_room(&world).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.ban(group, bob.user()).await;
    assert_eq!(tap(&mut bob, group).await, Err(Code::Banned));
    // The check takes this long.
    *world.latency.lock() = Duration::from_secs(2);
    world.edge().reauthorize(&|of| *of == group);
    tap_as_application(&world, group).await;
    assert_eq!(tap(&mut ann, group).await, Err(Code::Unavailable));
    let mut got = frames(&mut ann, 3).await;
    assert_eq!(hearts(&got), 0);
    tap_as_application(&world, group).await;
    got.extend(frames(&mut ann, 3).await);
    assert_eq!((hearts(&got), viewers(&got).pop()), (1, Some(1)));
    assert_eq!(hearts(&frames(&mut bob, 1).await), 0);
}

#[tokio::test(start_paused = true)]
async fn a_flood_is_refused_and_the_signals_of_others_arrive() {
    let world = World::new();
    let (group, mut ann, mut bob) = room(&world).await;
    let mut taken = 0;
    for _ in 0..10_000 {
        match tap(&mut bob, group).await {
            Ok(()) => taken += 1,
            Err(code) => assert_eq!(code, Code::TooManyRequests),
        }
    }
    assert_eq!(taken, u64::from(SIGNALS_PER_SECOND));
    tap(&mut ann, group).await.unwrap();
    assert_eq!(hearts(&frames(&mut ann, 1).await), taken + 1);
    bob.say(group, "messages have a limit of their own").await;
}

#[tokio::test(start_paused = true)]
async fn a_slow_client_loses_signals_and_no_entry() {
    const TICKS: u64 = 40;
    let world = World::new();
    let (group, mut ann, mut bob) = room(&world).await;
    for _ in 0..TICKS {
        tap_as_application(&world, group).await;
        sleep(SIGNAL_INTERVAL).await;
    }
    let seq = ann.say(group, "still here").await;
    let mut signals = 0;
    loop {
        match bob.push().await {
            Body::Signals(_) => signals += 1,
            Body::Deliver(deliver) if deliver.covers.is_some_and(|it| it.to == seq) => break,
            Body::Gap(_) => panic!("signals took the room of an entry"),
            _ => {}
        }
    }
    // The pipe and the writer hold some too.
    assert!(signals <= 2 * SIGNAL_BACKLOG, "{signals}");
    assert!(world.edge().stats().dropped_signal_frames > TICKS / 2);
}

/// Refuses the word "spam", and would report "scam".
#[derive(Debug)]
struct WordList;

#[async_trait]
impl ModerationService for WordList {
    fn is_on(&self) -> bool {
        true
    }

    fn new_user_ms(&self) -> u64 {
        0
    }

    fn has_dropped_rules_of(&self, _: &RuleReport) -> bool {
        false
    }

    fn admit_anonymous(&self, _: GroupId, text: &str) -> Result<(), Fault> {
        match text {
            "spam" | "scam" => Err(Code::Forbidden.into()),
            _ => Ok(()),
        }
    }

    fn must_review(&self, _: GroupId, _: &[Op]) -> bool {
        false
    }

    async fn propose_many(
        &self,
        _: GroupId,
        _: &str,
        _: Vec<Op>,
        _: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        panic!("no command needs a review")
    }

    async fn admit_scheduled(&self, _: GroupId, _: &str, _: &Append) -> Result<(), Fault> {
        Ok(())
    }

    async fn admit_texts(
        &self,
        _: UserId,
        _: Option<GroupId>,
        texts: &[&str],
    ) -> Result<(), Fault> {
        match texts.contains(&"spam") {
            true => Err(Code::Forbidden.into()),
            false => Ok(()),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn bad_signals_get_clear_errors_and_reach_nobody() {
    let world = World::with(EdgeOptions {
        moderation: Some(Arc::new(WordList)),
        ..EdgeOptions::default()
    });
    let (group, mut ann, mut bob) = room(&world).await;
    let long_name = "n".repeat(SIGNAL_NAME_MAX + 1);
    let value = |text: &str| Signal::Value(text.into());
    for (name, signal, code) in [
        ("", HEART, Code::Invalid),
        ("two\nlines", HEART, Code::Invalid),
        (long_name.as_str(), HEART, Code::TooLarge),
        ("heart", Signal::Count(0), Code::Invalid),
        ("heart", Signal::Count(SIGNAL_COUNT_MAX + 1), Code::TooLarge),
        (
            "mood",
            value(&"v".repeat(SIGNAL_VALUE_MAX + 1)),
            Code::TooLarge,
        ),
        ("mood", value("spam"), Code::Forbidden),
        ("spam", value("calm"), Code::Forbidden),
        ("scam", HEART, Code::Forbidden),
    ] {
        assert_eq!(
            send(&mut bob, group, name, signal).await,
            Err(code),
            "{name}"
        );
    }
    send(&mut bob, group, "mood", value("<b>")).await.unwrap();
    let got = frames(&mut ann, 1).await;
    let values = got.iter().flat_map(|frame| &frame.values);
    let values = values.map(|one| (one.sender.clone(), one.value.as_str()));
    assert_eq!(Vec::from_iter(values), [(bob.user(), "<b>")]);
    assert_eq!(hearts(&got), 0);

    let (_world, mut ann, _, group) = with_group(EdgeOptions::default()).await;
    ann.activate(group, 0, Bytes::new()).await;
    assert_eq!(tap(&mut ann, group).await, Err(Code::Forbidden));
}

#[tokio::test(start_paused = true)]
async fn a_direct_chat_shows_no_viewers_and_a_block_stops_signals() {
    let world = World::new();
    let mut ann = connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let mut bob = connect(&world, "bob").await;
    let open = OpenDirect {
        peer: bob.user(),
        client_msg_id: ann.new_id(),
        ..OpenDirect::default()
    };
    ann.call(Request::OpenDirect(open)).await;
    let group = GroupId::direct(&ann.user.unwrap(), &bob.user.unwrap());
    ann.activate(group, 0, Bytes::new()).await;
    tap(&mut ann, group).await.unwrap();
    let got = frames(&mut ann, 3).await;
    assert_eq!((hearts(&got), viewers(&got).pop()), (1, None));
    let block = UpdateContact {
        user: ann.user(),
        blocked: Some(true),
        ..UpdateContact::default()
    };
    bob.call(Request::UpdateContact(block)).await;
    assert_eq!(tap(&mut ann, group).await, Err(Code::Muted));
}

#[tokio::test(start_paused = true)]
async fn a_piece_reaches_only_those_who_got_its_message() {
    let world = World::new();
    let mut ann = connect(&world, "ann").await;
    let group = ann.create("tea", |new| new.history_from_join = true).await;
    ann.activate(group, 0, Bytes::new()).await;
    let early = ann.say(group, "…").await;
    let mut bob = enter(&world, group, "bob").await;
    let late = ann.say(group, "…").await;
    let core = &world.edge().core;
    for (seq, offset, text) in [
        (early, 0, "before "),
        (late, 0, "for both"),
        (early, 7, "Bob"),
        (late + 1, 0, "ahead of its message"),
    ] {
        let piece = StreamPiece {
            seq,
            offset,
            text: text.into(),
            ..StreamPiece::default()
        };
        publish_piece(core, group, piece);
    }
    assert_eq!(
        texts(&frames(&mut ann, 1).await),
        ["before Bob", "for both"]
    );
    assert_eq!(texts(&frames(&mut bob, 1).await), ["for both"]);
    let whole = text_so_far(core, group, early).await.unwrap();
    assert_eq!((whole.offset, whole.text.as_str()), (0, "before Bob"));
    assert_eq!(text_so_far(core, group, late + 2).await, None);
}
