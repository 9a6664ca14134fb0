//! Everything that an owner holds or has made, and every way in which it ends.

use std::sync::Arc;

use folkmoot_client::{Carrier, PushDevice};
use folkmoot_edge::{Grant, SigningKey, issue};
use folkmoot_node_admin::api_keys::hash_of_limited;
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::{PASSWORD, URL, Visitor, create_key, owner, team};
use crate::backups::Backup;
use crate::http_server::{respond, serve, serve_with};
use crate::node::{Cluster, Node, until};
use crate::people::builder;
use crate::push::register;

const SIGN_INS: &str = "cookie token address console laptop";
const MADE: &str = "script owner-link password-link invitation";

#[track_caller]
fn ok((status, answer): (u16, Value)) -> Value {
    assert_eq!(status, 200, "{answer}");
    answer
}

#[track_caller]
fn text(value: &Value) -> String {
    value.as_str().expect("a text").to_owned()
}

/// Repeats a request while the cluster is not ready for it.
fn patiently(request: impl Fn() -> (u16, Value)) -> Value {
    ok(until("an answer", || {
        Some(request()).filter(|answer| answer.0 != 503)
    }))
}

fn secret_of(answer: &Value) -> String {
    text(&answer["link"])
        .split_once('=')
        .expect("a secret")
        .1
        .to_owned()
}

fn app(node: &Node, name: &str) -> (Visitor, Value) {
    let proof = json!({ "name": name, "password": PASSWORD });
    Visitor::signed_in(node, "/v1/sign-in", &proof)
}

/// Bob, an owner, with the invitation of his team, and Cat, who has used it.
struct Team {
    bob: String,
    cat: String,
    group: String,
    invitation: String,
}

impl Team {
    fn found(home: &Node) -> Self {
        let link = until("a link", || {
            serde_json::from_slice(&home.ask(&["owner"]).stdout).ok()
        });
        let form = json!({ "link": secret_of(&link), "name": "bob", "password": PASSWORD, "team": "Team" });
        let (_, bob) = Visitor::signed_in(home, "/v1/sign-in/owner", &form);
        let form = json!({ "link": bob["invitation"], "name": "cat", "password": PASSWORD });
        let (_, cat) = Visitor::signed_in(home, "/v1/sign-in/invitation", &form);
        Self {
            bob: text(&bob["user"]),
            cat: text(&cat["user"]),
            group: text(&bob["group"]),
            invitation: text(&bob["invitation"]),
        }
    }
}

/// One credential of each kind.
struct Held {
    cookie: Visitor,
    token: String,
    address: String,
    console: Visitor,
    laptop: Visitor,
    script: Visitor,
    links: [(&'static str, &'static str, String); 3],
}

impl Held {
    /// Bob gets them all at this node.
    fn get(node: &Node, team: &Team) -> Self {
        let (cookie, signed) = app(node, "bob");
        let token = text(&signed["token"]);
        let key = patiently(|| Visitor::with_key(node, &token).post("/v1/media/key", &json!({})));
        let console = Visitor::console(node, "bob");
        let make = |path: &str, body: Value| ok(console.post(&format!("/admin/v1{path}"), &body));
        let name = rand::random::<u64>().to_string();
        let laptop = format!("fmk_{name}");
        let asked = make(
            "/logins",
            json!({ "hash": hex::encode(hash_of_limited(&laptop)), "device": "x1" }),
        );
        make(
            &format!("/logins/{}/confirm", text(&asked["code"])),
            json!({}),
        );
        let script = make("/keys", json!({ "name": name, "role": "owner" }));
        assert_eq!(script["made_by"], team.bob);
        let for_cat = make(&format!("/people/{}/password-link", team.cat), json!({}));
        Self {
            links: [
                (
                    "owner-link",
                    "owner",
                    secret_of(&make("/owner-link", json!({}))),
                ),
                ("password-link", "password-link", secret_of(&for_cat)),
                ("invitation", "invitation", team.invitation.clone()),
            ],
            address: format!("/v1/media/{}/none?key={}", team.group, text(&key)),
            laptop: Visitor::with_key(node, &laptop),
            script: Visitor::with_key(node, &text(&script["key"])),
            cookie,
            token,
            console,
        }
    }

    /// The names of those that the node accepts.
    fn working(&self, node: &Node) -> String {
        let (stranger, nothing) = (Visitor::anonymous(node), json!({}));
        let is_admin = |caller: &Visitor| caller.get("/admin/v1/session").0 == 200;
        let token = Visitor::with_key(node, &self.token);
        let mut all = vec![
            (
                "cookie",
                self.cookie.post("/v1/sign-in/token", &nothing).0 == 200,
            ),
            ("token", token.post("/v1/media/key", &nothing).0 == 200),
            // The node looks for the file only for a valid key.
            (
                "address",
                matches!(stranger.get(&self.address).0, 400 | 404),
            ),
            ("console", is_admin(&self.console)),
            ("laptop", is_admin(&self.laptop)),
            ("script", is_admin(&self.script)),
        ];
        for (name, route, link) in &self.links {
            let checked = stranger.post(
                &format!("/v1/sign-in/{route}/check"),
                &json!({ "link": link }),
            );
            all.push((name, checked.0 == 200));
        }
        all.retain(|(_, works)| *works);
        all.iter()
            .map(|(name, _)| *name)
            .collect::<Vec<_>>()
            .join(" ")
    }
}

/// A team with one node, whose push service accepts everything.
fn team_with_push() -> Cluster {
    let pushes = serve_with(|_, stream| respond(stream, 200, "", ""));
    let push_url = format!("--push-url=http://{pushes}/");
    let push_secret = "--push-secret=whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    let flags = [
        "--shards=1",
        "--url",
        URL,
        "--acme=off",
        &push_url,
        push_secret,
    ];
    Cluster::start(&["eu"], &flags)
}

#[test]
fn every_credential_meets_every_end() {
    let cluster = team_with_push();
    let node = &cluster.nodes[0];
    let team = Team::found(node);
    let ann = Visitor::with_key(node, &create_key(node, "ann", &["--role", "owner"]));
    let page = format!("/admin/v1/people/{}", team.bob);
    let act = |action: &str, body: Value| ann.post(&format!("{page}/{action}"), &body);
    let disable = |disabled: bool| act("disable", json!({ "disabled": disabled }));
    let after = |end: &dyn Fn(&Held)| {
        let held = Held::get(node, &team);
        held.cookie.runtime.block_on(async {
            let builder = builder(node, "replaced", Carrier::WebSocket).token(held.token.clone());
            let client = builder.connect().await.expect("a session");
            register(&client, PushDevice::other("app", "phone")).await;
            client.close().await;
        });
        end(&held);
        let is_notified = ok(ann.get(&page))["push_devices"] != json!([]);
        (held.working(node), is_notified)
    };

    let all = format!("{SIGN_INS} {MADE}");
    let listed = |held: &Held| {
        let sessions = ok(held.cookie.get("/v1/sign-in/sessions")).to_string();
        assert!(
            sessions.contains("Console") && sessions.contains("folkmoot login: x1"),
            "{sessions}"
        );
        assert_eq!(disable(true).0, 400, "the last owner stays");
        ok(disable(false));
    };
    assert_eq!(after(&listed), (all, true));
    owner(node, "ada");
    let elsewhere = |path: &str, body: Value| ok(app(node, "bob").0.post(path, &body));
    let ends_others = |_: &Held| {
        drop(elsewhere(
            "/v1/sign-in/sessions/end",
            json!({ "others": true }),
        ))
    };
    let new_password = json!({ "old": PASSWORD, "password": PASSWORD });
    let changes_password = |_: &Held| drop(elsewhere("/v1/sign-in/password", new_password.clone()));
    let is_signed_out = |_: &Held| drop(ok(act("sign-out", json!({}))));
    for end in [
        &ends_others as &dyn Fn(&Held),
        &changes_password,
        &is_signed_out,
    ] {
        assert_eq!(after(end), (MADE.to_owned(), false));
    }
    let leaves_console =
        |held: &Held| drop(ok(held.console.post("/admin/v1/sign-out", &json!({}))));
    assert_eq!(
        after(&leaves_console),
        (format!("cookie token address laptop {MADE}"), true)
    );
    let set_role = |role: &str| {
        ok(ann.post(
            "/admin/v1/roles",
            &json!({ "user": team.bob, "role": role, "accept_loss": true }),
        ))
    };
    let loses_role = |held: &Held| {
        let unasked = json!({ "user": team.bob, "role": "none" });
        let (status, refusal) = ann.post("/admin/v1/roles", &unasked);
        assert!(
            refusal.to_string().contains("--accept-loss"),
            "{status} {refusal}"
        );
        assert_eq!(held.script.get("/admin/v1/session").0, 200);
        assert!(set_role("none")["paused"]["keys"][0].is_string());
    };
    assert_eq!(
        after(&loses_role),
        ("cookie token address".to_owned(), true)
    );
    set_role("owner");

    let application = Visitor::with_key(node, &create_key(node, "shop", &["--scope", "users"]));
    let disabled_for_a_while = |held: &Held| {
        let kept = json!({ "name": "his-shop", "scopes": ["post"] });
        ok(held.console.post("/admin/v1/keys", &kept));
        let paused = ok(disable(true))["leaves_behind"]["keys"].to_string();
        assert!(paused.contains("his-shop"), "{paused}");
        assert_eq!(held.working(node), "");
        let (path, enable) = (
            format!("/v1/users/{}", team.bob),
            json!({ "disabled": false }),
        );
        assert_eq!(
            application
                .send(reqwest::Method::PATCH, &path, URL, enable.to_string())
                .0,
            403
        );
        ok(disable(false));
    };
    assert_eq!(after(&disabled_for_a_while), ("script".to_owned(), false));
    assert_eq!(
        Held::get(node, &team).working(node),
        format!("{SIGN_INS} script owner-link password-link")
    );
}

#[test]
fn nothing_of_a_disabled_owner_works_while_his_home_is_down_and_only_his_key_returns() {
    let mut cluster = team(&["eu", "us"]);
    let [eu, us] = &mut cluster.nodes[..] else {
        panic!("two nodes");
    };
    let team = Team::found(us);
    owner(us, "dan");
    let eves_access = format!("/admin/v1/people/{}/disable", owner(us, "eve").1);
    let ann = Visitor::with_key(eu, &create_key(eu, "ann", &["--role", "owner"]));
    let disable = |disabled: bool| {
        let path = format!("/admin/v1/people/{}/disable", team.bob);
        patiently(|| ann.post(&path, &json!({ "disabled": disabled })))
    };
    let held = Held::get(eu, &team);
    assert_eq!(held.working(eu), format!("{SIGN_INS} {MADE}"));
    disable(true);
    assert_eq!(held.working(eu), "");
    // Dan, who is at home in us too, stays an owner.
    let dans = Visitor::console(eu, "dan");
    let link = json!({ "link": secret_of(&ok(dans.post("/admin/v1/owner-link", &json!({})))) });
    let dans_link = || Visitor::anonymous(eu).post("/v1/sign-in/owner/check", &link);
    let (eves_app, eves_console) = (app(us, "eve").0, Visitor::console(eu, "eve"));
    let dans_ended = Visitor::console(eu, "dan");
    ok(dans_ended.post("/admin/v1/sign-out", &json!({})));
    let dans_app = app(us, "dan").0;
    let dans_sessions = || {
        let (_, answer) = dans_app.get("/v1/sign-in/sessions");
        answer["sessions"].as_array().map(Vec::len)
    };
    let staying = dans_sessions().expect("a list");
    let dans_leaving = Visitor::console(eu, "dan");

    assert!(us.stop().success());
    until("a caller who cannot be checked", || {
        (dans.get("/admin/v1/session").1["checked"] == false).then_some(())
    });
    assert_eq!(held.working(eu), "");
    ok(dans.get("/admin/v1/nodes"));
    assert_eq!(dans_ended.get("/admin/v1/nodes").0, 401);
    for (path, body) in [
        ("keys", json!({ "name": "mine", "role": "owner" })),
        ("hooks", json!({})),
        ("tokens", json!({})),
    ] {
        let (status, answer) = dans.post(&format!("/admin/v1/{path}"), &body);
        assert!(
            status == 503 && answer.to_string().contains("your home region"),
            "{path}: {answer}"
        );
    }
    assert_eq!(dans_link().0, 503);
    // Only the meta shard learns that Eve is disabled, and Cat, who has no role.
    let cats_page = format!("/admin/v1/people/{}", team.cat);
    std::thread::scope(|scope| {
        for path in [eves_access.clone(), format!("{cats_page}/disable")] {
            let ann = &ann;
            scope.spawn(move || {
                let (status, answer) = ann.post(&path, &json!({ "disabled": true }));
                let completes = answer.to_string().contains("completes by itself");
                assert!(status == 503 && completes, "{answer}");
            });
        }
        assert_eq!(dans_leaving.post("/admin/v1/sign-out", &json!({})).0, 503);
    });
    assert_eq!(eves_console.get("/admin/v1/session").0, 401);

    us.again();
    disable(false);
    patiently(dans_link);
    assert_eq!(held.working(eu), "script");
    until("the disabling at Cat's home", || {
        (ann.get(&cats_page).1["disabled"] == true).then_some(())
    });
    patiently(|| ann.post(&eves_access, &json!({ "disabled": false })));
    assert_eq!(eves_app.post("/v1/sign-in/token", &json!({})).0, 401);
    ok(Visitor::console(eu, "bob").get("/admin/v1/keys"));
    until("the end of the console that Dan has left", || {
        (dans_sessions() == Some(staying)).then_some(())
    });
}

#[test]
fn credentials_pause_with_their_creator_and_a_hook_catches_up_after_its_adoption() {
    let local = "--outgoing-networks=127.0.0.0/8";
    let cluster = Cluster::start(&["eu"], &["--shards=1", "--url", URL, "--acme=off", local]);
    let node = &cluster.nodes[0];
    let [_, bob] = ["ann", "bob"].map(|name| owner(node, name).1);
    let bobs = Visitor::console(node, "bob");
    let events = Arc::new(Mutex::new(String::new()));
    let received = Arc::clone(&events);
    let server = serve(move |_, body| {
        received.lock().push_str(body);
        (200, String::new())
    });
    let url = format!("http://{server}/");
    ok(bobs.post("/admin/v1/hooks", &json!({ "url": url })));
    let key = json!({ "name": "shop", "scopes": ["groups"] });
    let shop = Visitor::with_key(node, &text(&ok(bobs.post("/admin/v1/keys", &key))["key"]));
    let bot = json!({ "name": "dice", "url": url, "commands": [{ "name": "roll" }] });
    ok(shop.post("/v1/bots", &bot));
    let group = text(&node.json(&["group", "create", "Board"])["group"]);
    let webhooks = format!("/v1/groups/{group}/webhooks");
    let webhook = text(&shop.post(&webhooks, &json!({ "name": "build" })).1["path"]);
    let alert = || Visitor::anonymous(node).post(&webhook, &json!({ "text": "failed" }));

    node.json(&["user", "disable", &bob]);
    let (status, refusal) = shop.get("/v1/bots");
    let says_how = refusal.to_string().contains("folkmoot adopt --key");
    assert!(status == 403 && says_how, "{refusal}");
    assert_eq!(alert().0, 403);
    let poster = Visitor::with_key(node, &create_key(node, "poster", &["--scope", "post"]));
    let messages = format!("/v1/groups/{group}/messages");
    assert!(poster.post(&messages, &json!({ "text": "the plan" })).0 < 300);
    let hook = until("a waiting event", || {
        Some(node.json(&["hook", "ls"])[0].clone()).filter(|hook| hook["waiting"] != 0)
    });
    assert!(text(&hook["state"]).starts_with("paused"), "{hook}");
    assert!(!events.lock().contains("the plan"));
    let status = format!("{:?}", node.ask(&["status"]));
    assert!(status.contains("deleting and archiving"), "{status}");

    let adopted = &node.json(&["user", "disable", &bob, "--adopt"])["adopted"];
    let all = json!({ "keys": ["shop"], "hooks": [1], "bots": ["dice"], "check": false, "backup": false, "old_webhooks": false });
    assert_eq!(*adopted, all);
    assert_eq!(ok(shop.get("/v1/bots"))["bots"][0]["paused"], Value::Null);
    assert_eq!(alert().0, 200);
    until("the event from the pause", || {
        events.lock().contains("the plan").then_some(())
    });
    assert_eq!(node.json(&["adopt", "--all-paused"])["keys"], json!([]));
}

#[test]
fn client_tokens_their_file_addresses_and_their_push_devices_end_when_their_creator_leaves() {
    let cluster = team_with_push();
    let node = &cluster.nodes[0];
    let [_, bob] = ["ann", "bob"].map(|name| owner(node, name).1);
    let bobs = Visitor::console(node, "bob");
    let key = json!({ "name": "script", "role": "owner" });
    let script = Visitor::with_key(node, &text(&ok(bobs.post("/admin/v1/keys", &key))["key"]));
    let machines = Visitor::with_key(node, &create_key(node, "machine", &["--role", "owner"]));
    let group = text(&node.json(&["group", "create", "Board"])["group"]);
    let secret = "s".repeat(32);
    ok(bobs.post(
        "/admin/v1/config",
        &json!({ "values": { "jwt_old_secret": secret } }),
    ));
    let grant = Grant {
        subject: "dot",
        issuer: "folkmoot",
        audience: "folkmoot",
        expires_ms: 9_000_000_000_000,
        ..Grant::default()
    };
    let signed = issue(&SigningKey::Hs256(secret.into_bytes()), "app", &grant).expect("a token");
    let with_bobs_secret = || Visitor::with_key(node, &signed).post("/v1/media/key", &json!({}));
    patiently(with_bobs_secret);
    let mut cat = String::new();
    let held = [(bobs, "a"), (script, "b"), (machines, "c")].map(|(creator, phone)| {
        let wanted = json!({ "subject": "cat", "seconds": 10_000_000 });
        let token = text(&ok(creator.post("/admin/v1/client-token", &wanted))["token"]);
        let holder = Visitor::with_key(node, &token);
        let key = patiently(|| holder.post("/v1/media/key", &json!({})));
        cat = holder.runtime.block_on(async {
            let builder = builder(node, "replaced", Carrier::WebSocket).token(token.clone());
            let client = builder.connect().await.expect("a session");
            register(&client, PushDevice::other("app", phone)).await;
            let user = client.user().to_string();
            client.close().await;
            user
        });
        (holder, format!("/v1/media/{group}/none?key={}", text(&key)))
    });
    let working = || {
        held.each_ref().map(|(holder, address)| {
            // The node looks for the file only for a valid key.
            let finds_file = matches!(Visitor::anonymous(node).get(address).0, 400 | 404);
            [
                holder.post("/v1/media/key", &json!({})).0 == 200,
                finds_file,
            ]
        })
    };
    let anns = Visitor::console(node, "ann");
    let notified = || {
        let page = ok(anns.get(&format!("/admin/v1/people/{cat}")));
        page["push_devices"].as_array().expect("a list").len()
    };
    assert_eq!((working(), notified()), ([[true; 2]; 3], 3));
    node.json(&["user", "disable", &bob]);
    assert_eq!(working(), [[false; 2], [false; 2], [true; 2]]);
    assert_eq!(notified(), 1);

    let (_, refusal) = until("the pause of Bob's secret", || {
        Some(with_bobs_secret()).filter(|answer| answer.0 != 200)
    });
    let command = "adopt --setting jwt_old_secret";
    assert!(refusal.to_string().contains(command), "{refusal}");
    assert_eq!(working()[2], [true; 2], "the other secret still holds");
    node.json(&command.split(' ').collect::<Vec<_>>());
    until("the end of the pause", || {
        (with_bobs_secret().0 == 200).then_some(())
    });
}

#[test]
fn the_backup_and_the_check_pause_by_name_when_their_creator_leaves() {
    let cluster = team(&["eu"]);
    let node = &cluster.nodes[0];
    let backup = Backup::begin(node);
    let [_, bob] = ["ann", "bob"].map(|name| owner(node, name).1);
    let (anns, bobs) = (Visitor::console(node, "ann"), Visitor::console(node, "bob"));
    ok(bobs.post("/admin/v1/backup", &json!({ "url": backup.data("bobs") })));
    node.json(&["backup", "now"]);
    ok(bobs.post(
        "/admin/v1/check",
        &json!({ "url": "https://check.invalid/" }),
    ));
    let check_pause = || ok(anns.get("/admin/v1/connections"))["check"]["paused"].clone();
    assert_eq!(check_pause(), Value::Null);

    let (_, refusal) = anns.post("/admin/v1/roles", &json!({ "user": bob, "role": "none" }));
    assert!(refusal.to_string().contains("the backup"), "{refusal}");
    let disabled = node.json(&["user", "disable", &bob]);
    assert_eq!(disabled["leaves_behind"]["backup"], true);
    assert!(text(&check_pause()).contains("folkmoot adopt --check"));
    let round = node.ask(&["backup", "now"]);
    let says_how = format!("{round:?}").contains("folkmoot adopt --backup");
    assert!(!round.status.success() && says_how, "{round:?}");

    node.json(&["adopt", "--backup", "--check"]);
    assert_eq!(check_pause(), Value::Null);
    node.json(&["backup", "now"]);
}
