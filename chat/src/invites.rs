//! Invitations into groups, and users who ask to join.
//!
//! One row of the group has all invitations: links, and invitations of single users. An effect
//! shows the latter to the invited user, in the row of the contact who invited. A link can let
//! admins decide. Then its users become applicants, with a row each.

use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    ApplicantValue, AskToJoin, GroupKind, GroupValue, InvitationValue, Invite, InviteEffect,
    InvitesValue, MemberStatus, Role, SetInvite, TurnDown, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, safeguard, version};

use super::authority::Checked;
use super::group::{Age, mismatch};
use super::sequence::Request;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

/// The valid invitation with which a user can join. Without a secret, the invitation must name the
/// user.
#[must_use]
pub fn invitation<'a>(
    all: &'a InvitesValue,
    secret: &[u8],
    user: &UserId,
    now_ms: u64,
) -> Option<&'a Invite> {
    let fits = |invite: &&Invite| match secret {
        [] => invite.secret.is_empty() && invite.user[..] == user.as_bytes()[..],
        // Hashes are compared in constant time, so that nobody can guess a secret byte by byte.
        secret => blake3::hash(&invite.secret) == blake3::hash(secret),
    };
    let found = all.invites.iter().find(fits);
    found.filter(|invite| is_valid(invite, now_ms))
}

/// Whether users can still join with an invitation.
#[must_use]
pub fn is_valid(invite: &Invite, now_ms: u64) -> bool {
    invite.until_ms > now_ms && !is_used_up(invite)
}

fn is_used_up(invite: &Invite) -> bool {
    invite.uses > 0 && safeguard!(LinkUses, invite.used >= invite.uses)
}

/// Whether a member with this role may invite users. In an open group, users can join anyway.
#[must_use]
pub fn may_invite(group: &GroupValue, role: i32) -> bool {
    group.open || ChatMachine::may_add(group, role)
}

impl ChatMachine {
    fn supports_invites(&self) -> bool {
        self.apply_version() >= version::APPLY_CHAT
    }

    /// Adds an invitation, or removes it.
    pub(super) fn set_invite(&mut self, step: &Step, group: GroupId, set: SetInvite) -> Answer {
        if !self.supports_invites() {
            return refuse(
                Code::UnknownRequest,
                "not all nodes support invitations yet",
            );
        }
        let (Ok(sender), Some(invite)) = (UserId::from_slice(&set.user), set.invite) else {
            return refuse(Code::Invalid, "the user or the invitation is missing");
        };
        let member = match self.active_member(&group, &sender)? {
            Ok(member) => member,
            Err(fault) => return Ok(Err(fault)),
        };
        let value = self.group_value(&group)?.unwrap_or_default();
        let mut all = self.invites(&group)?;
        let held = all.invites.iter().position(|held| is_same(held, &invite));
        if set.withdrawn {
            let Some(at) = held else {
                return done();
            };
            if all.invites[at].by != set.user && member.rank() < Role::Admin as i32 {
                let detail = "only admins withdraw the invitations of other members";
                return refuse(Code::Forbidden, detail);
            }
            let invite = all.invites.remove(at);
            all.change += 1;
            self.tell_invited(group, &value, &all, &invite, true);
            return self.put_invites(group, all);
        }
        if value.kind() != GroupKind::Group || !may_invite(&value, member.rank()) {
            return refuse(Code::Forbidden, "only admins invite users into this group");
        }
        let invite = match self.checked(&group, &invite)? {
            Ok(Some(invite)) => invite,
            Ok(None) => return done(),
            Err(fault) => return Ok(Err(fault)),
        };
        if held.is_some() && !invite.secret.is_empty() {
            return done();
        }
        let now = self.now(step, &group)?.millis();
        all.invites
            .retain(|held| is_valid(held, now) && !is_same(held, &invite));
        if all.invites.len() >= limits::INVITES {
            let most = limits::INVITES;
            let detail = format!("a group can have {most} invitations: withdraw one first");
            return refuse(Code::TooLarge, detail);
        }
        let invite = Invite {
            by: set.user,
            ..invite
        };
        all.change += 1;
        self.tell_invited(group, &value, &all, &invite, false);
        all.invites.push(invite);
        self.put_invites(group, all)
    }

    /// Checks a new invitation. `None`: the user is a member already.
    fn checked(&mut self, group: &GroupId, invite: &Invite) -> Checked<Option<Invite>> {
        let invite = Invite {
            used: 0,
            ..invite.clone()
        };
        if invite.user.is_empty() && invite.secret.len() == limits::SECRET_LEN {
            return Ok(Ok(Some(invite)));
        }
        let (Ok(user), true) = (UserId::from_slice(&invite.user), invite.secret.is_empty()) else {
            let detail = "an invitation needs either a secret of 16 bytes or a user";
            return Ok(Err(Fault::new(Code::Invalid, detail)));
        };
        Ok(match self.member_state(group, &user)?.status() {
            MemberStatus::Member => Ok(None),
            MemberStatus::Banned => {
                let detail = "this user is banned from the group";
                Err(Fault::new(Code::Forbidden, detail))
            }
            MemberStatus::None | MemberStatus::Left => Ok(Some(Invite {
                uses: 1,
                approval: false,
                ..invite
            })),
        })
    }

    /// Tells the invited user about an invitation, or that it is over.
    fn tell_invited(
        &mut self,
        group: GroupId,
        value: &GroupValue,
        all: &InvitesValue,
        invite: &Invite,
        is_over: bool,
    ) {
        let Ok(user) = UserId::from_slice(&invite.user) else {
            return;
        };
        let invitation = InvitationValue {
            group: group.to_bytes(),
            name: value.name.clone(),
            until_ms: if is_over { 0 } else { invite.until_ms },
            change: all.change,
        };
        let effect = InviteEffect {
            by: invite.by.clone(),
            invitation: Some(invitation),
        };
        self.send_effect(user.self_group(), Effect::Invite(effect));
    }

    /// Stores an invitation for the user of this self group.
    pub(super) fn invitation_told(
        &mut self,
        step: &Step,
        group: GroupId,
        effect: &InviteEffect,
    ) -> Result<(), ApplyError> {
        let (Ok(by), Some(new)) = (UserId::from_slice(&effect.by), &effect.invitation) else {
            return Ok(());
        };
        let mut contact = self.contact(&group, by)?;
        let held = contact
            .invitations
            .iter()
            .find(|one| one.group == new.group);
        let is_late = match held {
            Some(held) => held.change >= new.change,
            None => new.until_ms == 0,
        };
        if is_late || contact.blocked || self.has_no_room(&group, &contact)? {
            return Ok(());
        }
        contact.invitations.retain(|one| one.group != new.group);
        if contact.invitations.len() >= limits::INVITATIONS_OF_USER {
            contact.invitations.remove(0);
        }
        contact.invitations.push(new.clone());
        self.put_contact(step, group, by, contact)
    }

    /// Whether the sender has an invitation with which it can join at once.
    pub(super) fn is_invited(&mut self, request: &Request) -> Result<bool, ApplyError> {
        if !self.supports_invites() || request.subject() != request.sender {
            return Ok(false);
        }
        let now = self.log_time(request)?.millis();
        let all = self.invites(&request.group)?;
        let invite = invitation(&all, &request.append.pass, &request.sender, now);
        let is_missing = invite.is_none_or(|invite| invite.approval);
        Ok(!safeguard!(PassNeeded, is_missing))
    }

    /// Whether a user waits for the answer of an admin.
    pub(super) fn has_asked(&mut self, group: &GroupId, user: UserId) -> Result<bool, ApplyError> {
        Ok(self.applicant(group, user)?.waits)
    }

    /// Counts the join of a user for the link, and ends the invitations and the request of the
    /// user. Returns the changed group, which the caller stores.
    pub(super) fn admitted(
        &mut self,
        request: &Request,
        age: Age,
        group: GroupValue,
    ) -> Result<GroupValue, ApplyError> {
        if !self.supports_invites() {
            return Ok(group);
        }
        let (id, user, pass) = (request.group, request.subject(), &request.append.pass);
        let before = self.invites(&id)?;
        let mut all = before.clone();
        let link = (all.invites.iter_mut())
            .find(|invite| !pass.is_empty() && invite.secret == *pass && !is_used_up(invite));
        if let Some(link) = link {
            link.used += 1;
        }
        all.invites
            .retain(|invite| invite.user[..] != user.as_bytes()[..]);
        if all != before {
            all.change += 1;
            for invite in &before.invites {
                if invite.user[..] == user.as_bytes()[..] {
                    self.tell_invited(id, &group, &all, invite, true);
                }
            }
            self.put_value(id, RowKey::Invites, row::Value::Invites(all))?;
        }
        self.answered(id, user, age, group)
    }

    /// Ends the invitations of a member who leaves. A member whom an admin has removed could
    /// otherwise return with their own link.
    pub(super) fn end_invites_by(
        &mut self,
        group: GroupId,
        user: UserId,
        value: &GroupValue,
    ) -> Result<(), ApplyError> {
        let mut all = self.invites(&group)?;
        let is_theirs = |invite: &mut Invite| invite.by[..] == user.as_bytes()[..];
        let ended: Vec<Invite> = all.invites.extract_if(.., is_theirs).collect();
        if ended.is_empty() {
            return Ok(());
        }
        all.change += 1;
        for invite in &ended {
            self.tell_invited(group, value, &all, invite, true);
        }
        self.put_value(group, RowKey::Invites, row::Value::Invites(all))
    }

    /// A user with a link asks the admins to be added.
    pub(super) fn ask_to_join(&mut self, step: &Step, group: GroupId, ask: AskToJoin) -> Answer {
        if !self.supports_invites() {
            return refuse(
                Code::UnknownRequest,
                "not all nodes support invitations yet",
            );
        }
        let Ok(user) = UserId::from_slice(&ask.user) else {
            return refuse(Code::Invalid, "the user is missing");
        };
        let unit = self.text_unit();
        if unit.length(&ask.name) > limits::NICK_MAX
            || unit.length(&ask.reason) > limits::GREETING_MAX
        {
            return refuse(Code::TooLarge, "the name or the reason is too long");
        }
        let Some(value) = self.group_value(&group)? else {
            return refuse(Code::NotFound, "");
        };
        let before = self.applicant(&group, user)?;
        let now = self.now(step, &group)?.millis();
        let mut all = self.invites(&group)?;
        let link = invitation(&all, &ask.pass, &user, now).filter(|invite| invite.approval);
        let link = link.map(|link| link.secret.clone());
        if link.is_none() && !before.waits {
            return refuse(Code::NotFound, "");
        }
        match self.member_state(&group, &user)?.status() {
            MemberStatus::Member => return done(),
            MemberStatus::Banned => return refuse(Code::Banned, ""),
            MemberStatus::None | MemberStatus::Left => {}
        }
        if value.dissolved {
            return refuse(Code::Dissolved, "");
        }
        if before.waits && (&before.name, &before.reason) == (&ask.name, &ask.reason) {
            return done();
        }
        if !before.waits {
            if value.member_count >= value.member_cap {
                return refuse(Code::GroupFull, format!("{} members", value.member_cap));
            }
            if value.applicants >= limits::APPLICANTS {
                let detail = "too many users wait for an answer of the admins: try again later";
                return refuse(Code::TooLarge, detail);
            }
            for invite in &mut all.invites {
                invite.used += u32::from(Some(&invite.secret) == link.as_ref());
            }
            all.change += 1;
            self.put_value(group, RowKey::Invites, row::Value::Invites(all))?;
        }
        let head = self.view.head(&group)?.unwrap_or_default();
        let Age { seq, quiet } = Age::behind(head.seq, &value);
        let owner = value.owner.clone();
        let applicant = ApplicantValue {
            seq,
            quiet,
            waits: true,
            name: ask.name,
            reason: ask.reason,
            asked_ms: if before.waits { before.asked_ms } else { now },
        };
        let key = RowKey::Applicant(user);
        self.put_value(group, key, row::Value::Applicant(applicant))?;
        self.put_group_value(
            group,
            GroupValue {
                seq,
                quiet,
                applicants: value.applicants + u32::from(!before.waits),
                ..value
            },
        )?;
        if !before.waits
            && let Ok(owner) = UserId::from_slice(&owner)
        {
            // The clients of the owner then ask for the group again.
            self.update_group_list(group, owner, Age { seq, quiet }, true)?;
        }
        done()
    }

    /// An admin does not let an applicant join. The user can ask again.
    pub(super) fn turn_down(&mut self, group: GroupId, turn: &TurnDown) -> Answer {
        let (Ok(by), Ok(user)) = (UserId::from_slice(&turn.by), UserId::from_slice(&turn.user))
        else {
            return refuse(Code::Invalid, "the user is missing");
        };
        match self.active_member(&group, &by)? {
            Ok(member) if member.rank() < Role::Admin as i32 => {
                return refuse(Code::Forbidden, "only admins answer applicants");
            }
            Ok(_) => {}
            Err(fault) => return Ok(Err(fault)),
        }
        if !self.has_asked(&group, user)? {
            return done();
        }
        let value = self.group_value(&group)?.unwrap_or_default();
        let head = self.view.head(&group)?.unwrap_or_default();
        let age = Age::behind(head.seq, &value);
        let value = self.answered(group, user, age, value)?;
        let Age { seq, quiet } = age;
        self.put_group_value(
            group,
            GroupValue {
                seq,
                quiet,
                ..value
            },
        )?;
        done()
    }

    /// Ends the request of a user. Returns the changed group, which the caller stores.
    pub(super) fn answered(
        &mut self,
        group: GroupId,
        user: UserId,
        Age { seq, quiet }: Age,
        value: GroupValue,
    ) -> Result<GroupValue, ApplyError> {
        if !self.has_asked(&group, user)? {
            return Ok(value);
        }
        let answered = ApplicantValue {
            seq,
            quiet,
            ..ApplicantValue::default()
        };
        let key = RowKey::Applicant(user);
        self.put_value(group, key, row::Value::Applicant(answered))?;
        Ok(GroupValue {
            applicants: value.applicants.saturating_sub(1),
            ..value
        })
    }

    fn put_invites(&mut self, group: GroupId, all: InvitesValue) -> Answer {
        self.put_value(group, RowKey::Invites, row::Value::Invites(all))?;
        done()
    }

    fn invites(&mut self, group: &GroupId) -> Result<InvitesValue, ApplyError> {
        let row = self.view.row(group, RowKey::Invites)?;
        match row.and_then(|row| row.value) {
            None => Ok(InvitesValue::default()),
            Some(row::Value::Invites(value)) => Ok(value),
            Some(_) => Err(mismatch(group, "invites")),
        }
    }

    fn applicant(&mut self, group: &GroupId, user: UserId) -> Result<ApplicantValue, ApplyError> {
        let row = self.view.row(group, RowKey::Applicant(user))?;
        match row.and_then(|row| row.value) {
            None => Ok(ApplicantValue::default()),
            Some(row::Value::Applicant(value)) => Ok(value),
            Some(_) => Err(mismatch(group, "applicant")),
        }
    }
}

/// Whether both are the same link, or invite the same user.
fn is_same(a: &Invite, b: &Invite) -> bool {
    (&a.secret, &a.user) == (&b.secret, &b.user)
}
