//! What the members of a group may do. Edges apply the same rules while the home of the group is
//! unreachable.

use folkmoot_wire::proto::{
    EntryHeader, GroupKind, GroupRules, GroupValue, Kind, Role, SettingsChange,
};
use folkmoot_wire::{Code, Fault, MessageId, UserId, limits, version};

use super::freeze;
use crate::answer::{Checked, refuse};
use crate::state::group::Group;
use crate::state::permissions::{Actor, MemberState};
use crate::state::request::Request;

/// Whether a member with this role may post. `answers` means that the post is a reply in a thread
/// whose first message the member can see, and that message satisfies
/// [`EntryHeader::can_begin_thread`].
#[must_use]
pub fn may_post(group: &GroupValue, role: i32, answers: bool) -> bool {
    !group.frozen && (role >= Role::Admin as i32 || answers || !rules(group).admins_post)
}

/// Checks that a member with this role may change these settings.
///
/// # Errors
/// `forbidden` if the member may not.
pub fn may_set(group: &GroupValue, role: i32, change: &SettingsChange) -> Result<(), Fault> {
    let is_direct = group.kind() == GroupKind::Direct;
    let of_members = SettingsChange {
        pin: change.pin,
        unpin: change.unpin,
        keep_ms: change.keep_ms.filter(|_| is_direct),
        keep_messages: change.keep_messages.filter(|_| is_direct),
        threads_apart: change.threads_apart && is_direct,
        ..SettingsChange::default()
    };
    let least = match group.kind() {
        GroupKind::Group if needs_owner(change) => Role::Owner,
        GroupKind::Group if group.members_pin && *change == of_members => Role::Member,
        GroupKind::Group => Role::Admin,
        _ if *change == of_members => Role::Member,
        _ => {
            let detail = "only ordinary groups have these settings";
            return Err(Fault::new(Code::Forbidden, detail));
        }
    };
    match role >= least as i32 {
        true => Ok(()),
        false if change.sets_period() => {
            let detail = "only the owner decides how long the group keeps messages";
            Err(Fault::new(Code::Forbidden, detail))
        }
        false if least == Role::Owner => {
            let detail = "only the owner decides who may join and post, and how many members fit";
            Err(Fault::new(Code::Forbidden, detail))
        }
        false => Err(Fault::new(Code::Forbidden, "only admins change settings")),
    }
}

/// Whether a change of settings decides who may do what, and therefore must wait for the home of
/// the group.
#[must_use]
pub fn needs_home(change: &SettingsChange) -> bool {
    needs_owner(change) || change.has_live_settings()
}

fn needs_owner(change: &SettingsChange) -> bool {
    change.open.is_some()
        || change.member_cap.is_some()
        || change.rules.is_some()
        || change.sets_period()
        || change.threads_apart
        || change.members_pin.is_some()
        || change.callers.is_some()
}

/// Whether a member with this role may add other users.
pub(super) fn may_add(group: &GroupValue, role: i32) -> bool {
    let least = match rules(group).members_add {
        true => Role::Member,
        false => Role::Admin,
    };
    role >= least as i32
}

/// Requires a member who could post a message now, apart from slow mode.
pub(super) fn require_writer(group: &mut Group, user: UserId) -> Checked<MemberState> {
    let member = group.active_member(user)?;
    let value = group.value()?.unwrap_or_default();
    check_writer(&value, member.rank())?;
    member.require_unmuted(group.now()?)?;
    Ok(member)
}

/// Checks that members with this role may post outside threads.
pub(super) fn check_writer(group: &GroupValue, role: i32) -> Result<(), Fault> {
    freeze::check(group)?;
    if role < Role::Member as i32 || !may_post(group, role, false) {
        let detail = "you cannot write in this group";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(())
}

/// Requires a member who may delete notes and stickers. Returns whether the member may also delete
/// those of others.
pub(super) fn require_remover(group: &mut Group, user: UserId) -> Checked<bool> {
    // Before version 17, removing needs the right to write. From then on, direct chats have their
    // own rule.
    if !group.id().is_direct() || !group.supports(version::APPLY_17) {
        return Ok(require_writer(group, user)?.is_admin());
    }
    // A direct chat has no admin, and is read-only after the erasure of one side.
    // `blocks::check` has already refused a blocked user.
    group.active_member(user)?;
    Ok(true)
}

/// Refuses a member's message in a frozen group. Where only admins post, also refuses it unless it
/// is a reply in a thread.
pub(super) fn check_post(group: &mut Group, request: &Request, actor: &Actor) -> Checked<()> {
    let role = actor.sender.rank();
    if may_post(&actor.group, role, false) {
        return Ok(());
    }
    if actor.group.frozen {
        return Ok(freeze::check_entry(&actor.group, request)?);
    }
    // The thread must exist. Otherwise a member could post by answering to nothing.
    let root = group.thread_root(request.sender, request.append.thread)?;
    let is_for_group = request.append.also_in_group && group.supports(version::APPLY_16);
    let answers = root.is_some() && !is_for_group;
    if !may_post(&actor.group, role, answers) {
        let detail = "only admins post in this group: answer in a thread";
        return refuse(Code::Forbidden, detail);
    }
    Ok(())
}

/// Refuses the edit or recall of a member's own message after the time that the rules allow.
pub(super) fn check_deadline(
    request: &Request,
    actor: &Actor,
    message: &EntryHeader,
) -> Checked<()> {
    let rules = rules(&actor.group);
    let (within_ms, what) = match request.kind {
        Kind::Edit => (rules.edit_within_ms, "edit"),
        _ => (rules.recall_within_ms, "recall"),
    };
    if within_ms == 0 || actor.sender.is_admin() {
        return Ok(());
    }
    let posted_ms = MessageId::from_slice(&message.id).map_or(0, |id| id.hlc.millis());
    let age_ms = request.sent_ms().saturating_sub(posted_ms);
    if age_ms > within_ms.saturating_add(limits::CHANGE_GRACE_MS) {
        let time = in_words(within_ms);
        let detail = format!("members can {what} their messages for {time}");
        return refuse(Code::Forbidden, detail);
    }
    Ok(())
}

/// Formats a time in the largest unit that states it exactly, such as "90 seconds" or "1 hour".
fn in_words(ms: u64) -> String {
    let units = [
        (86_400_000, "day"),
        (3_600_000, "hour"),
        (60_000, "minute"),
        (1_000, "second"),
    ];
    let exact = units
        .into_iter()
        .find(|(length, _)| ms.is_multiple_of(*length));
    let (length, unit) = exact.unwrap_or((1, "millisecond"));
    match ms / length {
        1 => format!("1 {unit}"),
        count => format!("{count} {unit}s"),
    }
}

fn rules(group: &GroupValue) -> GroupRules {
    group.rules.unwrap_or_default()
}

#[cfg(test)]
mod tests;
