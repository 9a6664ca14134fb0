//! Checks whether a user may run a command. The edge checks the same rules
//! earlier, but only this check is binding.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{GroupValue, MemberAuthority, MemberSelf, MemberStatus, Role};
use folkmoot_wire::{Code, Fault, GroupId, UserId, without};

use super::sequence::Request;
use super::{ApplyError, ChatMachine};

/// The state of a member, or of a user who is not one.
#[derive(Debug, Clone, Default)]
pub(super) struct MemberState {
    pub(super) authority: MemberAuthority,
    pub(super) own: MemberSelf,
}

impl MemberState {
    pub(super) fn status(&self) -> MemberStatus {
        self.authority.status()
    }

    pub(super) fn is_member(&self) -> bool {
        self.status() == MemberStatus::Member
    }

    /// Other users get the answer for a group that does not exist, so that they
    /// learn nothing.
    pub(super) fn must_be_member(&self) -> Result<(), Fault> {
        match self.status() {
            MemberStatus::Member => Ok(()),
            MemberStatus::Banned => Err(Code::Banned.into()),
            MemberStatus::None | MemberStatus::Left => Err(Code::NotFound.into()),
        }
    }

    pub(super) fn rank(&self) -> i32 {
        if self.is_member() {
            self.authority.role
        } else {
            Role::None as i32
        }
    }
}

/// The sender of a command, and the group that the command changes.
pub(super) struct Actor {
    pub(super) group: GroupValue,
    pub(super) sender: MemberState,
}

/// The result of a check. A refusal is not an error of apply.
pub(super) type Checked<T> = Result<Result<T, Fault>, ApplyError>;

impl ChatMachine {
    pub(super) fn member_state(
        &mut self,
        group: &GroupId,
        user: &UserId,
    ) -> Result<MemberState, ApplyError> {
        let value = self.member(group, user)?.unwrap_or_default();
        without!(BanAtApply => {
            let mut authority = value.authority.unwrap_or_default();
            if authority.status() == MemberStatus::Banned {
                authority.set_status(MemberStatus::Member);
                authority.role = Role::Member as i32;
            }
            let own = value.self_.unwrap_or_default();
            return Ok(MemberState { authority, own });
        });
        Ok(MemberState {
            authority: value.authority.unwrap_or_default(),
            own: value.self_.unwrap_or_default(),
        })
    }

    /// The state of the sender. An application has the rights of an owner in every group.
    pub(super) fn sender_state(&mut self, request: &Request) -> Result<MemberState, ApplyError> {
        if !request.by_application {
            return self.member_state(&request.group, &request.sender);
        }
        Ok(MemberState {
            authority: MemberAuthority {
                status: MemberStatus::Member as i32,
                role: Role::Owner as i32,
                visible_from: 1,
                ..MemberAuthority::default()
            },
            own: MemberSelf::default(),
        })
    }

    /// Returns the group if it exists and is not dissolved.
    pub(super) fn active_group(&mut self, request: &Request) -> Checked<GroupValue> {
        Ok(match self.group_value(&request.group)? {
            None => Err(Code::NotFound.into()),
            Some(value) if value.dissolved => Err(Code::Dissolved.into()),
            Some(value) => Ok(value),
        })
    }

    /// Requires that the sender is a member of an active group.
    pub(super) fn require_member(&mut self, request: &Request) -> Checked<Actor> {
        let sender = self.sender_state(request)?;
        if let Err(fault) = sender.must_be_member() {
            return Ok(Err(fault));
        }
        Ok(self
            .active_group(request)?
            .map(|group| Actor { group, sender }))
    }

    /// Requires a member who may post now.
    pub(super) fn require_poster(&mut self, request: &Request) -> Checked<Actor> {
        let actor = match self.require_member(request)? {
            Ok(actor) => actor,
            refused => return Ok(refused),
        };
        if actor.sender.rank() < Role::Member as i32 {
            return Ok(Err(Fault::new(
                Code::Forbidden,
                "read-only members cannot post",
            )));
        }
        let now = self.log_time(request)?.millis();
        let until = actor.sender.authority.muted_until_ms;
        if until > now {
            let detail = format!("muted until {until} ms");
            return Ok(Err(Fault::new(Code::Muted, detail).retry_after(until - now)));
        }
        Ok(Ok(actor))
    }

    /// Requires a member with at least the role `least`.
    pub(super) fn require_role(&mut self, request: &Request, least: Role) -> Checked<Actor> {
        Ok(match self.require_member(request)? {
            Ok(actor) if actor.sender.rank() < least as i32 => Err(Code::Forbidden.into()),
            checked => checked,
        })
    }

    /// Requires an admin whose rank is higher than the rank of the subject.
    pub(super) fn require_rank_above_subject(
        &mut self,
        request: &Request,
    ) -> Checked<(Actor, MemberState)> {
        let actor = match self.require_role(request, Role::Admin)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        let subject = self.member_state(&request.group, &request.subject())?;
        if subject.rank() >= actor.sender.rank() {
            return Ok(Err(Fault::new(
                Code::Forbidden,
                "only possible for members with a lower role",
            )));
        }
        Ok(Ok((actor, subject)))
    }

    /// The HLC that the next entry would get. Apply uses no other time.
    pub(super) fn log_time(&mut self, request: &Request) -> Result<Hlc, ApplyError> {
        let last = self.view.last_hlc(&request.group)?;
        Ok(request.proposed.max(Hlc::from_u64(last).next()))
    }
}
