//! What each role may call, and the limits of keys.

use std::collections::BTreeSet;

use reqwest::Method;
use serde_json::json;

use super::{URL, Visitor, actions, complaint, create_key, script, team};
use crate::http_server::serve;
use crate::node::{Cluster, Node, json, until};

const ROLES: [&str; 4] = ["owner", "operator", "moderator", "auditor"];

/// The table in the manual.
fn roles_with(right: &str) -> &'static [&'static str] {
    match right {
        "public" | "signed_in" | "see_groups" => &ROLES,
        "see_cluster" => &["owner", "operator", "auditor"],
        "operate_cluster" | "make_password_links" => &["owner", "operator"],
        "manage_people" => &["owner", "operator", "moderator"],
        "moderate" | "read_groups" => &["owner", "moderator"],
        "read_whole_audit" => &["owner", "auditor"],
        "manage_access" => &["owner"],
        other => panic!("the manual does not know the right {other}"),
    }
}

/// The only paths that need no sign-in.
const PUBLIC: [&str; 3] = ["/sign-in", "/sign-out", "/logins"];
/// The only other paths whose `POST` gets no entry in the audit log.
const WITHOUT_ENTRY: [&str; 6] = [
    "/preview",
    "/archive/check",
    "/imports/people",
    "/backup/now",
    "/word-lists/read",
    "/word-lists/test",
];

/// An object in which each field has a wrong type. A body that is no object gets no entry.
fn invalid_body(operation: &serde_json::Value) -> String {
    let schema = &operation["requestBody"]["content"]["application/json"]["schema"];
    let fields = schema["properties"].as_object().into_iter().flatten();
    let fields: Vec<String> = fields.map(|(name, _)| format!("\"{name}\":[[]]")).collect();
    match fields.is_empty() {
        true => "[".to_owned(),
        false => format!("{{{}}}", fields.join(",")),
    }
}

#[test]
fn every_route_admits_exactly_its_roles_and_every_change_gets_an_entry() {
    let cluster = team(&["eu"]);
    let node = &cluster.nodes[0];
    let anonymous = Visitor::anonymous(node);
    let application = create_key(node, "shop", &["--scope", "users,groups,messages"]);
    let application = Visitor::with_key(node, &application);
    let visitors =
        ROLES.map(|role| Visitor::with_key(node, &create_key(node, role, &["--role", role])));
    let (_, document) = anonymous.get("/admin/v1/openapi.json");
    let paths = document["paths"].as_object().expect("paths");
    for (path, right) in [
        ("/client-token", "manage_access"),
        ("/tokens", "manage_access"),
        ("/owner-link", "manage_access"),
        ("/roles", "manage_access"),
        ("/keys", "manage_access"),
        ("/nodes/{node}/drain", "operate_cluster"),
    ] {
        assert_eq!(paths[path]["post"]["x-right"], right, "{path}");
    }

    let mut expected = BTreeSet::new();
    for (path, operations) in paths {
        for (method, operation) in operations.as_object().expect("operations") {
            let which = format!("{method} {path}");
            let right = operation["x-right"].as_str().expect("a right");
            assert_eq!(
                right == "public",
                PUBLIC.contains(&path.as_str()),
                "{which}"
            );
            if right == "public" {
                continue;
            }
            let action = operation["x-audit-action"].as_str();
            let is_change = method == "post" && !WITHOUT_ENTRY.contains(&path.as_str());
            assert!(action.is_some() || !is_change, "{which} has no action");
            // Neither the target nor the body is valid, so an admitted request does no harm.
            let url = format!("/admin/v1{}", path.replace(['{', '}'], ""));
            let method: Method = method.to_uppercase().parse().expect("a method");
            let body = invalid_body(operation);
            let status =
                |visitor: &Visitor| visitor.send(method.clone(), &url, URL, body.clone()).0;
            assert_eq!(status(&anonymous), 401, "{which}");
            assert_eq!(status(&application), 403, "{which}");
            for (role, visitor) in ROLES.iter().zip(&visitors) {
                // Only a person in the console confirms a laptop.
                let may = roles_with(right).contains(role) && !path.starts_with("/logins/");
                let status = status(visitor);
                assert_eq!(status == 403, !may, "{which} as {role}: {status}");
                assert_ne!(status, 401, "{which} as {role}");
                expected.extend(action.map(|action| format!("{role} {action}")));
            }
        }
    }
    let logged = actions(node, &["--limit", "1000"]);
    let logged = logged.iter().filter_map(|entry| {
        assert_ne!(entry["result"], "unknown", "{entry}");
        Some(format!(
            "{} {}",
            entry["key"].as_str()?,
            entry["action"].as_str()?
        ))
    });
    assert_eq!(logged.collect::<BTreeSet<_>>(), expected);
}

fn only_owners_give_hooks_direct_chats(node: &Node, operator: &str) {
    let url = format!("http://{}/hush", serve(|_, _| (200, String::new())));
    let (add, direct) = (
        ["hook", "add", &url],
        ["hook", "add", &url, "--direct-chats=yes"],
    );
    let owner = create_key(node, "owner", &["--role", "owner"]);
    assert_eq!(node.json(&add)["direct_chats"], false);
    assert_eq!(json(&script(node, &owner, &direct))["direct_chats"], true);
    assert_eq!(json(&script(node, operator, &add))["direct_chats"], false);
    let said = complaint(&script(node, operator, &direct));
    assert!(said.contains("only an owner"), "{said}");
    assert_eq!(
        json(&script(node, operator, &["hook", "ls"]))[2]["url"],
        url
    );
    let auditor = Visitor::with_key(node, &create_key(node, "auditor", &["--role", "auditor"]));
    for path in ["hooks", "connections", "audit"] {
        let shown = auditor.get(&format!("/admin/v1/{path}")).1.to_string();
        assert!(shown.contains("/...") && !shown.contains("hush"), "{shown}");
    }
}

#[test]
fn a_key_ends_when_it_expires_or_is_revoked_and_stays_within_its_limits() {
    let local = "--outgoing-networks=127.0.0.0/8";
    let cluster = Cluster::start(&["eu"], &["--shards=1", "--url", URL, "--acme=off", local]);
    let node = &cluster.nodes[0];
    let group = |name| {
        let made = node.json(&["group", "create", name]);
        made["group"].as_str().expect("an id").to_owned()
    };
    let (orders, staff) = (group("orders"), group("staff"));

    let operator = create_key(node, "deploy", &["--role", "operator"]);
    assert_eq!(
        json(&script(node, &operator, &["node", "ls"]))[0]["region"],
        "eu"
    );
    only_owners_give_hooks_direct_chats(node, &operator);
    node.json(&["key", "revoke", "deploy"]);
    // On the node's machine, the variable can belong to an application.
    let mut local = crate::node::command();
    local.env("FOLKMOOT_KEY", &operator);
    local.args(["--json", "--at-admin", &node.at.admin, "key", "ls"]);
    assert!(local.output().expect("it runs").status.success());
    let said = complaint(&script(node, &operator, &["node", "ls"]));
    assert!(said.contains("revoked"), "{said}");
    let short = create_key(node, "short", &["--role", "operator", "--expires", "1s"]);
    let refused = until("the end of the key", || {
        Some(script(node, &short, &["node", "ls"])).filter(|output| !output.status.success())
    });
    let said = complaint(&refused);
    assert!(said.contains("the key short expired on"), "{said}");
    let expired = Visitor::with_key(node, &short);
    assert_eq!(expired.get("/admin/v1/nodes").0, 401);
    assert_eq!(expired.get("/v1/groups").0, 401);

    let moderator = create_key(node, "words", &["--role", "moderator"]);
    let said = complaint(&script(node, &moderator, &["node", "drain", "1"]));
    assert!(said.contains("needs the role owner or operator"), "{said}");
    let said = complaint(&script(node, &moderator, &["log", "staff"]));
    assert!(said.contains("--reason"), "{said}");
    let read = script(
        node,
        &moderator,
        &["log", "staff", "--reason", "a complaint & more"],
    );
    assert!(read.status.success(), "{read:?}");
    let own = json(&script(node, &moderator, &["audit"]));
    let own = own.as_array().expect("a list");
    assert!(own.iter().all(|entry| entry["key"] == "words"), "{own:?}");
    assert_eq!(own[0]["reason"], "a complaint & more");

    let small = create_key(
        node,
        "small",
        &["--scope", "read,post,groups", "--group", "orders"],
    );
    let small = Visitor::with_key(node, &small);
    let post = |group| {
        small
            .post(
                &format!("/v1/groups/{group}/messages"),
                &json!({ "text": "hi" }),
            )
            .0
    };
    assert!((200..300).contains(&post(&orders)));
    assert_eq!(post(&staff), 403);
    assert_eq!(small.get("/v1/groups").0, 403);

    let prometheus = Visitor::with_key(
        node,
        &create_key(node, "prometheus", &["--scope", "metrics"]),
    );
    assert_eq!(Visitor::anonymous(node).get("/metrics").0, 401);
    assert_eq!(small.get("/metrics").0, 403);
    let (_, metrics) = prometheus.get("/metrics");
    assert!(
        metrics
            .as_str()
            .is_some_and(|text| text.contains("folkmoot_audit_waiting_entries"))
    );
    let (_, targets) = prometheus.get("/metrics/targets");
    assert_eq!(targets[0]["labels"]["region"], "eu", "{targets}");
    assert_eq!(prometheus.get("/admin/v1/nodes").0, 403);
}
