//! Notifications for Apple devices.

use std::time::Duration;

use folkmoot_outgoing::reqwest::header::AUTHORIZATION;
use folkmoot_outgoing::reqwest::redirect::Policy;
use folkmoot_outgoing::reqwest::{Client, Error, StatusCode, Url};
use folkmoot_wire::proto::PushTarget;
use parking_lot::Mutex;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use serde_json::{Value, json};

use super::{DEADLINE, JsonReply, Sent, SettingsError, triage};
use crate::sealed::Payload;
use crate::token::{key_of, signed};

const NAME: &str = "APNs";
/// Apple's services for released apps, and for apps in development.
const PRODUCTION: &str = "https://api.push.apple.com/";
const SANDBOX: &str = "https://api.sandbox.push.apple.com/";
/// Interval at which the provider token is renewed, in seconds. APNs refuses tokens that are older
/// than an hour, and also a renewal within 20 minutes.
const TOKEN_STEP: u64 = 30 * 60;
/// The interval and the timeout of HTTP/2 keep-alive pings. APNs wants one connection that stays
/// open.
const PING: (Duration, Duration) = (Duration::from_secs(15), Duration::from_secs(5));

/// The settings for Apple devices.
#[derive(Clone)]
pub struct ApnsOptions {
    pub url: String,
    /// The URL for apps in development. If `None`, it is Apple's sandbox if `url` is Apple's, and
    /// otherwise `url`.
    pub sandbox_url: Option<String>,
    /// The content of the key file (`.p8`). `key_id` is the id of this key.
    pub key: String,
    pub key_id: String,
    /// The id of the developer's team.
    pub team: String,
    /// The bundle ids of the apps, separated by commas. The first is for devices that name none.
    pub apps: String,
}

/// One of the two tokens of a device.
#[derive(Clone, Copy)]
pub(super) enum Token<'a> {
    Alert(&'a str),
    /// The PushKit token. It is used only for calls, because iOS terminates an app that shows no
    /// call after such a push.
    Voip(&'a str),
}

impl Token<'_> {
    /// Adjusts the outcome of a response for this kind of token. A VoIP push is never retried, and
    /// after an error it has not arrived, so `Later` becomes `Refused`.
    fn answered(self, outcome: Sent) -> Sent {
        match (self, outcome) {
            (Self::Voip(_), Sent::Later(_)) => {
                Sent::Refused("APNs asked for a later attempt of a VoIP push".to_owned())
            }
            (_, outcome) => outcome,
        }
    }
}

/// Whether `text` is a valid device token. Only hex digits are allowed, because it becomes part of
/// the URL.
pub(super) fn is_token(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|one| one.is_ascii_hexdigit())
}

pub(super) struct Apns {
    url: Url,
    sandbox_url: Url,
    key_id: String,
    team: String,
    apps: Vec<String>,
    key: EcdsaKeyPair,
    http: Client,
    /// The cached provider token, with its time of issue in seconds since 1970.
    token: Mutex<Option<(u64, String)>>,
}

impl Apns {
    pub fn new(options: ApnsOptions) -> Result<Self, SettingsError> {
        let key = key_of(&options.key).ok_or(SettingsError::ApnsKey)?;
        let random = SystemRandom::new();
        let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &key, &random);
        let (url, sandbox_url) = urls(&options.url, options.sandbox_url.as_deref())?;
        let apps = options.apps.split(',').map(|app| app.trim().to_owned());
        let apps: Vec<String> = apps.collect();
        let is_id =
            |app: &String| !app.is_empty() && app.bytes().all(|byte| byte.is_ascii_graphic());
        if !apps.iter().all(is_id) {
            return Err(SettingsError::ApnsApp);
        }
        Ok(Self {
            url,
            sandbox_url,
            key_id: options.key_id,
            team: options.team,
            apps,
            key: key.map_err(|_| SettingsError::ApnsKey)?,
            http: Client::builder()
                .timeout(DEADLINE)
                .user_agent(folkmoot_outgoing::USER_AGENT)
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

    /// The bundle id of the device's app; `None`: the operator has not listed it.
    pub fn topic(&self, target: &PushTarget) -> Option<&str> {
        let mut apps = self.apps.iter().map(String::as_str);
        apps.find(|app| target.app.is_empty() || *app == target.app)
    }

    pub async fn send(
        &self,
        device: Token<'_>,
        target: &PushTarget,
        payload: &Payload,
        now_ms: u64,
    ) -> Sent {
        let Some(topic) = self.topic(target) else {
            tracing::warn!(
                app = target.app,
                "a device gets no notification: add its app to `apns_app` on all nodes"
            );
            return Sent::Refused("`apns_app` does not list the app of the device".to_owned());
        };
        let (named, other) = match target.sandbox {
            true => (&self.sandbox_url, &self.url),
            false => (&self.url, &self.sandbox_url),
        };
        let post = |url| self.post(url, (device, topic), payload, now_ms / 1_000);
        let Some(answer) = post(named).await else {
            return Sent::Later(None);
        };
        if answer.body["reason"] != "BadDeviceToken" || named == other {
            return device.answered(outcome(&answer));
        }
        // Try the other environment: production and sandbox each reject the other's tokens with
        // this error, and older apps cannot say which they use.
        match post(other).await {
            Some(answer) if answer.status.is_success() => Sent::Done,
            Some(answer) => match outcome(&answer) {
                later @ Sent::Later(_) => device.answered(later),
                Sent::Done | Sent::Refused(_) | Sent::Ended => Sent::Ended,
            },
            None => Sent::Later(None),
        }
    }

    /// Posts one notification to APNs. `None` if there is no response.
    async fn post(
        &self,
        service: &Url,
        (device, app): (Token<'_>, &str),
        payload: &Payload,
        now: u64,
    ) -> Option<JsonReply> {
        let (device, topic, aps, headers) = match device {
            Token::Alert(token) => (token, app.to_owned(), aps(payload), headers(payload, now)),
            Token::Voip(token) => (
                token,
                format!("{app}.voip"),
                json!({}),
                voip_headers(payload, now),
            ),
        };
        let mut url = service.clone();
        url.set_path(&format!("/3/device/{device}"));
        let mut body = match payload {
            Payload::Plain(notification) => notification.to_json(),
            Payload::Sealed { sealed, .. } => json!({ "sealed": sealed }),
            // iOS only sets the badge, and starts neither the app nor its extension.
            Payload::Clear { .. } | Payload::Recall { .. } => json!({}),
        };
        body["aps"] = aps;
        let mut request = self
            .http
            .post(url)
            .header(AUTHORIZATION, self.authorization(now)?)
            .header("apns-topic", topic)
            .body(body.to_string());
        for (name, value) in headers {
            request = request.header(name, value);
        }
        match request.send().await {
            Ok(answer) => Some(JsonReply::read(answer.into()).await),
            Err(error) => {
                let error = Error::without_url(error);
                tracing::info!(%error, "APNs did not answer: trying again later");
                None
            }
        }
    }
}

/// Returns the URLs for released apps and for apps in development. An operator who has replaced the
/// first does not expect any calls to Apple, so it is then the default for both.
pub(super) fn urls(url: &str, sandbox_url: Option<&str>) -> Result<(Url, Url), SettingsError> {
    let parse = |url: &str| url.parse::<Url>().map_err(|_| SettingsError::ApnsUrl);
    let url = parse(url)?;
    let sandbox_url = match sandbox_url {
        Some(sandbox_url) => parse(sandbox_url)?,
        None if url.as_str() == PRODUCTION => parse(SANDBOX)?,
        None => url.clone(),
    };
    Ok((url, sandbox_url))
}

/// The part of a notification that iOS reads itself.
pub(super) fn aps(payload: &Payload) -> Value {
    match payload {
        Payload::Plain(notification) if notification.is_recall => json!({
            "alert": { "body": notification.title },
            "interruption-level": "passive",
        }),
        Payload::Recall {
            notice, tag, badge, ..
        } => json!({
            "alert": { "body": notice },
            "interruption-level": "passive",
            "thread-id": tag,
            "badge": badge,
        }),
        Payload::Plain(notification) => json!({
            "alert": { "title": notification.title, "body": notification.body },
            "sound": "default",
        }),
        Payload::Sealed {
            tag,
            placeholder,
            badge,
            ..
        } => {
            // iOS starts the extension that decrypts the text only for a visible notification.
            let mut aps = json!({
                "alert": { "body": placeholder },
                "sound": "default",
                "mutable-content": 1,
                "thread-id": tag,
            });
            if let Some(badge) = badge {
                aps["badge"] = (*badge).into();
            }
            aps
        }
        Payload::Clear { badge, .. } => json!({ "badge": badge }),
    }
}

/// The headers that say how to deliver a notification. `now`: in seconds since 1970.
pub(super) fn headers(payload: &Payload, now: u64) -> Vec<(&'static str, String)> {
    let (priority, tag) = match payload {
        Payload::Plain(notification) => (10, Some(notification.tag())),
        Payload::Sealed { tag, .. } | Payload::Recall { tag, .. } => (10, Some(tag.as_str())),
        Payload::Clear { .. } => (5, None),
    };
    // APNs keeps only one notification for an offline phone, so a badge update must not replace a
    // message that is still unread. 0 means "deliver now or never".
    let expiration = match payload {
        Payload::Clear { badge: 1.., .. } => 0,
        _ => now + u64::from(payload.keep_seconds()),
    };
    let mut headers = vec![
        // Use `alert` even for a badge update, because a push of the type `background` must not
        // have a badge.
        ("apns-push-type", "alert".to_owned()),
        ("apns-priority", priority.to_string()),
        ("apns-expiration", expiration.to_string()),
    ];
    headers.extend(tag.map(|tag| ("apns-collapse-id", tag.to_owned())));
    headers
}

fn voip_headers(ring: &Payload, now: u64) -> Vec<(&'static str, String)> {
    let expiration = now + u64::from(ring.keep_seconds());
    vec![
        ("apns-push-type", "voip".to_owned()),
        ("apns-priority", "10".to_owned()),
        ("apns-expiration", expiration.to_string()),
    ]
}

pub(super) fn outcome(answer: &JsonReply) -> Sent {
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
        (status, reason) => triage(NAME, status, answer.wait, reason),
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn a_voip_push_that_apple_puts_off_is_refused() {
        let (voip, alert) = (Token::Voip("ac1"), Token::Alert("a1"));
        assert_matches!(voip.answered(Sent::Later(None)), Sent::Refused(_));
        assert_matches!(voip.answered(Sent::Ended), Sent::Ended);
        assert_matches!(alert.answered(Sent::Later(None)), Sent::Later(_));
    }
}
