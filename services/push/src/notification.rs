//! The text of a notification: about all messages that a user has not seen, or about the newest
//! one of a conversation.

use std::collections::BTreeMap;

use folkmoot_wire::GroupId;
use folkmoot_wire::limits::push_templates::{BODY_BYTES, TITLE_BYTES};
use folkmoot_wire::proto::PushTarget;
use folkmoot_wire::proto::push_target::Service;
use serde_json::{Value, json};

use crate::marks;
use crate::templates::{Text, Wording};
use crate::unseen::{Conversation, MESSAGES};

/// Maximum number of conversations that a notification about several of them names.
const NAMES: usize = 3;
/// Maximum length of a name in a notification, in bytes.
const NAME_BYTES: usize = 256;

/// A notification, as the device shows it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Notification {
    pub title: String,
    pub body: String,
    /// The conversation to open; `None` if the notification covers several.
    pub group: Option<GroupId>,
    /// The root of the thread to open in `group`; 0 if there is none.
    pub thread: u64,
    pub messages: usize,
    pub conversations: usize,
    /// The seq of the message in `group` whose text the notification shows.
    pub quotes: Option<u64>,
    /// Whether the notification only replaces the text of a recalled message, and so should not
    /// alert.
    pub is_recall: bool,
    /// The message of an encrypted conversation, for a browser that can open it.
    pub encrypted: Option<Value>,
    pub ring: Option<Ringing>,
}

/// The call for which a notification rings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Ringing {
    pub seq: u64,
    pub camera: bool,
    /// How much longer the call rings, in milliseconds.
    pub left_ms: u32,
}

impl Notification {
    /// A notification with these texts, cut to the size that every push service takes.
    fn new(title: &str, body: &str) -> Self {
        Self {
            title: fitted(title, TITLE_BYTES),
            body: fitted(body, BODY_BYTES),
            ..Self::default()
        }
    }

    /// The notification as JSON, for browsers and the application's own push service.
    pub fn to_json(&self) -> Value {
        let mut json = json!({
            "title": self.title,
            "body": self.body,
            "group": self.group.map(|group| group.to_string()),
            "messages": self.messages,
            "conversations": self.conversations,
        });
        if self.thread > 0 {
            json["thread"] = self.thread.into();
        }
        if let Some(seq) = self.quotes {
            json["seq"] = seq.into();
        }
        if let Some(message) = &self.encrypted {
            json["encrypted"] = message.clone();
        }
        if self.is_recall {
            json["recalled"] = true.into();
        }
        if let Some(ring) = self.ring {
            json["call"] =
                json!({ "seq": ring.seq, "camera": ring.camera, "ring_ms": ring.left_ms });
        }
        json
    }
}

/// The notification with which an operator tests a device.
pub(crate) fn test_notification(wording: &Wording) -> Notification {
    Notification::new(
        &wording.fixed(Text::TEST_TITLE),
        &wording.fixed(Text::TEST_BODY),
    )
}

/// Builds the notification that replaces one with the text of a recalled message.
pub(crate) fn describe_recall(group: GroupId, wording: &Wording) -> Notification {
    Notification {
        group: Some(group),
        is_recall: true,
        ..Notification::new(&wording.fixed(Text::DELETED), "")
    }
}

/// Builds the notification for an incoming call. `name` is the group's name, or empty. The title
/// has no template, because a phone's call screen shows it as the caller.
pub(crate) fn describe_ring(
    group: GroupId,
    name: &str,
    caller: &str,
    ring: Ringing,
    wording: &Wording,
) -> Notification {
    let body = wording.fixed(match ring.camera {
        true => Text::VIDEO_CALL,
        false => Text::VOICE_CALL,
    });
    let names = [caller, name].into_iter().filter(|name| !name.is_empty());
    let names = names.map(shortened).collect::<Vec<_>>().join(" · ");
    Notification {
        group: Some(group),
        messages: 1,
        conversations: 1,
        ring: Some(ring),
        ..Notification::new(if names.is_empty() { &body } else { &names }, &body)
    }
}

/// Describes a conversation by its newest message, without that message's text if the device hides
/// texts. `None` if the conversation has no message.
pub(crate) fn describe_newest(
    group: GroupId,
    conversation: &Conversation,
    target: &PushTarget,
    wording: &Wording,
) -> Option<Notification> {
    let (_, last) = conversation.messages.last_key_value()?;
    let sender = shortened(&last.nick);
    let title = match shortened(&conversation.name) {
        "" => wording.fill(Text::DIRECT_TITLE, &[sender]),
        name => wording.fill(Text::GROUP_TITLE, &[sender, name]),
    };
    // Users can be without a name.
    let title = title.unwrap_or_else(|| name_or_placeholder(conversation, wording));
    let is_without_text = target.hide_text || last.text.is_empty();
    let body = match is_without_text {
        true => wording.fixed(Text::NEW_MESSAGE),
        false => {
            let text = text_for(target, &last.text);
            let body = wording.fill(Text::MESSAGE_BODY, &[sender, &text]);
            body.unwrap_or(text)
        }
    };
    Some(Notification {
        group: Some(group),
        thread: thread_of(conversation),
        messages: conversation.messages.len(),
        conversations: 1,
        quotes: (!is_without_text).then_some(last.seq),
        ..Notification::new(&title, &body)
    })
}

/// Builds one notification about all `unseen` messages. `None` if there are no messages.
pub(crate) fn describe(
    unseen: &BTreeMap<GroupId, Conversation>,
    target: &PushTarget,
    wording: &Wording,
) -> Option<Notification> {
    let messages: usize = unseen.values().map(|one| one.messages.len()).sum();
    let mut latest: Vec<_> = unseen.iter().collect();
    latest.sort_by_key(|(_, one)| std::cmp::Reverse(one.at));
    let (group, first) = *latest.first()?;
    let conversations = latest.len();
    if conversations == 1 && messages <= 1 {
        return describe_newest(*group, first, target, wording);
    }
    let is_full = unseen.values().any(|one| one.messages.len() >= MESSAGES);
    let counted = wording.counted(Text::MESSAGES, messages, is_full);
    if conversations == 1 {
        return Some(Notification {
            group: Some(*group),
            thread: thread_of(first),
            messages,
            conversations,
            ..Notification::new(&name_or_placeholder(first, wording), &counted)
        });
    }
    let places = wording.counted(Text::CONVERSATIONS, conversations, false);
    let title = wording.fill(Text::SUMMARY_TITLE, &[&counted, &places]);
    let names = latest.iter().filter_map(|(_, one)| name(one)).take(NAMES);
    let names = Vec::from_iter(names).join(&wording.fixed(Text::SEPARATOR));
    Some(Notification {
        messages,
        conversations,
        ..Notification::new(&title.unwrap_or(counted), &names)
    })
}

/// The text of a message, without its Markdown for phones. A browser's service worker removes that
/// itself.
fn text_for(target: &PushTarget, text: &str) -> String {
    let is_browser = matches!(target.service, Some(Service::Web(_)));
    let plain = (!is_browser).then(|| marks::plain(text));
    let plain = plain.filter(|plain| !plain.trim().is_empty());
    plain.unwrap_or_else(|| text.to_owned())
}

/// The thread of the newest message, if that message appears only in its thread; otherwise 0.
fn thread_of(conversation: &Conversation) -> u64 {
    let last = conversation.messages.values().next_back();
    last.filter(|last| last.in_thread)
        .map_or(0, |last| last.thread)
}

/// The name of a conversation. For a direct chat, this is the other user's name.
fn name(conversation: &Conversation) -> Option<&str> {
    let (_, last) = conversation.messages.last_key_value()?;
    let names = [&conversation.name, &last.nick];
    names
        .into_iter()
        .find(|name| !name.is_empty())
        .map(|name| shortened(name))
}

fn name_or_placeholder(conversation: &Conversation, wording: &Wording) -> String {
    name(conversation).map_or_else(|| wording.fixed(Text::NEW_MESSAGE), str::to_owned)
}

fn shortened(name: &str) -> &str {
    &name[..name.floor_char_boundary(NAME_BYTES)]
}

/// Cuts a text to `bytes`. Also replaces the control characters that take six bytes each in JSON,
/// and could make a notification too large.
fn fitted(text: &str, bytes: usize) -> String {
    let text = &text[..text.floor_char_boundary(bytes)];
    text.replace(|letter: char| letter.is_control() && letter != '\n', " ")
}

#[cfg(test)]
mod tests;
