//! Roles, keys, the console's sign-in, `folkmoot login` and the audit log.

mod audit;
mod console;
mod credentials;
mod keys;
mod people;
mod restore;

use std::process::Output;

use reqwest::Method;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use super::api::App;
use super::node::{Cluster, Node, command, until};
use super::people::runtime;

const URL: &str = "https://chat.test";
const PASSWORD: &str = "correct horse battery";

/// A cluster with accounts.
fn team(regions: &[&str]) -> Cluster {
    Cluster::start(regions, &["--shards", "1", "--url", URL, "--acme", "off"])
}

/// A browser or a script that calls the clients' port of a node.
struct Visitor {
    app: App,
    runtime: Runtime,
    /// The header that identifies it.
    proof: Option<(&'static str, String)>,
}

impl Visitor {
    fn anonymous(node: &Node) -> Self {
        Self {
            app: App::with_key(node, ""),
            runtime: runtime(),
            proof: None,
        }
    }

    fn with_key(node: &Node, key: &str) -> Self {
        Self {
            proof: Some(("authorization", format!("Bearer {key}"))),
            ..Self::anonymous(node)
        }
    }

    /// Returns a visitor who uses this visitor's credential at another node.
    fn at(&self, node: &Node) -> Self {
        Self {
            proof: self.proof.clone(),
            ..Self::anonymous(node)
        }
    }

    /// Returns the status, the answer and its cookie.
    fn send(&self, method: Method, path: &str, origin: &str, body: String) -> (u16, Value, String) {
        let mut request = self.app.without_key(method, path).body(body);
        request = request.header("origin", origin);
        request = request.header("content-type", "application/json");
        if let Some((name, value)) = &self.proof {
            request = request.header(*name, value);
        }
        self.runtime.block_on(async {
            let response = request.send().await.expect("an answer");
            let cookie = response.headers().get("set-cookie");
            let cookie = cookie.map_or("", |cookie| cookie.to_str().expect("a text"));
            let (status, cookie) = (response.status().as_u16(), cookie.to_owned());
            let text = response.text().await.expect("all of it");
            let answer = serde_json::from_str(&text).unwrap_or(Value::String(text));
            (status, answer, cookie)
        })
    }

    fn get(&self, path: &str) -> (u16, Value) {
        let (status, answer, _) = self.send(Method::GET, path, URL, String::new());
        (status, answer)
    }

    fn post(&self, path: &str, body: &Value) -> (u16, Value) {
        let (status, answer, _) = self.send(Method::POST, path, URL, body.to_string());
        (status, answer)
    }

    /// Signs in at this path, and keeps the cookie.
    fn signed_in(node: &Node, path: &str, proof: &Value) -> (Self, Value) {
        let mut visitor = Self::anonymous(node);
        let (status, answer, cookie) = until("a node that is ready for a sign-in", || {
            let answer = visitor.send(Method::POST, path, URL, proof.to_string());
            (answer.0 != 503).then_some(answer)
        });
        assert_eq!(status, 200, "{answer}");
        assert!(cookie.contains("HttpOnly"), "{cookie}");
        let cookie = cookie.split(';').next().expect("a cookie");
        visitor.proof = Some(("cookie", cookie.to_owned()));
        (visitor, answer)
    }

    fn console(node: &Node, name: &str) -> Self {
        let proof = json!({ "name": name, "password": PASSWORD });
        Self::signed_in(node, "/admin/v1/sign-in", &proof).0
    }
}

/// Creates the account of an owner. Returns the browser with the app, and the id.
fn owner(node: &Node, name: &str) -> (Visitor, String) {
    let link = until("a link", || {
        let output = node.ask(&["owner"]);
        serde_json::from_slice::<Value>(&output.stdout).ok()
    });
    let link = link["link"].as_str().expect("a link");
    let secret = link.split_once("#owner=").expect("a secret").1;
    let proof = json!({ "link": secret, "name": name, "password": PASSWORD });
    let (app, signed) = Visitor::signed_in(node, "/v1/sign-in/owner", &proof);
    (app, signed["user"].as_str().expect("an id").to_owned())
}

fn create_key(node: &Node, name: &str, flags: &[&str]) -> String {
    let made = node.json(&[&["key", "create", "--name", name], flags].concat());
    made["key"].as_str().expect("a key").to_owned()
}

fn fingerprint(node: &Node) -> String {
    let status = node.json(&["status"]);
    let certificate = status["certificate"].as_str().expect("a certificate");
    certificate.to_owned()
}

/// Runs a command as a script on another machine does.
fn script(node: &Node, key: &str, args: &[&str]) -> Output {
    command()
        .env("FOLKMOOT_AT_ADMIN", format!("https://{}", node.at.listen))
        .env("FOLKMOOT_FINGERPRINT", fingerprint(node))
        .env("FOLKMOOT_KEY", key)
        .arg("--json")
        .args(args)
        .output()
        .expect("the command runs")
}

/// What a failed command has said.
fn complaint(output: &Output) -> String {
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// The actions that these flags of `folkmoot audit` select, the newest first.
fn actions(node: &Node, flags: &[&str]) -> Vec<Value> {
    let listed = node.json(&[&["audit"], flags].concat());
    listed.as_array().expect("a list").clone()
}
