//! Invitations into groups.
//!
//! One row of the group has all invitations: links, and personal invitations. An effect copies a
//! personal invitation to the invited user's self group, into the contact row of the inviter.

use bytes::Bytes;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    GroupKind, GroupValue, InvitationValue, Invite, InviteEffect, InvitesValue, MemberStatus,
    SetInvite,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits, safeguard, version};

use super::{contacts, posting};
use crate::answer::{Answer, ApplyError, Checked, done, refuse};
use crate::state::group::Group;
use crate::state::request::Request;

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
    group.open || posting::may_add(group, role)
}

/// Adds an invitation, or removes it.
pub(crate) fn set(group: &mut Group, set: SetInvite) -> Answer {
    change(group, without_kind(set), false)
}

/// Adds a link with which people can create accounts. The edge has already checked that the sender
/// may do this.
pub(crate) fn set_for_accounts(group: &mut Group, set: SetInvite) -> Answer {
    change(group, without_kind(set), true)
}

/// Like [`set_for_accounts`], but the created accounts can have a kind or an expiry time.
pub(crate) fn set_for_guests(group: &mut Group, set: SetInvite) -> Answer {
    change(group, set, true)
}

/// Clears the kind and the expiry time of the accounts, because older replicas do not know these
/// fields.
fn without_kind(mut set: SetInvite) -> SetInvite {
    if let Some(invite) = &mut set.invite {
        (invite.account_kind, invite.account_until_ms) = (String::new(), 0);
    }
    set
}

/// Adds or withdraws an invitation. `accounts` means that it is a link with which people can also
/// create accounts.
fn change(group: &mut Group, set: SetInvite, accounts: bool) -> Answer {
    let (Ok(sender), Some(invite)) = (UserId::from_slice(&set.user), set.invite) else {
        return refuse(Code::Invalid, "the user or the invitation is missing");
    };
    let invite = Invite { accounts, ..invite };
    let member = group.active_member(sender)?;
    if accounts && (!member.is_admin() || invite.secret.is_empty()) {
        let detail = "only a link of an admin of the group can create accounts";
        return refuse(Code::Forbidden, detail);
    }
    let value = group.value()?.unwrap_or_default();
    let mut all: InvitesValue = group.row_or_default(RowKey::Invites)?;
    let position = all.invites.iter().position(|held| is_same(held, &invite));
    if set.withdrawn {
        let Some(position) = position else {
            return done();
        };
        if all.invites[position].by != set.user && !member.is_admin() {
            let detail = "only admins withdraw the invitations of other members";
            return refuse(Code::Forbidden, detail);
        }
        let withdrawn = all.invites.remove(position);
        put_after_ending(group, &value, all, &[withdrawn])?;
        return done();
    }
    if value.kind() != GroupKind::Group || !may_invite(&value, member.rank()) {
        return refuse(Code::Forbidden, "only admins invite users into this group");
    }
    // A third member would lift the block.
    member.require_unblocked(group.now()?)?;
    let Some(mut invite) = check_new(group, invite)? else {
        return done();
    };
    if position.is_some() && !invite.secret.is_empty() {
        return done();
    }
    let now = group.now()?.millis();
    all.invites
        .retain(|held| is_valid(held, now) && !is_same(held, &invite));
    if all.invites.len() >= limits::INVITES {
        let most = limits::INVITES;
        let detail = format!("a group can have {most} invitations: withdraw one first");
        return refuse(Code::TooLarge, detail);
    }
    invite.by = set.user;
    // Before version 16, an invitation does not record its time. From then on, it does.
    invite.made_ms = match group.supports(version::APPLY_16) {
        true => now,
        false => 0,
    };
    all.change += 1;
    send(group, &value, all.change, &invite, invite.until_ms);
    all.invites.push(invite);
    group.put(RowKey::Invites, all)?;
    done()
}

/// Validates a new invitation. Returns `None` if the invited user is already a member.
fn check_new(group: &mut Group, mut invite: Invite) -> Checked<Option<Invite>> {
    invite.used = 0;
    if invite.user.is_empty() && invite.secret.len() == limits::SECRET_LEN {
        return Ok(Some(invite));
    }
    let (Ok(user), true) = (UserId::from_slice(&invite.user), invite.secret.is_empty()) else {
        let detail = "an invitation needs either a secret of 16 bytes or a user";
        return refuse(Code::Invalid, detail);
    };
    match group.member(user)?.status() {
        MemberStatus::Member => Ok(None),
        MemberStatus::Banned => refuse(Code::Forbidden, "this user is banned from the group"),
        MemberStatus::None | MemberStatus::Left => Ok(Some(Invite {
            uses: 1,
            approval: false,
            ..invite
        })),
    }
}

/// Whether the sender is joining by themselves, with an invitation that needs no approval.
pub(super) fn is_invited(group: &mut Group, request: &Request) -> Result<bool, ApplyError> {
    // Before version 14, nobody counts as invited. From then on, a user who joins can have an
    // invitation.
    if !group.supports(version::APPLY_14) || request.subject() != request.sender {
        return Ok(false);
    }
    let now = group.next_hlc()?.millis();
    let all: InvitesValue = group.row_or_default(RowKey::Invites)?;
    let invite = invitation(&all, &request.append.pass, &request.sender, now);
    let is_missing = invite.is_none_or(|invite| invite.approval);
    Ok(!safeguard!(PassNeeded, is_missing))
}

/// Returns the member who adds the subject of a join, or who invited them by name. Empty if there
/// is none.
pub(super) fn inviter(group: &mut Group, request: &Request) -> Result<Bytes, ApplyError> {
    let user = request.subject();
    if user != request.sender && !request.by_application {
        return Ok(request.sender.to_bytes());
    }
    let now = group.now()?.millis();
    let all: InvitesValue = group.row_or_default(RowKey::Invites)?;
    let invite = invitation(&all, &[], &user, now);
    Ok(invite.map(|invite| invite.by.clone()).unwrap_or_default())
}

/// Counts a join as one use of its link, and removes the personal invitations of the user who
/// joined.
pub(super) fn count_join(
    group: &mut Group,
    request: &Request,
    value: &GroupValue,
) -> Result<(), ApplyError> {
    if !group.supports(version::APPLY_14) {
        return Ok(());
    }
    let (user, pass) = (request.subject(), &request.append.pass);
    let mut all: InvitesValue = group.row_or_default(RowKey::Invites)?;
    let link = (all.invites.iter_mut())
        .find(|invite| !pass.is_empty() && invite.secret == *pass && !is_used_up(invite));
    let uses_link = link.is_some();
    if let Some(link) = link {
        link.used += 1;
    }
    let is_for_user = |invite: &mut Invite| invite.user[..] == user.as_bytes()[..];
    let ended: Vec<Invite> = all.invites.extract_if(.., is_for_user).collect();
    if !uses_link && ended.is_empty() {
        return Ok(());
    }
    put_after_ending(group, value, all, &ended)
}

/// Ends the invitations of a member who leaves. A member whom an admin has removed could
/// otherwise return with their own link.
pub(super) fn end_all_by(
    group: &mut Group,
    user: UserId,
    value: &GroupValue,
) -> Result<(), ApplyError> {
    end_where(group, value, |invite| invite.by[..] == user.as_bytes()[..])
}

/// Removes the invitations for which `ends` returns true.
pub(super) fn end_where(
    group: &mut Group,
    value: &GroupValue,
    ends: impl Fn(&Invite) -> bool,
) -> Result<(), ApplyError> {
    let mut all: InvitesValue = group.row_or_default(RowKey::Invites)?;
    let ended: Vec<Invite> = all.invites.extract_if(.., |invite| ends(invite)).collect();
    if ended.is_empty() {
        return Ok(());
    }
    put_after_ending(group, value, all, &ended)
}

/// Stores the remaining invitations, and tells the invited users about those that have ended.
fn put_after_ending(
    group: &mut Group,
    value: &GroupValue,
    mut remaining: InvitesValue,
    ended: &[Invite],
) -> Result<(), ApplyError> {
    remaining.change += 1;
    for invite in ended {
        send(group, value, remaining.change, invite, 0);
    }
    group.put(RowKey::Invites, remaining)
}

/// Sends a personal invitation to the invited user's self group. `until_ms` is its expiry time, in
/// milliseconds since 1970; 0 withdraws it. Does nothing for an invitation link.
fn send(group: &mut Group, value: &GroupValue, change: u64, invite: &Invite, until_ms: u64) {
    let Ok(user) = UserId::from_slice(&invite.user) else {
        return;
    };
    let effect = InviteEffect {
        by: invite.by.clone(),
        invitation: Some(InvitationValue {
            group: group.id().to_bytes(),
            name: value.name.clone(),
            until_ms,
            change,
        }),
    };
    group.send_effect(user.self_group(), Effect::Invite(effect));
}

/// Stores an invitation for the user of this self group.
pub(crate) fn receive(group: &mut Group, effect: &InviteEffect) -> Result<(), ApplyError> {
    let (Ok(by), Some(new)) = (UserId::from_slice(&effect.by), &effect.invitation) else {
        return Ok(());
    };
    let mut contact = contacts::get(group, by)?;
    let is_for_same_group = |held: &InvitationValue| held.group == new.group;
    let is_late = match contact
        .invitations
        .iter()
        .find(|held| is_for_same_group(held))
    {
        Some(held) => held.change >= new.change,
        None => new.until_ms == 0,
    };
    if is_late || contact.blocked || contacts::has_no_room(group, &contact)? {
        return Ok(());
    }
    contact.invitations.retain(|held| !is_for_same_group(held));
    if contact.invitations.len() >= limits::INVITATIONS_OF_USER {
        contact.invitations.remove(0);
    }
    contact.invitations.push(new.clone());
    contacts::put(group, by, contact)
}

/// Whether two invitations are the same link, or invite the same user.
fn is_same(a: &Invite, b: &Invite) -> bool {
    (&a.secret, &a.user) == (&b.secret, &b.user)
}

#[cfg(test)]
mod tests;
