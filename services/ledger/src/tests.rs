//! The ledger of an application on this machine, which answers as the test tells it.

use std::assert_matches;
use std::collections::VecDeque;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use bytes::Bytes;
use folkmoot_ports::ledger::Ledger;
use folkmoot_wire::Code;
use folkmoot_wire::proto::{Payment, PaymentStep};
use parking_lot::Mutex;
use ring::hmac;
use serde_json::Value;
use tokio::net::TcpListener;

use crate::{ANSWER_WAIT, SettingsError, WebhookLedger};

const KEY: [u8; 32] = [7; 32];

/// What the ledger of the application does with a call.
enum Answer {
    Status(u16),
    Elsewhere,
    Never,
}

#[derive(Default)]
struct Application {
    url: String,
    answers: Mutex<VecDeque<Answer>>,
    calls: Mutex<Vec<(String, Value)>>,
}

fn secret() -> String {
    format!("whsec_{}", BASE64_STANDARD.encode(KEY))
}

async fn called(
    State(application): State<Arc<Application>>,
    headers: HeaderMap,
    body: String,
) -> Response {
    let text = |name: &str| headers[name].to_str().unwrap().to_owned();
    let (id, seconds) = (text("webhook-id"), text("webhook-timestamp"));
    let signature = text("webhook-signature");
    let signature = BASE64_STANDARD
        .decode(signature.strip_prefix("v1,").unwrap())
        .unwrap();
    let key = hmac::Key::new(hmac::HMAC_SHA256, &KEY);
    let signed = format!("{id}.{seconds}.{body}");
    hmac::verify(&key, signed.as_bytes(), &signature).expect("a valid signature");
    let body = serde_json::from_str(&body).unwrap();
    application.calls.lock().push((id, body));
    let answer = application.answers.lock().pop_front();
    match answer.expect("an expected call") {
        Answer::Status(status) => StatusCode::from_u16(status).unwrap().into_response(),
        Answer::Elsewhere => {
            let to = [(header::LOCATION, "/elsewhere")];
            (StatusCode::TEMPORARY_REDIRECT, to).into_response()
        }
        Answer::Never => pending().await,
    }
}

async fn start(wait: Duration) -> (Arc<Application>, WebhookLedger) {
    // Another test may have installed it.
    folkmoot_outgoing::install_crypto_provider();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let application = Arc::new(Application {
        url: format!("http://{}/ledger", listener.local_addr().unwrap()),
        ..Application::default()
    });
    let routes = Router::new()
        .route("/ledger", post(called))
        .with_state(Arc::clone(&application));
    tokio::spawn(async move { axum::serve(listener, routes).await });
    let ledger = WebhookLedger::new(&application.url, &secret(), wait).unwrap();
    (application, ledger)
}

fn payment(step: PaymentStep) -> Payment {
    Payment {
        step: step as i32,
        id: Bytes::from_static(&[1; 16]),
        packet: Bytes::from_static(&[2; 16]),
        cents: 500,
        user: Bytes::from_static(&[3; 16]),
        issuer: "app".into(),
        subject: "ann".into(),
    }
}

#[tokio::test]
async fn the_answer_decides_about_a_payment() {
    let (application, ledger) = start(ANSWER_WAIT).await;
    for (answer, code) in [
        (Answer::Status(200), None),
        (Answer::Status(204), None),
        (Answer::Status(402), Some(Code::TooLarge)),
        (Answer::Status(400), Some(Code::Unavailable)),
        (Answer::Status(503), Some(Code::Unavailable)),
        (Answer::Elsewhere, Some(Code::Unavailable)),
    ] {
        application.answers.lock().push_back(answer);
        let paid = ledger.pay(&payment(PaymentStep::Pay)).await;
        assert_eq!(paid.err().map(|fault| fault.code), code);
    }
    let calls = application.calls.lock();
    assert_eq!(calls.len(), 6, "one call for each payment");
    let (id, call) = &calls[0];
    assert!(calls.iter().all(|(other, _)| other == id));
    assert_eq!(call["type"], "folkmoot.payment.pay");
    assert_eq!(call["data"]["cents"], 500);
    assert_eq!(call["data"]["subject"], "ann");
}

#[tokio::test]
async fn a_ledger_that_does_not_answer_is_called_again_with_the_same_id() {
    let (application, ledger) = start(Duration::from_millis(200)).await;
    let answers = [Answer::Never, Answer::Status(200), Answer::Status(200)];
    application.answers.lock().extend(answers);
    let hold = payment(PaymentStep::Hold);
    let fault = ledger.pay(&hold).await.unwrap_err();
    assert_eq!(fault.code, Code::Unavailable);
    ledger.pay(&hold).await.unwrap();
    ledger.pay(&payment(PaymentStep::Confirm)).await.unwrap();
    let calls = application.calls.lock();
    assert_eq!(calls[0].0, calls[1].0);
    assert_ne!(calls[1].0, calls[2].0, "another step is another call");
}

#[tokio::test]
async fn invalid_settings_are_refused() {
    let (application, _) = start(ANSWER_WAIT).await;
    let new = |url: &str, secret: &str| WebhookLedger::new(url, secret, ANSWER_WAIT);
    let wrong = new(&application.url.replace("http", "ftp"), &secret());
    assert_matches!(wrong, Err(SettingsError::Url));
    for wrong in ["", "secret", "whsec_", "whsec_c2hvcnQ="] {
        let wrong = new(&application.url, wrong);
        assert_matches!(wrong, Err(SettingsError::Secret(_)));
    }
}
