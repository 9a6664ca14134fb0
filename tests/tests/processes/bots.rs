//! Webhooks that post into groups, and bots that answer commands.

use std::net::TcpStream;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_client::{Carrier, Code, Group, Notice};
use folkmoot_outgoing::SigningKey;
use parking_lot::Mutex;
use reqwest::Method;
use serde_json::{Value, json};

use super::api::{App, refused};
use super::http_server::{Request, respond, serve_with};
use super::node::{Cluster, Node};
use super::people::{connect, make_group, runtime, until};

/// Posts to a webhook, as another system does. Returns the status, the text and `Retry-After`.
async fn post(app: &App, path: &str, body: impl Into<String>) -> (u16, String, Option<u64>) {
    let request = app.without_key(Method::POST, path).body(body.into());
    let answer = request.send().await.expect("an answer");
    let (status, headers) = (answer.status().as_u16(), answer.headers());
    let wait = headers.get("retry-after").map(|wait| {
        let seconds = wait.to_str().expect("a text").parse();
        seconds.expect("a number")
    });
    (status, answer.text().await.expect("a text"), wait)
}

fn said(status: u16, text: &str) -> (u16, String, Option<u64>) {
    (status, text.to_owned(), None)
}

/// The names and texts of all messages.
async fn messages(app: &App, group: &str) -> Vec<(String, String)> {
    let (_, page) = app.get(&format!("/v1/groups/{group}/messages")).await;
    let entries = page["entries"].as_array().expect("entries").iter();
    let messages = entries.filter(|entry| entry["kind"] == "message");
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    messages
        .map(|entry| (text(&entry["name"]), text(&entry["text"])))
        .collect()
}

#[test]
fn other_systems_post_with_a_webhook_at_every_node() {
    let cluster = Cluster::start(&["eu", "us"], &[]);
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (id, group) = make_group(eu, "lounge", "eu");
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::WebSocket).await.group(id);
        let bob = connect(us, "bob", Carrier::WebSocket).await.group(id);
        bob.join("Bob").await.expect("an open group");
        // Shards learn a moment after their start that all nodes know webhooks.
        let url = until("a webhook", || async {
            ann.create_webhook("build").await.ok()
        })
        .await;
        let (at, path) = url.split_at(url.find("/v1/in/").expect("a path"));
        assert_eq!(at, format!("https://{}", eu.at.listen));
        let refused_bob = bob.create_webhook("mine").await.expect_err("no admin");
        assert_eq!(refused_bob.code(), Some(Code::Forbidden));
        assert_eq!(bob.webhooks().await.expect("a member"), []);

        let shop = App::new(us, "shop", "groups,messages");
        let json = r##"{"text": "built", "channel": "#ops"}"##;
        assert_eq!(post(&shop, path, json).await, said(200, "ok"));
        let form = "payload=%7B%22text%22%3A%22broken%22%2C%22username%22%3A%22Jenkins%22%7D";
        assert_eq!(post(&shop.at(eu), path, form).await, said(200, "ok"));
        let expected = [("build", "built"), ("Jenkins", "broken")];
        let expected = expected.map(|(name, text)| (name.to_owned(), text.to_owned()));
        until("the messages", || async {
            messages(&shop, &group)
                .await
                .ends_with(&expected)
                .then_some(())
        })
        .await;

        for length in [70_000, 3_000_000] {
            let long = json!({ "text": "x".repeat(length) }).to_string();
            assert_eq!(post(&shop, path, long).await, said(200, "ok"));
        }
        for (body, error) in [
            ("{".to_owned(), said(400, "invalid_payload")),
            ("{}".to_owned(), said(400, "no_text")),
        ] {
            assert_eq!(post(&shop, path, body).await, error);
        }
        let last = if path.ends_with('0') { "8" } else { "0" };
        for guess in [
            format!("{}{last}", &path[..path.len() - 1]),
            format!("/v1/in/{group}."),
            format!("/v1/in/{group}"),
            "/v1/in/a.b".to_owned(),
        ] {
            assert_eq!(post(&shop, &guess, json).await, said(404, "no_service"));
        }

        let mut waits = Vec::new();
        for _ in 0..70 {
            let (status, text, wait) = post(&shop, path, "{").await;
            if status == 429 {
                assert_eq!(text, "rate_limited");
                waits.extend(wait);
            }
        }
        assert!(
            !waits.is_empty() && waits.iter().all(|wait| *wait == 1),
            "{waits:?}"
        );

        let held = ann.webhooks().await.expect("an admin");
        assert_eq!(held.len(), 1);
        ann.revoke_webhook(&held[0]).await.expect("an admin");
        // The other node still limits this URL.
        let revoked = post(&shop.at(eu), path, json).await;
        assert_eq!(revoked, said(404, "no_service"));

        // Now create the webhook through the HTTP API.
        let webhooks = format!("/v1/groups/{group}/webhooks");
        let (status, made) = shop.post(&webhooks, json!({ "name": "deploy" })).await;
        assert_eq!(status, 201, "{made}");
        let path = made["path"].as_str().expect("a path");
        assert_eq!(post(&shop, path, json).await, said(200, "ok"));
        let (_, listed) = shop.get(&webhooks).await;
        assert_eq!(listed["webhooks"][0]["id"], made["id"]);
        assert_eq!(listed["webhooks"][0]["path"], Value::Null);
        let id = made["id"].as_str().expect("an id");
        let revoked = shop.delete(&format!("{webhooks}/{id}")).await;
        assert_eq!(revoked, (204, Value::Null));
        assert_eq!(post(&shop, path, json).await, said(404, "no_service"));
        assert!(!eu.log().contains(path) && !us.log().contains(path));
    });
}

async fn a_webhook_shows_its_name_and_depends_on_its_creator(node: &Node) {
    let shop = App::new(node, "office", "users,groups,read");
    shop.user("ann", "Ann").await;
    let new = json!({ "name": "builds", "members": ["sub:ann"] });
    let (_, group) = shop.post("/v1/groups", new).await;
    let group = group["id"].as_str().expect("an id");
    let member = format!("/v1/groups/{group}/members/sub:ann");
    shop.patch(&member, json!({ "role": "admin" })).await;
    let ann = connect(node, "ann", Carrier::WebSocket).await;
    let lounge = ann.group(group.parse().expect("an id"));
    let url = lounge.create_webhook("build").await.expect("an admin");
    let path = &url[url.find("/v1/in/").expect("a path")..];
    let json = r#"{"text": "hello", "username": "boss"}"#;
    assert_eq!(post(&shop, path, json).await, said(200, "ok"));
    let view = lounge.view().await.expect("a view");
    assert!(view.messages().any(|shown| shown.nick() == "boss (build)"));

    for (disabled, answer) in [
        (true, said(403, "action_prohibited")),
        (false, said(200, "ok")),
    ] {
        shop.patch("/v1/users/sub:ann", json!({ "disabled": disabled }))
            .await;
        assert_eq!(post(&shop, path, json).await, answer);
    }
    assert_eq!(shop.delete(&member).await.0, 204);
    assert_eq!(post(&shop, path, json).await, said(404, "no_service"));
}

/// A bot. The command decides about its answer.
#[derive(Default)]
struct Bot(Mutex<Vec<(Request, Value)>>);

impl Bot {
    fn start() -> (Arc<Self>, String) {
        let bot = Arc::<Self>::default();
        let at = Arc::clone(&bot);
        let addr = serve_with(move |request, stream| at.answer(request, stream));
        (bot, format!("http://{addr}/commands"))
    }

    fn answer(&self, request: Request, stream: &mut TcpStream) -> std::io::Result<()> {
        let call: Value = serde_json::from_str(&request.body).expect("JSON");
        let data = call["data"].clone();
        self.0.lock().push((request, call));
        let text = format!("{} rolls {}", data["name"], data["text"]);
        let (status, headers, body) = match data["command"].as_str().expect("a command") {
            "dice" => (200, "", json!({ "text": text }).to_string()),
            "whisper" => (
                200,
                "",
                json!({ "text": text, "only_me": true }).to_string(),
            ),
            "quiet" => (204, "", String::new()),
            "novel" => (200, "", json!({ "text": "x".repeat(65_530) }).to_string()),
            "elsewhere" => (307, "location: /other\r\n", String::new()),
            "hang" => {
                std::thread::sleep(Duration::from_secs(10));
                return Ok(());
            }
            _ => (500, "", String::new()),
        };
        respond(stream, status, headers, &body)
    }

    /// Number of calls of this command.
    fn calls(&self, command: &str) -> usize {
        let calls = self.0.lock();
        let is_it = |(_, call): &&(Request, Value)| call["data"]["command"] == command;
        calls.iter().filter(is_it).count()
    }
}

async fn notice(group: &Group, text: &str) -> Notice {
    until(text, || async {
        let notices = group.notices().await.into_iter();
        notices.rev().find(|notice| notice.text.contains(text))
    })
    .await
}

#[test]
fn bots_answer_commands_and_webhooks_show_their_name() {
    let folder = tempfile::tempdir().expect("a folder");
    let local = "--outgoing-networks=127.0.0.0/8";
    let node = Node::start(&folder.path().join("node"), &[local], &[]);
    let (bot, url) = Bot::start();
    let (id, group) = make_group(&node, "lounge", "local");
    runtime().block_on(async {
        let shop = App::new(&node, "shop", "groups,messages,moderation");
        let names = [
            "dice",
            "whisper",
            "quiet",
            "novel",
            "elsewhere",
            "hang",
            "broken",
        ];
        let commands = names.map(|name| json!({ "name": name, "hint": "what it does" }));
        let new = json!({ "name": "Gambler", "url": url, "commands": commands });
        let (status, made) = shop.post("/v1/bots", new.clone()).await;
        assert_eq!(status, 200, "{made}");
        let key = SigningKey::parse(made["secret"].as_str().expect("a secret")).expect("a key");
        let (_, again) = shop.post("/v1/bots", new.clone()).await;
        assert_eq!(again["secret"], Value::Null);
        let mut wrong = new;
        wrong["url"] = json!("ftp://example.org");
        let wrong = refused(shop.post("/v1/bots", wrong).await);
        assert_eq!(wrong, (400, "invalid".to_owned()));

        let ann = connect(&node, "ann", Carrier::WebSocket).await.group(id);
        let bob = connect(&node, "bob", Carrier::WebSocket).await.group(id);
        bob.join("Bob").await.expect("an open group");
        // Without the bot, this is an ordinary message.
        assert!(bob.send("/dice 1").await.expect("said").seq > 0);
        let serves = format!("/v1/groups/{group}/bots");
        let nobody = refused(
            shop.ask(Method::PUT, &format!("{serves}/Nobody"), Value::Null)
                .await,
        );
        assert_eq!(nobody, (404, "target_not_found".to_owned()));
        let gambler = format!("{serves}/Gambler");
        let added = shop.ask(Method::PUT, &gambler, Value::Null).await;
        assert_eq!(added, (204, Value::Null));
        let known = bob.commands().await.expect("a member");
        assert_eq!(known.len(), names.len());
        assert_eq!((&known[0].name[..], &known[0].bot[..]), ("dice", "Gambler"));

        assert_eq!(bob.send("/dice 2 6").await.expect("runs").seq, 0);
        assert!(bob.send("/unknown").await.expect("said").seq > 0);
        let expected = ("Gambler".to_owned(), r#""Bob" rolls "2 6""#.to_owned());
        until("the answer", || async {
            messages(&shop, &group)
                .await
                .contains(&expected)
                .then_some(())
        })
        .await;
        let texts = messages(&shop, &group).await.into_iter();
        let texts: Vec<String> = texts.map(|(_, text)| text).collect();
        assert!(!texts.contains(&"/dice 2 6".to_owned()), "{texts:?}");
        {
            let calls = bot.0.lock();
            let (request, call) = &calls[0];
            let header = |name: &str| request.headers[name].clone();
            let seconds = header("webhook-timestamp").parse().expect("a number");
            let signature = key.sign(&header("webhook-id"), seconds, &request.body);
            assert_eq!(header("webhook-signature"), signature);
            assert_eq!(call["type"], "folkmoot.command");
            assert_eq!(call["data"]["group"], group);
            assert_eq!(call["data"]["sub"], "bob");
        }

        let chat = ["chat", "lounge", "--user", "ann"];
        let output = super::scripts::run(&node, &chat, "//dice 3\n/dice 4\n");
        assert!(output.status.success(), "{output:?}");
        until("the answer to the terminal", || async {
            let texts = messages(&shop, &group).await;
            let has = |end: &str| texts.iter().any(|(_, text)| text.ends_with(end));
            (has(r#"rolls "3""#) && has(r#"rolls "4""#)).then_some(())
        })
        .await;

        for (command, text) in [
            ("whisper me", "rolls"),
            ("novel", "too long"),
            ("elsewhere", "307"),
            ("broken", "500"),
            ("hang", "did not answer within 3 seconds"),
        ] {
            let sent = bob.send(format!("/{command}")).await;
            assert_eq!(sent.expect("runs").seq, 0, "{command}");
            let shown = notice(&bob, text).await;
            assert_eq!((&shown.bot[..], shown.sender), ("Gambler", None));
        }
        assert_eq!(bob.send("/quiet").await.expect("runs").seq, 0);
        assert!(ann.notices().await.is_empty(), "only Bob asked");
        let path = format!("/v1/groups/{group}/members/sub:bob/mute");
        let muted = shop.ask(Method::PUT, &path, json!({ "seconds": 60 })).await;
        assert_eq!(muted.0, 204, "{}", muted.1);
        let before = bot.calls("dice");
        let muted = bob.send("/dice").await.expect_err("muted");
        assert_eq!(muted.code(), Some(Code::Muted));
        assert_eq!(bot.calls("dice"), before);

        // Nobody serves the group any more.
        assert_eq!(shop.delete("/v1/bots/Gambler").await, (204, Value::Null));
        until("an ordinary message", || async {
            let sent = ann.send("/dice 3").await.expect("sent");
            (sent.seq > 0).then_some(())
        })
        .await;
        assert_eq!(ann.commands().await.expect("a member"), []);
    });
    runtime().block_on(a_webhook_shows_its_name_and_depends_on_its_creator(&node));
}
