//! Blocks, and the conversations of two in which they hold.

use reqwest::Method;
use serde_json::{Value, json};

use super::{App, refused};
use crate::node::Node;
use crate::people::until;

const BLOCKS: &str = "/v1/users/sub:seller/blocks";

/// Creates the conversation of the seller and the buyer about a listing, and returns its path.
async fn conversation(shop: &App, listing: &str, owner: Option<&str>) -> String {
    let new = json!({ "owner": owner, "members": ["sub:seller", "sub:buyer"] });
    let path = format!("/v1/group-keys/{listing}");
    let (status, group) = shop.ask(Method::PUT, &path, new).await;
    assert_eq!(status, 201, "{group}");
    assert_eq!(group["name"], "", "a conversation needs no name");
    assert_eq!(group["owner"].is_null(), owner.is_none(), "{group}");
    format!("/v1/groups/{}", group["id"].as_str().expect("an id"))
}

async fn say(shop: &App, group: &str, query: &str) -> (u16, Value) {
    let path = format!("{group}/messages{query}");
    shop.post(&path, json!({ "text": "Is it still there?" }))
        .await
}

async fn block(shop: &App, other: &str) -> (u16, Value) {
    let path = format!("{BLOCKS}/{other}");
    shop.ask(Method::PUT, &path, Value::Null).await
}

pub async fn a_block_stops_messages_in_all_conversations_of_two(node: &Node, shop: &App) {
    shop.user("seller", "Sam").await;
    let buyer = shop.user("buyer", "Bea").await;
    let bicycle = &conversation(shop, "bicycle", None).await;
    assert_eq!(say(shop, bicycle, "?as=sub:buyer").await.0, 201);

    for _ in 0..2 {
        assert_eq!(block(shop, "sub:buyer").await.0, 204);
    }
    let listed = json!({ "blocks": [{ "id": buyer, "sub": "buyer" }], "next": null });
    assert_eq!(shop.get(BLOCKS).await, (200, listed));
    until("the block in the conversation", || async {
        (say(shop, bicycle, "?as=sub:buyer").await.0 == 403).then_some(())
    })
    .await;
    // In a new conversation, even the first message is refused.
    let lamp = &conversation(shop, "lamp", None).await;
    let sofa = &conversation(shop, "sofa", Some("sub:buyer")).await;
    for group in [sofa, lamp, bicycle] {
        let answer = say(shop, group, "?as=sub:buyer").await;
        assert_eq!(answer.1["error"]["temporary"], false);
        assert_eq!(refused(answer), (403, "muted".into()));
        assert_eq!(say(shop, group, "?as=sub:seller").await.0, 201);
        assert_eq!(say(shop, group, "").await.0, 201);
    }

    assert_eq!(shop.delete(&format!("{BLOCKS}/{buyer}")).await.0, 204);
    assert_eq!(shop.get(BLOCKS).await.1["blocks"], json!([]));
    for group in [sofa, lamp, bicycle] {
        until("the end of the block", || async {
            (say(shop, group, "?as=sub:buyer").await.0 == 201).then_some(())
        })
        .await;
    }

    let poster = App::new(node, "blockless", "groups,messages");
    for (answer, status, name) in [
        (block(shop, "sub:seller").await, 400, "invalid"),
        (block(shop, "sub:never-seen").await, 404, "not_found"),
        (
            shop.get(&format!("{BLOCKS}?page=wrong")).await,
            400,
            "invalid",
        ),
        (block(&poster, "sub:buyer").await, 403, "forbidden"),
    ] {
        assert_eq!(refused(answer), (status, name.to_owned()));
    }
}
