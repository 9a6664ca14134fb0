//! What applications read about keys.

use folkmoot_wire::{Code, DeviceId, Fault, UserId};

/// Whether this device has the keys of its user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyState {
    /// The user has none: set them up.
    NoKeys,
    /// The user has keys, and this device needs a link or the recovery key.
    Locked,
    /// The same, because the user has ended this device.
    Ended,
    /// It has them.
    Ready,
}

/// A device of this user that has the keys.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyDevice {
    /// The device.
    pub id: DeviceId,
    /// As the device has named itself.
    pub name: String,
    /// Whether it is this one.
    pub is_this: bool,
    /// Whether it came after this one, and the user has not seen it here. Tell the user.
    pub is_new: bool,
    /// It was in use at this time, in milliseconds since 1970. A device renews it every 30 days.
    pub renewed_ms: u64,
}

/// What two people compare to know that nobody stands between them.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct SafetyNumber {
    /// Twelve groups of five digits, the same on both sides.
    pub digits: String,
    /// Whether the user has compared a number with this contact, on this device.
    pub compared: bool,
    /// Whether the contact has other keys since. Nothing is sent until the user confirms them.
    pub changed: bool,
}

/// Whether this device can write in an encrypted conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyAccess {
    /// It can.
    Ready,
    /// It lacks the keys of its user.
    NoKeys,
    /// A member must let this user in.
    Waiting,
    /// Compared contacts have other keys, which the user must confirm.
    Unconfirmed,
    /// The keys of the conversation are unusable: an admin must restart them.
    Stuck,
    /// The other side of a direct chat has no device with keys.
    Alone,
}

impl KeyAccess {
    /// Says why this device cannot write, and what helps.
    pub(crate) fn require_ready(self) -> Result<(), Fault> {
        let detail = match self {
            Self::Ready => return Ok(()),
            Self::NoKeys => {
                "this device has no keys: set them up, link it, or enter the recovery key"
            }
            Self::Waiting => {
                "nobody has let you into this encrypted conversation yet: ask a member"
            }
            Self::Unconfirmed => {
                "a contact whose safety number you have compared has new keys: confirm them first"
            }
            Self::Stuck => "the keys of this conversation are damaged: an admin must restart them",
            Self::Alone => "the other user has no device with keys: use a normal conversation",
        };
        Err(Fault::new(Code::Forbidden, detail))
    }
}

/// The keys of one conversation.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyStatus {
    /// Whether this device can write.
    pub access: KeyAccess,
    /// The users for whom this device encrypts. Show them: the list of members comes from a node.
    pub readers: Vec<UserId>,
    /// The members who read nothing until somebody lets them in.
    pub waiting: Vec<UserId>,
    /// The contacts whose new keys this user must confirm.
    pub unconfirmed: Vec<UserId>,
    /// The last 500 changes of the readers that this device has seen, the oldest one first. Show them
    /// as lines: unlike joins, no node can hide them.
    pub changes: Vec<KeyChange>,
}

/// A change of who can read a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyChange {
    /// What has happened.
    pub kind: KeyChangeKind,
    /// To whom.
    pub user: UserId,
    /// The seq of the entry after which it belongs.
    pub behind: u64,
}

/// What has happened to a reader. Stores keep the numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyChangeKind {
    /// The user reads from here on.
    Joined = 0,
    /// The user reads no further.
    Left = 1,
    /// The user has another device.
    NewDevice = 2,
    /// The user has other keys, and another safety number.
    NewKeys = 3,
    /// A device has entered in the user's name although nobody let it in. It goes before the next
    /// message.
    Intruder = 4,
}

impl KeyChange {
    /// Bytes of a stored change.
    pub(super) const BYTES: usize = 25;

    pub(super) fn to_bytes(self) -> Vec<u8> {
        [
            &[self.kind as u8][..],
            &self.behind.to_be_bytes(),
            self.user.as_bytes(),
        ]
        .concat()
    }

    pub(super) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        use KeyChangeKind::{Intruder, Joined, Left, NewDevice, NewKeys};
        let (kind, rest) = bytes.split_first()?;
        let (behind, user) = rest.split_first_chunk()?;
        Some(Self {
            kind: *[Joined, Left, NewDevice, NewKeys, Intruder].get(usize::from(*kind))?,
            user: UserId::from_slice(user).ok()?,
            behind: u64::from_be_bytes(*behind),
        })
    }
}
