//! Imports and exports, with the commands and real nodes.

mod again;
mod home_made;
mod round_trips;
mod slack;

use std::collections::BTreeMap;
use std::io::{Cursor, Read};
use std::path::Path;

use serde_json::Value;

use super::api::App;
use super::node::Node;

const ALL: &str = "users,groups,messages";

fn path(path: &Path) -> &str {
    path.to_str().expect("UTF-8")
}

fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_else(|| panic!("no text: {value}"))
}

/// The files of a ZIP archive.
pub fn unzip(bytes: &[u8]) -> BTreeMap<String, Vec<u8>> {
    let mut zip = zip::ZipArchive::new(Cursor::new(bytes)).expect("a ZIP archive");
    let mut files = BTreeMap::new();
    for index in 0..zip.len() {
        let (mut file, mut content) = (zip.by_index(index).expect("a file"), Vec::new());
        file.read_to_end(&mut content).expect("its content");
        files.insert(file.name().expect("a name").into_owned(), content);
    }
    files
}

/// The messages of a group, as the HTTP API lists them.
pub async fn messages(app: &App, group: &str) -> Vec<Value> {
    let (status, page) = app
        .get(&format!("/v1/groups/{group}/messages?limit=100"))
        .await;
    assert_eq!(status, 200, "{page}");
    let entries = page["entries"].as_array().expect("entries").iter();
    entries
        .filter(|entry| entry["kind"] == "message")
        .cloned()
        .collect()
}

async fn download(app: &App, path: &str) -> Vec<u8> {
    let answer = app.request(reqwest::Method::GET, path).send().await;
    let answer = answer.expect("an answer");
    assert_eq!(answer.status(), 200, "{path}");
    answer.bytes().await.expect("all of it").to_vec()
}

/// The error of a command that must fail.
fn refusal(node: &Node, args: &[&str]) -> String {
    let output = node.ask(args);
    assert!(!output.status.success(), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// The ways by which an action has reached the node with success, according to the audit log.
fn audited(node: &Node, action: &str) -> Vec<String> {
    let log = node
        .at
        .get(&format!("/v1/audit?action={action}"))
        .expect("the audit log");
    let entries = log["entries"].as_array().expect("entries").iter();
    let done = entries.filter(|entry| entry["result"] == "ok");
    let mut ways: Vec<String> = done.map(|entry| text(&entry["way"]).to_owned()).collect();
    ways.sort();
    ways.dedup();
    ways
}
