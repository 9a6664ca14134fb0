//! Keys, and users.

use std::io::{BufRead, BufReader, Write};
use std::net::{Shutdown, TcpStream};
use std::time::Duration;

use folkmoot_client::{Carrier, Client, Code, Event};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{App, answer, refused};
use crate::node::Node;
use crate::people::connect;

/// Connects a user as soon as the node knows that the user is enabled.
async fn connect_again(node: &Node, subject: &str) -> Client {
    let status = node.at.get("/v1/status").expect("a status");
    let certificate = status["certificate"].as_str().expect("a certificate");
    loop {
        let builder = Client::builder()
            .edge(node.at.listen.clone())
            .trust_fingerprint(certificate);
        match builder.token(node.at.token(subject)).connect().await {
            Ok(client) => return client,
            Err(_) => sleep(Duration::from_millis(50)).await,
        }
    }
}

pub async fn keys_work_until_they_are_revoked_and_only_in_the_header(node: &Node) {
    let made = node.json(&["key", "create", "--name", "brief", "--scope", "users"]);
    let shop = App::with_key(node, made["key"].as_str().expect("a key"));
    let listed = node.json(&["key", "ls"]);
    assert_eq!(listed[0]["name"], "brief");
    assert_eq!(listed[0]["scopes"], json!(["users"]));
    assert!(!listed.to_string().contains("fmk_"), "{listed}");
    let again = node.ask(&["key", "create", "--name", "brief", "--scope", "users"]);
    assert!(!again.status.success());

    let ann = shop.user("ann", "Ann").await;
    let in_url = shop.request(Method::GET, &format!("/v1/users/{ann}?key={}", shop.key));
    assert_eq!(
        refused(answer(in_url).await),
        (401, "token_malformed".into())
    );
    let path = format!("{}/v1/users/{ann}", shop.at);
    let without = answer(shop.http.get(&path)).await;
    assert_eq!(refused(without), (401, "token_missing".into()));

    node.json(&["key", "revoke", "brief"]);
    while shop.get(&format!("/v1/users/{ann}")).await.0 == 200 {
        sleep(Duration::from_millis(50)).await;
    }
    let revoked = shop.get(&format!("/v1/users/{ann}")).await;
    assert_eq!(refused(revoked), (401, "token_signature".into()));
}

pub async fn bad_requests_get_clear_errors(node: &Node) {
    let shop = App::new(node, "careless", "users");
    let bad = [
        json!({}),
        json!({ "sub": "" }),
        json!({ "sub": "ann", "nmae": "Ann" }),
        json!({ "sub": "ann", "name": "x".repeat(65) }),
        json!([]),
    ];
    for body in bad {
        let refusal = refused(shop.post("/v1/users", body.clone()).await);
        assert_eq!(refusal, (400, "invalid".into()), "{body}");
    }
    let unknown = "u000000000000000000000000";
    for (user, status) in [(unknown, 404), ("sub:nobody", 404), ("ann", 400)] {
        let path = format!("/v1/users/{user}");
        assert_eq!(refused(shop.get(&path).await).0, status, "{user}");
    }
    assert_eq!(refused(shop.get("/v1/user").await).0, 404);
    assert_eq!(refused(shop.delete("/v1/users").await).0, 405);
    let large = json!({ "sub": "ann", "name": "x".repeat(300_000) });
    assert_eq!(refused(shop.post("/v1/users", large).await).0, 413);

    let no_limit = node.ask(&["config", "set", "api_requests_per_second", "0"]);
    assert!(!no_limit.status.success());
    node.json(&["config", "set", "api_requests_per_second", "2"]);
    assert!(first_refusal(node, &shop.key).contains("\nretry-after: "));
}

/// Sends requests until the node limits them; returns the head of that answer in lower case. They
/// share one connection and wait for no answer, because a busy machine would otherwise be too slow
/// to reach the limit.
fn first_refusal(node: &Node, key: &str) -> String {
    let status = node.at.get("/v1/status").expect("a status");
    let at = status["local_http"].as_str().expect("an address");
    let mut stream = TcpStream::connect(at).expect("it listens");
    let answers = BufReader::new(stream.try_clone().expect("a socket"));
    let request =
        format!("GET /v1/users/ann HTTP/1.1\r\nhost: {at}\r\nauthorization: Bearer {key}\r\n\r\n");
    let closer = stream.try_clone().expect("a socket");
    std::thread::spawn(move || while stream.write_all(request.as_bytes()).is_ok() {});
    let lines = answers.lines().map(|line| line.expect("an answer"));
    // A body has no end of line, so the next answer begins in its line.
    let head = lines
        .skip_while(|line| !line.contains("HTTP/1.1 429"))
        .take_while(|line| !line.is_empty());
    let head = Vec::from_iter(head).join("\n").to_lowercase();
    closer.shutdown(Shutdown::Both).expect("it is open");
    head
}

pub async fn a_disabled_user_is_disconnected_in_all_regions(us: &Node, shop: &App, there: &App) {
    let dan = shop.user("dan", "Dan").await;
    let seen = there.get("/v1/users/sub:dan").await;
    assert_eq!(seen, shop.get(&format!("/v1/users/{dan}")).await);
    assert_eq!([&seen.1["name"], &seen.1["sub"]], ["Dan", "dan"]);

    let client = connect(us, "dan", Carrier::Quic).await;
    assert_eq!(client.user().to_string(), dan);
    let mut events = client.events();
    let disabled = json!({ "disabled": true });
    let path = format!("/v1/users/{dan}");
    let (status, user) = shop.patch(&path, disabled).await;
    assert_eq!((status, &user["disabled"]), (200, &Value::Bool(true)));
    let mut last = None;
    while let Some(event) = events.next().await {
        last = Some(event);
    }
    let Some(Event::Disconnected { reason, .. }) = last else {
        panic!("no reason: {last:?}");
    };
    assert_eq!(reason.code(), Some(Code::UserDisabled));

    let enabled = json!({ "disabled": false, "name": "Dan B." });
    let (status, user) = there.patch(&path, enabled).await;
    assert_eq!((status, &user["name"]), (200, &json!("Dan B.")));
    let client = connect_again(us, "dan").await;
    let mut events = client.events();
    let ended = shop.delete(&format!("{path}/sessions")).await;
    assert_eq!(ended, (204, Value::Null));
    let ended = async {
        loop {
            if let Some(Event::Disconnected { reason, .. }) = events.next().await {
                return reason;
            }
        }
    };
    assert_eq!(ended.await.code(), Some(Code::TokenExpired));
}
