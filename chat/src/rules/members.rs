//! Members leave or change their nick, and admins remove or ban them.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    BanBody, EntryHeader, GroupKind, Kind, MemberAuthority, MemberSelf, MemberStatus, RenameBody,
    Role,
};
use folkmoot_wire::{Code, UserId, limits, version};

use super::{applicants, bots, encrypted, group_list, invites, threads};
use crate::answer::{Answer, ApplyError, done, refuse};
use crate::state::group::Group;
use crate::state::order::Age;
use crate::state::permissions::MemberState;
use crate::state::request::Request;
use crate::state::sequence::committed;

/// Removes a member, who leaves or is removed by an admin. For a user who is no member, nothing
/// changes and no entry is appended.
pub(crate) fn leave(group: &mut Group, request: &Request) -> Answer {
    let user = request.subject();
    let mut before = group.member(user)?;
    let actor = if user == request.sender {
        if matches!(before.status(), MemberStatus::Left | MemberStatus::Banned) {
            return done();
        }
        let value = group.value()?.unwrap_or_default();
        if value.dissolved && before.is_member() && group.supports(version::APPLY_14) {
            // Even the owner can leave a dissolved group. This appends no entry, so the dissolution
            // stays the last one.
            let age = group.next_age(&value)?;
            depart(group, user, &before, age, MemberStatus::Left)?;
            return done();
        }
        if before.rank() == Role::Owner as i32 {
            return refuse(
                Code::Forbidden,
                "an owner cannot leave: make another member the owner first, or dissolve the group",
            );
        }
        group.require_member(request)?
    } else {
        let (actor, _) = group.require_rank_above_subject(request)?;
        actor
    };
    if actor.group.kind() != GroupKind::Group {
        // In a direct group, neither member could add the other one again.
        return refuse(Code::Forbidden, "direct groups cannot be left, only hidden");
    }
    if !before.is_member() {
        return done();
    }
    before.authority.removed_by_team = request.writer.is_team;
    let header = group.commit(request, actor.nick())?;
    depart(group, user, &before, Age::of(&header), MemberStatus::Left)?;
    committed(&header)
}

/// Bans a user, who can append nothing after this entry. Banning the user again replaces the ban's
/// end time.
pub(crate) fn ban(group: &mut Group, request: &Request) -> Answer {
    let (actor, mut subject) = group.require_rank_above_subject(request)?;
    // Before version 15, a ban has no end. From then on, it can have one.
    let until_ms = match group.supports(version::APPLY_15) {
        true => request.body::<BanBody>()?.until_ms,
        false => 0,
    };
    if subject.status() == MemberStatus::Banned && subject.authority.banned_until_ms == until_ms {
        return done();
    }
    subject.authority.banned_until_ms = until_ms;
    // Before version 17, a ban does not note that it hit a member. From then on, it does.
    if subject.is_member() && group.supports(version::APPLY_17) {
        subject.authority.banned_as_member = true;
    }
    let header = group.commit(request, actor.nick())?;
    let age = Age::of(&header);
    depart(
        group,
        request.subject(),
        &subject,
        age,
        MemberStatus::Banned,
    )?;
    committed(&header)
}

/// Ends a ban. The user is not a member afterwards, but can join again.
pub(crate) fn unban(group: &mut Group, request: &Request) -> Answer {
    let (actor, subject) = group.require_rank_above_subject(request)?;
    if subject.status() != MemberStatus::Banned {
        return done();
    }
    let header = group.commit(request, actor.nick())?;
    let age = Age::of(&header);
    depart(group, request.subject(), &subject, age, MemberStatus::Left)?;
    committed(&header)
}

/// Sets a user's status to left or banned, and ends what the user had in the group, such as
/// webhooks and invitations.
pub(super) fn depart(
    group: &mut Group,
    user: UserId,
    before: &MemberState,
    age: Age,
    status: MemberStatus,
) -> Result<(), ApplyError> {
    let authority = MemberAuthority {
        status: status as i32,
        role: before.role_after_leaving() as i32,
        ..before.authority
    };
    group.put_member(user, age.mark(authority), before.own.clone())?;
    bots::end_webhooks_by(group, user)?;
    let was_member = before.is_member();
    if let Some(mut value) = group.value()?
        && (was_member || applicants::has_asked(group, user)?)
    {
        invites::end_all_by(group, user, &value)?;
        applicants::refuse_request(group, user, age, &mut value)?;
        value.member_count = value.member_count.saturating_sub(u32::from(was_member));
        group.put_value(age, value)?;
    }
    if was_member {
        encrypted::depart(group, user)?;
        threads::unfollow_all(group, user)?;
        group_list::remove(group, user, age)?;
        // The group list of a user who was only added records no departure. The log may have their
        // name and their notices, so send a trace, by which their erasure finds this group.
        if before.authority.only_added && !group.has_forgotten(user)? {
            group.send_trace(user, user);
        }
    }
    Ok(())
}

pub(crate) fn rename(group: &mut Group, request: &Request) -> Answer {
    let body: RenameBody = request.body()?;
    if request.subject() != request.sender {
        return refuse(Code::Forbidden, "members can only rename themselves");
    }
    let unit = group.text_unit();
    if !(1..=limits::NICK_MAX).contains(&unit.length(&body.to)) {
        let detail = format!("a nick must have 1 to {} {unit}", limits::NICK_MAX);
        return refuse(Code::Invalid, detail);
    }
    let actor = group.require_member(request)?;
    let header = group.commit(request, actor.nick())?;
    // Use the lowest timestamp that wins over the current row. A setting that an edge has stamped
    // later still wins over this change.
    let own = MemberSelf {
        nick: body.to,
        hlc: Hlc::from_u64(actor.sender.own.hlc).next().as_u64(),
        ..actor.sender.own
    };
    let mut authority = actor.sender.authority;
    if authority.changed_seq > 0 {
        // Reset `changed_seq`: the row's latest change is now more than the time of the last
        // message.
        (authority.seq, authority.changed_seq) = (header.seq, 0);
    }
    group.put_member(request.sender, authority, own)?;
    committed(&header)
}

/// Returns the user whom an entry removes from the group, and their new status. Followers derive
/// the departure from the entry, so that their rows never lag behind it.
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

#[cfg(test)]
mod tests;
