//! Conversations of two: ordinary groups in which a block works as in a direct chat.

use crate::UserId;
use crate::proto::{
    BlockEffect, ContactValue, GroupKind, GroupValue, MemberAuthority, MemberStatus,
};

impl GroupValue {
    /// Whether this row allows the group to be a conversation of two. The rows of the members
    /// decide the rest.
    #[must_use]
    pub fn may_be_pair(&self) -> bool {
        self.kind() == GroupKind::Group
            && self.member_count == 2
            && (self.owner.is_empty() || self.may_have_admins_as_pair())
            && !self.open
            && !self.dissolved
    }

    /// Whether the group can be a conversation of two although one of its members is an owner or
    /// admin. True if an application has given the group a key, or if it has no room for a third
    /// member. Any other group with an admin is run by its users, and may grow.
    #[must_use]
    pub fn may_have_admins_as_pair(&self) -> bool {
        !self.key.is_empty() || self.member_cap == 2
    }

    /// The other member, if this is a conversation of two and `user` is one of them.
    #[must_use]
    pub fn peer_of(&self, user: UserId) -> Option<UserId> {
        match self.pair.as_slice() {
            [one, peer] | [peer, one] if one[..] == user.as_bytes()[..] => {
                UserId::from_slice(peer).ok()
            }
            _ => None,
        }
    }
}

impl ContactValue {
    /// Builds the effect that tells a conversation of two whether `by` blocks `user`. `self` is the
    /// contact row that `by` keeps about `user`.
    #[must_use]
    pub fn block_effect(&self, by: UserId, user: UserId) -> BlockEffect {
        BlockEffect {
            user: user.to_bytes(),
            blocked: self.blocked,
            hlc: self.blocked_hlc,
            by: by.to_bytes(),
        }
    }
}

impl MemberAuthority {
    /// Whether this is a member of a conversation of two whom the other member has blocked. The
    /// row of a former member can still have the block, which then means nothing.
    #[must_use]
    pub fn is_blocked(&self) -> bool {
        self.blocked_until_ms > 0 && self.status() == MemberStatus::Member
    }

    /// Until when a mute or a block keeps the member from writing, in milliseconds since 1970.
    #[must_use]
    pub fn silenced_until_ms(&self) -> u64 {
        match self.is_blocked() {
            true => self.muted_until_ms.max(self.blocked_until_ms),
            false => self.muted_until_ms,
        }
    }
}
