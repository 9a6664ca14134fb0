//! One node as a real process: it starts with its defaults, keeps committed data after
//! `kill -9`, and explains its errors.

use std::net::TcpListener;

use bytes::Bytes;
use folkmoot_storage::{Batch, RocksOptions, RocksStore, Store, Table};
use serde_json::Value;

use super::node::{Node, command, json, until};

#[test]
fn a_killed_node_keeps_committed_messages_and_a_stopped_one_removes_its_running_file() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(&folder.path().join("node"), &[], &[]);
    let made = node.json(&["group", "create", "lounge"]);
    let group = made["group"].as_str().expect("an id").to_owned();
    let before = node.json(&["group", "show", &group]);
    node.kill();
    node.again();
    let after = node.json(&["group", "show", &group]);
    assert_eq!(before, after);
    assert_eq!(after["name"], "lounge");
    assert!(node.stop().success(), "{}", node.log());
    let line: Value = serde_json::from_str(&node.offline(&group)).expect("one line");
    assert_eq!(line["kind"], "create");
    assert_eq!(line["chain"], after["chain"]);

    assert!(!node.data.join("running.json").exists());
    node.again();
    until("the node to be ready", || node.at.ready().then_some(()));
}

#[test]
fn a_port_in_use_is_named() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("node");
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let addr = taken.local_addr().expect("bound").to_string();
    let other = "127.0.0.1:0";
    let output = command()
        .args(["start", "--data"])
        .arg(&data)
        .args(["--listen", other, "--gossip", other, "--admin", &addr])
        .output()
        .expect("the command runs");
    assert!(!output.status.success());
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(said.contains(&addr), "{said}");
    assert!(!data.exists(), "nothing was made");
}

#[test]
fn commands_explain_their_refusals_and_protect_the_terminal() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    a_development_cluster_accepts_no_nodes(&node);
    a_missing_group_is_not_found(&node);
    control_characters_in_messages_do_not_reach_the_terminal(&node);
}

fn a_development_cluster_accepts_no_nodes(node: &Node) {
    let refused = node.ask(&["token", "create"]);
    assert!(!refused.status.success());
    let said = String::from_utf8_lossy(&refused.stderr);
    assert!(said.contains("init"), "{said}");
}

fn a_missing_group_is_not_found(node: &Node) {
    let missing = node.ask(&["group", "show", "g000800000000000000000000"]);
    assert!(!missing.status.success());
    let said = String::from_utf8_lossy(&missing.stderr);
    assert!(said.contains("no such group"), "{said}");
}

#[test]
fn a_group_in_a_region_with_too_few_nodes_has_to_wait() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("node");
    let made = command().args(["init", "--data"]).arg(&data).output();
    assert!(made.expect("the command runs").status.success());
    let node = Node::start(&data, &["--voters", "3"], &[]);
    assert_eq!(
        json(&node.ask(&["shard", "ls"])).as_array().map(Vec::len),
        Some(0)
    );
    let refused = node.ask(&["group", "create", "lounge"]);
    assert!(!refused.status.success());
}

/// The node is killed before it has recorded that it created its cluster.
#[test]
fn an_interrupted_first_start_continues() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(&folder.path().join("node"), &[], &[]);
    until("the node to be ready", || node.at.ready().then_some(()));
    node.kill();
    std::fs::remove_file(node.data.join("founded")).expect("it was made");
    let store = RocksStore::open(node.data.join("db"), &RocksOptions::default()).expect("opened");
    let mut batch = Batch::new();
    batch.delete(Table::Node, Bytes::from_static(b"meta"));
    store.write(batch).expect("written");
    store.sync().expect("synced");
    store.close().expect("closed");
    node.again();
    until("the node to be ready", || node.at.ready().then_some(()));
}

fn control_characters_in_messages_do_not_reach_the_terminal(node: &Node) {
    let made = node.json(&["group", "create", "lounge", "--open"]);
    let group = made["group"].as_str().expect("an id");
    super::scripts::run(
        node,
        &["chat", "lounge", "--user", "ann"],
        "hello\u{1b}[2J\n",
    );
    let log = ["--at-admin", &node.at.admin, "log", group];
    let shown = command().args(log).output().expect("it runs").stdout;
    let shown = String::from_utf8(shown).expect("UTF-8");
    assert!(
        shown.contains("hello") && !shown.contains('\u{1b}'),
        "{shown:?}"
    );
}
