//! Devices with a key: sealed notifications for each conversation, the number on the icon, and the
//! silent push. `services.rs` checks how nodes sign in at the push services.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use axum::Router;
use axum::body::Bytes;
use axum::extract::Path;
use axum::http::{HeaderMap, StatusCode};
use axum::routing::post;
use folkmoot_client::proto::{MemberSelf, NotifyAbout};
use folkmoot_client::{Group, OpenedPush, PushKey, PushNotification};
use rcgen::KeyPair;
use serde_json::json;
use tempfile::TempDir;

use super::super::node::{self, Node};
use super::super::people;
use super::services::{RSA_KEY, WEBHOOK, serve_http2};
use super::*;

mod voip;

/// A push that a service has received.
#[derive(Debug, Clone)]
struct Received {
    service: &'static str,
    token: String,
    status: u16,
    /// APNs: with the headers in `headers`. FCM: the message. The application: the event.
    body: Value,
}

impl Received {
    fn open(&self, key: &PushKey) -> OpenedPush {
        let fields = [&self.body["sealed"], &self.body["data"]["sealed"]];
        let sealed = fields.into_iter().find_map(Value::as_str);
        let opened = key.open(sealed.expect("a sealed text"));
        opened.expect("sealed with this key")
    }

    fn notification(&self, key: &PushKey) -> PushNotification {
        match self.open(key) {
            OpenedPush::Message(notification) => notification,
            other => panic!("not a notification: {other:?}"),
        }
    }
}

type Log = Arc<Mutex<Vec<Received>>>;

/// One of Apple's two services. It accepts only the tokens that begin with `prefix`.
async fn apple(service: &'static str, prefix: &'static str, log: Log) -> (u16, String) {
    let answer = move |Path(token): Path<String>, headers: HeaderMap, body: Bytes| async move {
        assert!(body.len() <= 4_096);
        let mut body: Value = serde_json::from_slice(&body).expect("JSON");
        for (name, value) in &headers {
            body["headers"][name.as_str()] = value.to_str().expect("text").into();
        }
        let (status, answer) = match token.starts_with(prefix) {
            true => (StatusCode::OK, ""),
            false => (StatusCode::BAD_REQUEST, r#"{"reason":"BadDeviceToken"}"#),
        };
        log.lock().push(Received {
            service,
            token,
            status: status.as_u16(),
            body,
        });
        (status, answer)
    };
    serve_http2(Router::new().route("/3/device/{token}", post(answer))).await
}

/// FCM and the application. FCM is busy for the token `busy` while `is_busy` says so.
fn others(log: Log, is_busy: impl Fn(&[Received]) -> bool + Send + Sync + 'static) -> String {
    serve_requests(move |request| {
        if request.what == "POST /token" {
            let token = json!({ "access_token": "let me in", "expires_in": 3_599 });
            return (200, "", token.to_string());
        }
        let body: Value = serde_json::from_str(&request.body).expect("JSON");
        let (service, token, body) = match request.what.as_str() {
            "POST /push" => ("application", &body["data"]["token"], &body),
            _ => ("fcm", &body["message"]["token"], &body["message"]),
        };
        let mut log = log.lock();
        let (status, headers) = match token == "busy" && is_busy(&log) {
            true => (429, "retry-after: 1\r\n"),
            false => (200, ""),
        };
        log.push(Received {
            service,
            token: token.as_str().expect("a token").to_owned(),
            status,
            body: body.clone(),
        });
        (status, headers, "{}".to_owned())
    })
}

/// A node with stand-ins for all push services.
struct World {
    node: Node,
    log: Log,
    _folder: TempDir,
}

impl World {
    fn start(
        runtime: &tokio::runtime::Runtime,
        is_busy: impl Fn(&[Received]) -> bool + Send + Sync + 'static,
    ) -> Self {
        let (folder, log) = (tempfile::tempdir().expect("a folder"), Log::default());
        let (production, first) = runtime.block_on(apple("apns", "a", Arc::clone(&log)));
        let (sandbox, second) = runtime.block_on(apple("sandbox", "b", Arc::clone(&log)));
        let others = others(Arc::clone(&log), is_busy);
        let account = json!({
            "project_id": "tea", "private_key": RSA_KEY,
            "client_email": "tea@example.org", "token_uri": format!("http://{others}/token"),
        });
        let team = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
        let mut command = node::command();
        for (variable, content) in [
            ("SSL_CERT_FILE", first + &second),
            ("FOLKMOOT_APNS_KEY_FILE", team.serialize_pem()),
            ("FOLKMOOT_FCM_ACCOUNT_FILE", account.to_string()),
        ] {
            let path = folder.path().join(variable);
            std::fs::write(&path, content).expect("written");
            command.env(variable, path);
        }
        let flags = [
            format!("--apns-url=https://localhost:{production}"),
            format!("--apns-sandbox-url=https://localhost:{sandbox}"),
            "--apns-key-id=KEY1234567".into(),
            "--apns-team=TEAM123456".into(),
            "--apns-app=org.example.tea,org.example.mac".into(),
            format!("--fcm-url=http://{others}"),
            format!("--push-url=http://{others}/push"),
            format!("--push-secret={WEBHOOK}"),
        ];
        let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
        Self {
            node: Node::spawn(command, &folder.path().join("node"), &flags, &[]),
            log,
            _folder: folder,
        }
    }

    /// Bob registers these devices, and joins this number of Ann's groups. Returns his last session.
    async fn bob(
        &self,
        ann: &Client,
        devices: Vec<PushDevice>,
        count: usize,
    ) -> (Client, Vec<Group>) {
        for device in devices {
            let bob = connect(&self.node, "bob", Carrier::WebSocket).await;
            register(&bob, device).await;
            bob.close().await;
        }
        let (bob, mut groups) = (connect(&self.node, "bob", Carrier::Quic).await, Vec::new());
        for _ in 0..count {
            let group = open_group(ann).await;
            bob.group(group.id()).join("Bob").await.expect("open");
            groups.push(group);
        }
        (bob, groups)
    }

    fn of(&self, token: &str) -> Vec<Received> {
        let mut log = self.log.lock().clone();
        log.retain(|push| push.token == token);
        log
    }

    /// Waits until a service has accepted this number of pushes for a token.
    async fn accepted(&self, token: &str, count: usize) -> Vec<Received> {
        let look = || async move {
            let mut pushes = self.of(token);
            pushes.retain(|push| push.status == 200);
            (pushes.len() >= count).then_some(pushes)
        };
        people::until(token, look).await
    }
}

#[test]
fn a_call_rings_each_device_once_and_only_a_missed_one_is_notified_afterwards() {
    let runtime = runtime();
    let world = World::start(&runtime, |_| false);
    runtime.block_on(async {
        let key = PushKey::generate();
        let devices = vec![
            PushDevice::apns("a1"),
            PushDevice::fcm("android").key(&key),
            PushDevice::other("rustore", "tablet"),
        ];
        let ann = connect(&world.node, "ann", Carrier::Quic).await;
        let (bob, groups) = world.bob(&ann, devices, 3).await;
        let rung = [bob.user()];
        let call = async |group: &Group| {
            people::until("a call", async || group.start_call(true, &rung).await.ok()).await
        };
        let silent = MemberSelf {
            notify: NotifyAbout::Nothing as i32,
            ..MemberSelf::default()
        };
        let silenced = bob.group(groups[2].id());
        silenced.update_self(silent).await.expect("his choice");
        call(&groups[2]).await;

        // His session is in use, which holds other notifications back.
        let answered = call(&groups[0]).await;
        let ring = world.accepted("tablet", 1).await.remove(0).body;
        assert_eq!(ring["data"]["body"], "Incoming video call");
        assert_eq!(ring["data"]["group"], groups[0].id().to_string());
        assert_eq!(ring["data"]["call"]["seq"], answered);
        let android = world.accepted("android", 1).await.remove(0);
        assert!(android.notification(&key).call.expect("a ring").camera);
        let ttl = android.body["android"]["ttl"].as_str().expect("a time");
        assert!(ttl.trim_end_matches('s').parse::<u32>().expect("seconds") <= 45);
        let apple = world.accepted("a1", 1).await.remove(0).body;
        assert_eq!(apple["headers"]["apns-collapse-id"], "call");
        let at_bob = bob.group(groups[0].id());
        at_bob.answer_ring(answered, true).await.expect("a ring");
        bob.close().await;

        let missed = call(&groups[1]).await;
        world.accepted("tablet", 2).await;
        groups[1].leave_call(missed, None).await.expect("her call");
        let pushes = world.accepted("tablet", 3).await;
        let [_, ring, afterwards] = &pushes[..] else {
            panic!("{pushes:?}");
        };
        assert_eq!(ring.body["data"]["call"]["seq"], missed);
        assert_eq!(afterwards.body["data"]["call"], Value::Null);
        assert_eq!(afterwards.body["data"]["group"], groups[1].id().to_string());
    });
}

#[test]
fn three_conversations_make_three_notifications_that_only_the_phone_can_read() {
    let runtime = runtime();
    let world = World::start(&runtime, |_| false);
    runtime.block_on(async {
        let key = PushKey::generate();
        let devices = [
            PushDevice::apns("a1"),
            PushDevice::apns("b1").sandbox().app("org.example.mac"),
            PushDevice::fcm("android"),
            PushDevice::other("rustore", "tablet"),
        ];
        let devices = devices.map(|device| device.key(&key)).to_vec();
        let ann = connect(&world.node, "ann", Carrier::Quic).await;
        let (bob, groups) = world.bob(&ann, devices, 6).await;
        let without_key = bob.register_push(PushDevice::apns("a2")).await;
        assert_eq!(
            without_key.map_err(|error| error.code()),
            Err(Some(Code::Invalid))
        );
        let foreign =
            bob.register_unencrypted_push(PushDevice::apns("a2").app("org.example.other"));
        assert_eq!(
            foreign.await.map_err(|error| error.code()),
            Err(Some(Code::Invalid))
        );

        // Only messages that notify count on the icon, and deleted ones count nowhere.
        let [muted, paused, deleted] = [3, 4, 5].map(|at| bob.group(groups[at].id()));
        let silent = MemberSelf {
            muted: true,
            ..MemberSelf::default()
        };
        muted.update_self(silent).await.expect("muted");
        paused
            .mute_for(Duration::from_hours(1))
            .await
            .expect("muted");
        let mut mentions = MemberSelf::default();
        mentions.set_notify(NotifyAbout::Mentions);
        deleted.update_self(mentions).await.expect("chosen");
        for group in &groups[3..] {
            group.send("oolong, unheard").await.expect("committed");
        }
        let unwanted = groups[5].send("oolong, unwanted").await.expect("committed");
        deleted.hide(&[unwanted.seq]).await.expect("deleted");
        let mut expected = Vec::new();
        groups[0].send("oolong, earlier").await.expect("committed");
        for (number, group) in groups[..3].iter().enumerate() {
            let text = format!("oolong {number}");
            let seq = group.send(text.clone()).await.expect("committed").seq;
            expected.push((Some(group.id()), Some(seq), text));
        }
        // Bob's session holds the notifications back until now.
        let in_app = people::until("Bob's list", || async {
            let unread = bob.unread().await.ok()?.groups;
            let is_muted = |group: &[u8]| {
                [&muted, &paused]
                    .iter()
                    .any(|muted| muted.id().to_bytes() == group)
            };
            let counted = unread.iter().filter(|count| !is_muted(&count.group));
            (unread.len() == 6).then(|| counted.map(|count| count.unread).sum::<u64>())
        });
        assert_eq!(in_app.await, 5);
        bob.close().await;

        let ann_id = ann.user();
        for token in ["a1", "b1", "android", "tablet"] {
            let mut shown = Vec::new();
            for push in world.accepted(token, 3).await {
                let opened = push.notification(&key);
                assert_eq!((opened.badge, opened.sender), (Some(4), Some(ann_id)));
                assert_eq!(opened.title, "Ann · lounge");
                check_notification(&push, &opened.tag);
                shown.push((opened.group, opened.seq, opened.body));
            }
            shown.sort_by(|a, b| a.2.cmp(&b.2));
            assert_eq!(shown, expected, "{token}");
        }

        // Bob reads at his desk. The node may count before he has finished.
        let notified = world.of("android");
        let bob = connect(&world.node, "bob", Carrier::Quic).await;
        for (group, seq, _) in &expected {
            let (group, seq) = (group.expect("a group"), seq.expect("a seq"));
            bob.group(group).mark_read(seq).await.expect("read");
        }
        let mut tags: Vec<String> = notified
            .iter()
            .map(|push| push.notification(&key).tag)
            .collect();
        let clearing = world.accepted("android", 4).await.remove(3);
        let OpenedPush::Clear(cleared) = clearing.open(&key) else {
            panic!("not silent: {clearing:?}");
        };
        tags.push("messages".into());
        assert!(!cleared.tags.is_empty() && cleared.tags.iter().all(|tag| tags.contains(tag)));
        assert!((0..4).contains(&cleared.badge), "{cleared:?}");
        assert_eq!(cleared.tags.len() == 4, cleared.badge == 0, "{cleared:?}");
        assert_eq!(clearing.body["android"]["priority"], "NORMAL");
        let apple = world.accepted("a1", 4).await.remove(3).body;
        assert_eq!(apple["aps"], json!({ "badge": cleared.badge }));
        assert_eq!(apple["headers"]["apns-priority"], "5");
        let application = world.accepted("tablet", 4).await.remove(3).body;
        assert_eq!(application["type"], "folkmoot.push.clear");

        let seen = format!("{:?}", world.log.lock());
        let ids = [groups[0].id().to_string(), ann_id.to_string()];
        for secret in ["oolong", "lounge", "Ann ", &ids[0], &ids[1]] {
            assert!(!seen.contains(secret), "the push services saw {secret}");
        }
    });
}

/// Checks what a push service gets beside the sealed text.
fn check_notification(push: &Received, tag: &str) {
    let body = &push.body;
    let aps = json!({
        "alert": { "body": "New message" }, "sound": "default",
        "mutable-content": 1, "thread-id": tag, "badge": 4,
    });
    match (push.service, push.token.as_str()) {
        ("apns", "a1") | ("sandbox", "b1") => {
            let app = if push.service == "apns" { "tea" } else { "mac" };
            assert_eq!(body["headers"]["apns-topic"], format!("org.example.{app}"));
            assert_eq!(body["headers"]["apns-collapse-id"], tag);
            assert_eq!(body["headers"]["apns-priority"], "10");
            assert_eq!(body["aps"], aps);
        }
        ("fcm", _) => {
            assert_eq!(body["notification"], Value::Null);
            assert_eq!(
                body["android"],
                json!({ "priority": "HIGH", "ttl": "86400s" })
            );
            assert_eq!(body["data"]["tag"], tag);
            assert_eq!(body["apns"]["payload"]["aps"], aps);
        }
        ("application", _) => assert_eq!(body["type"], "folkmoot.push.sealed"),
        other => panic!("at the wrong service: {other:?}"),
    }
}

#[test]
fn a_later_attempt_repeats_no_notification_and_shows_no_recalled_text() {
    let runtime = runtime();
    let is_recalled = Arc::new(AtomicBool::new(false));
    let has_recovered = Arc::clone(&is_recalled);
    // FCM takes the first notification. It takes the others only from an attempt that begins after
    // the recall: a refused attempt lies between them.
    let refusals = AtomicUsize::new(0);
    let world = World::start(&runtime, move |log| {
        let is_first = !log.iter().any(|push| push.token == "busy");
        let may_end = has_recovered.load(Ordering::Relaxed);
        !is_first && (!may_end || refusals.fetch_add(1, Ordering::Relaxed) == 0)
    });
    runtime.block_on(async {
        let key = PushKey::generate();
        let devices = vec![
            PushDevice::fcm("busy").key(&key),
            // As an older app registers a token of the sandbox, and one that Apple does not know.
            PushDevice::apns("b2"),
            PushDevice::apns("c2"),
        ];
        let ann = connect(&world.node, "ann", Carrier::Quic).await;
        let (bob, groups) = world.bob(&ann, devices, 3).await;
        bob.close().await;
        groups[0].send("first").await.expect("committed");
        let plain = world.accepted("b2", 1).await.remove(0);
        assert_eq!(
            (plain.service, &plain.body["aps"]["alert"]["body"]),
            ("sandbox", &json!("first"))
        );
        world.accepted("busy", 1).await;

        let mistake = groups[1].send("a mistake").await.expect("committed");
        people::until("a refusal", || async { world.of("busy").get(1).cloned() }).await;
        groups[1].recall(mistake.seq).await.expect("recalled");
        groups[2].send("last").await.expect("committed");
        is_recalled.store(true, Ordering::Relaxed);
        let pushes = world.accepted("busy", 2).await;
        let texts: Vec<_> = pushes
            .iter()
            .map(|push| push.notification(&key).body)
            .collect();
        assert_eq!(texts, ["first", "last"]);
        // Both of Apple's services refused it once, and then the device was removed.
        let asked: Vec<_> = world.of("c2").iter().map(|push| push.service).collect();
        assert_eq!(asked, ["apns", "sandbox"]);
    });
}

#[test]
fn a_recall_takes_the_text_from_each_device_and_the_message_from_the_counts() {
    let runtime = runtime();
    let world = World::start(&runtime, |_| false);
    runtime.block_on(async {
        let key = PushKey::generate();
        let devices = vec![
            PushDevice::apns("a1").key(&key),
            PushDevice::fcm("android").key(&key),
            PushDevice::other("rustore", "tablet"),
        ];
        let ann = connect(&world.node, "ann", Carrier::Quic).await;
        let (bob, groups) = world.bob(&ann, devices, 1).await;
        bob.close().await;
        let sent = groups[0].send("oolong").await.expect("committed");
        let shown = world.accepted("android", 1).await[0].notification(&key);
        assert_eq!((shown.body.as_str(), shown.badge), ("oolong", Some(1)));
        groups[0].recall(sent.seq).await.expect("recalled");

        let OpenedPush::Clear(cleared) = world.accepted("android", 2).await[1].open(&key) else {
            panic!("not silent");
        };
        assert_eq!((cleared.tags, cleared.badge), (vec![shown.tag.clone()], 0));
        let apple = world.accepted("a1", 2).await.remove(1).body;
        assert_eq!(apple["headers"]["apns-collapse-id"], shown.tag);
        assert_eq!(apple["aps"]["alert"]["body"], "Message deleted");
        assert!(apple["aps"]["sound"].is_null());
        let plain = world.accepted("tablet", 2).await.remove(1).body;
        assert_eq!(plain["data"]["recalled"], true);
    });
}

#[test]
fn a_group_that_the_user_has_left_is_in_no_later_notification() {
    let runtime = runtime();
    let world = World::start(&runtime, |_| false);
    runtime.block_on(async {
        let ann = connect(&world.node, "ann", Carrier::Quic).await;
        let devices = vec![PushDevice::other("rustore", "tablet")];
        let (bob, groups) = world.bob(&ann, devices, 2).await;
        bob.close().await;
        groups[0].send("oolong").await.expect("committed");
        world.accepted("tablet", 1).await;
        let bob = connect(&world.node, "bob", Carrier::Quic).await;
        bob.group(groups[0].id()).leave().await.expect("a member");
        bob.close().await;
        let sent = groups[1].send("sencha").await.expect("committed");
        let later = world.accepted("tablet", 2).await.remove(1).body;
        assert_eq!(later["data"]["body"], "sencha");
        assert_eq!(later["data"]["seq"], sent.seq);
    });
}
