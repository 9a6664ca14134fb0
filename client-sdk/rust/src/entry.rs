//! An entry of a group's log.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::entry::{Chain, EntryError, chain_from, holds};
use folkmoot_wire::proto::{Content, EntryHeader, Kind, ProfileBody, SealedEntry};
use folkmoot_wire::{ClientMsgId, GroupId, MessageId, UserId};
use prost::Message;

/// A verified entry: its seq and its chain continue from the previous entry.
#[derive(Debug, Clone, PartialEq)]
pub struct Entry {
    /// The group.
    pub group: GroupId,
    /// The header.
    pub header: EntryHeader,
    /// The body, as the sender sent it. Empty if `erased`.
    pub body: Bytes,
    /// The value of the chain at this entry.
    pub chain: Chain,
    /// Whether the body was erased. The chain still proves the header.
    pub erased: bool,
    /// Whether this entry directly follows the previous one in this stream.
    /// `false` for the first entry of a stream that does not continue the last
    /// one, and after missing entries (`Event::HistoryGone`) or a replaced
    /// history (`Event::HistoryReset`).
    pub follows: bool,
}

impl Entry {
    /// An entry without the ones before it, which could prove it.
    pub(crate) fn unproven(group: GroupId, sealed: &SealedEntry) -> Result<Self, EntryError> {
        Ok(Self {
            group,
            header: sealed.decode_header()?,
            body: sealed.body.clone(),
            chain: chain_from(&sealed.chain)?,
            erased: sealed.is_erased(),
            follows: false,
        })
    }

    /// Removes nick and body, as the erasure of a person demands.
    pub(crate) fn blank(&mut self) {
        self.header.nick.clear();
        self.header.blank = true;
        self.body = Bytes::new();
        self.erased = true;
    }

    /// The position in the log.
    #[must_use]
    pub fn seq(&self) -> u64 {
        self.header.seq
    }

    /// The kind of the entry. Kinds that this version does not know are
    /// [`Kind::Unspecified`].
    #[must_use]
    pub fn kind(&self) -> Kind {
        Kind::try_from(self.header.kind).unwrap_or(Kind::Unspecified)
    }

    /// The sender. `None` for the system.
    #[must_use]
    pub fn sender(&self) -> Option<UserId> {
        UserId::from_slice(&self.header.sender).ok()
    }

    /// The nick of the sender at the time of this entry.
    #[must_use]
    pub fn nick(&self) -> &str {
        &self.header.nick
    }

    /// The id of the message.
    #[must_use]
    pub fn id(&self) -> Option<MessageId> {
        MessageId::from_slice(&self.header.id).ok()
    }

    /// The id that the sender assigned. `None` for the system.
    #[must_use]
    pub fn client_msg_id(&self) -> Option<ClientMsgId> {
        ClientMsgId::from_slice(&self.header.client_msg_id).ok()
    }

    /// The time, by the clock of the log.
    #[must_use]
    pub fn hlc(&self) -> Hlc {
        Hlc::from_u64(self.header.hlc)
    }

    /// When the timer of this message ends, in milliseconds since 1970. The period of its group
    /// may end earlier.
    #[must_use]
    pub fn disappears_at_ms(&self) -> Option<u64> {
        Some(self.header.erase_at_ms).filter(|ms| *ms > 0)
    }

    /// Whether this entry changes how long the group keeps its messages.
    pub(crate) fn sets_period(&self) -> bool {
        let body = || ProfileBody::decode(self.body.clone()).ok()?.settings;
        self.kind() == Kind::Profile && body().is_some_and(|change| change.sets_period())
    }

    /// The text of a message, action, notice or edit. `None` for other kinds,
    /// and for encrypted or erased entries.
    #[must_use]
    pub fn text(&self) -> Option<String> {
        self.content().map(|content| content.text)
    }

    /// The text, unless it only says in words what else the message contains.
    pub(crate) fn shown_text(&self) -> Option<String> {
        let content = self.content().filter(|content| !content.fallback);
        content.map(|content| content.text)
    }

    /// The content of a message, action, notice or edit.
    pub(crate) fn content(&self) -> Option<Content> {
        let has_content = matches!(
            self.kind(),
            Kind::Message | Kind::Action | Kind::Notice | Kind::Edit
        );
        if !has_content || self.erased || self.header.cipher != 0 {
            return None;
        }
        let mut content = Content::decode(self.body.clone()).ok()?;
        // A node that did not know polls took the message. Nobody can vote, so show the words.
        if content.poll.is_some() && self.header.holds & holds::POLL == 0 {
            content.poll = None;
            content.fallback = false;
        }
        if content.packet.is_some() && self.header.holds & holds::PACKET == 0 {
            content.packet = None;
            content.fallback = false;
        }
        Some(content)
    }
}
