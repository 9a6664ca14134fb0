//! The options of a message.

use bytes::Bytes;
use folkmoot_wire::proto::{Content, Kind, Send as SendRequest};
use folkmoot_wire::{GroupId, UserId};
use prost::Message;

/// A message with all its options.
#[derive(Debug, Clone, PartialEq)]
pub struct SendOptions {
    /// The kind of the entry.
    pub kind: Kind,
    /// The text, for kinds that have one.
    pub text: String,
    /// The body, instead of the text: an encoded message of another kind, or
    /// encrypted bytes.
    pub body: Option<Bytes>,
    /// The mentioned users.
    pub mentions: Vec<UserId>,
    /// Whether the message mentions all members.
    pub mentions_all: bool,
    /// The seq of the first entry of the thread. 0: none.
    pub thread: u64,
    /// The seq of the entry to change (edit, recall). 0: none.
    pub target: u64,
    /// The seq of the entry that this one answers. 0: none.
    pub reply_to: u64,
    /// The time after which readers may treat the message as outdated, in milliseconds since 1970.
    /// 0: none. It is only a hint: nodes and stores keep the message, and still show it afterwards.
    pub expires_at_ms: u64,
    /// The user whom the entry changes (join, leave, role, ban). `None`: the
    /// sender.
    pub subject: Option<UserId>,
}

impl Default for SendOptions {
    fn default() -> Self {
        Self {
            kind: Kind::Message,
            text: String::new(),
            body: None,
            mentions: Vec::new(),
            mentions_all: false,
            thread: 0,
            target: 0,
            reply_to: 0,
            expires_at_ms: 0,
            subject: None,
        }
    }
}

impl SendOptions {
    /// A message with this text.
    pub fn text(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            ..Self::default()
        }
    }

    /// An entry of another kind. `body` is the encoded message that the
    /// protocol defines for this kind.
    #[must_use]
    pub fn of(kind: Kind, body: Vec<u8>) -> Self {
        Self {
            kind,
            body: Some(body.into()),
            ..Self::default()
        }
    }

    pub(crate) fn request(self, group: GroupId) -> SendRequest {
        let body = self.body.unwrap_or_else(|| {
            let content = Content {
                text: self.text,
                ..Default::default()
            };
            content.encode_to_vec().into()
        });
        SendRequest {
            group: group.to_bytes(),
            kind: self.kind as i32,
            body,
            mentions: self.mentions.iter().map(UserId::to_bytes).collect(),
            mentions_all: self.mentions_all,
            thread: self.thread,
            target: self.target,
            reply_to: self.reply_to,
            expires_at_ms: self.expires_at_ms,
            subject: self.subject.map(|user| user.to_bytes()).unwrap_or_default(),
            ..SendRequest::default()
        }
    }
}

impl From<&str> for SendOptions {
    fn from(text: &str) -> Self {
        Self::text(text)
    }
}

impl From<String> for SendOptions {
    fn from(text: String) -> Self {
        Self::text(text)
    }
}
