//! Groups, members, messages and moderation.

use std::time::Duration;

use folkmoot_client::{Carrier, Code, Message};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{App, answer, refused};
use crate::node::Node;
use crate::people::connect;

pub(super) fn id(created: (u16, Value)) -> String {
    let (status, group) = created;
    assert_eq!(status, 201, "{group}");
    group["id"].as_str().expect("an id").to_owned()
}

pub async fn an_application_runs_a_group(node: &Node, shop: &App) {
    for (sub, name) in [("ann", "Ann"), ("bob", "Bob"), ("cid", "Cid")] {
        shop.user(sub, name).await;
    }
    let new = json!({ "name": "orders", "owner": "sub:ann", "members": ["sub:bob"] });
    let group = id(shop.post("/v1/groups", new).await);
    let path = format!("/v1/groups/{group}");
    let add = json!({ "users": ["sub:cid", "sub:bob"] });
    for add in [add, json!({ "members": ["sub:cid"] })] {
        let added = shop.post(&format!("{path}/members"), add).await;
        assert_eq!(added, (204, Value::Null));
    }

    let (_, page) = shop.get(&format!("{path}/members?limit=2")).await;
    let names = |page: &Value| {
        let members = page["members"].as_array().expect("members").iter();
        let names = members.map(|member| member["name"].as_str().expect("a name").to_owned());
        names.collect::<Vec<_>>()
    };
    assert_eq!(names(&page), ["Ann", "Bob"]);
    let next = page["next"].as_str().expect("a page");
    let (_, rest) = shop.get(&format!("{path}/members?page={next}")).await;
    assert_eq!(
        (names(&rest), &rest["next"]),
        (vec!["Cid".into()], &Value::Null)
    );
    let (_, found) = shop.get(&format!("{path}/members?search=b")).await;
    assert_eq!(names(&found), ["Bob"]);
    let (_, owners) = shop.get(&format!("{path}/members?role=owner")).await;
    assert_eq!(names(&owners), ["Ann"]);

    let change = json!({
        "topic": "All orders", "slow_mode_seconds": 5, "edit_within_seconds": 60, "open": true,
    });
    let request = shop.request(Method::PATCH, &path).json(&change);
    let (status, changed) = answer(request.header("idempotency-key", "a")).await;
    assert_eq!(status, 200, "{changed}");
    assert_eq!(changed["topic"], "All orders");
    assert_eq!(changed["slow_mode_seconds"], 5);
    assert_eq!(changed["edit_within_seconds"], 60);
    assert_eq!(
        (&changed["name"], &changed["members"]),
        (&json!("orders"), &json!(3))
    );

    let bob = connect(node, "bob", Carrier::Quic).await;
    let bobs = bob.group(group.parse().expect("an id"));
    let mute = json!({ "seconds": 600 });
    let muted = shop
        .ask(Method::PUT, &format!("{path}/members/sub:bob/mute"), mute)
        .await;
    assert_eq!(muted, (204, Value::Null));
    let refusal = bobs.send("hello?").await.expect_err("muted");
    assert_eq!(refusal.code(), Some(Code::Muted));
    shop.delete(&format!("{path}/members/sub:bob/mute")).await;
    bobs.send("hello").await.expect("a member posts");

    let admin = json!({ "role": "admin" });
    let (_, cid) = shop.patch(&format!("{path}/members/sub:cid"), admin).await;
    assert_eq!(
        (&cid["name"], &cid["role"]),
        (&json!("Cid"), &json!("admin"))
    );
    let owner = shop.delete(&format!("{path}/members/sub:ann")).await;
    assert_eq!(refused(owner), (403, "forbidden".into()));
    shop.ask(Method::PUT, &format!("{path}/bans/sub:bob"), Value::Null)
        .await;
    let back = json!({ "users": ["sub:bob"] });
    let back = shop.post(&format!("{path}/members"), back).await;
    assert_eq!(refused(back), (403, "banned".into()));
    let gone = shop.get(&format!("{path}/members/sub:bob")).await;
    assert_eq!(refused(gone), (404, "not_found".into()));

    assert_eq!(shop.delete(&path).await, (204, Value::Null));
    let (_, ended) = shop.get(&path).await;
    assert_eq!(ended["dissolved"], true);
    let late = shop
        .post(&format!("{path}/messages"), json!({ "text": "?" }))
        .await;
    assert_eq!(refused(late), (409, "dissolved".into()));
}

pub async fn an_application_posts_as_itself_as_a_bot_and_as_a_user(node: &Node, shop: &App) {
    let ann = shop.user("ann", "Ann").await;
    let new = json!({ "name": "orders", "members": ["sub:ann"] });
    let group = id(shop.post("/v1/groups", new).await);
    let path = format!("/v1/groups/{group}/messages");
    let posts = [
        ("", json!({ "text": "Order 1 is on its way" })),
        (
            "",
            json!({ "text": "It rains", "bot": "Weather", "mentions": ["sub:ann"] }),
        ),
        ("?as=sub:ann", json!({ "text": "Thanks", "reply_to": 3 })),
    ];
    for (seq, (as_user, post)) in (3..).zip(posts) {
        let (status, posted) = shop.post(&format!("{path}{as_user}"), post).await;
        assert_eq!((status, &posted["seq"]), (201, &json!(seq)), "{posted}");
    }
    let new_text = json!({ "text": "Order 1 has arrived" });
    assert_eq!(shop.patch(&format!("{path}/3"), new_text).await.0, 204);
    let other = shop
        .patch(&format!("{path}/3?as=sub:ann"), json!({ "text": "x" }))
        .await;
    assert_eq!(refused(other), (403, "forbidden".into()));
    let heart = format!("{path}/3/reactions/%E2%9D%A4%EF%B8%8F?as=sub:ann");
    assert_eq!(shop.ask(Method::PUT, &heart, Value::Null).await.0, 204);
    assert_eq!(shop.delete(&format!("{path}/5?as=sub:ann")).await.0, 204);

    let (_, page) = shop.get(&format!("{path}?after=2&limit=5")).await;
    let entries = page["entries"].as_array().expect("entries");
    let shown: Vec<_> = entries
        .iter()
        .map(|one| (&one["name"], &one["text"], &one["sender"]))
        .collect();
    let (none, ann) = (Value::Null, json!(ann));
    assert_eq!(
        shown,
        [
            (&json!("shop"), &json!("Order 1 has arrived"), &none),
            (&json!("Weather"), &json!("It rains"), &none),
            (&json!("Ann"), &json!(""), &ann),
        ]
    );
    assert_eq!(
        (&entries[0]["edited"], &entries[2]["recalled"]),
        (&json!(true), &json!(true))
    );
    assert_eq!(page["next"], none);
    let (_, latest) = shop.get(&format!("{path}?limit=3")).await;
    let (_, before) = shop.get(&format!("{path}?before={}", latest["next"])).await;
    assert_eq!(before["entries"][0]["kind"], "create");
    assert_eq!(before["next"], none);

    // The SDK shows what the application wrote.
    let client = connect(node, "ann", Carrier::WebSocket).await;
    let orders = client.group(group.parse().expect("an id"));
    let view = orders.view().await.expect("a view");
    let bot = |message: &&Message| message.text.as_deref() == Some("It rains");
    let bot = view.messages().find(bot).expect("a message");
    assert_eq!((bot.sender(), bot.nick()), (None, "Weather"));
}

pub async fn a_repeated_request_changes_nothing_in_any_region(shop: &App, there: &App) {
    shop.user("ann", "Ann").await;
    let post = async |app: &App, path: &str, key: &str, body: &Value| {
        let request = app.request(Method::POST, path).json(body);
        answer(request.header("idempotency-key", key)).await
    };
    let new = json!({ "name": "orders", "owner": "sub:ann" });
    let group = id(post(shop, "/v1/groups", "a", &new).await);
    assert_eq!(id(post(there, "/v1/groups", "a", &new).await), group);
    let other = json!({ "name": "other", "owner": "sub:ann" });
    let other = post(there, "/v1/groups", "a", &other).await;
    assert_eq!(refused(other), (409, "conflict".into()));

    let path = format!("/v1/groups/{group}/messages");
    let text = json!({ "text": "once" });
    let first = post(shop, &path, "b", &text).await;
    assert_eq!(first.0, 201, "{}", first.1);
    assert_eq!(post(there, &path, "b", &text).await, first);
    let other = post(shop, &path, "b", &json!({ "text": "twice" })).await;
    assert_eq!(refused(other), (409, "conflict".into()));
    assert_ne!(post(shop, &path, "c", &text).await, first);
    let as_ann = post(shop, &format!("{path}?as=sub:ann"), "b", &text).await;
    assert_eq!(refused(as_ann), (409, "conflict".into()));
}

pub async fn keys_need_their_own_scopes_to_read_to_act_as_users_and_for_direct_chats(
    node: &Node,
    shop: &App,
) {
    shop.user("ann", "Ann").await;
    let bob = shop.user("bob", "Bob").await;
    let new = json!({ "name": "orders", "members": ["sub:ann"] });
    let group = id(shop.post("/v1/groups", new).await);
    let group = format!("/v1/groups/{group}/messages");
    let ann = connect(node, "ann", Carrier::WebSocket).await;
    let direct = ann.open_direct(bob.parse().expect("an id")).await;
    let direct = format!("/v1/groups/{}/messages", direct.expect("a chat").id());
    let text = json!({ "text": "hello" });
    for (scopes, allowed) in [
        ("post", [false, true, false, false, false]),
        ("read", [true, false, false, false, false]),
        ("read,direct", [true, false, false, true, false]),
        ("post,as", [false, true, true, false, false]),
        ("messages", [true; 5]),
    ] {
        let app = App::new(node, scopes, scopes);
        let answers = [
            app.get(&group).await,
            app.post(&group, text.clone()).await,
            app.post(&format!("{group}?as=sub:ann"), text.clone()).await,
            app.get(&direct).await,
            app.post(&format!("{direct}?as=sub:ann"), text.clone())
                .await,
        ];
        let passed = answers.map(|(status, _)| status != 403);
        assert_eq!(passed, allowed, "{scopes}");
    }
    let (_, page) = shop.get(&format!("{direct}?limit=1")).await;
    let entry = &page["entries"][0];
    assert_eq!([&entry["name"], &entry["key"]], ["Ann", "messages"]);
    while !node.log().contains("an application reads the log") {
        sleep(Duration::from_millis(50)).await;
    }
    let (_, plus) = shop.post(&format!("{group}?as=sub:a+b"), text).await;
    assert!(plus.to_string().contains("%2B"), "{plus}");
}

pub async fn the_admin_port_and_the_api_clean_or_refuse_a_name_alike(node: &Node, shop: &App) {
    let (longest, too_long) = ("茶".repeat(256), "茶".repeat(257));
    for (name, wanted) in [
        (" green\ntea\u{7}", Ok("green tea")),
        ("\u{202e}black", Ok("black")),
        (longest.as_str(), Ok(longest.as_str())),
        (too_long.as_str(), Err("too_large")),
        ("", Ok("")),
        (" \n\u{202e}", Ok("")),
    ] {
        let new = json!({ "name": name });
        let (_, by_api) = shop.post("/v1/groups", new.clone()).await;
        let by_admin = node.at.http("POST /v1/groups", &new.to_string());
        let (_, by_admin) = by_admin.expect("an answer");
        let mut by_admin: Value = serde_json::from_str(&by_admin).expect("JSON");
        if let Some(group) = by_admin["group"].as_str() {
            let path = format!("/v1/groups/{group}");
            by_admin = shop.get(&path).await.1;
        }
        // An operator must name a group.
        let of_admin = wanted.and_then(|name| (!name.is_empty()).then_some(name).ok_or("invalid"));
        for (answer, wanted) in [(by_api, wanted), (by_admin, of_admin)] {
            let error = answer["error"]["name"].as_str().unwrap_or_default();
            let got = answer["name"].as_str().ok_or(error);
            assert_eq!(got, wanted, "{name:?}: {answer}");
        }
    }
}

pub async fn an_application_needs_scopes_and_existing_groups(node: &Node) {
    let shop = App::new(node, "narrow", "users,groups");
    shop.user("ann", "Ann").await;
    let group = id(shop.post("/v1/groups", json!({ "name": "orders" })).await);
    let read = shop.get(&format!("/v1/groups/{group}/messages")).await;
    assert_eq!(refused(read), (403, "forbidden".into()));
    let unknown = "/v1/groups/g000000000000000000000000";
    assert_eq!(refused(shop.get(unknown).await).0, 404);
    let members = shop.get(&format!("{unknown}/members")).await;
    assert_eq!(refused(members).0, 404);
    let path = format!("/v1/groups/{group}/members");
    let stranger = json!({ "users": ["sub:nobody"] });
    assert_eq!(refused(shop.post(&path, stranger).await).0, 404);
    let many = json!({ "users": vec!["sub:ann"; 101] });
    assert_eq!(refused(shop.post(&path, many).await).0, 413);
    for query in ["limit=0", "limit=501", "page=x", "role=king", "sort=name"] {
        let answer = shop.get(&format!("{path}?{query}")).await;
        assert_eq!(refused(answer), (400, "invalid".into()), "{query}");
    }
}
