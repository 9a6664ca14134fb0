//! A device's push key, and the encrypted push notifications that it decrypts.

use std::fmt;
use std::str::FromStr;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use folkmoot_wire::limits::PUSH_KEY_BYTES;
use folkmoot_wire::push::SEALED_FORMAT;
use folkmoot_wire::{GroupId, UserId};
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use serde::de::Error;
use serde::{Deserialize, Deserializer};

/// The secret with which nodes encrypt the push notifications for this device. Make one for each
/// user of the device, and keep it in the system's store for secrets.
#[derive(Clone)]
pub struct PushKey([u8; PUSH_KEY_BYTES]);

impl fmt::Debug for PushKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PushKey(hidden)")
    }
}

impl PushKey {
    /// Makes a random key.
    #[must_use]
    pub fn generate() -> Self {
        Self(rand::random())
    }

    /// A key that the app has stored.
    #[must_use]
    pub fn from_bytes(bytes: [u8; PUSH_KEY_BYTES]) -> Self {
        Self(bytes)
    }

    /// The form in which to store the key.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8; PUSH_KEY_BYTES] {
        &self.0
    }

    /// Decrypts the field `sealed` of a push. Needs no client and no network. `None` if the push is
    /// for another key, damaged, or of a newer kind.
    #[must_use]
    pub fn open(&self, sealed: &str) -> Option<OpenedPush> {
        let mut bytes = BASE64_STANDARD.decode(sealed).ok()?;
        let (nonce, encrypted) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        let nonce = Nonce::assume_unique_for_key(*nonce);
        let key = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &self.0).ok()?);
        let content = key.open_in_place(nonce, Aad::from(SEALED_FORMAT), encrypted);
        serde_json::from_slice(content.ok()?).ok()
    }
}

/// The decrypted content of a push.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(tag = "kind", rename_all = "lowercase")]
#[non_exhaustive]
pub enum OpenedPush {
    /// Show a notification.
    Message(PushNotification),
    /// The user has read messages elsewhere. Show nothing.
    Clear(PushClearing),
}

/// A notification about one conversation, or about several.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
pub struct PushNotification {
    /// The notification replaces the one with the same tag.
    pub tag: String,
    /// The names of the sender and the group.
    pub title: String,
    /// The beginning of the newest message.
    pub body: String,
    /// The conversation to open. `None`: there are several.
    #[serde(default, deserialize_with = "id")]
    pub group: Option<GroupId>,
    /// The seq of the newest message in `group`.
    pub seq: Option<u64>,
    /// The sender of that message.
    #[serde(default, deserialize_with = "id")]
    pub sender: Option<UserId>,
    /// The number of messages that the notification stands for.
    pub messages: u64,
    /// The number of conversations that the notification stands for.
    pub conversations: u64,
    /// The badge count for the app's icon. `None`: leave it as it is.
    pub badge: Option<u64>,
    /// When the node sent the push, in milliseconds since 1970. Pushes can
    /// overtake each other.
    pub at_ms: u64,
    /// Set if the message has begun a call that rings.
    pub call: Option<PushedCall>,
}

/// An incoming call that is ringing. No push announces the end of the ringing: ask
/// [`Group::running_call`](crate::Group::running_call).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
pub struct PushedCall {
    /// Whether it is a video call.
    pub camera: bool,
    /// The ringing time that was left at [`PushNotification::at_ms`], in milliseconds.
    pub ring_ms: u32,
}

/// The notifications to remove, because the user has read their messages.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[non_exhaustive]
pub struct PushClearing {
    /// The tags of the notifications to remove.
    pub tags: Vec<String>,
    /// The badge count for the app's icon.
    pub badge: u64,
    /// When the node sent the push, in milliseconds since 1970. Pushes can overtake each other.
    pub at_ms: u64,
}

fn id<'de, D: Deserializer<'de>, Id: FromStr>(from: D) -> Result<Option<Id>, D::Error> {
    let id = Option::<String>::deserialize(from)?.map(|text| text.parse());
    id.transpose().map_err(|_| D::Error::custom("not an id"))
}

#[cfg(test)]
mod tests;
