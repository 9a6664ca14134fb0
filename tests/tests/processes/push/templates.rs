//! The texts of notifications come from the templates that an operator has set.

use serde_json::json;

use super::super::node::{self, Node};
use super::services::WEBHOOK;
use super::*;

/// A stand-in for the application's push service. It notes the token, the title and the body.
fn own_service() -> (String, Arc<Got>) {
    let got = Arc::<Got>::default();
    let all = Arc::clone(&got);
    let addr = serve_requests(move |request| {
        let event: Value = serde_json::from_str(&request.body).expect("JSON");
        let fields = ["token", "title", "body"].map(|name| event["data"][name].as_str());
        all.lock()
            .push(fields.map(Option::unwrap_or_default).join(" | "));
        (200, "", "{}".to_owned())
    });
    (addr, got)
}

fn wait_for_languages(node: &Node, languages: &[&str]) {
    node::until("the templates on the other node", || {
        let listed = node.json(&["push-templates", "ls"]);
        (listed["languages"] == json!(languages)).then_some(())
    });
}

/// The notifications for both devices after the first `before`.
async fn next_two(got: &Got, before: usize) -> Vec<String> {
    let mut sent = until(got, before + 2).await.split_off(before);
    sent.sort();
    sent
}

#[test]
fn each_device_gets_the_templates_of_its_language_from_any_node() {
    let (service, got) = own_service();
    let url = format!("--push-url=http://{service}/push");
    let cluster = Cluster::start(&["eu", "us"], &[&url, &format!("--push-secret={WEBHOOK}")]);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    let folder = tempfile::tempdir().expect("a folder");
    let set = |language: &str, templates: &Value| {
        let file = folder.path().join("templates.json");
        std::fs::write(&file, format!("\u{feff}{templates}")).expect("written");
        eu.ask(&[
            "push-templates",
            "set",
            language,
            file.to_str().expect("text"),
        ])
    };
    let german = json!({
        "group_title": "{sender} schreibt in der Gruppe",
        "messages": { "one": "{count} neue Nachricht", "other": "{count} neue Nachrichten" },
    });
    // A new cluster takes such settings a moment after its start.
    node::until("the first templates", || {
        set("de", &german).status.success().then_some(())
    });
    let polish = json!({ "message_body": "Treść: {text}", "messages": {
        "few": "{count} nowe wiadomości", "many": "{count} nowych wiadomości", "other": "{count}",
    } });
    assert!(set("pl", &polish).status.success());
    let refused = set("de", &json!({ "group_title": "{name}" }));
    let why = String::from_utf8_lossy(&refused.stderr);
    assert!(!refused.status.success());
    assert!(
        why.contains("group_title: the placeholder {name} is unknown"),
        "{why}"
    );
    let dots = eu.ask(&["push-templates", "show", ".."]);
    assert!(String::from_utf8_lossy(&dots.stderr).contains("must be a language tag"));
    wait_for_languages(us, &["de", "pl"]);
    assert_eq!(
        us.json(&["push-templates", "show", "de"])["templates"],
        german
    );

    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let tea = open_group(&ann).await;
        for (token, language) in [("a", "de-AT"), ("b", "pl")] {
            let bob = connect(us, "bob", Carrier::WebSocket).await;
            register(&bob, PushDevice::other("pager", token).language(language)).await;
            bob.group(tea.id()).join("bob").await.expect("open");
            bob.close().await;
        }
        tea.send("{sender}").await.expect("committed");
        assert_eq!(
            next_two(&got, 0).await,
            [
                "a | Ann schreibt in der Gruppe | {sender}",
                "b | Ann · lounge | Treść: {sender}"
            ]
        );
        eu.json(&["push-templates", "rm", "de"]);
        wait_for_languages(us, &["pl"]);
        tea.send("Hello?").await.expect("committed");
        assert_eq!(
            next_two(&got, 2).await,
            [
                "a | lounge | 2 new messages",
                "b | lounge | 2 nowe wiadomości"
            ]
        );
    });
}
