//! The SDK with a scripted edge, on the simulated network and in virtual time.
//! Faults must not lose, duplicate or reorder messages.

mod bots;
mod conversations;
mod edges;
mod lifecycle;
mod live;
mod offline;
mod owner;
mod support;
mod tokens;
mod view;

use std::assert_matches;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use folkmoot_client::proto::server_frame::Body;
use folkmoot_client::proto::{Bump, Bumps, Closing};
use folkmoot_client::{
    Client, ClientError, Code, Entries, Event, MemoryStore, NewGroup, SendOptions, Start,
};
use support::store::SlowStore;
use support::{Edge, Fate, Push, group, user};

const LATENCY: Duration = Duration::from_millis(20);

async fn connect(edge: &Edge) -> Client {
    let client = edge.builder(&MemoryStore::default()).connect().await;
    client.expect("the edge is well")
}

async fn take(entries: &mut Entries, count: usize) -> Vec<u64> {
    let mut seqs = Vec::new();
    for _ in 0..count {
        let next = tokio::time::timeout(Duration::from_secs(60), entries.next()).await;
        seqs.push(next.expect("in time").expect("the stream goes on").seq());
    }
    seqs
}

#[tokio::test(start_paused = true)]
async fn a_client_sends_and_reads() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    assert_eq!(client.user(), user());
    let room = client.group(group());
    let mut entries = room.entries().await.expect("activated");
    let sent = room.send("hello").await.expect("committed");
    assert_eq!((sent.seq, sent.duplicate), (1, false));
    let entry = entries.next().await.expect("pushed");
    assert_eq!(entry.text().as_deref(), Some("hello"));
    assert_eq!(entry.client_msg_id(), Some(sent.client_msg_id));
    assert!(!entry.follows);
    let made = client
        .create_group(NewGroup::default())
        .await
        .expect("made");
    assert_eq!(made.id(), group());
    client.close().await;
    assert!(entries.next().await.is_none());
    assert_eq!(room.send("late").await, Err(ClientError::Closed));
}

#[tokio::test(start_paused = true)]
async fn a_call_does_not_wait_for_a_retry_that_its_deadline_forbids() {
    let edge = Edge::start(LATENCY);
    let room = connect(&edge).await.group(group());
    edge.state().busy = [1_000, 3_600_000].into();
    let page = room.history(folkmoot_client::Range::default());
    let answer = tokio::time::timeout(Duration::from_secs(5), page).await;
    assert_matches!(&answer, Ok(Err(ClientError::Fault(fault))) if fault.retry_after_ms == 3_600_000);
}

#[tokio::test(start_paused = true)]
async fn a_retry_after_a_lost_answer_is_the_same_message() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [
        Fate::Cut,
        Fate::Refuse(Code::Busy),
        Fate::Ignore,
        Fate::CommitAndCut,
    ]
    .into();
    let client = connect(&edge).await;
    let sent = client.group(group()).send("once").await.expect("committed");
    assert!(sent.duplicate);
    let state = edge.state();
    assert_eq!(state.arrived, [sent.client_msg_id; 5]);
    assert_eq!(state.log.len(), 1);
    assert_eq!(state.hellos.len(), 3);
    assert!(
        state
            .hellos
            .iter()
            .all(|hello| hello.device == client.device().0)
    );
}

#[tokio::test(start_paused = true)]
async fn the_result_of_a_message_can_arrive_before_its_acceptance() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [Fate::Accept].into();
    let (client, start) = (connect(&edge).await, tokio::time::Instant::now());
    let sent = client.group(group()).send("soon").await.expect("committed");
    assert_eq!(sent.seq, 1);
    assert!(
        start.elapsed() < Duration::from_secs(1),
        "nobody had to ask"
    );
    assert_eq!(edge.state().arrived.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_client_waits_as_long_as_a_busy_edge_asks() {
    let edge = Edge::start(LATENCY);
    edge.say("before");
    edge.state().busy = [3_000].into();
    let (client, start) = (connect(&edge).await, tokio::time::Instant::now());
    let mut entries = client.group(group()).entries().await.expect("activated");
    assert_eq!(take(&mut entries, 1).await, [1]);
    assert!(start.elapsed() >= Duration::from_secs(3));
}

#[tokio::test(start_paused = true)]
async fn a_permanent_refusal_does_not_stop_other_messages() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [Fate::Refuse(Code::Forbidden)].into();
    let client = connect(&edge).await;
    let room = client.group(group());
    let refused = room.submit("no").await.expect("queued");
    let fine = room.submit("yes").await.expect("queued");
    assert_eq!(
        refused.await.expect_err("refused").code(),
        Some(Code::Forbidden)
    );
    assert_eq!(fine.await.expect("committed").seq, 1);
    let long = SendOptions::text("x".repeat(100_000));
    let refused = room.send_with(long).await.expect_err("too long");
    assert_eq!(refused.code(), Some(Code::TooLarge));
    assert_eq!(edge.texts(), ["yes"]);
}

#[tokio::test(start_paused = true)]
async fn a_refusal_is_an_event_whenever_its_receipt_is_dropped_unread() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [Code::Banned, Code::Forbidden, Code::NotFound]
        .map(Fate::Refuse)
        .into();
    let client = connect(&edge).await;
    let (room, mut events) = (client.group(group()), client.events());
    drop(room.submit("dropped before").await.expect("queued"));
    let late = room.submit("dropped after").await.expect("queued");
    room.send("read").await.expect_err("refused");
    drop(late);
    client.close().await;
    let mut reported = Vec::new();
    while let Some(event) = events.next().await {
        if let Event::Settled { result, .. } = event {
            reported.push(result.expect_err("refused").code);
        }
    }
    assert_eq!(reported, [Code::Banned, Code::Forbidden]);
}

#[tokio::test(start_paused = true)]
async fn without_pipelining_the_order_of_the_calls_is_kept() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [
        Fate::Refuse(Code::Unavailable),
        Fate::CommitAndCut,
        Fate::Cut,
        Fate::Ignore,
    ]
    .into();
    let client = connect(&edge).await;
    let room = client.group(group());
    let mut receipts = Vec::new();
    for n in 0..20 {
        receipts.push(room.submit(n.to_string()).await.expect("queued"));
    }
    for (n, receipt) in receipts.into_iter().enumerate() {
        assert_eq!(receipt.await.expect("committed").seq, n as u64 + 1);
    }
    let expected: Vec<String> = (0..20).map(|n| n.to_string()).collect();
    assert_eq!(edge.texts(), expected);
}

#[tokio::test(start_paused = true)]
async fn a_pipeline_keeps_its_order_after_a_disconnect() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [Fate::CommitAndCut].into();
    let builder = edge.builder(&MemoryStore::default()).pipeline(16);
    let client = builder.connect().await.expect("connected");
    let room = client.group(group());
    let mut receipts = Vec::new();
    for n in 0..40 {
        receipts.push(room.submit(n.to_string()).await.expect("queued"));
    }
    for receipt in receipts {
        receipt.await.expect("committed");
    }
    let expected: Vec<String> = (0..40).map(|n| n.to_string()).collect();
    assert_eq!(edge.texts(), expected);
}

#[tokio::test(start_paused = true)]
async fn the_reader_sees_no_gaps_and_no_duplicates() {
    let edge = Edge::start(LATENCY);
    for n in 0..250 {
        edge.say(&n.to_string());
    }
    let client = connect(&edge).await;
    let room = client.group(group());
    let mut entries = room.entries().await.expect("activated");
    assert_eq!(
        take(&mut entries, 250).await,
        (1..=250).collect::<Vec<u64>>()
    );
    edge.state().pushes = [Push::Nothing, Push::Twice, Push::Gap, Push::Nothing].into();
    for n in 0..6 {
        edge.say(&n.to_string());
    }
    assert_eq!(take(&mut entries, 6).await, [251, 252, 253, 254, 255, 256]);
    // A disconnect, and entries during it.
    let mut events = client.events();
    edge.drain();
    while !matches!(events.next().await, Some(Event::Disconnected { .. })) {}
    for n in 0..6 {
        edge.say(&n.to_string());
    }
    assert_eq!(take(&mut entries, 6).await, [257, 258, 259, 260, 261, 262]);
    let state = edge.state();
    assert_eq!(state.hellos.len(), 2);
    let resume = &state.hellos[1].active[0];
    assert_eq!(resume.chain, state.log[resume.seq as usize - 1].chain);
}

#[tokio::test(start_paused = true)]
async fn each_bump_of_a_list_is_an_event() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    let mut events = client.events();
    let bump = |unread| Bump {
        group: group().to_bytes(),
        unread,
        ..Bump::default()
    };
    let bumps = vec![bump(3), bump(4)];
    edge.tell(Body::Bumps(Bumps { bumps }));
    let mut counts = Vec::new();
    while counts.len() < 2 {
        if let Event::Bump { unread, .. } = events.next().await.expect("connected") {
            counts.push(unread);
        }
    }
    assert_eq!(counts, [3, 4]);
}

#[tokio::test(start_paused = true)]
async fn one_request_brings_the_conversations_up_to_date_after_a_disconnect() {
    let edge = Edge::start(LATENCY);
    edge.say("good night");
    let client = connect(&edge).await;
    let mut conversations = client.conversations().await.expect("the list");
    let mut events = client.events();
    let bump = Bump {
        group: group().to_bytes(),
        ..Bump::default()
    };
    edge.tell(Body::Bump(bump));
    while !matches!(events.next().await, Some(Event::Bump { .. })) {}
    // Longer than the client waits between two requests.
    edge.state().refusals = [Code::Unavailable; 8].into();
    edge.drain();
    while !matches!(events.next().await, Some(Event::Disconnected { .. })) {}
    edge.say("good morning");
    let asked = edge.state().lists;
    conversations.next().await.expect("the client is open");
    let last = conversations.list()[0].last.as_ref().expect("a message");
    assert_eq!(last.text, "good morning");
    let minute = Duration::from_secs(60);
    let more = tokio::time::timeout(minute, conversations.next()).await;
    assert!(more.is_err(), "nothing else has changed");
    assert_eq!(edge.state().lists, asked + 1);
}

#[tokio::test(start_paused = true)]
async fn a_group_deactivated_during_the_hello_is_not_active() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    let room = client.group(group());
    let _entries = room.entries().await.expect("activated");
    edge.drain();
    while edge.state().hellos.len() < 2 {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    room.deactivate().await.expect("given up");
    assert_eq!(edge.state().given_up, 0, "there is no session to say it in");
    tokio::time::sleep(Duration::from_secs(1)).await;
    assert_eq!(edge.state().given_up, 1);
}

#[tokio::test(start_paused = true)]
async fn a_slow_reader_gets_all_entries_without_a_buffer() {
    let edge = Edge::start(LATENCY);
    let builder = edge.builder(&MemoryStore::default()).room(4);
    let client = builder.connect().await.expect("connected");
    let room = client.group(group());
    let mut entries = room.entries().await.expect("activated");
    for n in 0..100 {
        edge.say(&n.to_string());
    }
    tokio::time::sleep(Duration::from_secs(5)).await;
    assert!(
        edge.state().fetches.is_empty(),
        "it asks for what there is room for"
    );
    assert_eq!(
        take(&mut entries, 100).await,
        (1..=100).collect::<Vec<u64>>()
    );
    assert!(!edge.state().fetches.is_empty());
    edge.say("live again");
    assert_eq!(take(&mut entries, 1).await, [101]);
}

#[tokio::test(start_paused = true)]
async fn a_second_reader_takes_over_without_a_gap() {
    let edge = Edge::start(LATENCY);
    for n in 0..9 {
        edge.say(&n.to_string());
    }
    let client = connect(&edge).await;
    let room = client.group(group());
    let mut first = room
        .entries_from(Start::Recent(7))
        .await
        .expect("activated");
    assert_eq!(take(&mut first, 2).await, [3, 4]);
    let mut second = room.entries().await.expect("taken over");
    assert_eq!(take(&mut second, 5).await, [5, 6, 7, 8, 9]);
    drop(second);
    edge.say("nobody reads");
    tokio::time::sleep(Duration::from_secs(1)).await;
    let mut third = room.entries().await.expect("taken over");
    assert_eq!(take(&mut third, 1).await, [10]);
}

#[tokio::test(start_paused = true)]
async fn the_outbox_and_the_read_position_survive_a_restart() {
    let edge = Edge::start(LATENCY);
    let store = MemoryStore::default();
    let client = edge.builder(&store).connect().await.expect("connected");
    let room = client.group(group());
    edge.say("before");
    let mut entries = room.entries().await.expect("activated");
    assert_eq!(take(&mut entries, 1).await, [1]);
    // Asking for the next entry marks the first one as read.
    let next = tokio::time::timeout(Duration::from_secs(1), entries.next()).await;
    assert!(next.is_err(), "there is none yet");
    edge.state().fates = [Fate::CommitAndCut].into();
    let receipt = room
        .submit("sent, and not known to be")
        .await
        .expect("queued");
    drop(room.submit("not sent").await.expect("queued"));
    while edge.state().arrived.is_empty() {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    client.close().await;
    assert_eq!(receipt.await, Err(ClientError::Closed));
    assert_eq!(store.saved().outbox.len(), 2);
    let device = client.device();

    let client = edge.builder(&store).connect().await.expect("connected");
    assert_eq!(client.device(), device);
    let mut events = client.events();
    let mut settled = Vec::new();
    while settled.len() < 2 {
        if let Some(Event::Settled { result, .. }) = events.next().await {
            settled.push(result.expect("committed"));
        }
    }
    assert!(settled[0].duplicate && !settled[1].duplicate);
    assert_eq!(
        edge.texts(),
        ["before", "sent, and not known to be", "not sent"]
    );
    let room = client.group(group());
    let mut entries = room.entries().await.expect("activated");
    assert_eq!(take(&mut entries, 2).await, [2, 3]);
    client.close().await;
    assert!(store.saved().outbox.is_empty());
}

#[tokio::test(start_paused = true)]
async fn refusals_are_returned_to_the_caller() {
    let edge = Edge::start(LATENCY);
    edge.state().refusals = [Code::TokenExpired].into();
    let refused = edge.builder(&MemoryStore::default()).connect().await;
    assert_eq!(
        refused.expect_err("refused").code(),
        Some(Code::TokenExpired)
    );
    edge.state().refusals = [Code::Busy, Code::Draining].into();
    let client = connect(&edge).await;
    let unknown = "g000000000000000000000000".parse().expect("an id");
    let refused = client.group(unknown).entries().await;
    assert_eq!(refused.expect_err("not there").code(), Some(Code::NotFound));
    let mut events = client.events();
    let mut entries = client.group(group()).entries().await.expect("activated");
    edge.lose_access();
    assert!(entries.next().await.is_none());
    let lost = events.next().await.expect("told");
    assert_matches!(lost, Event::AccessLost { fault, .. } if fault.code == Code::Banned);
}

/// The edge ends the session because of the token, and refuses the token again.
fn expire(edge: &Edge) {
    edge.state().refusals = [Code::TokenExpired; 2].into();
    edge.tell(Body::Closing(Closing {
        code: Code::TokenExpired as u32,
        ..Closing::default()
    }));
}

#[tokio::test(start_paused = true)]
async fn when_a_fixed_token_expires_everything_fails_with_the_reason() {
    let edge = Edge::start(LATENCY);
    let store = MemoryStore::default();
    let builder = edge.builder(&store).edge(Edge::address(3));
    let client = builder.connect().await.expect("connected");
    let room = client.group(group());
    let mut entries = room.entries().await.expect("activated");
    edge.state().fates = [Fate::Ignore].into();
    let pending = room.submit("pending").await.expect("queued");
    expire(&edge);
    let expired = Some(Code::TokenExpired);
    assert_eq!(pending.await.expect_err("not sent").code(), expired);
    assert!(entries.next().await.is_none());
    assert_eq!(
        room.send("late").await.expect_err("not sent").code(),
        expired
    );
    assert_eq!(room.info().await.expect_err("ended").code(), expired);
    assert_eq!(store.saved().outbox.len(), 1, "the next client sends it");
}

#[tokio::test(start_paused = true)]
async fn a_new_token_continues_the_session() {
    let edge = Edge::start(LATENCY);
    let builder = edge.builder(&MemoryStore::default());
    let count = AtomicU32::new(0);
    let next = move || {
        let number = count.fetch_add(1, Ordering::SeqCst);
        async move { Ok(format!("token {number}")) }
    };
    let client = builder.token_with(next).connect().await.expect("connected");
    expire(&edge);
    let sent = client.group(group()).send("still here").await;
    assert_eq!(sent.expect("sent").seq, 1);
    let state = edge.state();
    let tokens: Vec<&str> = state.hellos.iter().map(|hello| &*hello.token).collect();
    assert_eq!(tokens, ["token 0", "token 1", "token 2", "token 3"]);
}

#[tokio::test(start_paused = true)]
async fn a_store_of_another_user_is_refused() {
    use folkmoot_client::{Identity, LocalStore, Record, UserId};
    let edge = Edge::start(LATENCY);
    let mut store = MemoryStore::default();
    let other = Identity {
        cluster: [7; 16],
        user: UserId::new(folkmoot_wire::RegionId(9), folkmoot_wire::Slot(9), [9; 11]),
    };
    store
        .append(vec![Record::Identity(other)])
        .await
        .expect("kept");
    let refused = edge.builder(&store).connect().await;
    assert_matches!(refused, Err(ClientError::WrongStore { .. }));
}

/// A trace of one session with disconnects and refusals.
async fn story() -> Vec<String> {
    let start = tokio::time::Instant::now();
    let edge = Edge::start(LATENCY);
    edge.state().fates = [Fate::Refuse(Code::Busy), Fate::CommitAndCut, Fate::Cut].into();
    edge.state().pushes = [Push::Gap, Push::Twice, Push::Nothing].into();
    let client = connect(&edge).await;
    let room = client.group(group());
    let mut entries = room.entries().await.expect("activated");
    let mut trace = Vec::new();
    for n in 0..5 {
        let sent = room.send(n.to_string()).await.expect("committed");
        trace.push(format!("{sent:?} {:?}", start.elapsed()));
    }
    for seq in take(&mut entries, 5).await {
        trace.push(format!("{seq} {:?}", start.elapsed()));
    }
    trace
}

#[tokio::test(start_paused = true)]
async fn one_seed_gives_one_trace() {
    assert_eq!(story().await, story().await);
}

/// After a crash, the application must not send a refused message again. It
/// could be committed now, because the sender may have become a member.
#[tokio::test(start_paused = true)]
async fn a_refused_message_is_never_sent_again() {
    let edge = Edge::start(LATENCY);
    edge.state().fates = [Fate::Refuse(Code::NotFound)].into();
    let store = SlowStore::default();
    let client = edge.builder(&MemoryStore::default()).store(store.clone());
    let client = client.connect().await.expect("the edge is well");
    let room = client.group(group());
    let refused = room.send("let me in").await.expect_err("refused");
    assert_eq!(refused.code(), Some(Code::NotFound));
    assert_eq!(store.on_disk().outbox.len(), 0, "it is on disk by then");
}
