//! What the rest of the client asks of the keys of encrypted conversations. Only the feature
//! `encryption` implements it, so that a node links no MLS.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::proto::{EncryptionMode, Send as SendRequest};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::sync::watch;
use tokio::task::JoinHandle;

use crate::core::messages::Message;
use crate::core::outbox::LocalId;
use crate::core::reactions::ResponseKeys;
use crate::core::versions::Version;
use crate::entry::Entry;
use crate::error::Result;
use crate::unreadable::SignedWith;

/// What the engine has learned.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(not(feature = "encryption"), allow(dead_code))]
pub(crate) enum KeyNews {
    Connected(UserId, EncryptionMode),
    Disconnected,
    /// The keys of a group have changed, or with the self group, the user's devices.
    Changed(GroupId),
    /// The present key must encrypt nothing more, as after a member has gone.
    Ended(GroupId),
}

/// How long a reader waits for missing keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Patience {
    /// A few seconds, and not at all without a session.
    Brief,
    /// As long as calls take.
    OneAttempt,
    /// Until the nodes have answered. Without keys, for a while.
    Endless,
}

/// How the application gets a message.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(not(feature = "encryption"), allow(dead_code))]
pub(crate) enum Showing<'a> {
    /// In the view that holds this token.
    InView(&'a Message, &'a Arc<()>),
    /// An edit of a message that the view does not have.
    PastView(&'a Entry),
    /// An entry of the log, also an edit.
    InStream(&'a Entry),
    LookedUp(&'a Message),
}

pub(crate) trait Keys: ResponseKeys {
    fn note(&self, news: KeyNews);

    /// Reports when further entries may open.
    fn changes(&self) -> watch::Receiver<()>;

    /// Opens an entry if this device has all that it needs.
    fn open_at_once(&self, entry: &mut Entry);

    /// Opens the entries of one group, or marks them with the reason. It is a task, because a reader
    /// who stops polling must not hold a lock.
    fn open(self: Arc<Self>, entries: Vec<Entry>, patience: Patience) -> JoinHandle<Vec<Entry>>;

    /// Encrypts a message of the outbox, after a rekey if that is due. Answers with a command.
    fn encrypt(self: Arc<Self>, local: LocalId, group: GroupId, send: SendRequest);

    /// Remembers which message the application has got for a seq, which no signature covers.
    fn note_shown(&self, showing: Showing<'_>);

    /// The versions of that message. Empty if the application has got different messages.
    fn shown(&self, group: GroupId, seq: u64) -> Option<Vec<Version>>;

    /// Whether the key that this device has now opens an entry, which is not opened yet.
    fn has_key_of(&self, entry: &Entry) -> bool;

    /// What proves to others who wrote an entry, which is not opened yet.
    fn proof(&self, entry: &Entry) -> Option<Bytes>;

    fn encrypt_reaction(&self, message: &Entry, emoji: &str) -> Result<String>;

    fn encrypt_draft(&self, group: GroupId, text: &str) -> Result<String>;

    fn open_draft(&self, group: GroupId, encrypted: &str) -> Option<String>;

    fn encrypt_piece(
        &self,
        key: &[u8; 32],
        index: u64,
        is_last: bool,
        plain: &[u8],
    ) -> Result<Vec<u8>>;

    fn open_piece(
        &self,
        key: &[u8; 32],
        index: u64,
        is_last: bool,
        encrypted: &[u8],
    ) -> Option<Vec<u8>>;
}

/// The refusal of a client without keys.
pub(crate) fn turned_off() -> Fault {
    let detail =
        "this client has no encrypted conversations: turn `encryption` on when you create it";
    Fault::new(Code::Forbidden, detail)
}

/// Refuses a reaction or a vote that a node could read: it may have made the key of the message.
pub(crate) fn require_trusted_key(message: &Entry) -> Result<()> {
    match message.signed_with() {
        Some(SignedWith::Unconfirmed | SignedWith::NonReader) => {
            let detail = "nothing proves that a reader of this conversation wrote the message, so a node might read your response: nothing was sent";
            Err(Fault::new(Code::Forbidden, detail).into())
        }
        _ => Ok(()),
    }
}
