//! People who sign in at Folkmoot itself: a browser without a page, and what the tests share.

mod cut_off;
mod first_minutes;
mod proxy;

use std::path::Path;
use std::process::Command;

use folkmoot_client::{Carrier, Client, Code};
use folkmoot_wire::proto::Hello;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use reqwest::{Method, header};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::api::{App, answer};
use super::node::{self, Node};
use super::people::{builder, until};
use super::raw::Raw;
use super::tentative::PATIENCE;

/// The nodes listen elsewhere, as behind a proxy, so nobody resolves this name.
pub const URL: &str = "https://chat.example.org";
pub const FLAGS: [&str; 3] = ["--url", URL, "--acme=off"];
pub const PASSWORD: &str = "tea at five o'clock";
const FIREFOX: &str = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";

/// Keeps a cookie, and sends the headers of a page at [`URL`].
pub struct Browser {
    http: App,
    cookie: String,
    /// Further headers, such as those of a proxy.
    headers: Vec<(&'static str, String)>,
}

impl Browser {
    pub fn new(node: &Node) -> Self {
        Self {
            http: App::with_key(node, ""),
            cookie: String::new(),
            headers: vec![("origin", URL.into())],
        }
    }

    /// Another browser with the same cookie.
    pub fn copy_at(&self, node: &Node) -> Self {
        Self {
            cookie: self.cookie.clone(),
            ..Self::new(node)
        }
    }

    fn request(&self, method: Method, path: &str) -> reqwest::RequestBuilder {
        let request = self.http.without_key(method, path);
        let request = request
            .header(header::USER_AGENT, FIREFOX)
            .header(header::COOKIE, format!("other=1; {}", self.cookie));
        (self.headers.iter()).fold(request, |request, (name, value)| {
            request.header(*name, value)
        })
    }

    pub async fn get(&self, path: &str) -> (u16, Value) {
        answer(self.request(Method::GET, path)).await
    }

    pub async fn post(&mut self, path: &str, body: Value) -> (u16, Value) {
        let sent = self.request(Method::POST, path).json(&body).send().await;
        let answer = sent.expect("an answer");
        if let Some(cookie) = answer.headers().get(header::SET_COOKIE) {
            let cookie = cookie.to_str().expect("text");
            assert!(cookie.starts_with("__Host-"), "{cookie}");
            assert!(cookie.ends_with("HttpOnly; SameSite=Strict; Secure"));
            self.cookie = cookie.split(';').next().expect("a value").to_owned();
        }
        (answer.status().as_u16(), answer.json().await.expect("JSON"))
    }

    pub async fn sign_in(&mut self, name: &str, password: &str) -> (u16, Value) {
        let form = json!({ "name": name, "password": password });
        self.post("/v1/sign-in", form).await
    }

    pub async fn ask_for_token(&mut self) -> (u16, Value) {
        self.post("/v1/sign-in/token", json!({})).await
    }

    pub async fn token(&mut self) -> String {
        text(&ok(self.ask_for_token().await)["token"])
    }

    pub async fn accept(&mut self, link: &str, name: &str) -> (u16, Value) {
        let form = json!({ "link": link, "name": name, "password": PASSWORD });
        self.post("/v1/sign-in/invitation", form).await
    }

    /// Connects the SDK with a token of this browser.
    pub async fn connect(&mut self, node: &Node) -> Client {
        let builder = builder(node, "replaced", Carrier::WebSocket).token(self.token().await);
        builder.connect().await.expect("a session")
    }
}

#[track_caller]
pub fn ok((status, answer): (u16, Value)) -> Value {
    assert_eq!(status, 200, "{answer}");
    answer
}

#[track_caller]
pub fn assert_refused((status, answer): (u16, Value), expected: (u16, &str)) {
    let name = answer["error"]["name"].as_str().unwrap_or_default();
    assert_eq!((status, name), expected, "{answer}");
}

#[track_caller]
pub fn text(value: &Value) -> String {
    value.as_str().expect("text").to_owned()
}

/// The part of a link that its page sends to the node.
pub fn secret_of(link: &str) -> String {
    let fragment = link
        .strip_prefix(URL)
        .and_then(|rest| rest.strip_prefix("/#"));
    let (_, secret) = fragment.and_then(|rest| rest.split_once('=')).expect(link);
    secret.to_owned()
}

/// Starts a node in an empty folder. Returns it with the secret of the link that it prints.
pub fn start(folder: &Path, flags: &[&str]) -> (Node, String) {
    let printed = folder.join("printed");
    let mut command = Command::new("sh");
    command
        .args(["-c", r#"exec "$0" "$@" >>"$PRINTED""#])
        .arg(node::command().get_program())
        .env("PRINTED", &printed)
        .env_remove("JOURNAL_STREAM");
    let flags = [&FLAGS, flags].concat();
    let node = Node::spawn(command, &folder.join("node"), &flags, &[]);
    let link = node::until("the owner's link", || {
        let printed = std::fs::read_to_string(&printed).ok()?;
        let (line, _) = printed.split_once('\n')?;
        line.strip_prefix("the owner's link: ").map(secret_of)
    });
    (node, link)
}

/// Makes Ada the owner. Returns her browser, and the answer with the group and its invitation.
pub async fn found_team(node: &Node, link: &str) -> (Browser, Value) {
    let mut ada = Browser::new(node);
    let form = json!({ "link": link, "name": "Ada L", "password": PASSWORD, "team": "Engine" });
    let team = ok(ada.post("/v1/sign-in/owner", form).await);
    (ada, team)
}

/// A connection with this token, or the reason for its refusal.
pub async fn open(node: &Node, token: &str) -> Result<Raw, Code> {
    let mut raw = Raw::connect(node, Carrier::WebSocket).await;
    let hello = Request::Hello(Hello {
        version_min: 1,
        version_max: 1,
        token: token.to_owned(),
        device: 1,
        ..Hello::default()
    });
    raw.ask(hello).await.expect("written");
    match raw.frame().await {
        Some(Body::Welcome(_)) => Ok(raw),
        Some(Body::Error(error)) => Err(Code::from_u32(error.code).expect("a code")),
        other => panic!("no answer to Hello: {other:?}"),
    }
}

/// Waits until the node ends a connection. Returns the reason.
pub async fn end_of(mut raw: Raw) -> Code {
    loop {
        match timeout(PATIENCE, raw.frame()).await.expect("the end") {
            Some(Body::Closing(closing)) => return Code::from_u32(closing.code).expect("a code"),
            Some(_) => {}
            None => panic!("the connection ended without a reason"),
        }
    }
}

/// Calls the admin API with a key of the role owner.
pub async fn as_owner(node: &Node, path: &str, body: Value) -> Value {
    let name = format!("key-{}", rand::random::<u32>());
    let key = text(&node.json(&["key", "create", "--name", &name, "--role", "owner"])["key"]);
    let (owner, path) = (App::with_key(node, &key), format!("/admin/v1{path}"));
    let call = || async {
        let (status, answer) = owner.post(&path, body.clone()).await;
        (status != 503).then(|| ok((status, answer)))
    };
    until("an answer of the admin API", call).await
}
