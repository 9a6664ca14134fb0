//! Signals, watchers and streamed messages.

use std::time::Duration;

use folkmoot_client::proto::client_frame::Request;
use folkmoot_client::proto::server_frame::Body;
use folkmoot_client::proto::{self, SignalCount, StreamPiece, send_signal};
use folkmoot_client::{
    Arrival, Change, Client, Code, Fault, Incoming, IncomingMessage, IncomingOptions,
    IncomingStart, MemoryStore, Position, Positions, Post, StoreError, Streaming, UserId, View,
};
use folkmoot_wire::limits::live::STREAM_TEXT_MAX;
use folkmoot_wire::{GroupId, RegionId, Slot};
use tokio::time::{sleep, timeout};

use crate::support::{Edge, Fate, Push, group, peer, user};
use crate::{LATENCY, connect};

/// Virtual time passes only when the client has nothing left to do.
const IDLE: Duration = Duration::from_secs(8);

async fn with_signals(edge: &Edge) -> Client {
    let builder = edge.builder(&MemoryStore::default()).signals(true);
    builder.connect().await.expect("the edge is well")
}

fn other(number: u8) -> UserId {
    UserId::new(RegionId(1), Slot(9), [number; 11])
}

/// The number of these requests since the last call.
fn take_requests(edge: &Edge, is_wanted: fn(&Request) -> bool) -> usize {
    let requests = std::mem::take(&mut edge.state().live.requests);
    requests.iter().filter(|it| is_wanted(it)).count()
}

fn is_piece(request: &Request) -> bool {
    matches!(request, Request::AppendPiece(_))
}

/// The bytes of text in the pieces since the last call.
fn take_piece_bytes(edge: &Edge) -> usize {
    let requests = std::mem::take(&mut edge.state().live.requests);
    let bytes = |request: &Request| match request {
        Request::AppendPiece(piece) => piece.text.len(),
        _ => 0,
    };
    requests.iter().map(bytes).sum()
}

async fn changes(view: &mut View) -> Vec<Change> {
    let mut changes = Vec::new();
    while let Ok(Some(change)) = timeout(IDLE, view.next()).await {
        changes.push(change);
    }
    changes
}

fn push_piece(edge: &Edge, offset: u32, text: &str) {
    let piece = StreamPiece {
        seq: 1,
        revision: 1,
        offset,
        text: text.into(),
        sender: peer().to_bytes(),
    };
    edge.tell(Body::Signals(proto::Signals {
        group: group().to_bytes(),
        pieces: vec![piece],
        ..proto::Signals::default()
    }));
}

/// Each stream begins again, as after a crash.
struct NoPositions;

#[async_trait::async_trait]
impl Positions for NoPositions {
    async fn load(&self, _: GroupId) -> Result<Option<Position>, StoreError> {
        Ok(None)
    }

    async fn save(&self, _: GroupId, _: Position) -> Result<(), StoreError> {
        Ok(())
    }
}

async fn incoming(client: &Client) -> Incoming {
    let options = IncomingOptions::new(NoPositions).start(IncomingStart::History);
    client.incoming(options).await.expect("a stream")
}

async fn next_message(incoming: &mut Incoming) -> Option<Box<IncomingMessage>> {
    match timeout(IDLE, incoming.next()).await.ok()? {
        Ok(Arrival::Message(message)) => Some(message),
        other => panic!("{other:?} is no message"),
    }
}

#[tokio::test(start_paused = true)]
async fn taps_become_few_sums_and_bad_signals_stay_in_the_client() {
    let edge = Edge::start(LATENCY);
    let room = connect(&edge).await.group(group());
    room.send_count("lost", 1).await.expect("not active");
    room.activate().await.expect("active");
    for _ in 0..200 {
        room.send_count("heart", 1).await.expect("taken");
        sleep(Duration::from_millis(5)).await;
    }
    let megabyte = "x".repeat(1 << 20);
    for refused in [
        room.send_count(megabyte.as_str(), 1).await,
        room.send_count("heart", 101).await,
        room.send_value("state", megabyte.as_str()).await,
    ] {
        assert_eq!(refused.expect_err("refused").code(), Some(Code::TooLarge));
    }
    sleep(IDLE).await;
    let mut sums = Vec::new();
    for request in &edge.state().live.requests {
        if let Request::SendSignal(sent) = request
            && let Some(send_signal::Signal::Count(count)) = sent.signal
        {
            sums.push(count);
        }
    }
    assert_eq!(sums.iter().sum::<u32>(), 200);
    assert!(sums.len() <= 7, "{sums:?}");
    assert_eq!(edge.state().live.unanswered, 0, "without the feature");
}

#[tokio::test(start_paused = true)]
async fn with_the_feature_a_count_waits_for_no_answer() {
    let edge = Edge::start(LATENCY);
    let room = with_signals(&edge).await.group(group());
    room.activate().await.expect("active");
    sleep(IDLE).await;
    edge.state().live.requests.clear();
    room.send_count("heart", 1).await.expect("taken");
    sleep(IDLE).await;
    // An open request would have caused a ping.
    let state = edge.state();
    assert_eq!((state.live.unanswered, state.live.requests.len()), (1, 1));
}

#[tokio::test(start_paused = true)]
async fn only_a_client_that_asks_gets_signals() {
    let edge = Edge::start(LATENCY);
    let refused = connect(&edge).await.group(group()).signals();
    let reason = refused.expect_err("no reader").to_string();
    assert!(reason.contains("`signals(true)`"), "{reason}");
    let room = with_signals(&edge).await.group(group());
    let asks = |hello: &proto::Hello| hello.features.iter().any(|it| it == "signals");
    let asked: Vec<bool> = edge.state().hellos.iter().map(asks).collect();
    assert_eq!(asked, [false, true]);

    let mut signals = room.signals().expect("a reader");
    room.activate().await.expect("active");
    edge.tell(Body::Signals(proto::Signals {
        group: group().to_bytes(),
        counts: vec![SignalCount {
            name: "heart".into(),
            count: 7,
        }],
        viewers: Some(3),
        ..proto::Signals::default()
    }));
    let batch = signals.next().await.expect("a batch");
    assert_eq!((batch.counts["heart"], room.viewers()), (7, Some(3)));
    edge.lose_access();
    assert_eq!((signals.next().await, room.viewers()), (None, None));
}

#[tokio::test(start_paused = true)]
async fn a_visitor_outlasts_its_sessions_and_sends_only_what_it_may() {
    let edge = Edge::start(LATENCY);
    edge.state().live.visitor = Some(other(1));
    edge.say("one");
    let client = connect(&edge).await;
    assert!(client.is_visitor());
    assert!(client.find_group("other").await.expect("none").is_none());
    let room = client.find_group("known").await.expect("an answer");
    let room = room.expect("the group");
    let mut view = room.view().await.expect("a view");
    room.mark_read(1).await.expect("nothing to do");
    room.mark_seen(1).await.expect("nothing to do");
    room.typing().await.expect("nothing to do");
    room.watch_presence([user()]).await.expect("nothing to do");
    client.set_in_front(false).await;

    edge.state().live.visitor = Some(other(2));
    edge.drain();
    sleep(IDLE).await;
    edge.say("two");
    assert_eq!(changes(&mut view).await, [Change::Added(2)]);
    assert_eq!(edge.state().hellos.len(), 2);
    let forbidden = take_requests(&edge, |request| match request {
        Request::Hello(hello) => hello.own.is_some() || hello.active.iter().any(|it| !it.watch),
        Request::Activate(activate) => !activate.groups[0].watch,
        Request::FindGroup(_) | Request::History(_) | Request::GetResponses(_) => false,
        other => !matches!(other, Request::Ping(_)),
    });
    assert_eq!(forbidden, 0);
}

#[tokio::test(start_paused = true)]
async fn a_watcher_whom_somebody_adds_becomes_a_member() {
    let edge = Edge::start(LATENCY);
    edge.state().live.is_outsider = true;
    let room = connect(&edge).await.watch_group(group());
    let _view = room.view().await.expect("a view");
    assert!(room.is_watching());
    edge.state().live.is_outsider = false;
    take_requests(&edge, is_piece);
    for _ in 0..2 {
        edge.tell(Body::Bump(proto::Bump {
            group: group().to_bytes(),
            ..proto::Bump::default()
        }));
    }
    sleep(IDLE).await;
    assert!(!room.is_watching());
    let activations = take_requests(&edge, |it| matches!(it, Request::Activate(_)));
    assert_eq!(activations, 1);
}

#[tokio::test(start_paused = true)]
async fn a_watcher_who_joins_keeps_its_view_and_becomes_a_member() {
    let edge = Edge::start(LATENCY);
    edge.state().live.is_outsider = true;
    let room = connect(&edge).await.watch_group(group());
    let mut view = room.view().await.expect("a view");
    assert!(room.is_watching());
    edge.state().live.is_outsider = false;
    take_requests(&edge, is_piece);
    room.join("ann").await.expect("joined");
    edge.say("hello");
    assert!(changes(&mut view).await.contains(&Change::Added(2)));
    assert!(!room.is_watching());
    let activations = take_requests(&edge, |it| matches!(it, Request::Activate(_)));
    assert_eq!(activations, 1);
}

#[tokio::test(start_paused = true)]
async fn a_view_at_the_end_skips_a_gap_and_stays_small() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    edge.say("first");
    let mut view = client.group(group()).view().await.expect("a view");
    view.stay_at_end(20);
    changes(&mut view).await;
    edge.state().fetches.clear();
    edge.state().pushes.extend([Push::Nothing; 299]);
    edge.state().pushes.push_back(Push::Gap);
    (0..300).for_each(|_| edge.say("missed"));
    assert!(changes(&mut view).await.contains(&Change::Restarted));
    assert_eq!(edge.state().fetches, [251]);
    assert!(view.get(301).is_some() && view.messages().count() <= 20);
}

#[tokio::test(start_paused = true)]
async fn a_late_viewer_gets_the_text_so_far_and_repairs_a_gap() {
    let edge = Edge::start(LATENCY);
    edge.write(0, Streaming::Writing, "…");
    edge.state().live.text = "one".into();
    let client = with_signals(&edge).await;
    let mut view = client.group(group()).view().await.expect("a view");
    let text = |view: &View| view.get(1).and_then(|it| it.text.clone()).expect("a text");
    assert_eq!(changes(&mut view).await, [Change::Streamed(1)]);
    push_piece(&edge, 3, " two");
    changes(&mut view).await;
    assert_eq!(text(&view), "one two");

    edge.state().live.text = "one two three four".into();
    push_piece(&edge, 13, " four");
    changes(&mut view).await;
    assert_eq!(text(&view), "one two three four");
    let asked = take_requests(&edge, |it| matches!(it, Request::GetStreamText(_)));
    assert_eq!(asked, 2);

    edge.write(1, Streaming::Finished, "all");
    assert_eq!(changes(&mut view).await, [Change::Edited(1)]);
    let message = view.get(1).expect("the message");
    assert_eq!(
        (message.streaming, message.edited),
        (Streaming::Finished, None)
    );
}

#[tokio::test(start_paused = true)]
async fn many_pieces_make_few_requests_and_two_entries_although_the_edge_changes() {
    let edge = Edge::start(LATENCY);
    let room = connect(&edge).await.group(group());
    let writer = room.stream(Post::default().kind("answer")).await;
    let writer = writer.expect("a writer");
    for piece in 0..2_000 {
        assert_eq!(writer.append("ü"), Ok(true));
        sleep(Duration::from_millis(10)).await;
        if piece == 1_000 {
            edge.state().live.text.clear();
            edge.drain();
        }
    }
    let too_long = writer.append(&"x".repeat(STREAM_TEXT_MAX + 1));
    assert_eq!(too_long.expect_err("too long").code(), Some(Code::TooLarge));
    sleep(Duration::from_secs(1)).await;
    let whole = "ü".repeat(2_000);
    assert_eq!(edge.state().live.text, whole);
    assert!(take_requests(&edge, is_piece) <= 210);

    edge.state().fates.push_back(Fate::CommitAndCut);
    // The edit does not depend on its future.
    assert!(timeout(LATENCY, writer.end()).await.is_err());
    assert_eq!(writer.end().await, Ok(Streaming::Finished));
    assert_eq!(writer.append("late"), Ok(false));
    assert_eq!(edge.texts(), ["…", whole.as_str()]);
    let message = room.message(writer.seq()).await.expect("an answer");
    assert_eq!(
        message.expect("found").content_kind.as_deref(),
        Some("answer")
    );
}

fn lines(count: usize) -> String {
    String::from_iter((0..count).map(|line| format!("строка {line}\n")))
}

/// The texts with which messages were finished.
fn finished_texts(edge: &Edge) -> Vec<String> {
    let entries = edge.headers().into_iter().zip(edge.texts());
    let finished = entries.filter(|(header, _)| header.streaming() == Streaming::Finished);
    finished.map(|(_, text)| text).collect()
}

#[tokio::test(start_paused = true)]
async fn a_long_text_continues_in_further_messages_after_whole_lines() {
    let whole = lines(9_000);
    for is_in_pieces in [true, false] {
        let edge = Edge::start(LATENCY);
        let room = connect(&edge).await.group(group());
        let writer = room.stream(Post::default()).await.expect("a writer");
        if is_in_pieces {
            for line in whole.split_inclusive('\n') {
                assert_eq!(writer.append(line), Ok(true));
                sleep(Duration::from_millis(2)).await;
            }
        }
        assert_eq!(writer.replace(&whole), Ok(true));
        assert_eq!(writer.end().await, Ok(Streaming::Finished));
        let texts = finished_texts(&edge);
        assert_eq!((texts.len(), writer.seq()), (3, 5));
        assert!(texts.concat() == whole && writer.text() == whole);
        assert!(texts.iter().all(|text| text.ends_with('\n')));
    }
}

#[tokio::test(start_paused = true)]
async fn a_full_message_that_is_stopped_or_refused_gets_no_next_one() {
    for (code, end) in [
        (Code::Conflict, Ok(Streaming::Stopped)),
        (Code::Forbidden, Err(Some(Code::Forbidden))),
    ] {
        let edge = Edge::start(LATENCY);
        let room = connect(&edge).await.group(group());
        let writer = room.stream(Post::default()).await.expect("a writer");
        edge.state().fates.push_back(Fate::Refuse(code));
        writer.replace(&lines(9_000)).expect("taken");
        assert_eq!(writer.end().await.map_err(|error| error.code()), end);
        assert_eq!(edge.texts(), ["…"]);
        assert_eq!(writer.replace("sorry"), Ok(end.is_err()));
        assert!(writer.end().await.is_ok());
        assert_eq!(finished_texts(&edge).len(), usize::from(end.is_err()));
    }
}

#[tokio::test(start_paused = true)]
async fn a_restarted_bot_continues_in_the_last_message_of_its_answer() {
    let edge = Edge::start(LATENCY);
    edge.say("why?");
    edge.state().live.sender = Some(user());
    let (client, mut whole) = (connect(&edge).await, lines(4_500));
    let question = next_message(&mut incoming(&client).await).await;
    let first = question.expect("a question").stream(Post::default()).await;
    let first = first.expect("a writer");
    first.replace(&whole).expect("taken");
    sleep(IDLE).await;
    drop(first);

    let question = next_message(&mut incoming(&client).await).await;
    let again = question.expect("a question").stream(Post::default()).await;
    let again = again.expect("a writer");
    assert!(again.seq() == 4 && again.text() == whole);
    again.append("The end.").expect("taken");
    whole.push_str("The end.");
    assert_eq!(again.end().await, Ok(Streaming::Finished));
    assert!(finished_texts(&edge).concat() == whole);
    assert_eq!(edge.headers()[3].reply_to, 1);
}

#[tokio::test(start_paused = true)]
async fn a_thinking_writer_learns_of_a_stop_also_after_an_interruption() {
    let edge = Edge::start(LATENCY);
    let room = connect(&edge).await.group(group());
    let writer = room.stream(Post::default()).await.expect("a writer");
    edge.state().live.streaming = Streaming::Interrupted;
    sleep(Duration::from_mins(5)).await;
    edge.state().live.streaming = Streaming::Stopped;
    timeout(IDLE, writer.stopped()).await.expect("a stop");
}

#[tokio::test(start_paused = true)]
async fn a_writer_learns_of_a_refusal_and_of_a_stop() {
    let edge = Edge::start(LATENCY);
    let room = connect(&edge).await.group(group());
    let writer = room.stream(Post::default()).await.expect("a writer");
    edge.state().live.refusals.push_back(Code::Forbidden.into());
    writer.append("bad word").expect("not judged yet");
    writer.stopped().await;
    assert_eq!(
        writer.append("!").expect_err("refused").code(),
        Some(Code::Forbidden)
    );
    assert_eq!(writer.replace("sorry"), Ok(true));
    sleep(IDLE).await;
    assert_eq!(edge.state().live.text, "sorry");
    edge.state().live.streaming = Streaming::Stopped;
    writer.stopped().await;
    assert_eq!(writer.append("more"), Ok(false));
    assert_eq!(writer.end().await, Ok(Streaming::Stopped));
    assert_eq!(edge.texts(), ["…"]);

    let late = room.stream(Post::default()).await.expect("a writer");
    edge.state().fates.push_back(Fate::Refuse(Code::Conflict));
    assert_eq!(late.end().await, Ok(Streaming::Stopped));
}

#[tokio::test(start_paused = true)]
async fn neither_whole_texts_nor_failures_make_a_writer_repeat_its_text() {
    let edge = Edge::start(LATENCY);
    let room = connect(&edge).await.group(group());
    let writer = room.stream(Post::default()).await.expect("a writer");
    for length in 1..=100 {
        assert_eq!(writer.replace(&"x".repeat(length)), Ok(true));
        sleep(Duration::from_millis(50)).await;
    }
    sleep(IDLE).await;
    assert_eq!(take_piece_bytes(&edge), 100);

    let failures = vec![Fault::from(Code::TargetNotFound); 5];
    edge.state().live.refusals.extend(failures);
    writer.append("tea").expect("taken");
    sleep(IDLE * 2).await;
    // The first failure can be that of a request without text.
    assert!(take_piece_bytes(&edge) <= 2 * "tea".len());
    assert_eq!(edge.state().live.text, writer.text());

    let muted = Fault::from(Code::Muted).retry_after(3_600_000);
    edge.state().live.refusals.push_back(muted);
    writer.stopped().await;
    let refused = writer.append("more").expect_err("muted");
    assert_eq!(refused.code(), Some(Code::Muted));
}

#[tokio::test(start_paused = true)]
async fn a_second_writer_continues_what_viewers_have_seen_and_stops_the_first() {
    let edge = Edge::start(LATENCY);
    edge.say("why?");
    let client = connect(&edge).await;
    let question = next_message(&mut incoming(&client).await).await;
    let first = question.expect("a question").stream(Post::default()).await;
    let first = first.expect("a writer");
    first.append("because").expect("taken");
    sleep(IDLE).await;

    let question = next_message(&mut incoming(&client).await).await;
    let second = question.expect("a question").stream(Post::default()).await;
    let second = second.expect("a writer");
    assert_eq!(second.text(), "because");
    second.replace("tea").expect("taken");
    sleep(IDLE).await;
    assert_eq!(edge.state().live.text, "tea");
    assert_eq!(first.append("!"), Ok(false));
    assert_eq!(first.end().await, Ok(Streaming::Stopped));
    assert_eq!(second.end().await, Ok(Streaming::Finished));
    assert_eq!(edge.texts(), ["why?", "…", "tea"]);
}

#[tokio::test(start_paused = true)]
async fn a_bot_continues_the_answer_that_it_has_dropped() {
    let edge = Edge::start(LATENCY);
    edge.say("why?");
    edge.state().live.sender = Some(user());
    let client = connect(&edge).await;
    let question = next_message(&mut incoming(&client).await).await;
    let first = question.expect("a question").stream(Post::default()).await;
    assert!(!first.expect("a writer").is_repeated());
    sleep(IDLE).await;
    assert_eq!(take_requests(&edge, is_piece), 0);
    edge.write(2, Streaming::Interrupted, "because");

    let question = next_message(&mut incoming(&client).await).await;
    let again = question.expect("a question").stream(Post::default()).await;
    let again = again.expect("a writer");
    assert_eq!((again.seq(), again.is_repeated()), (2, true));
    again.append(" of tea").expect("taken");
    assert_eq!(again.end().await, Ok(Streaming::Finished));
    assert_eq!(edge.texts(), ["why?", "…", "because", "because of tea"]);
    assert_eq!(edge.headers()[1].reply_to, 1);
}

#[tokio::test(start_paused = true)]
async fn incoming_gives_a_streamed_message_whenever_its_writing_ends() {
    let edge = Edge::start(LATENCY);
    edge.state().live.sender = Some(user());
    edge.write(0, Streaming::Writing, "own");
    edge.write(1, Streaming::Stopped, "own, stopped");
    edge.state().live.sender = None;
    edge.write(0, Streaming::Writing, "…");
    edge.write(3, Streaming::Writing, "a");
    edge.write(3, Streaming::Interrupted, "a b");
    edge.say("between");
    edge.write(3, Streaming::Finished, "a b c");
    edge.write(0, Streaming::Writing, "…");
    edge.write(8, Streaming::Interrupted, "…");
    let mut incoming = incoming(&connect(&edge).await).await;
    let mut given = Vec::new();
    while let Some(one) = next_message(&mut incoming).await {
        let message = &one.message;
        let text = message.text.as_deref().expect("a text");
        given.push(format!("{} {:?} {text}", message.seq(), message.streaming));
    }
    assert_eq!(
        given,
        ["3 Interrupted a b", "6 None between", "3 Finished a b c"]
    );
}
