//! The API key that `development_api_key` presets.

use std::process::Command;

use serde_json::json;

use super::App;
use crate::node::{Node, command, until};
use crate::people::runtime;

const FIRST: &str = "fmk_the-first-key-of-an-application-test";
const SECOND: &str = "fmk_the-second-key-of-an-application-test";

fn with_key(key: &str) -> Command {
    let mut program = command();
    program.env("FOLKMOOT_DEVELOPMENT_API_KEY", key);
    program
}

/// The status of a request with this key, once the node can store users.
fn status(node: &Node, key: &str) -> u16 {
    until("the node to be ready", || node.at.ready().then_some(()));
    runtime().block_on(async {
        let app = App::with_key(node, key);
        app.post("/v1/users", json!({ "sub": "ann" })).await.0
    })
}

#[test]
fn a_preset_key_works_from_the_start_until_another_replaces_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::spawn(with_key(FIRST), &folder.path().join("node"), &[], &[]);
    assert_eq!([status(&node, FIRST), status(&node, SECOND)], [200, 401]);
    for (key, expected) in [(FIRST, [200, 401]), (SECOND, [401, 200])] {
        assert!(node.stop().success());
        node.again_through(with_key(key));
        assert_eq!([status(&node, FIRST), status(&node, SECOND)], expected);
    }
    let log = node.log();
    assert!(!log.contains(FIRST) && !log.contains(SECOND), "{log}");
}

#[test]
fn a_weak_key_and_a_key_outside_development_are_refused() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("node");
    let refuses = |key: &str, flags: &[&str], reason: &str| {
        let output = with_key(key)
            .args(["start", "--listen=127.0.0.1:0", "--gossip=127.0.0.1:0"])
            .args(["--admin=127.0.0.1:0", "--local-http=off"])
            .args(flags)
            .arg("--data")
            .arg(&data)
            .output()
            .expect("the command runs");
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success(), "{said}");
        assert!(said.contains(reason) && !said.contains(key), "{said}");
    };
    refuses("fmk_too-short", &[], "at least 32");
    refuses(&FIRST.replace("fmk_", "key_"), &[], "must be `fmk_`");
    let only = "only in a development cluster";
    refuses(FIRST, &["--url=https://chat.test", "--acme=off"], only);
    assert!(!data.join("identity.json").exists());
    let made = command().args(["init", "--data"]).arg(&data).output();
    assert!(made.expect("the command runs").status.success());
    refuses(FIRST, &[], only);
}
