//! Requests to join. An invitation link can require an admin's approval. Its users then become
//! applicants, with one row each.

use folkmoot_wire::proto::{
    ApplicantValue, AskToJoin, GroupValue, InvitesValue, MemberStatus, TurnDown,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits};

use super::group_list;
use super::invites::invitation;
use crate::answer::{Answer, ApplyError, done, refuse};
use crate::state::group::Group;
use crate::state::order::Age;

/// Stores a request to join, made with an invitation link. If the user already has a request,
/// updates it.
pub(crate) fn ask_to_join(group: &mut Group, ask: AskToJoin) -> Answer {
    let Ok(user) = UserId::from_slice(&ask.user) else {
        return refuse(Code::Invalid, "the user is missing");
    };
    let unit = group.text_unit();
    if unit.length(&ask.name) > limits::NICK_MAX || unit.length(&ask.reason) > limits::GREETING_MAX
    {
        return refuse(Code::TooLarge, "the name or the reason is too long");
    }
    let mut value = group.value()?.ok_or(Code::NotFound)?;
    group.refuse_forgotten(user)?;
    let before: ApplicantValue = group.row_or_default(RowKey::Applicant(user))?;
    let is_new = !before.waits;
    let now = group.now()?.millis();
    let mut all: InvitesValue = group.row_or_default(RowKey::Invites)?;
    let link = invitation(&all, &ask.pass, &user, now).filter(|invite| invite.approval);
    let secret = link.map(|link| link.secret.clone());
    if is_new && secret.is_none() {
        return Err(Code::NotFound.into());
    }
    match group.member(user)?.status() {
        MemberStatus::Member => return done(),
        MemberStatus::Banned => return Err(Code::Banned.into()),
        MemberStatus::None | MemberStatus::Left => {}
    }
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    super::freeze::check(&value)?;
    if is_new {
        if value.member_count >= value.member_cap {
            return refuse(Code::GroupFull, format!("{} members", value.member_cap));
        }
        if value.applicants >= limits::APPLICANTS {
            let detail = "too many users wait for an answer of the admins: try again later";
            return refuse(Code::TooLarge, detail);
        }
        for invite in &mut all.invites {
            invite.used += u32::from(Some(&invite.secret) == secret.as_ref());
        }
        all.change += 1;
        group.put(RowKey::Invites, all)?;
        value.applicants += 1;
        group.send_trace(user, user);
    } else if (&before.name, &before.reason) == (&ask.name, &ask.reason) {
        return done();
    }
    let age = group.next_age(&value)?;
    let applicant = ApplicantValue {
        seq: age.seq,
        quiet: age.quiet,
        waits: true,
        name: ask.name,
        reason: ask.reason,
        asked_ms: if is_new { now } else { before.asked_ms },
    };
    group.put(RowKey::Applicant(user), applicant)?;
    let owner = UserId::from_slice(&value.owner);
    group.put_value(age, value)?;
    if is_new && let Ok(owner) = owner {
        // Listing the group again makes the owner's clients reload it.
        group_list::add(group, owner, age, None)?;
    }
    done()
}

/// Rejects a request to join, for an admin. The user can ask again.
pub(crate) fn turn_down(group: &mut Group, turn: TurnDown) -> Answer {
    let (Ok(by), Ok(user)) = (UserId::from_slice(&turn.by), UserId::from_slice(&turn.user)) else {
        return refuse(Code::Invalid, "the user is missing");
    };
    if !group.active_member(by)?.is_admin() {
        return refuse(Code::Forbidden, "only admins answer applicants");
    }
    if !has_asked(group, user)? {
        return done();
    }
    let mut value = group.value()?.unwrap_or_default();
    let age = group.next_age(&value)?;
    end_request(group, user, age, &mut value)?;
    group.put_value(age, value)?;
    done()
}

/// Whether the user has a pending request to join.
pub(super) fn has_asked(group: &mut Group, user: UserId) -> Result<bool, ApplyError> {
    let applicant: ApplicantValue = group.row_or_default(RowKey::Applicant(user))?;
    Ok(applicant.waits)
}

/// Ends the request of a user, if there is one. The caller stores `value`, the row of the group.
pub(super) fn end_request(
    group: &mut Group,
    user: UserId,
    age: Age,
    value: &mut GroupValue,
) -> Result<(), ApplyError> {
    if !has_asked(group, user)? {
        return Ok(());
    }
    value.applicants = value.applicants.saturating_sub(1);
    let answered = ApplicantValue {
        seq: age.seq,
        quiet: age.quiet,
        ..ApplicantValue::default()
    };
    group.put(RowKey::Applicant(user), answered)
}
