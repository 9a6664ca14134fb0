//! Old messages that an application migrates through the HTTP API.

use folkmoot_client::Carrier;
use reqwest::Method;
use serde_json::{Value, json};

use super::groups::id;
use super::{ALL, App, answer, refused};
use crate::full_size;
use crate::node::Node;
use crate::people::{connect, runtime, until};

const LONG_AGO_MS: u64 = 1_600_000_000_000;

/// The message with this number in the other system. Its author is a member, a former member or the
/// system, and every tenth one answers in the thread of the first.
fn old(number: u64) -> Value {
    let author = [Some("sub:ann"), Some("sub:former"), None][number as usize % 3];
    let parent = (number % 10 == 9).then_some("m0");
    json!({
        "id": format!("m{number}"), "time_ms": LONG_AGO_MS + number * 1_000, "as": author,
        "text": format!("Old text {number}"), "kind": "shop.offer", "data": { "number": number },
        "reply_to": parent, "thread": parent, "mentions": ["sub:bob"],
    })
}

async fn send(app: &App, group: &str, messages: &[Value]) -> (u16, Value) {
    let path = format!("/v1/groups/{group}/migrated-messages");
    app.post(&path, json!({ "messages": messages })).await
}

/// Migrates messages in batches of this size, each with its newest message first. Returns their seqs.
async fn migrate(app: &App, group: &str, messages: &[Value], size: usize) -> Vec<u64> {
    let mut seqs = Vec::new();
    for batch in messages.chunks(size) {
        let batch = Vec::from_iter(batch.iter().rev().cloned());
        let (status, placed) = send(app, group, &batch).await;
        assert_eq!(status, 200, "{placed}");
        let placed = placed["messages"].as_array().expect("messages").iter();
        seqs.extend(placed.rev().map(|one| one["seq"].as_u64().expect("a seq")));
    }
    seqs
}

async fn all_messages(app: &App, group: &str) -> Vec<Value> {
    let (mut all, mut after) = (Vec::new(), Some(0));
    while let Some(seq) = after {
        let path = format!("/v1/groups/{group}/messages?events=false&limit=100&after={seq}");
        let (status, page) = app.get(&path).await;
        assert_eq!(status, 200, "{page}");
        all.extend_from_slice(page["entries"].as_array().expect("entries"));
        after = page["next"].as_u64();
    }
    all
}

#[test]
fn a_migration_survives_a_kill_live_messages_and_bad_input() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = ["--shards=1", "--link-previews=off"];
    let mut node = Node::start(&folder.path().join("node"), &flags, &[]);
    let shop = App::new(&node, "shop", &format!("{ALL},migrate"));
    let count = if full_size() { 20_000 } else { 1_200 };
    let source = Vec::from_iter((0..count).map(old));
    let (group, first_seqs) = runtime().block_on(async {
        for (sub, name) in [("ann", "Ann"), ("bob", "Bob"), ("former", "Fay")] {
            shop.user(sub, name).await;
        }
        let new = json!({ "name": "Bike", "members": ["sub:ann", "sub:bob"] });
        let group = id(shop.ask(Method::PUT, "/v1/group-keys/bike", new).await);
        let seqs = migrate(&shop, &group, &source[..700], 500).await;
        let live = format!("/v1/groups/{group}/messages?as=sub:ann");
        assert_eq!(shop.post(&live, json!({ "text": "Live" })).await.0, 201);
        (group, seqs)
    });
    node.kill();
    node.again();
    let shop = &shop.at(&node);
    runtime().block_on(async {
        until("the restarted node", || async {
            (send(shop, &group, &source[..1]).await.0 == 200).then_some(())
        })
        .await;
        let seqs = migrate(shop, &group, &source, 333).await;
        assert_eq!(seqs[..700], first_seqs[..]);

        let mut read = all_messages(shop, &group).await;
        assert_eq!(read.remove(700)["text"], "Live");
        assert_eq!(read.len(), source.len());
        for ((entry, message), seq) in read.iter().zip(&source).zip(&seqs) {
            for field in ["time_ms", "text", "data"] {
                assert_eq!(entry[field], message[field], "{entry}");
            }
            let author = message["as"].as_str().map(|user| &user["sub:".len()..]);
            let thread = message["thread"].is_string().then_some(seqs[0]);
            assert_eq!(
                json!([entry["seq"], entry["sub"], entry["thread"], entry["key"]]),
                json!([seq, author, thread, "shop"])
            );
        }
        let (_, unread) = shop.get("/v1/users/sub:bob/unread").await;
        let unread = &unread["groups"][0];
        assert_eq!(json!([unread["unread"], unread["mentions"]]), json!([1, 0]));
        let bob = connect(&node, "bob", Carrier::Quic).await;
        let open = bob.group(group.parse().expect("an id"));
        let seen = open.message(seqs[1]).await.expect("read");
        let seen = seen.expect("a message");
        assert_eq!(seen.text.as_deref(), Some("Old text 1"));
        assert_eq!(seen.entry.header.time_ms(), LONG_AGO_MS + 1_000);

        bad_input_adds_nothing(&node, shop).await;
        a_direct_chat_takes_files_and_only_its_two_people(&node, shop).await;
        an_erasure_finds_the_messages_of_a_former_member(shop).await;
        let audit = node.json(&["audit"]).to_string();
        assert!(audit.contains("message.migrate") && !audit.contains("Old text"));
    });
}

async fn bad_input_adds_nothing(node: &Node, shop: &App) {
    let group = id(shop.post("/v1/groups", json!({ "name": "Bad" })).await);
    let without_scope = App::new(node, "poster", ALL);
    assert_eq!(send(&without_scope, &group, &[old(0)]).await.0, 403);
    for (field, value, status) in [
        ("time_ms", json!(LONG_AGO_MS / 1_000), 400),
        ("as", json!("sub:nobody"), 404),
        ("text", json!(" "), 400),
        ("text", json!("x".repeat(70_000)), 413),
        ("thread", json!("unknown"), 400),
    ] {
        let mut bad = old(1);
        bad[field] = value;
        let (got, refusal) = send(shop, &group, &[old(0), bad]).await;
        assert_eq!(got, status, "{refusal}");
        assert!(refusal.to_string().contains("messages[1]: "), "{refusal}");
    }
    assert_eq!(all_messages(shop, &group).await.len(), 0);

    let new = json!({ "name": "Private", "history_from_join": true });
    let group = id(shop.post("/v1/groups", new).await);
    assert_eq!(refused(send(shop, &group, &[old(0)]).await).0, 400);
    let path = format!("/v1/groups/{group}/migrated-messages");
    let confirmed = json!({ "messages": [old(0)], "show_to_all_members": true });
    assert_eq!(shop.post(&path, confirmed).await.0, 200);
}

async fn a_direct_chat_takes_files_and_only_its_two_people(node: &Node, shop: &App) {
    let pair = json!({ "members": ["sub:ann", "sub:bob"] });
    let (_, chat) = shop.post("/v1/direct-chats", pair).await;
    let chat = chat["id"].as_str().expect("an id");
    let only_groups = App::new(node, "groups-only", "migrate");
    assert_eq!(send(&only_groups, chat, &[old(0)]).await.0, 403);
    assert_eq!(send(shop, chat, &[old(1)]).await.0, 403);
    let upload = format!("/v1/groups/{chat}/files?name=offer.txt");
    let file = id(answer(shop.request(Method::POST, &upload).body("100 euros")).await);
    let mut message = old(0);
    message["files"] = json!([file]);
    migrate(shop, chat, &[message], 1).await;
    assert_eq!(all_messages(shop, chat).await[0]["files"][0]["id"], file);
}

async fn an_erasure_finds_the_messages_of_a_former_member(shop: &App) {
    shop.user("erased", "Eve").await;
    let group = id(shop.post("/v1/groups", json!({ "name": "Erased" })).await);
    let mut message = old(0);
    message["as"] = json!("sub:erased");
    let messages = [message];
    let seqs = migrate(shop, &group, &messages, 1).await;
    assert_eq!(shop.delete("/v1/users/sub:erased").await.0, 200);
    let path = format!("/v1/groups/{group}/messages/{}", seqs[0]);
    until("the erased message", || async {
        let (status, entry) = shop.get(&path).await;
        (status == 404 || entry["recalled"] == true).then_some(())
    })
    .await;
    assert_eq!(migrate(shop, &group, &messages, 1).await, seqs);
}
