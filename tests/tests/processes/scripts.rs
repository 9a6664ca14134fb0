//! The command line in scripts and pipes: its output, its exit status, and names.

use std::io::Write;
use std::process::{Command, Output, Stdio};

use serde_json::Value;

use super::node::{Node, command, until};

fn node(folder: &tempfile::TempDir) -> Node {
    Node::start(&folder.path().join("node"), &[], &[])
}

/// Runs a command with this input, without `--json`.
pub fn run(node: &Node, args: &[&str], input: &str) -> Output {
    let mut child = command()
        .args(["--at-admin", &node.at.admin])
        .args(args)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the command runs");
    let mut stdin = child.stdin.take().expect("a pipe");
    // The command may end before it has read everything.
    let _ = stdin.write_all(input.as_bytes());
    drop(stdin);
    child.wait_with_output().expect("the command ends")
}

fn text(bytes: &[u8]) -> String {
    String::from_utf8(bytes.to_vec()).expect("UTF-8")
}

/// The texts in the log of a group.
fn said(node: &Node, group: &str) -> Vec<String> {
    let log = text(&node.ask(&["log", group]).stdout);
    let entries = log.lines().map(serde_json::from_str);
    let entries = entries.map(|entry: Result<Value, _>| entry.expect("JSON"));
    entries
        .filter(|entry| entry["kind"] == "message")
        .map(|entry| entry["body"].as_str().expect("text").to_owned())
        .collect()
}

/// Each step has a group of its own.
#[test]
fn commands_work_in_scripts_pipes_and_terminals() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = node(&folder);
    a_closed_pipe_ends_a_command_in_silence(&node);
    chat_shows_recent_entries_and_its_own_before_it_ends(&node);
    chat_fails_if_something_was_not_sent(&node);
    a_long_line_is_sent_whole(&node);
    a_typed_line_that_the_terminal_cuts_is_not_sent(&node);
    text_of_other_users_does_not_control_the_terminal(&node);
    a_new_group_is_closed_unless_it_is_opened(&node);
    names_work_wherever_ids_do(&mut node);
}

fn a_closed_pipe_ends_a_command_in_silence(node: &Node) {
    node.json(&["group", "create", "pipes"]);
    for args in [&["group", "ls"][..], &["status"], &["log", "pipes"]] {
        let mut child = command()
            .args(["--at-admin", &node.at.admin])
            .args(args)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the command runs");
        drop(child.stdout.take());
        let output = child.wait_with_output().expect("the command ends");
        assert_eq!(text(&output.stderr), "", "{args:?}");
        assert!(output.status.success(), "{args:?}");
    }
    let full = std::fs::File::options().write(true).open("/dev/full");
    let output = command()
        .args(["--at-admin", &node.at.admin, "group", "ls"])
        .stdout(full.expect("a device"))
        .output()
        .expect("the command runs");
    assert_eq!(output.status.code(), Some(1));
    let why = text(&output.stderr);
    assert!(why.contains("cannot write the output"), "{why}");
}

#[test]
fn all_groups_are_listed_and_found_by_name() {
    const GROUPS: usize = 510;
    let folder = tempfile::tempdir().expect("a folder");
    let node = node(&folder);
    for n in 0..GROUPS {
        let body = format!("{{\"name\":\"group {n}\",\"open\":true}}");
        let (status, why) = node.at.http("POST /v1/groups", &body).expect("it answers");
        assert_eq!(status, 200, "{why}");
    }
    let listed = node.json(&["group", "ls"]);
    let listed = listed.as_array().expect("a list");
    assert_eq!(listed.len(), GROUPS);
    let last = &listed[GROUPS - 1];
    let name = last["name"].as_str().expect("a name");
    assert_eq!(node.json(&["group", "show", name])["group"], last["group"]);
    let chat = run(&node, &["chat", name, "--user", "ann"], "hello\n");
    assert!(chat.status.success(), "{}", text(&chat.stderr));
    assert_eq!(said(&node, name), ["hello"]);
}

fn chat_shows_recent_entries_and_its_own_before_it_ends(node: &Node) {
    node.json(&["group", "create", "recent", "--open"]);
    let chat = ["chat", "recent", "--user", "ann"];
    let first = run(node, &chat, "one\n\n/me waves\ntwo");
    assert!(first.status.success(), "{}", text(&first.stderr));
    let shown = text(&first.stdout);
    assert!(
        shown.contains("<ann> one") && shown.ends_with("<ann> two\n"),
        "{shown}"
    );
    for _ in 0..5 {
        let recent = run(node, &[&chat[..], &["--recent", "2"]].concat(), "");
        assert!(recent.status.success());
        let shown = text(&recent.stdout);
        let lines: Vec<&str> = shown.lines().map(|line| &line[8..]).collect();
        assert_eq!(lines, ["* ann waves", "<ann> two"]);
    }
    let none = run(node, &[&chat[..], &["--recent", "0"]].concat(), "");
    assert_eq!(text(&none.stdout), "");
}

fn chat_fails_if_something_was_not_sent(node: &Node) {
    node.json(&["group", "create", "refusals", "--open"]);
    let chat = ["chat", "refusals", "--user", "ann"];
    let long = "x".repeat(70_000);
    for refused in [
        format!("/nick {}", "x".repeat(65)),
        "/slap bob".into(),
        long,
    ] {
        let output = run(node, &chat, &format!("before\n{refused}\nafter\n"));
        assert_eq!(output.status.code(), Some(1));
        let why = text(&output.stderr);
        assert!(why.contains("one message was not sent"), "{why}");
    }
    assert_eq!(said(node, "refusals"), ["before", "after"].repeat(3));
    let output = run(
        node,
        &["chat", "refusals", "--user", "bob", "--nick", ""],
        "",
    );
    assert_eq!(output.status.code(), Some(1));
    let why = text(&output.stderr);
    assert!(why.contains("a nick must have 1 to 64 characters"), "{why}");
}

fn a_long_line_is_sent_whole(node: &Node) {
    node.json(&["group", "create", "long", "--open"]);
    let long = "0123456789".repeat(1_000);
    let output = run(node, &["chat", "long", "--user", "ann"], &long);
    assert!(output.status.success(), "{}", text(&output.stderr));
    assert_eq!(said(node, "long"), [long]);
}

fn a_typed_line_that_the_terminal_cuts_is_not_sent(node: &Node) {
    node.json(&["group", "create", "typed", "--open"]);
    let program = env!("CARGO_BIN_EXE_folkmoot-under-test");
    let chat = format!(
        "{program} --at-admin {} chat typed --user ann",
        node.at.admin
    );
    // `script` runs the command in a terminal, and types its own input there.
    let mut terminal = Command::new("script")
        .args(["--quiet", "--return", "--command", &chat, "/dev/null"])
        .env("TERM", "xterm")
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .spawn()
        .expect("the command runs");
    let mut keys = terminal.stdin.take().expect("a pipe");
    keys.write_all(b"one\r").expect("typed");
    until("the first line", || {
        (said(node, "typed") == ["one"]).then_some(())
    });
    let long = "0123456789".repeat(500);
    keys.write_all(format!("{long}\r/quit\r").as_bytes())
        .expect("typed");
    assert_eq!(terminal.wait().expect("it ends").code(), Some(1));
    assert_eq!(said(node, "typed"), ["one"]);
}

fn text_of_other_users_does_not_control_the_terminal(node: &Node) {
    node.json(&["group", "create", "controls", "--open"]);
    let bad = "\u{9b}2J\u{202e}\u{2066}\u{2028}\u{7f}";
    let nick = format!("ann{bad}");
    let chat = ["chat", "controls", "--user", "ann", "--nick", &nick];
    let chat = run(node, &chat, &format!("hi{bad}\n"));
    let log = run(node, &["log", "controls"], "");
    let json = node.ask(&["log", "controls"]);
    for output in [&chat, &log, &json] {
        let shown = text(&output.stdout);
        assert!(shown.contains("hi"), "{}", text(&output.stderr));
        assert!(!shown.contains(|c: char| bad.contains(c) && !c.is_ascii_graphic()));
    }
    assert_eq!(
        said(node, "controls"),
        [format!("hi{bad}")],
        "nothing is lost"
    );
}

fn a_new_group_is_closed_unless_it_is_opened(node: &Node) {
    node.json(&["group", "create", "board", "--owner", "ann"]);
    let chat = |user| run(node, &["chat", "board", "--user", user], "the layoffs");
    assert!(chat("ann").status.success());
    let stranger = chat("cat");
    assert!(!stranger.status.success() && stranger.stdout.is_empty());
    let made = node.at.http("POST /v1/groups", r#"{"name":"by a script"}"#);
    assert_eq!(made.expect("an answer").0, 200);
    assert_eq!(node.json(&["group", "show", "by a script"])["open"], false);
}

fn names_work_wherever_ids_do(node: &mut Node) {
    let made = node.json(&["group", "create", "A\u{30a}sa", "--owner", "ann"]);
    let (name, id) = ("\u{c5}sa", made["group"].as_str().expect("an id"));
    assert_eq!(node.json(&["group", "show", name])["group"], id);
    assert_eq!(node.json(&["group", "rehome", name, "local"])["group"], id);
    assert!(node.ask(&["log", name]).status.success());
    let missing = node.ask(&["log", "nowhere"]);
    assert!(text(&missing.stderr).contains("no group nowhere"));
    node.stop();
    assert_eq!(node.offline(name), node.offline(id));
    let entry: Value = serde_json::from_str(&node.offline(name)).expect("one line");
    assert_eq!(
        entry["nick"], "ann",
        "the owner's nick is the subject by default"
    );
    node.again();
    node.json(&["group", "create", name]);
    let twice = node.ask(&["group", "show", name]);
    assert!(text(&twice.stderr).contains(id), "{}", text(&twice.stderr));
}
