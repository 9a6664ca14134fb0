//! The result of decrypting an entry on this device: which keys signed it, or why it is unreadable.

use std::fmt;

use folkmoot_wire::proto::Cipher;

/// Why this device cannot show a message of an encrypted conversation. Its `Display` text tells the
/// user why, and what happens next.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unreadable {
    /// This device lacks the keys of its user: link it, or enter the recovery key.
    NoKeys,
    /// The client is still fetching the key. A view shows the message once the key has arrived.
    KeyPending,
    /// The message was encrypted for keys that the user has lost, or while the user was waiting to
    /// be let into the conversation.
    BeforeKeys,
    /// The user's copy of the key is wrong.
    BadKey,
    /// The sender has not signed the message.
    Forged,
    /// The key does not open the message: its body or its header was changed.
    Damaged,
    /// The message arrived without encryption, so a node may have written it.
    NotEncrypted,
}

impl Unreadable {
    /// Whether the message may still become readable. A stream delivers each message only once, so
    /// it waits in that case.
    pub(crate) fn is_transient(self) -> bool {
        matches!(self, Self::KeyPending | Self::NoKeys)
    }
}

impl fmt::Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::NoKeys => "This device has no keys. Link it, or enter your recovery key.",
            Self::KeyPending => "The key is on its way. The message appears when it has arrived.",
            Self::BeforeKeys => "This was not written for your present keys. Ask the sender to send it again.",
            Self::BadKey => "Your key for this message is damaged. Ask the sender to send it again.",
            Self::Forged => "The sender has not signed this message. Ask whether they wrote it.",
            Self::Damaged => "This message is damaged. Ask the sender to send it again.",
            Self::NotEncrypted => "This message was not encrypted, and stays hidden. Ask the sender whether they wrote it.",
        })
    }
}

/// Which of its sender's keys had signed a message, as known when this device decrypted it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum SignedWith {
    /// The sender's current keys.
    Current,
    /// Keys that the sender has replaced. Show the message with a warning.
    Former,
    /// Keys that this user has not confirmed. Show the message with a warning.
    Unconfirmed,
    /// The keys of a user whom this device has never seen among the readers of the group: a former
    /// member, or an account of a node. Show the message with a warning.
    NonReader,
}

/// The result of decrypting an entry.
pub(crate) type Opening = Result<SignedWith, Unreadable>;

/// The number in `header.cipher` that stands for each result of decryption. `Entry` cannot get a
/// field for the result, because applications and archives build it from its fields. The protocol
/// does not use the negative numbers. Archives store these numbers.
const CIPHERS: [(i32, Opening); 11] = [
    (-1, Ok(SignedWith::Current)),
    (-2, Ok(SignedWith::Former)),
    (-3, Ok(SignedWith::Unconfirmed)),
    (-4, Ok(SignedWith::NonReader)),
    (Cipher::Mls as i32, Err(Unreadable::KeyPending)),
    (Cipher::None as i32, Err(Unreadable::NotEncrypted)),
    (-10, Err(Unreadable::NoKeys)),
    (-11, Err(Unreadable::BeforeKeys)),
    (-12, Err(Unreadable::BadKey)),
    (-13, Err(Unreadable::Forged)),
    (-14, Err(Unreadable::Damaged)),
];

pub(crate) fn opening_of(cipher: i32) -> Opening {
    let found = CIPHERS.iter().find(|(number, _)| *number == cipher);
    found.map_or(Err(Unreadable::Damaged), |(_, opening)| *opening)
}

pub(crate) fn cipher_of(opening: Opening) -> i32 {
    let found = CIPHERS.iter().find(|(_, known)| *known == opening);
    found.map_or(Cipher::None as i32, |(number, _)| *number)
}
