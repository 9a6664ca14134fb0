//! The text of a notification: about all messages that a user has not seen, or about the newest
//! one of a conversation.

use std::collections::BTreeMap;

use folkmoot_wire::GroupId;
use serde_json::{Value, json};

use crate::marks;
use crate::unseen::{Conversation, MESSAGES};

/// Maximum number of conversations that a notification about several of them names.
const NAMES: usize = 3;
/// Maximum length of a name in a notification, in bytes. A notification may have 4 KB, and the
/// payload for APNs contains its texts twice.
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
    /// Removes the Markdown from the body, for phones. A browser's service worker does that itself.
    pub fn without_marks(mut self) -> Self {
        let plain = marks::plain(&self.body);
        if self.quotes.is_some() && !plain.trim().is_empty() {
            self.body = plain;
        }
        self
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

/// The fixed texts of notifications in one language.
struct Words {
    message: &'static str,
    messages: fn(&str) -> String,
    /// The title for a number of messages in a number of conversations.
    of_many: fn(&str, usize) -> String,
    /// The separator between the names of conversations.
    between: &'static str,
    test_title: &'static str,
    test: &'static str,
    recalled: &'static str,
    voice_call: &'static str,
    video_call: &'static str,
}

const ENGLISH: Words = Words {
    message: "New message",
    messages: |count| format!("{count} new messages"),
    of_many: |count, conversations| {
        format!("{count} new messages in {conversations} conversations")
    },
    between: ", ",
    test_title: "Folkmoot",
    test: "This is a test: notifications reach this device.",
    recalled: "Message deleted",
    voice_call: "Incoming voice call",
    video_call: "Incoming video call",
};
const CHINESE: Words = Words {
    message: "新消息",
    messages: |count| format!("{count} 条新消息"),
    of_many: |count, conversations| format!("{conversations} 个会话中有 {count} 条新消息"),
    between: "、",
    // vivo refuses texts that contain no Chinese, and texts with the word for "test".
    test_title: "Folkmoot 通知",
    test: "此设备可以收到通知。",
    recalled: "消息已撤回",
    voice_call: "语音来电",
    video_call: "视频来电",
};

fn words(language: &str) -> &'static Words {
    match language.starts_with("zh") {
        true => &CHINESE,
        false => &ENGLISH,
    }
}

/// The notification with which an operator tests a device.
pub(crate) fn test_notification(language: &str) -> Notification {
    Notification {
        title: words(language).test_title.to_owned(),
        body: words(language).test.to_owned(),
        ..Notification::default()
    }
}

/// Builds the notification that replaces one with the text of a recalled message.
pub(crate) fn describe_recall(group: GroupId, language: &str) -> Notification {
    Notification {
        title: words(language).recalled.to_owned(),
        group: Some(group),
        is_recall: true,
        ..Notification::default()
    }
}

/// Builds the notification for an incoming call. `name` is the group's name, or empty.
pub(crate) fn describe_ring(
    group: GroupId,
    name: &str,
    caller: &str,
    ring: Ringing,
    language: &str,
) -> Notification {
    let body = match ring.camera {
        true => words(language).video_call,
        false => words(language).voice_call,
    };
    let names = [caller, name].into_iter().filter(|name| !name.is_empty());
    let names: Vec<String> = names.map(shortened).collect();
    Notification {
        title: match names.is_empty() {
            true => body.to_owned(),
            false => names.join(" · "),
        },
        body: body.to_owned(),
        group: Some(group),
        messages: 1,
        conversations: 1,
        ring: Some(ring),
        ..Notification::default()
    }
}

/// The text that a device shows in place of a message whose text it does not get.
pub(crate) fn placeholder(language: &str) -> &'static str {
    words(language).message
}

/// Describes a conversation by its newest message; with `hides`, without that message's text.
/// `None` if the conversation has no message.
pub(crate) fn describe_newest(
    group: GroupId,
    conversation: &Conversation,
    language: &str,
    hides: bool,
) -> Option<Notification> {
    let (_, last) = conversation.messages.last_key_value()?;
    let is_without_text = hides || last.text.is_empty();
    let text = match is_without_text {
        true => placeholder(language),
        false => &last.text,
    };
    // Users can be without a name.
    let title = match name(conversation) {
        Some(name) if !conversation.name.is_empty() && !last.nick.is_empty() => {
            format!("{} · {name}", shortened(&last.nick))
        }
        name => name.unwrap_or_else(|| placeholder(language).to_owned()),
    };
    Some(Notification {
        title,
        body: printable(text),
        group: Some(group),
        thread: thread_of(conversation),
        messages: conversation.messages.len(),
        conversations: 1,
        quotes: (!is_without_text).then_some(last.seq),
        is_recall: false,
        encrypted: None,
        ring: None,
    })
}

/// Builds one notification about all `unseen` messages. With `hides`, it leaves out their text.
/// `None` if there are no messages.
pub(crate) fn describe(
    unseen: &BTreeMap<GroupId, Conversation>,
    language: &str,
    hides: bool,
) -> Option<Notification> {
    let words = words(language);
    let messages: usize = unseen.values().map(|one| one.messages.len()).sum();
    let is_full = unseen.values().any(|one| one.messages.len() >= MESSAGES);
    let count = format!("{messages}{}", if is_full { "+" } else { "" });
    let mut latest: Vec<_> = unseen.iter().collect();
    latest.sort_by_key(|(_, one)| std::cmp::Reverse(one.at));
    let (group, first) = *latest.first()?;
    let conversations = latest.len();
    if conversations > 1 {
        let names: Vec<_> = latest.iter().filter_map(|(_, one)| name(one)).collect();
        return Some(Notification {
            title: (words.of_many)(&count, conversations),
            body: names[..names.len().min(NAMES)].join(words.between),
            messages,
            conversations,
            ..Notification::default()
        });
    }
    if messages <= 1 {
        return describe_newest(*group, first, language, hides);
    }
    Some(Notification {
        title: name(first).unwrap_or_else(|| words.message.to_owned()),
        body: (words.messages)(&count),
        group: Some(*group),
        thread: thread_of(first),
        messages,
        conversations,
        ..Notification::default()
    })
}

/// The thread of the newest message, if that message appears only in its thread; otherwise 0.
fn thread_of(conversation: &Conversation) -> u64 {
    let last = conversation.messages.values().next_back();
    last.filter(|last| last.in_thread)
        .map_or(0, |last| last.thread)
}

/// The name of a conversation. For a direct chat, this is the other user's name.
fn name(conversation: &Conversation) -> Option<String> {
    let (_, last) = conversation.messages.last_key_value()?;
    let names = [&conversation.name, &last.nick];
    names
        .into_iter()
        .find(|name| !name.is_empty())
        .map(|name| shortened(name))
}

fn shortened(name: &str) -> String {
    printable(&name[..name.floor_char_boundary(NAME_BYTES)])
}

/// Replaces the control characters that take six bytes each in JSON, and could make a notification
/// too large.
fn printable(text: &str) -> String {
    text.replace(|letter: char| letter.is_control() && letter != '\n', " ")
}

#[cfg(test)]
mod tests;
