//! A member of a group: a part that entries decide, and a part that the member chooses.

use crate::hlc::Hlc;
use crate::without;

/// Whether a user is in the group. The numbers are those of the protocol.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[repr(u8)]
pub enum Status {
    /// The user was never a member.
    #[default]
    None = 0,
    /// The user is a member.
    Member = 1,
    /// The user left or was removed.
    Left = 2,
    /// The user was banned.
    Banned = 3,
}

/// The permissions of a member. The numbers are those of the protocol; each role includes
/// the permissions of the previous ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[repr(u8)]
pub enum Role {
    /// No permissions.
    #[default]
    None = 0,
    /// May read.
    ReadOnly = 1,
    /// May read and post.
    Member = 2,
    /// May manage members.
    Admin = 3,
    /// Owns the group.
    Owner = 4,
}

impl Status {
    /// Reads a number; `None` if this build does not know it.
    #[must_use]
    pub fn from_number(number: i32) -> Option<Self> {
        Some(match number {
            0 => Self::None,
            1 => Self::Member,
            2 => Self::Left,
            3 => Self::Banned,
            _ => return None,
        })
    }
}

impl Role {
    /// Reads a number; `None` if this build does not know it.
    #[must_use]
    pub fn from_number(number: i32) -> Option<Self> {
        Some(match number {
            0 => Self::None,
            1 => Self::ReadOnly,
            2 => Self::Member,
            3 => Self::Admin,
            4 => Self::Owner,
            _ => return None,
        })
    }
}

/// The part that only the group's log decides.
///
/// **Merge law**: the maximum in the order of the fields, beginning with `seq` and
/// `quiet`. Two correct values with the same `(seq, quiet)` differ at most in `removed_from_call`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
#[allow(clippy::struct_excessive_bools, reason = "the fields of a stored row")]
pub struct Authority {
    /// The entry that wrote the value, or the last entry before the value was written; 0
    /// if it was never written.
    pub seq: u64,
    /// 0 if that entry wrote the value. Otherwise the number of this change among the
    /// group's changes without an entry since then.
    pub quiet: u64,
    /// Whether the user is a member, left or is banned.
    pub status: Status,
    /// The permissions.
    pub role: Role,
    /// The member may not post before this time, in milliseconds since 1970; 0 if it may
    /// post.
    pub muted_until_ms: u64,
    /// The first entry that the member may see.
    pub visible_from: u64,
    /// The entry at which the join put the member's cursor; 0 if it did not.
    pub cursor_base: u64,
    /// When the member last posted in slow mode, in milliseconds since 1970; 0 if it
    /// never did.
    pub posted_ms: u64,
    /// If `seq` is only that of a message of the member: the seq at which the other
    /// fields changed. 0 if they changed at `seq`.
    pub changed_seq: u64,
    /// Whether another user added the member, which has posted nothing since.
    pub only_added: bool,
    /// When the ban of a banned user ends, in milliseconds since 1970; 0 if it never does.
    pub banned_until_ms: u64,
    /// The seq of the last call from which an admin has removed the member; 0 if there is none.
    pub removed_from_call: u64,
    /// Whether a ban has ended the membership, and the user has not joined since.
    pub banned_as_member: bool,
    /// Whether the team has added the user when it last joined.
    pub added_by_team: bool,
    /// Whether the team has ended the membership, and the user has not joined since.
    pub removed_by_team: bool,
}

impl Authority {
    /// The later value.
    #[must_use]
    pub fn merge(&self, other: &Self) -> Self {
        *self.max(other)
    }
}

/// The part that the member writes, at any edge.
///
/// **Merge law**: the last writer by `(hlc, node)` wins; a maximum in the order of the
/// fields. A node uses each timestamp only once, so two correct values with the same
/// `(hlc, node)` are equal.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct SelfPart {
    /// Timestamp of the edge that accepted the change.
    pub hlc: Hlc,
    /// The node of that edge.
    pub node: u32,
    /// The member's nick in this group.
    pub nick: String,
    /// Whether the member wants no notifications.
    pub muted: bool,
    /// Whether the member wants the group at the top of the list.
    pub pinned: bool,
    /// Whether the member hides the group from the list.
    pub hidden: bool,
    /// Which messages notify the member. The numbers are those of the protocol.
    pub notify: i32,
}

impl SelfPart {
    /// The later value.
    #[must_use]
    pub fn merge(&self, other: &Self) -> Self {
        self.max(other).clone()
    }
}

/// A member row.
///
/// **Merge law**: both parts merge by their own laws; neither affects the other.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub struct Member {
    /// The part that entries decide.
    pub authority: Authority,
    /// The part that the member chooses.
    pub own: SelfPart,
}

impl Member {
    /// Merges both parts.
    #[must_use]
    pub fn merge(&self, other: &Self) -> Self {
        without!(AuthorityOverSelf => {
            return if self.own >= other.own { self.clone() } else { other.clone() };
        });
        Self {
            authority: self.authority.merge(&other.authority),
            own: self.own.merge(&other.own),
        }
    }

    /// Whether the user is a member now.
    #[must_use]
    pub fn is_member(&self) -> bool {
        self.authority.status == Status::Member
    }
}
