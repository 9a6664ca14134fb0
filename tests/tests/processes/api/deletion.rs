//! An application gives a group a picture, deletes the group, and uses its key again.

use folkmoot_client::{Carrier, Client, SqliteStore};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::timeout;

use super::groups::id;
use super::{ALL, App, PIXEL, answer, refused};
use crate::node::{Cluster, Node};
use crate::packs::unzip;
use crate::people::{builder, runtime, until};
use crate::sdk::open_group;
use crate::tentative::PATIENCE;
use crate::traces::{found_in, unique};

const KEY: &str = "/v1/group-keys/order-7";

/// Every request has the same `Idempotency-Key`, as in an application that derives it from the key.
async fn put(app: &App) -> (u16, Value) {
    let new = json!({ "name": "Order 7", "members": ["sub:ann"] });
    let request = app.request(Method::PUT, KEY).json(&new);
    answer(request.header("idempotency-key", "order-7")).await
}

async fn delete(app: &App, group: &str) -> u16 {
    let path = format!("/v1/groups/{group}/delete");
    app.post(&path, Value::Null).await.0
}

/// Runs an `export` command. Returns the first line of the pack's groups, and the lines of that
/// group's messages and members.
fn export(node: &Node, command: &str, name: &str) -> (Value, Vec<Value>, Vec<Value>) {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("pack.zip");
    node.json(&[command, "export", name, file.to_str().expect("a path")]);
    let pack = unzip(&std::fs::read(file).expect("a pack"));
    let lines = |path: &str| -> Vec<Value> {
        let lines = serde_json::Deserializer::from_slice(&pack[path]).into_iter::<Value>();
        lines.map(|line| line.expect("JSON")).collect()
    };
    (
        lines("groups.jsonl").remove(0),
        lines("groups/1/messages.jsonl"),
        lines("groups/1/members.jsonl"),
    )
}

fn is_listed(node: &Node, group: &str) -> bool {
    let list = node.ask(&["group", "ls"]);
    assert!(list.status.success(), "{list:?}");
    String::from_utf8_lossy(&list.stdout).contains(group)
}

async fn a_group_has_a_picture(shop: &App, path: &str) {
    let picture = format!("{path}/picture");
    let set = |bytes: &[u8]| answer(shop.request(Method::PUT, &picture).body(bytes.to_vec()));
    assert_eq!(refused(set(b"no picture").await).0, 400);
    assert_eq!(set(PIXEL).await.0, 204);
    let (_, group) = shop.get(path).await;
    assert!(group["picture"].is_string());
    assert_eq!(set(PIXEL).await.0, 204);
    assert_eq!(shop.get(path).await.1["picture"], group["picture"]);
    let download = shop.request(Method::GET, &picture).send().await;
    let download = download.expect("an answer").bytes().await;
    assert!(download.expect("all of it").starts_with(b"GIF8"));
    assert_eq!(shop.delete(&picture).await.0, 204);
    assert_eq!(shop.get(path).await.1["picture"], Value::Null);
    assert_eq!(refused(shop.get(&picture).await).0, 404);
}

#[test]
fn a_deleted_group_frees_its_key_at_once_and_goes_when_its_hold_ends() {
    let flags = ["--shards=1", "--link-previews=off", "--purge-every=1"];
    let cluster = Cluster::start(&["eu", "us"], &flags);
    let (eu, us) = (&cluster.nodes[0], &cluster.nodes[1]);
    runtime().block_on(async {
        let shop = &App::new(eu, "shop", ALL);
        let there = &shop.at(us);
        until("the key in the other region", || async {
            (there.get("/v1/users/sub:nobody").await.0 != 401).then_some(())
        })
        .await;
        let (ann, text) = (shop.user("ann", "Ann").await, unique("evidence"));
        let old = id(put(shop).await);
        let path = format!("/v1/groups/{old}");
        assert_eq!(shop.get(&path).await.1["key"], "order-7");
        // The other node now caches the key.
        assert_eq!(there.get(KEY).await.1["id"], old);
        a_group_has_a_picture(shop, &path).await;
        let (messages, evidence) = (format!("{path}/messages"), json!({ "text": text }));
        let (_, posted) = shop.post(&messages, evidence).await;
        assert!(posted["seq"].is_u64(), "{posted}");
        let held = eu.ask(&["hold", "add", "case-7", "--group", &old]);
        assert!(held.status.success(), "{held:?}");
        assert_eq!(export(eu, "group", &old).0["key"], "order-7");
        assert!(is_listed(eu, &old));

        assert_eq!(delete(shop, &old).await, 204);
        for gone in [path.as_str(), messages.as_str(), KEY] {
            assert_eq!(refused(there.get(gone).await).0, 404, "{gone}");
        }
        let (one, other) = tokio::join!(put(shop), put(there));
        assert!(one.0.max(other.0) == 201, "{one:?} {other:?}");
        let new = &one.1["id"];
        assert!(*new == other.1["id"] && *new != old, "{one:?} {other:?}");
        assert_eq!(delete(there, &old).await, 204);
        assert_eq!(there.get(KEY).await.1["id"], *new);
        until("only the new group in Ann's list", || async {
            let (_, list) = shop.get("/v1/users/sub:ann/groups").await;
            let groups = list["groups"].as_array()?;
            (groups.len() == 1 && groups[0]["id"] == *new && groups[0]["key"] == "order-7")
                .then_some(())
        })
        .await;

        assert!(!is_listed(eu, &old));
        let (group, said, members) = export(eu, "hold", "case-7");
        assert_eq!(group["key"], "order-7");
        assert!(said.iter().any(|one| one["text"] == text), "{said:?}");
        assert!(
            members.iter().any(|one| one["person"] == ann),
            "{members:?}"
        );

        // Operators see the group's name until the nodes have removed its rows.
        let name = || eu.at.get(&path).expect("the group")["name"].clone();
        assert_eq!(name(), "Order 7");
        let ended = eu.ask(&["hold", "end", "case-7"]);
        assert!(ended.status.success(), "{ended:?}");
        until("the removal", || async { (name() == "").then_some(()) }).await;
        assert_eq!(delete(shop, &old).await, 204);
        assert_eq!(shop.get(KEY).await.1["id"], *new);
        until("disks without the message", || async {
            let is_clean = |node: &Node| found_in(&node.data, &[text.as_str()]).is_empty();
            (is_clean(eu) && is_clean(us)).then_some(())
        })
        .await;
    });
}

/// Waits until the client's store has this number of messages with `text`.
async fn stores(client: &Client, text: &str, count: usize) {
    until(text, || async {
        (client.search(text, 9).await.len() == count).then_some(())
    })
    .await;
}

#[test]
fn a_store_drops_the_messages_of_a_deleted_group_but_not_of_a_left_one() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = &Node::start(&folder.path().join("node"), &["--link-previews=off"], &[]);
    runtime().block_on(async {
        let shop = &App::new(node, "shop", ALL);
        let store = SqliteStore::new(folder.path().join("store"));
        let bob = builder(node, "bob", Carrier::Quic).store(store).connect();
        let bob = bob.await.expect("a session");
        let ann = builder(node, "ann", Carrier::Quic).connect();
        let ann = ann.await.expect("a session");
        let mut groups = Vec::new();
        for text in ["left", "open", "listed"] {
            let group = bob.group(open_group(&ann).await.id());
            group.join("Bob").await.expect("the group is open");
            let mut view = group.view().await.expect("a member");
            let seq = group.send(text).await.expect("sent").seq;
            while view.get(seq).is_none() {
                let change = timeout(PATIENCE, view.next()).await;
                change.expect("a change").expect("the view has not ended");
            }
            stores(&bob, text, 1).await;
            groups.push((group, view));
        }
        let [open, listed] = [1, 2].map(|at| groups[at].0.id().to_string());

        groups[0].0.leave().await.expect("a member may leave");
        assert_eq!(delete(shop, &open).await, 204);
        stores(&bob, "open", 0).await;

        // The next client learns of a deletion from its list alone.
        let mut list = bob.conversations().await.expect("the list");
        while list.list().len() != 1 {
            let change = timeout(PATIENCE, list.next()).await;
            change.expect("a change").expect("the client is open");
        }
        bob.close().await;
        assert_eq!(delete(shop, &listed).await, 204);
        let store = SqliteStore::new(folder.path().join("store"));
        let bob = builder(node, "bob", Carrier::Quic).store(store).connect();
        let bob = bob.await.expect("a session");
        let mut list = bob.conversations().await.expect("the stored list");
        tokio::spawn(async move { while list.next().await.is_some() {} });
        stores(&bob, "listed", 0).await;
        assert_eq!(bob.search("left", 9).await.len(), 1);
    });
}
