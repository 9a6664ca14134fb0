//! The inbox across regions, and pages of a log that is full of replies.

use folkmoot_client::{Carrier, Client, GroupId, Post, Settings};
use serde_json::json;

use super::api::App;
use super::node::Cluster;
use super::people::{connect, make_group, runtime, until};

/// The unread mentions, and the threads with unread replies.
async fn unread(client: &Client, groups: &[GroupId]) -> Option<(u32, usize)> {
    let inbox = client.inbox(groups).await.ok()?;
    let mentions = inbox.groups.values().map(|group| group.unread_mentions);
    let threads = inbox.groups.values().flat_map(|group| &group.threads);
    let threads = threads.filter(|thread| thread.unread > 0).count();
    inbox.unknown.is_empty().then(|| (mentions.sum(), threads))
}

#[test]
fn the_inbox_has_three_regions_and_reading_empties_it_everywhere() {
    let regions = ["eu", "us", "asia"];
    let cluster = Cluster::start(&regions, &[]);
    let nodes = &cluster.nodes;
    let groups = regions.map(|region| make_group(&nodes[0], region, region).0);
    runtime().block_on(async {
        let ann = connect(&nodes[0], "ann", Carrier::Quic).await;
        let bob = connect(&nodes[1], "bob", Carrier::Quic).await;
        let mut roots = Vec::new();
        for id in groups {
            let group = ann.group(id);
            let apart = || async { group.set(Settings::new().threads_apart()).await.ok() };
            until("all nodes know each other's version", apart).await;
            bob.group(id).join("bob").await.expect("an open group");
            roots.push(group.send("tea?").await.expect("said").seq);
        }
        let posts = [
            Post::text("you").mention(ann.user()),
            Post::text("yes").reply_to(roots[1]),
            Post::text("green").thread(roots[2]),
        ];
        let mut seqs = Vec::new();
        for (id, post) in groups.into_iter().zip(posts) {
            seqs.push(bob.group(id).post(post).await.expect("said").seq);
        }
        let phone = connect(&nodes[2], "ann", Carrier::WebSocket).await;
        let shows = async |wanted| {
            let look = || async { unread(&phone, &groups).await.filter(|is| *is == wanted) };
            until("the inbox", look).await
        };
        shows((2, 1)).await;
        for at in 0..2 {
            let group = ann.group(groups[at]);
            group.mark_read(seqs[at]).await.expect("read");
        }
        let group = ann.group(groups[2]);
        let marked = group.mark_thread_read(roots[2], seqs[2]).await;
        marked.expect("read");
        shows((0, 0)).await;
    });
}

#[test]
fn after_6000_replies_a_page_has_50_messages() {
    let cluster = Cluster::start(
        &["eu"],
        &["--sends-per-second=100000", "--sends-burst=100000"],
    );
    let node = &cluster.nodes[0];
    let (id, name) = make_group(node, "lounge", "eu");
    let app = App::new(node, "shop", "messages,groups");
    runtime().block_on(async {
        let ann = super::people::builder(node, "ann", Carrier::Quic).pipeline(32);
        let ann = ann.connect().await.expect("a session");
        let group = ann.group(id);
        let apart = || async { group.set(Settings::new().threads_apart()).await.ok() };
        until("the node has raised the apply version", apart).await;
        let mut receipts = Vec::new();
        for number in 0..6_060 {
            let post = Post::text("tea").thread(if number < 60 { 0 } else { 3 });
            receipts.push(group.submit(post).await.expect("queued"));
            if receipts.len() == 60 {
                for receipt in receipts.drain(..) {
                    receipt.await.expect("said");
                }
            }
        }
        let view = group.view().await.expect("a member");
        let in_timeline = view.messages().filter(|one| one.thread().is_none());
        assert!(in_timeline.count() >= 50);
        assert!(view.messages().count() <= 112, "the view skips the replies");

        let path = format!("/v1/groups/{name}/messages?replies=false");
        let (status, page) = app.get(&path).await;
        assert_eq!(status, 200, "{page}");
        let entries = page["entries"].as_array().expect("a list");
        assert_eq!((entries.len(), &entries[49]["seq"]), (50, &json!(62)));
        let (_, rest) = app.get(&format!("{path}&before={}", page["next"])).await;
        assert_eq!(rest["entries"].as_array().map(Vec::len), Some(12));
    });
}
