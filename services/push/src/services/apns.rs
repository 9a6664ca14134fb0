//! Notifications for Apple devices.

use std::time::Duration;

use folkmoot_outgoing::reqwest::header::AUTHORIZATION;
use folkmoot_outgoing::reqwest::redirect::Policy;
use folkmoot_outgoing::reqwest::{Client, Error, StatusCode, Url};
use parking_lot::Mutex;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use serde_json::json;

use super::{DEADLINE, Explained, KEEP, Sent, SettingsError, TOPIC, judged};
use crate::notification::Notification;
use crate::token::{key_of, signed};

const NAME: &str = "APNs";
/// A token has the time of the last half hour: APNs refuses tokens that are older than an hour, and
/// a new one within 20 minutes.
const TOKEN_STEP: u64 = 30 * 60;
/// APNs wants one connection that stays open. After this time of silence it gets a ping, and it
/// ends if the answer takes longer than the second time.
const PING: (Duration, Duration) = (Duration::from_secs(15), Duration::from_secs(5));

/// The settings for Apple devices.
#[derive(Clone)]
pub struct ApnsOptions {
    pub url: String,
    /// The content of the key file (`.p8`), and the id of the key.
    pub key: String,
    pub key_id: String,
    /// The id of the developer's team.
    pub team: String,
    /// The id of the app (bundle id).
    pub app: String,
}

pub(super) struct Apns {
    url: Url,
    key_id: String,
    team: String,
    app: String,
    key: EcdsaKeyPair,
    http: Client,
    /// The current token, and its time.
    token: Mutex<Option<(u64, String)>>,
}

impl Apns {
    pub fn new(options: ApnsOptions) -> Result<Self, SettingsError> {
        let key = key_of(&options.key).ok_or(SettingsError::ApnsKey)?;
        let random = SystemRandom::new();
        let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &key, &random);
        Ok(Self {
            url: options.url.parse().map_err(|_| SettingsError::ApnsUrl)?,
            key_id: options.key_id,
            team: options.team,
            app: options.app,
            key: key.map_err(|_| SettingsError::ApnsKey)?,
            http: Client::builder()
                .timeout(DEADLINE)
                .pool_idle_timeout(None)
                .redirect(Policy::none())
                .http2_keep_alive_interval(PING.0)
                .http2_keep_alive_timeout(PING.1)
                .http2_keep_alive_while_idle(true)
                .build()?,
            token: Mutex::default(),
        })
    }

    fn authorization(&self, now: u64) -> Option<String> {
        let issued = now - now % TOKEN_STEP;
        let mut token = self.token.lock();
        if let Some((at, token)) = &*token
            && *at == issued
        {
            return Some(token.clone());
        }
        let header = json!({ "alg": "ES256", "kid": self.key_id });
        let claims = json!({ "iss": self.team, "iat": issued });
        let signed = signed(&header, &claims, |text| {
            let signature = self.key.sign(&SystemRandom::new(), text)?;
            Ok(signature.as_ref().to_vec())
        });
        let new = format!("bearer {}", signed.ok()?);
        *token = Some((issued, new.clone()));
        Some(new)
    }

    pub async fn send(&self, device: &str, notification: &Notification, now_ms: u64) -> Sent {
        let now = now_ms / 1_000;
        let Some(authorization) = self.authorization(now) else {
            return Sent::Later(None);
        };
        let mut url = self.url.clone();
        url.set_path(&format!("/3/device/{device}"));
        let mut body = notification.to_json();
        body["aps"] = json!({
            "alert": { "title": notification.title, "body": notification.body },
            "sound": "default",
        });
        let request = self
            .http
            .post(url)
            .header(AUTHORIZATION, authorization)
            .header("apns-topic", &self.app)
            .header("apns-push-type", "alert")
            .header("apns-priority", 10)
            .header("apns-expiration", now + u64::from(KEEP))
            .header("apns-collapse-id", TOPIC)
            .body(body.to_string());
        let answer = match request.send().await {
            Ok(answer) => answer,
            Err(error) => {
                let error = Error::without_url(error);
                tracing::info!(%error, "APNs did not answer: trying again later");
                return Sent::Later(None);
            }
        };
        outcome(&Explained::read(answer.into()).await)
    }
}

pub(super) fn outcome(answer: &Explained) -> Sent {
    match (answer.status, answer.body["reason"].as_str()) {
        (StatusCode::GONE, _)
        | (StatusCode::BAD_REQUEST, Some("BadDeviceToken" | "DeviceTokenNotForTopic")) => {
            Sent::Ended
        }
        // The next attempt has a new connection, or a new token.
        (_, Some("IdleTimeout" | "ExpiredProviderToken")) => {
            let reason = answer.body["reason"].as_str();
            tracing::info!(reason, "APNs refused a notification: trying again later");
            Sent::Later(answer.wait)
        }
        (status, reason) => judged(NAME, status, answer.wait, reason),
    }
}
