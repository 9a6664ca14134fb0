//! The application's own data.

use folkmoot_client::{Carrier, Code, Post, Upload};
use serde_json::{Value, json};

use super::groups::id;
use super::{App, PIXEL, refused};
use crate::node::Node;
use crate::people::connect;

pub async fn kind_and_data_of_messages_travel_between_the_api_and_the_sdk(node: &Node, shop: &App) {
    shop.user("ann", "Ann").await;
    let new = json!({ "name": "orders", "members": ["sub:ann"] });
    let group = id(shop.post("/v1/groups", new).await);
    let path = format!("/v1/groups/{group}/messages");
    let ann = connect(node, "ann", Carrier::Quic).await;
    let group = ann.group(group.parse().expect("an id"));
    let newest = async || {
        let (_, page) = shop.get(&path).await;
        let entries = page["entries"].as_array().expect("entries");
        let entry = entries.last().expect("an entry");
        json!([entry["text"], entry["content_kind"], entry["data"]])
    };

    let order = json!({ "text": "Order 7", "kind": "shop.order", "data": { "order": 7 } });
    let seq = shop.post(&path, order).await.1["seq"]
        .as_u64()
        .expect("a seq");
    let message = group.message(seq).await.expect("read").expect("a message");
    assert_eq!(message.content_kind.as_deref(), Some("shop.order"));
    assert_eq!(message.data.map(Value::Object), Some(json!({ "order": 7 })));
    let edit = json!({ "text": "Cancelled" });
    assert_eq!(shop.patch(&format!("{path}/{seq}"), edit).await.0, 204);
    assert_eq!(newest().await, json!(["Cancelled", null, null]));

    let rating = |stars: u8| {
        Post::text("My rating")
            .kind("shop.rating")
            .data(json!({ "stars": stars }))
    };
    let seq = group.post(rating(4)).await.expect("sent").seq;
    group.edit_with(seq, rating(5)).await.expect("edited");
    assert_eq!(
        newest().await,
        json!(["My rating", "shop.rating", { "stars": 5 }])
    );

    for (wrong, status) in [
        (json!({ "text": " ", "kind": "shop.order" }), 400),
        (json!({ "text": "a", "data": [7] }), 400),
        (json!({ "text": "a", "kind": "x".repeat(65) }), 413),
        (
            json!({ "text": "a", "data": { "a": "x".repeat(8_192) } }),
            413,
        ),
    ] {
        assert_eq!(refused(shop.post(&path, wrong).await).0, status);
    }
}

pub async fn groups_and_users_have_data_and_users_a_picture_and_a_status(node: &Node, shop: &App) {
    let folder = tempfile::tempdir().expect("a folder");
    shop.user("ann", "Ann").await;
    let new = json!({ "name": "orders", "owner": "sub:ann" });
    let group = id(shop.post("/v1/groups", new).await);
    let path = format!("/v1/groups/{group}");
    let ann = connect(node, "ann", Carrier::Quic).await;
    let bob = connect(node, "bob", Carrier::Quic).await;
    let group = ann.group(group.parse().expect("an id"));

    let change = json!({ "data": { "shop": 3 }, "topic": "Tea" });
    assert_eq!(
        shop.patch(&path, change).await.1["data"],
        json!({ "shop": 3 })
    );
    let data = group.settings().await.expect("settings").data;
    assert_eq!(data.map(Value::Object), Some(json!({ "shop": 3 })));
    group.set_data(json!({ "shop": 4 })).await.expect("changed");
    let (_, renamed) = shop.patch(&path, json!({ "name": "tea" })).await;
    assert_eq!(renamed["data"], json!({ "shop": 4 }));
    assert_eq!(
        shop.patch(&path, json!({ "data": null })).await.1["data"],
        Value::Null
    );
    let large = json!({ "name": "other", "data": { "a": "x".repeat(1_024) } });
    for path in [&path, "/v1/users/sub:ann"] {
        assert_eq!(refused(shop.patch(path, large.clone()).await).0, 413);
        assert_ne!(shop.get(path).await.1["name"], "other");
    }

    let change = json!({ "data": { "gold": true }, "status": "new here" });
    assert_eq!(
        shop.patch("/v1/users/sub:ann", change).await.1["status"],
        "new here"
    );
    let face = folder.path().join("face.gif");
    std::fs::write(&face, PIXEL).expect("a file");
    let upload = async || Upload::open(&face).await.expect("a file");
    ann.people().set_status("at lunch").await.expect("set");
    ann.people()
        .set_picture(Some(&mut upload().await))
        .await
        .expect("set");
    shop.patch("/v1/users/sub:ann", json!({ "name": "Ann B." }))
        .await;
    let mut details = bob.people().details(&[ann.user()]).await.expect("read");
    let details = details.remove(&ann.user()).expect("Ann");
    assert_eq!([details.name, details.status], ["Ann B.", "at lunch"]);
    assert_eq!(
        details.data.map(Value::Object),
        Some(json!({ "gold": true }))
    );

    // Others read the picture, and no other file of the self group.
    let people = bob.people();
    let picture = people.download_picture(ann.user(), &details.picture).await;
    assert!(
        picture
            .expect("allowed")
            .bytes()
            .await
            .expect("read")
            .starts_with(b"GIF")
    );
    let self_group = ann.group(ann.user().self_group());
    let private = self_group
        .upload(&mut upload().await)
        .await
        .expect("uploaded");
    let refusal = people.download_picture(ann.user(), &private.object).await;
    assert_eq!(
        refusal.err().and_then(|error| error.code()),
        Some(Code::NotFound)
    );
}
