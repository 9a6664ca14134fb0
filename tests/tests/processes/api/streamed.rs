//! A server streams answers from the body of a request.

use std::io;

use bytes::Bytes;
use futures_util::stream;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use super::groups::id;
use super::{App, refused};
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

    fn write(&self, chunk: &'static [u8]) {
        let sent = self.chunks.send(Ok(Bytes::from_static(chunk)));
        sent.expect("an open request");
    }
}

async fn answer_of(response: JoinHandle<reqwest::Result<reqwest::Response>>) -> Value {
    let response = response.await.expect("no panic").expect("an answer");
    assert_eq!(response.status(), 201);
    response.json().await.expect("JSON")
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

    let lost = Upload::begin(shop, &path, "first");
    lost.write(b"Yes: \xf0\x9f");
    reaches(shop, &message, "writing", "Yes: ").await;
    let cut = lost.chunks.send(Err(io::Error::other("cut")));
    cut.expect("an open request");
    reaches(shop, &message, "interrupted", "Yes: ").await;

    let again = Upload::begin(shop, &path, "first");
    again.write(b"Yes: \xf0\x9f");
    again.write(b"\x8d\xb5");
    drop(again.chunks);
    let finished = json!({ "seq": question + 1, "streaming": "finished" });
    assert_eq!(answer_of(again.response).await, finished);
    let whole = reaches(shop, &message, "finished", "Yes: 🍵").await;
    assert_eq!(
        json!([whole["edited"], whole["name"]]),
        json!([false, "Helper"])
    );

    let endless = Upload::begin(shop, &path, "second");
    let list = format!("{group}/messages?after={}", question + 1);
    let seq = until("the second answer", || async {
        shop.get(&list).await.1["entries"][0]["seq"].as_u64()
    })
    .await;
    let stop = |sub: &str| format!("{group}/messages/{seq}/stop?as=sub:{sub}");
    let by_reader = shop.post(&stop("reader"), Value::Null).await;
    assert_eq!(refused(by_reader), (403, "forbidden".to_owned()));
    assert_eq!(shop.post(&stop("asker"), Value::Null).await.0, 204);
    let stopped = json!({ "seq": seq, "streaming": "stopped" });
    assert_eq!(answer_of(endless.response).await, stopped);
}
