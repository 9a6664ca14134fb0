//! What a device has made of an encrypted entry.

use std::fmt;

use folkmoot_wire::proto::Cipher;

/// Why this device cannot show a message of an encrypted conversation. As a text, it says why and
/// what happens next.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Unreadable {
    /// This device lacks the keys of its user: link it, or enter the recovery key.
    NoKeys,
    /// The client is still asking for a key. A view shows the message when it has arrived.
    KeyPending,
    /// The message is for keys that the user has lost, or from a time in which the user waited.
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
    /// Whether the message can still open. A stream gives it only once, and so waits.
    pub(crate) fn may_pass(self) -> bool {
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

/// Which keys of its sender had signed a message when this device opened it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum SignedWith {
    /// The present ones.
    Current,
    /// Keys that the sender has replaced. Mark the message.
    Former,
    /// Keys that this user has not confirmed. Mark the message.
    Unconfirmed,
    /// Those of a user whom this device has never seen among the readers of the group: a former
    /// member, or an account of a node. Mark the message.
    NonReader,
}

pub(crate) type Opening = Result<SignedWith, Unreadable>;

/// Applications and archives build an `Entry` from its fields, so it can get no further one. Its
/// `header.cipher` has the result instead, as a number that the protocol does not use. Archives keep
/// these numbers.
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
