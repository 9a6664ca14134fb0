//! Devices that are notified through APNs, FCM and the application. The stand-ins check what the
//! documentation of the services demands.

use std::net::SocketAddr;
use std::sync::Arc;

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{Request, StatusCode, Version};
use axum::routing::post;
use axum::serve::Listener;
use folkmoot_client::Carrier;
use folkmoot_outgoing::SigningKey;
use rcgen::{CertificateParams, KeyPair};
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, RSA_PKCS1_2048_8192_SHA256, RsaKeyPair, UnparsedPublicKey,
    VerificationAlgorithm,
};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject};
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

use super::super::http_server::Request as Plain;
use super::super::node::{self, Node};
use super::*;

/// A key that signs only the tokens of this test.
pub(super) const RSA_KEY: &str = include_str!("rsa_of_this_test.pem");
/// `whsec_` and 32 bytes.
pub(super) const WEBHOOK: &str = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";

/// Checks the signature of a token, and returns its header and claims.
fn verified(token: &str, by: &'static dyn VerificationAlgorithm, key: &[u8]) -> [Value; 2] {
    let (text, signature) = token.rsplit_once('.').expect("three parts");
    let key = UnparsedPublicKey::new(by, key);
    let valid = key.verify(text.as_bytes(), &bytes(signature));
    assert!(valid.is_ok(), "the signature");
    let (header, claims) = text.split_once('.').expect("two parts");
    [header, claims].map(|part| serde_json::from_slice(&bytes(part)).expect("JSON"))
}

/// Accepts connections with TLS that speak HTTP/2, as APNs demands.
struct Http2 {
    tcp: TcpListener,
    tls: TlsAcceptor,
}

impl Listener for Http2 {
    type Io = TlsStream<TcpStream>;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (Self::Io, SocketAddr) {
        loop {
            let (stream, from) = self.tcp.accept().await.expect("a connection");
            if let Ok(stream) = self.tls.accept(stream).await {
                return (stream, from);
            }
        }
    }

    fn local_addr(&self) -> std::io::Result<SocketAddr> {
        self.tcp.local_addr()
    }
}

/// What APNs keeps: the public key of the team, and the notifications.
struct Apns {
    key: Vec<u8>,
    got: Got,
}

async fn answer(
    State(apns): State<Arc<Apns>>,
    request: Request<axum::body::Body>,
) -> (StatusCode, String) {
    let (head, body) = request.into_parts();
    let header = |name: &str| head.headers[name].to_str().expect("text");
    assert_eq!(head.version, Version::HTTP_2);
    let token = header("authorization").strip_prefix("bearer ");
    let token = token.expect("a token");
    let [header_of_token, claims] = verified(token, &ECDSA_P256_SHA256_FIXED, &apns.key);
    assert_eq!(
        header_of_token,
        json!({ "alg": "ES256", "kid": "KEY1234567" })
    );
    assert_eq!(claims["iss"], "TEAM123456");
    assert_eq!(claims["iat"].as_u64().expect("a time") % 1_800, 0);
    assert_eq!(header("apns-topic"), "org.example.tea");
    assert_eq!(header("apns-push-type"), "alert");
    assert_eq!(header("apns-collapse-id"), "messages");
    let body: Bytes = axum::body::to_bytes(body, 4_096).await.expect("4 KiB");
    let body: Value = serde_json::from_slice(&body).expect("JSON");
    let path = head.uri.path();
    let alert = &body["aps"]["alert"];
    let (title, text) = (&alert["title"], &alert["body"]);
    let mut got = apns.got.lock();
    let is_first = got.is_empty();
    got.push(format!("{path} {title}: {text}"));
    match path {
        _ if is_first => (StatusCode::INTERNAL_SERVER_ERROR, String::new()),
        "/3/device/dead" => (
            StatusCode::GONE,
            json!({ "reason": "Unregistered" }).to_string(),
        ),
        _ => (StatusCode::OK, String::new()),
    }
}

/// Serves these routes over HTTP/2. Returns the port, and the certificate that clients have to trust.
pub(super) async fn serve_http2(routes: Router) -> (u16, String) {
    let own = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
    let certificate = CertificateParams::new(["localhost".to_owned()]).expect("a name");
    let certificate = certificate.self_signed(&own).expect("a certificate");
    let chain = vec![CertificateDer::from(certificate.der().to_vec())];
    let key = PrivateKeyDer::from_pem_slice(own.serialize_pem().as_bytes()).expect("a key");
    let provider = folkmoot_outgoing::crypto_provider().into();
    let mut tls = rustls::ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("TLS 1.2 and 1.3")
        .with_no_client_auth()
        .with_single_cert(chain, key)
        .expect("a certificate");
    tls.alpn_protocols = vec![b"h2".to_vec()];
    let tcp = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let port = tcp.local_addr().expect("bound").port();
    let tls = TlsAcceptor::from(Arc::new(tls));
    tokio::spawn(async move { axum::serve(Http2 { tcp, tls }, routes).await });
    (port, certificate.pem())
}

/// Starts a stand-in for APNs. Returns its port, the certificate that clients have to trust, the key
/// file of the team, and what it gets.
async fn apns() -> (u16, String, String, Arc<Apns>) {
    let team = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
    let apns = Arc::new(Apns {
        key: team.public_key_raw().to_vec(),
        got: Got::default(),
    });
    let routes = Router::new()
        .route("/3/device/{token}", post(answer))
        .with_state(Arc::clone(&apns));
    let (port, certificate) = serve_http2(routes).await;
    (port, certificate, team.serialize_pem(), apns)
}

/// A stand-in for FCM with its sign-in, and for the application.
fn others() -> (String, Arc<Got>) {
    let got = Arc::<Got>::default();
    let all = Arc::clone(&got);
    let addr = serve_requests(move |request| {
        let text = match request.what.as_str() {
            "POST /token" => {
                let form = &request.body;
                let grant =
                    "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=";
                let key = key_of(RSA_KEY);
                let public = key.public().as_ref();
                let token = form.strip_prefix(grant).expect("an assertion");
                let [_, claims] = verified(token, &RSA_PKCS1_2048_8192_SHA256, public);
                assert_eq!(claims["iss"], "tea@example.org");
                let scope = "https://www.googleapis.com/auth/firebase.messaging";
                assert_eq!(claims["scope"], scope);
                let answer = json!({ "access_token": "let me in", "expires_in": 3_599 });
                return (200, "", answer.to_string());
            }
            "POST /v1/projects/tea/messages:send" => {
                assert_eq!(request.headers["authorization"], "Bearer let me in");
                let message = &json(request)["message"];
                assert_eq!(message["android"]["notification"]["tag"], "messages");
                assert_eq!(message["android"]["collapse_key"], Value::Null);
                assert!(message["data"]["group"].is_string());
                let shown = &message["notification"];
                format!(
                    "fcm {} {}: {}",
                    message["token"], shown["title"], shown["body"]
                )
            }
            "POST /push" => {
                let key = SigningKey::parse(WEBHOOK).expect("a secret");
                let seconds = request.headers["webhook-timestamp"].parse();
                let signature = key.sign(
                    &request.headers["webhook-id"],
                    seconds.expect("a time"),
                    &request.body,
                );
                assert_eq!(request.headers["webhook-signature"], signature);
                let event = json(request);
                assert_eq!(event["type"], "folkmoot.push");
                let data = &event["data"];
                let device = format!("{} {}", data["service"], data["token"]);
                format!("other {device} {}: {}", data["title"], data["body"])
            }
            other => panic!("unexpected: {other}"),
        };
        all.lock().push(text.replace('"', ""));
        (200, "", "{}".to_owned())
    });
    (addr, got)
}

fn json(request: &Plain) -> Value {
    serde_json::from_str(&request.body).expect("JSON")
}

fn key_of(pem: &str) -> RsaKeyPair {
    let key = PrivateKeyDer::from_pem_slice(pem.as_bytes()).expect("a key");
    RsaKeyPair::from_pkcs8(key.secret_der()).expect("an RSA key")
}

#[test]
fn apple_android_and_other_devices_are_notified() {
    let folder = tempfile::tempdir().expect("a folder");
    let path = |name: &str| folder.path().join(name);
    let runtime = runtime();
    let (port, certificate, team, apns) = runtime.block_on(apns());
    let (others, got) = others();
    let account = json!({
        "type": "service_account", "project_id": "tea", "private_key": RSA_KEY,
        "client_email": "tea@example.org", "token_uri": format!("http://{others}/token"),
    });
    let files = [
        ("trust.pem", certificate),
        ("AuthKey.p8", team),
        ("account.json", account.to_string()),
    ];
    for (name, content) in files {
        std::fs::write(path(name), content).expect("written");
    }
    let flags = [
        format!("--apns-url=https://localhost:{port}"),
        "--apns-key-id=KEY1234567".into(),
        "--apns-team=TEAM123456".into(),
        "--apns-app=org.example.tea".into(),
        format!("--fcm-url=http://{others}"),
        format!("--push-url=http://{others}/push"),
        format!("--push-secret={WEBHOOK}"),
    ];
    let mut command = node::command();
    command
        .env("SSL_CERT_FILE", path("trust.pem"))
        .env("FOLKMOOT_APNS_KEY_FILE", path("AuthKey.p8"))
        .env("FOLKMOOT_FCM_ACCOUNT_FILE", path("account.json"));
    let flags: Vec<&str> = flags.iter().map(String::as_str).collect();
    let node = Node::spawn(command, &path("node"), &flags, &[]);
    runtime.block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await;
        let devices = [
            PushDevice::apns("beef").language("zh"),
            PushDevice::apns("dead"),
            PushDevice::fcm("phone").hide_text(),
            PushDevice::other("rustore", "tablet"),
        ];
        let mut bobs = Vec::new();
        for device in devices {
            let bob = connect(&node, "bob", Carrier::WebSocket).await;
            register(&bob, device).await;
            bobs.push(bob);
        }
        let direct = ann.open_direct(bobs[0].user()).await.expect("made");
        for bob in &bobs {
            bob.close().await;
        }
        direct.send("Come over").await.expect("committed");
        let mut sent = until(&got, 2).await;
        sent.sort();
        assert_eq!(
            sent,
            [
                "fcm phone New message: New message",
                "other rustore tablet New message: Come over"
            ]
        );
        // APNs had a problem at first.
        let mut sent = until(&apns.got, 3).await;
        sent.sort();
        sent.dedup();
        assert_eq!(
            sent,
            [
                "/3/device/beef \"新消息\": \"Come over\"",
                "/3/device/dead \"New message\": \"Come over\"",
            ]
        );
        direct.send("The tea gets cold").await.expect("committed");
        let sent = until(&apns.got, 4).await;
        assert_eq!(sent[3], "/3/device/beef \"新消息\": \"2 条新消息\"");
    });
}
