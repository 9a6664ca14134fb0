//! Notifications about encrypted conversations go only to devices that hold the user's encryption
//! keys. Other devices could not open them, and apps that are already released fail on their ids.

use std::borrow::Cow;
use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use folkmoot_wire::proto::push_target::Service;
use folkmoot_wire::proto::{
    DevicesValue, EntryHeader, KeyCopiesValue, OwnKeyCopy, PushDevice, PushTarget,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{DeviceId, Fault, GroupId, UserId};
use prost::Message as _;
use serde_json::json;
use tokio::time::timeout;

use crate::Push;
use crate::badge::{HOMES_WAIT, Unread};
use crate::notification::Notification;
use crate::unseen::Conversation;

/// Maximum size of a JSON payload that every Web Push service accepts (RFC 8291), in bytes.
const WEB_PUSH_MAX: usize = 3_993;

/// The devices of a user that read encrypted conversations.
#[derive(Default)]
pub(crate) struct Readers(DevicesValue);

impl Readers {
    fn has(&self, device: &PushDevice) -> bool {
        self.0.has(DeviceId(device.device))
    }

    /// Whether a device may learn of this conversation.
    pub fn may_know(&self, device: &PushDevice, group: GroupId) -> bool {
        !group.is_encrypted() || self.has(device)
    }

    /// Returns the conversations about which this device may be notified.
    pub fn conversations<'a>(
        &self,
        device: &PushDevice,
        all: &'a BTreeMap<GroupId, Conversation>,
    ) -> Cow<'a, BTreeMap<GroupId, Conversation>> {
        let mut shown = Cow::Borrowed(all);
        if !self.has(device) && all.keys().any(GroupId::is_encrypted) {
            shown.to_mut().retain(|group, _| !group.is_encrypted());
        }
        shown
    }

    /// The badge for a device, which counts only the messages that the user can read on it.
    pub fn badge(&self, device: &PushDevice, unread: &Unread) -> u64 {
        match self.has(device) {
            true => unread.badge,
            false => unread.badge - unread.encrypted,
        }
    }
}

impl Push {
    /// Returns the user's devices that can read encrypted conversations. Unless `are_needed`,
    /// returns none without a read, so that users without such conversations cost nothing extra.
    pub(crate) async fn readers(&self, user: UserId, are_needed: bool) -> Result<Readers, Fault> {
        if !are_needed {
            return Ok(Readers::default());
        }
        Ok(Readers(self.row(user.self_group(), RowKey::Devices).await?))
    }

    /// Returns the user's copy of the key that encrypts the newest message. A closed app needs it,
    /// because it lacks the keys that were made since it last ran.
    pub(crate) async fn key_copy(
        &self,
        user: UserId,
        shown: &BTreeMap<GroupId, Conversation>,
    ) -> Option<OwnKeyCopy> {
        let (group, conversation) = shown.first_key_value()?;
        let (_, message) = conversation.messages.last_key_value()?;
        let number = EntryHeader::decode(&message.header[..]).ok()?.key;
        let row = self.cluster_port.row(*group, RowKey::KeyCopies(number));
        let copies: KeyCopiesValue = timeout(HOMES_WAIT, row).await.ok()?.ok()??.content()?;
        copies.copy_for(number, &user)
    }

    /// Returns what the user has not read, and the devices whose badge includes encrypted
    /// conversations.
    pub(crate) async fn badges(&self, user: UserId) -> Result<(Unread, Readers), Fault> {
        let unread = self.unread(user).await?;
        let readers = self.readers(user, unread.encrypted > 0).await?;
        Ok((unread, readers))
    }
}

/// Attaches the encrypted message to a notification about that one message, so that a browser's
/// service worker can decrypt it. `None` if that does not apply or does not fit; the device then
/// gets the notification alone.
pub(crate) fn with_message(
    notification: &Notification,
    target: &PushTarget,
    shown: &BTreeMap<GroupId, Conversation>,
) -> Option<Notification> {
    let is_browser = matches!(target.service, Some(Service::Web(_)));
    let (seq, message) = shown.get(&notification.group?)?.messages.last_key_value()?;
    if !is_browser || target.hide_text || notification.messages != 1 || message.body.is_empty() {
        return None;
    }
    let complete = Notification {
        encrypted: Some(json!({
            "header": BASE64_STANDARD.encode(&message.header),
            "body": BASE64_STANDARD.encode(&message.body),
        })),
        // Record the quoted message, so that a recall removes its text from the screen.
        quotes: Some(*seq),
        ..notification.clone()
    };
    (complete.to_json().to_string().len() <= WEB_PUSH_MAX).then_some(complete)
}

/// Adds the user's copy of the message's key to a result of [`with_message`], if the payload still
/// fits.
pub(crate) fn with_copy(notification: Notification, copy: Option<&OwnKeyCopy>) -> Notification {
    let mut complete = notification.clone();
    if let (Some(message), Some(copy)) = (&mut complete.encrypted, copy) {
        message["copy"] = BASE64_STANDARD.encode(copy.encode_to_vec()).into();
    }
    match complete.to_json().to_string().len() <= WEB_PUSH_MAX {
        true => complete,
        false => notification,
    }
}

#[cfg(test)]
mod tests;
