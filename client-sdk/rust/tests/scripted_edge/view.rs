//! What a view and the list ask the edge for, and what the store keeps of it.

use std::time::Duration;

use folkmoot_client::proto::server_frame::Body;
use folkmoot_client::proto::{
    AccessLost, MessageReactions, MessageResponses, People, Person, ReactionCount,
};
use folkmoot_client::{Change, Code, Message};
use tokio::time::timeout;

use crate::support::store::ArchiveStore;
use crate::support::{Edge, Push, group, peer};
use crate::{LATENCY, connect};

#[tokio::test(start_paused = true)]
async fn a_view_that_begins_again_shows_the_reactions_to_its_new_messages() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    edge.say("lost");
    let mut view = client.group(group()).view().await.expect("a view");
    // Virtual time passes only when the client has nothing left to do.
    let idle = Duration::from_secs(5);
    while let Ok(Some(_)) = timeout(idle, view.next()).await {}

    // The edge comes back with another history.
    edge.state().log.clear();
    for text in ["one", "two", "three"] {
        edge.say(text);
    }
    edge.state().responses = vec![MessageResponses {
        seq: 3,
        reactions: Some(MessageReactions {
            change: 1,
            counts: vec![ReactionCount {
                emoji: "👍".into(),
                count: 2,
            }],
            ..MessageReactions::default()
        }),
        ..MessageResponses::default()
    }];
    edge.drain();
    let mut changes = Vec::new();
    while let Ok(Some(change)) = timeout(idle, view.next()).await {
        changes.push(change);
    }
    assert!(changes.contains(&Change::Restarted), "{changes:?}");
    let reactions = &view.get(3).expect("the last message").reactions;
    assert_eq!(
        reactions.iter().map(|reaction| reaction.count).sum::<u64>(),
        2
    );
}

#[tokio::test(start_paused = true)]
async fn a_view_opens_without_the_archive_and_reads_it_on_request() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    for text in ["one", "two", "three"] {
        edge.say(text);
    }
    edge.state().archived = 2;
    let mut view = client.group(group()).view().await.expect("a view");
    assert!(view.get(3).is_some() && view.get(2).is_none());
    assert!(!view.load_older(10).await.expect("the archive"));
    assert!(view.get(1).is_some());
}

#[tokio::test(start_paused = true)]
async fn a_view_that_skips_entries_deletes_the_stored_ones_before_them() {
    let edge = Edge::start(LATENCY);
    let store = ArchiveStore::default();
    let builder = edge.builder(&store.memory).store(store.clone());
    let client = builder.connect().await.expect("a session");
    edge.say("may be recalled");
    let mut view = client.group(group()).view().await.expect("a view");
    assert_eq!(store.seqs(), [1]);

    client.pause().await;
    edge.state().pushes = [Push::Nothing; 1_100].into();
    for _ in 0..1_100 {
        edge.say("later");
    }
    client.resume().await;
    while view.get(1_101).is_none() {
        view.next().await.expect("the view goes on");
    }
    let shown: Vec<u64> = view.messages().map(Message::seq).collect();
    assert!(shown[0] > 2);
    assert_eq!(store.seqs(), shown);
}

#[tokio::test(start_paused = true)]
async fn the_list_shows_the_new_name_of_the_other_user_of_a_direct_group() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    let mut conversations = client.conversations().await.expect("the list");
    edge.state().name = "Bo".into();
    let people = vec![Person {
        user: peer().to_bytes(),
        name: "Bo".into(),
        ..Person::default()
    }];
    edge.tell(Body::Faces(People { people }));
    let change = timeout(Duration::from_secs(60), conversations.next()).await;
    assert_eq!(change, Ok(Some(())));
    assert_eq!(conversations.list()[0].name, "Bo");
}

#[tokio::test(start_paused = true)]
async fn a_view_and_its_store_drop_the_messages_of_a_deleted_group_but_not_of_a_left_one() {
    for (deleted, kept) in [(vec![group().to_bytes()], 0), (Vec::new(), 1)] {
        let edge = Edge::start(LATENCY);
        let store = ArchiveStore::default();
        let builder = edge.builder(&store.memory).store(store.clone());
        let client = builder.connect().await.expect("a session");
        edge.say("hello");
        let mut view = client.group(group()).view().await.expect("a view");
        edge.state().deleted = deleted;
        edge.tell(Body::AccessLost(AccessLost {
            group: group().to_bytes(),
            code: Code::NotFound as u32,
        }));
        let mut changes = Vec::new();
        while let Some(change) = view.next().await {
            changes.push(change);
        }
        assert_eq!(changes.contains(&Change::Expired), kept == 0);
        assert_eq!((view.messages().count(), store.seqs().len()), (kept, kept));
    }
}

#[tokio::test(start_paused = true)]
async fn the_list_asks_again_for_a_name_that_was_pushed_while_its_answer_was_under_way() {
    let edge = Edge::start(LATENCY);
    let client = connect(&edge).await;
    let mut conversations = client.conversations().await.expect("the list");
    let people = vec![Person {
        user: peer().to_bytes(),
        name: "Bo".into(),
        ..Person::default()
    }];
    let idle = Duration::from_secs(3);
    while let Ok(Some(())) = timeout(idle, conversations.next()).await {}
    edge.state().name = "Old".into();
    edge.state().first = Some(Body::Faces(People { people }));
    client.limit_conversations(20);
    let wait = Duration::from_secs(60);
    assert_eq!(timeout(wait, conversations.next()).await, Ok(Some(())));
    edge.state().name = "Bo".into();
    assert_eq!(timeout(wait, conversations.next()).await, Ok(Some(())));
    assert_eq!(conversations.list()[0].name, "Bo");
}
