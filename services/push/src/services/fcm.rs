//! Notifications for Android devices, through Firebase Cloud Messaging (HTTP v1).

use std::time::Duration;

use folkmoot_outgoing::reqwest::header::{AUTHORIZATION, CONTENT_TYPE};
use folkmoot_outgoing::reqwest::{Method, StatusCode, Url};
use folkmoot_outgoing::{Caller, Reach};
use ring::rand::SystemRandom;
use ring::signature::{RSA_PKCS1_SHA256, RsaKeyPair};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use tokio::sync::Mutex;

use super::{DEADLINE, JsonReply, Sent, SettingsError, apns, triage, unanswered};
use crate::sealed::Payload;
use crate::token::{key_of, signed};

const NAME: &str = "FCM";
const SCOPE: &str = "https://www.googleapis.com/auth/firebase.messaging";
/// `urn:ietf:params:oauth:grant-type:jwt-bearer`, as a form contains it.
const GRANT: &str = "urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer";
/// How long the signed request for a token is valid, in seconds.
const REQUEST_LIFE: u64 = 3_600;
/// An access token is renewed this long before it expires, in seconds.
const MARGIN: u64 = 300;
/// The retry delay after a 429 response, unless FCM names one.
const TOO_MANY: Duration = Duration::from_mins(1);

/// The needed fields of a service account's key file.
#[derive(Deserialize)]
struct Account {
    project_id: String,
    private_key: String,
    client_email: String,
    token_uri: String,
}

/// The settings for FCM.
#[derive(Clone)]
pub struct FcmOptions {
    pub url: String,
    /// The content of the file of the service account (JSON).
    pub account: String,
}

#[derive(Deserialize)]
struct Token {
    access_token: String,
    expires_in: u64,
}

pub(super) struct Fcm {
    url: Url,
    /// The OAuth endpoint that issues the service account's access tokens.
    sign_in: Url,
    account: Account,
    key: RsaKeyPair,
    caller: Caller,
    /// The current token, and when to replace it, in seconds since 1970. The lock lets one task at a
    /// time ask for a new one.
    token: Mutex<Option<(u64, String)>>,
}

impl Fcm {
    pub fn new(options: &FcmOptions) -> Result<Self, SettingsError> {
        let invalid = || SettingsError::FcmAccount;
        let account: Account = serde_json::from_str(&options.account).map_err(|_| invalid())?;
        let key = key_of(&account.private_key).ok_or_else(invalid)?;
        let mut url: Url = options.url.parse().map_err(|_| SettingsError::FcmUrl)?;
        url.set_path(&format!(
            "/v1/projects/{}/messages:send",
            account.project_id
        ));
        Ok(Self {
            url,
            sign_in: account.token_uri.parse().map_err(|_| invalid())?,
            key: RsaKeyPair::from_pkcs8(&key).map_err(|_| invalid())?,
            account,
            caller: Caller::new(Reach::Anywhere, DEADLINE)?,
            token: Mutex::default(),
        })
    }

    /// Returns a valid access token for the service account, or the outcome of the failed attempt
    /// to get one.
    async fn token(&self, now: u64) -> Result<String, Sent> {
        let mut token = self.token.lock().await;
        if let Some((until, token)) = &*token
            && *until > now
        {
            return Ok(token.clone());
        }
        let claims = json!({
            "iss": self.account.client_email, "scope": SCOPE, "aud": self.account.token_uri,
            "iat": now, "exp": now + REQUEST_LIFE,
        });
        let assertion = signed(&json!({ "alg": "RS256", "typ": "JWT" }), &claims, |text| {
            let mut signature = vec![0; self.key.public().modulus_len()];
            let random = SystemRandom::new();
            self.key
                .sign(&RSA_PKCS1_SHA256, &random, text, &mut signature)?;
            Ok(signature)
        });
        let assertion = assertion.map_err(|_| Sent::Later(None))?;
        let request = self
            .caller
            .request(Method::POST, self.sign_in.clone())
            .header(CONTENT_TYPE, "application/x-www-form-urlencoded")
            .body(format!("grant_type={GRANT}&assertion={assertion}"));
        let answer = match self.caller.send(request).await {
            Ok(answer) => Some(JsonReply::read(answer).await),
            Err(_) => None,
        };
        let granted = answer.as_ref().filter(|answer| answer.status.is_success());
        let Some(new) = granted.and_then(|answer| Token::deserialize(&answer.body).ok()) else {
            let status = answer.as_ref().map(|answer| answer.status);
            tracing::warn!(
                ?status,
                "the service account in `fcm_account` gets no token: trying again later"
            );
            return Err(Sent::Later(answer.and_then(|answer| answer.wait)));
        };
        let until = now + new.expires_in.saturating_sub(MARGIN);
        *token = Some((until, new.access_token.clone()));
        Ok(new.access_token)
    }

    pub async fn send(&self, device: &str, payload: &Payload, now_ms: u64) -> Sent {
        let token = match self.token(now_ms / 1_000).await {
            Ok(token) => token,
            Err(sent) => return sent,
        };
        let message = json!({ "message": message(device, payload, now_ms / 1_000) });
        let request = self
            .caller
            .request(Method::POST, self.url.clone())
            .header(AUTHORIZATION, format!("Bearer {token}"))
            .header(CONTENT_TYPE, "application/json")
            .body(message.to_string());
        let answer = match self.caller.send(request).await {
            Ok(answer) => JsonReply::read(answer).await,
            Err(error) => return unanswered(NAME, &error),
        };
        if refuses_sign_in(&answer) {
            *self.token.lock().await = None;
        }
        outcome(&answer)
    }
}

/// Builds the FCM message for a payload. It never has a `collapse_key`, because FCM delays such
/// messages, and keeps only four keys per device. All values of `data` must be strings.
fn message(device: &str, payload: &Payload, now: u64) -> Value {
    let ttl = format!("{}s", payload.keep_seconds());
    let (data, priority) = match payload {
        Payload::Plain(notification) => {
            let group = notification.group.map(|group| group.to_string());
            return json!({
                "token": device,
                "notification": { "title": notification.title, "body": notification.body },
                "data": {
                    "group": group.unwrap_or_default(),
                    "messages": notification.messages.to_string(),
                    "conversations": notification.conversations.to_string(),
                },
                "android": { "priority": "HIGH", "ttl": ttl, "notification": { "tag": notification.tag() } },
            });
        }
        Payload::Sealed {
            sealed,
            tag,
            placeholder,
            ..
        } => {
            let data = json!({ "sealed": sealed, "tag": tag, "placeholder": placeholder });
            (data, "HIGH")
        }
        // Android withdraws the high priority from an app that shows no notification for such a
        // message.
        Payload::Clear { sealed, .. } | Payload::Recall { sealed, .. } => {
            (json!({ "sealed": sealed }), "NORMAL")
        }
    };
    let headers = apns::headers(payload, now).into_iter();
    let headers: Map<String, Value> = headers
        .map(|(name, value)| (name.to_owned(), value.into()))
        .collect();
    json!({
        "token": device,
        "data": data,
        "android": { "priority": priority, "ttl": ttl },
        // The token can belong to an iPhone, which shows nothing for `data` alone.
        "apns": { "headers": headers, "payload": { "aps": apns::aps(payload) } },
    })
}

fn details(answer: &JsonReply) -> impl Iterator<Item = &Value> {
    let details = answer.body["error"]["details"].as_array();
    details.into_iter().flatten()
}

/// FCM's own error code. A response without one comes from something in front of FCM, such as a
/// proxy.
fn error_code(answer: &JsonReply) -> Option<&str> {
    details(answer).find_map(|detail| detail["errorCode"].as_str())
}

/// Whether the token of the service account is the reason for the refusal.
fn refuses_sign_in(answer: &JsonReply) -> bool {
    let is_third_party = matches!(
        error_code(answer),
        Some("THIRD_PARTY_AUTH_ERROR" | "APNS_AUTH_ERROR")
    );
    answer.status == StatusCode::UNAUTHORIZED && !is_third_party
}

/// Whether a 400 response blames the device's token, rather than another part of the message.
fn blames_device(answer: &JsonReply) -> bool {
    let violations = details(answer).filter_map(|detail| detail["fieldViolations"].as_array());
    let fields: Vec<&Value> = violations
        .flatten()
        .map(|violation| &violation["field"])
        .collect();
    if !fields.is_empty() {
        return fields.iter().any(|field| **field == "message.token");
    }
    let text = answer.body["error"]["message"].as_str().unwrap_or_default();
    // Apart from the token, only the size of a message can be wrong without a named field.
    let is_invalid = error_code(answer) == Some("INVALID_ARGUMENT") && !text.contains("too big");
    is_invalid || text.contains("registration token")
}

pub(super) fn outcome(answer: &JsonReply) -> Sent {
    match (answer.status, error_code(answer)) {
        (_, Some("UNREGISTERED")) => Sent::Ended,
        (StatusCode::BAD_REQUEST, _) if blames_device(answer) => Sent::Ended,
        _ if refuses_sign_in(answer) => {
            tracing::warn!(
                "FCM refused the token of `fcm_account`: trying again later with a new one"
            );
            Sent::Later(answer.wait)
        }
        (StatusCode::UNAUTHORIZED, reason) => {
            tracing::error!(
                reason,
                "FCM cannot reach a device: give the Firebase project a valid key for APNs or Web Push"
            );
            super::refused(StatusCode::UNAUTHORIZED, reason)
        }
        (status @ StatusCode::TOO_MANY_REQUESTS, reason) => {
            triage(NAME, status, answer.wait.or(Some(TOO_MANY)), reason)
        }
        (status, reason) => triage(NAME, status, answer.wait, reason),
    }
}
