//! Conversations of two: closed groups with exactly two members, of whom neither was added by the
//! team. Neither may be an owner or admin, unless the group has a key or a member limit of two.
//!
//! When a group becomes one, it lists itself again for both members, with the other one as the
//! peer. Their self groups index it by that peer, and from then on send it each block of the peer
//! and its end. The group stores the latest decision about each user in a contact row, also while
//! it has further members, and derives from these rows which member is blocked.

use bytes::Bytes;
use folkmoot_wire::proto::{BlockEffect, GroupKind, GroupValue, Kind};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{UserId, limits, version};

use super::{contacts, group_list, invites};
use crate::answer::{Answer, ApplyError, done};
use crate::state::group::Group;

/// Whether an append of this kind can change whether a group is a conversation of two.
pub(crate) fn depends_on(kind: Kind) -> bool {
    matches!(
        kind,
        Kind::Join | Kind::Leave | Kind::Ban | Kind::Role | Kind::Profile
    )
}

/// Recomputes whether the group is a conversation of two, and stores the result. Call this after a
/// change of the members, their roles or the settings.
pub(crate) fn update(group: &mut Group) -> Result<(), ApplyError> {
    // Before version 18, a block holds only in direct groups. From then on, it holds here too.
    if !group.supports(version::APPLY_18) {
        return Ok(());
    }
    let Some(before) = group.shared_value()?.filter(|value| !value.dissolved) else {
        return Ok(());
    };
    let members = find_pair(group, &before)?;
    let pair: Vec<Bytes> = members.iter().map(UserId::to_bytes).collect();
    if pair == before.pair {
        return Ok(());
    }
    let age = group.next_age(&before)?;
    let value = GroupValue {
        pair,
        ..GroupValue::clone(&before)
    };
    group.put_value(age, value)?;
    for former in &before.pair {
        if let Ok(user) = UserId::from_slice(former) {
            enforce(group, user)?;
        }
    }
    for user in members {
        group_list::add(group, user, age, None)?;
        enforce(group, user)?;
    }
    Ok(())
}

/// Like [`update`], but also lists a known conversation of two again, because its members' self
/// groups have ignored the peer if they got it before apply version 18.
pub(crate) fn list_again(group: &mut Group) -> Result<(), ApplyError> {
    let known = group.value()?;
    let Some(value) = known.filter(|value| !value.pair.is_empty() && !value.dissolved) else {
        return update(group);
    };
    let age = group.next_age(&value)?;
    let members = find_pair(group, &value)?;
    group.put_value(age, value)?;
    for user in members {
        group_list::add(group, user, age, None)?;
    }
    Ok(())
}

/// Stores one user's block of another before the two join this group, so that the block applies
/// from the first message on. The effect from the blocker's self group would arrive too late.
pub(crate) fn copy_block(group: &mut Group, block: BlockEffect) -> Answer {
    group.require_existence()?;
    receive_block(group, &block)?;
    done()
}

/// Stores that a user blocks another one, or no longer does.
pub(crate) fn receive_block(group: &mut Group, effect: &BlockEffect) -> Result<(), ApplyError> {
    let (Ok(user), Some(value)) = (UserId::from_slice(&effect.user), group.shared_value()?) else {
        return Ok(());
    };
    // A late effect of a former member must not replace the decision of the current one.
    let is_from_outsider = !value.pair.is_empty() && !value.pair.contains(&effect.by);
    let mut contact = contacts::get(group, user)?;
    let is_known = contact.blocked_by == effect.by && contact.blocked_hlc >= effect.hlc;
    if value.kind() != GroupKind::Group || value.dissolved || is_from_outsider || is_known {
        return Ok(());
    }
    (contact.blocked, contact.blocked_hlc) = (effect.blocked, effect.hlc);
    contact.blocked_by.clone_from(&effect.by);
    contacts::put(group, user, contact)?;
    enforce(group, user)
}

/// The two members in the order of their ids, or nobody if the group is no conversation of two.
fn find_pair(group: &mut Group, value: &GroupValue) -> Result<Vec<UserId>, ApplyError> {
    if !value.may_be_pair() {
        return Ok(Vec::new());
    }
    let mut pair = Vec::new();
    for key in group.row_keys(&[RowKind::Member as u8], limits::PAIR_MEMBER_ROWS)? {
        if let RowKey::Member(user) = key {
            let member = group.member(user)?;
            let is_team_member = member.authority.added_by_team == Some(true);
            let runs_group = member.is_admin() && !value.may_have_admins_as_pair();
            if member.is_member() && !runs_group && !is_team_member {
                pair.push(user);
            }
        }
    }
    Ok(if pair.len() == 2 { pair } else { Vec::new() })
}

/// Marks a member as blocked if their peer has blocked them, and otherwise removes that mark. A
/// moderator's mute is another field, and stays.
fn enforce(group: &mut Group, user: UserId) -> Result<(), ApplyError> {
    let value = group.value()?.unwrap_or_default();
    let (member, contact) = (group.member(user)?, contacts::get(group, user)?);
    let peer = value.peer_of(user);
    let is_blocked = contact.blocked && peer.is_some_and(|by| contact.blocked_by == by.to_bytes());
    // The row of a former member must keep referring to the entry of their departure.
    if !member.is_member() || member.authority.is_blocked() == is_blocked {
        return Ok(());
    }
    let age = group.next_age(&value)?;
    let mut authority = age.mark(member.authority);
    authority.blocked_until_ms = 0;
    if is_blocked {
        authority.blocked_until_ms = group.proposed().millis() + limits::BLOCK_MS;
        // An invited third member would lift the block.
        invites::end_all_by(group, user, &value)?;
    }
    group.put_member(user, authority, member.own)?;
    group.put_value(age, value)
}

#[cfg(test)]
mod tests;
