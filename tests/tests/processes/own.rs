//! What users keep for themselves: drafts on all devices, deleted messages and private notices.

use std::assert_matches;
use std::time::Duration;

use folkmoot_client::{
    Carrier, Change, Client, ClientError, Code, Conversation, Conversations, GroupId, SqliteStore,
    View,
};
use tokio::time::{sleep, timeout};

use super::node::{Cluster, Node};
use super::offline::without_a_connection;
use super::people::{connect, make_group, runtime};
use super::sdk::builder;
use super::tentative::PATIENCE;

/// Reads changes until the only conversation is as wanted.
async fn until(list: &mut Conversations, wanted: impl Fn(&Conversation) -> bool) {
    let reading = async {
        while !list.list().first().is_some_and(&wanted) {
            list.next().await.expect("the client is open");
        }
    };
    let read = timeout(PATIENCE, reading).await;
    assert!(read.is_ok(), "{:?}", list.list());
}

async fn next(view: &mut View, wanted: Change) {
    let reading = async { while view.next().await.expect("open") != wanted {} };
    timeout(PATIENCE, reading).await.expect("the change");
}

/// Repeats a call until the shards know it: they learn a moment later that all nodes do.
async fn hide(client: &Client, group: GroupId, seqs: &[u64]) {
    let hiding = async {
        while client.group(group).hide(seqs).await.is_err() {
            sleep(Duration::from_millis(50)).await;
        }
    };
    timeout(PATIENCE, hiding).await.expect("deleted");
}

#[test]
fn what_users_keep_for_themselves_crosses_regions() {
    let cluster = Cluster::start(&["eu", "us"], &[]);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    // This step needs a user with only one conversation, so it is the first.
    drafts_and_deleted_messages_follow_the_user(eu, us);
    a_private_notice_reaches_one_member(eu, us);
}

fn drafts_and_deleted_messages_follow_the_user(eu: &Node, us: &Node) {
    let (id, _) = make_group(eu, "lounge", "eu");
    let folder = tempfile::tempdir().expect("a folder");
    let store = folder.path().join("store");
    runtime().block_on(async {
        let bob = connect(eu, "bob", Carrier::Quic).await;
        let ann = connect(us, "ann", Carrier::WebSocket).await;
        ann.group(id).join("ann").await.expect("an open group");
        bob.group(id).join("bob").await.expect("an open group");
        let first = bob.group(id).send("one").await.expect("said").seq;
        let second = bob.group(id).send("two").await.expect("said").seq;
        let third = bob.group(id).send("three").await.expect("said").seq;
        let online = || builder(eu).store(SqliteStore::new(&store)).connect();
        let phone = online().await.expect("a session");
        let mut list = phone.conversations().await.expect("the list");
        let mut view = phone.group(id).view().await.expect("a member");

        hide(&ann, id, &[first, third]).await;
        next(&mut view, Change::Hidden).await;
        assert!(view.get(third).is_none() && view.get(second).is_some());
        let is_second =
            |one: &Conversation| one.last.as_ref().is_some_and(|last| last.seq == second);
        until(&mut list, is_second).await;
        let wrong = ann.group(id).hide(&[third + 9]).await;
        assert_matches!(wrong, Err(ClientError::Fault(fault)) if fault.code == Code::TargetNotFound);

        ann.group(id).set_draft("dear Bob");
        until(&mut list, |one| one.draft == "dear Bob").await;
        assert_eq!(phone.group(id).draft().await, "dear Bob");
        phone.close().await;

        // Without a connection, all of it is still there.
        let phone = without_a_connection(&store).await;
        let view = phone.group(id).view().await.expect("a store");
        assert!(view.get(third).is_none() && view.get(second).is_some());
        assert_eq!(phone.search("three", 9).await, []);
        assert_eq!(phone.search("two", 9).await.len(), 1);
        assert_eq!(phone.group(id).draft().await, "dear Bob");
        phone.group(id).set_draft("from the train");
        phone.close().await;
        ann.group(id).set_draft("from the desk");
        let tablet = connect(eu, "ann", Carrier::Quic).await;
        let mut list = tablet.conversations().await.expect("the list");
        until(&mut list, |one| one.draft == "from the desk").await;

        // Both texts are kept.
        let phone = online().await.expect("a session");
        let mut list = phone.conversations().await.expect("the list");
        let both = "from the desk\nfrom the train";
        until(&mut list, |one| one.draft == both).await;
        let mut desk = ann.conversations().await.expect("the list");
        until(&mut desk, |one| one.draft == both).await;
        ann.group(id).set_draft("");
        until(&mut list, |one| one.draft.is_empty()).await;

        let mut view = phone.group(id).view().await.expect("a member");
        ann.group(id).clear().await.expect("cleared");
        next(&mut view, Change::Hidden).await;
        assert_eq!(view.messages().count(), 0);
        assert!(!view.load_older(10).await.expect("nothing to load"));
        until(&mut list, |one| one.last.is_none() && one.unread == 0).await;
        let view = bob.group(id).view().await.expect("a member");
        assert!(view.get(first).is_some(), "nobody else notices");
        phone
            .group(id)
            .mute_for(Duration::from_secs(3600))
            .await
            .expect("muted");
        until(&mut desk, |one| one.muted_until_ms > 0).await;
    });
}

fn a_private_notice_reaches_one_member(eu: &Node, us: &Node) {
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let tea = super::sdk::open_group(&ann).await;
        let bob = connect(us, "bob", Carrier::WebSocket).await;
        let room = bob.group(tea.id());
        room.join("bob").await.expect("an open group");
        let mut view = room.view().await.expect("a member");
        let telling = async {
            while tea.tell(bob.user(), "please read the rules").await.is_err() {
                sleep(Duration::from_millis(1_100)).await;
            }
        };
        timeout(PATIENCE, telling).await.expect("told");
        next(&mut view, Change::Notices).await;
        let notice = &view.notices()[0];
        assert_eq!(notice.text, "please read the rules");
        assert_eq!(notice.sender, Some(ann.user()));
        assert_eq!(tea.notices().await, []);
        let refused = room.tell(ann.user(), "no").await;
        assert_matches!(refused, Err(ClientError::Fault(fault)) if fault.code == Code::Forbidden);
    });
}
