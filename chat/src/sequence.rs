//! Gives an entry its place in the log: seq, HLC, counts and chain.

use bytes::Bytes;
use folkmoot_crdt::counts::Running;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::keys;
use folkmoot_wire::entry::{self, Chain, SALT_LEN};
use folkmoot_wire::proto::{
    Cipher, Committed, CursorValue, EntryHeader, Head, Kind, Outcome, PollRules, outcome,
};
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, MessageId, UserId, limits, version};

use super::person::sender_name;
use super::{Answer, ApplyError, ChatMachine, Step};

pub(super) use folkmoot_wire::proto::Append;

/// The origin of an append.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Source {
    /// The client of a user.
    User,
    /// An application server, a webhook or a bot.
    Application {
        /// The `client_msg_id` that an earlier attempt may have had.
        earlier: Option<ClientMsgId>,
        writer: Writer,
    },
}

/// The key or the webhook that writes an entry. Both names are empty for a client.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Writer {
    pub(super) key_name: String,
    pub(super) webhook_name: String,
}

/// An append with a valid form.
pub(super) struct Request {
    pub(super) group: GroupId,
    /// For entries of an application, the id that no user has.
    pub(super) sender: UserId,
    /// An application acts, and not a user.
    pub(super) by_application: bool,
    pub(super) writer: Writer,
    pub(super) subject: Option<UserId>,
    pub(super) kind: Kind,
    pub(super) client_msg_id: Option<ClientMsgId>,
    pub(super) append: Append,
    pub(super) poll: Option<PollRules>,
    pub(super) proposed: Hlc,
}

impl Request {
    /// Checks everything that needs no state.
    pub(super) fn check(
        step: &Step,
        group: GroupId,
        append: Append,
        poll: Option<PollRules>,
        source: &Source,
    ) -> Result<Self, Fault> {
        let invalid = |error: &dyn std::fmt::Display| Fault::new(Code::Invalid, error.to_string());
        MessageId::from_slice(&append.id).map_err(|e| invalid(&e))?;
        let by_application = *source != Source::User && append.sender.is_empty();
        let sender = match by_application {
            true => keys::dedup::user_of(&append.sender),
            false => UserId::from_slice(&append.sender),
        };
        let sender = sender.map_err(|e| invalid(&e))?;
        let subject = match append.subject.len() {
            0 => None,
            _ => Some(UserId::from_slice(&append.subject).map_err(|e| invalid(&e))?),
        };
        let client_msg_id = match append.client_msg_id.len() {
            0 => None,
            _ => Some(ClientMsgId::from_slice(&append.client_msg_id).map_err(|e| invalid(&e))?),
        };
        let kind = Kind::try_from(append.kind)
            .map_err(|_| Fault::new(Code::Invalid, format!("unknown kind {}", append.kind)))?;
        if append.salt.len() != SALT_LEN {
            return Err(invalid(&format!("the salt must have {SALT_LEN} bytes")));
        }
        if append.body.len() > limits::BODY_MAX {
            let detail = format!(
                "the body has {} bytes, the limit is {}",
                append.body.len(),
                limits::BODY_MAX
            );
            return Err(Fault::new(Code::TooLarge, detail));
        }
        if append.mentions.len() > limits::MENTIONS_MAX {
            let detail = format!(
                "an entry can have at most {} mentions",
                limits::MENTIONS_MAX
            );
            return Err(Fault::new(Code::TooLarge, detail));
        }
        let speaks = matches!(kind, Kind::Message | Kind::Action | Kind::Notice);
        if append.mentions_all && !speaks {
            return Err(invalid(
                &"only messages, actions and notices can mention all members",
            ));
        }
        for mention in &append.mentions {
            UserId::from_slice(mention).map_err(|e| invalid(&e))?;
        }
        Ok(Self {
            group,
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
            proposed: step.proposed,
        })
    }

    /// The user whom the command changes: the subject, or else the sender.
    pub(super) fn subject(&self) -> UserId {
        self.subject.unwrap_or(self.sender)
    }

    /// Decodes the body, which the server must be able to read.
    pub(super) fn body<M: prost::Message + Default>(&self) -> Result<M, Fault> {
        if self.append.cipher != Cipher::None as i32 {
            return Err(Fault::new(
                Code::Invalid,
                "entries of this kind cannot be encrypted",
            ));
        }
        M::decode(self.append.body.clone()).map_err(|error| {
            Fault::new(Code::Invalid, format!("the body does not decode: {error}"))
        })
    }
}

/// The read cursor that a message implies: its sender has read the log up to
/// it. Followers derive this cursor too, so it is never pushed.
#[must_use]
pub fn implied_cursor(header: &EntryHeader) -> Option<(UserId, CursorValue)> {
    if !header.countable {
        return None;
    }
    let sender = UserId::from_slice(&header.sender).ok()?;
    let cursor = CursorValue {
        seq: header.seq,
        count: header.count,
        at_all: header.at_all,
    };
    Some((sender, cursor))
}

/// The header of the entry that `append` makes, before it has a place in the
/// log.
#[must_use]
pub fn unplaced(append: &Append, nick: &str) -> EntryHeader {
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
        countable: matches!(append.kind(), Kind::Message | Kind::Action),
        mentions_all: append.mentions_all,
        mentions: append.mentions.clone(),
        thread: append.thread,
        target: append.target,
        reply_to: append.reply_to,
        expires_at_ms: append.expires_at_ms,
        cipher: append.cipher,
        subject: append.subject.clone(),
        holds: append.holds,
        ..EntryHeader::default()
    }
}

impl ChatMachine {
    /// Appends the entry of `request`, with `nick` as the name of the sender.
    pub(super) fn commit(
        &mut self,
        step: &Step,
        request: &Request,
        nick: &str,
    ) -> Result<EntryHeader, ApplyError> {
        let append = &request.append;
        // The name of an application is in `sender_name`.
        let nick = if request.by_application { "" } else { nick };
        let nick = match self.apply_version() >= version::APPLY_CHAT {
            true => sender_name(append, nick, self.text_unit()),
            false => nick,
        };
        let mut header = unplaced(append, nick);
        header.key_name.clone_from(&request.writer.key_name);
        header.webhook_name.clone_from(&request.writer.webhook_name);
        if !header.webhook_name.is_empty() {
            header.nick = entry::webhook_nick(nick, &header.webhook_name);
        }
        if self.apply_version() < version::APPLY_CHAT {
            header.holds = 0;
        }
        let header = self.place(
            step,
            request.group,
            header,
            append.salt.clone(),
            append.body.clone(),
        )?;
        self.remember(request, &header);
        Ok(header)
    }

    /// Gives `header` its place after the head of the group, and seals the
    /// entry.
    pub(super) fn place(
        &mut self,
        step: &Step,
        group: GroupId,
        mut header: EntryHeader,
        salt: Bytes,
        body: Bytes,
    ) -> Result<EntryHeader, ApplyError> {
        let head = self.view.head(&group)?.unwrap_or_default();
        let previous = previous_chain(step, &group, &head)?;
        let last = Hlc::from_u64(head.hlc);
        let counts = Running {
            count: head.count,
            at_all: head.at_all,
        }
        .advance(header.countable, header.mentions_all);
        header.seq = head.seq + 1;
        let hlc = step.proposed.max(last.next());
        header.hlc = hlc.as_u64();
        if header.id.is_empty() {
            // No edge has assigned an id, so derive one from the HLC of the
            // entry.
            let node = step.at.leader;
            header.id = MessageId { hlc, node }.to_bytes();
        }
        header.epoch = Some(self.epoch_of(step, &group)?);
        header.count = counts.count;
        header.at_all = counts.at_all;
        let sealed = entry::seal(&previous, &header, salt, body);
        let head = Head {
            seq: header.seq,
            hlc: header.hlc,
            chain: sealed.chain.clone(),
            count: header.count,
            at_all: header.at_all,
            epoch: header.epoch,
            ..head
        };
        self.view
            .push_entry(group, &previous, sealed, head, implied_cursor(&header));
        Ok(header)
    }

    /// The answer to a committed command.
    pub(super) fn committed(header: &EntryHeader) -> Answer {
        Ok(Ok(Outcome {
            result: Some(outcome::Result::Committed(Committed {
                seq: header.seq,
                hlc: header.hlc,
                id: header.id.clone(),
                duplicate: false,
                read_count: implied_cursor(header).map_or(0, |(_, cursor)| cursor.count),
            })),
        }))
    }
}

fn previous_chain(step: &Step, group: &GroupId, head: &Head) -> Result<Chain, ApplyError> {
    if head.seq == 0 {
        return Ok(entry::genesis(&step.cluster, group));
    }
    entry::chain_from(&head.chain).map_err(|error| ApplyError::Corrupt {
        group: *group,
        what: error.to_string(),
    })
}
