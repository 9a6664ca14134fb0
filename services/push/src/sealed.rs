//! Builds the payloads for push services, and encrypts (*seals*) those for devices with a key.
//! `docs/operating/push.md` describes the format.

use std::collections::BTreeMap;
use std::sync::Arc;

use base64::Engine;
use base64::prelude::{BASE64_STANDARD, BASE64_URL_SAFE_NO_PAD};
use folkmoot_wire::proto::PushTarget;
use folkmoot_wire::push::SEALED_FORMAT;
use folkmoot_wire::{GroupId, UserId};
use ring::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::error::Unspecified;
use ring::hmac;
use ring::rand::{SystemRandom, generate};
use serde_json::{Value, json};

use crate::notification::{Notification, describe, describe_newest, describe_recall};
use crate::templates::{Text, Wording};
use crate::unseen::Conversation;

/// The tag of a summary of several conversations, and of every message notification for a device
/// without a key.
pub(crate) const COMMON_TAG: &str = "messages";
/// The tag of a ring for a device without a key.
const RING_TAG: &str = "call";
/// How long a push service keeps a notification for an offline device, in seconds. Rings expire
/// sooner.
const KEEP: u32 = 24 * 3600;
/// Number of hash bytes in the tag of a conversation.
const TAG_BYTES: usize = 12;
/// The content is padded with spaces to a multiple of this many bytes, so that its length reveals
/// less about the text.
const PADDING: usize = 128;

/// The content of one push to a device.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Payload {
    /// An unencrypted notification, for a device without a key.
    Plain(Notification),
    Sealed {
        sealed: String,
        /// A notification replaces the one with the same tag.
        tag: String,
        /// The text that the device shows if it cannot decrypt `sealed`.
        placeholder: String,
        badge: Option<u64>,
        /// The group and the seq of the message whose text the notification shows.
        quotes: Option<(GroupId, u64)>,
        /// For a call: how long the device rings, in milliseconds.
        ring_ms: Option<u32>,
    },
    /// A silent push, which corrects the badge and removes notifications.
    Clear { sealed: String, badge: u64 },
    /// Like `Clear`, but removes the notification of a recalled message. iOS does not start the app
    /// for that, so there the text `notice` replaces the notification.
    Recall {
        sealed: String,
        badge: u64,
        tag: String,
        notice: String,
    },
}

impl Notification {
    /// The tag for a device without a key. A notification replaces the one with the same tag.
    pub fn tag(&self) -> &'static str {
        self.ring.map_or(COMMON_TAG, |_| RING_TAG)
    }
}

impl Payload {
    /// How long a push service keeps this payload for an offline device, in seconds.
    pub fn keep_seconds(&self) -> u32 {
        let ring_ms = match self {
            Self::Plain(notification) => notification.ring.map(|ring| ring.left_ms),
            Self::Sealed { ring_ms, .. } => *ring_ms,
            Self::Clear { .. } | Self::Recall { .. } => None,
        };
        ring_ms.map_or(KEEP, |ms| ms.div_ceil(1_000))
    }
}

/// Makes the payloads for a device with a key.
pub(crate) struct Sealer<'a> {
    pub target: &'a PushTarget,
    pub wording: Arc<Wording>,
    pub now_ms: u64,
}

impl Sealer<'_> {
    /// The notification about the newest message of a conversation.
    pub fn conversation(
        &self,
        group: GroupId,
        conversation: &Conversation,
        badge: Option<u64>,
    ) -> Option<Payload> {
        let described = describe_newest(group, conversation, self.target, &self.wording)?;
        let (mut content, quotes) = (described.to_json(), described.group.zip(described.quotes));
        let (seq, newest) = conversation.messages.last_key_value()?;
        let sender = UserId::from_slice(&newest.sender).ok();
        content["seq"] = (*seq).into();
        content["sender"] = sender.map(|sender| sender.to_string()).into();
        self.notification(content, self.tag(&group), badge, quotes)
    }

    /// The notification for an incoming call. Apps that do not support calls show it as a message.
    pub fn ring(&self, group: GroupId, ring: &Notification, caller: &[u8]) -> Option<Payload> {
        let (mut content, call) = (ring.to_json(), ring.ring?);
        let caller = UserId::from_slice(caller).ok();
        content["seq"] = call.seq.into();
        content["sender"] = caller.map(|caller| caller.to_string()).into();
        let mut payload = self.notification(content, self.tag(&group), None, None)?;
        if let Payload::Sealed { ring_ms, .. } = &mut payload {
            *ring_ms = Some(call.left_ms);
        }
        Some(payload)
    }

    /// One notification about all these conversations.
    pub fn summary(
        &self,
        unseen: &BTreeMap<GroupId, Conversation>,
        badge: Option<u64>,
    ) -> Option<Payload> {
        let summary = describe(unseen, self.target, &self.wording)?;
        self.notification(summary.to_json(), COMMON_TAG.to_owned(), badge, None)
    }

    /// Encrypts a notification that belongs to no conversation, such as a test.
    pub fn plain(&self, notification: &Notification) -> Option<Payload> {
        self.notification(notification.to_json(), COMMON_TAG.to_owned(), None, None)
    }

    /// A silent push that removes the notifications of the groups in `read`, and with `is_all_read`
    /// also the summary.
    pub fn clear(&self, read: &[GroupId], is_all_read: bool, badge: u64) -> Option<Payload> {
        let tags = read.iter().map(|group| self.tag(group));
        let summary = is_all_read.then(|| COMMON_TAG.to_owned());
        let tags: Vec<String> = tags.chain(summary).collect();
        let sealed = self.seal(json!({ "kind": "clear", "tags": tags, "badge": badge }))?;
        Some(Payload::Clear { sealed, badge })
    }

    /// A push that removes the notification of a conversation, because its message was recalled.
    pub fn recall(&self, group: GroupId, badge: u64) -> Option<Payload> {
        let tag = self.tag(&group);
        Some(Payload::Recall {
            sealed: self.seal(json!({ "kind": "clear", "tags": [tag], "badge": badge }))?,
            badge,
            tag,
            notice: describe_recall(group, &self.wording).title,
        })
    }

    fn notification(
        &self,
        mut content: Value,
        tag: String,
        badge: Option<u64>,
        quotes: Option<(GroupId, u64)>,
    ) -> Option<Payload> {
        content["kind"] = "message".into();
        content["tag"] = tag.clone().into();
        content["badge"] = badge.into();
        Some(Payload::Sealed {
            sealed: self.seal(content)?,
            tag,
            placeholder: self.wording.fixed(Text::NEW_MESSAGE),
            badge,
            quotes,
            ring_ms: None,
        })
    }

    /// The tag of a conversation's notification. It differs between devices, so that a push service
    /// cannot see who shares a conversation.
    fn tag(&self, group: &GroupId) -> String {
        let key = hmac::Key::new(hmac::HMAC_SHA256, &self.target.key);
        let hash = hmac::sign(&key, group.to_string().as_bytes());
        BASE64_URL_SAFE_NO_PAD.encode(&hash.as_ref()[..TAG_BYTES])
    }

    fn seal(&self, mut content: Value) -> Option<String> {
        content["at_ms"] = self.now_ms.into();
        let mut content = content.to_string().into_bytes();
        content.resize(content.len().next_multiple_of(PADDING), b' ');
        let nonce = generate(&SystemRandom::new());
        let sealed = nonce.and_then(|nonce| encrypt(&self.target.key, nonce.expose(), content));
        if sealed.is_err() {
            tracing::warn!("cannot seal a notification: the device does not get it");
        }
        sealed.ok()
    }
}

fn encrypt(
    key: &[u8],
    nonce: [u8; NONCE_LEN],
    mut content: Vec<u8>,
) -> Result<String, Unspecified> {
    let key = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, key)?);
    let unique = Nonce::assume_unique_for_key(nonce);
    key.seal_in_place_append_tag(unique, Aad::from(SEALED_FORMAT), &mut content)?;
    Ok(BASE64_STANDARD.encode([&nonce[..], &content].concat()))
}

#[cfg(test)]
mod tests;
