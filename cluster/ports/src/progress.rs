//! A member's read and delivery positions in a group.

use folkmoot_wire::UserId;
use folkmoot_wire::proto::CursorChange;

/// The positions that an edge reports for a member. A seq of 0 means no change.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Progress {
    /// The last entry that the member has read.
    pub read: u64,
    /// Whether the member had read receipts turned off when they read that entry.
    pub is_hidden: bool,
    /// The last message that has reached a device of the member.
    pub delivered: u64,
}

impl Progress {
    /// Merges two reports, and keeps the higher value of each position.
    #[must_use]
    pub fn merge(self, other: Self) -> Self {
        let (read, is_hidden) = (self.read, self.is_hidden).max((other.read, other.is_hidden));
        Self {
            read,
            is_hidden,
            delivered: self.delivered.max(other.delivered),
        }
    }

    /// Converts these positions into the `CursorChange` of a command, for `user`.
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
