//! The users of a test: clients with the Rust SDK.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use folkmoot_client::{Carrier, Client, ClientBuilder, Group, GroupId, UserId};
use tokio::time::{sleep, timeout};

use super::node::{Node, Running, pause};
use super::tentative::PATIENCE;

/// Maximum number of checks for an expected event, and the time between them. The tests
/// never check how many it takes.
const LOOKS: usize = 1_200;
const PAUSE: Duration = Duration::from_millis(100);

pub fn runtime() -> tokio::runtime::Runtime {
    folkmoot_outgoing::install_crypto_provider();
    tokio::runtime::Runtime::new().expect("a runtime")
}

fn edge(builder: ClientBuilder, at: &Running, carrier: Carrier) -> ClientBuilder {
    let status = at.get("/v1/status").expect("a status");
    let builder = builder
        .edge(at.listen.clone())
        .trust_fingerprint(status["certificate"].as_str().expect("a certificate"));
    match carrier {
        Carrier::WebSocket => builder.only_websocket(),
        _ => builder.only_quic(),
    }
}

/// Repeats a request until it succeeds. Nodes and shards learn of changes a moment later.
pub async fn until<T, F: Future<Output = Option<T>>>(
    what: &str,
    mut attempt: impl FnMut() -> F,
) -> T {
    let start = Instant::now();
    let trying = async {
        loop {
            if let Some(done) = attempt().await {
                return done;
            }
            sleep(pause(start.elapsed())).await;
        }
    };
    timeout(PATIENCE, trying).await.expect(what)
}

/// Configures a client of `subject` for a node.
pub fn builder(node: &Node, subject: &str, carrier: Carrier) -> ClientBuilder {
    edge(Client::builder(), &node.at, carrier).token(node.at.token(subject))
}

/// Connects `subject` to a node.
pub async fn connect(node: &Node, subject: &str, carrier: Carrier) -> Client {
    let client = builder(node, subject, carrier).connect().await;
    client.expect("a session")
}

/// Ann creates an open group with its home in `region`; also returns its id as text.
pub fn make_group(node: &Node, name: &str, region: &str) -> (GroupId, String) {
    let group = super::node::until("a home for the group", || {
        let owner = ["--owner", "ann", "--nick", "Ann", "--open"];
        let made = [&["group", "create", name, "--region", region], &owner[..]].concat();
        let made = node.ask(&made);
        made.status.success().then(|| super::node::json(&made))
    });
    let text = group["group"].as_str().expect("an id").to_owned();
    (text.parse().expect("an id"), text)
}

/// Sends one message after the other until told to stop; returns them.
pub async fn talk(
    client: Client,
    group: GroupId,
    name: String,
    stop: Arc<AtomicBool>,
) -> Vec<String> {
    let mut said = Vec::new();
    while !stop.load(Ordering::Relaxed) {
        let text = format!("{name} {}", said.len());
        let sent = client.group(group).send(text.clone()).await;
        sent.expect("said");
        said.push(text);
        sleep(Duration::from_millis(5)).await;
    }
    said
}

/// Waits until the edge of another user has this cursor of a user.
pub async fn cursor_of(group: &Group, user: UserId, seq: u64) {
    for _ in 0..LOOKS {
        let seen = group.cursors(&[user]).await.expect("an answer");
        if seen
            .cursors
            .iter()
            .any(|held| held.cursor.is_some_and(|cursor| cursor.seq >= seq))
        {
            return;
        }
        sleep(PAUSE).await;
    }
    panic!("the cursor of {user} does not reach {seq}");
}
