//! An application gives a group a picture, deletes the group, and uses its key again.

use reqwest::Method;
use serde_json::{Value, json};

use super::groups::id;
use super::{ALL, App, PIXEL, answer, refused};
use crate::node::Cluster;
use crate::people::{runtime, until};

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

async fn a_group_has_a_picture(shop: &App, path: &str) {
    let picture = format!("{path}/picture");
    let set = |bytes: &[u8]| answer(shop.request(Method::PUT, &picture).body(bytes.to_vec()));
    assert_eq!(refused(set(b"no picture").await).0, 400);
    assert_eq!(set(PIXEL).await.0, 204);
    assert!(shop.get(path).await.1["picture"].is_string());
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
        shop.user("ann", "Ann").await;
        let old = id(put(shop).await);
        let path = format!("/v1/groups/{old}");
        assert_eq!(shop.get(&path).await.1["key"], "order-7");
        // The other node now caches the key.
        assert_eq!(there.get(KEY).await.1["id"], old);
        a_group_has_a_picture(shop, &path).await;
        let (messages, evidence) = (format!("{path}/messages"), json!({ "text": "evidence" }));
        let (_, posted) = shop.post(&messages, evidence).await;
        assert!(posted["seq"].is_u64(), "{posted}");
        let held = eu.ask(&["hold", "add", "case-7", "--group", &old]);
        assert!(held.status.success(), "{held:?}");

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

        // Operators see the group's name until the nodes have removed its rows.
        let name = || eu.at.get(&path).expect("the group")["name"].clone();
        assert_eq!(name(), "Order 7");
        let ended = eu.ask(&["hold", "end", "case-7"]);
        assert!(ended.status.success(), "{ended:?}");
        until("the removal", || async { (name() == "").then_some(()) }).await;
        assert_eq!(delete(shop, &old).await, 204);
        assert_eq!(shop.get(KEY).await.1["id"], *new);
    });
}
