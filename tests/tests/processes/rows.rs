//! Data beside the log: read cursors, members and the profile, on the nodes of three
//! regions.

use axum::response::Html;
use folkmoot_client::{Carrier, Code, Post};
use folkmoot_crdt::profile::Profile;
use folkmoot_wire::limits;
use serde_json::Value;

use super::node::{Cluster, until};
use super::people::{self, connect, cursor_of, make_group, runtime};

/// A summary of a node's own copy of the group.
fn copy(cluster: &Cluster, at: usize, group: &str) -> Option<Value> {
    let number = (at + 1).to_string();
    // Ask another node each time.
    let asked = &cluster.nodes[(at + 1) % cluster.nodes.len()];
    let output = asked.ask(&["group", "show", group, "--at", &number]);
    let shown = output
        .status
        .success()
        .then(|| super::node::json(&output))?;
    Some(Value::from(vec![
        shown["seq"].clone(),
        shown["chain"].clone(),
        shown["members_listed"].clone(),
        shown["rows"].clone(),
        shown["rows_digest"].clone(),
        shown["digest_of_members"].clone(),
        shown["digest_of_cursors"].clone(),
        shown["digest_of_profile"].clone(),
    ]))
}

/// Waits until all nodes have the same data, and returns it.
fn agreed(cluster: &Cluster, group: &str) -> Value {
    until("all regions to hold the same", || {
        let copies: Option<Vec<Value>> = (0..cluster.nodes.len())
            .map(|at| copy(cluster, at, group))
            .collect();
        let copies = copies?;
        copies
            .windows(2)
            .all(|pair| pair[0] == pair[1])
            .then(|| copies[0].clone())
    })
}

#[test]
fn cursors_members_and_profile_are_the_same_in_all_regions() {
    let cluster = Cluster::start(&["eu", "us", "ap"], &["--shards", "2"]);
    let (id, group) = make_group(&cluster.nodes[1], "lounge", "us");
    let runtime = runtime();
    // While these users have the group open, their regions follow it.
    let _open = runtime.block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let bob = connect(&cluster.nodes[2], "bob", Carrier::WebSocket).await;
        let cid = connect(&cluster.nodes[1], "cid", Carrier::Quic).await;
        let (anns, bobs, cids) = (ann.group(id), bob.group(id), cid.group(id));
        bobs.join("Bob").await.expect("the group is open");
        cids.join("Cid").await.expect("the group is open");
        for group in [&anns, &bobs, &cids] {
            group.activate().await.expect("a member");
        }
        let first = anns.send("shall we?").await.expect("sent").seq;
        let second = bobs.send("we shall").await.expect("sent").seq;
        // Ann's own message moved her cursor; now she also reads Bob's.
        anns.mark_read(second).await.expect("it is there");
        cursor_of(&bobs, ann.user(), second).await;
        cids.mark_read(first).await.expect("it is there");
        cursor_of(&anns, cid.user(), first).await;
        cursor_of(&anns, bob.user(), second).await;
        let refused = cids.mark_read(second + 100).await;
        assert!(refused.is_err(), "no cursor passes the head");
        [ann, bob, cid]
    });
    let before = agreed(&cluster, &group);
    runtime.block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::WebSocket).await;
        let bob = connect(&cluster.nodes[2], "bob", Carrier::Quic).await;
        let anns = ann.group(id);
        let held = anns.profile().await.expect("a member");
        let mut profile = Profile::load(&held, limits::PROFILE_MAX).expect("a profile");
        let changes = profile
            .edit(&[7; 16], |edit| edit.set_topic("tea"))
            .expect("an edit");
        let changes = changes.into_iter().map(Into::into).collect();
        anns.update_profile(changes).await.expect("it fits");
        anns.rename("Ann", "Anna").await.expect("free");
        bob.group(id).leave().await.expect("a member");
    });
    // Bob was the only member in ap. That region no longer follows the group, so it does not hear
    // that the home deletes the tombstone of his membership, and with it his cursor.
    until("the home to delete Bob's tombstone", || {
        let home = &cluster.nodes[1].at;
        let deleted = home.metric("folkmoot_tombstones_total", &["collected"])?;
        (deleted > 0.0).then_some(())
    });
    let _reopened = runtime.block_on(async {
        let cid = connect(&cluster.nodes[2], "cid", Carrier::Quic).await;
        cid.group(id).activate().await.expect("a member");
        cid
    });
    let after = until("the changes in all regions", || {
        let after = agreed(&cluster, &group);
        (after[5] != before[5] && after[7] != before[7]).then_some(after)
    });
    assert_ne!(before[4], after[4], "the rows changed");
    assert_eq!((&before[2], &after[2]), (&3.into(), &2.into()), "members");
    runtime.block_on(async {
        for node in &cluster.nodes[1..] {
            let cid = connect(node, "cid", Carrier::Quic).await;
            let held = cid.group(id).profile().await.expect("a member");
            let profile = Profile::load(&held, limits::PROFILE_MAX).expect("a profile");
            assert_eq!(profile.topic(), "tea");
        }
    });
}

/// Serves a page on loopback, and returns its address.
async fn page() -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await;
    let listener = listener.expect("a port");
    let url = format!("http://{}/tea", listener.local_addr().expect("an address"));
    let site = axum::Router::new().fallback(async || Html("<title>Tea</title>"));
    tokio::spawn(async move { axum::serve(listener, site).await });
    url
}

#[test]
fn previews_do_not_reach_the_networks_of_hooks() {
    let cluster = Cluster::start(&["eu"], &["--shards=1", "--outgoing-networks=127.0.0.1"]);
    runtime().block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let preview = ann.preview_link(page().await).await;
        assert!(preview.expect("an answer").is_none());
    });
}

#[test]
fn receipts_and_link_previews_reach_another_region() {
    let flags = ["--shards", "1", "--preview-networks", "127.0.0.1"];
    let cluster = Cluster::start(&["eu", "us"], &flags);
    let (id, group) = make_group(&cluster.nodes[0], "lounge", "eu");
    let runtime = runtime();
    let _open = runtime.block_on(async {
        let url = page().await;
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let bob = connect(&cluster.nodes[1], "bob", Carrier::Quic).await;
        let cid = connect(&cluster.nodes[1], "cid", Carrier::WebSocket).await;
        let (anns, bobs, cids) = (ann.group(id), bob.group(id), cid.group(id));
        bobs.join("Bob").await.expect("the group is open");
        cids.join("Cid").await.expect("the group is open");
        cids.activate().await.expect("a member");
        // A new shard supports this a moment after its start.
        people::until("the setting", || async {
            cid.people().set_receipts(false).await.ok()
        })
        .await;

        let preview = ann.preview_link(&url).await.expect("an answer");
        let post = Post::text(format!("see {url}")).preview(preview.expect("a preview"));
        let seq = anns.post(post).await.expect("sent").seq;
        let message =
            people::until("the message", || async { cids.message(seq).await.ok()? }).await;
        assert_eq!(message.preview.expect("a preview").title, "Tea");
        cids.mark_read(seq).await.expect("it is there");
        cursor_of(&cids, cid.user(), seq).await;
        let before = anns.delivered().await.expect("a member");
        let reached = before.iter().filter(|(_, at)| **at >= seq);
        assert_eq!(reached.collect::<Vec<_>>(), [(&ann.user(), &seq)]);

        let _list = bob.conversations().await.expect("a list");
        people::until("the delivery", || async {
            (anns.delivered().await.ok()?.get(&bob.user()) == Some(&seq)).then_some(())
        })
        .await;
        assert_eq!(anns.receipts(&[seq]).await.expect("a member").readers, [1]);
        let refusal = cids.receipts(&[seq]).await.expect_err("his own are off");
        assert_eq!(refusal.code(), Some(Code::Forbidden));
        [ann, bob, cid]
    });
    agreed(&cluster, &group);
}
