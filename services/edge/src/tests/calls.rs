//! Calls: who is rung, who keeps a seat, and when a call ends. The forwarder only keeps a list.

use std::assert_matches;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_ports::calls::{CallId, Forwarder, Joining, Roster, SeatRights};
use folkmoot_ports::{ClockPort, ReadPort, WritePort};
use folkmoot_wire::limits::calls::{
    FIRST_PAUSE_MS, MESSAGE_BYTES, MOVE_PAUSE_MS, ONLY_LISTENERS, RING_MS, SEAT_KEPT,
    STARTS_PER_MINUTE, TEST_TIME, UNCONFIRMED,
};
use folkmoot_wire::proto::change_call::Change;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AnswerRing, CallInfo, CallPerson, CallSeat, CallTraffic, CallValue, GetCall, JoinCall, Kind,
    LeaveCall, MoveCall, MuteBody, OpenDirect, SeatEnd, SetAccess, StartCall, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, UserId};
use parking_lot::Mutex;
use prost::Message;
use tokio::time::sleep;

use super::client::{Client, error, hello};
use super::encrypted::with_group;
use super::fixtures::{SECRET, token_from_admin_api, with_creator_as};
use super::receipts::raise_apply_version;
use super::responses::responses;
use super::world::World;
use crate::{EdgeOptions, Grant, SigningKey, issue};

/// Longer than two rounds of checks.
const CHECKED: Duration = Duration::from_secs(5);

type Seats = BTreeMap<u64, (UserId, SeatRights)>;

#[derive(Debug, Default)]
struct Lists {
    calls: Mutex<BTreeMap<CallId, Seats>>,
    last_seat: AtomicU64,
    last_end: Mutex<Option<SeatEnd>>,
    removed: Mutex<Vec<UserId>>,
    linked: Mutex<Vec<NodeId>>,
}

#[async_trait]
impl Forwarder for Lists {
    async fn join(&self, call: CallId, joining: Joining) -> Result<CallSeat, Fault> {
        let mut calls = self.calls.lock();
        let seats = calls.entry(call).or_default();
        let seat = match joining.seat {
            0 => self.last_seat.fetch_add(1, Ordering::Relaxed) + 1,
            seat if seats.get(&seat).is_some_and(|held| held.0 == joining.user) => seat,
            _ => return Err(Code::NotFound.into()),
        };
        seats.insert(seat, (joining.user, joining.rights));
        Ok(CallSeat {
            seat,
            ..CallSeat::default()
        })
    }

    fn leave(&self, call: CallId, user: UserId, seat: u64) {
        if let Some(seats) = self.calls.lock().get_mut(&call) {
            seats.retain(|number, held| (*number, held.0) != (seat, user));
        }
    }

    fn set_rights(&self, call: CallId, seat: u64, rights: SeatRights) {
        let mut calls = self.calls.lock();
        if let Some(held) = calls.get_mut(&call).and_then(|seats| seats.get_mut(&seat)) {
            held.1 = rights;
        }
    }

    fn remove(&self, call: CallId, seat: u64) {
        if let Some(seats) = self.calls.lock().get_mut(&call) {
            seats.remove(&seat);
        }
    }

    fn end(&self, call: CallId, why: SeatEnd) {
        self.calls.lock().remove(&call);
        *self.last_end.lock() = Some(why);
    }

    async fn roster(&self, call: CallId) -> Option<Roster> {
        let calls = self.calls.lock();
        let people = calls.get(&call)?.iter().map(|(seat, held)| CallPerson {
            seat: *seat,
            user: held.0.to_bytes(),
            ..CallPerson::default()
        });
        Some(Roster {
            people: people.collect(),
            has_talker: calls[&call].values().any(|held| held.1.may_send),
            removed: self.removed.lock().clone(),
            ..Roster::default()
        })
    }

    fn link(&self, _: CallId, node: NodeId) {
        self.linked.lock().push(node);
    }

    fn receive_traffic(&self, _: CallId, _: CallTraffic) {}

    async fn next_traffic(&self) -> Option<(CallId, NodeId, CallTraffic)> {
        None
    }
}

impl Lists {
    /// Whether each seat may send.
    fn senders(&self) -> Vec<(u64, bool)> {
        let calls = self.calls.lock();
        let seats = calls.values().flatten();
        seats.map(|(seat, held)| (*seat, held.1.may_send)).collect()
    }
}

async fn two_people() -> (Arc<World>, Arc<Lists>, Client, Client) {
    let lists = Arc::new(Lists::default());
    let world = World::with(EdgeOptions {
        forwarder: Some(Arc::<Lists>::clone(&lists)),
        idle: Duration::from_secs(3_600),
        ..EdgeOptions::default()
    });
    let ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let bob = Client::connect(&world, "bob").await;
    (world, lists, ann, bob)
}

async fn open_direct(client: &mut Client, peer: &Client) -> GroupId {
    let open = OpenDirect {
        peer: peer.user(),
        client_msg_id: client.new_id(),
        ..OpenDirect::default()
    };
    client.call(Request::OpenDirect(open)).await;
    GroupId::direct(&client.user.unwrap(), &peer.user.unwrap())
}

async fn try_start(client: &mut Client, group: GroupId, ring: Vec<Bytes>) -> Body {
    let start = StartCall {
        group: group.to_bytes(),
        client_msg_id: client.new_id(),
        ring,
        ..StartCall::default()
    };
    client.call(Request::StartCall(start)).await
}

async fn start(client: &mut Client, group: GroupId, ring: Vec<Bytes>) -> CallId {
    match try_start(client, group, ring).await {
        Body::Sent(sent) => CallId {
            group,
            seq: sent.seq,
        },
        other => panic!("no call: {other:?}"),
    }
}

async fn join(client: &mut Client, call: CallId, seat: u64) -> Result<u64, Code> {
    join_with(client, call, seat, "v=0").await
}

async fn join_with(client: &mut Client, call: CallId, seat: u64, offer: &str) -> Result<u64, Code> {
    let join = JoinCall {
        group: call.group.to_bytes(),
        seq: call.seq,
        offer: offer.to_owned(),
        seals: false,
        seat,
    };
    match client.call(Request::JoinCall(join)).await {
        Body::CallSeat(seat) => Ok(seat.seat),
        other => Err(error(other).0),
    }
}

async fn answer(client: &mut Client, CallId { group, seq }: CallId, accept: bool) {
    let group = group.to_bytes();
    let answer = Request::AnswerRing(AnswerRing {
        group,
        seq,
        accept,
        ..AnswerRing::default()
    });
    assert_matches!(client.call(answer).await, Body::Ok(_));
}

async fn leave(client: &mut Client, CallId { group, seq }: CallId, seat: u64) {
    let group = group.to_bytes();
    let leave = Request::LeaveCall(LeaveCall { group, seq, seat });
    assert_matches!(client.call(leave).await, Body::Ok(_));
    sleep(CHECKED).await;
}

async fn info(client: &mut Client, group: GroupId) -> CallInfo {
    let group = group.to_bytes();
    match client.call(Request::GetCall(GetCall { group })).await {
        Body::Call(info) => info,
        other => panic!("no answer about the call: {other:?}"),
    }
}

async fn mute(world: &World, admin: &mut Client, group: GroupId, member: &Client) {
    let until = MuteBody {
        until_ms: world.wall_ms() + 3_600_000,
        ..MuteBody::default()
    };
    let mut mute = admin.entry(group, Kind::Mute, until.encode_to_vec().into());
    mute.subject = member.user();
    admin.send(mute).await;
    sleep(CHECKED).await;
}

async fn line(client: &mut Client, call: CallId) -> CallValue {
    let mut found = responses(client, call.group, call.seq, call.seq).await;
    found.messages.remove(0).reactions.unwrap().call.unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_direct_call_rings_until_it_is_answered_and_ends_with_either_person() {
    let (_world, lists, mut ann, mut bob) = two_people().await;
    let group = open_direct(&mut ann, &bob).await;
    bob.say(group, "call me").await;
    let call = start(&mut ann, group, Vec::new()).await;
    let at_once = try_start(&mut bob, group, Vec::new()).await;
    assert_eq!(error(at_once).0, Code::AlreadyExists);
    join(&mut ann, call, 0).await.unwrap();
    let ringing = info(&mut bob, group).await;
    assert!(ringing.ring_ms > 0);
    assert_eq!((ringing.caller, ringing.seats), (ann.user(), 1));
    assert_eq!(info(&mut ann, group).await.ring_ms, 0);

    answer(&mut bob, call, true).await;
    assert_eq!(info(&mut bob, group).await.ring_ms, 0);
    // His browser asks for the microphone.
    sleep(Duration::from_millis(RING_MS) + CHECKED).await;
    let seat = join(&mut bob, call, 0).await.unwrap();
    sleep(Duration::from_secs(120)).await;
    assert_eq!(lists.senders().len(), 2);

    leave(&mut bob, call, seat).await;
    assert!(lists.calls.lock().is_empty());
    let line = line(&mut ann, call).await;
    assert!(line.answered_ms > 0 && line.ended_ms > line.answered_ms && !line.failed);
    assert_eq!(join(&mut bob, call, seat).await, Err(Code::TargetNotFound));
}

#[tokio::test(start_paused = true)]
async fn a_direct_call_ends_without_an_answer_when_declined_and_when_given_up() {
    let (_world, lists, mut ann, mut bob) = two_people().await;
    let group = open_direct(&mut ann, &bob).await;
    let missed = start(&mut ann, group, Vec::new()).await;
    join(&mut ann, missed, 0).await.unwrap();
    let ring_ms = info(&mut bob, group).await.ring_ms;
    assert_eq!(ring_ms, 0, "he has never written to her");
    sleep(Duration::from_millis(RING_MS) + CHECKED).await;
    let ended = line(&mut bob, missed).await;
    assert!(ended.answered_ms == 0 && ended.ended_ms > 0 && !ended.declined);

    let declined = start(&mut ann, group, Vec::new()).await;
    join(&mut ann, declined, 0).await.unwrap();
    for _ in 0..2 {
        answer(&mut bob, declined, false).await;
    }
    sleep(CHECKED).await;
    assert!(line(&mut ann, declined).await.declined);
    assert!(lists.calls.lock().is_empty());

    let too_soon = try_start(&mut ann, group, Vec::new()).await;
    assert_eq!(error(too_soon).0, Code::SlowMode);
    sleep(Duration::from_millis(FIRST_PAUSE_MS)).await;
    let given_up = start(&mut ann, group, Vec::new()).await;
    leave(&mut ann, given_up, 0).await;
    assert_eq!(info(&mut bob, group).await.call, None);

    start(&mut bob, group, Vec::new()).await;
    sleep(SEAT_KEPT + CHECKED).await;
    assert_eq!(info(&mut bob, group).await.call, None, "he never came");
}

#[tokio::test(start_paused = true)]
async fn a_caller_learns_of_a_failure_and_of_a_busy_person_and_can_call_again() {
    let (_world, _lists, mut ann, mut bob) = two_people().await;
    let group = open_direct(&mut ann, &bob).await;
    let failed = start(&mut ann, group, Vec::new()).await;
    answer(&mut bob, failed, true).await;
    let give_up = LeaveCall {
        group: group.to_bytes(),
        seq: failed.seq,
        seat: 0,
    };
    ann.call(Request::LeaveCall(give_up)).await;
    for _ in 0..2 {
        let call = start(&mut ann, group, Vec::new()).await;
        let busy = AnswerRing {
            group: group.to_bytes(),
            seq: call.seq,
            busy: true,
            ..AnswerRing::default()
        };
        bob.call(Request::AnswerRing(busy)).await;
        let ended = line(&mut ann, call).await;
        assert!(ended.declined && ended.busy && !ended.failed);
    }
    assert!(line(&mut ann, failed).await.failed);

    let too_soon = try_start(&mut ann, group, Vec::new()).await;
    assert_eq!(error(too_soon).0, Code::SlowMode);
    bob.say(group, "call again").await;
    start(&mut ann, group, Vec::new()).await;
}

#[tokio::test(start_paused = true)]
async fn in_a_crowd_only_a_rung_member_asks_the_home_for_a_new_call() {
    let (world, _lists, mut ann, mut bob) = two_people().await;
    let mut cat = Client::connect(&world, "cat").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    cat.join(group, "cat").await;
    let mut before = world.row(group, RowKey::Group).await.unwrap().unwrap();
    if let Some(row::Value::Group(value)) = &mut before.value {
        value.member_count = 1_001;
    }
    start(&mut ann, group, vec![bob.user()]).await;
    *world.row_here.lock() = Some((RowKey::Group, before));
    assert!(info(&mut bob, group).await.ring_ms > 0);
    assert_eq!(info(&mut cat, group).await.call, None);
}

#[tokio::test(start_paused = true)]
async fn a_member_is_rung_into_a_running_call() {
    let (_world, _lists, mut ann, mut bob) = two_people().await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let call = start(&mut ann, group, Vec::new()).await;
    join(&mut ann, call, 0).await.unwrap();
    sleep(Duration::from_millis(RING_MS) + CHECKED).await;
    assert_eq!(info(&mut bob, group).await.ring_ms, 0);

    let ring = StartCall {
        group: group.to_bytes(),
        client_msg_id: ann.new_id(),
        ring: vec![bob.user()],
        running: call.seq,
        ..StartCall::default()
    };
    ann.call(Request::StartCall(ring)).await;
    let ringing = info(&mut bob, group).await;
    assert!(ringing.ring_ms > 0);
    assert_eq!(ringing.call.unwrap().seq, call.seq);
    answer(&mut bob, call, true).await;
    assert_eq!(info(&mut bob, group).await.ring_ms, 0);
    assert_eq!(line(&mut ann, call).await.people, 2);
}

#[tokio::test(start_paused = true)]
async fn a_seat_follows_a_mute_a_ban_and_the_end_of_sessions() {
    let (world, lists, mut ann, mut bob) = two_people().await;
    let group = ann.create("tea", |_| {}).await;
    let mut cid = Client::connect(&world, "cid").await;
    let mut eve = Client::connect(&world, "eve").await;
    bob.join(group, "bob").await;
    cid.join(group, "cid").await;
    let call = start(&mut ann, group, vec![bob.user()]).await;
    assert!(info(&mut bob, group).await.ring_ms > 0);
    assert_eq!(info(&mut cid, group).await.ring_ms, 0);
    assert_eq!(join(&mut eve, call, 0).await, Err(Code::NotFound));
    leave(&mut cid, call, 0).await;
    for (client, seat) in [(&mut ann, 1), (&mut bob, 2), (&mut cid, 3)] {
        assert_eq!(join(client, call, 0).await, Ok(seat));
    }

    mute(&world, &mut ann, group, &bob).await;
    assert_eq!(lists.senders(), [(1, true), (2, false), (3, true)]);
    assert_eq!(join(&mut bob, call, 2).await, Ok(2));
    assert_eq!(lists.senders()[1], (2, false));

    ann.ban(group, bob.user()).await;
    let end_sessions = command::Op::SetAccess(SetAccess {
        end_sessions: true,
        ..SetAccess::default()
    });
    let own = cid.user.unwrap().self_group();
    world.propose(own, end_sessions).await.unwrap();
    sleep(CHECKED).await;
    assert_eq!(lists.senders(), [(1, true)]);
    assert_eq!(join(&mut bob, call, 2).await, Err(Code::Banned));

    leave(&mut ann, call, 1).await;
    assert_eq!(line(&mut ann, call).await.people, 3);
    assert_eq!(info(&mut ann, group).await.call, None);
}

#[tokio::test(start_paused = true)]
async fn a_node_with_seats_of_a_group_keeps_them_and_takes_over_from_a_silent_forwarder() {
    let (world, lists, mut ann, _) = two_people().await;
    let group = ann.create("tea", |_| {}).await;
    let call = start(&mut ann, group, Vec::new()).await;
    let seat = join(&mut ann, call, 0).await.unwrap();
    let away = call.change(Change::MoveTo(MoveCall { from: 1, to: 2 }));
    world.propose(group, away).await.unwrap();
    sleep(CHECKED).await;
    assert!(lists.linked.lock().contains(&NodeId(2)));
    assert_eq!(join(&mut ann, call, seat).await, Ok(seat));
    assert_eq!(info(&mut ann, group).await.call.unwrap().forwarder, 2);
    sleep(Duration::from_millis(MOVE_PAUSE_MS) + CHECKED).await;
    assert_eq!(info(&mut ann, group).await.call.unwrap().forwarder, 1);
    assert_eq!(lists.senders(), [(seat, true)]);

    leave(&mut ann, call, seat).await;
    let running = info(&mut ann, group).await.call;
    assert!(running.is_some(), "other nodes may still have people");
    sleep(Duration::from_millis(MOVE_PAUSE_MS) + CHECKED).await;
    assert_eq!(info(&mut ann, group).await.call, None);
}

#[tokio::test(start_paused = true)]
async fn a_removal_holds_at_a_forwarder_that_has_not_heard_of_it() {
    let (_world, lists, mut ann, mut bob) = two_people().await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let call = start(&mut ann, group, Vec::new()).await;
    join(&mut ann, call, 0).await.unwrap();
    let seat = join(&mut bob, call, 0).await.unwrap();
    lists.removed.lock().push(bob.user.unwrap());
    sleep(CHECKED).await;
    lists.removed.lock().clear();
    assert_eq!(lists.senders(), [(1, true)]);
    for seat in [seat, 0] {
        assert_eq!(join(&mut bob, call, seat).await, Err(Code::Forbidden));
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_confirmed_leader_refuses_a_seat() {
    let (world, _lists, mut ann, mut bob) = two_people().await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let call = start(&mut ann, group, Vec::new()).await;
    for row in [RowKey::Group, RowKey::Member(bob.user.unwrap())] {
        world.only_at_leader.lock().insert(row);
        assert_eq!(join(&mut bob, call, 0).await, Err(Code::Unavailable));
        world.only_at_leader.lock().clear();
    }
    assert_eq!(join(&mut bob, call, 0).await, Ok(1));
}

#[tokio::test(start_paused = true)]
async fn a_seat_ends_when_only_a_copy_answers_for_its_member_for_minutes() {
    let (world, lists, mut ann, _) = two_people().await;
    let group = ann.create("tea", |_| {}).await;
    let call = start(&mut ann, group, Vec::new()).await;
    let seat = join(&mut ann, call, 0).await.unwrap();
    sleep(UNCONFIRMED).await;
    world
        .silent_at_home
        .lock()
        .insert(RowKey::Member(ann.user.unwrap()));
    sleep(UNCONFIRMED / 2).await;
    assert_eq!(join(&mut ann, call, seat).await, Ok(seat));
    assert_eq!(lists.senders(), [(1, true)]);
    sleep(UNCONFIRMED / 2 + CHECKED).await;
    assert_eq!(lists.senders(), []);
}

#[tokio::test(start_paused = true)]
async fn an_edge_takes_a_direct_call_over_and_its_former_forwarder_sends_its_seats_away() {
    let (world, lists, mut ann, bob) = two_people().await;
    let group = open_direct(&mut ann, &bob).await;
    let call = start(&mut ann, group, Vec::new()).await;
    let seat = join(&mut ann, call, 0).await.unwrap();
    let away = call.change(Change::MoveTo(MoveCall { from: 1, to: 2 }));
    world.propose(group, away).await.unwrap();
    sleep(CHECKED).await;
    assert_eq!(*lists.last_end.lock(), Some(SeatEnd::Moved));
    assert_eq!(info(&mut ann, group).await.call.unwrap().forwarder, 2);

    assert_eq!(join(&mut ann, call, seat).await, Err(Code::Unavailable));
    sleep(Duration::from_millis(MOVE_PAUSE_MS)).await;
    assert_eq!(join(&mut ann, call, seat).await, Ok(seat + 1));
    assert_eq!(info(&mut ann, group).await.call.unwrap().forwarder, 1);
}

#[tokio::test(start_paused = true)]
async fn a_test_of_the_network_ends_by_itself_and_starts_are_limited() {
    let (_world, lists, mut ann, _) = two_people().await;
    let seat = ann.call(Request::JoinCall(JoinCall::default())).await;
    assert_matches!(seat, Body::CallSeat(_));
    assert_eq!(lists.senders(), [(1, false)]);
    sleep(TEST_TIME + CHECKED).await;
    assert!(lists.calls.lock().is_empty());

    let own = ann.user.unwrap().self_group();
    for _ in 0..STARTS_PER_MINUTE {
        let refusal = try_start(&mut ann, own, Vec::new()).await;
        assert_eq!(error(refusal).0, Code::Forbidden);
    }
    let refusal = try_start(&mut ann, own, Vec::new()).await;
    assert_eq!(error(refusal).0, Code::TooManyRequests);
}

#[tokio::test(start_paused = true)]
async fn a_listener_alone_does_not_keep_a_call_running() {
    let (world, lists, mut ann, mut bob) = two_people().await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let call = start(&mut bob, group, Vec::new()).await;
    join(&mut bob, call, 0).await.unwrap();
    sleep(ONLY_LISTENERS * 2).await;
    mute(&world, &mut ann, group, &bob).await;
    assert_eq!(lists.senders(), [(1, false)]);
    sleep(ONLY_LISTENERS).await;
    assert_eq!(info(&mut ann, group).await.call, None);
}

#[tokio::test(start_paused = true)]
async fn a_seat_ends_a_minute_after_its_token_unless_a_new_session_renews_it() {
    let (world, lists, mut ann, mut bob) = two_people().await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let call = start(&mut ann, group, Vec::new()).await;
    for (subject, seat) in [("ann", 1), ("bob", 2)] {
        let grant = Grant {
            subject,
            issuer: "app",
            audience: "folkmoot",
            expires_ms: world.wall_ms() + 30_000,
            ..Grant::default()
        };
        let mut short = hello(subject);
        short.token = issue(&SigningKey::Hs256(SECRET.to_vec()), "k", &grant).unwrap();
        let (mut client, _) = Client::hello(&world, short).await;
        assert_eq!(join(&mut client, call, 0).await, Ok(seat));
    }
    sleep(Duration::from_secs(60)).await;
    assert_eq!(lists.senders().len(), 2);
    assert_eq!(join_with(&mut ann, call, 1, "").await, Ok(1));
    assert_eq!(join_with(&mut ann, call, 2, "").await, Err(Code::NotFound));
    sleep(Duration::from_secs(180)).await;
    assert_eq!(lists.senders(), [(1, true)]);
}

#[tokio::test(start_paused = true)]
async fn a_seat_ends_when_the_creator_of_its_token_leaves() {
    let (world, lists, mut ann, mut bob) = two_people().await;
    *world.placement.lock() = with_creator_as("owner");
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let call = start(&mut ann, group, Vec::new()).await;
    let mut from_admin_api = hello("bob");
    from_admin_api.token = token_from_admin_api("bob");
    let (mut as_bob, _) = Client::hello(&world, from_admin_api).await;
    assert_eq!(join(&mut ann, call, 0).await, Ok(1));
    assert_eq!(join(&mut as_bob, call, 0).await, Ok(2));
    *world.placement.lock() = with_creator_as("operator");
    sleep(CHECKED).await;
    assert_eq!(lists.senders(), [(1, true)]);
}

#[tokio::test(start_paused = true)]
async fn only_a_client_that_seals_takes_part_in_a_call_of_an_encrypted_conversation() {
    let lists = Arc::new(Lists::default());
    let (_world, mut ann, mut bob, group) = with_group(EdgeOptions {
        forwarder: Some(Arc::<Lists>::clone(&lists)),
        ..EdgeOptions::default()
    })
    .await;
    bob.join(group, "bob").await;
    sleep(CHECKED).await;
    ann.rekey(group, 2, Some(&bob)).await;
    let plain = try_start(&mut ann, group, Vec::new()).await;
    assert_eq!(error(plain).0, Code::Forbidden);
    let open = open_direct(&mut ann, &bob).await;
    let mut start_with = async |group: GroupId, bytes: usize| {
        let start = StartCall {
            group: group.to_bytes(),
            client_msg_id: ann.new_id(),
            body: vec![0xff; bytes].into(),
            key: 2,
            key_check: 2,
            ..StartCall::default()
        };
        ann.call(Request::StartCall(start)).await
    };
    assert_eq!(error(start_with(open, 200).await).0, Code::Invalid);
    let long = start_with(group, MESSAGE_BYTES + 1).await;
    assert_eq!(error(long).0, Code::TooLarge);
    let Body::Sent(sent) = start_with(group, 200).await else {
        panic!("no call");
    };

    let seq = sent.seq;
    let requests = |seals| {
        let answer = AnswerRing {
            group: group.to_bytes(),
            seq,
            accept: true,
            seals,
            busy: false,
        };
        let join = JoinCall {
            group: group.to_bytes(),
            seq,
            offer: "v=0".to_owned(),
            seat: 0,
            seals,
        };
        [Request::AnswerRing(answer), Request::JoinCall(join)]
    };
    for request in requests(false) {
        assert_eq!(error(bob.call(request).await).0, Code::Forbidden);
    }
    assert!(lists.senders().is_empty());
    answer(&mut bob, CallId { group, seq }, false).await;
    for request in requests(true) {
        let reply = bob.call(request).await;
        assert_matches!(reply, Body::Ok(_) | Body::CallSeat(_));
    }
    assert_eq!(lists.senders(), [(1, true)]);
}
