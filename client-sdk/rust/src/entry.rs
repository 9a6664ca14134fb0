//! An entry of a group's log.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::entry::{Chain, EntryError, chain_from, holds};
use folkmoot_wire::proto::{
    Cipher, Content, EntryHeader, Kind, ProfileBody, SealedEntry, Streaming,
};
use folkmoot_wire::{ClientMsgId, GroupId, MessageId, UserId};
use prost::Message;

use crate::unreadable::{Opening, SignedWith, Unreadable, cipher_of, opening_of};

/// A verified entry: its seq and its chain continue from the previous entry.
#[derive(Debug, Clone, PartialEq)]
pub struct Entry {
    /// The group.
    pub group: GroupId,
    /// The header.
    pub header: EntryHeader,
    /// The body, as the sender sent it. Empty if `erased`. In an encrypted conversation it is the
    /// plain one, unless the entry is [unreadable](Entry::unreadable).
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
    /// Creates an entry without verifying its chain, for when the preceding entries are not
    /// available.
    pub(crate) fn unproven(group: GroupId, sealed: &SealedEntry) -> Result<Self, EntryError> {
        let (header, chain) = (sealed.decode_header()?, chain_from(&sealed.chain)?);
        Ok(Self::received(group, header, sealed, chain, false))
    }

    /// Creates an entry from what a node sent. Every such entry must pass through here, so that a
    /// node cannot forge one that looks decrypted.
    pub(crate) fn received(
        group: GroupId,
        header: EntryHeader,
        sealed: &SealedEntry,
        chain: Chain,
        follows: bool,
    ) -> Self {
        let mut entry = Self {
            group,
            header,
            body: sealed.body.clone(),
            chain,
            erased: sealed.is_erased(),
            follows,
        };
        if group.is_encrypted()
            && entry.has_content()
            && (entry.erased || entry.header.cipher != Cipher::Mls as i32)
        {
            entry.header.cipher = cipher_of(Err(Unreadable::NotEncrypted));
            entry.body = Bytes::new();
        }
        entry
    }

    fn has_content(&self) -> bool {
        matches!(
            self.kind(),
            Kind::Message | Kind::Action | Kind::Notice | Kind::Edit
        )
    }

    /// Whether and how this entry was decrypted. `None` if it has no encrypted content.
    fn opening(&self) -> Option<Opening> {
        let is_encrypted = self.group.is_encrypted() && self.has_content() && !self.erased;
        is_encrypted.then(|| opening_of(self.header.cipher))
    }

    /// Why this device cannot read this message or edit of an encrypted conversation.
    #[must_use]
    pub fn unreadable(&self) -> Option<Unreadable> {
        self.opening()?.err()
    }

    /// Which keys have signed this message or edit of an encrypted conversation.
    #[must_use]
    pub fn signed_with(&self) -> Option<SignedWith> {
        self.opening()?.ok()
    }

    /// Removes the sender's nick and the body, as required when the sender's personal data is
    /// erased.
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

    /// The state of a streamed message (a text written piece by piece) as of this message or edit.
    /// Always `Streaming::None` in an encrypted conversation, because a node could otherwise write
    /// into its messages.
    #[must_use]
    pub fn streaming(&self) -> Streaming {
        match self.group.is_encrypted() || self.erased {
            true => Streaming::None,
            false => self.header.streaming(),
        }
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

    /// When this message's timer for disappearing ends, in milliseconds since 1970. The group's
    /// retention period may delete it earlier.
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
    /// and for unreadable or erased entries.
    #[must_use]
    pub fn text(&self) -> Option<String> {
        self.content().map(|content| content.text)
    }

    /// The text to display. `None` if it is only a fallback that describes other content, such as a
    /// poll.
    pub(crate) fn shown_text(&self) -> Option<String> {
        let content = self.content().filter(|content| !content.fallback);
        content.map(|content| content.text)
    }

    /// The content of a message, action, notice or edit.
    pub(crate) fn content(&self) -> Option<Content> {
        let is_plain = self
            .opening()
            .map_or(self.header.cipher == 0, |opening| opening.is_ok());
        if !self.has_content() || self.erased || !is_plain {
            return None;
        }
        let mut content = Content::decode(self.body.clone()).ok()?;
        // The node that took this message did not support polls. Nobody can vote, so show the
        // fallback text.
        if content.poll.is_some() && self.header.holds & holds::POLL == 0 {
            content.poll = None;
            content.fallback = false;
        }
        if content.packet.is_some()
            && (self.header.holds & holds::PACKET == 0 || self.group.is_encrypted())
        {
            content.packet = None;
            content.fallback = false;
        }
        Some(content)
    }
}
