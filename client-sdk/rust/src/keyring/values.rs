//! What applications read about keys.

use folkmoot_wire::{Code, DeviceId, Fault, UserId};

/// Whether this device has the keys of its user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyState {
    /// The user has no keys yet: set them up.
    NoKeys,
    /// The user has keys, and this device needs a link or the recovery key.
    Locked,
    /// The user has revoked this device. As with `Locked`, it needs a link or the recovery key.
    Ended,
    /// This device has the keys.
    Ready,
}

/// A device of this user that has the keys.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyDevice {
    /// The device.
    pub id: DeviceId,
    /// The name that the device has given itself.
    pub name: String,
    /// Whether it is the current device.
    pub is_this: bool,
    /// Whether the device was added after the current one, and the user has not yet seen it here.
    /// If so, tell the user.
    pub is_new: bool,
    /// A time at which the device was in use, in milliseconds since 1970. A device renews this
    /// value every 30 days.
    pub renewed_ms: u64,
}

/// The number that two people compare to rule out a man in the middle.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct SafetyNumber {
    /// Twelve groups of five digits, the same on both sides.
    pub digits: String,
    /// Whether the user has compared a number with this contact, on this device.
    pub compared: bool,
    /// Whether the contact's keys have changed since the comparison. Nothing is sent until the user
    /// confirms the new keys.
    pub changed: bool,
}

/// Whether this device can write in an encrypted conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyAccess {
    /// This device can write.
    Ready,
    /// This device lacks its user's keys.
    NoKeys,
    /// A member must let this user in.
    Waiting,
    /// The keys of contacts whose safety number the user has compared have changed, and the user
    /// must confirm them.
    Unconfirmed,
    /// The keys of the conversation are unusable: an admin must restart them.
    Stuck,
    /// The other side of a direct chat has no device with keys.
    Alone,
}

impl KeyAccess {
    /// Succeeds for `Ready`. Otherwise returns an error that says why this device cannot write, and
    /// what helps.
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
    /// The users for whom this device encrypts. Show this list, because the list of members comes
    /// from a node, which could falsify it.
    pub readers: Vec<UserId>,
    /// The members who cannot read anything until somebody lets them in.
    pub waiting: Vec<UserId>,
    /// The contacts whose new keys this user must confirm.
    pub unconfirmed: Vec<UserId>,
    /// The last 500 changes of the readers that this device has seen, oldest first. Show them as
    /// lines in the conversation: unlike joins, no node can hide them.
    pub changes: Vec<KeyChange>,
}

/// A change of who can read a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct KeyChange {
    /// What has happened.
    pub kind: KeyChangeKind,
    /// The user whom the change concerns.
    pub user: UserId,
    /// The seq of the entry after which to show the change.
    pub behind: u64,
}

/// What has happened to a reader. The numeric values are stored, so they must not change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum KeyChangeKind {
    /// The user can read from here on.
    Joined = 0,
    /// The user cannot read from here on.
    Left = 1,
    /// The user has added a device.
    NewDevice = 2,
    /// The user has new keys, and therefore a new safety number.
    NewKeys = 3,
    /// A device has entered in the user's name although nobody let it in. It is removed before the
    /// next message.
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
