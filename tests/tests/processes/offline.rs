//! The Rust SDK without a connection: it reads, searches and writes with its local store.

use std::path::Path;
use std::time::Duration;

use folkmoot_client::{Carrier, Change, Client, Conversations, SqliteStore, View};
use tokio::time::timeout;

use super::node::Node;
use super::people::{connect, runtime};
use super::sdk::{builder, open_group};
use super::tentative::PATIENCE;

/// Starts a client with a device's existing `store`, and with an edge that is unreachable.
pub async fn without_a_connection(store: &Path) -> Client {
    let client = Client::builder()
        .edge("127.0.0.1:1")
        .token("a token")
        .store(SqliteStore::new(store))
        .connect();
    let client = timeout(Duration::from_secs(10), client).await;
    client.expect("at once").expect("the store knows the user")
}

fn texts(view: &View) -> Vec<&str> {
    view.messages()
        .filter_map(|message| message.text.as_deref())
        .collect()
}

/// The names and last lines of conversations.
fn lines(conversations: &Conversations) -> Vec<(&str, &str)> {
    let list = conversations.list().iter();
    list.map(|one| {
        let line = one.last.as_ref().map_or("", |last| last.text.as_str());
        (one.name.as_str(), line)
    })
    .collect()
}

/// Reads changes until the view shows these texts.
async fn shows(view: &mut View, wanted: &[&str]) {
    let reading = async {
        while texts(view) != wanted {
            view.next().await.expect("the view has not ended");
        }
    };
    let read = timeout(PATIENCE, reading).await;
    assert!(read.is_ok(), "{:?} instead of {wanted:?}", texts(view));
}

#[test]
fn a_client_reads_and_writes_without_a_connection() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    let store = folder.path().join("store");
    runtime().block_on(async {
        let online = || builder(&node).store(SqliteStore::new(&store)).connect();
        let ann = online().await.expect("a session");
        let group = open_group(&ann).await;
        let (id, mut view) = (group.id(), group.view().await.expect("a member"));
        let tea = group.send("green tea").await.expect("said").seq;
        group.send("or coffee?").await.expect("said");
        group.edit(tea, "white tea").await.expect("one's own");
        shows(&mut view, &["white tea", "or coffee?"]).await;
        assert!(view.unsent().is_empty());
        let list = ann.conversations().await.expect("the list");
        assert_eq!(lines(&list), [("lounge", "or coffee?")]);
        ann.close().await;

        let ann = without_a_connection(&store).await;
        let group = ann.group(id);
        let mut view = group.view().await.expect("from the store");
        assert_eq!(texts(&view), ["white tea", "or coffee?"]);
        assert_eq!(view.messages().next().expect("the creation").seq(), 1);
        let list = ann.conversations().await.expect("from the store");
        assert_eq!(lines(&list), [("lounge", "or coffee?")]);
        let found = ann.search("TEA", 9).await;
        assert_eq!((found.len(), found[0].seq()), (1, tea));
        let mut receipts = Vec::new();
        for text in ["one", "two", "three"] {
            receipts.push(group.submit(text).await.expect("queued"));
        }
        while view.unsent().len() < 3 {
            assert_eq!(view.next().await, Some(Change::Unsent));
        }
        ann.close().await;

        let bob = connect(&node, "bob", Carrier::WebSocket).await;
        bob.group(id).join("Bob").await.expect("the group is open");
        let mut bobs = bob.group(id).view().await.expect("a member");
        let ann = online().await.expect("known");
        let mut list = ann.conversations().await.expect("from the store");
        let mut view = ann.group(id).view().await.expect("from the store");
        let all = ["white tea", "or coffee?", "one", "two", "three"];
        shows(&mut bobs, &all).await;
        shows(&mut view, &all).await;
        assert!(view.unsent().is_empty(), "each message is shown once");
        let refreshed = async {
            while lines(&list) != [("lounge", "three")] {
                list.next().await.expect("the client is open");
            }
        };
        timeout(PATIENCE, refreshed).await.expect("the last line");
        let last = ann.group(id).send("done").await.expect("said").seq;
        while bobs.get(last).is_none() {
            bobs.next().await.expect("the view has not ended");
        }
        assert_eq!(texts(&bobs)[..5], all, "and no message came twice");
    });
}
