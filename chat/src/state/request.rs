//! An append with a valid form, and the header of its entry.

use bytes::Bytes;
use folkmoot_storage::keys;
use folkmoot_wire::entry::{self, SALT_LEN};
use folkmoot_wire::proto::{Append, Cipher, EntryHeader, Kind, PollRules};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{ClientMsgId, Code, Fault, MessageId, UserId, limits};

use crate::answer::invalid;

/// The origin of an append.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Source {
    /// The client of a user.
    User,
    /// An application server, a webhook or a bot.
    Application {
        /// The `client_msg_id` that an earlier attempt may have had.
        earlier: Option<ClientMsgId>,
        writer: Writer,
    },
}

/// The API key or the webhook that writes an entry. Both names are empty for a client.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Writer {
    pub(crate) key_name: String,
    pub(crate) webhook_name: String,
    /// The user who created the webhook.
    pub(crate) webhook_by: Bytes,
    /// Whether a team is adding or removing one of its people.
    pub(crate) is_team: bool,
}

/// An append whose form has been validated.
pub(crate) struct Request {
    /// The sending user. For an application's own entry, a reserved id that no user has.
    pub(crate) sender: UserId,
    /// Whether an application acts by itself, and not as a user.
    pub(crate) by_application: bool,
    pub(crate) writer: Writer,
    /// The user whom the entry is about, such as the one who is added or banned.
    pub(crate) subject: Option<UserId>,
    pub(crate) kind: Kind,
    pub(crate) client_msg_id: Option<ClientMsgId>,
    pub(crate) append: Append,
    pub(crate) poll: Option<PollRules>,
    /// Whether this is a scheduled message, which the home posts at the time that its sender chose.
    pub(crate) is_scheduled: bool,
}

impl Request {
    /// Validates everything in an append that does not depend on stored state.
    pub(crate) fn check(
        append: Append,
        poll: Option<PollRules>,
        source: &Source,
    ) -> Result<Self, Fault> {
        MessageId::from_slice(&append.id).map_err(invalid)?;
        let by_application = *source != Source::User && append.sender.is_empty();
        let sender = match by_application {
            true => keys::dedup::user_of(&append.sender),
            false => UserId::from_slice(&append.sender),
        };
        let sender = sender.map_err(invalid)?;
        let subject = match append.subject.len() {
            0 => None,
            _ => Some(UserId::from_slice(&append.subject).map_err(invalid)?),
        };
        let client_msg_id = match append.client_msg_id.len() {
            0 => None,
            _ => Some(ClientMsgId::from_slice(&append.client_msg_id).map_err(invalid)?),
        };
        let kind = Kind::try_from(append.kind)
            .map_err(|_| invalid(format!("unknown kind {}", append.kind)))?;
        check_content(&append, kind)?;
        Ok(Self {
            sender,
            by_application,
            writer: match source {
                Source::User => Writer::default(),
                Source::Application { writer, .. } => writer.clone(),
            },
            subject,
            kind,
            client_msg_id,
            append,
            poll,
            is_scheduled: false,
        })
    }

    /// The user whom the command changes: the subject, or else the sender.
    pub(crate) fn subject(&self) -> UserId {
        self.subject.unwrap_or(self.sender)
    }

    /// Decodes the body, which the server must be able to read.
    pub(crate) fn body<M: prost::Message + Default>(&self) -> Result<M, Fault> {
        if self.append.cipher != Cipher::None as i32 {
            return Err(invalid("entries of this kind cannot be encrypted"));
        }
        M::decode(self.append.body.clone())
            .map_err(|error| invalid(format!("the body does not decode: {error}")))
    }

    /// The time at which an edge accepted the append, in milliseconds since 1970.
    pub(crate) fn sent_ms(&self) -> u64 {
        MessageId::from_slice(&self.append.id).map_or(0, |id| id.hlc.millis())
    }

    /// Whether another user adds `user` without their consent. Other members must not see the
    /// presence of a user who was only added or written to.
    pub(crate) fn only_adds(&self, user: UserId) -> bool {
        user != self.sender && !self.by_application
    }
}

fn check_content(append: &Append, kind: Kind) -> Result<(), Fault> {
    if append.salt.len() != SALT_LEN {
        return Err(invalid(format!("the salt must have {SALT_LEN} bytes")));
    }
    if append.body.len() > limits::BODY_MAX {
        let (size, most) = (append.body.len(), limits::BODY_MAX);
        let detail = format!("the body has {size} bytes, the limit is {most}");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if append.mentions.len() > limits::MENTIONS_MAX {
        let most = limits::MENTIONS_MAX;
        let detail = format!("an entry can have at most {most} mentions");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if append.mentions_all && !matches!(kind, Kind::Message | Kind::Action | Kind::Notice) {
        let detail = "only messages, actions and notices can mention all members";
        return Err(invalid(detail));
    }
    for mention in &append.mentions {
        UserId::from_slice(mention).map_err(invalid)?;
    }
    Ok(())
}

/// Returns the sender's name for an entry: `nick`, or `append.sender_name` if `nick` is empty, as
/// in direct groups.
#[must_use]
pub fn sender_name<'a>(append: &'a Append, nick: &'a str, unit: Unit) -> &'a str {
    match nick.is_empty() && unit.length(&append.sender_name) <= limits::NICK_MAX {
        true => &append.sender_name,
        false => nick,
    }
}

/// The header of the entry that `append` makes, before it has a place in the
/// log.
#[must_use]
pub fn unplaced(append: &Append, nick: &str) -> EntryHeader {
    let is_message = matches!(append.kind(), Kind::Message | Kind::Action);
    let encrypted = append.encrypted.as_deref();
    EntryHeader {
        id: append.id.clone(),
        kind: match append.kind {
            entry::APPEND_SETTINGS => Kind::Profile as i32,
            kind => kind,
        },
        sender: append.sender.clone(),
        nick: nick.to_owned(),
        device: append.device,
        client_msg_id: append.client_msg_id.clone(),
        countable: is_message,
        mentions_all: append.mentions_all,
        mentions: append.mentions.clone(),
        thread: append.thread,
        target: append.target,
        reply_to: append.reply_to,
        expires_at_ms: append.expires_at_ms,
        cipher: append.cipher,
        subject: append.subject.clone(),
        holds: append.holds,
        streaming: append.streaming,
        also_in_group: append.also_in_group && is_message && append.thread > 0,
        key: encrypted.map_or(0, |parts| parts.key),
        files: encrypted.map_or_else(Vec::new, |parts| parts.files.clone()),
        ..EntryHeader::default()
    }
}
