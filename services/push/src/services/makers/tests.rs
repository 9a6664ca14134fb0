use std::assert_matches;
use std::sync::Arc;

use axum::http::{HeaderMap, StatusCode, Uri};
use axum::{Json, Router};
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{OtherPush, PushTarget};
use futures_util::future::join_all;
use parking_lot::Mutex;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::time::{Duration, Instant};

use super::Brand::{self, Honor, Huawei, Oppo, Vivo, Xiaomi};
use super::notice::Notice;
use super::{BRANDS, Maker, answers};
use crate::notification::{Notification, test_notification};
use crate::sealed::Payload;
use crate::services::lanes::Lanes;
use crate::services::{JsonReply, OtherOptions, PushOptions, Sent, Services};
use crate::templates::tests::built_in;

const NOW_MS: u64 = 1_700_000_000_000;
/// A form must escape it.
const SECRET: &str = "s+c/r&t=";
/// From `sha256sum` and `md5sum`.
const OPPO_SIGN: &str = "fa6e739d724193c18324838e8b771cef7c48156bb33492849bb7aba00a741c0b";
const VIVO_SIGN: &str = "5b2545276f9fa2f5f451fad76b69a719";
const WITH_LOGIN: [Brand; 4] = [Huawei, Honor, Oppo, Vivo];
const LATER: Sent = Sent::Later(None);

fn keys(brand: Brand, listener: &TcpListener) -> Value {
    let mut keys = match brand {
        Huawei => json!({ "app_id": "7", "app_secret": SECRET }),
        Honor => json!({ "app_id": 7, "client_id": "client", "client_secret": SECRET }),
        Xiaomi => json!({
            "app_secret": SECRET, "package": "org.example.tea", "channel_id": 9,
            "fields": { "extra.template_param": { "keywords1": "$body" } },
        }),
        Oppo => json!({ "app_key": "key", "master_secret": SECRET, "channel_id": "chat" }),
        Vivo => json!({ "app_id": 7, "app_key": "key", "app_secret": SECRET }),
    };
    keys["url"] = format!("http://{}", listener.local_addr().expect("bound")).into();
    keys
}

/// The server of one maker.
#[derive(Default)]
struct Mock {
    logins: usize,
    refuses_logins: bool,
    /// The only access token that works.
    access: String,
    got: Vec<Value>,
    /// Calls with a valid access token and device, also the refused ones.
    calls: usize,
    is_quota_used_up: bool,
}

/// The rules behind vivo's code 10104.
fn vivo_refuses(text: &Value) -> bool {
    let text = text.as_str().expect("a text");
    let is_english = |letter: char| letter.is_ascii() || !letter.is_alphabetic();
    text.chars().all(is_english) || text.contains(['[', ']', '{', '}']) || text.contains("测试")
}

impl Mock {
    fn answer(&mut self, brand: Brand, path: &str, headers: &HeaderMap, body: &str) -> Value {
        let header = |name: &str| headers[name].to_str().expect("a text").to_owned();
        let is_form = header("content-type").starts_with("application/x-www-form-urlencoded");
        let mut body: Value = match is_form {
            true => form_urlencoded::parse(body.as_bytes())
                .into_owned()
                .collect(),
            false => serde_json::from_str(body).expect("JSON"),
        };
        let bearer = format!("Bearer {}", self.access);
        let (is_allowed, device) = match (brand, path, is_form) {
            (Huawei, "/oauth2/v3/token", true)
            | (Honor, "/auth/token", true)
            | (Oppo, "/server/v1/auth", true)
            | (Vivo, "/message/auth", false) => return self.log_in(brand, &body),
            (Huawei, "/v1/7/messages:send", false) => {
                (header("authorization") == bearer, "/message/token/0")
            }
            (Honor, "/api/v1/7/sendMessage", false) => {
                assert_eq!(header("timestamp"), NOW_MS.to_string());
                (header("authorization") == bearer, "/token/0")
            }
            (Xiaomi, "/v3/message/regid", true) => (
                header("authorization") == format!("key={SECRET}"),
                "/registration_id",
            ),
            (Oppo, "/server/v1/message/notification/unicast", true) => {
                let message = body["message"].as_str().expect("a message").to_owned();
                body = serde_json::from_str(&message).expect("JSON");
                (header("auth_token") == self.access, "/target_value")
            }
            (Vivo, "/message/send", false) => (header("authtoken") == self.access, "/regId"),
            other => panic!("an unknown call: {other:?}"),
        };
        let [expired, gone, done] = match brand {
            Huawei => ["80200003", "80300007", "80000000"].map(|code| json!({ "code": code })),
            Honor => [
                json!({ "code": 80_200_003 }),
                json!({ "code": 200, "data": { "sendResult": false, "expireTokens": ["gone"] } }),
                json!({ "code": 200, "data": { "sendResult": true, "expireTokens": [] } }),
            ],
            Xiaomi => [
                json!({ "result": "error", "code": 21_301 }),
                json!({ "result": "ok", "code": 0, "data": { "bad_regids": "gone" } }),
                json!({ "result": "ok", "code": 0, "data": { "id": "1" } }),
            ],
            Oppo => [11, 10_000, 0].map(|code| json!({ "code": code })),
            Vivo => [10_000, 10_302, 0].map(|code| json!({ "result": code })),
        };
        if !is_allowed {
            return expired;
        }
        if body.pointer(device).and_then(Value::as_str) != Some("phone") {
            return gone;
        }
        self.calls += 1;
        match (brand, self.is_quota_used_up) {
            (Xiaomi, true) => return json!({ "result": "error", "code": 200_001 }),
            (Oppo, true) => return json!({ "code": 33 }),
            (Vivo, true) => return json!({ "result": 10_070 }),
            (Vivo, false) if vivo_refuses(&body["title"]) || vivo_refuses(&body["content"]) => {
                return json!({ "result": 10_104 });
            }
            _ => {}
        }
        self.got.push(body);
        done
    }

    fn log_in(&mut self, brand: Brand, body: &Value) -> Value {
        self.logins += 1;
        self.access = format!("a+/{}=", self.logins);
        let (expected, answer) = match brand {
            Oppo => (
                json!({ "app_key": "key", "timestamp": NOW_MS.to_string(), "sign": OPPO_SIGN }),
                json!({ "code": 0, "data": { "auth_token": self.access } }),
            ),
            Vivo => (
                json!({ "appId": 7, "appKey": "key", "timestamp": NOW_MS, "sign": VIVO_SIGN }),
                json!({ "result": 0, "authToken": self.access }),
            ),
            _ => {
                let id = if brand == Honor { "client" } else { "7" };
                (
                    json!({ "grant_type": "client_credentials", "client_id": id, "client_secret": SECRET }),
                    json!({ "access_token": self.access, "expires_in": 3_600 }),
                )
            }
        };
        assert_eq!(*body, expected);
        match self.refuses_logins {
            true => json!({ "code": 16 }),
            false => answer,
        }
    }
}

async fn listen() -> TcpListener {
    TcpListener::bind("127.0.0.1:0").await.expect("a port")
}

/// Starts a mock, and adds its keys to `makers`.
async fn start(brand: Brand, mut makers: Value) -> (Services, Arc<Mutex<Mock>>) {
    let listener = listen().await;
    makers[brand.name()] = keys(brand, &listener);
    let mock = Arc::new(Mutex::new(Mock::default()));
    let shared = Arc::clone(&mock);
    let app: Router = Router::new().fallback(move |uri: Uri, headers: HeaderMap, body: String| {
        let answer = shared.lock().answer(brand, uri.path(), &headers, &body);
        std::future::ready(Json(answer))
    });
    tokio::spawn(async move { axum::serve(listener, app).await });
    let options = PushOptions {
        makers: Some(makers.to_string()),
        ..PushOptions::default()
    };
    (Services::new(options).expect("valid"), mock)
}

fn target(brand: Brand, token: &str) -> PushTarget {
    let other = OtherPush {
        service: brand.name().into(),
        token: token.into(),
    };
    PushTarget {
        service: Some(Service::Other(other)),
        ..PushTarget::default()
    }
}

fn plain(title: &str, body: &str) -> Payload {
    Payload::Plain(Notification {
        title: title.into(),
        body: body.into(),
        ..Notification::default()
    })
}

fn sealed(text: &str, tag: &str) -> Payload {
    Payload::Sealed {
        sealed: text.into(),
        tag: tag.into(),
        placeholder: "New message".into(),
        badge: None,
        quotes: None,
        ring_ms: Some(30_000),
    }
}

async fn send_payload(services: &Services, to: PushTarget, payload: Payload) -> Sent {
    services.send(&to, &payload, None, ("id", NOW_MS)).await
}

async fn send(services: &Services, brand: Brand, token: &str) -> Sent {
    send_payload(services, target(brand, token), plain("Ann", "茶 & 1+1")).await
}

async fn allow_login_in(services: &Services, hours: u64) {
    let mut login = services.makers[0].login.lock().await;
    login.next_attempt = Instant::now() + Duration::from_hours(hours);
}

#[tokio::test]
async fn each_maker_gets_a_chat_message_and_ends_a_device_that_it_does_not_know() {
    for brand in BRANDS {
        let (services, mock) = start(brand, json!({})).await;
        assert_eq!(send(&services, brand, "phone").await, Sent::Done);
        assert_eq!(send(&services, brand, "gone").await, Sent::Ended);
        let expected = match brand {
            Huawei => json!({
                "/message/android/category": "IM", "/message/android/ttl": "86400s",
                "/message/android/notification/body": "茶 & 1+1",
            }),
            Honor => json!({
                "/android/notification/importance": "NORMAL",
                "/android/notification/body": "茶 & 1+1",
            }),
            Xiaomi => json!({
                "/extra.channel_id": "9", "/restricted_package_name": "org.example.tea",
                "/description": "茶 & 1+1", "/time_to_live": "86400000",
                "/extra.template_param": r#"{"keywords1":"茶 & 1+1"}"#,
            }),
            Oppo => json!({
                "/notification/category": "IM", "/notification/notify_level": 2,
                "/notification/content": "茶 & 1+1", "/target_type": 2,
            }),
            Vivo => json!({
                "/category": "IM", "/classification": 1, "/content": "茶 & 1+1", "/requestId": "id-2",
            }),
        };
        let got = mock.lock().got.remove(0);
        for (path, value) in expected.as_object().expect("an object") {
            assert_eq!(got.pointer(path), Some(value), "{brand:?} {path}");
        }
    }
}

#[tokio::test]
async fn vivo_gets_a_placeholder_for_each_text_that_it_refuses() {
    let (services, mock) = start(Vivo, json!({})).await;
    let test = |language: &str| Payload::Plain(test_notification(&built_in(language)));
    for (payload, title, body, calls) in [
        (plain("小安", "喝茶"), "小安", "喝茶", 1),
        (plain("Ann", "喝茶"), "新消息", "喝茶", 2),
        (plain("小安", "666"), "小安", "新消息", 2),
        (plain("测试群", "[图片]"), "新消息", "新消息", 2),
        (test("zh"), "Folkmoot 通知", "此设备可以收到通知。", 1),
        (test("en"), "新消息", "新消息", 2),
    ] {
        let sent = send_payload(&services, target(Vivo, "phone"), payload).await;
        assert_eq!(sent, Sent::Done, "{title} {body}");
        let mut mock = mock.lock();
        let got = mock.got.remove(0);
        assert_eq!(got["title"], title);
        assert_eq!(got["content"], body);
        assert_eq!(std::mem::take(&mut mock.calls), calls);
    }
}

#[tokio::test]
async fn a_maker_whose_quota_is_used_up_gets_no_call_until_the_next_day() {
    // From 06:13:20 to 00:05 in China.
    let rest_ms = 64_300_000;
    let later = |ms: u64| Sent::Later(Some(Duration::from_millis(ms)));
    for brand in [Xiaomi, Oppo, Vivo] {
        let (services, mock) = start(brand, json!({})).await;
        let (maker, payload) = (&services.makers[0], plain("小安", "喝茶"));
        let send_after = |ms: u64| maker.send("phone", &payload, "id", NOW_MS + ms);
        mock.lock().is_quota_used_up = true;
        assert_eq!(send_after(0).await, later(rest_ms), "{brand:?}");
        assert_eq!(send_after(rest_ms - 1).await, later(1));
        assert_eq!(mock.lock().calls, 1);
        mock.lock().is_quota_used_up = false;
        assert_eq!(send_after(rest_ms).await, Sent::Done);
    }
}

#[tokio::test]
async fn an_expired_login_is_renewed_once_for_all_notifications() {
    for brand in WITH_LOGIN {
        let (services, mock) = start(brand, json!({})).await;
        for logins in 1..=2 {
            let sent = join_all((0..8).map(|_| send(&services, brand, "phone"))).await;
            assert_eq!(sent, vec![Sent::Done; 8], "{brand:?}");
            assert_eq!(mock.lock().logins, logins);
            mock.lock().access.clear();
            allow_login_in(&services, 0).await;
        }
    }
}

#[tokio::test]
async fn a_refused_login_keeps_the_device_and_is_repeated_only_after_a_pause() {
    for brand in WITH_LOGIN {
        let (services, mock) = start(brand, json!({})).await;
        mock.lock().refuses_logins = true;
        assert_eq!(send(&services, brand, "phone").await, LATER);
        mock.lock().refuses_logins = false;
        allow_login_in(&services, 1).await;
        assert_eq!(send(&services, brand, "phone").await, LATER);
        allow_login_in(&services, 0).await;
        assert_eq!(send(&services, brand, "phone").await, Sent::Done);
    }
}

#[tokio::test]
async fn a_maker_that_hangs_blocks_no_other() {
    let silent = listen().await;
    let (mut services, _) = start(Vivo, json!({ "huawei": keys(Huawei, &silent) })).await;
    services.lanes = Lanes::new(1);
    let mut hanging = Box::pin(send(&services, Huawei, "phone"));
    let _connection = tokio::select! {
        sent = &mut hanging => panic!("{sent:?} without an answer"),
        connection = silent.accept() => connection.expect("a call"),
    };
    assert_eq!(send(&services, Huawei, "phone").await, LATER);
    assert_eq!(send(&services, Vivo, "phone").await, Sent::Done);
    assert_eq!(services.under_way(), 1);
}

#[tokio::test]
async fn a_device_with_a_key_gets_the_sealed_text_and_no_silent_push() {
    for brand in BRANDS {
        let (services, mock) = start(brand, json!({})).await;
        let clear = Payload::Clear {
            sealed: String::new(),
            badge: 0,
        };
        for payload in [sealed("c2Vh+/==", "a"), clear] {
            let sent = send_payload(&services, target(brand, "phone"), payload).await;
            assert_eq!(sent, Sent::Done);
        }
        let got = mock.lock().got.clone();
        assert_eq!(got.len(), 1);
        let text = got[0].to_string();
        let shown = if brand == Vivo {
            "新消息"
        } else {
            "New message"
        };
        assert!(text.contains("c2Vh+/==") && text.contains(shown));
        assert!(brand != Vivo || got[0]["timeToLive"] == 60);
    }
}

#[tokio::test]
async fn only_single_tokens_of_makers_with_keys_are_taken() {
    let (services, _) = start(Xiaomi, json!({})).await;
    assert!(services.offer().other);
    assert!(services.check(&target(Xiaomi, "a+/=")).is_ok());
    assert!(services.check(&target(Vivo, "phone")).is_err());
    for token in ["", "a,b", "a;b", "a\n"] {
        assert!(services.check(&target(Xiaomi, token)).is_err());
        assert_matches!(send(&services, Xiaomi, token).await, Sent::Refused(_));
    }
}

#[tokio::test]
async fn makers_without_keys_stay_with_the_application() {
    let listener = listen().await;
    let options = PushOptions {
        makers: Some(json!({ "oppo": keys(Oppo, &listener) }).to_string()),
        other: Some(OtherOptions {
            url: format!("http://{}", listener.local_addr().expect("bound")),
            secret: format!("whsec_{}", "A".repeat(32)),
        }),
        ..PushOptions::default()
    };
    let services = Services::new(options).expect("valid");
    assert_eq!(services.names(), ["web", "other", "oppo"]);
    assert_eq!(services.name_of(&target(Oppo, "phone")), "oppo");
    assert_eq!(services.name_of(&target(Vivo, "phone")), "other");
}

#[test]
fn texts_are_neither_empty_nor_too_long() {
    let notice = |brand: Brand, payload: Payload| Notice::of(brand, &payload).expect("shown");
    let long = notice(Vivo, plain(&"茶".repeat(21), &"a".repeat(100)));
    assert_eq!(long.title, format!("{}…", "茶".repeat(19)));
    assert_eq!(long.body, "a".repeat(100));
    let emoji = notice(Huawei, plain(&"🍵".repeat(40), "a"));
    assert_eq!(emoji.title, format!("{}…", "🍵".repeat(19)));
    assert_eq!(notice(Oppo, plain("Deleted", "")).body, "Deleted");
    let large = notice(Vivo, sealed(&"a".repeat(1_024), "a"));
    assert_eq!(large.data, json!({ "tag": "a" }));
    assert_eq!(large.number, notice(Vivo, sealed("", "a")).number);
    assert_ne!(large.number, notice(Vivo, sealed("", "b")).number);
}

#[test]
fn an_error_is_no_success_and_ends_no_device() {
    for (brand, status, body, is_later) in [
        (Huawei, 200, Value::Null, true),
        (Huawei, 404, Value::Null, false),
        (Huawei, 503, json!({ "code": "1" }), true),
        (Huawei, 200, json!({ "code": "80300002" }), false),
        (Honor, 200, json!({ "code": 200 }), false),
        (Xiaomi, 200, json!({ "code": 21_301 }), false),
        (Xiaomi, 200, json!({ "code": 200_002 }), true),
        (Oppo, 200, json!({ "code": -2 }), true),
        (Xiaomi, 200, json!({ "code": 10_009 }), true),
        (Xiaomi, 200, json!({ "code": 10_023 }), true),
        (Vivo, 200, json!({ "result": 10_072 }), true),
        (Vivo, 200, json!({ "result": 10_104 }), false),
    ] {
        let status = StatusCode::from_u16(status).expect("a status");
        let answer = JsonReply {
            status,
            wait: None,
            body,
        };
        let sent = answers::outcome(brand, &answer);
        let is_right = matches!(
            (&sent, is_later),
            (Sent::Later(_), true) | (Sent::Refused(_), false)
        );
        assert!(is_right, "{brand:?} {}: {sent:?}", answer.body);
    }
}

#[test]
fn an_error_in_the_keys_names_its_place_and_no_secret() {
    let huawei = |more: &str| format!(r#"{{"huawei":{{"app_secret":"hush"{more}}}}}"#);
    for (text, expected) in [
        (r#"{"huawei":"hush"}"#.to_owned(), "line 1"),
        (r#"{"hush":{}}"#.to_owned(), "the only makers"),
        (huawei(""), "huawei needs `app_id`"),
        (huawei(r#","app_id":"hush""#), "a number"),
        (huawei(r#","app_id":7,"hush":1"#), "takes only"),
        (huawei(r#","app_id":7,"url":"hush""#), "`url`"),
        (huawei(r#","app_id":7,"fields":"hush""#), "`fields`"),
    ] {
        let Err(error) = Maker::all(&text) else {
            panic!("{text} is accepted");
        };
        let error = error.to_string();
        assert!(
            error.contains(expected) && !error.contains("hush"),
            "{error}"
        );
    }
}
