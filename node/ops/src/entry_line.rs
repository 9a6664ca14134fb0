//! A log entry in readable form. `folkmoot log` prints one line per entry.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    Cipher, Content, EntryHeader, JoinBody, Kind, ListedBody, RenameBody, SealedEntry,
};
use folkmoot_wire::{ClientMsgId, MessageId, UserId};
use prost::Message;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// One entry of a log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct EntryLine {
    /// Number of the entry in the log.
    pub seq: u64,
    /// Leadership period in which the entry was written, as `<placement generation>.<Raft term>`.
    pub epoch: String,
    /// Timestamp from a hybrid logical clock. It has a fixed width, so timestamps can be sorted as
    /// strings.
    pub hlc: String,
    /// Message id.
    pub id: String,
    /// Chained hash over this entry and all earlier ones, in hex.
    pub chain: String,
    /// Kind of the entry, such as `message`, `action` or `join`.
    pub kind: String,
    /// User id of the sender; empty: the system.
    pub sender: String,
    /// Nick of the sender when the entry was written.
    pub nick: String,
    /// Name of the key with which an application wrote the entry; empty if no application wrote it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub key: String,
    /// Id that the client chose for the message; empty: the system wrote the entry.
    pub client_msg_id: String,
    /// User id of the member whom the entry affects, such as a banned member; empty: nobody.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub subject: String,
    /// Number of the entry that this one changes or replies to; 0: none.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub target: u64,
    /// User ids of the mentioned members.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mentions: Vec<String>,
    /// Text of the entry.
    pub body: String,
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// The name of a kind in the output. Programs read these names, so they never change.
#[must_use]
pub fn kind_name(kind: Kind) -> &'static str {
    match kind {
        Kind::Unspecified => "unspecified",
        Kind::Message => "message",
        Kind::Action => "action",
        Kind::Join => "join",
        Kind::Leave => "leave",
        Kind::Rename => "rename",
        Kind::Notice => "notice",
        Kind::Create => "create",
        Kind::Role => "role",
        Kind::Mute => "mute",
        Kind::Slow => "slow",
        Kind::Ban => "ban",
        Kind::Unban => "unban",
        Kind::Profile => "profile",
        Kind::Edit => "edit",
        Kind::Recall => "recall",
        Kind::Dissolve => "dissolve",
        Kind::Listed => "listed",
        Kind::Rekey => "rekey",
    }
}

impl EntryLine {
    /// Decodes an entry. `None`: its header is invalid.
    #[must_use]
    pub fn of(entry: &SealedEntry) -> Option<Self> {
        let header = entry.decode_header().ok()?;
        let user = |bytes: &[u8]| {
            UserId::from_slice(bytes)
                .map(|id| id.to_string())
                .unwrap_or_default()
        };
        let epoch = header.epoch.unwrap_or_default();
        Some(Self {
            seq: header.seq,
            epoch: format!("{}.{}", epoch.generation, epoch.term),
            hlc: Hlc::from_u64(header.hlc).to_string(),
            id: MessageId::from_slice(&header.id)
                .map(|id| id.to_string())
                .unwrap_or_default(),
            chain: hex::encode(&entry.chain),
            kind: kind_name(header.kind()).to_owned(),
            sender: user(&header.sender),
            nick: header.nick.clone(),
            key: header.key_name.clone(),
            client_msg_id: ClientMsgId::from_slice(&header.client_msg_id)
                .map(|id| id.to_string())
                .unwrap_or_default(),
            subject: user(&header.subject),
            target: header.target.max(header.reply_to),
            mentions: header.mentions.iter().map(|m| user(m)).collect(),
            body: text(&header, entry),
        })
    }
}

/// The text of an entry; empty if it has none or is encrypted.
fn text(header: &EntryHeader, entry: &SealedEntry) -> String {
    if entry.is_erased() || header.cipher() != Cipher::None {
        return String::new();
    }
    let body = entry.body.clone();
    match header.kind() {
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit => {
            Content::decode(body).map(|content| content.text)
        }
        Kind::Join => JoinBody::decode(body).map(|join| join.nick),
        Kind::Rename => RenameBody::decode(body).map(|rename| rename.to),
        Kind::Listed => ListedBody::decode(body).map(|listed| listed.name),
        _ => Ok(String::new()),
    }
    .unwrap_or_default()
}
