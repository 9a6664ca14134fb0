//! Push notifications for users who are not connected.

mod access;
mod accounts;
mod away;
mod phones;
mod restarts;
mod services;
mod templates;

use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use folkmoot_client::{Carrier, Client, ClientError, Code, PushDevice};
use parking_lot::Mutex;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::http_server::{Request, respond, serve_with};
use super::node::{Cluster, Running};
use super::people::{connect, runtime};
use super::sdk::open_group;
use super::tentative::PATIENCE;

/// The public key and the secret of the browser in the example of RFC 8291.
const KEY: &str =
    "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4";
const SECRET: &str = "BTBZMqHH6r4Tts7J_aSIgg";

fn bytes(text: &str) -> Vec<u8> {
    BASE64_URL_SAFE_NO_PAD.decode(text).expect("base64")
}

/// The status, further headers (each with its end of line), and the body.
type Answer = (u16, &'static str, String);

fn serve_requests(answer: impl Fn(&Request) -> Answer + Send + Sync + 'static) -> String {
    serve_with(move |request, stream| {
        let (status, headers, body) = answer(&request);
        respond(stream, status, headers, &body)
    })
}

/// The notifications that a push service got: the path, the answer, and the contact in the token.
type Got = Mutex<Vec<String>>;

/// A push service for browsers. It answers with these answers in turn, the last one first, and
/// then with 201.
fn push_service(answers: Vec<Answer>) -> (String, Arc<Got>) {
    let got = Arc::<Got>::default();
    let (all, answers) = (Arc::clone(&got), Mutex::new(answers));
    let addr = serve_requests(move |request| {
        assert_eq!(request.headers["content-encoding"], "aes128gcm");
        assert_eq!(request.headers["ttl"], "86400");
        let token = &request.headers["authorization"];
        let claims = token.split('.').nth(1).expect("a token");
        let claims: Value = serde_json::from_slice(&bytes(claims)).expect("JSON");
        let contact = claims["sub"].as_str().expect("a contact");
        let answer = answers.lock().pop().unwrap_or((201, "", String::new()));
        let text = format!("{} {} {contact}", request.what, answer.0);
        all.lock().push(text);
        answer
    });
    (format!("http://{addr}"), got)
}

pub fn browser(service: &str, path: &str) -> PushDevice {
    PushDevice::web(format!("{service}/{path}"), &bytes(KEY), &bytes(SECRET))
}

/// Repeats a call until the shards know push notifications: they learn a moment later that all
/// nodes do.
pub async fn register(client: &Client, device: PushDevice) {
    let registering = async {
        while let Err(error) = client.register_unencrypted_push(device.clone()).await {
            let code = match &error {
                ClientError::Fault(fault) => fault.code,
                _ => Code::Internal,
            };
            assert!(code.temporary() || code == Code::UnknownRequest, "{error}");
            sleep(Duration::from_millis(100)).await;
        }
    };
    timeout(PATIENCE, registering).await.expect("registered");
}

/// Waits until this number of notifications were sent.
async fn until(got: &Got, count: usize) -> Vec<String> {
    let reached = async {
        while got.lock().len() < count {
            sleep(Duration::from_millis(100)).await;
        }
    };
    let reached = timeout(PATIENCE, reached).await;
    let got = got.lock().clone();
    assert!(reached.is_ok(), "{got:?}");
    got
}

#[test]
fn the_home_of_an_absent_user_notifies_browsers() {
    let busy = (429, "retry-after: 2\r\n", String::new());
    let gone = (410, "", String::new());
    let (service, got) = push_service(vec![gone, busy]);
    let cluster = Cluster::start_at(&["eu", "us"], |place| {
        let contact = ["mailto:eu@example.org", "mailto:us@example.org"][place];
        let flags = [
            "--push-networks=127.0.0.0/8".to_owned(),
            format!("--push-contact={contact}"),
        ];
        (Running::anywhere(), flags.to_vec())
    });
    let [eu, us] = &cluster.nodes[..] else {
        panic!("two nodes");
    };
    runtime().block_on(async {
        let ann = connect(eu, "ann", Carrier::Quic).await;
        let bob = connect(us, "bob", Carrier::WebSocket).await;
        let cat = connect(eu, "cat", Carrier::WebSocket).await;
        let offer = bob.push_offer().await.expect("a key for browsers");
        assert_eq!((offer.key.len(), offer.apns, offer.fcm), (65, false, false));
        let wrong = bob.register_unencrypted_push(PushDevice::apns("00")).await;
        let wrong = wrong.map_err(|error| error.code());
        assert_eq!(wrong, Err(Some(Code::Invalid)));
        register(&bob, browser(&service, "bob")).await;
        register(&cat, browser(&service, "cat")).await;
        let tea = open_group(&ann).await;
        bob.group(tea.id()).join("bob").await.expect("open");
        cat.group(tea.id()).join("cat").await.expect("open");

        // The service is busy at first.
        bob.close().await;
        tea.send("are you there?").await.expect("committed");
        let us_sends = |path, status| format!("POST /{path} {status} mailto:us@example.org");
        assert_eq!(until(&got, 1).await, [us_sends("bob", 429)]);
        // Then it no longer knows the browser, which subscribes again when the user comes back.
        assert_eq!(until(&got, 2).await[1], us_sends("bob", 410));
        tea.send("hello?").await.expect("committed");
        let bob = connect(us, "bob", Carrier::Quic).await;
        register(&bob, browser(&service, "again")).await;
        bob.close().await;
        tea.send("hello?").await.expect("committed");
        // Cat was connected the whole time.
        assert_eq!(until(&got, 3).await[2], us_sends("again", 201));
        cat.close().await;
        tea.send("hello?").await.expect("committed");
        let sent = until(&got, 5).await;
        let eu_sends = "POST /cat 201 mailto:eu@example.org".to_owned();
        assert!(sent[3..].contains(&eu_sends), "{sent:?}");
    });
}
