//! Notifications that the application sends itself, for services that Folkmoot does not know.

use folkmoot_outgoing::reqwest::Url;
use folkmoot_outgoing::{Caller, Reach, SigningKey, cloud_event};
use folkmoot_wire::proto::{OtherPush, PushTarget};
use serde_json::json;

use super::{DEADLINE, Sent, SettingsError, classify};
use crate::sealed::Payload;

/// The settings for the application's own push service.
#[derive(Clone)]
pub struct OtherOptions {
    pub url: String,
    /// Signs the calls: `whsec_` and base64.
    pub secret: String,
}

pub(super) struct Other {
    url: Url,
    key: SigningKey,
    caller: Caller,
}

impl Other {
    pub fn new(options: &OtherOptions) -> Result<Self, SettingsError> {
        let caller = Caller::new(Reach::Anywhere, DEADLINE)?;
        let url = caller.check(&options.url);
        Ok(Self {
            url: url.map_err(|_| SettingsError::OtherUrl)?,
            key: SigningKey::parse(&options.secret).map_err(|_| SettingsError::OtherSecret)?,
            caller,
        })
    }

    /// Posts one notification to the application as a signed CloudEvent with this `id`.
    pub async fn send(
        &self,
        device: &OtherPush,
        target: &PushTarget,
        payload: &Payload,
        id: &str,
    ) -> Sent {
        let (kind, mut data) = match payload {
            Payload::Plain(notification) => ("push", notification.to_json()),
            Payload::Sealed {
                sealed,
                tag,
                placeholder,
                badge,
                ..
            } => (
                "push.sealed",
                json!({ "sealed": sealed, "tag": tag, "placeholder": placeholder, "badge": badge }),
            ),
            Payload::Clear { sealed, badge } | Payload::Recall { sealed, badge, .. } => {
                ("push.clear", json!({ "sealed": sealed, "badge": badge }))
            }
        };
        if !target.app.is_empty() {
            data["app"] = target.app.clone().into();
        }
        if target.sandbox {
            data["sandbox"] = true.into();
        }
        data["service"] = device.service.clone().into();
        data["token"] = device.token.clone().into();
        let event = cloud_event(id, kind, data).to_string();
        let answer = self.caller.signed(&self.url, &self.key, id, event);
        classify("the application", answer.await)
    }
}
