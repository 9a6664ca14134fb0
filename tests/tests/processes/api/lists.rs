//! Lists of users and groups, and the `sub` in them.

use folkmoot_client::Carrier;
use reqwest::Method;
use serde_json::{Value, json};

use super::groups::id;
use super::{App, refused};
use crate::node::Node;
use crate::people::{connect, until};

/// One field of all items of a list, sorted. Reads pages of two. `None`: a shard is not ready.
async fn all(app: &App, path: &str, list: &str, field: &str) -> Option<Vec<String>> {
    let (mut found, mut page) = (Vec::new(), String::new());
    loop {
        let (status, answer) = app.get(&format!("{path}&limit=2&page={page}")).await;
        if status == 503 {
            return None;
        }
        let items = answer[list].as_array().expect("a list");
        assert!(items.len() <= 2);
        found.extend(
            items
                .iter()
                .map(|item| item[field].as_str().expect("a text").to_owned()),
        );
        match answer["next"].as_str() {
            Some(next) => next.clone_into(&mut page),
            None => break,
        }
    }
    found.sort();
    Some(found)
}

pub async fn lists_have_each_user_and_group_of_all_regions_once(
    eu: &Node,
    shop: &App,
    in_us: &App,
) {
    let ann = shop.user("ann", "Ann Önal").await;
    shop.user("bob", "Bob").await;
    let cid = json!({ "sub": "cid@example.org", "name": "Cid" });
    until("a user in the other region", || async {
        (in_us.post("/v1/users", cid.clone()).await.0 == 200).then_some(())
    })
    .await;
    let mut groups = Vec::new();
    for (name, region) in [
        ("Tea", "eu"),
        ("Teachers", "us"),
        ("Coffee", "eu"),
        ("Milk", "us"),
    ] {
        let new = json!({ "name": name, "region": region, "members": ["sub:ann"] });
        groups.push(id(shop.post("/v1/groups", new).await));
    }
    eu.json(&["group", "rehome", &groups[0], "us"]);
    shop.delete(&format!("/v1/groups/{}/members/sub:ann", groups[3]))
        .await;
    let bob = connect(eu, "bob", Carrier::Quic).await;
    bob.open_direct(ann.parse().expect("an id"))
        .await
        .expect("a chat");

    let without_direct = App::new(eu, "other", "groups");
    let of_ann = "/v1/users/sub:ann/groups?";
    let lists: [(&App, &str, &str, &str, &[&str]); 8] = [
        (
            shop,
            "/v1/users?",
            "users",
            "sub",
            &["ann", "bob", "cid@example.org"],
        ),
        (
            in_us,
            "/v1/users?search=%C3%B6NAL",
            "users",
            "sub",
            &["ann"],
        ),
        (shop, "/v1/users?search=example", "users", "name", &["Cid"]),
        (
            shop,
            "/v1/groups?",
            "groups",
            "name",
            &["Coffee", "Milk", "Tea", "Teachers"],
        ),
        (
            in_us,
            "/v1/groups?",
            "groups",
            "name",
            &["Coffee", "Milk", "Tea", "Teachers"],
        ),
        (
            shop,
            "/v1/groups?search=tea",
            "groups",
            "name",
            &["Tea", "Teachers"],
        ),
        (
            shop,
            of_ann,
            "groups",
            "name",
            &["", "Coffee", "Tea", "Teachers"],
        ),
        (
            &without_direct,
            of_ann,
            "groups",
            "name",
            &["Coffee", "Tea", "Teachers"],
        ),
    ];
    for (app, path, list, field, expected) in lists {
        until(path, || async {
            all(app, path, list, field)
                .await
                .filter(|found| found == expected)
        })
        .await;
    }

    assert_eq!(refused(without_direct.get("/v1/users").await).0, 403);
    for wrong in [
        "/v1/users?limit=101",
        "/v1/groups?page=x",
        "/v1/users/sub:ann/groups?page=06",
    ] {
        assert_eq!(refused(shop.get(wrong).await).0, 400, "{wrong}");
    }
}

pub async fn answers_have_the_sub_beside_each_id(shop: &App) {
    shop.user("ann", "Ann").await;
    shop.user("bob", "Bob").await;
    let new = json!({ "name": "orders", "owner": "sub:ann", "members": ["sub:bob"] });
    let path = format!("/v1/groups/{}", id(shop.post("/v1/groups", new).await));
    let get = async |rest: &str| shop.get(&format!("{path}{rest}")).await.1;
    let hello = json!({ "text": "hello", "mentions": ["sub:bob"] });
    shop.post(&format!("{path}/messages?as=sub:ann"), hello)
        .await;

    assert_eq!(get("").await["owner_sub"], "ann");
    assert_eq!(get("/members/sub:bob").await["sub"], "bob");
    let members = &get("/members").await["members"];
    assert_eq!([&members[0]["sub"], &members[1]["sub"]], ["ann", "bob"]);
    let entries = &get("/messages?limit=2").await["entries"];
    let subs = json!([
        entries[0]["subject_sub"],
        entries[1]["sub"],
        entries[1]["mention_subs"]
    ]);
    assert_eq!(subs, json!(["bob", "ann", ["bob"]]));
}

/// Reads a list as the manual says. Returns the sizes of its pages, without the empty ones.
async fn page_sizes(app: &App, path: &str, list: &str) -> Vec<usize> {
    let (mut sizes, mut page) = (Vec::new(), String::new());
    loop {
        let (status, answer) = app.get(&format!("{path}&page={page}")).await;
        assert_eq!(status, 200, "{path}: {answer}");
        sizes.push(answer[list].as_array().expect("a list").len());
        sizes.retain(|size| *size > 0);
        page = match &answer["next"] {
            Value::Null => return sizes,
            Value::String(next) => next.clone(),
            next => next.to_string(),
        };
    }
}

pub async fn all_lists_page_alike(shop: &App) {
    let users = ["sub:pia", "sub:pol", "sub:pat"];
    for user in users {
        shop.user(&user["sub:".len()..], "Pager").await;
    }
    let new = json!({ "name": "pages", "members": users });
    let group = format!("/v1/groups/{}", id(shop.post("/v1/groups", new).await));
    let messages = format!("{group}/messages");
    let posted = shop.post(&messages, json!({ "text": "root" })).await;
    let root = posted.1["seq"].as_u64().expect("a seq");
    for user in users {
        let reply = json!({ "text": "reply", "thread": root });
        assert_eq!(shop.post(&messages, reply).await.0, 201);
        let like = format!("{messages}/{root}/reactions/%F0%9F%91%8D?as={user}");
        assert_eq!(shop.ask(Method::PUT, &like, Value::Null).await.0, 204);
    }
    let last = root + 3;
    for (path, list) in [
        (format!("{messages}?events=false&before={last}&"), "entries"),
        (format!("{messages}?after={root}&"), "entries"),
        (format!("{messages}/{root}/replies?"), "entries"),
        (format!("{messages}/{root}/reactions?"), "users"),
        (format!("{group}/members?"), "members"),
    ] {
        let sizes = page_sizes(shop, &format!("{path}limit=2"), list).await;
        assert_eq!(sizes, [2, 1], "{path}");
        let wrong = shop.get(&format!("{path}page=wrong")).await;
        assert_eq!(refused(wrong), (400, "invalid".to_owned()), "{path}");
    }
    for user in users {
        let ban = format!("{group}/bans/{user}");
        assert_eq!(shop.ask(Method::PUT, &ban, json!({})).await.0, 204);
    }
    let bans = page_sizes(shop, &format!("{group}/bans?limit=2"), "bans").await;
    assert_eq!(bans, [2, 1]);
}

pub fn a_command_finds_a_group_of_another_region_by_its_name(eu: &Node, us: &Node) {
    let [far, _] = ["far", "far away"].map(|name| us.json(&["group", "create", name]));
    let id = far["group"].as_str().expect("an id");
    let replicas = eu.ask(&["group", "ls"]).stdout;
    assert!(!String::from_utf8_lossy(&replicas).contains(id));
    assert_eq!(eu.json(&["group", "show", "far"])["group"], id);
    let missing = eu.ask(&["group", "show", "away"]);
    let said = String::from_utf8_lossy(&missing.stderr);
    assert!(said.contains("found no group away"), "{said}");
}
