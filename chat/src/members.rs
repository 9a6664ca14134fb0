//! Entries that change the members of a group and their roles.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    CursorValue, EntryHeader, GroupKind, GroupValue, JoinBody, Kind, MemberAuthority, MemberSelf,
    MemberStatus, MuteBody, RenameBody, Role, RoleBody,
};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, UserId, limits};

use super::authority::{Actor, Checked, MemberState};
use super::group::{Age, Stamp, named};
use super::sequence::Request;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

impl ChatMachine {
    /// A join of a current member changes nothing and makes no entry. A join of
    /// a large group makes no entry either.
    pub(super) fn join(&mut self, step: &Step, request: &Request) -> Answer {
        let unit = self.text_unit();
        let body: JoinBody = match request.body().and_then(|body| check_nick(body, unit)) {
            Ok(body) => body,
            Err(fault) => return Ok(Err(fault)),
        };
        let group = match self.may_join(request)? {
            Ok(group) => group,
            Err(fault) => return Ok(Err(fault)),
        };
        let user = request.subject();
        let before = self.member_state(&request.group, &user)?;
        if before.is_member() {
            return done();
        }
        if before.status() == MemberStatus::Banned {
            return refuse(Code::Banned, "");
        }
        if group.member_count >= group.member_cap {
            return refuse(Code::GroupFull, format!("{} members", group.member_cap));
        }
        if self.allows_bulk_joins(&group) {
            return self.bulk_join(step, request, group, &before, body.nick);
        }
        let nick = if user == request.sender {
            body.nick.clone()
        } else {
            self.sender_state(request)?.own.nick
        };
        let header = self.commit(step, request, &nick)?;
        let visible_from = if group.history_from_join {
            header.seq
        } else {
            1
        };
        let begins_here = group.history_from_join;
        let authority = MemberAuthority {
            seq: header.seq,
            status: MemberStatus::Member as i32,
            role: self.role_on_joining(&before) as i32,
            visible_from,
            muted_until_ms: before.authority.muted_until_ms,
            quiet: 0,
            cursor_base: match begins_here {
                true => header.seq,
                false => before.authority.cursor_base,
            },
            posted_ms: before.authority.posted_ms,
            changed_seq: 0,
            only_added: self.is_only_added(request, user)
                && !self.has_asked(&request.group, user)?,
        };
        let own = named(Stamp::of(&header), &before.own, body.nick);
        self.put_member(request.group, user, authority, own)?;
        if begins_here {
            // Entries that a member cannot see are not unread.
            let cursor = CursorValue {
                seq: header.seq,
                count: header.count,
                at_all: header.at_all,
            };
            self.put_cursor(request.group, user, cursor)?;
        }
        let group = self.admitted(request, Age::of(&header), group)?;
        self.put_group_value(
            request.group,
            GroupValue {
                seq: header.seq,
                quiet: 0,
                member_count: group.member_count + 1,
                ..group
            },
        )?;
        self.update_group_list(request.group, user, Age::of(&header), true)?;
        Self::committed(&header)
    }

    /// Whether the sender alone decided that `user` becomes a member. Other
    /// members must not see the presence of a user who was only added or
    /// written to.
    pub(super) fn is_only_added(&self, request: &Request, user: UserId) -> bool {
        user != request.sender && !request.by_application
    }

    /// Every user may join an open group, and invited users a closed one. Admins may also add
    /// other users, and so may all members if the rules of the group say so.
    fn may_join(&mut self, request: &Request) -> Checked<GroupValue> {
        let Some(group) = self.group_value(&request.group)? else {
            return Ok(Err(Code::NotFound.into()));
        };
        let sender = self.sender_state(request)?;
        let invited = self.is_invited(request)?;
        let unknown = sender.status() == MemberStatus::None && !group.open;
        if group.kind() != GroupKind::Group || (unknown && !invited) {
            // For an outsider without an invitation, a closed group does not exist.
            return Ok(Err(Code::NotFound.into()));
        }
        if group.dissolved {
            return Ok(Err(Code::Dissolved.into()));
        }
        if request.subject() == request.sender {
            return Ok(if group.open || invited || sender.is_member() {
                Ok(group)
            } else {
                Err(Code::Forbidden.into())
            });
        }
        Ok(if Self::may_add(&group, sender.rank()) {
            Ok(group)
        } else if sender.is_member() {
            Err(Code::Forbidden.into())
        } else {
            Err(Code::NotFound.into())
        })
    }

    /// A leave of a user who is not a member changes nothing and makes no
    /// entry.
    pub(super) fn leave(&mut self, step: &Step, request: &Request) -> Answer {
        let user = request.subject();
        let before = self.member_state(&request.group, &user)?;
        let actor = if user == request.sender {
            if matches!(before.status(), MemberStatus::Left | MemberStatus::Banned) {
                return done();
            }
            if self.leave_dissolved(request, &before)? {
                return done();
            }
            if before.rank() == Role::Owner as i32 {
                return refuse(
                    Code::Forbidden,
                    "an owner cannot leave: make another member the owner first, or dissolve the group",
                );
            }
            self.require_member(request)?
        } else {
            self.require_rank_above_subject(request)?
                .map(|(actor, _)| actor)
        };
        let actor = match actor {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        if actor.group.kind() != GroupKind::Group {
            // No member could add the other one again.
            return refuse(Code::Forbidden, "direct groups cannot be left, only hidden");
        }
        if !before.is_member() {
            return done();
        }
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        self.depart(request, &before, Age::of(&header), MemberStatus::Left)?;
        Self::committed(&header)
    }

    /// Lets a member leave a dissolved group, also the owner. This makes no entry, because the
    /// dissolution is the last one.
    fn leave_dissolved(
        &mut self,
        request: &Request,
        before: &MemberState,
    ) -> Result<bool, ApplyError> {
        let group = self.group_value(&request.group)?.unwrap_or_default();
        if !group.dissolved || !before.is_member() || !self.supports_settings() {
            return Ok(false);
        }
        let head = self.view.head(&request.group)?.unwrap_or_default();
        let age = Age::behind(head.seq, &group);
        self.depart(request, before, age, MemberStatus::Left)?;
        Ok(true)
    }

    /// The role that remains after a member leaves. A read-only member stays
    /// read-only, and cannot post again by leaving and joining.
    fn role_after_leaving(&self, before: &MemberState) -> Role {
        match before.authority.role() {
            Role::ReadOnly => Role::ReadOnly,
            _ => Role::None,
        }
    }

    /// The role of a user who joins, or joins again.
    pub(super) fn role_on_joining(&self, before: &MemberState) -> Role {
        match self.role_after_leaving(before) {
            Role::ReadOnly => Role::ReadOnly,
            _ => Role::Member,
        }
    }

    fn depart(
        &mut self,
        request: &Request,
        before: &MemberState,
        age: Age,
        status: MemberStatus,
    ) -> Result<(), ApplyError> {
        let (group, user) = (request.group, request.subject());
        let Age { seq, quiet } = age;
        let authority = MemberAuthority {
            seq,
            quiet,
            status: status as i32,
            role: self.role_after_leaving(before) as i32,
            changed_seq: 0,
            ..before.authority
        };
        self.put_member(group, user, authority, before.own.clone())?;
        self.end_webhooks_by(group, user)?;
        if let Some(value) = self.group_value(&group)?
            && (before.is_member() || self.has_asked(&group, user)?)
        {
            self.end_invites_by(group, user, &value)?;
            let value = self.answered(group, user, age, value)?;
            let gone = u32::from(before.is_member());
            self.put_group_value(
                group,
                GroupValue {
                    seq,
                    quiet,
                    member_count: value.member_count.saturating_sub(gone),
                    ..value
                },
            )?;
        }
        if before.is_member() {
            self.update_group_list(group, user, age, false)?;
        }
        Ok(())
    }

    pub(super) fn rename(&mut self, step: &Step, request: &Request) -> Answer {
        let body: RenameBody = match request.body() {
            Ok(body) => body,
            Err(fault) => return Ok(Err(fault)),
        };
        if request.subject() != request.sender {
            return refuse(Code::Forbidden, "members can only rename themselves");
        }
        let unit = self.text_unit();
        if !(1..=limits::NICK_MAX).contains(&unit.length(&body.to)) {
            return refuse(
                Code::Invalid,
                format!("a nick must have 1 to {} {unit}", limits::NICK_MAX),
            );
        }
        let actor = match self.require_member(request)? {
            Ok(actor) => actor,
            Err(fault) => return Ok(Err(fault)),
        };
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        // The lowest timestamp that wins over the current row. A setting that
        // an edge has stamped later still wins over this change.
        let own = MemberSelf {
            nick: body.to,
            hlc: Hlc::from_u64(actor.sender.own.hlc).next().as_u64(),
            ..actor.sender.own
        };
        let mut authority = actor.sender.authority;
        if authority.changed_seq > 0 {
            // The row contains more than the time of the last message again.
            (authority.seq, authority.changed_seq) = (header.seq, 0);
        }
        self.put_member(request.group, request.sender, authority, own)?;
        Self::committed(&header)
    }

    pub(super) fn role(&mut self, step: &Step, request: &Request) -> Answer {
        let body: RoleBody = match request.body() {
            Ok(body) => body,
            Err(fault) => return Ok(Err(fault)),
        };
        let (actor, subject) = match self.require_rank_above_subject(request)? {
            Ok(both) => both,
            Err(fault) => return Ok(Err(fault)),
        };
        let Ok(role) = Role::try_from(body.role as i32) else {
            return refuse(Code::Invalid, format!("unknown role {}", body.role));
        };
        if !subject.is_member() || role == Role::None {
            return refuse(Code::Invalid, "only members can have a role");
        }
        let owner = actor.sender.rank() == Role::Owner as i32;
        if role as i32 >= actor.sender.rank() && !(owner && role == Role::Owner) {
            return refuse(Code::Forbidden, "you can only assign roles below your own");
        }
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        let authority = MemberAuthority {
            seq: header.seq,
            quiet: 0,
            role: role as i32,
            changed_seq: 0,
            ..subject.authority
        };
        self.put_member(request.group, request.subject(), authority, subject.own)?;
        if (role as i32) < Role::Admin as i32 {
            self.end_webhooks_by(request.group, request.subject())?;
        }
        if role == Role::Owner {
            self.hand_over(request, actor, header.seq)?;
        }
        Self::committed(&header)
    }

    /// A group has one owner, so the previous owner becomes an admin.
    fn hand_over(&mut self, request: &Request, actor: Actor, seq: u64) -> Result<(), ApplyError> {
        let group = actor.group;
        let former = match (request.by_application, UserId::from_slice(&group.owner)) {
            (false, _) => Some((request.sender, actor.sender)),
            (true, Ok(owner)) => Some((owner, self.member_state(&request.group, &owner)?)),
            // An application can create a group without an owner.
            (true, Err(_)) => None,
        };
        if let Some((owner, state)) = former {
            let authority = MemberAuthority {
                seq,
                quiet: 0,
                role: Role::Admin as i32,
                changed_seq: 0,
                ..state.authority
            };
            self.put_member(request.group, owner, authority, state.own)?;
        }
        self.put_group_value(
            request.group,
            GroupValue {
                seq,
                quiet: 0,
                owner: request.subject().to_bytes(),
                ..group
            },
        )
    }

    pub(super) fn mute(&mut self, step: &Step, request: &Request) -> Answer {
        let body: MuteBody = match request.body() {
            Ok(body) => body,
            Err(fault) => return Ok(Err(fault)),
        };
        let (actor, subject) = match self.require_rank_above_subject(request)? {
            Ok(both) => both,
            Err(fault) => return Ok(Err(fault)),
        };
        if !subject.is_member() {
            return refuse(Code::Invalid, "only members can be muted");
        }
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        let authority = MemberAuthority {
            seq: header.seq,
            quiet: 0,
            muted_until_ms: body.until_ms,
            changed_seq: 0,
            ..subject.authority
        };
        self.put_member(request.group, request.subject(), authority, subject.own)?;
        Self::committed(&header)
    }

    /// Bans a member. The user can append nothing after this entry.
    pub(super) fn ban(&mut self, step: &Step, request: &Request) -> Answer {
        let (actor, subject) = match self.require_rank_above_subject(request)? {
            Ok(both) => both,
            Err(fault) => return Ok(Err(fault)),
        };
        if subject.status() == MemberStatus::Banned {
            return done();
        }
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        self.depart(request, &subject, Age::of(&header), MemberStatus::Banned)?;
        Self::committed(&header)
    }

    pub(super) fn unban(&mut self, step: &Step, request: &Request) -> Answer {
        let (actor, subject) = match self.require_rank_above_subject(request)? {
            Ok(both) => both,
            Err(fault) => return Ok(Err(fault)),
        };
        if subject.status() != MemberStatus::Banned {
            return done();
        }
        let header = self.commit(step, request, &actor.sender.own.nick)?;
        self.depart(request, &subject, Age::of(&header), MemberStatus::Left)?;
        Self::committed(&header)
    }
}

/// The user whom an entry removes from the group, and the new status. Followers
/// derive the departure from the entry, so that their rows never lag behind it.
#[must_use]
pub fn departure(header: &EntryHeader) -> Option<(UserId, MemberStatus)> {
    let status = match header.kind() {
        Kind::Ban => MemberStatus::Banned,
        Kind::Leave => MemberStatus::Left,
        _ => return None,
    };
    let user = match header.subject.is_empty() {
        true => &header.sender,
        false => &header.subject,
    };
    Some((UserId::from_slice(user).ok()?, status))
}

fn check_nick(body: JoinBody, unit: Unit) -> Result<JoinBody, Fault> {
    if unit.length(&body.nick) > limits::NICK_MAX {
        return Err(Fault::new(
            Code::TooLarge,
            format!("a nick can have at most {} {unit}", limits::NICK_MAX),
        ));
    }
    Ok(body)
}
