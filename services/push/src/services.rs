//! Sends notifications to push services, and reads their answers.

mod apns;
mod fcm;
mod lanes;
mod makers;
mod other;

use std::sync::Arc;
use std::time::Duration;

use folkmoot_outgoing::reqwest::header::{AUTHORIZATION, CONTENT_ENCODING};
use folkmoot_outgoing::reqwest::{self, Method, StatusCode};
use folkmoot_outgoing::{Answer, CallError, Caller, Networks, Reach};
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{PushDevice, PushOffer, PushTarget, WebPush};
use folkmoot_wire::{Code, Fault, limits};
use parking_lot::Mutex;
use serde_json::Value;

use apns::{Apns, Token};
use fcm::Fcm;
use lanes::Lanes;
use makers::Maker;
use other::Other;

use crate::bounds::Bounds;
use crate::sealed::Payload;
use crate::web_push::{ClusterKey, PUBLIC_KEY, SECRET, seal_for};

pub use apns::ApnsOptions;
pub use fcm::FcmOptions;
pub use makers::MAKERS;
pub use other::OtherOptions;

/// Timeout for a call to a push service.
const DEADLINE: Duration = Duration::from_secs(10);

/// Why the settings of the push notifications are invalid.
#[derive(Debug, thiserror::Error)]
pub enum SettingsError {
    #[error("`apns_url` and `apns_sandbox_url` must begin with https://")]
    ApnsUrl,
    #[error("`apns_app` must be bundle ids, separated by commas")]
    ApnsApp,
    #[error("`apns_key` must be the content of the key file (.p8) from Apple")]
    ApnsKey,
    #[error("`fcm_url` must begin with https://")]
    FcmUrl,
    #[error("`fcm_account` must be the content of a service account's key file (JSON)")]
    FcmAccount,
    #[error("`push_makers` is invalid: {0}")]
    Makers(String),
    #[error("`push_url` must begin with https:// or http://")]
    OtherUrl,
    #[error("`push_secret` must be `whsec_` and the base64 form of 24 to 64 bytes")]
    OtherSecret,
    #[error("cannot create an HTTP client: {0}")]
    Http(#[from] reqwest::Error),
}

/// The settings of the push notifications.
#[derive(Clone, Default)]
pub struct PushOptions {
    /// A `mailto:` or `https:` URL at which the operators of push services can contact this
    /// cluster's operator.
    pub contact: String,
    /// Private networks in which the push services of browsers are allowed to be.
    pub networks: Networks,
    /// The settings for Apple devices.
    pub apns: Option<ApnsOptions>,
    /// The settings for Android devices.
    pub fcm: Option<FcmOptions>,
    /// The keys for the push channels of phone makers, as JSON.
    pub makers: Option<String>,
    /// The settings for the application's own push service, which serves all other devices.
    pub other: Option<OtherOptions>,
    /// The node's maximum number of sessions, or 0. Above 100,000, the limits for queued
    /// notifications grow with it.
    pub sessions: usize,
}

/// The outcome of one attempt to notify a device.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Sent {
    /// The service has taken the notification, or there was nothing to send.
    Done,
    /// The device gets no notification for this reason, and no further attempt would help.
    Refused(String),
    /// The service no longer knows the device.
    Ended,
    /// A temporary failure. Retry, but not before this delay if there is one.
    Later(Option<Duration>),
}

impl Sent {
    /// Why the device has not got the notification, for operators.
    pub fn error(&self) -> Option<&str> {
        match self {
            Self::Done => None,
            Self::Refused(why) => Some(why),
            Self::Ended => Some("the push service no longer knows the device"),
            Self::Later(_) => Some("the push service did not answer, or asked for a later attempt"),
        }
    }
}

/// The name of a device's push service. Devices of phone makers count as `other`, because this does
/// not know the node's settings.
#[must_use]
pub fn service_of(target: &PushTarget) -> &'static str {
    match target.service {
        Some(Service::Web(_)) => "web",
        Some(Service::Apns(_)) => "apns",
        Some(Service::Fcm(_)) => "fcm",
        Some(Service::Other(_)) | None => "other",
    }
}

/// The push services that this node can use.
pub(crate) struct Services {
    contact: String,
    /// The HTTP client for the push services of browsers. It restricts addresses, because clients
    /// supply them.
    web: Caller,
    apns: Option<Apns>,
    fcm: Option<Fcm>,
    makers: Vec<Maker>,
    other: Option<Other>,
    lanes: Lanes,
    /// The configuration keys whose URLs must not be called, because the person who set them has
    /// left.
    pub paused: Mutex<Vec<&'static str>>,
}

impl Services {
    pub fn new(options: PushOptions) -> Result<Self, SettingsError> {
        let makers = options.makers.as_deref().map(Maker::all).transpose()?;
        Ok(Self {
            contact: options.contact,
            web: Caller::new(Reach::Public(options.networks), DEADLINE)?,
            apns: options.apns.map(Apns::new).transpose()?,
            fcm: options.fcm.as_ref().map(Fcm::new).transpose()?,
            other: options.other.as_ref().map(Other::new).transpose()?,
            makers: makers.unwrap_or_default(),
            lanes: Lanes::new(Bounds::for_sessions(options.sessions).calls),
            paused: Mutex::default(),
        })
    }

    /// Tells clients which push services this node supports. The caller adds the key for Web Push.
    pub fn offer(&self) -> PushOffer {
        PushOffer {
            apns: self.apns.is_some(),
            fcm: self.fcm.is_some(),
            other: self.other.is_some() || !self.makers.is_empty(),
            accepts_keys: true,
            ..PushOffer::default()
        }
    }

    /// The names of the services that are set up.
    pub fn names(&self) -> Vec<&'static str> {
        let mut names = vec!["web"];
        names.extend(self.apns.is_some().then_some("apns"));
        names.extend(self.fcm.is_some().then_some("fcm"));
        names.extend(self.other.is_some().then_some("other"));
        names.extend(self.makers.iter().map(Maker::name));
        names
    }

    pub fn name_of(&self, target: &PushTarget) -> &'static str {
        self.maker(target).map_or(service_of(target), Maker::name)
    }

    /// Whether the push service of a device can deliver silent pushes, which show nothing.
    pub fn pushes_silently(&self, device: &PushDevice) -> bool {
        let target = device.target.as_ref();
        target.is_some_and(|target| self.maker(target).is_none())
    }

    /// Number of calls to push services that are in flight.
    pub fn under_way(&self) -> usize {
        self.lanes.under_way()
    }

    fn maker(&self, target: &PushTarget) -> Option<&Maker> {
        let Some(Service::Other(device)) = &target.service else {
            return None;
        };
        self.makers.iter().find(|one| one.name() == device.service)
    }

    fn is_paused(&self, service: &str) -> bool {
        let keys: &[&str] = match service {
            "apns" => &["apns_url", "apns_sandbox_url"],
            "fcm" => &["fcm_url"],
            "other" => &["push_url"],
            _ => &[],
        };
        self.paused.lock().iter().any(|key| keys.contains(key))
    }

    /// The name of the lane that limits concurrent calls for this target. Each browser vendor runs
    /// its own push service, so Web Push has a lane for each origin.
    fn lane_of(&self, target: &PushTarget) -> String {
        if let Some(Service::Web(web)) = &target.service
            && let Ok(url) = self.web.check(&web.endpoint)
        {
            return url.origin().ascii_serialization();
        }
        self.name_of(target).to_owned()
    }

    /// Validates a target that a device wants to register, and checks that this node supports its
    /// push service.
    pub fn check(&self, target: &PushTarget) -> Result<(), Fault> {
        let invalid = |why: String| Err(Fault::new(Code::Invalid, format!("target: {why}")));
        if ![0, limits::PUSH_KEY_BYTES].contains(&target.key.len()) {
            let (size, needed) = (target.key.len(), limits::PUSH_KEY_BYTES);
            return invalid(format!("the key has {size} bytes, and needs {needed}"));
        }
        let is_apple = matches!(target.service, Some(Service::Apns(_)));
        if !(target.call.is_empty() || (is_apple && apns::is_token(&target.call))) {
            return invalid("a token for calls needs APNs, and only hexadecimal digits".into());
        }
        let lacks_app = |apns: &Apns| apns.topic(target).is_none();
        match &target.service {
            Some(Service::Web(_)) if !target.key.is_empty() => {
                invalid("a browser needs no key: Web Push is sealed already".into())
            }
            Some(Service::Apns(_)) if self.apns.as_ref().is_some_and(lacks_app) => {
                invalid("`apns_app` of this cluster does not list this app".into())
            }
            Some(Service::Web(web)) => {
                if web.key.len() != PUBLIC_KEY || web.secret.len() != SECRET {
                    return invalid("the keys have the wrong length".into());
                }
                match self.web.check(&web.endpoint) {
                    Ok(_) => Ok(()),
                    Err(error) => invalid(refusal(&error)),
                }
            }
            Some(Service::Apns(token)) if self.apns.is_some() => match apns::is_token(token) {
                true => Ok(()),
                false => invalid("a token of APNs has only hexadecimal digits".into()),
            },
            Some(Service::Fcm(_)) if self.fcm.is_some() => Ok(()),
            Some(Service::Other(device)) if self.maker(target).is_some() => {
                match makers::is_token(&device.token) {
                    true => Ok(()),
                    false => invalid("a token of a maker is visible ASCII without , and ;".into()),
                }
            }
            Some(Service::Other(_)) if self.other.is_some() => Ok(()),
            Some(_) => invalid("this cluster is not set up for this push service".into()),
            None => invalid("missing".into()),
        }
    }

    /// Sends a notification. `key` is the cluster's key for Web Push, and `id` identifies the
    /// notification.
    pub async fn send(
        &self,
        target: &PushTarget,
        payload: &Payload,
        key: Option<Arc<ClusterKey>>,
        (id, now_ms): (&str, u64),
    ) -> Sent {
        if self.is_paused(self.name_of(target)) {
            return Sent::Later(None);
        }
        let Some(_place) = self.lanes.enter(&self.lane_of(target)).await else {
            return Sent::Later(None);
        };
        if let (Some(maker), Some(Service::Other(device))) = (self.maker(target), &target.service) {
            return maker.send(&device.token, payload, id, now_ms).await;
        }
        // If this node lacks the service, the device is kept: all nodes should have the same
        // settings, and another one may send the next notification.
        match (&target.service, key, &self.apns, &self.fcm, &self.other) {
            (Some(Service::Web(web)), Some(key), ..) => {
                self.send_web(web, payload, &key, now_ms).await
            }
            (Some(Service::Apns(device)), _, Some(apns), ..) => {
                apns.send(Token::Alert(device), target, payload, now_ms)
                    .await
            }
            (Some(Service::Fcm(device)), _, _, Some(fcm), _) => {
                fcm.send(device, payload, now_ms).await
            }
            (Some(Service::Other(device)), .., Some(other)) => {
                other.send(device, target, payload, id).await
            }
            _ => not_set_up(),
        }
    }

    /// Sends the push for an incoming call to the target's VoIP token.
    pub async fn send_voip(&self, target: &PushTarget, ring: &Payload, now_ms: u64) -> Sent {
        let Some(apns) = &self.apns else {
            return not_set_up();
        };
        if self.is_paused("apns") {
            return Sent::Later(None);
        }
        apns.send(Token::Voip(&target.call), target, ring, now_ms)
            .await
    }

    async fn send_web(
        &self,
        web: &WebPush,
        payload: &Payload,
        key: &ClusterKey,
        now_ms: u64,
    ) -> Sent {
        // Browsers get no other payloads, because `check` refuses a browser's target with a key.
        let Payload::Plain(notification) = payload else {
            return Sent::Done;
        };
        let url = match self.web.check(&web.endpoint) {
            Ok(url) => url,
            Err(error) => return unanswered("Web Push", &error),
        };
        let service = url.origin().ascii_serialization();
        let authorization = key.authorization(&service, &self.contact, now_ms / 1_000);
        let text = notification.to_json().to_string();
        let (Ok(body), Ok(authorization)) = (seal_for(web, text.as_bytes()), authorization) else {
            tracing::debug!("the key of a browser is invalid: it gets no notifications");
            return Sent::Ended;
        };
        let request = self
            .web
            .request(Method::POST, url)
            .header(AUTHORIZATION, authorization)
            .header(CONTENT_ENCODING, "aes128gcm")
            .header("ttl", payload.keep_seconds())
            .header("topic", notification.tag())
            .header("urgency", "high")
            .body(body);
        classify(&service, self.web.send(request).await)
    }
}

fn not_set_up() -> Sent {
    Sent::Refused("the node is not set up for this push service".to_owned())
}

/// Why this node does not call the push service of a browser.
fn refusal(error: &CallError) -> String {
    match error {
        CallError::Refused(host) => {
            format!(
                "{host} is not a public address. If this is intended, add its network to `push_networks`"
            )
        }
        error => error.to_string(),
    }
}

/// Interprets the response of a push service for which 404 or 410 means that the device is gone.
fn classify(service: &str, answer: Result<Answer, CallError>) -> Sent {
    match answer {
        Ok(answer) if matches!(answer.status(), StatusCode::NOT_FOUND | StatusCode::GONE) => {
            Sent::Ended
        }
        Ok(answer) => triage(service, answer.status(), answer.retry_after(), None),
        Err(error) => unanswered(service, &error),
    }
}

fn unanswered(service: &str, error: &CallError) -> Sent {
    if let CallError::Http(error) = error {
        tracing::info!(
            service,
            error,
            "a push service did not answer: trying again later"
        );
        return Sent::Later(None);
    }
    // The device stays, because the operator may still allow its network.
    let why = refusal(error);
    tracing::warn!(service, why, "a device gets no notification");
    Sent::Refused(why)
}

/// A response of a push service with its parsed body, which explains a refusal.
struct JsonReply {
    status: StatusCode,
    /// The delay that `Retry-After` asks for.
    wait: Option<Duration>,
    /// The body as JSON; null if it is not valid JSON.
    body: Value,
}

impl JsonReply {
    async fn read(answer: Answer) -> Self {
        Self {
            status: answer.status(),
            wait: answer.retry_after(),
            body: serde_json::from_slice(&answer.body().await).unwrap_or_default(),
        }
    }
}

/// Classifies a response by its status, once it is clear that the device is not gone. `wait` is the
/// retry delay that the response asks for.
fn triage(service: &str, status: StatusCode, wait: Option<Duration>, reason: Option<&str>) -> Sent {
    let is_for_now = match status {
        StatusCode::REQUEST_TIMEOUT | StatusCode::TOO_MANY_REQUESTS => true,
        // Microsoft's service, which Edge uses on Windows, throttles with this status.
        StatusCode::NOT_ACCEPTABLE => service.ends_with(".notify.windows.com"),
        _ => false,
    };
    if is_for_now || status.is_server_error() {
        tracing::info!(service, %status, ?wait, "a push service is busy: trying again later");
        return Sent::Later(wait);
    }
    if !status.is_success() {
        tracing::warn!(service, %status, reason, "a push service refused a notification: check the settings for this service");
        return refused(status, reason);
    }
    Sent::Done
}

fn refused(status: StatusCode, reason: Option<&str>) -> Sent {
    let reason = reason.map(|reason| format!(": {reason}"));
    let reason = reason.unwrap_or_default();
    Sent::Refused(format!("the push service answered with {status}{reason}"))
}

#[cfg(test)]
mod tests;
