//! Carries a user's new name into their groups, from apply version 18 on.
//!
//! A member's nick begins as a copy of their name. A nick that equals the old name, or is empty,
//! follows the name; the member has chosen any other nick. This needs no mark in the member's row,
//! so it also holds for the rows of earlier releases. The change appends no entry, so nothing is
//! unread, and neither devices nor hooks are notified.
//!
//! A self group is the private group that stores one user's own data.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::limits::names::{FORMER, GROUPS, LATE_JOIN_MS};
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    ListedEffect, ListedValue, MemberSelf, MemberValue, PersonValue, RenamedEffect,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, GroupId, UserId, version};

use super::contacts;
use crate::answer::{ApplyError, Checked, TOO_NEW, invalid, refuse};
use crate::state::group::Group;

/// Merges `person` into the row of this self group, which is `before`. If that changes the name,
/// tells all groups of the user.
pub(super) fn merge_person(
    group: &mut Group,
    before: &PersonValue,
    mut person: PersonValue,
) -> Checked<()> {
    // Before version 18, groups keep the name with which a member has joined.
    if person.name == before.name || !group.supports(version::APPLY_18) {
        return group.merge(RowKey::Person, person);
    }
    if !before.name.is_empty() {
        person.former_names.retain(|name| *name != before.name);
        person.former_names.push(before.name.clone());
        let surplus = person.former_names.len().saturating_sub(FORMER);
        person.former_names.drain(..surplus);
        person.renamed_ms = group.proposed().millis();
    }
    group.merge(RowKey::Person, person)?;
    // A late command loses the merge.
    let after: PersonValue = group.row_or_default(RowKey::Person)?;
    if after.name == before.name {
        return Ok(());
    }
    for key in group.row_keys(&[RowKind::Listed as u8], GROUPS)? {
        let membership: ListedValue = group.row_or_default(key)?;
        // A first name replaces only empty nicks. New users often join before it is stored.
        if let RowKey::Listed(target) = key
            && membership.listed
            && !(after.former_names.is_empty() && membership.has_nick)
        {
            send(group, target, &before.name, &after.name);
        }
    }
    Ok(())
}

/// Hashes a nick for `ListedEffect.nick_hash`. That effect must not carry the nick itself, because
/// the effect can stay in the outbox until after an erased user's data is purged.
pub(super) fn nick_hash(nick: &str) -> u32 {
    let [a, b, c, d, ..] = *blake3::hash(nick.as_bytes()).as_bytes();
    u32::from_le_bytes([a, b, c, d])
}

/// Sends the current name to the group `joined`, if the user has joined it under a former name or
/// none. This self group did not list that group yet when the name changed.
pub(super) fn correct_late_join(
    group: &mut Group,
    joined: GroupId,
    join: &ListedEffect,
) -> Result<(), ApplyError> {
    if join.joined_ms == 0 || !group.supports(version::APPLY_18) {
        return Ok(());
    }
    let person: PersonValue = group.row_or_default(RowKey::Person)?;
    // A first name replaces none, so it does not set `renamed_ms`.
    let lacks_nick = join.nick_hash == nick_hash("") && !person.name.is_empty();
    let changed_ms = match lacks_nick {
        true => Hlc::from_u64(person.hlc).millis(),
        false => person.renamed_ms,
    };
    if person.erased_ms > 0 || join.joined_ms > changed_ms + LATE_JOIN_MS {
        return Ok(());
    }
    if lacks_nick {
        send(group, joined, "", &person.name);
    }
    let is_nick = |name: &&String| **name != person.name && nick_hash(name) == join.nick_hash;
    if let Some(former) = person.former_names.iter().find(is_nick) {
        send(group, joined, former, &person.name);
    }
    Ok(())
}

fn send(group: &mut Group, target: GroupId, from: &str, to: &str) {
    if let Some(user) = group.id().self_user() {
        let renamed = RenamedEffect {
            user: user.to_bytes(),
            from: from.to_owned(),
            to: to.to_owned(),
        };
        group.send_effect(target, Effect::Renamed(renamed));
    }
}

/// Gives a member of this group their new name, unless they have chosen a nick or are blocked
/// here. Returns whether the nick has changed.
pub(crate) fn receive(group: &mut Group, renamed: &RenamedEffect) -> Checked<bool> {
    // The outbox repeats a delivery that is refused with this code.
    if !group.supports(version::APPLY_18) {
        return refuse(Code::UnknownRequest, TOO_NEW);
    }
    group.require_existence()?;
    let user = UserId::from_slice(&renamed.user).map_err(invalid)?;
    let member = group.member(user)?;
    let follows = member.own.nick.is_empty() || member.own.nick == renamed.from;
    if !follows || !member.is_member() || group.has_forgotten(user)? {
        return Ok(false);
    }
    let is_blocked = match group.id().is_direct() {
        true => contacts::get(group, user)?.blocked,
        false => member.authority.is_blocked(),
    };
    if is_blocked {
        return Ok(false);
    }
    let mut row: MemberValue = group.row_or_default(RowKey::Member(user))?;
    if let Some(authority) = &mut row.authority
        && authority.changed_seq > 0
    {
        // Otherwise edges could take the row for a mere note of the member's last message, which
        // they do not push.
        authority.changed_seq = authority.seq;
    }
    // Use the lowest timestamp that wins over the current row. A setting that an edge has stamped
    // later still wins over this change.
    row.self_ = Some(MemberSelf {
        nick: renamed.to.clone(),
        hlc: Hlc::from_u64(member.own.hlc).next().as_u64(),
        ..member.own
    });
    group.put(RowKey::Member(user), row)?;
    Ok(true)
}

#[cfg(test)]
mod tests;
