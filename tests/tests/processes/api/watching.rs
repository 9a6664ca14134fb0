//! What an application does for a live room: a group by its key, and tokens for visitors.

use std::time::{SystemTime, UNIX_EPOCH};

use folkmoot_client::Carrier;
use reqwest::Method;
use serde_json::{Value, json};

use super::groups::id;
use super::{App, answer, refused};
use crate::node::Node;
use crate::people::{builder, until};

async fn put(app: &App, key: &str, group: &Value) -> (u16, Value) {
    let path = format!("/v1/group-keys/{key}");
    app.ask(Method::PUT, &path, group.clone()).await
}

pub async fn two_regions_get_one_group_for_a_key(shop: &App, there: &App) {
    let room = |region: &str| json!({ "name": "stage", "region": region, "open": true, "watchable": true });
    let (in_eu, in_us) = (room("eu"), room("us"));
    let (one, other) = tokio::join!(put(shop, "a%2Fb", &in_eu), put(there, "a%2Fb", &in_us));
    let statuses = [one.0.min(other.0), one.0.max(other.0)];
    assert_eq!(statuses, [200, 201], "{one:?} {other:?}");
    for app in [shop, there] {
        let (_, found) = app.get("/v1/group-keys/a%2Fb").await;
        assert_eq!([&found["id"], &found["id"]], [&one.1["id"], &other.1["id"]]);
        assert_eq!(found["watchable"], true);
    }
}

pub async fn the_next_request_finishes_the_group_of_a_key(shop: &App) {
    let path = "/v1/group-keys/stream-7";
    let too_many = json!({ "name": "stage", "member_cap": 2_000_000 });
    assert_eq!(refused(put(shop, "stream-7", &too_many).await).0, 400);
    let long = put(shop, &"k".repeat(257), &json!({ "name": "stage" })).await;
    assert_eq!(refused(long).0, 413);
    // This fails after the group exists, as a crash would.
    let full = json!({ "name": "first", "member_cap": 1, "members": ["sub:ann", "sub:bot"] });
    assert_eq!(refused(put(shop, "stream-7", &full).await).1, "group_full");
    assert_eq!(refused(shop.get(path).await).0, 404);

    let (status, group) = put(
        shop,
        "stream-7",
        &json!({ "name": "second", "data": { "n": 7 } }),
    )
    .await;
    assert_eq!((status, &group["name"]), (200, &json!("first")));
    assert_eq!(group["data"]["n"], 7);
    let other = json!({ "name": "third", "watchable": true, "data": { "n": 8 } });
    assert_eq!(put(shop, "stream-7", &other).await, (200, group.clone()));
    assert_eq!(shop.get(path).await, (200, group.clone()));

    let id = group["id"].as_str().expect("an id");
    assert_eq!(shop.delete(&format!("/v1/groups/{id}")).await.0, 204);
    let (_, ended) = put(shop, "stream-7", &other).await;
    assert_eq!(
        (&ended["id"], &ended["dissolved"]),
        (&group["id"], &json!(true))
    );
}

/// The path at which clients get a new file of this group.
async fn upload(shop: &App, group: &str) -> String {
    let request = shop.request(
        Method::POST,
        &format!("/v1/groups/{group}/files?name=a.txt"),
    );
    let file = id(answer(request.body("a text")).await);
    format!("/v1/media/{group}/{file}")
}

async fn status_of(request: reqwest::RequestBuilder) -> u16 {
    request.send().await.expect("an answer").status().as_u16()
}

pub async fn the_token_of_a_visitor_opens_only_the_files_of_its_group(node: &Node, shop: &App) {
    let room = json!({ "name": "stage", "open": true, "watchable": true });
    let group = id(put(shop, "stream-8", &room).await);
    let other = id(shop.post("/v1/groups", room).await);
    let (file, other_file) = (upload(shop, &group).await, upload(shop, &other).await);
    let sign = |wanted: Value| {
        let signed = node.at.http("POST /v1/client-token", &wanted.to_string());
        signed.expect("an answer")
    };
    assert_eq!(sign(json!({ "watch": ["stream-8"] })).0, 400);
    assert_eq!(sign(json!({ "watch": [&group], "subject": "ann" })).0, 400);
    let (_, signed) = sign(json!({ "watch": ["key:stream-8"], "seconds": 600 }));
    let signed: Value = serde_json::from_str(&signed).expect("JSON");
    let visitor = App::with_key(node, signed["token"].as_str().expect("a token"));

    for (method, path, status) in [
        (Method::GET, file.clone(), 200),
        (Method::GET, other_file.clone(), 403),
        (Method::POST, format!("/v1/media/{group}"), 403),
        (Method::GET, "/v1/media/export".to_owned(), 403),
        (Method::GET, format!("/v1/groups/{group}/messages"), 401),
    ] {
        assert_eq!(
            status_of(visitor.request(method, &path)).await,
            status,
            "{path}"
        );
    }
    let key = visitor.request(Method::POST, "/v1/media/key").send().await;
    let key = key.expect("an answer").text().await.expect("a key");
    let until_ms: u128 = key.split('.').nth(1).expect(&key).parse().expect("a time");
    let now = SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .expect("a time");
    assert!(
        until_ms < now.as_millis() + 1_200_000,
        "it outlives the token"
    );
    let with_key = |path: &str| visitor.without_key(Method::GET, &format!("{path}?key={key}"));
    assert_eq!(status_of(with_key(&file)).await, 200);
    assert_eq!(status_of(with_key(&other_file)).await, 403);

    let closed = shop
        .patch(&format!("/v1/groups/{group}"), json!({ "open": false }))
        .await;
    assert_eq!(closed.0, 200);
    assert_eq!(status_of(with_key(&file)).await, 404);
    assert_eq!(status_of(visitor.request(Method::GET, &file)).await, 404);
}

/// The watchers connect to `edge`, and download from `node`.
pub async fn watchers_get_only_the_files_since_their_arrival(node: &Node, edge: &Node, shop: &App) {
    let room =
        json!({ "name": "stage", "open": true, "watchable": true, "history_from_join": true });
    let group = id(shop.post("/v1/groups", room).await);
    let post_file = async || {
        let path = upload(shop, &group).await;
        let message = json!({ "files": [path.rsplit('/').next()] });
        let posted = shop
            .post(&format!("/v1/groups/{group}/messages"), message)
            .await;
        (path, posted.1["seq"].as_u64().expect("a seq"))
    };
    let visitor_token = |seconds: u32| {
        let wanted = json!({ "watch": [&group], "seconds": seconds });
        let signed = node.at.http("POST /v1/client-token", &wanted.to_string());
        let signed: Value = serde_json::from_str(&signed.expect("an answer").1).expect("JSON");
        signed["token"].as_str().expect("a token").to_owned()
    };
    let (earlier, seq) = post_file().await;
    let (mut holders, mut sessions) = (Vec::new(), Vec::new());
    for token in [node.at.token("eve"), visitor_token(600)] {
        let session = until("an arrival after the earlier file", || async {
            let client = builder(edge, "eve", Carrier::Quic).token(token.clone());
            let client = client.connect().await.expect("a session");
            let watched = client.watch_group(group.parse().expect("an id"));
            if watched
                .activate()
                .await
                .is_ok_and(|at| at.visible_from > seq)
            {
                return Some((client, watched));
            }
            client.close().await;
            None
        });
        sessions.push(session.await);
        holders.push((token, 200));
    }
    holders.extend([(node.at.token("sam"), 404), (visitor_token(900), 404)]);
    let (later, _) = post_file().await;
    for (token, status) in holders {
        let holder = App::with_key(node, &token);
        let key = holder.request(Method::POST, "/v1/media/key").send().await;
        let key = key.expect("an answer").text().await.expect("a key");
        for (path, status) in [(&earlier, 404), (&later, status)] {
            let with_key = holder.without_key(Method::GET, &format!("{path}?key={key}"));
            assert_eq!(status_of(with_key).await, status);
            assert_eq!(status_of(holder.request(Method::GET, path)).await, status);
        }
    }
}

pub async fn events_do_not_fill_the_first_page(shop: &App) {
    let group = id(shop.post("/v1/groups", json!({ "name": "stage" })).await);
    let (members, messages) = (
        format!("/v1/groups/{group}/members"),
        format!("/v1/groups/{group}/messages"),
    );
    shop.post(&messages, json!({ "text": "hello" })).await;
    for _ in 0..26 {
        assert_eq!(
            shop.post(&members, json!({ "users": ["sub:ann"] })).await.0,
            204
        );
        assert_eq!(shop.delete(&format!("{members}/sub:ann")).await.0, 204);
    }
    for (query, entries, said, next) in [
        ("", 54, 1, Value::Null),
        ("?events=false&limit=2", 1, 1, Value::Null),
        ("?limit=50", 50, 0, json!(5)),
        ("?after=0", 50, 1, json!(50)),
    ] {
        let (_, page) = shop.get(&format!("{messages}{query}")).await;
        let list = page["entries"].as_array().expect("a list");
        let found = list.iter().filter(|one| one["kind"] == "message").count();
        assert_eq!(
            (list.len(), found, &page["next"]),
            (entries, said, &next),
            "{query}"
        );
    }
}
