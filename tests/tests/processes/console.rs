//! The routes behind the pages of the console.

mod cluster;
mod connections;
mod people;
mod reports;
mod words;

use serde_json::Value;

use super::node::{Node, until};

/// Returns the status and the answer.
fn ask(node: &Node, request: &str, body: &Value) -> (u16, Value) {
    let (status, text) = node.at.http(request, &body.to_string()).expect("an answer");
    (status, serde_json::from_str(&text).expect(&text))
}

pub(super) fn post(node: &Node, path: &str, body: &Value) -> Value {
    let (status, answer) = ask(node, &format!("POST {path}"), body);
    assert_eq!(status, 200, "{path}: {answer}");
    answer
}

/// Waits until a page shows something.
pub(super) fn page(node: &Node, path: &str, shows: impl Fn(&Value) -> bool) -> Value {
    let mut last = String::new();
    until(path, || {
        let (status, text) = node.at.http(&format!("GET {path}"), "")?;
        let answer = serde_json::from_str(&text).ok().filter(|_| status == 200);
        let shown = answer.filter(&shows);
        if shown.is_none() && text != last {
            // Appears only if the test fails.
            eprintln!("{path}: {}", text.replace("null,", ""));
            last = text;
        }
        shown
    })
}

fn items(list: &Value) -> &[Value] {
    list.as_array().expect("a list")
}

/// One field of each item.
fn texts<'a>(list: &'a Value, field: &str) -> Vec<&'a str> {
    let texts = items(list).iter().map(|item| item[field].as_str());
    texts.map(Option::unwrap_or_default).collect()
}

fn development_node(folder: &tempfile::TempDir, flags: &[&str]) -> Node {
    let node = Node::start(&folder.path().join("node"), flags, &[]);
    until("a ready node", || node.at.ready().then_some(()));
    node
}
