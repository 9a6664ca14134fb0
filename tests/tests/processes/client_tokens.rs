//! Client tokens: the keys of an identity provider, and what happens when a token expires.

use std::io::Write;
use std::process::Stdio;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use folkmoot_client::{Client, ClientError, Code, Event};
use folkmoot_edge::{Grant, SigningKey, issue};
use serde_json::{Value, json};

use super::http_server::serve;
use super::node::{Node, command, until};
use super::people;

const SECRET: &str = "a secret for tests, and for nothing else";
/// The public keys of an issuer, and a token for each.
const ISSUER: &str = include_str!("../../../services/edge/src/auth/public_keys/issuer.json");

/// A token that expires after two seconds: nodes accept it for 30 more than it says.
fn short_token(subject: &str) -> String {
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    let now = now.expect("after 1970") - Duration::from_secs(28);
    let grant = Grant {
        subject,
        issuer: "folkmoot",
        audience: "folkmoot",
        expires_ms: now.as_millis() as u64,
        ..Grant::default()
    };
    let key = SigningKey::Hs256(SECRET.into());
    issue(&key, "key-1", &grant).expect("a token")
}

async fn connect(node: &Node, token: &str) -> Result<Client, ClientError> {
    let status = node.at.get("/v1/status").expect("a status");
    let certificate = status["certificate"].as_str().expect("a certificate");
    let builder = Client::builder()
        .edge(node.at.listen.clone())
        .trust_fingerprint(certificate);
    builder.token(token).connect().await
}

#[test]
fn an_expired_token_is_reported_or_replaced() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &["--jwt-secret", SECRET], &[]);
    when_a_fixed_token_expires_messages_fail_with_the_reason(&node);
    chat_fetches_a_new_token_when_the_old_one_expires(&node);
}

fn when_a_fixed_token_expires_messages_fail_with_the_reason(node: &Node) {
    let (group, _) = people::make_group(node, "kitchen", "local");
    people::runtime().block_on(async {
        let client = connect(node, &short_token("ann")).await.expect("a session");
        let (mut events, group) = (client.events(), client.group(group));
        group.send("in time").await.expect("sent");
        let mut last = None;
        while let Some(event) = events.next().await {
            last = Some(event);
        }
        let Some(Event::Disconnected { reason, .. }) = last else {
            panic!("no reason: {last:?}");
        };
        assert_eq!(reason.code(), Some(Code::TokenExpired));
        assert_eq!(group.send("too late").await, Err(reason.clone()));
        assert_eq!(group.info().await, Err(reason));
    });
}

fn chat_fetches_a_new_token_when_the_old_one_expires(node: &Node) {
    node.json(&["group", "create", "lounge", "--open"]);
    let tokens = Arc::new(AtomicUsize::new(0));
    let (given, at) = (Arc::clone(&tokens), node.at.clone());
    let admin = serve(move |request, body| {
        if request != "POST /v1/client-token" {
            return at.http(request, body).expect("it answers");
        }
        given.fetch_add(1, Ordering::SeqCst);
        (200, json!({ "token": short_token("ann") }).to_string())
    });
    let mut chat = command()
        .args(["--at-admin", &admin, "chat", "lounge", "--user", "ann"])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .spawn()
        .expect("the command runs");
    let mut input = chat.stdin.take().expect("a pipe");
    input.write_all(b"one\n").expect("written");
    until("a third token", || {
        (tokens.load(Ordering::SeqCst) >= 3).then_some(())
    });
    input.write_all(b"two\n").expect("written");
    drop(input);
    assert!(chat.wait().expect("it ends").success());
    let log = node.ask(&["log", "lounge"]).stdout;
    let log = String::from_utf8(log).expect("UTF-8");
    assert!(log.contains("\"one\"") && log.contains("\"two\""), "{log}");
}

#[test]
fn an_identity_provider_can_change_its_key() {
    let issuer: Value = serde_json::from_str(ISSUER).expect("JSON");
    let set = |kind: &str| json!({ "keys": [issuer[kind]["jwk"]] }).to_string();
    let token = |kind: &str| issuer[kind]["token"].as_str().expect("a token").to_owned();
    let published = Arc::new(Mutex::new(set("rsa")));
    let answer = Arc::clone(&published);
    let provider = serve(move |_, _| (200, answer.lock().expect("kept").clone()));
    let url = format!("http://{provider}/jwks.json");
    let folder = tempfile::tempdir().expect("a folder");
    let flags = ["--issuer", "app", "--jwt-public-key-url", &url];
    let node = Node::start(&folder.path().join("node"), &flags, &[]);
    people::runtime().block_on(async {
        connect(&node, &token("rsa")).await.expect("a session");
        let refused = connect(&node, &token("p256")).await.expect_err("refused");
        assert_eq!(refused.code(), Some(Code::TokenSignature));
        *published.lock().expect("kept") = set("p256");
        connect(&node, &token("p256")).await.expect("a session");
        let refused = connect(&node, &token("rsa")).await.expect_err("refused");
        assert_eq!(refused.code(), Some(Code::TokenSignature));
    });
}

#[test]
fn public_keys_can_come_from_a_file_that_changes() {
    let issuer: Value = serde_json::from_str(ISSUER).expect("JSON");
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("keys.pem");
    let pem = |kind: &str| issuer[kind]["pem"].as_str().expect("PEM").to_owned();
    let token = |kind: &str| issuer[kind]["token"].as_str().expect("a token").to_owned();
    std::fs::write(&file, pem("ed25519")).expect("written");
    let path = file.to_str().expect("UTF-8");
    let flags = ["--issuer", "app", "--jwt-public-key-file", path];
    let node = Node::start(&folder.path().join("node"), &flags, &[]);
    people::runtime().block_on(async {
        connect(&node, &token("ed25519")).await.expect("a session");
        std::fs::write(&file, pem("ed25519") + &pem("rsa")).expect("written");
        for kind in ["rsa", "ed25519"] {
            connect(&node, &token(kind)).await.expect("a session");
        }
    });
}
