//! Imports into groups that exist.

use std::time::Duration;

use folkmoot_client::{Carrier, Settings};
use serde_json::{Value, json};

use super::slack::{said, write};
use super::{ALL, messages, path, refusal, text};
use crate::accounts;
use crate::api::App;
use crate::node::Node;
use crate::people::{connect, runtime, until};

#[test]
fn a_newer_export_takes_rights_away_and_an_older_one_gives_none() {
    let folder = tempfile::tempdir().expect("a folder");
    let (node, _) = accounts::start(folder.path(), &["--link-previews=off"]);
    node.json(&["owner"]);
    let export = folder.path().join("export");
    let command = ["import", "slack", path(&export), "--guests=promote"];
    let save = |seconds: u64, users: &Value, channel: Value| {
        write(&export, "users.json", users);
        write(&export, "channels.json", &json!([channel]));
        let day = json!([said(seconds, "U3", "hello", Value::Null)]);
        write(&export, "C1/2017-07-14.json", &day);
    };
    let decided = |word| node.json(&[&command[..], &["--lost-rights", word]].concat());
    let mut users = json!([
        { "id": "U1", "name": "gus", "is_restricted": true },
        { "id": "U2", "name": "bo" },
        { "id": "U3", "name": "cy" },
        { "id": "U4", "name": "di", "is_admin": true },
        { "id": "U5", "name": "ed" },
    ]);
    save(
        10,
        &users,
        json!({ "id": "C1", "members": ["U1", "U2", "U3", "U4"] }),
    );
    let first = node.json(&command);
    assert_eq!(
        first["notes"],
        json!(["group C1 (): its owner is a guess: di"])
    );
    assert!(refusal(&node, &command[..3]).contains("--guests"));

    (users[2]["name"], users[3]["deleted"]) = ("cyril".into(), true.into());
    save(
        20,
        &users,
        json!({ "id": "C1", "is_private": true, "members": ["U1", "U3", "U4"] }),
    );
    let question = refusal(&node, &command);
    for step in [
        "disable the",
        "close it",
        "remove bo",
        "remove the owner di",
    ] {
        assert!(question.contains(step), "{question}");
    }
    let second = decided("revoke");
    assert_eq!(node.json(&command)["notes"], json!([]));
    assert_eq!(second["people"][2]["user"], first["people"][2]["user"]);
    assert_eq!(second["people"][3]["needs_password"], false);
    assert_eq!(second["groups"][0]["added"], 1);
    save(5, &users, json!({ "id": "C1", "members": ["U5"] }));
    assert_eq!(decided("keep")["groups"][0]["added"], 1);

    runtime().block_on(async {
        let app = App::new(&node, "reader", ALL);
        let (_, group) = app
            .get(&format!("/v1/groups/{}", text(&first["groups"][0]["id"])))
            .await;
        assert_eq!(
            json!([group["open"], group["member_count"], group["owner"]]),
            json!([false, 2, first["people"][2]["user"]]),
            "{second}"
        );
        let (_, di) = app
            .get(&format!("/v1/users/{}", text(&first["people"][3]["user"])))
            .await;
        assert_eq!(di["disabled"], true, "{di}");
    });
}

#[test]
fn a_direct_chat_gets_deleted_messages_back_only_on_request() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(
        &folder.path().join("node"),
        &["--link-previews=off", "--purge-every=1"],
        &[],
    );
    let pack = folder.path().join("chat.zip");
    runtime().block_on(async {
        let app = App::new(&node, "reader", ALL);
        let ann = connect(&node, "ann", Carrier::Quic).await;
        app.user("bob", "Bob").await;
        let (_, bob) = app.get("/v1/users/sub:bob").await;
        let bob = text(&bob["id"]).parse().expect("an id");
        let chat = ann.open_direct(bob).await.expect("a chat");
        let id = chat.id().to_string();
        chat.send("what we agreed").await.expect("committed");
        node.json(&["group", "export", &id, path(&pack)]);
        let period = |period| chat.set(Settings::new().keep_for(period));
        period(Some(Duration::from_secs(1)))
            .await
            .expect("a member");
        until("the cut", || async {
            let log = node.ask(&["log", &id]);
            let has_it = String::from_utf8_lossy(&log.stdout).contains("agreed");
            (log.status.success() && !has_it).then_some(())
        })
        .await;
        period(None).await.expect("a member");

        let import = ["group", "import", path(&pack), "--bring-back"];
        let report = node.json(&import[..3]).to_string();
        assert!(report.contains("--bring-back"), "{report}");
        for added in [1, 0] {
            assert_eq!(node.json(&import)["groups"][0]["added"], added);
        }
        assert_eq!(messages(&app, &id).await[0]["text"], "what we agreed");
    });
}
