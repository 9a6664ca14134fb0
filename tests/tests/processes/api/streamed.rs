//! A server streams answers from the body of a request.

use std::io;

use bytes::Bytes;
use futures_util::stream;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::groups::id;
use super::{ALL, App, refused};
use crate::node::Node;
use crate::people::until;

/// A request whose body is still being written.
struct Upload {
    chunks: mpsc::UnboundedSender<io::Result<Bytes>>,
    response: JoinHandle<reqwest::Result<reqwest::Response>>,
}

impl Upload {
    fn begin(shop: &App, path: &str, key: &str) -> Self {
        let (chunks, mut receiver) = mpsc::unbounded_channel::<io::Result<Bytes>>();
        let body = stream::poll_fn(move |context| receiver.poll_recv(context));
        let request = shop.request(Method::POST, path);
        let request = request.header("Idempotency-Key", key);
        let response = tokio::spawn(request.body(reqwest::Body::wrap_stream(body)).send());
        Self { chunks, response }
    }

    fn write(&self, chunk: &[u8]) {
        let sent = self.chunks.send(Ok(Bytes::copy_from_slice(chunk)));
        sent.expect("an open request");
    }
}

async fn answer_of(response: JoinHandle<reqwest::Result<reqwest::Response>>) -> (u16, Value) {
    let response = response.await.expect("no panic").expect("an answer");
    let status = response.status().as_u16();
    (status, response.json().await.expect("JSON"))
}

/// Waits for a message with this state after the entry `after`, and returns its seq.
async fn next_with(shop: &App, group: &str, after: u64, state: &str) -> u64 {
    let list = format!("{group}/messages?after={after}");
    until(state, || async {
        let page = shop.get(&list).await.1;
        let mut entries = page["entries"].as_array()?.iter();
        entries.find(|entry| entry["streaming"] == state)?["seq"].as_u64()
    })
    .await
}

/// Waits until a message has this state and this text.
async fn reaches(shop: &App, message: &str, state: &str, text: &str) -> Value {
    until(state, || async {
        let found = shop.get(message).await.1;
        (found["streaming"] == state && found["text"] == text).then_some(found)
    })
    .await
}

pub(super) async fn an_answer_is_interrupted_repeated_and_stopped(shop: &App) {
    for sub in ["asker", "reader"] {
        shop.user(sub, sub).await;
    }
    let new = json!({ "name": "help", "members": ["sub:asker", "sub:reader"] });
    let group = format!("/v1/groups/{}", id(shop.post("/v1/groups", new).await));
    let ask = format!("{group}/messages?as=sub:asker");
    let asked = shop.post(&ask, json!({ "text": "tea?" })).await.1;
    let question = asked["seq"].as_u64().expect("a seq");
    let path = format!("{group}/streamed-messages?bot=Helper&reply_to={question}");
    let message = format!("{group}/messages/{}", question + 1);

    let broken = Upload::begin(shop, &path, "first");
    broken.write(b"Yes: \xff");
    assert_eq!(answer_of(broken.response).await.0, 400);
    reaches(shop, &message, "interrupted", "Yes: ").await;

    let again = Upload::begin(shop, &path, "first");
    again.write(b"Yes: \xf0\x9f");
    again.write(b"\x8d\xb5");
    drop(again.chunks);
    let finished = json!({ "seq": question + 1, "seqs": [question + 1], "streaming": "finished" });
    assert_eq!(answer_of(again.response).await, (201, finished));
    let whole = reaches(shop, &message, "finished", "Yes: 🍵").await;
    assert_eq!(
        json!([whole["edited"], whole["name"]]),
        json!([false, "Helper"])
    );

    let endless = Upload::begin(shop, &path, "second");
    let seq = next_with(shop, &group, question, "writing").await;
    let stop = |sub: &str| format!("{group}/messages/{seq}/stop?as=sub:{sub}");
    let by_reader = shop.post(&stop("reader"), Value::Null).await;
    assert_eq!(refused(by_reader), (403, "forbidden".to_owned()));
    assert_eq!(shop.post(&stop("asker"), Value::Null).await.0, 204);
    let stopped = json!({ "seq": seq, "seqs": [seq], "streaming": "stopped" });
    assert_eq!(answer_of(endless.response).await, (201, stopped));
}

pub(super) async fn a_long_answer_continues_in_further_messages_also_when_repeated(shop: &App) {
    let new = json!({ "name": "reports", "members": ["sub:asker"] });
    let group = format!("/v1/groups/{}", id(shop.post("/v1/groups", new).await));
    let ask = format!("{group}/messages?as=sub:asker");
    let question = shop.post(&ask, json!({ "text": "all?" })).await.1["seq"].clone();
    let path = format!("{group}/streamed-messages?reply_to={question}");
    let whole = String::from_iter((0..9_000).map(|line| format!("строка {line}\n")));

    let broken = Upload::begin(shop, &path, "long");
    broken.write(&whole.as_bytes()[..whole.floor_char_boundary(70_000)]);
    broken.write(b"\xff");
    assert_eq!(answer_of(broken.response).await.0, 400);
    next_with(shop, &group, 1, "interrupted").await;
    for _ in 0..2 {
        let again = Upload::begin(shop, &path, "long");
        again.write(whole.as_bytes());
        drop(again.chunks);
        let (status, answer) = answer_of(again.response).await;
        assert_eq!((status, &answer["streaming"]), (201, &json!("finished")));
        let list = format!("{group}/messages?after={question}");
        let page = shop.get(&list).await.1;
        let parts = page["entries"].as_array().expect("entries");
        let all = |field: &str| Vec::from_iter(parts.iter().map(|part| part[field].clone()));
        assert_eq!(json!(all("seq")), answer["seqs"]);
        assert_eq!(all("streaming"), ["finished"; 3]);
        assert_eq!(all("reply_to"), vec![question.clone(); 3]);
        let texts = Vec::from_iter(parts.iter().filter_map(|part| part["text"].as_str()));
        assert!(texts.concat() == whole && texts.iter().all(|text| text.ends_with('\n')));
    }

    let endless = Upload::begin(shop, &path, "endless");
    let first = next_with(shop, &group, 1, "writing").await;
    endless.write(&whole.as_bytes()[..70_000]);
    let second = next_with(shop, &group, first, "writing").await;
    let stop = format!("{group}/messages/{second}/stop?as=sub:asker");
    assert_eq!(shop.post(&stop, Value::Null).await.0, 204);
    let stopped = json!({ "seq": first, "seqs": [first, second], "streaming": "stopped" });
    assert_eq!(answer_of(endless.response).await, (201, stopped));
}

pub(super) async fn an_answer_ends_with_its_key_and_with_its_user(node: &Node, shop: &App) {
    let writer = shop.user("writer", "Writer").await;
    let new = json!({ "name": "drafts", "members": ["sub:writer"] });
    let group = format!("/v1/groups/{}", id(shop.post("/v1/groups", new).await));
    let path = format!("{group}/streamed-messages?as=sub:writer");

    let brief = App::new(node, "brief", ALL);
    let revoked = Upload::begin(&brief, &path, "revoked");
    let first = next_with(shop, &group, 1, "writing").await;
    node.json(&["key", "revoke", "brief"]);
    let refusal = refused(answer_of(revoked.response).await);
    assert_eq!(refusal, (401, "token_signature".to_owned()));
    assert_eq!(next_with(shop, &group, 1, "interrupted").await, first);

    let disabled = Upload::begin(shop, &path, "disabled");
    let second = next_with(shop, &group, first, "writing").await;
    let (user, change) = (format!("/v1/users/{writer}"), json!({ "disabled": true }));
    assert_eq!(shop.patch(&user, change).await.0, 200);
    let refusal = refused(answer_of(disabled.response).await);
    assert_eq!(refusal, (403, "user_disabled".to_owned()));
    assert_eq!(next_with(shop, &group, first, "interrupted").await, second);
}

mod full_size {
    use std::time::Duration;

    use folkmoot_wire::limits::streamed::ABANDONED_MS;

    use super::*;
    use crate::people::runtime;

    /// No edge has the message after the restart, so only the stored task of the leader can end it.
    #[test]
    fn the_answer_of_a_killed_node_is_interrupted_with_its_saved_text() {
        let folder = tempfile::tempdir().expect("a folder");
        let mut node = Node::start(&folder.path().join("node"), &["--shards=1"], &[]);
        runtime().block_on(async {
            let shop = App::new(&node, "shop", ALL);
            shop.user("asker", "Asker").await;
            let new = json!({ "name": "help", "members": ["sub:asker"] });
            let group = format!("/v1/groups/{}", id(shop.post("/v1/groups", new).await));
            let upload = Upload::begin(&shop, &format!("{group}/streamed-messages"), "killed");
            upload.write(b"Yes");
            let seq = next_with(&shop, &group, 1, "writing").await;
            let message = format!("{group}/messages/{seq}");
            reaches(&shop, &message, "writing", "Yes").await;
            node.kill();
            node.again();
            // The whole time is longer than the patience of a test.
            tokio::time::sleep(Duration::from_millis(ABANDONED_MS / 2)).await;
            reaches(&shop.at(&node), &message, "interrupted", "Yes").await;
        });
    }
}
