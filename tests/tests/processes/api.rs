//! The HTTP API for application servers, with real keys and nodes.

mod app_data;
mod conversation;
mod examples;
mod files;
mod groups;
mod lists;
mod users;

use folkmoot_client::Trust;
use folkmoot_transport::tls;
use reqwest::Method;
use serde_json::{Value, json};

use super::node::Node;

/// A GIF of one pixel.
pub const PIXEL: &[u8] =
    b"GIF89a\x01\0\x01\0\x80\0\0\xff\xff\xff\0\0\0,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;";

/// An application server that uses the API of a node.
pub struct App {
    http: reqwest::Client,
    at: String,
    key: String,
}

impl App {
    /// Creates a key with these scopes.
    pub fn new(node: &Node, name: &str, scopes: &str) -> Self {
        let made = node.json(&["key", "create", "--name", name, "--scope", scopes]);
        Self::with_key(node, made["key"].as_str().expect("a key"))
    }

    pub fn with_key(node: &Node, key: &str) -> Self {
        let status = node.json(&["status"]);
        let pin = status["certificate"].as_str().expect("a certificate");
        let trust = Trust::Pinned(pin.parse().expect("a fingerprint"));
        let tls = tls::web_client(&trust).expect("TLS");
        let http = reqwest::Client::builder().tls_backend_preconfigured(tls);
        Self {
            http: http.build().expect("a client"),
            at: format!("https://{}", node.at.listen),
            key: key.to_owned(),
        }
    }

    /// The same application at another node.
    pub fn at(&self, node: &Node) -> Self {
        Self::with_key(node, &self.key)
    }

    pub fn request(&self, method: Method, path: &str) -> reqwest::RequestBuilder {
        self.without_key(method, path).bearer_auth(&self.key)
    }

    pub fn without_key(&self, method: Method, path: &str) -> reqwest::RequestBuilder {
        self.http.request(method, format!("{}{path}", self.at))
    }

    /// Sends a request. Returns the status and the answer, which is null if it is empty.
    pub async fn ask(&self, method: Method, path: &str, body: Value) -> (u16, Value) {
        let request = self.request(method, path);
        let request = match body {
            Value::Null => request,
            body => request.json(&body),
        };
        answer(request).await
    }

    pub async fn get(&self, path: &str) -> (u16, Value) {
        self.ask(Method::GET, path, Value::Null).await
    }

    pub async fn post(&self, path: &str, body: Value) -> (u16, Value) {
        self.ask(Method::POST, path, body).await
    }

    pub async fn patch(&self, path: &str, body: Value) -> (u16, Value) {
        self.ask(Method::PATCH, path, body).await
    }

    pub async fn delete(&self, path: &str) -> (u16, Value) {
        self.ask(Method::DELETE, path, Value::Null).await
    }

    /// Creates a user. Returns its id.
    pub async fn user(&self, sub: &str, name: &str) -> String {
        let new = json!({ "sub": sub, "name": name });
        let (status, user) = self.post("/v1/users", new).await;
        assert_eq!(status, 200, "{user}");
        user["id"].as_str().expect("an id").to_owned()
    }
}

pub async fn answer(request: reqwest::RequestBuilder) -> (u16, Value) {
    let answer = request.send().await.expect("an answer");
    let status = answer.status().as_u16();
    let text = answer.text().await.expect("all of it");
    match text.as_str() {
        "" => (status, Value::Null),
        text => (status, serde_json::from_str(text).expect(text)),
    }
}

/// The status and the name of an error.
pub fn refused((status, answer): (u16, Value)) -> (u16, String) {
    let error = &answer["error"];
    assert!(error["message"].is_string(), "{answer}");
    (status, error["name"].as_str().expect("a name").to_owned())
}
