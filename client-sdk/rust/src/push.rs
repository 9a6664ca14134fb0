//! Push notifications for users who are not connected.

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{GetPush, OtherPush, PushOffer, PushTarget, SetPush, WebPush};
use folkmoot_wire::{Code, Fault};

use crate::client::Client;
use crate::error::Result;
use crate::push_key::PushKey;

/// How a device receives push notifications.
#[derive(Debug, Clone, PartialEq)]
pub struct PushDevice(PushTarget);

impl PushDevice {
    /// An Apple device, with the hexadecimal form of its device token.
    pub fn apns(token: impl Into<String>) -> Self {
        Self::of(Service::Apns(token.into()))
    }

    /// A device with a registration token of Firebase Cloud Messaging.
    pub fn fcm(token: impl Into<String>) -> Self {
        Self::of(Service::Fcm(token.into()))
    }

    /// A device that the application notifies by itself. The application defines the meaning of
    /// `service` and `token`.
    pub fn other(service: impl Into<String>, token: impl Into<String>) -> Self {
        Self::of(Service::Other(OtherPush {
            service: service.into(),
            token: token.into(),
        }))
    }

    /// A subscription of Web Push: its URL, its public key `p256dh` and its
    /// secret `auth`.
    pub fn web(endpoint: impl Into<String>, key: &[u8], secret: &[u8]) -> Self {
        Self::of(Service::Web(WebPush {
            endpoint: endpoint.into(),
            key: key.to_vec().into(),
            secret: secret.to_vec().into(),
        }))
    }

    fn of(service: Service) -> Self {
        Self(PushTarget {
            service: Some(service),
            ..PushTarget::default()
        })
    }

    /// The language of the notifications, as a tag such as `de-AT`. If the cluster has no templates
    /// for it, they are in English.
    #[must_use]
    pub fn language(mut self, language: impl Into<String>) -> Self {
        self.0.language = language.into();
        self
    }

    /// Leaves the texts of messages out of the notifications.
    #[must_use]
    pub fn hide_text(mut self) -> Self {
        self.0.hide_text = true;
        self
    }

    /// Encrypts the notifications with `key`, so that the push service cannot read them. The device
    /// then gets one notification for each conversation, and the badge count for its icon. The app
    /// must decrypt them with [`PushKey::open`] and show them itself.
    #[must_use]
    pub fn key(mut self, key: &PushKey) -> Self {
        self.0.key = key.as_bytes().to_vec().into();
        self
    }

    /// The bundle id of the app, if the cluster serves several Apple apps.
    #[must_use]
    pub fn app(mut self, app: impl Into<String>) -> Self {
        self.0.app = app.into();
        self
    }

    /// Marks the token as one for Apple's development (sandbox) service, as in an app that Xcode
    /// has started.
    #[must_use]
    pub fn sandbox(mut self) -> Self {
        self.0.sandbox = true;
        self
    }

    /// Sets the PushKit token of an Apple device, in hexadecimal form. Incoming calls then arrive
    /// as VoIP pushes, and the app must report each to CallKit.
    #[must_use]
    pub fn call_token(mut self, token: impl Into<String>) -> Self {
        self.0.call = token.into();
        self
    }
}

impl Client {
    /// The kinds of push notifications that the cluster can send, and its
    /// public key for Web Push.
    ///
    /// # Errors
    /// When no edge answered in time, or the server is older.
    pub async fn push_offer(&self) -> Result<PushOffer> {
        self.request(Request::GetPush(GetPush {})).await
    }

    /// Registers this device for push notifications about new messages, which it gets while the
    /// user has no session in use. Call it at each start of the app, and when the token changes. If
    /// another user had registered the token, that registration ends.
    ///
    /// # Errors
    /// `invalid` for a phone without a [key](PushDevice::key), or if the cluster is not set up for
    /// this kind of device.
    pub async fn register_push(&self, device: PushDevice) -> Result<()> {
        // Web Push is always encrypted.
        if device.0.key.is_empty() && !matches!(device.0.service, Some(Service::Web(_))) {
            let detail = "without a key, the push service reads names and texts: give the device \
                          a `PushKey`, or accept that with `register_unencrypted_push`";
            return Err(Fault::new(Code::Invalid, detail).into());
        }
        self.register_unencrypted_push(device).await
    }

    /// As [`Client::register_push`], but also for a phone without a key. The system then shows its
    /// notifications, and **the push service reads their names and texts**.
    ///
    /// # Errors
    /// As [`Client::register_push`], except for the missing key.
    pub async fn register_unencrypted_push(&self, device: PushDevice) -> Result<()> {
        self.set_push(Some(device.0)).await
    }

    /// Ends the push notifications of this device.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn remove_push(&self) -> Result<()> {
        self.set_push(None).await
    }

    async fn set_push(&self, target: Option<PushTarget>) -> Result<()> {
        self.request(Request::SetPush(SetPush { target })).await
    }
}
