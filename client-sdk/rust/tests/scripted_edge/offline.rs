//! What the user does without a connection.

use folkmoot_client::Post;
use folkmoot_client::proto::{Content, Kind};
use prost::Message;
use tokio::time::{sleep, timeout};

use super::*;
use crate::support::store::ArchiveStore;

const MOMENT: Duration = Duration::from_secs(1);
/// Longer than every retry and every deadline.
const LONG: Duration = Duration::from_secs(120);

#[tokio::test(start_paused = true)]
async fn closing_stores_the_last_message() {
    let edge = Edge::start(LATENCY);
    let store = SlowStore::default();
    let builder = edge.builder(&MemoryStore::default()).store(store.clone());
    let client = builder.connect().await.expect("a session");
    let _receipt = client.group(group()).submit("bye").await.expect("queued");
    client.close().await;
    assert_eq!(store.on_disk().outbox.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn requests_before_the_first_session_wait_for_it() {
    let edge = Edge::start(LATENCY);
    let store = ArchiveStore::default();
    let start = || edge.builder(&store.memory).store(store.clone()).connect();
    start().await.expect("a session").close().await;
    edge.state().refusals = [Code::Busy; 3].into();
    let client = start().await.expect("the store knows the user");
    assert_eq!(edge.state().hellos.len(), 1);
    let made = client.create_group(NewGroup::default()).await;
    assert_eq!(made.expect("made").id(), group());
}

#[tokio::test(start_paused = true)]
async fn the_next_client_sends_a_join_then_its_reaction_and_vote_and_only_the_last_mark() {
    let edge = Edge::start(LATENCY);
    let store = MemoryStore::default();
    let client = edge.builder(&store).connect().await.expect("a session");
    let room = client.group(group());
    edge.say("one");
    edge.say("two");
    client.pause().await;
    assert!(timeout(MOMENT, room.join("ann")).await.is_err());
    room.react(1, "👍", true).await.expect("kept");
    room.vote(2, &[0]).await.expect("kept");
    for seq in [1, 2] {
        room.mark_seen(seq).await.expect("kept");
        client.stored().await.expect("stored");
    }
    assert_eq!(store.saved().outbox.len(), 4);
    client.close().await;

    edge.state().fates = [Fate::Refuse(Code::Busy); 3].into();
    let _client = edge.builder(&store).connect().await.expect("a session");
    sleep(LONG).await;
    assert!(store.saved().outbox.is_empty());
    let state = edge.state();
    assert_eq!(state.reactions, [3, 3], "once each, after the join");
    assert_eq!(state.marks, [2]);
}

#[tokio::test(start_paused = true)]
async fn a_waiting_reaction_holds_up_no_message_and_its_refusal_is_reported() {
    let edge = Edge::start(LATENCY);
    let store = MemoryStore::default();
    let client = edge.builder(&store).connect().await.expect("a session");
    let (room, mut events) = (client.group(group()), client.events());
    let huge = room.react(1, "x".repeat(1_000_000), true).await;
    assert_eq!(huge.expect_err("refused").code(), Some(Code::TooLarge));

    edge.state().reaction_refusal = Some(Code::Unavailable);
    assert!(timeout(MOMENT, room.react(1, "👍", true)).await.is_err());
    assert_eq!(room.send("past it").await.expect("sent").seq, 1);
    edge.state().reaction_refusal = Some(Code::Forbidden);
    let Some(Event::Settled { result, .. }) = events.next().await else {
        panic!("the next event must report the refusal");
    };
    assert_eq!(result.expect_err("refused").code, Code::Forbidden);
    assert!(store.saved().outbox.is_empty());
}

#[tokio::test(start_paused = true)]
async fn reading_without_a_connection_counts_at_once() {
    let edge = Edge::start(LATENCY);
    for text in ["one", "two", "three"] {
        edge.say(text);
    }
    let client = connect(&edge).await;
    let room = client.group(group());
    let mut conversations = client.conversations().await.expect("the list");
    assert_eq!(conversations.list()[0].unread, 3);
    client.pause().await;

    room.mark_seen(2).await.expect("kept");
    timeout(LONG, conversations.next()).await.expect("a change");
    assert_eq!(conversations.list()[0].unread, 1);
    assert!(room.mark_read(9).await.is_err(), "it is never sent");
    room.mark_seen(3).await.expect("kept");
    timeout(LONG, conversations.next()).await.expect("a change");
    assert_eq!(conversations.list()[0].unread, 0);

    client.resume().await;
    let change = timeout(LONG, conversations.next()).await;
    assert!(change.is_err(), "the count does not come back");
    assert_eq!(edge.state().marks, [3]);
}

#[tokio::test(start_paused = true)]
async fn an_edit_of_the_text_of_a_stored_message_goes_into_the_outbox() {
    let edge = Edge::start(LATENCY);
    let store = ArchiveStore::default();
    let builder = edge.builder(&store.memory).store(store.clone());
    let client = builder.connect().await.expect("a session");
    let room = client.group(group());
    let order = Post::text("ordr").kind("shop.order");
    let seq = room.post(order).await.expect("sent").seq;
    let _view = room.view().await.expect("a view");
    client.pause().await;

    assert!(timeout(MOMENT, room.edit_text(seq, "order")).await.is_err());
    let (_, edit) = store.memory.saved().outbox.pop_last().expect("the edit");
    assert_eq!((edit.send.kind(), edit.send.based_on), (Kind::Edit, seq));
    let content = Content::decode(edit.send.body).expect("a content");
    assert_eq!((&*content.text, &*content.kind), ("order", "shop.order"));
}

#[tokio::test(start_paused = true)]
async fn an_edit_of_the_text_of_another_message_waits_for_a_connection() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    let room = client.group(group());
    let seq = room.send("half").await.expect("sent").seq;
    client.pause().await;
    let (edited, ()) = tokio::join!(room.edit_text(seq, "whole"), async {
        sleep(LONG).await;
        client.resume().await;
    });
    edited.expect("edited");
    assert_eq!(edge.texts(), ["half", "whole"]);
}
