//! A user's conversations, sorted by the newest message, and the unread total.

use std::time::Duration;

use serde_json::{Value, json};

use super::groups::id;
use super::{ALL, App};
use crate::node::Node;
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
    let flags = ["--shards=2", "--link-previews=off"];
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
            json!([{ "id": buyer, "sub": "buyer", "name": "Buyer" }])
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
