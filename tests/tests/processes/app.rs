//! The chat app as a browser sees it: on the node's loopback port, without TLS.

use std::io::{BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use folkmoot_client::{Carrier, Client};
use folkmoot_demo::supervisor::Process;
use serde_json::{Value, json};

use super::node::{Node, Running, command, until};
use super::people::{builder, connect, runtime};

const ANYWHERE: &str = "127.0.0.1:0";

/// The answer to a request: its status, its head in lower case, and its body.
struct Answer {
    status: u16,
    head: String,
    body: Vec<u8>,
}

impl Answer {
    fn json(&self) -> Value {
        serde_json::from_slice(&self.body).expect("JSON")
    }
}

/// Sends a request with these headers to `at`.
fn ask(at: &str, request: &str, headers: &[&str], body: &str) -> Answer {
    let mut stream = TcpStream::connect(at).expect("it listens");
    let headers: String = headers.iter().map(|line| format!("{line}\r\n")).collect();
    let length = body.len();
    write!(
        stream,
        "{request} HTTP/1.1\r\nconnection: close\r\ncontent-length: {length}\r\n{headers}\r\n{body}"
    )
    .expect("sent");
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).expect("an answer");
    let end = answer.windows(4).position(|four| four == b"\r\n\r\n");
    let (head, body) = answer.split_at(end.expect("a head") + 4);
    let head = String::from_utf8_lossy(head).to_lowercase();
    let status = head.split(' ').nth(1).and_then(|text| text.parse().ok());
    Answer {
        status: status.expect("a status"),
        body: body.to_owned(),
        head,
    }
}

fn get(at: &str, path: &str) -> Answer {
    ask(at, &format!("GET {path}"), &[&format!("host: {at}")], "")
}

/// Asks for a token for `name`, as a page of `origin` that has this key.
fn sign_in(at: &str, key: &str, origin: &str, name: &str) -> Answer {
    let headers = [
        &format!("host: {at}"),
        &format!("origin: {origin}"),
        &format!("authorization: Bearer {key}"),
        "content-type: application/json",
    ];
    let body = json!({ "name": name }).to_string();
    ask(at, "POST /v1/app/token", &headers, &body)
}

fn app_key(data: &Path) -> String {
    std::fs::read_to_string(data.join("app.key")).expect("a key")
}

fn local_http(data: &Path) -> Option<String> {
    let text = std::fs::read(data.join("running.json")).ok()?;
    let running: Value = serde_json::from_slice(&text).ok()?;
    running["local_http"].as_str().map(str::to_owned)
}

/// A node with a loopback port, and the address of this port.
fn start(folder: &Path, flags: &[&str]) -> (Node, String) {
    let flags = [&["--local-http", ANYWHERE], flags].concat();
    let node = Node::start(&folder.join("node"), &flags, &[]);
    let at = local_http(&node.data).expect("an address");
    (node, at)
}

#[test]
fn the_printed_link_opens_the_app_signed_in() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("node");
    // No other test runs now: see `.config/nextest.toml`.
    let taken = TcpListener::bind("127.0.0.1:7080");
    let mut child = command();
    child.env_remove("LOGNAME").env("USER", "Ann Lee");
    child.args(["start", "--data"]).arg(&data);
    child.args(["--listen", ANYWHERE, "--gossip", ANYWHERE]);
    child.args(["--admin", ANYWHERE]);
    child.stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = child.spawn().expect("the node runs");
    let output = BufReader::new(child.stdout.take().expect("its output"));
    let _node = Process::from(child);
    let line = output.lines().next().expect("a line").expect("UTF-8");
    let link = line.strip_prefix("the app: http://").expect("a link");
    let (at, user) = link.split_once("/#").expect("a fragment");
    assert_eq!(user, format!("key={}&name=Ann%20Lee", app_key(&data)));
    let port = at
        .strip_prefix("localhost:")
        .expect("a port of this machine");
    match &taken {
        Ok(_) => assert_ne!(port, "7080"),
        // Another program had the default port, and may have ended since.
        Err(error) => assert_eq!(error.kind(), ErrorKind::AddrInUse),
    }
    let at = format!("127.0.0.1:{port}");
    assert_eq!(local_http(&data), Some(at.clone()));

    let page = get(&at, "/");
    assert_eq!(page.status, 200);
    assert!(
        page.head.contains("content-type: text/html"),
        "{}",
        page.head
    );
    let policy = "script-src 'self' 'wasm-unsafe-eval';";
    assert!(page.head.contains(policy), "{}", page.head);
    let settings = get(&at, "/v1/app").json();
    assert_eq!(settings["title"], "Folkmoot");
    assert_eq!(settings["signIn"], json!({ "by": "name" }));
}

#[test]
fn users_sign_in_by_name_and_chat_over_a_websocket() {
    let folder = tempfile::tempdir().expect("a folder");
    let (mut node, at) = start(folder.path(), &[]);
    let key = app_key(&node.data);
    strangers_get_no_token(&node, &at, &key);

    let made = node.json(&["group", "create", "lounge", "--owner", "ann"]);
    let group = made["group"].as_str().expect("an id");
    let signed_in = sign_in(&at, &key, &format!("http://{at}"), "ann");
    assert_eq!(signed_in.status, 200);
    let signed_in = signed_in.json();
    let token = signed_in["token"].as_str().expect("a token");
    assert!(signed_in["expiresAt"].as_u64().is_some());
    runtime().block_on(async {
        let ann = Client::builder().edges([at.clone()]).plain_websocket();
        let ann = ann.token(token).connect().await.expect("a session");
        let group = ann.group(group.parse().expect("an id"));
        group.send("hello").await.expect("committed");
        ann.close().await;
    });
    assert!(node.stop().success(), "{}", node.log());
    assert!(node.offline(group).contains("hello"));
}

fn strangers_get_no_token(node: &Node, at: &str, key: &str) {
    let own = format!("http://{at}");
    // A visitor of a reverse proxy looks like a program on this machine, but lacks the key.
    for (key, origin) in [("", own.as_str()), (key, "http://localhost:1")] {
        let refused = sign_in(at, key, origin, "ann");
        assert_eq!(refused.status, 403, "{origin}");
        assert!(refused.json()["token"].is_null());
    }
    for name in ["", "a\nb", &"a".repeat(65), &"a".repeat(9_999)] {
        let refused = sign_in(at, key, &own, name);
        assert!((400..500).contains(&refused.status), "{name:?}");
        assert!(refused.json()["error"]["message"].is_string());
    }
    // A proxy that names its client gets nothing at all.
    let proxied = [&format!("host: {at}"), "x-forwarded-for: 203.0.113.9"];
    assert_eq!(ask(at, "GET /v1/ws", &proxied, "").status, 503);
    // Nor does the page behind a proxy that names nobody, and the admin port is no way around.
    let bare = [&format!("host: {at}"), "origin: https://chat.example.org"];
    assert_eq!(ask(at, "GET /v1/ws", &bare, "").status, 503);
    let token = ask(&node.at.admin, "POST /v1/client-token", &proxied, "");
    assert_eq!(token.status, 503);
    let by_name = ["host: node.example.org"];
    let metrics = ask(&node.at.admin, "GET /metrics", &by_name, "");
    assert_eq!(metrics.status, 200);
    // Everybody can reach the other port.
    let (_, settings) = super::environment::https(node, "/v1/app");
    let settings: Value = serde_json::from_str(&settings).expect("JSON");
    assert!(settings["signIn"].is_null(), "{settings}");
    let (head, _) = super::environment::https(node, "/");
    assert!(
        head.contains(" 200 ") && head.contains("text/html"),
        "{head}"
    );
}

#[test]
fn a_server_with_an_empty_folder_serves_nobody_until_its_operator_confirms() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = ["--url=https://chat.test", "--acme=off", "--shards=1"];
    let (mut node, _) = start(folder.path(), &flags);
    let statuses = |node: &Node| {
        let at = local_http(&node.data).expect("an address");
        until("a ready node", || node.at.ready().then_some(()));
        let headers = ["host: chat.test", "content-type: application/json"];
        let token = ask(&at, "POST /v1/sign-in/token", &headers, "{}");
        [
            token.status,
            get(&at, "/readyz").status,
            get(&at, "/").status,
        ]
    };
    assert_eq!(statuses(&node), [503, 503, 200]);
    assert!(node.stop().success(), "{}", node.log());
    node.again();
    assert_eq!(statuses(&node), [503, 503, 200]);
    let status = node.at.get("/v1/status").expect("the status");
    assert_eq!(status["healthy"], false);
    assert!(status["problems"].to_string().contains("mount its disk"));

    runtime().block_on(async {
        let ann = builder(&node, "ann", Carrier::Quic).connect();
        let early = tokio::time::timeout(Duration::from_secs(1), ann).await;
        assert!(
            !matches!(early, Ok(Ok(_))),
            "a client was admitted over QUIC"
        );
        until("the owner's link", || {
            node.ask(&["owner"]).status.success().then_some(())
        });
        connect(&node, "ann", Carrier::Quic).await.close().await;
    });
    assert_eq!(statuses(&node), [401, 200, 200]);
    assert!(node.stop().success(), "{}", node.log());
    node.again();
    assert_eq!(statuses(&node), [401, 200, 200]);
}

#[test]
fn the_operator_decides_what_is_served() {
    let folder = tempfile::tempdir().expect("a folder");
    let login = "https://chat.example.org/login";
    let (mut node, at) = start(folder.path(), &["--login-url", login]);
    let settings = get(&at, "/v1/app").json();
    assert_eq!(settings["signIn"], json!({ "by": "url", "url": login }));
    assert_eq!(sign_in(&at, "", &format!("http://{at}"), "ann").status, 403);
    assert!(node.stop().success(), "{}", node.log());
    drop(node);

    let (node, at) = start(folder.path(), &["--app", "off"]);
    for path in ["/", "/v1/app"] {
        assert_eq!(get(&at, path).status, 404, "{path}");
    }
    assert_eq!(get(&at, "/livez").status, 200);
    drop(node);

    let node = Node::start(&folder.path().join("node"), &["--local-http", "off"], &[]);
    assert_eq!(local_http(&node.data), None);
    drop(node);

    // A configured port that is in use is an error, as for the other ports.
    let taken = TcpListener::bind(ANYWHERE).expect("a port");
    let taken = taken.local_addr().expect("bound").to_string();
    for (address, reason) in [(taken.as_str(), taken.as_str()), ("0.0.0.0:0", "loopback")] {
        let output = command()
            .args(["start", "--data"])
            .arg(folder.path().join("node"))
            .args(["--listen", ANYWHERE, "--gossip", ANYWHERE])
            .args(["--admin", ANYWHERE, "--local-http", address])
            .output()
            .expect("the command runs");
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(!output.status.success() && said.contains(reason), "{said}");
    }
}

#[test]
fn nodes_without_configured_ports_do_not_disturb_each_other() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = |number: u32| folder.path().join(number.to_string());
    let nodes: Vec<Process> = (0..3)
        .map(|number| {
            let mut child = command();
            child.args(["start", "--data"]).arg(data(number));
            child.args(["--listen", ANYWHERE, "--gossip", ANYWHERE]);
            child.args(["--admin", ANYWHERE]);
            child.stdout(Stdio::null()).stderr(Stdio::null());
            Process::from(child.spawn().expect("the node runs"))
        })
        .collect();
    let mut found: Vec<String> = (0..3)
        .map(|number| {
            until("the node's start", || Running::read(&data(number)));
            local_http(&data(number)).expect("an address")
        })
        .collect();
    found.sort();
    found.dedup();
    assert_eq!(found.len(), nodes.len());
}
