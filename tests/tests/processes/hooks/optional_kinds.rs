//! What events say about their group, and the kinds of events that a hook must name.

use std::collections::BTreeSet;
use std::time::Duration;

use folkmoot_client::{Carrier, GroupId};
use reqwest::Method;
use serde_json::{Value, json};

use super::super::api::App;
use super::super::node::{Cluster, Node, until};
use super::super::people::{connect, runtime};
use super::{LOCAL, Receiver, add, hooks, leader};

const FLAGS: [&str; 3] = [LOCAL, "--shards=1", "--link-previews=off"];
const SCOPES: &str = "users,groups,messages,moderation";
/// The receiver refuses events at this path unless it is repaired.
const PATH: &str = "/elsewhere";

/// Adds a hook as soon as the new cluster knows all kinds of events.
fn add_when_supported(node: &Node, args: &[&str]) {
    until("the hook", || {
        let added = node.ask(&[&["hook", "add"], args].concat());
        added.status.success().then_some(())
    });
}

/// The `data` of all calls of one kind at a path, with the repetitions.
fn received(receiver: &Receiver, path: &str, kind: &str) -> Vec<Value> {
    let calls = receiver.calls.lock();
    let events = calls.iter().filter(|call| call.path == path);
    let data = events.map(|call| &call.event["data"]);
    data.filter(|data| data["kind"] == kind).cloned().collect()
}

/// Waits for an event at `PATH` whose `field` has this value.
fn event_with(receiver: &Receiver, kind: &str, field: &str, value: &Value) -> Value {
    until(kind, || {
        let mut all = received(receiver, PATH, kind).into_iter();
        all.find(|data| data[field] == *value)
    })
}

/// Kills the node, and starts it again with a receiver that works and has forgotten everything.
fn restart(node: &mut Node, receiver: &Receiver) {
    node.kill();
    receiver.calls.lock().clear();
    receiver.repaired.lock().insert(PATH.to_owned());
    node.again();
    until("the node", || node.at.ready().then_some(()));
}

/// Creates these users, and a group of them under a key.
async fn listing(shop: &App, subs: &[&str]) -> GroupId {
    for sub in subs {
        shop.user(sub, &sub.to_uppercase()).await;
    }
    let members: Vec<String> = subs.iter().map(|sub| format!("sub:{sub}")).collect();
    let new = json!({ "name": "Bike", "members": members, "data": { "price": 90 } });
    let (status, group) = shop.ask(Method::PUT, "/v1/group-keys/bike", new).await;
    assert_eq!(status, 201, "{group}");
    group["id"].as_str().expect("an id").parse().expect("an id")
}

async fn ann_says(shop: &App, group: GroupId, text: &str) -> u64 {
    let path = format!("/v1/groups/{group}/messages?as=sub:ann");
    let (status, posted) = shop.post(&path, json!({ "text": text })).await;
    assert_eq!(status, 201, "{posted}");
    posted["seq"].as_u64().expect("a seq")
}

async fn mark_read(shop: &App, group: GroupId, sub: &str) {
    let path = format!("/v1/groups/{group}/members/sub:{sub}/read");
    assert_eq!(shop.ask(Method::PUT, &path, Value::Null).await.0, 204);
}

#[test]
fn reads_reactions_blocks_and_users_reach_the_hooks_that_name_them_also_after_a_crash() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(&folder.path().join("node"), &FLAGS, &[]);
    let (receiver, at) = Receiver::start();
    receiver.repaired.lock().insert(PATH.to_owned());
    let url = format!("{at}{PATH}");
    let kinds = [
        "--kind=read",
        "--kind=reaction",
        "--kind=block",
        "--kind=user",
    ];
    add_when_supported(&node, &[&[url.as_str()][..], &kinds[..]].concat());
    add(&node, &[&format!("{at}/plain")]);
    add(
        &node,
        &[
            &format!("{at}/large"),
            "--small-group=1",
            "--kind=read",
            "--kind=message",
        ],
    );

    let runtime = runtime();
    let shop = App::new(&node, "shop", SCOPES);
    // The shard stores the hook's first position before it sends the first event.
    let mut users = 0;
    until("the hook's first event", || {
        users += 1;
        runtime.block_on(shop.user(&format!("early-{users}"), "Early"));
        received(&receiver, PATH, "user").pop()
    });
    let group = runtime.block_on(listing(&shop, &["ann", "bob"]));
    let first = runtime.block_on(ann_says(&shop, group, "Still for sale"));
    runtime.block_on(mark_read(&shop, group, "bob"));
    let message = until("the message", || {
        received(&receiver, "/plain", "message").pop()
    });
    assert_eq!([&message["group_key"], &message["key"]], ["bike", "shop"]);
    assert_eq!(message["group_data"], json!({ "price": 90 }));
    let bob = event_with(&receiver, "user", "sub", &json!("bob"))["user"].clone();
    let recipient = json!({ "user": bob, "sub": "bob", "muted": false });
    assert_eq!(message["recipients"], json!([recipient]));
    let read = event_with(&receiver, "read", "sub", &json!("bob"));
    assert_eq!(read["seq"], first);
    assert_eq!(read["group_key"], "bike");
    let in_large = until("the message", || {
        received(&receiver, "/large", "message").pop()
    });
    assert_eq!(in_large["group_key"], "bike");
    assert_eq!(in_large.get("recipients"), None);

    // These changes reach the hook only from the node's next start.
    receiver.repaired.lock().clear();
    let second = runtime.block_on(ann_says(&shop, group, "Interested?"));
    runtime.block_on(async {
        mark_read(&shop, group, "bob").await;
        let ann = shop.user("ann", "ANN").await.parse().expect("an id");
        let bob = connect(&node, "bob", Carrier::Quic).await;
        bob.group(group)
            .react(first, "👍", true)
            .await
            .expect("a member");
        bob.people().set_status("Away").await.expect("stored");
        bob.people().block(ann, true).await.expect("stored");
    });
    assert!(received(&receiver, "/plain", "read").is_empty());
    assert!(received(&receiver, "/plain", "user").is_empty());
    assert!(received(&receiver, "/large", "read").is_empty());
    restart(&mut node, &receiver);
    until("the read", || {
        let reads = received(&receiver, PATH, "read");
        let is_bobs = |read: &Value| read["sub"] == "bob" && read["seq"] == second;
        reads.iter().any(is_bobs).then_some(())
    });
    let reaction = event_with(&receiver, "reaction", "user", &bob);
    assert_eq!(reaction["emojis"], json!(["👍"]));
    assert_eq!(reaction["seq"], first);
    let block = event_with(&receiver, "block", "user", &bob);
    assert_eq!(block["blocked"], true);
    assert_eq!(block["subject"], reaction["subject"]);
    let user = event_with(&receiver, "user", "status", &json!("Away"));
    assert_eq!(user["sub"], "bob");

    // Bob's block exists already, so only Ann's causes an event.
    let shop = shop.at(&node);
    for path in ["sub:bob/blocks/sub:ann", "sub:ann/blocks/sub:bob"] {
        let path = format!("/v1/users/{path}");
        let (status, _) = runtime.block_on(shop.ask(Method::PUT, &path, Value::Null));
        assert_eq!(status, 204);
    }
    event_with(&receiver, "block", "sub", &json!("ann"));
    for event in received(&receiver, PATH, "block") {
        assert!(event["user"] != bob || event["time_ms"] == block["time_ms"]);
    }
}

#[test]
fn an_unread_message_makes_one_event_for_each_person_who_waits_for_it_also_after_a_crash() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(&folder.path().join("node"), &FLAGS, &[]);
    let (receiver, at) = Receiver::start();
    let url = format!("{at}{PATH}");
    add_when_supported(&node, &[&url, "--kind=unread", "--unread-after-seconds=1"]);
    let slow = format!("{at}/slow");
    add(&node, &[&slow, "--kind=unread", "--kind=message"]);
    assert_eq!(hooks(&node)[1]["unread_after_seconds"], 600);

    let runtime = runtime();
    let shop = App::new(&node, "shop", SCOPES);
    let subs = ["ann", "bob", "cid", "dan", "eve", "fay"];
    let group = runtime.block_on(listing(&shop, &subs));
    runtime.block_on(async {
        let fay = format!("/v1/users/{}", shop.user("fay", "FAY").await);
        assert_eq!(shop.patch(&fay, json!({ "disabled": true })).await.0, 200);
        let cid = connect(&node, "cid", Carrier::Quic).await.group(group);
        cid.mute_for(Duration::from_secs(3_600))
            .await
            .expect("a member");
        let ann = shop.user("ann", "ANN").await.parse().expect("an id");
        let dan = connect(&node, "dan", Carrier::Quic).await;
        dan.people().block(ann, true).await.expect("stored");
        let recalled = ann_says(&shop, group, "recalled").await;
        ann_says(&shop, group, "one").await;
        ann_says(&shop, group, "two").await;
        let path = format!("/v1/groups/{group}/messages/{recalled}");
        let (status, answer) = shop.delete(&path).await;
        assert!(status < 300, "{answer}");
        mark_read(&shop, group, "eve").await;
    });
    until("the messages of a hook that waits for ten minutes", || {
        (received(&receiver, "/slow", "message").len() >= 3).then_some(())
    });
    restart(&mut node, &receiver);
    let event = event_with(&receiver, "unread", "sub", &json!("bob"));
    assert_eq!([&event["user_name"], &event["group_key"]], ["BOB", "bike"]);
    assert_eq!(event["unread"], 2);

    // Bob has not read, so only Eve hears of the third message.
    let shop = shop.at(&node);
    runtime.block_on(ann_says(&shop, group, "three"));
    event_with(&receiver, "unread", "sub", &json!("eve"));
    runtime.block_on(mark_read(&shop, group, "bob"));
    runtime.block_on(ann_says(&shop, group, "four"));
    let heard = until("Bob's second event", || {
        let events = received(&receiver, PATH, "unread");
        let line = |data: &Value| format!("{} {}", data["sub"], data["message"]["text"]);
        let heard: BTreeSet<String> = events.iter().map(line).collect();
        heard.contains(r#""bob" "four""#).then_some(heard)
    });
    let expected = [r#""bob" "four""#, r#""bob" "one""#, r#""eve" "three""#];
    assert_eq!(Vec::from_iter(heard), expected);
    assert!(received(&receiver, "/slow", "unread").is_empty());
}

#[test]
fn the_next_leader_reports_an_unread_message_under_the_same_id() {
    let mut cluster = Cluster::start(&["eu"; 3], &FLAGS);
    let (receiver, at) = Receiver::start();
    let (node, url) = (&cluster.nodes[0], format!("{at}{PATH}"));
    add_when_supported(node, &[&url, "--kind=unread", "--unread-after-seconds=1"]);
    let runtime = runtime();
    let shop = App::new(node, "shop", SCOPES);
    let group = runtime.block_on(listing(&shop, &["ann", "bob"]));
    runtime.block_on(ann_says(&shop, group, "one"));
    runtime.block_on(ann_says(&shop, group, "two"));
    // The receiver refuses the event, so it is still due when the leader dies.
    event_with(&receiver, "unread", "sub", &json!("bob"));
    let killed = until("a leader", || leader(node, &group.to_string()));
    let shop = shop.at(&cluster.nodes[(killed + 1) % 3]);
    cluster.nodes[killed].kill();
    let refused = receiver.calls.lock().len();
    receiver.repaired.lock().insert(PATH.to_owned());
    until("the event from the next leader", || {
        (receiver.calls.lock().len() > refused).then_some(())
    });

    // The event for Bob's answer comes after any further one for Bob.
    runtime.block_on(async {
        let path = format!("/v1/groups/{group}/messages?as=sub:bob");
        let (status, posted) = shop.post(&path, json!({ "text": "Sorry" })).await;
        assert_eq!(status, 201, "{posted}");
    });
    event_with(&receiver, "unread", "sub", &json!("ann"));
    let calls = receiver.calls.lock().clone();
    let events: BTreeSet<_> = calls
        .iter()
        .map(|call| {
            (
                &call.signature.0,
                call.event["data"]["message"]["text"].as_str(),
            )
        })
        .collect();
    assert_eq!(events.len(), 2, "{events:?}");
}
