//! What a group knows about one user.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{MemberAuthority, MemberSelf, MemberStatus, Role};
use folkmoot_wire::{Code, Fault};

/// A user's membership and own settings in a group. Non-members have such a state too.
#[derive(Debug, Clone, Default)]
pub(crate) struct MemberState {
    pub(crate) authority: MemberAuthority,
    pub(crate) own: MemberSelf,
}

impl MemberState {
    pub(crate) fn status(&self) -> MemberStatus {
        self.authority.status()
    }

    pub(crate) fn is_member(&self) -> bool {
        self.status() == MemberStatus::Member
    }

    /// The user's role as a number that rises with its rights; `Role::None` for a non-member.
    pub(crate) fn rank(&self) -> i32 {
        if self.is_member() {
            self.authority.role
        } else {
            Role::None as i32
        }
    }

    /// Whether the user is an admin or the owner.
    pub(crate) fn is_admin(&self) -> bool {
        self.rank() >= Role::Admin as i32
    }

    /// The role that remains after a member leaves. A read-only member stays
    /// read-only, and cannot post again by leaving and joining.
    pub(crate) fn role_after_leaving(&self) -> Role {
        match self.authority.role() {
            role if self.authority.left_by_deletion => role,
            Role::ReadOnly => Role::ReadOnly,
            _ => Role::None,
        }
    }

    /// The role of a user who joins, or joins again.
    pub(crate) fn role_on_joining(&self) -> Role {
        match self.role_after_leaving() {
            Role::ReadOnly => Role::ReadOnly,
            _ => Role::Member,
        }
    }

    /// Refuses a blocked member of a conversation of two, with the error that their messages get.
    pub(crate) fn require_unblocked(&self, now: Hlc) -> Result<(), Fault> {
        match self.authority.is_blocked() {
            true => self.require_unmuted(now),
            false => Ok(()),
        }
    }

    /// Refuses a member who is muted or blocked at this time.
    pub(crate) fn require_unmuted(&self, now: Hlc) -> Result<(), Fault> {
        let (now, until) = (now.millis(), self.authority.silenced_until_ms());
        if until > now {
            let detail = format!("muted until {until} ms");
            return Err(Fault::new(Code::Muted, detail).retry_after(until - now));
        }
        Ok(())
    }
}
