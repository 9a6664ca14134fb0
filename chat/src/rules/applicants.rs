//! Requests to join. An invitation link can require an admin's approval. Its users then become
//! applicants, with one row each.

use std::collections::BTreeSet;

use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    ApplicantValue, AskToJoin, GroupValue, InvitesValue, JoinRefusal, JoinRefusalEffect,
    MemberStatus, TurnDown,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, UserId, limits, version};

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
    let mut applicant: ApplicantValue = group.row_or_default(RowKey::Applicant(user))?;
    let is_new = !applicant.waits;
    let now = group.now()?.millis();
    let mut all: InvitesValue = group.row_or_default(RowKey::Invites)?;
    let link = invitation(&all, &ask.pass, &user, now).filter(|invite| invite.approval);
    let link = link.cloned();
    if is_new && link.is_none() {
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
    // Only a new request uses its link.
    let link = link.filter(|_| is_new);
    if let Some(link) = &link {
        if value.member_count >= value.member_cap {
            return refuse(Code::GroupFull, format!("{} members", value.member_cap));
        }
        if value.applicants >= limits::APPLICANTS {
            let detail = "too many users wait for an answer of the admins: try again later";
            return refuse(Code::TooLarge, detail);
        }
        for invite in &mut all.invites {
            invite.used += u32::from(invite.secret == link.secret);
        }
        all.change += 1;
        group.put(RowKey::Invites, all)?;
        value.applicants += 1;
        group.send_trace(user, user);
        send_refusal(group, user, None);
        applicant.asked_ms = now;
        // Before version 18, a request does not record which account its link gives.
        if group.supports(version::APPLY_18) {
            applicant.account_kind.clone_from(&link.account_kind);
            applicant.account_until_ms = link.account_until_ms;
        }
    } else if (&applicant.name, &applicant.reason) == (&ask.name, &ask.reason) {
        return done();
    }
    let age = group.next_age(&value)?;
    let applicant = ApplicantValue {
        seq: age.seq,
        quiet: age.quiet,
        waits: true,
        name: ask.name,
        reason: ask.reason,
        ..applicant
    };
    group.put(RowKey::Applicant(user), applicant)?;
    let owner = value.owner.clone();
    group.put_value(age, value)?;
    if let Some(link) = link {
        // Before version 18, only the owner learns of a request. From then on, the admins do.
        if group.supports(version::APPLY_18) {
            notify_admins(group, &[&owner[..], &link.by[..]], age)?;
        } else if let Ok(owner) = UserId::from_slice(&owner) {
            group_list::add(group, owner, age, None)?;
        }
    }
    done()
}

/// Lists the group again for its admins, which makes their clients reload the number of applicants.
/// Admins have no index, so this finds those among `likely` and among the first members.
fn notify_admins(group: &mut Group, likely: &[&[u8]], age: Age) -> Result<(), ApplyError> {
    let likely = likely.iter().filter_map(|id| UserId::from_slice(id).ok());
    let mut users: BTreeSet<UserId> = likely.collect();
    for key in group.row_keys(&[RowKind::Member as u8], limits::ADMINS_SEARCHED)? {
        if let RowKey::Member(user) = key {
            users.insert(user);
        }
    }
    for user in users {
        if group.member(user)?.is_admin() {
            group_list::add(group, user, age, None)?;
        }
    }
    Ok(())
}

/// Tells all devices of a user that their request was refused, or with `None` that an earlier
/// refusal is outdated. Before version 18, the user is not told.
fn send_refusal(group: &mut Group, user: UserId, refusal: Option<JoinRefusal>) {
    if group.supports(version::APPLY_18) {
        let effect = JoinRefusalEffect {
            group: group.id().to_bytes(),
            refusal,
        };
        group.send_effect(user.self_group(), Effect::JoinRefusal(effect));
    }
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
    refuse_request(group, user, age, &mut value)?;
    group.put_value(age, value)?;
    done()
}

/// Whether the user has a pending request to join.
pub(super) fn has_asked(group: &mut Group, user: UserId) -> Result<bool, ApplyError> {
    let applicant: ApplicantValue = group.row_or_default(RowKey::Applicant(user))?;
    Ok(applicant.waits)
}

/// Like [`end_request`], and tells the user that the admins have refused the request.
pub(super) fn refuse_request(
    group: &mut Group,
    user: UserId,
    age: Age,
    value: &mut GroupValue,
) -> Result<(), ApplyError> {
    if has_asked(group, user)? {
        let refusal = JoinRefusal {
            name: value.name.clone(),
            at_ms: group.proposed().millis(),
        };
        send_refusal(group, user, Some(refusal));
    }
    end_request(group, user, age, value)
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
    // Before version 18, the other admins do not learn of an answer that makes no entry.
    if group.supports(version::APPLY_18) && !value.dissolved {
        notify_admins(group, &[&value.owner[..]], age)?;
    }
    let answered = ApplicantValue {
        seq: age.seq,
        quiet: age.quiet,
        ..ApplicantValue::default()
    };
    group.put(RowKey::Applicant(user), answered)
}
