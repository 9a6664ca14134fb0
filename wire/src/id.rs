//! Ids. Each id contains the place where it was created, sorts by this place, and has a
//! single text form.
//!
//! The id of a user or group has 16 bytes: region (2), slot (2), class (1), unique part
//! (11), big-endian, so that the ids of one slot are neighbours in a store. The text
//! consists of the letter of the class and 24 base-32 characters for the other 15 bytes.

use std::fmt;
use std::str::FromStr;

use bytes::Bytes;

use crate::id_text;

/// Implements the text form of an id: `$letter`, then `$len` base-32 characters for `self.$bytes`.
macro_rules! text_form {
    ($name:ident, $what:literal, $letter:literal, $len:literal, $($bytes:tt)+) => {
        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                write!(f, "{}{}", $letter, crate::id_text::encode(&self.$($bytes)+))
            }
        }

        impl std::fmt::Debug for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                std::fmt::Display::fmt(self, f)
            }
        }

        impl std::str::FromStr for $name {
            type Err = IdError;
            fn from_str(text: &str) -> Result<Self, IdError> {
                let hint = concat!(
                    "use ", $letter, " and ", $len, " of the characters 0-9 a-z without i l o u"
                );
                let bad = || IdError::Text { what: $what, text: text.into(), hint };
                let id = text.strip_prefix($letter).and_then(crate::id_text::decode);
                let id: [u8; Self::LEN] = id.ok_or_else(bad)?;
                Self::from_slice(&id)
            }
        }
    };
}

mod message;
mod object;

pub use message::{ClientMsgId, MessageId};
pub use object::ObjectId;

/// Why bytes or a text are not an id.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdError {
    /// The wrong number of bytes.
    #[error("a {what} must have {expected} bytes, but has {got}")]
    Length {
        what: &'static str,
        expected: usize,
        got: usize,
    },
    /// The byte or the letter of the class does not belong to this kind of id.
    #[error("invalid {what}: unknown class {class:?}")]
    Class { what: &'static str, class: String },
    /// The text has the wrong length or contains characters outside the base-32 alphabet.
    #[error("invalid {what} {text:?}: {hint}")]
    Text {
        what: &'static str,
        text: String,
        hint: &'static str,
    },
}

/// Checks the length of the binary form of a `what`.
fn exactly<const N: usize>(what: &'static str, bytes: &[u8]) -> Result<[u8; N], IdError> {
    bytes.try_into().map_err(|_| IdError::Length {
        what,
        expected: N,
        got: bytes.len(),
    })
}

macro_rules! number_id {
    ($(#[$doc:meta])* $name:ident, $repr:ty) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
        pub struct $name(pub $repr);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl FromStr for $name {
            type Err = std::num::ParseIntError;
            fn from_str(text: &str) -> Result<Self, Self::Err> {
                text.parse().map(Self)
            }
        }
    };
}

number_id!(
    /// A node. The meta shard assigns the number when the node joins. 0 belongs to no node.
    NodeId,
    u32
);
number_id!(
    /// A region. The meta shard assigns the number. 0 belongs to no region.
    RegionId,
    u16
);
number_id!(
    /// A shard: a range of slots of one region. 0 is the meta shard.
    ShardId,
    u32
);
number_id!(
    /// A slot in the key space of a region.
    Slot,
    u16
);
number_id!(
    /// A device. The device itself draws the number once, at random.
    DeviceId,
    u64
);

impl ShardId {
    /// The meta shard.
    pub const META: Self = Self(0);
}

/// The type of thing that an id identifies. The binary form stores it as a byte, and the text form
/// as its first letter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[repr(u8)]
pub enum Class {
    /// An ordinary group.
    Group = 1,
    /// A direct group, derived from its two users.
    Direct = 2,
    /// The private group of a user, derived from the user's id.
    SelfGroup = 3,
    /// A user.
    User = 4,
    /// An ordinary group whose messages only the devices of its members can read.
    EncryptedGroup = 5,
    /// A direct group whose messages only the devices of its two users can read.
    EncryptedDirect = 6,
}

impl Class {
    fn from_byte(byte: u8) -> Option<Self> {
        Some(match byte {
            1 => Self::Group,
            2 => Self::Direct,
            3 => Self::SelfGroup,
            4 => Self::User,
            5 => Self::EncryptedGroup,
            6 => Self::EncryptedDirect,
            _ => return None,
        })
    }

    fn letter(self) -> char {
        match self {
            Self::Group => 'g',
            Self::Direct => 'd',
            Self::SelfGroup => 's',
            Self::User => 'u',
            Self::EncryptedGroup => 'e',
            Self::EncryptedDirect => 'x',
        }
    }

    fn from_letter(letter: char) -> Option<Self> {
        Some(match letter {
            'g' => Self::Group,
            'd' => Self::Direct,
            's' => Self::SelfGroup,
            'u' => Self::User,
            'e' => Self::EncryptedGroup,
            'x' => Self::EncryptedDirect,
            _ => return None,
        })
    }
}

const CLASS_AT: usize = 4;
const PLACED_LEN: usize = 16;
/// The unique part of a record's id begins with these bytes, and ends with the kind of the record.
/// The unique parts of ordinary groups are random.
const RECORD: [u8; 10] = [0; 10];
const RECORD_SLOT: Slot = Slot(0x0a0d);
const AUDIT_LOG: u8 = 1;
const REPORTS: u8 = 2;
const HELD_COPIES: u8 = 3;

fn placed(region: RegionId, slot: Slot, class: Class, unique: [u8; 11]) -> [u8; PLACED_LEN] {
    let mut id = [0; PLACED_LEN];
    id[0..2].copy_from_slice(&region.0.to_be_bytes());
    id[2..4].copy_from_slice(&slot.0.to_be_bytes());
    id[CLASS_AT] = class as u8;
    id[5..16].copy_from_slice(&unique);
    id
}

macro_rules! placed_id {
    ($(#[$doc:meta])* $name:ident, $what:literal, $($class:pat_param)|+) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name([u8; PLACED_LEN]);

        impl $name {
            /// Length of the binary form, in bytes.
            pub const LEN: usize = PLACED_LEN;

            /// Reads the binary form.
            ///
            /// # Errors
            /// If the length or the class does not match this kind of id.
            pub fn from_slice(bytes: &[u8]) -> Result<Self, IdError> {
                let id: [u8; PLACED_LEN] = exactly($what, bytes)?;
                match Class::from_byte(id[CLASS_AT]) {
                    Some($($class)|+) => Ok(Self(id)),
                    _ => Err(IdError::Class { what: $what, class: id[CLASS_AT].to_string() }),
                }
            }

            /// The binary form.
            #[must_use]
            pub fn as_bytes(&self) -> &[u8; PLACED_LEN] {
                &self.0
            }

            /// The binary form as a field of a message.
            #[must_use]
            pub fn to_bytes(&self) -> Bytes {
                Bytes::copy_from_slice(&self.0)
            }

            /// The region in which this id was created.
            #[must_use]
            pub fn region(&self) -> RegionId {
                RegionId(u16::from_be_bytes([self.0[0], self.0[1]]))
            }

            /// The slot of this id within its region.
            #[must_use]
            pub fn slot(&self) -> Slot {
                Slot(u16::from_be_bytes([self.0[2], self.0[3]]))
            }

            /// The type of thing that this id identifies.
            #[must_use]
            pub fn class(&self) -> Class {
                Class::from_byte(self.0[CLASS_AT]).unwrap_or(Class::Group)
            }

            /// The bytes that distinguish this id from the others in its slot.
            #[must_use]
            pub fn unique(&self) -> [u8; 11] {
                let mut unique = [0; 11];
                unique.copy_from_slice(&self.0[5..]);
                unique
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                let mut rest = [0; 15];
                rest[..4].copy_from_slice(&self.0[..4]);
                rest[4..].copy_from_slice(&self.0[5..]);
                write!(f, "{}{}", self.class().letter(), id_text::encode(&rest))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl FromStr for $name {
            type Err = IdError;
            fn from_str(text: &str) -> Result<Self, IdError> {
                let bad = |hint| IdError::Text { what: $what, text: text.into(), hint };
                let mut chars = text.chars();
                let class = match chars.next().and_then(Class::from_letter) {
                    Some(class) if matches!(class, $($class)|+) => class,
                    _ => return Err(bad("the first letter must be that of this kind of id")),
                };
                let rest: [u8; 15] = id_text::decode(chars.as_str())
                    .ok_or_else(|| bad("use a letter and 24 of the characters 0-9 a-z without i l o u"))?;
                let mut id = [0; PLACED_LEN];
                id[..4].copy_from_slice(&rest[..4]);
                id[CLASS_AT] = class as u8;
                id[5..].copy_from_slice(&rest[4..]);
                Ok(Self(id))
            }
        }
    };
}

placed_id!(
    /// A user.
    UserId,
    "user id",
    Class::User
);
placed_id!(
    /// A conversation: an ordinary, direct or self group.
    GroupId,
    "group id",
    Class::Group
        | Class::Direct
        | Class::SelfGroup
        | Class::EncryptedGroup
        | Class::EncryptedDirect
);

impl UserId {
    /// Creates the id of a user of `region`; `unique` must be random.
    #[must_use]
    pub fn new(region: RegionId, slot: Slot, unique: [u8; 11]) -> Self {
        Self(placed(region, slot, Class::User, unique))
    }

    /// The private group of the user, in the user's own slot.
    #[must_use]
    pub fn self_group(&self) -> GroupId {
        GroupId(placed(
            self.region(),
            self.slot(),
            Class::SelfGroup,
            self.unique(),
        ))
    }
}

impl GroupId {
    /// Creates the id of an ordinary group in `region`; `unique` must be random.
    #[must_use]
    pub fn new(region: RegionId, slot: Slot, unique: [u8; 11]) -> Self {
        Self(placed(region, slot, Class::Group, unique))
    }

    /// The direct group of two users, in any order. It belongs to the slot of the smaller
    /// id.
    #[must_use]
    pub fn direct(one: &UserId, other: &UserId) -> Self {
        let (a, b) = if one <= other {
            (one, other)
        } else {
            (other, one)
        };
        let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 direct group");
        hasher.update(a.as_bytes());
        hasher.update(b.as_bytes());
        let mut unique = [0; 11];
        unique.copy_from_slice(&hasher.finalize().as_bytes()[..11]);
        Self(placed(a.region(), a.slot(), Class::Direct, unique))
    }

    /// Like [`GroupId::new`], for an encrypted group.
    #[must_use]
    pub fn new_encrypted(region: RegionId, slot: Slot, unique: [u8; 11]) -> Self {
        Self(placed(region, slot, Class::EncryptedGroup, unique))
    }

    /// The encrypted chat of two users. Only its class differs from [`GroupId::direct`].
    #[must_use]
    pub fn encrypted_direct(one: &UserId, other: &UserId) -> Self {
        let mut id = Self::direct(one, other);
        id.0[CLASS_AT] = Class::EncryptedDirect as u8;
        id
    }

    /// Whether only the devices of its members can read its messages.
    #[must_use]
    pub fn is_encrypted(&self) -> bool {
        matches!(self.class(), Class::EncryptedGroup | Class::EncryptedDirect)
    }

    /// Whether this is a direct group, encrypted or not.
    #[must_use]
    pub fn is_direct(&self) -> bool {
        matches!(self.class(), Class::Direct | Class::EncryptedDirect)
    }

    /// Whether this is the plain or the encrypted direct group of these two users.
    #[must_use]
    pub fn is_direct_of(&self, one: &UserId, other: &UserId) -> bool {
        *self == Self::direct(one, other) || *self == Self::encrypted_direct(one, other)
    }

    /// Whether this is an ordinary group, encrypted or not, or a record.
    #[must_use]
    pub fn is_group(&self) -> bool {
        matches!(self.class(), Class::Group | Class::EncryptedGroup)
    }

    /// The record with the audit log of a region.
    #[must_use]
    pub fn audit_log(region: RegionId) -> Self {
        Self::record(region, AUDIT_LOG)
    }

    /// The id of the record with the reports that a region has received, and their cases.
    #[must_use]
    pub fn reports(region: RegionId) -> Self {
        Self::record(region, REPORTS)
    }

    /// The id of a region's record with the recalled messages that legal holds keep.
    #[must_use]
    pub fn held_copies(region: RegionId) -> Self {
        Self::record(region, HELD_COPIES)
    }

    /// Whether this is the record of reports of its region.
    #[must_use]
    pub fn is_reports(&self) -> bool {
        *self == Self::reports(self.region())
    }

    /// Whether this is a record with copies of messages.
    #[must_use]
    pub fn keeps_evidence(&self) -> bool {
        self.is_reports() || *self == Self::held_copies(self.region())
    }

    fn record(region: RegionId, number: u8) -> Self {
        let mut unique = [number; 11];
        unique[..RECORD.len()].copy_from_slice(&RECORD);
        Self::new(region, RECORD_SLOT, unique)
    }

    /// Whether this is a record: a log without members, into which only nodes write.
    #[must_use]
    pub fn is_record(&self) -> bool {
        self.slot() == RECORD_SLOT
            && self.class() == Class::Group
            && self.unique().starts_with(&RECORD)
    }

    /// The user to whom this private group belongs.
    #[must_use]
    pub fn self_user(&self) -> Option<UserId> {
        (self.class() == Class::SelfGroup)
            .then(|| UserId::new(self.region(), self.slot(), self.unique()))
    }
}

#[cfg(test)]
mod tests;
