//! Reactions, polls, threads, names and drafts with the Rust SDK on a real node.

use std::assert_matches;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::{
    Card, Carrier, Client, ClientError, Code, NewPoll, Poll, Post, SendOptions, SqliteStore, View,
};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Hello, Resume};
use folkmoot_wire::{GroupId, version};
use tokio::time::{sleep, timeout};

use super::node::{Cluster, Node};
use super::offline::without_a_connection;
use super::people::{connect, make_group, runtime};
use super::raw::Raw;
use super::sdk::{builder, open_group};
use super::tentative::PATIENCE;

/// Sets the name of a user. The leader of a new shard learns a moment later that all nodes
/// know names.
async fn name(client: &Client, name: &str) {
    let named = async {
        while client.people().set_card(Card::named(name)).await.is_err() {
            sleep(Duration::from_millis(50)).await;
        }
    };
    timeout(PATIENCE, named).await.expect("named");
}

/// Reads changes until the message has these reactions and this number of replies.
async fn shows(view: &mut View, seq: u64, reactions: &[(&str, u64, bool)], replies: u64) {
    let found = |view: &View| {
        let message = view.get(seq).expect("a message of the view");
        let all = message.reactions.iter();
        let all = all.map(|one| (one.emoji.clone(), one.count, one.own));
        (all.collect::<Vec<_>>(), message.replies)
    };
    let all = reactions.iter();
    let all = all.map(|(emoji, count, own)| ((*emoji).to_owned(), *count, *own));
    let wanted = (all.collect::<Vec<_>>(), replies);
    let reading = async {
        while found(view) != wanted {
            view.next().await.expect("the view has not ended");
        }
    };
    let read = timeout(PATIENCE, reading).await;
    assert!(read.is_ok(), "{:?} instead of {wanted:?}", found(view));
}

async fn members_react_and_answer_in_threads(node: &Node) {
    let ann = connect(node, "ann", Carrier::Quic).await;
    let bob = connect(node, "bob", Carrier::WebSocket).await;
    name(&ann, "Ann").await;
    let anns = open_group(&ann).await;
    let bobs = bob.group(anns.id());
    bobs.join("bob").await.expect("the group is open");
    let tea = anns.send("tea?").await.expect("said").seq;
    let mut view = anns.view().await.expect("a member");
    bobs.react(tea, "👍", true).await.expect("a member");
    shows(&mut view, tea, &[("👍", 1, false)], 0).await;
    anns.react(tea, "👍", true).await.expect("a member");
    anns.react(tea, "☕", true).await.expect("a member");
    bobs.react(tea, "👍", false).await.expect("one's own");
    let all = [("👍", 1, true), ("☕", 1, true)];
    shows(&mut view, tea, &all, 0).await;

    let reply = |text: &str| SendOptions {
        thread: tea,
        ..SendOptions::text(text)
    };
    let yes = bobs.send_with(reply("yes")).await.expect("said").seq;
    let no = bobs.send_with(reply("no")).await.expect("said").seq;
    bobs.edit(yes, "yes!").await.expect("one's own");
    bobs.recall(no).await.expect("one's own");
    shows(&mut view, tea, &all, 1).await;
    // A new view asks the edge for what happened before it.
    let mut view = bobs.view().await.expect("a member");
    let all = [("👍", 1, false), ("☕", 1, false)];
    shows(&mut view, tea, &all, 1).await;

    let thread = anns.thread(tea, None).await.expect("a page");
    let texts: Vec<_> = thread.messages.iter().map(|m| m.text.as_deref()).collect();
    assert_eq!((texts, thread.more), (vec![Some("yes!")], false));
    let quoted = anns
        .message(no)
        .await
        .expect("an answer")
        .expect("it stays");
    assert!(quoted.recalled && quoted.text.is_none());
    let who = anns.reactors(tea, Bytes::new()).await.expect("a page");
    assert_eq!(who.reactors.len(), 1);
}

/// Reads changes until the poll has these votes.
async fn counts(view: &mut View, seq: u64, votes: &[u64]) -> Poll {
    let found = |view: &View| {
        let message = view.get(seq).expect("a message of the view");
        message.poll.clone().expect("a poll")
    };
    let reading = async {
        while !found(view).options.iter().map(|o| &o.votes).eq(votes) {
            view.next().await.expect("the view has not ended");
        }
    };
    let read = timeout(PATIENCE, reading).await;
    assert!(read.is_ok(), "{:?} instead of {votes:?}", found(view));
    found(view)
}

fn code<T: std::fmt::Debug>(refused: Result<T, ClientError>) -> Code {
    match refused {
        Err(ClientError::Fault(fault)) => fault.code,
        other => panic!("not refused: {other:?}"),
    }
}

async fn members_vote_in_a_poll(node: &Node) {
    let folder = tempfile::tempdir().expect("a folder");
    let store = folder.path().join("store");
    let online = || builder(node).store(SqliteStore::new(&store)).connect();
    let ann = online().await.expect("a session");
    let bob = connect(node, "bob", Carrier::WebSocket).await;
    name(&ann, "Ann").await;
    let anns = open_group(&ann).await;
    let bobs = bob.group(anns.id());
    let lunch = Post::poll(NewPoll::new("Lunch?", ["Soup", "Pizza"]));
    let seq = anns.post(lunch).await.expect("a poll").seq;
    assert_eq!(code(bobs.vote(seq, &[0]).await), Code::NotFound);
    bobs.join("bob").await.expect("the group is open");

    let mut view = anns.view().await.expect("a member");
    bobs.vote(seq, &[0]).await.expect("a member");
    anns.vote(seq, &[1]).await.expect("a member");
    let poll = counts(&mut view, seq, &[1, 1]).await;
    assert_eq!(poll.voters, 2);
    bobs.vote(seq, &[1]).await.expect("another choice");
    assert!(counts(&mut view, seq, &[0, 2]).await.options[1].own);
    let who = anns.reactors(seq, Bytes::new()).await.expect("a page");
    assert!(who.reactors.iter().all(|voter| voter.choices == [1]));
    assert_eq!(who.reactors.len(), 2);

    assert_eq!(code(bobs.vote(seq, &[2]).await), Code::Invalid);
    assert_eq!(code(bobs.close_poll(seq).await), Code::Forbidden);
    anns.close_poll(seq).await.expect("one's own");
    assert_eq!(code(bobs.vote(seq, &[0]).await), Code::Forbidden);
    ann.close().await;
    let ann = without_a_connection(&store).await;
    let mut view = ann.group(anns.id()).view().await.expect("from the store");
    assert!(counts(&mut view, seq, &[0, 2]).await.options[1].own);
    ann.close().await;

    // A new view asks the edge for the votes.
    let mut view = bobs.view().await.expect("a member");
    assert!(counts(&mut view, seq, &[0, 2]).await.closed);
    let ann = online().await.expect("known");
    let anns = ann.group(anns.id());
    anns.recall(seq).await.expect("one's own");
    while view.get(seq).is_some_and(|message| !message.recalled) {
        view.next().await.expect("the view has not ended");
    }
    assert_eq!(view.get(seq).expect("it stays").poll, None);
    let empty = Post::poll(NewPoll::new("Lunch?", ["Soup", " "]));
    assert_eq!(code(anns.post(empty).await), Code::Invalid);
}

async fn people_find_each_other_and_see_names(node: &Node) {
    let folder = tempfile::tempdir().expect("a folder");
    let store = folder.path().join("store");
    let bob = connect(node, "bob", Carrier::WebSocket).await;
    name(&bob, "Bob").await;
    let online = || builder(node).store(SqliteStore::new(&store)).connect();
    let ann = online().await.expect("a session");
    name(&ann, "Ann").await;
    let found = ann.people().find("bob").await.expect("an answer");
    assert_eq!(found, Some((bob.user(), "Bob".into())));
    let direct = ann.open_direct(bob.user()).await.expect("opened");
    direct.send("hi").await.expect("said");
    let mut list = bob.conversations().await.expect("the list");
    let named = async {
        while list.list().first().is_none_or(|one| one.name != "Ann") {
            list.next().await.expect("the client is open");
        }
    };
    timeout(PATIENCE, named)
        .await
        .expect("the name of the other user");

    direct.set_draft("how are");
    ann.close().await;
    let ann = online().await.expect("a session");
    assert_eq!(ann.group(direct.id()).draft().await, "how are");
    ann.group(direct.id()).set_draft("");
    assert_eq!(ann.group(direct.id()).draft().await, "");
}

#[test]
fn people_find_each_other_react_and_vote() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    runtime().block_on(async {
        // It expects no other conversation.
        people_find_each_other_and_see_names(&node).await;
        members_react_and_answer_in_threads(&node).await;
        members_vote_in_a_poll(&node).await;
    });
}

/// Bob has the group open at `other`, a node in another region than that of Ann.
async fn a_new_name_reaches_an_open_group(ann: &Client, other: &Node, group: GroupId) {
    let mut bob = Raw::connect(other, Carrier::Quic).await;
    let hello = Hello {
        version_min: 1,
        version_max: 1,
        token: other.at.token("bob"),
        device: 2,
        features: vec![version::FACES.into()],
        active: vec![Resume {
            group: group.to_bytes(),
            ..Resume::default()
        }],
        ..Hello::default()
    };
    bob.ask(Request::Hello(hello)).await.expect("written");
    assert_matches!(bob.frame().await, Some(Body::Welcome(_)));
    name(ann, "Ann").await;
    name(ann, "Anna").await;
    let pushed = async {
        loop {
            if let Body::Faces(faces) = bob.frame().await.expect("an open session")
                && faces.people.iter().any(|face| face.name == "Anna")
            {
                break;
            }
        }
    };
    timeout(PATIENCE, pushed).await.expect("the new name");
}

#[test]
fn reading_on_one_device_clears_the_badge_on_the_others() {
    let cluster = Cluster::start(&["eu", "us"], &[]);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (id, _) = make_group(eu, "lounge", "eu");
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let phone = connect(us, "bob", Carrier::WebSocket).await;
        phone.group(id).join("bob").await.expect("an open group");
        let laptop = connect(eu, "bob", Carrier::Quic).await;
        let mut list = phone.conversations().await.expect("the list");
        let last = ann.group(id).send("tea?").await.expect("said").seq;
        for unread in [1, 0] {
            let told = async {
                while list.list().first().is_none_or(|one| one.unread != unread) {
                    list.next().await.expect("the client is open");
                }
            };
            let told = timeout(PATIENCE, told).await;
            assert!(told.is_ok(), "not {unread} unread: {:?}", list.list());
            laptop.group(id).mark_read(last).await.expect("a member");
        }
        a_new_name_reaches_an_open_group(&ann, us, id).await;
    });
}
