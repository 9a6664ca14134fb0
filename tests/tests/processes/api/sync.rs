//! An application keeps its users up to date, and erases one but keeps their messages.

use serde_json::{Value, json};

use super::{ALL, App, refused};
use crate::node::Node;
use crate::people::{runtime, until};

async fn sync(shop: &App, users: Vec<Value>) -> Value {
    let (status, answer) = shop.patch("/v1/users", json!({ "users": users })).await;
    assert_eq!(status, 200, "{answer}");
    answer
}

async fn a_batch_stores_its_good_users_and_names_the_bad_ones(node: &Node, shop: &App) {
    let user = |n: usize| json!({ "sub": format!("u{n}"), "name": format!("User {n}"), "data": { "n": n } });
    let first = sync(shop, (0..100).map(user).collect()).await;
    assert_eq!(first["failed"], json!([]));
    let last = &first["users"][99];
    assert_eq!(
        (&last["name"], &last["data"]),
        (&json!("User 99"), &json!({ "n": 99 }))
    );
    assert_eq!(sync(shop, (0..100).map(user).collect()).await, first);

    let mixed = vec![
        json!({ "sub": "u0", "name": "Renamed" }),
        json!({ "sub": "long", "name": "x".repeat(65) }),
        json!({ "sub": "u1", "name": "One" }),
        json!({ "sub": "u1", "name": "Other" }),
        json!({ "sub": "u2", "nmae": "Two" }),
        json!(["u3"]),
    ];
    let answer = sync(shop, mixed).await;
    let failed = answer["failed"].as_array().expect("a list");
    let indexes = Vec::from_iter(failed.iter().map(|one| one["index"].clone()));
    assert_eq!(json!(indexes), json!([1, 2, 3, 4, 5]));
    assert_eq!(
        [&failed[0]["sub"], &failed[0]["error"]["name"]],
        ["long", "invalid"]
    );
    let stored = &answer["users"][0];
    assert_eq!(
        (&stored["name"], &stored["data"]),
        (&json!("Renamed"), &json!({ "n": 0 }))
    );
    assert_eq!(shop.get("/v1/users/sub:long").await.0, 404);
    assert_eq!(shop.get("/v1/users/sub:u1").await.1["name"], "User 1");

    let many = json!({ "users": Vec::from_iter((100..201).map(user)) });
    assert_eq!(refused(shop.patch("/v1/users", many).await).0, 400);
    assert_eq!(shop.get("/v1/users/sub:u100").await.0, 404);
    node.json(&["config", "set", "api_batch_users", "101"]);
    let answer = sync(shop, (0..101).map(user).collect()).await;
    assert_eq!(answer["users"][100]["sub"], "u100");
}

async fn a_new_name_shows_and_an_erasure_keeps_only_the_texts(node: &Node, shop: &App) {
    let buyer = shop.user("buyer", "Zerlina").await;
    let new = json!({ "name": "Red bike", "members": ["sub:u5", "sub:buyer"] });
    let created = shop.post("/v1/groups", new).await.1;
    let id = created["id"].as_str().expect("an id");
    let group = format!("/v1/groups/{id}");
    let say = async |text: &str| {
        let path = format!("{group}/messages?as={buyer}");
        let sent = shop.post(&path, json!({ "text": text })).await.1;
        format!("{group}/messages/{}", sent["seq"])
    };
    let earlier = say("Still for sale?").await;
    assert_eq!(shop.user("buyer", "Zerlina B.").await, buyer);
    let member = format!("{group}/members/{buyer}");
    until("the new name", || async {
        (shop.get(&member).await.1["name"] == "Zerlina B.").then_some(())
    })
    .await;
    let later = say("I have paid").await;
    assert_eq!(shop.get(&earlier).await.1["name"], "Zerlina");
    assert_eq!(shop.get(&later).await.1["name"], "Zerlina B.");

    let pair = json!({ "members": ["sub:u5", "sub:buyer"] });
    let direct = shop.post("/v1/direct-chats", pair).await.1;
    let direct = direct["id"].as_str().expect("an id");
    let direct = format!("/v1/groups/{direct}/messages");
    let path = format!("{direct}?as={buyer}");
    let sent = shop.post(&path, json!({ "text": "Between us" })).await;
    assert_eq!(sent.0, 201, "{}", sent.1);
    let has_direct_text = async || shop.get(&direct).await.1.to_string().contains("Between us");

    let user = format!("/v1/users/{buyer}");
    let messages = async || shop.get(&format!("{group}/messages")).await.1.to_string();
    let erasure_is = async |state: &str| {
        let progress = format!("{user}/erasure");
        until(state, || async {
            (shop.get(&progress).await.1["state"] == state).then_some(())
        })
        .await;
    };
    let found = async |word: &str| {
        let answer = shop.get(&format!("/v1/search?q={word}&group={id}")).await.1;
        answer["hits"].as_array().map(Vec::len)
    };
    until("the index", || async {
        (found("paid%20from:Zerlina").await == Some(1)).then_some(())
    })
    .await;
    let with_parameter = shop.delete(&format!("{user}?keep_messages=true")).await;
    assert_eq!(refused(with_parameter).0, 400);

    // A hold delays the erasure, and meanwhile a sync cannot bring the user back.
    node.json(&["hold", "add", "case", "--user", &buyer]);
    let begun = shop.post(&format!("{user}/anonymize"), json!({})).await;
    assert_eq!(begun.0, 200, "{}", begun.1);
    erasure_is("waiting").await;
    assert_eq!(shop.get(&earlier).await.1["name"], "Zerlina");
    let users = vec![
        json!({ "sub": "buyer", "name": "Back", "disabled": false }),
        json!({ "sub": "u5" }),
    ];
    let synced = sync(shop, users).await;
    assert_eq!(synced["failed"][0]["error"]["name"], "user_disabled");
    assert_eq!(synced["users"][0]["name"], "User 5");
    node.json(&["hold", "end", "case"]);

    erasure_is("done").await;
    let kept = messages().await;
    assert!(
        kept.contains("Still for sale?") && kept.contains("I have paid"),
        "{kept}"
    );
    assert!(!kept.contains("Zerlina"), "{kept}");
    assert!(has_direct_text().await);
    until("the message without the sub", || async {
        shop.get(&earlier).await.1["sub"].is_null().then_some(())
    })
    .await;
    until("the index without the name", || async {
        (found("paid%20from:Zerlina").await == Some(0) && found("paid").await == Some(1))
            .then_some(())
    })
    .await;
    let hits = shop.get(&format!("/v1/search?q=paid&group={id}")).await.1;
    assert!(!hits.to_string().contains("Zerlina"), "{hits}");

    assert_eq!(shop.delete(&user).await.0, 200);
    erasure_is("done").await;
    let removed = messages().await;
    assert!(!removed.contains("I have paid"), "{removed}");
    assert!(!has_direct_text().await);
}

#[test]
fn an_application_syncs_renames_and_erases_users() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = ["--shards=2", "--link-previews=off", "--purge-every=5"];
    let node = &Node::start(&folder.path().join("node"), &flags, &[]);
    runtime().block_on(async {
        let shop = &App::new(node, "shop", ALL);
        a_batch_stores_its_good_users_and_names_the_bad_ones(node, shop).await;
        a_new_name_shows_and_an_erasure_keeps_only_the_texts(node, shop).await;
    });
}
