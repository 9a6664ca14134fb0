//! One command configures all nodes.

use std::assert_matches;

use folkmoot_client::Carrier;
use folkmoot_wire::Code;
use folkmoot_wire::proto::server_frame::Body;
use serde_json::{Value, json};

use super::node::{Cluster, Node, Running, until};
use super::people::runtime;
use super::raw::Raw;

const SECRET: &str = "whsec_bm90IGZvciB0aGUgYXVkaXQgbG9nIG9yIGEgbGlzdA==";

/// The row of a key, once all nodes have answered.
fn row(node: &Node, key: &str) -> Value {
    let list = until("the answers of all nodes", || {
        Some(node.json(&["config", "ls"])).filter(|list| list["unanswered"] == json!([]))
    });
    let mut rows = list["keys"].as_array().expect("a list").iter();
    rows.find(|row| row["key"] == key)
        .cloned()
        .unwrap_or_default()
}

#[test]
fn shared_values_reach_running_restarted_and_new_nodes() {
    let mut cluster = Cluster::start_at(&["eu", "eu"], |place| {
        let flags = ["--shards=1", ["--log=info", "--adds-daily=7"][place]];
        (Running::anywhere(), flags.map(str::to_owned).to_vec())
    });
    let first = &cluster.nodes[0];
    for (words, reason) in [
        (["user_session", "1"], "did you mean `user_sessions`"),
        (["user_sessions", "0"], "above 0"),
        (["listen", "127.0.0.1:1"], "cannot be shared"),
        (["jwt_secret", "x"], "could guess"),
        (["jwt_secret", ""], "config unset"),
        (["jwt_public_key", "no key"], "jwt_public_key"),
        (["fcm_account", SECRET], "fcm_account"),
        (["push_secret", SECRET], "without `push_url`"),
    ] {
        let refused = first.ask(&[["config", "set"], words].concat());
        let error = String::from_utf8_lossy(&refused.stderr);
        assert!(
            !refused.status.success() && error.contains(reason),
            "{words:?}: {error}"
        );
    }
    assert_eq!(first.json(&["config", "ls"])["keys"], json!([]));

    first.json(&["config", "set", "user_sessions", "1", "adds_daily", "9"]);
    assert_eq!(row(first, "adds_daily")["overridden_on"], json!([2]));
    assert_eq!(row(first, "user_sessions")["needs_restart"], json!([]));
    runtime().block_on(async {
        for node in &cluster.nodes {
            let _session = Raw::hello(node, "ann", Carrier::Quic).await;
            let (_, answer) = Raw::try_hello(node, "ann", Carrier::Quic).await;
            assert_matches!(&answer, Some(Body::Error(error)) if error.code == Code::Busy as u32);
        }
    });

    runtime().block_on(async {
        let mut session = Raw::hello(&cluster.nodes[1], "bob", Carrier::Quic).await;
        first.json(&["config", "set", "jwt_secret", &"s".repeat(32)]);
        assert_eq!(row(first, "jwt_secret")["needs_restart"], json!([]));
        let mut last = None;
        while let Some(frame) = session.frame().await {
            if matches!(frame, Body::Closing(_)) {
                last = Some(frame);
                break;
            }
        }
        assert_matches!(&last, Some(Body::Closing(end)) if end.code == Code::TokenExpired as u32);
        Raw::hello(&cluster.nodes[1], "cat", Carrier::Quic).await;
    });

    // No device asks for notifications, so nothing calls this address.
    let url = format!("http://{}/push", first.at.admin);
    first.json(&["config", "set", "push_url", &url, "push_secret", SECRET]);
    assert_eq!(row(first, "push_secret")["needs_restart"], json!([1, 2]));
    assert!(cluster.nodes[1].stop().success());
    cluster.nodes[1].again();
    cluster.join("eu", &[]);
    let first = &cluster.nodes[0];
    let secret = row(first, "push_secret");
    assert_eq!(
        (&secret["value"], &secret["needs_restart"]),
        (&json!("(secret)"), &json!([1]))
    );

    until("the removal", || {
        let unset = first.ask(&["config", "unset", "push_url", "push_secret"]);
        unset.status.success().then_some(())
    });
    assert_eq!(row(first, "push_secret")["needs_restart"], json!([2, 3]));
    let audit = until("the audit log", || first.at.get("/v1/audit")).to_string();
    assert!(audit.contains(r#""adds_daily":"9""#), "{audit}");
    assert!(!audit.contains(SECRET) && !first.log().contains(SECRET));
}
