//! Names of people, and `folkmoot user`.

use serde_json::json;

use super::{PASSWORD, Visitor, actions, complaint, create_key, owner, team};
use crate::node::{Node, until};

/// Creates an account with an invitation. Returns its id.
fn join(node: &Node, link: &str, name: &str, email: &str) -> String {
    let form = json!({ "link": link, "name": name, "password": PASSWORD, "email": email });
    let (_, signed) = Visitor::signed_in(node, "/v1/sign-in/invitation", &form);
    signed["user"].as_str().expect("an id").to_owned()
}

#[test]
fn commands_and_applications_name_a_person_alike() {
    let cluster = team(&["eu"]);
    let node = &cluster.nodes[0];
    let (_, ann) = owner(node, "ann");
    let link = node.json(&["owner"]);
    let secret = link["link"]
        .as_str()
        .and_then(|link| link.split_once("#owner="));
    let form = json!({ "link": secret.expect("a link").1, "name": "ann", "password": PASSWORD, "team": "Team" });
    let (_, made) = Visitor::signed_in(node, "/v1/sign-in/owner", &form);
    let team = made["group"].as_str().expect("an id");
    let invitation = made["invitation"].as_str().expect("a link");
    let bob = join(node, invitation, "Bob", "bob@example.org");
    let twins = ["cy", "di"].map(|name| join(node, invitation, name, "twins@example.org"));

    let shop = Visitor::with_key(node, &create_key(node, "shop", &["--scope", "users"]));
    for name in [
        &bob,
        "BOB",
        "account:bob",
        "sub:account:bob",
        "mail:Bob@example.org",
    ] {
        assert_eq!(node.json(&["user", "show", name])["id"], bob, "{name}");
        let made = node.json(&["group", "create", "lounge", "--owner", name]);
        assert_eq!(made["owner"], bob, "{name}");
        let (status, user) = shop.get(&format!("/v1/users/{name}"));
        match name == "BOB" || name.starts_with("mail:") {
            true => assert_eq!(status, 400, "{name}"),
            false => assert_eq!(user["id"], bob, "{name}"),
        }
    }
    let said = complaint(&node.ask(&["user", "disable", "mail:twins@example.org"]));
    assert!(twins.iter().all(|id| said.contains(id)), "{said}");
    let said = complaint(&node.ask(&["group", "create", "lounge", "--owner", "bbo"]));
    assert!(said.contains("no such person"), "{said}");
    assert_eq!(shop.get("/v1/users/sub:bbo").0, 404);
    let made = node.json(&["group", "create", "orders", "--owner", "sub:fay"]);
    assert_eq!(shop.get("/v1/users/sub:fay").1["id"], made["owner"]);
    // A colleague who is no member can take a group over.
    let orders = made["group"].as_str().expect("an id");
    let heir = json!({ "user": bob });
    let request = format!("POST /v1/groups/{orders}/owner");
    let (status, given) = node
        .at
        .http(&request, &heir.to_string())
        .expect("an answer");
    assert!(status == 200 && given.contains(&bob), "{given}");

    assert_eq!(
        node.json(&["user", "ls", "twins@"])
            .as_array()
            .map(Vec::len),
        Some(2)
    );
    assert_eq!(shop.get("/v1/users?search=twins").1["users"], json!([]));

    let signs_in = |password: &str| {
        let form = json!({ "name": "bob", "password": password });
        Visitor::anonymous(node).post("/v1/sign-in", &form).0
    };
    node.json(&["user", "disable", "bob", "--reason", "has left"]);
    assert_eq!(signs_in(PASSWORD), 403);
    assert_eq!(node.json(&["user", "ls", "bob"])[0]["disabled"], true);
    assert_eq!(
        node.at
            .get(&format!("/v1/groups/{team}/members?search=bob"))
            .expect("an answer")["members"][0]["disabled"],
        true
    );
    let entry = &actions(node, &["--action", "person.disable"])[0];
    assert_eq!(
        (&entry["target"], &entry["reason"]),
        (&json!(bob), &json!("has left"))
    );
    node.json(&["user", "enable", "bob"]);
    assert_eq!(signs_in(PASSWORD), 200);

    assert_eq!(signs_in("not the password"), 401);
    let wrong = json!({ "name": "ann", "password": "not the password" });
    assert_eq!(
        Visitor::anonymous(node).post("/admin/v1/sign-in", &wrong).0,
        401
    );
    let entry = until("an entry", || {
        actions(node, &["--action", "console.sign_in_failed"]).pop()
    });
    assert_eq!(
        (&entry["target"], &entry["result"]),
        (&json!(ann), &json!("refused"))
    );
    let failures = node
        .at
        .metric("folkmoot_sign_in_failures_total", &["wrong_password"]);
    assert_eq!(failures, Some(2.0));
    assert_eq!(
        node.at.metric("folkmoot_accounts_created_total", &[]),
        Some(4.0)
    );
    until("a line in the log", || {
        node.log().contains("a sign-in has failed").then_some(())
    });
}
