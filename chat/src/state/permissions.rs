//! Checks whether membership and role let a user run a command. An edge may run such a check
//! earlier, but only the one here is binding. The rights of a user's kind are not checked here: see
//! `docs/design/permissions.md`.

use std::sync::Arc;

use folkmoot_wire::error::Reason;
use folkmoot_wire::proto::{
    EntryHeader, GroupKind, GroupValue, Kind, MemberAuthority, MemberSelf, MemberStatus,
    MemberValue, Role,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, bans, version, without};

use super::group::Group;
pub(crate) use super::member_state::MemberState;
use super::request::Request;
use crate::answer::{ApplyError, Checked, refuse};

/// The member who sends a command, and the row of the group that the command changes.
pub(crate) struct Actor {
    pub(crate) group: Arc<GroupValue>,
    pub(crate) sender: Arc<MemberState>,
}

impl Actor {
    /// A copy of the row of the group, to change it.
    pub(crate) fn group_value(&self) -> GroupValue {
        GroupValue::clone(&self.group)
    }

    /// The name of the sender in the group.
    pub(crate) fn nick(&self) -> &str {
        &self.sender.own.nick
    }
}

impl Group<'_> {
    /// The state of a user in this group, whether a member or not.
    pub(crate) fn member(&mut self, user: UserId) -> Result<MemberState, ApplyError> {
        let value: MemberValue = self.row_or_default(RowKey::Member(user))?;
        without!(BanAtApply => {
            let mut authority = value.authority.unwrap_or_default();
            if authority.status() == MemberStatus::Banned {
                authority.set_status(MemberStatus::Member);
                authority.role = Role::Member as i32;
            }
            let own = value.self_.unwrap_or_default();
            return Ok(MemberState { authority, own });
        });
        let mut authority = value.authority.unwrap_or_default();
        if authority.status() == MemberStatus::Banned {
            authority.set_status(bans::status_at(&authority, self.proposed().millis()));
        }
        Ok(MemberState {
            authority,
            own: value.self_.unwrap_or_default(),
        })
    }

    /// The state of the sender. An application has the rights of an owner in every group.
    pub(crate) fn sender(&mut self, request: &Request) -> Result<MemberState, ApplyError> {
        if !request.by_application {
            return self.member(request.sender);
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

    /// Requires that a user is a member, and that the group is not dissolved.
    pub(crate) fn active_member(&mut self, user: UserId) -> Checked<MemberState> {
        let member = self.member(user)?;
        Ok(Arc::unwrap_or_clone(self.actor(Arc::new(member))?.sender))
    }

    /// Requires that the sender is a member, and that the group is not dissolved.
    pub(crate) fn require_member(&mut self, request: &Request) -> Checked<Actor> {
        let (id, user) = (self.id, request.sender);
        if request.by_application {
            let application = self.sender(request)?;
            return self.actor(Arc::new(application));
        }
        if let Some(sender) = self.state.view.cached_member(id, user) {
            return self.actor(sender);
        }
        let sender = Arc::new(self.member(user)?);
        // Non-members are not cached, because a ban can expire without a change of the row.
        if sender.is_member() {
            self.state.view.cache_member(id, user, Arc::clone(&sender));
        }
        self.actor(sender)
    }

    /// Requires that `sender` is a member of a group that is not dissolved. Outsiders get
    /// `not_found`, as if the group did not exist, so that they learn nothing.
    fn actor(&mut self, sender: Arc<MemberState>) -> Checked<Actor> {
        match sender.status() {
            MemberStatus::Member => {}
            MemberStatus::Banned => return Err(Code::Banned.into()),
            MemberStatus::None | MemberStatus::Left => return Err(Code::NotFound.into()),
        }
        match self.shared_value()? {
            None => Err(Code::NotFound.into()),
            Some(group) if group.dissolved => Err(Code::Dissolved.into()),
            Some(group) => Ok(Actor { group, sender }),
        }
    }

    /// Requires a member who may post now.
    pub(crate) fn require_poster(&mut self, request: &Request) -> Checked<Actor> {
        let actor = self.require_member(request)?;
        if actor.sender.rank() < Role::Member as i32 {
            return refuse(Code::Forbidden, "read-only members cannot post");
        }
        actor.sender.require_unmuted(self.next_hlc()?)?;
        Ok(actor)
    }

    /// Requires a member with at least the role `least`.
    pub(crate) fn require_role(&mut self, request: &Request, least: Role) -> Checked<Actor> {
        let actor = self.require_member(request)?;
        if actor.sender.rank() < least as i32 {
            return Err(Code::Forbidden.into());
        }
        Ok(actor)
    }

    /// Requires an admin whose rank is higher than the rank of the subject. Also returns the state
    /// of the subject.
    pub(crate) fn require_rank_above_subject(
        &mut self,
        request: &Request,
    ) -> Checked<(Actor, MemberState)> {
        let actor = self.require_role(request, Role::Admin)?;
        let subject = self.member(request.subject())?;
        if subject.rank() >= actor.sender.rank() {
            let detail = "only possible for members with a lower role";
            return refuse(Code::Forbidden, detail);
        }
        Ok((actor, subject))
    }

    /// Requires the self group of a user who is not erased.
    pub(crate) fn require_self_group(&mut self) -> Checked<()> {
        self.require_any_self_group()?;
        match self.is_erased()? {
            true => refuse(Code::UserDisabled, "this person is erased"),
            false => Ok(()),
        }
    }

    /// Requires that this is an existing self group, even that of an erased user. A self group is
    /// created a moment after its user.
    pub(crate) fn require_any_self_group(&mut self) -> Checked<()> {
        match self.value()? {
            Some(value) if value.kind() == GroupKind::Self_ => Ok(()),
            _ => Err(Code::NotFound.into()),
        }
    }

    /// The message with this seq, if the user can see it.
    pub(crate) fn visible_message(
        &mut self,
        user: UserId,
        seq: u64,
    ) -> Result<Option<EntryHeader>, ApplyError> {
        if seq < self.member(user)?.authority.visible_from {
            return Ok(None);
        }
        let header = self.header(seq)?;
        Ok(header.filter(|header| matches!(header.kind(), Kind::Message | Kind::Action)))
    }

    /// The message with this seq, if the user can see it and it can begin a thread. For an archived
    /// message, the header may have only the fields of its position.
    pub(crate) fn thread_root(
        &mut self,
        user: UserId,
        seq: u64,
    ) -> Result<Option<EntryHeader>, ApplyError> {
        if seq == 0 || seq < self.member(user)?.authority.visible_from {
            return Ok(None);
        }
        let has_header = self.archived_headers.iter().any(|it| it.seq == seq);
        Ok(match self.part_with(seq)?.filter(|_| !has_header) {
            Some(part) => part.position(seq).filter(|_| part.can_begin_thread(seq)),
            None => self.header(seq)?.filter(EntryHeader::can_begin_thread),
        })
    }

    /// Requires that the user can see the message with this seq.
    pub(crate) fn target(&mut self, user: UserId, seq: u64) -> Checked<EntryHeader> {
        let message = self.visible_message(user, seq)?;
        if message.is_none() && self.is_archived(seq)? {
            let detail = match self.supports(version::APPLY_17) {
                true => Reason::ARCHIVED.detail,
                false => "the message is archived: it can only be read, answered or recalled",
            };
            return refuse(Code::TargetNotFound, detail);
        }
        Ok(message.ok_or(Code::TargetNotFound)?)
    }
}
