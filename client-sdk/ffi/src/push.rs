//! Push notifications.

use folkmoot_client::{OpenedPush, PushDevice, PushKey};

use crate::failure::{Failure, Result};

/// How a device gets push notifications.
pub(crate) struct PushRegistration {
    /// `apns`, `fcm`, or a service of the application.
    pub service: String,
    pub token: String,
    /// The 32 bytes with which nodes seal the notifications.
    pub key: Vec<u8>,
    /// A language tag of the device, such as `zh-Hans`.
    pub language: String,
    /// The bundle id of an Apple app.
    pub app: Option<String>,
    /// Whether the token belongs to Apple's service for development.
    pub is_sandbox: bool,
    /// Apple's token of PushKit.
    pub call_token: Option<String>,
}

impl PushRegistration {
    pub(crate) fn device(self) -> Result<PushDevice> {
        let key = parse_key(self.key).ok_or_else(|| Failure::invalid("a push key has 32 bytes"))?;
        let mut device = match self.service.as_str() {
            "apns" => PushDevice::apns(self.token),
            "fcm" => PushDevice::fcm(self.token),
            _ => PushDevice::other(self.service, self.token),
        };
        if let Some(app) = self.app {
            device = device.app(app);
        }
        if self.is_sandbox {
            device = device.sandbox();
        }
        if let Some(token) = self.call_token {
            device = device.call_token(token);
        }
        Ok(device.key(&key).language(self.language))
    }
}

/// The content of a sealed push.
#[derive(uniffi::Enum)]
pub enum PushRow {
    /// Show a notification, in place of the one with the same tag.
    Show {
        tag: String,
        title: String,
        body: String,
        group: Option<String>,
        seq: Option<u64>,
        messages: u64,
        badge: Option<u64>,
        at_ms: u64,
        /// The remaining ringing time in milliseconds, if the message has begun a call.
        ring_ms: Option<u32>,
        is_video: bool,
    },
    /// Remove these notifications.
    Clear {
        tags: Vec<String>,
        badge: u64,
        at_ms: u64,
    },
}

/// Opens the field `sealed` of a push. `None`: it is for another key, damaged, or of a newer kind.
#[uniffi::export]
fn open_push(key: Vec<u8>, sealed: String) -> Option<PushRow> {
    match parse_key(key)?.open(&sealed)? {
        OpenedPush::Message(push) => Some(PushRow::Show {
            tag: push.tag,
            title: push.title,
            body: push.body,
            group: push.group.map(|group| group.to_string()),
            seq: push.seq,
            messages: push.messages,
            badge: push.badge,
            at_ms: push.at_ms,
            // These SDKs cannot join sealed calls, so the app must not offer them.
            ring_ms: (push.call)
                .filter(|_| !push.group.is_some_and(|group| group.is_encrypted()))
                .map(|call| call.ring_ms),
            is_video: push.call.is_some_and(|call| call.camera),
        }),
        OpenedPush::Clear(push) => Some(PushRow::Clear {
            tags: push.tags,
            badge: push.badge,
            at_ms: push.at_ms,
        }),
        _ => None,
    }
}

fn parse_key(bytes: Vec<u8>) -> Option<PushKey> {
    bytes.try_into().ok().map(PushKey::from_bytes)
}
