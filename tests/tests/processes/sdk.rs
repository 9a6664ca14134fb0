//! The calls of the Rust SDK that no other test here makes, on a real node.

use std::time::Duration;

use folkmoot_client::proto::{MemberSelf, Role};
use folkmoot_client::{
    Carrier, Client, ClientBuilder, ClientError, Code, DeviceId, Event, FileStore, Group, NewGroup,
    Range, SendOptions, Start, badge,
};
use tokio::time::{sleep, timeout};

use super::node::Node;
use super::people::{connect, cursor_of, runtime};
use super::tentative::PATIENCE;

/// A group of Ann that everybody can join.
pub async fn open_group(ann: &Client) -> Group {
    let wanted = NewGroup {
        name: "lounge".into(),
        nick: "Ann".into(),
        open: true,
        member_cap: 20,
        ..NewGroup::default()
    };
    ann.create_group(wanted).await.expect("made")
}

/// Repeats a call until its answer is as wanted. Nodes store some changes after a moment.
async fn eventually<T>(mut call: impl AsyncFnMut() -> Option<T>) -> T {
    let look = async {
        loop {
            if let Some(found) = call().await {
                return found;
            }
            sleep(Duration::from_millis(50)).await;
        }
    };
    timeout(PATIENCE, look).await.expect("it happens")
}

/// A client that trusts the certificate file of the node.
pub fn builder(node: &Node) -> ClientBuilder {
    let certificate = std::fs::read_to_string(node.data.join("edge.crt")).expect("a certificate");
    let token = node.at.token("ann");
    Client::builder()
        .edges([node.at.listen.clone()])
        .trust_ca_pem(&certificate)
        .token_with(move || {
            let token = token.clone();
            async move { Ok(token) }
        })
}

#[test]
fn the_calls_for_groups_history_members_and_stores_work() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    // This step counts all unread messages of Bob, so it is the first.
    groups_and_direct_groups_are_made_and_listed(&node);
    history_receipts_and_read_positions(&node);
    members_are_found_changed_and_removed(&node);
    a_stored_client_continues_after_a_restart(&node);
}

fn groups_and_direct_groups_are_made_and_listed(node: &Node) {
    runtime().block_on(async {
        let ann = builder(node).device(DeviceId(7)).name("test/1");
        let ann = ann.connect().await.expect("a session");
        assert_eq!(ann.device(), DeviceId(7));
        let bob = connect(node, "bob", Carrier::WebSocket).await;
        let mut news = bob.events();
        let group = open_group(&ann).await;
        let info = group.info().await.expect("a member");
        let value = info.value.expect("a value");
        assert_eq!((value.name.as_str(), value.member_cap), ("lounge", 20));

        let direct = ann.open_direct(bob.user()).await.expect("made");
        direct.send("are you there?").await.expect("committed");
        let bump = async {
            loop {
                if let Some(Event::Bump { group, unread, .. }) = news.next().await {
                    return (group, unread);
                }
            }
        };
        let bump = timeout(PATIENCE, bump).await.expect("news");
        assert_eq!(bump, (direct.id(), 1));
        let same = bob.open_direct(ann.user()).await.expect("it is there");
        assert_eq!(same.id(), direct.id());

        let ids = [&group, &direct].map(|group| group.id().to_bytes());
        eventually(async || {
            let listed = ann.list_groups().await.expect("a list");
            let has = |id| listed.iter().any(|one| one.group == id);
            ids.iter().all(has).then_some(())
        })
        .await;
        let unread = bob.unread().await.expect("counts").groups;
        assert_eq!(unread.len(), 1);
        assert_eq!(badge(unread[0].unread), "1");
        bob.close().await;
        let closed = bob.list_groups().await;
        assert_eq!(closed, Err(ClientError::Closed));
    });
}

fn history_receipts_and_read_positions(node: &Node) {
    runtime().block_on(async {
        let ann = connect(node, "ann", Carrier::Quic).await;
        let bob = connect(node, "bob", Carrier::WebSocket).await;
        let anns = open_group(&ann).await;
        let bobs = bob.group(anns.id());
        bobs.join("Bob").await.expect("the group is open");
        let first = anns.send("one").await.expect("committed").seq;
        let answer = SendOptions {
            reply_to: first,
            mentions: vec![bob.user()],
            ..SendOptions::text("two")
        };
        let last = anns.send_with(answer).await.expect("committed").seq;

        let page = |after, before, backward| Range {
            after,
            before,
            limit: 1,
            backward,
        };
        let seqs = async |range| {
            let page = bobs.history(range).await.expect("a page");
            let covers = page.covers.unwrap_or_default();
            (page.entries.len(), covers.from, covers.to)
        };
        assert_eq!(seqs(page(first, 0, false)).await, (1, last, last));
        assert_eq!(seqs(page(0, last, true)).await, (1, first, first));
        // The end, and behind it.
        assert_eq!(seqs(page(last, 0, false)).await.0, 0);
        assert_eq!(seqs(page(last + 9, 0, false)).await, (0, 0, 0));

        let mut recent = bobs.entries_from(Start::Recent(1)).await.expect("active");
        let entry = recent.next().await.expect("the newest");
        assert_eq!((entry.seq(), entry.text().as_deref()), (last, Some("two")));
        assert_eq!(entry.header.reply_to, first);
        bobs.deactivate().await.expect("the client is open");
        assert_eq!(recent.next().await, None);
        let activated = bobs.activate().await.expect("a member");
        assert_eq!(activated.head.expect("a head").seq, last);

        bobs.mark_read(last).await.expect("it is there");
        cursor_of(&anns, bob.user(), last).await;
        let readers = eventually(async || {
            let receipts = anns.receipts(&[first, last]).await.expect("counts");
            (receipts.readers == [2, 2]).then_some(receipts.members)
        });
        assert_eq!(readers.await, 2);
        let readers = anns.read_by(last, Default::default()).await;
        assert_eq!(readers.expect("a page").members.len(), 2);
        let others = anns.not_read_by(last, Default::default()).await;
        assert_eq!(others.expect("a page").members.len(), 0);
    });
}

fn members_are_found_changed_and_removed(node: &Node) {
    runtime().block_on(async {
        let ann = connect(node, "ann", Carrier::Quic).await;
        let bob = connect(node, "bob", Carrier::WebSocket).await;
        let anns = open_group(&ann).await;
        let bobs = bob.group(anns.id());
        bobs.join("Bob").await.expect("the group is open");
        bobs.rename("Bob", "Rob").await.expect("free");
        let page = anns.members_by_nick("ro", Default::default(), 10).await;
        assert_eq!(page.expect("a page").members[0].user, bob.user().to_bytes());
        let owners = anns.members_of_role(Role::Owner, Default::default(), 10);
        let owners = owners.await.expect("a page").members;
        assert_eq!(owners[0].user, ann.user().to_bytes());
        let page = anns.members(Default::default(), 1).await.expect("a page");
        let rest = anns.members(page.next, 0).await.expect("a page");
        assert_eq!((page.members.len(), rest.members.len()), (1, 1));

        let before = anns.digests().await.expect("a member");
        let own = MemberSelf {
            nick: "Rob".into(),
            ..MemberSelf::default()
        };
        bobs.update_self(own).await.expect("a member");
        bobs.activate().await.expect("a member");
        bobs.typing().await.expect("a small group");
        bobs.stopped_typing().await.expect("a small group");
        anns.remove(bob.user()).await.expect("an owner may");
        let after = anns.digests().await.expect("a member");
        assert_ne!(before.rows, after.rows);
        let lost = eventually(async || bobs.history(Range::default()).await.err()).await;
        assert_eq!(lost.code(), Some(Code::NotFound));
    });
}

/// An application that restarts: it reads on where it was, as the same device.
fn a_stored_client_continues_after_a_restart(node: &Node) {
    let folder = tempfile::tempdir().expect("a folder");
    let store = || FileStore::new(folder.path().join("client"));
    runtime().block_on(async {
        let ann = builder(node).store(store()).connect().await;
        let ann = ann.expect("a session");
        let (device, group) = (ann.device(), open_group(&ann).await);
        let last = group.send("one").await.expect("committed").seq;
        let mut entries = group.entries().await.expect("active");
        while entries.next().await.expect("an entry").seq() < last {}
        group.send("two").await.expect("committed");
        // Asking for the next entry finishes the one before it.
        let next = entries.next().await.expect("an entry");
        assert_eq!(next.text().as_deref(), Some("two"));
        ann.close().await;

        let ann = builder(node).store(store()).connect().await;
        let ann = ann.expect("a session");
        assert_eq!(ann.device(), device);
        let mut entries = ann.group(group.id()).entries().await.expect("active");
        let next = entries.next().await.expect("an entry");
        assert_eq!(next.text().as_deref(), Some("two"), "it was not finished");
    });
}
