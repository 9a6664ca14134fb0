//! How far the entries of a group have got with one member.

use folkmoot_wire::UserId;
use folkmoot_wire::proto::CursorChange;

/// What an edge reports about a member. A seq of 0 means no news.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Progress {
    /// The last entry that the member has read.
    pub read: u64,
    /// The member read it with receipts turned off.
    pub is_hidden: bool,
    /// The last message that has reached a device of the member.
    pub delivered: u64,
}

impl Progress {
    /// The further positions of both.
    #[must_use]
    pub fn merge(self, other: Self) -> Self {
        let (read, is_hidden) = (self.read, self.is_hidden).max((other.read, other.is_hidden));
        Self {
            read,
            is_hidden,
            delivered: self.delivered.max(other.delivered),
        }
    }

    /// The same as a part of a command.
    #[must_use]
    pub fn change_of(self, user: UserId) -> CursorChange {
        CursorChange {
            user: user.to_bytes(),
            seq: self.read,
            hidden: self.is_hidden,
            delivered: self.delivered,
        }
    }
}
