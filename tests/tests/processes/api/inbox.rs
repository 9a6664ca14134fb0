//! A user's conversations, sorted by the newest message, and the unread total.

use std::time::Duration;

use futures_util::stream::{self, StreamExt};
use serde_json::{Value, json};

use super::groups::id;
use super::{ALL, App};
use crate::full_size;
use crate::node::{Cluster, Node};
use crate::people::{runtime, until};

const SELLER: &str = "/v1/users/sub:seller";
/// The filter `{"state":"open"}`.
const OPEN: &str = "data=%7B%22state%22%3A%22open%22%7D";

async fn read(app: &App, rest: &str) -> Value {
    let (status, found) = app.get(&format!("{SELLER}/{rest}")).await;
    assert_eq!(status, 200, "{rest}: {found}");
    found
}

fn ids(page: &Value) -> Vec<&str> {
    let rows = page["conversations"].as_array().expect("a list").iter();
    rows.map(|row| row["id"].as_str().expect("an id")).collect()
}

async fn say(app: &App, group: &str) {
    // Times have milliseconds.
    tokio::time::sleep(Duration::from_millis(5)).await;
    let path = format!("/v1/groups/{group}/messages?as=sub:buyer");
    let offer = json!({ "text": "Ten?", "kind": "offer", "data": { "price": 10 } });
    let (status, posted) = app.post(&path, offer).await;
    assert_eq!(status, 201, "{posted}");
}

#[test]
fn a_server_reads_the_inbox_of_a_user() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = ["--shards=2", "--link-previews=off", "--named-members=2"];
    let node = &Node::start(&folder.path().join("node"), &flags, &[]);
    runtime().block_on(async {
        let shop = &App::new(node, "shop", ALL);
        shop.user("seller", "Seller").await;
        let buyer = shop.user("buyer", "Buyer").await;
        let members = ["sub:seller", "sub:buyer"];
        let mut groups = Vec::new();
        for state in ["open", "open", "closed", "open"] {
            let new = json!({ "name": "Bike", "members": members, "data": { "state": state } });
            groups.push(id(shop.post("/v1/groups", new).await));
        }
        let (_, chat) = shop
            .post("/v1/direct-chats", json!({ "members": members }))
            .await;
        groups.push(chat["id"].as_str().expect("an id").to_owned());
        for group in groups.iter().rev() {
            say(shop, group).await;
        }
        let rename = json!({ "name": "Red bike" });
        assert_eq!(
            shop.patch(&format!("/v1/groups/{}", groups[3]), rename)
                .await
                .0,
            200
        );
        until("all conversations", || async {
            (read(shop, "unread/total").await["unread"] == 5).then_some(())
        })
        .await;
        assert_eq!(ids(&read(shop, "conversations").await), groups);
        assert_eq!(
            read(shop, &format!("unread/total?{OPEN}")).await["conversations"],
            3
        );

        let first = read(shop, &format!("conversations?limit=2&{OPEN}")).await;
        assert_eq!(ids(&first), groups[..2].to_vec());
        let row = &first["conversations"][0];
        assert_eq!(
            row["others"],
            json!([{ "id": buyer, "sub": "buyer", "name": "Buyer", "picture": null }])
        );
        assert_eq!(row["data"], json!({ "state": "open" }));
        assert_eq!(row["last_message"]["data"], json!({ "price": 10 }));
        assert_eq!(row["last_message"]["time_ms"], row["active_ms"]);
        assert_eq!(row["unread"], 1);
        say(shop, &groups[3]).await;
        say(shop, &groups[0]).await;
        let next = first["next"].as_str().expect("a token");
        let second = read(shop, &format!("conversations?limit=2&{OPEN}&page={next}")).await;
        assert_eq!(ids(&second), groups[3..4].to_vec());
        assert_eq!(second["conversations"][0]["name"], "Red bike");
        assert!(second["next"].is_null() && second["missing"].is_null());

        shop.user("agent", "Agent").await;
        let agent = json!({ "members": ["sub:agent"] });
        let (status, _) = shop
            .post(&format!("/v1/groups/{}/members", groups[1]), agent)
            .await;
        assert!(status < 300, "{status}");
        let all = read(shop, "conversations").await;
        assert_eq!(ids(&all)[2], groups[1], "a join does not raise it");
        assert_eq!(all["conversations"][2]["others"], json!([]));
        let with_agent = until("the conversation in the agent's list", || async {
            let page = read(shop, "conversations?member=sub:agent").await;
            (page["conversations"] != json!([])).then_some(page)
        })
        .await;
        assert_eq!(ids(&with_agent), groups[1..2].to_vec());
        let total = read(shop, "unread/total?member=sub:agent").await;
        assert_eq!(total["conversations"], 1);
        let unknown = format!("{SELLER}/conversations?member=sub:nobody");
        assert_eq!(shop.get(&unknown).await.0, 404);

        for bad in [
            "limit=0",
            "page=00",
            "data=open",
            "unread=maybe",
            "state=open",
        ] {
            let (status, _) = shop.get(&format!("{SELLER}/conversations?{bad}")).await;
            assert_eq!(status, 400, "{bad}");
        }
        let no_direct = App::new(node, "no-direct", "read,as");
        assert_eq!(ids(&read(&no_direct, "conversations").await).len(), 4);
        assert_eq!(read(&no_direct, "unread/total").await["conversations"], 4);
        let with_buyer = read(&no_direct, "conversations?member=sub:buyer").await;
        assert_eq!(ids(&with_buyer).len(), 4);
        let no_as = App::new(node, "no-as", "read,direct");
        let key = node.json(&[
            "key",
            "create",
            "--name=one",
            "--scope=messages",
            "--group",
            &groups[0],
        ]);
        let one_group = App::with_key(node, key["key"].as_str().expect("a key"));
        for app in [&no_as, &one_group] {
            for rest in ["conversations", "unread/total"] {
                assert_eq!(app.get(&format!("{SELLER}/{rest}")).await.0, 403);
            }
        }
    });
}

/// Repeats a request until `missing` in its answer is as expected: a busy node can answer late.
async fn read_with(app: &App, rest: &str, missing: &Value) -> Value {
    until(rest, || async {
        let (status, found) = app.get(&format!("{SELLER}/{rest}")).await;
        (status == 200 && found["missing"] == *missing).then_some(found)
    })
    .await
}

/// Posts as the application. A region that has just restarted can refuse that at first.
async fn announce(app: &App, group: &str) {
    let path = format!("/v1/groups/{group}/messages");
    until("a message", || async {
        (app.post(&path, json!({ "text": "Paid" })).await.0 == 201).then_some(())
    })
    .await;
}

/// Creates a conversation of the seller with one message. Returns its id.
async fn order(app: &App, region: &str) -> String {
    let data = json!({ "region": region });
    let new = json!({ "name": "Order", "members": ["sub:seller"], "region": region, "data": data });
    let group = id(app.post("/v1/groups", new).await);
    announce(app, &group).await;
    group
}

/// Reads all pages, and checks that they have each of `expected` once. After each page, one of the
/// conversations that it has shown gets a message, and so do two that it has not.
async fn page_through(app: &App, expected: &[String], missing: &Value) {
    let (mut left, mut page) = (expected.to_vec(), String::new());
    loop {
        let found = read_with(app, &format!("conversations?limit=50{page}"), missing).await;
        let shown = ids(&found);
        for group in &shown {
            let at = left.iter().position(|other| other == group);
            left.remove(at.expect("no conversation comes twice"));
        }
        let Some(next) = found["next"].as_str() else {
            break;
        };
        page = format!("&page={next}");
        let unseen = left.first().into_iter().chain(left.last());
        for group in unseen.map(String::as_str).chain(shown.last().copied()) {
            announce(app, group).await;
        }
    }
    assert!(left.is_empty(), "lost: {left:?}");
}

#[test]
fn an_inbox_in_three_regions_says_what_is_missing_while_one_is_down() {
    let regions = ["eu", "us", "ap"];
    let in_each: usize = if full_size() { 3_334 } else { 100 };
    let mut cluster = Cluster::start(&regions, &["--shards=2", "--link-previews=off"]);
    runtime().block_on(async {
        let shop = &App::new(&cluster.nodes[0], "shop", ALL);
        shop.user("seller", "Seller").await;
        let mut groups: Vec<String> = Vec::new();
        for (node, region) in cluster.nodes.iter().zip(regions) {
            let there = &shop.at(node);
            until("the key and the seller in each region", || async {
                (there.get(SELLER).await.0 == 200).then_some(())
            })
            .await;
            let orders = stream::iter(0..in_each).map(|_| order(there, region));
            groups.extend(orders.buffered(16).collect::<Vec<_>>().await);
        }
        let nothing = &Value::Null;
        until("all conversations", || async {
            let total = read_with(shop, "unread/total", nothing).await;
            (total["conversations"] == groups.len()).then_some(())
        })
        .await;
        shop.user("near", "Near").await;
        let far = shop.at(&cluster.nodes[2]).user("far", "Far").await;
        let members = format!("/v1/groups/{}/members", groups[0]);
        let both = json!({ "members": ["sub:near", far] });
        let (status, added) = shop.post(&members, both).await;
        assert!(status < 300, "{added}");

        cluster.nodes[2].kill();
        let by_nick = json!({ "id": far, "sub": null, "name": "Far", "picture": null });
        until("the nick of the unreachable member", || async {
            let page = read_with(shop, "conversations?member=sub:near", nothing).await;
            let others = page["conversations"][0]["others"].as_array()?;
            others.contains(&by_nick).then_some(())
        })
        .await;
        let missing = &json!({ "count": in_each, "regions": ["ap"] });
        let total = read_with(shop, "unread/total", missing).await;
        assert_eq!(total["conversations"], 2 * in_each);
        page_through(shop, &groups[..2 * in_each], missing).await;

        cluster.nodes[2].again();
        page_through(shop, &groups, nothing).await;
        let newest = [in_each + 1, 1, 2 * in_each + 1].map(|at| groups[at].as_str());
        for group in newest.iter().rev() {
            // Times have milliseconds.
            tokio::time::sleep(Duration::from_millis(5)).await;
            announce(shop, group).await;
        }
        let first = read_with(shop, "conversations?limit=3", nothing).await;
        assert_eq!(ids(&first), newest);
        // The filter is `{"region":"ap"}`.
        let in_ap = "conversations?limit=1&data=%7B%22region%22%3A%22ap%22%7D";
        let first = read_with(shop, in_ap, nothing).await;
        assert_eq!(ids(&first), [newest[2]]);
        assert_eq!(first["conversations"][0]["last_message"]["text"], "Paid");
    });
}
