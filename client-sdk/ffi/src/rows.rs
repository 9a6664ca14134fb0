//! The values that applications read. Ids are texts, and times are milliseconds since 1970.

use folkmoot_client::proto::{self, Kind, Role};
use folkmoot_client::{AppData, Conversation, Details, Message, Unsent, UserId};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::ObjectId;

use crate::failure::Failure;

/// What the client is doing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, uniffi::Enum)]
pub enum Phase {
    /// It makes its first attempt to connect.
    Connecting,
    /// It has a session.
    Online,
    /// It has no session, and tries again by itself.
    Waiting,
    /// The application is in the background: no session, no open file.
    Paused,
    /// It has ended, and the application must repair the cause.
    Refused,
}

#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct StatusRow {
    pub phase: Phase,
    /// Why the client waits or was refused.
    pub failure: Option<Failure>,
    /// The id of the user. Unknown until the first session on this device.
    pub user: Option<String>,
    /// Why the local store works without its file, or has lost a part of it.
    pub store_problem: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct ConversationRow {
    pub group: String,
    pub name: String,
    pub peer: Option<String>,
    pub picture: Option<String>,
    pub json: Option<String>,
    pub unread: u64,
    pub mentions: u64,
    pub last_nick: Option<String>,
    pub last_text: Option<String>,
    pub last_at_ms: Option<u64>,
    pub is_muted: bool,
    pub muted_until_ms: u64,
    pub is_pinned: bool,
    pub draft: String,
}

impl From<&Conversation> for ConversationRow {
    fn from(conversation: &Conversation) -> Self {
        let last = conversation.last.as_ref();
        Self {
            group: conversation.group.to_string(),
            name: conversation.name.clone(),
            peer: conversation.peer.map(|peer| peer.to_string()),
            picture: file_id(&conversation.picture),
            json: conversation.data.as_ref().map(json),
            unread: conversation.unread,
            mentions: conversation.mentions,
            last_nick: last.map(|last| last.nick.clone()),
            last_text: last.map(|last| last.text.clone()),
            last_at_ms: last.map(|last| Hlc::from_u64(last.hlc).millis()),
            is_muted: conversation.muted,
            muted_until_ms: conversation.muted_until_ms,
            is_pinned: conversation.pinned,
            draft: conversation.draft.clone(),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct MessageRow {
    pub seq: u64,
    /// `message`, or what else happened, such as `join`.
    pub event: String,
    pub sender: Option<String>,
    pub nick: String,
    /// The user whom the event is about.
    pub subject: Option<String>,
    pub is_own: bool,
    pub at_ms: u64,
    pub text: String,
    pub kind: Option<String>,
    pub json: Option<String>,
    pub files: Vec<FileRow>,
    pub mentions: Vec<String>,
    pub reply_to: Option<u64>,
    pub thread: Option<u64>,
    pub replies: u64,
    pub reactions: Vec<ReactionRow>,
    pub is_edited: bool,
    pub is_recalled: bool,
}

impl MessageRow {
    pub(crate) fn new(message: &Message, reader: UserId) -> Self {
        let header = &message.entry.header;
        let text = match message.poll.is_some() || message.packet.is_some() {
            // The layers have no types for these, so applications show them in words.
            true => message.entry.text(),
            false => message.text.clone(),
        };
        let reactions = message.reactions.iter().map(|reaction| ReactionRow {
            emoji: reaction.emoji.clone(),
            count: reaction.count,
            is_own: reaction.own,
        });
        let event = match message.entry.kind() {
            Kind::Action => Kind::Message,
            kind => kind,
        };
        Self {
            seq: message.seq(),
            event: plain_name(event.as_str_name(), "KIND_"),
            sender: user_id(&header.sender),
            nick: header.nick.clone(),
            subject: user_id(&header.subject),
            is_own: message.sender() == Some(reader),
            at_ms: message.entry.header.time_ms(),
            text: text.unwrap_or_default(),
            kind: message.content_kind.clone(),
            json: message.data.as_ref().map(json),
            files: message.attachments.iter().map(FileRow::from).collect(),
            mentions: (header.mentions.iter().filter_map(|user| user_id(user))).collect(),
            reply_to: message.reply_to(),
            thread: message.thread(),
            replies: message.replies,
            reactions: reactions.collect(),
            is_edited: message.edited.is_some(),
            is_recalled: message.recalled,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct FileRow {
    pub id: String,
    pub name: String,
    pub media_type: String,
    pub size: u64,
    pub width: u32,
    pub height: u32,
    pub thumbnail: Option<String>,
}

impl From<&proto::Attachment> for FileRow {
    fn from(file: &proto::Attachment) -> Self {
        Self {
            id: file_id(&file.object).unwrap_or_default(),
            name: file.name.clone(),
            media_type: file.r#type.clone(),
            size: file.size,
            width: file.width,
            height: file.height,
            thumbnail: file_id(&file.thumbnail),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct ReactionRow {
    pub emoji: String,
    pub count: u64,
    pub is_own: bool,
}

/// A message of this device that is not in the log yet.
#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct UnsentRow {
    pub id: u64,
    pub text: String,
}

impl From<Unsent> for UnsentRow {
    fn from(unsent: Unsent) -> Self {
        Self {
            id: unsent.local,
            text: unsent.text,
        }
    }
}

/// A stored message that the cluster has refused.
#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct RefusalRow {
    pub group: String,
    /// `None` for a message from an earlier run of the application.
    pub text: Option<String>,
    pub failure: Failure,
}

#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct MemberRow {
    pub user: String,
    pub nick: String,
    /// `owner`, `admin`, `member` or `read_only`.
    pub role: String,
}

impl From<proto::Member> for MemberRow {
    fn from(member: proto::Member) -> Self {
        let value = member.value.unwrap_or_default();
        let role = value.authority.map_or(Role::None, |rights| rights.role());
        Self {
            user: user_id(&member.user).unwrap_or_default(),
            nick: value.self_.unwrap_or_default().nick,
            role: plain_name(role.as_str_name(), "ROLE_"),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, uniffi::Record)]
pub struct PersonRow {
    pub user: String,
    pub name: String,
    pub status: String,
    pub picture: Option<String>,
    pub json: Option<String>,
}

impl From<(UserId, Details)> for PersonRow {
    fn from((user, details): (UserId, Details)) -> Self {
        Self {
            user: user.to_string(),
            picture: file_id(&details.picture),
            json: details.data.as_ref().map(json),
            name: details.name,
            status: details.status,
        }
    }
}

fn user_id(bytes: &[u8]) -> Option<String> {
    UserId::from_slice(bytes).ok().map(|id| id.to_string())
}

fn file_id(bytes: &[u8]) -> Option<String> {
    ObjectId::from_slice(bytes).ok().map(|id| id.to_string())
}

fn json(data: &AppData) -> String {
    serde_json::Value::Object(data.clone()).to_string()
}

/// `join` for `KIND_JOIN`.
fn plain_name(name_in_schema: &str, prefix: &str) -> String {
    name_in_schema.trim_start_matches(prefix).to_lowercase()
}
