//! Notes, scheduled messages and recalls, with the Rust SDK.

use std::time::{Duration, UNIX_EPOCH};

use folkmoot_client::{Carrier, Code, LocalStore, Post, SqliteStore};

use super::api::App;
use super::node::{Cluster, json};
use super::people::{builder, connect, make_group, runtime, until};

#[test]
fn notes_merge_and_a_scheduled_message_follows_its_group_without_its_author() {
    let cluster = Cluster::start(&["eu", "us"], &["--shards", "2"]);
    let (id, name) = make_group(&cluster.nodes[0], "lounge", "eu");
    runtime().block_on(async {
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let bob = connect(&cluster.nodes[1], "bob", Carrier::WebSocket).await;
        let (here, there) = (ann.group(id), bob.group(id));
        here.join("Ann").await.expect("joined");
        there.join("Bob").await.expect("joined");
        there.activate().await.expect("active");

        let mut hers = here.new_note();
        hers.set_text("Shopping\nmilk\n").expect("edited");
        // A new cluster needs a moment to agree on its rules.
        while let Err(error) = hers.sync().await {
            assert_eq!(error.code(), Some(Code::UnknownRequest), "{error}");
        }
        let mut his = there.note(hers.id()).await.expect("a note");
        his.splice(9, 0, "oat ").expect("edited");
        hers.set_text("Shopping\nmilk\n茶\n").expect("edited");
        his.sync().await.expect("saved");
        hers.sync().await.expect("saved");
        his.changed().await.expect("her line");
        assert_eq!(his.text(), "Shopping\noat milk\n茶\n");
        assert_eq!(hers.text(), his.text());
        let listed = here.notes().await.expect("a list").remove(0);
        assert_eq!(listed.title, "Shopping");
        assert_eq!(listed.writers, [ann.user(), bob.user()]);
        let refused = there.delete_note(hers.id()).await.expect_err("not his");
        assert_eq!(refused.code(), Some(Code::Forbidden));

        hers.set_text("Shopping\n").expect("edited");
        hers.sync().await.expect("saved");

        let at_ms = listed.changed_ms + 3_600_000;
        let cancelled = here.schedule(Post::text("never"), at_ms).await;
        let scheduled = here.schedule(Post::text("good morning"), at_ms).await;
        let cancelled = here.reschedule(cancelled.expect("scheduled"), None).await;
        cancelled.expect("cancelled");
        assert_eq!(there.scheduled().await.expect("a list"), []);
        assert_eq!(here.scheduled().await.expect("a list").len(), 1);
        let soon = listed.changed_ms + 3_000;
        let moved = here.reschedule(scheduled.expect("scheduled"), Some(soon));
        moved.await.expect("moved");
        ann.close().await;
        json(&cluster.nodes[0].ask(&["group", "rehome", &name, "us"]));

        let mut entries = there.entries().await.expect("active");
        while entries.next().await.expect("an entry").text().as_deref() != Some("good morning") {}
        his.splice(0, 0, "Our ").expect("edited");
        his.sync().await.expect("saved at the new home");
        let versions = his.versions().await.expect("they have moved too");
        assert_eq!(versions[0].text, "Shopping\noat milk\n茶\n");
        let last = there.send("good night").await.expect("committed");
        assert_eq!(entries.next().await.expect("an entry").seq(), last.seq);

        // Only the home of a user knows that the application has disabled the user.
        let shop = App::new(&cluster.nodes[0], "shop", "users");
        let ann = connect(&cluster.nodes[0], "ann", Carrier::Quic).await;
        let now_ms = there.notes().await.expect("a list")[0].changed_ms;
        let here = ann.group(id);
        let refused = here.schedule(Post::text("refused"), now_ms + 6_000).await;
        refused.expect("scheduled");
        let disable = serde_json::json!({ "disabled": true });
        let path = format!("/v1/users/{}", ann.user());
        assert_eq!(shop.patch(&path, disable).await.0, 200);
        let allowed = there.schedule(Post::text("allowed"), now_ms + 7_000).await;
        allowed.expect("scheduled");
        let next = entries.next().await.expect("an entry");
        assert_eq!(next.text().as_deref(), Some("allowed"));
        bob.close().await;
    });
}

#[test]
fn a_single_node_posts_no_scheduled_message_of_a_disabled_user() {
    let cluster = Cluster::start(&["eu"], &["--shards", "1"]);
    let node = &cluster.nodes[0];
    let (id, _) = make_group(node, "lounge", "eu");
    runtime().block_on(async {
        let shop = App::new(node, "shop", "users");
        let ann = connect(node, "ann", Carrier::Quic).await;
        let bob = connect(node, "bob", Carrier::Quic).await;
        let (hers, his) = (ann.group(id), bob.group(id));
        hers.join("Ann").await.expect("joined");
        his.join("Bob").await.expect("joined");
        his.activate().await.expect("active");
        let mut entries = his.entries().await.expect("active");
        let in_ms = |ms: u64| UNIX_EPOCH.elapsed().expect("a time").as_millis() as u64 + ms;
        // A new cluster needs a moment to agree on its rules.
        while let Err(error) = hers.schedule(Post::text("refused"), in_ms(4_000)).await {
            assert_eq!(error.code(), Some(Code::UnknownRequest), "{error}");
        }
        let disable = serde_json::json!({ "disabled": true });
        let path = format!("/v1/users/{}", ann.user());
        assert_eq!(shop.patch(&path, disable).await.0, 200);
        let allowed = his.schedule(Post::text("allowed"), in_ms(5_500)).await;
        allowed.expect("scheduled");
        loop {
            let entry = entries.next().await.expect("an entry");
            match entry.text().as_deref() {
                Some("allowed") => break,
                text => assert_ne!(text, Some("refused")),
            }
        }
        bob.close().await;
    });
}

#[test]
fn a_restarted_client_sends_its_edits_of_notes_and_deletes_a_text_recalled_in_a_gap() {
    let cluster = Cluster::start(&["eu"], &["--shards", "1"]);
    let node = &cluster.nodes[0];
    let (id, _) = make_group(node, "lounge", "eu");
    let folder = tempfile::tempdir().expect("a folder");
    let store = || SqliteStore::new(folder.path().join("store"));
    runtime().block_on(async {
        let start = |store| builder(node, "ann", Carrier::Quic).store(store).connect();
        let first = store();
        let archive = first.archive().expect("it has one");
        let ann = start(first).await.expect("a session");
        let group = ann.group(id);
        let mut old = group.new_note();
        old.set_text("Shopping\n").expect("edited");
        // A new cluster needs a moment to agree on its rules.
        while let Err(error) = old.sync().await {
            assert_eq!(error.code(), Some(Code::UnknownRequest), "{error}");
        }
        let secret = group.send("secret").await.expect("committed").seq;
        let last = group.send("stays").await.expect("committed").seq;
        drop(group.view().await.expect("a view"));
        group.recall(secret).await.expect("recalled");
        let after = group.send("after the gap").await.expect("committed").seq;
        let after = group.message(after).await.expect("an answer");
        archive.keep(vec![after.expect("the message").entry]);
        assert_eq!(archive.search("secret", None, 9).await.len(), 1);

        ann.pause().await;
        let (mut new, mut discarded) = (group.new_note(), group.new_note());
        old.set_text("Shopping\nmilk\n").expect("edited");
        new.set_text("Guests\n").expect("edited");
        discarded.set_text("Never synced\n").expect("edited");
        let offline = async { tokio::join!(old.sync(), new.sync()) };
        let offline = tokio::time::timeout(Duration::from_millis(100), offline).await;
        assert!(offline.is_err());
        assert_eq!(archive.note_edits().await.len(), 2);
        ann.close().await;

        let second = store();
        let archive = second.archive().expect("it has one");
        let ann = start(second).await.expect("the same store");
        let group = ann.group(id);
        let _view = group.view().await.expect("a view");
        until("both notes are sent, and the text is deleted", || async {
            let is_deleted = archive.search("secret", None, 9).await.is_empty();
            (is_deleted && archive.note_edits().await.is_empty()).then_some(())
        })
        .await;
        assert_eq!(archive.search("stays", None, 9).await[0].seq(), last);
        assert_eq!(group.notes().await.expect("a list").len(), 2);
        for (note, text) in [(old.id(), "Shopping\nmilk\n"), (new.id(), "Guests\n")] {
            assert_eq!(group.note(note).await.expect("a note").text(), text);
        }
    });
}
