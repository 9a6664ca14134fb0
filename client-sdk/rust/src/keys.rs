//! The interface through which the rest of the client uses the keys of encrypted conversations.
//! Only the feature `encryption` implements it, so that a node need not link MLS.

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

/// A notification from the engine to the keyring.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(not(feature = "encryption"), allow(dead_code))]
pub(crate) enum KeyNews {
    Connected(UserId, EncryptionMode),
    Disconnected,
    /// The keys of a group have changed. For the self group, it means that the user's devices have
    /// changed.
    Changed(GroupId),
    /// The group's current key must not be used for further messages, for example because a member
    /// has left.
    Ended(GroupId),
}

/// How long a reader waits for missing keys.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Patience {
    /// Waits a few seconds, or not at all if the client has no session.
    Brief,
    /// Waits until one attempt to fetch the keys has succeeded or failed.
    OneAttempt,
    /// Retries until the nodes have answered. A device without its user's keys waits only for a
    /// while.
    Endless,
}

/// How the application gets a message.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(not(feature = "encryption"), allow(dead_code))]
pub(crate) enum Showing<'a> {
    /// The message is shown in a view. The `Arc` lives as long as that view is open.
    InView(&'a Message, &'a Arc<()>),
    /// A view has received this edit, but has not loaded the message that it changes.
    PastView(&'a Entry),
    /// An entry of the log, delivered by a stream. It can be an edit.
    InStream(&'a Entry),
    /// The application has fetched the message outside of a view or a stream.
    LookedUp(&'a Message),
}

/// Encrypts and decrypts for encrypted conversations. The keyring implements it.
pub(crate) trait Keys: ResponseKeys {
    /// Tells the keyring about a session or a change of keys.
    fn note(&self, news: KeyNews);

    /// Returns a receiver that is notified when more entries may have become decryptable.
    fn changes(&self) -> watch::Receiver<()>;

    /// Decrypts an entry in place, if this device already has all that it needs.
    fn open_at_once(&self, entry: &mut Entry);

    /// Decrypts entries of one group, and marks each one that fails with the reason. It runs as a
    /// task, so that a reader who stops polling cannot hold a lock.
    fn open(self: Arc<Self>, entries: Vec<Entry>, patience: Patience) -> JoinHandle<Vec<Entry>>;

    /// Encrypts a message of the outbox, after a rekey if one is due. The result arrives as
    /// `Command::Encrypted`.
    fn encrypt(self: Arc<Self>, local: LocalId, group: GroupId, send: SendRequest);

    /// Remembers which message the application was given for a seq, because no signature covers the
    /// seq.
    fn note_shown(&self, showing: Showing<'_>);

    /// Returns the versions of the message that the application was given for `seq`. Empty if it
    /// was given conflicting messages.
    fn shown(&self, group: GroupId, seq: u64) -> Option<Vec<Version>>;

    /// Whether the key that this device has now can decrypt `entry`, which must still be encrypted.
    fn has_key_of(&self, entry: &Entry) -> bool;

    /// Returns the data that proves to others who wrote `entry`, which must still be encrypted.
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

    /// Decrypts one piece of a file. `None` if it fails authentication.
    fn open_piece(
        &self,
        key: &[u8; 32],
        index: u64,
        is_last: bool,
        encrypted: &[u8],
    ) -> Option<Vec<u8>>;
}

/// The error for an encrypted conversation when this client has encryption turned off.
pub(crate) fn turned_off() -> Fault {
    let detail =
        "this client has no encrypted conversations: turn `encryption` on when you create it";
    Fault::new(Code::Forbidden, detail)
}

/// Fails if a node could read a reaction or a vote on this message, because the node may have made
/// the message's key itself.
pub(crate) fn require_trusted_key(message: &Entry) -> Result<()> {
    match message.signed_with() {
        Some(SignedWith::Unconfirmed | SignedWith::NonReader) => {
            let detail = "nothing proves that a reader of this conversation wrote the message, so a node might read your response: nothing was sent";
            Err(Fault::new(Code::Forbidden, detail).into())
        }
        _ => Ok(()),
    }
}
