//! Friends and blocked users: rows in the self groups of both users.
//!
//! Each user's home writes only what this user wants. An effect copies it to the other user's
//! row, where a later copy replaces an earlier one. So both rows agree in the end, whatever the
//! order in which the two users act and the effects arrive. The copy also arrives while the user
//! is blocked; the edge hides it. When one of two friends ends the friendship, the home of the
//! other one ends it too, so that a new friendship needs both again.
//!
//! A self group is the private group that stores one user's own data. An effect is a change that
//! one group sends to another.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    BlockEffect, ContactEffect, ContactHalf, ContactValue, MemberValue, SetContact,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, safeguard, version};

use crate::answer::{Answer, ApplyError, done, refuse};
use crate::state::group::Group;

/// Stores what the user of a self group decided about another user.
pub(crate) fn set(group: &mut Group, set: SetContact) -> Answer {
    let (Some(me), Ok(user)) = (group.id().self_user(), UserId::from_slice(&set.user)) else {
        return refuse(Code::Invalid, "a contact needs two users");
    };
    if me == user {
        return refuse(Code::Invalid, "nobody is their own contact");
    }
    check_form(group, &set)?;
    group.require_self_group()?;
    let before = get(group, user)?;
    // A seller with very many conversations must still be able to block a buyer.
    if has_no_room(group, &before)? && conversations_with(group, user, 1)?.is_empty() {
        return refuse(Code::TooLarge, "there are too many contacts and groups");
    }
    let after = decide(&before, set)?;
    if after == before {
        return done();
    }
    if safeguard!(TellsTheOther, after.mine != before.mine) {
        send_copy(group, me, user, &after);
    }
    if after.blocked != before.blocked {
        send_block(group, me, user, &after)?;
        for conversation in conversations_with(group, user, limits::CONTACT_ROWS as usize)? {
            let block = after.block_effect(me, user);
            group.send_effect(conversation, Effect::Block(block));
        }
    }
    put(group, user, after)?;
    done()
}

/// Stores a copy of what another user decided about the user of this self group.
pub(crate) fn receive(group: &mut Group, effect: &ContactEffect) -> Result<(), ApplyError> {
    let (Some(me), Ok(user), Some(half)) = (
        group.id().self_user(),
        UserId::from_slice(&effect.user),
        &effect.half,
    ) else {
        return Ok(());
    };
    let mut contact = get(group, user)?;
    if last_received_hlc(&contact) >= half.hlc || has_no_room(group, &contact)? {
        return Ok(());
    }
    contact.theirs = Some(half.clone());
    if let Some(mine) = &mut contact.mine
        && mine.wants
        && half.ended >= mine.hlc
    {
        // Use the smallest later timestamp, so that any further decision by the user wins.
        mine.hlc = Hlc::from_u64(mine.hlc).next().as_u64();
        mine.wants = false;
        mine.text.clear();
        send_copy(group, me, user, &contact);
    }
    put(group, user, contact)
}

/// Mutes a member of a direct group whom the other member has blocked. All checks of mutes
/// then apply, also while the home is unreachable.
pub(crate) fn receive_block(group: &mut Group, effect: &BlockEffect) -> Result<(), ApplyError> {
    // If the group is created later, its creation repeats the effect.
    let (Ok(user), Some(value)) = (UserId::from_slice(&effect.user), group.value()?) else {
        return Ok(());
    };
    let mut contact = get(group, user)?;
    let Some(member) = group.row::<MemberValue>(RowKey::Member(user))? else {
        return Ok(());
    };
    if contact.blocked_hlc >= effect.hlc {
        return Ok(());
    }
    let age = group.next_age(&value)?;
    let mut authority = age.mark(member.authority.unwrap_or_default());
    authority.muted_until_ms = match effect.blocked {
        true => group.proposed().millis() + limits::BLOCK_MS,
        false => 0,
    };
    group.put_member(user, authority, member.self_.unwrap_or_default())?;
    group.put_value(age, value)?;
    (contact.blocked, contact.blocked_hlc) = (effect.blocked, effect.hlc);
    put(group, user, contact)
}

/// Resends an existing block of `peer`, after the user of this self group has got a new direct
/// group or conversation of two with them. A block from before that applies there too.
pub(super) fn repeat_block(
    group: &mut Group,
    peer: UserId,
    conversation: GroupId,
) -> Result<(), ApplyError> {
    let Some(me) = group.id().self_user() else {
        return Ok(());
    };
    let contact = get(group, peer)?;
    // Before version 18, every peer is taken for that of a direct group.
    if conversation.is_direct() || !group.supports(version::APPLY_18) {
        if contact.blocked {
            send_block(group, me, peer, &contact)?;
        }
    } else if contact.blocked_hlc > 0 {
        // Also send the end of a block, which the group has missed if the user was away.
        let block = contact.block_effect(me, peer);
        group.send_effect(conversation, Effect::Block(block));
    }
    Ok(())
}

/// The first `limit` conversations of two that the user of this self group has with `peer`,
/// including those that have got further members since.
fn conversations_with(
    group: &Group,
    peer: UserId,
    limit: usize,
) -> Result<Vec<GroupId>, ApplyError> {
    let mut prefix = vec![RowKind::Pair as u8];
    prefix.extend_from_slice(peer.as_bytes());
    let keys = group.row_keys(&prefix, limit)?.into_iter();
    let conversations = keys.filter_map(|key| match key {
        RowKey::Pair(_, conversation) => Some(conversation),
        _ => None,
    });
    Ok(conversations.collect())
}

/// Sends the other `user` a copy of whether `me` wants to be their friend.
fn send_copy(group: &mut Group, me: UserId, user: UserId, contact: &ContactValue) {
    let copy = ContactEffect {
        user: me.to_bytes(),
        half: contact.mine.clone(),
    };
    group.send_effect(user.self_group(), Effect::Contact(copy));
}

/// Tells the direct groups of the two users whether `me` blocks `user`.
fn send_block(
    group: &mut Group,
    me: UserId,
    user: UserId,
    contact: &ContactValue,
) -> Result<(), ApplyError> {
    let block = BlockEffect {
        user: user.to_bytes(),
        blocked: contact.blocked,
        hlc: contact.blocked_hlc,
        ..BlockEffect::default()
    };
    // An encrypted chat that is not yet in the user's list gets the block when it is listed.
    let encrypted = GroupId::encrypted_direct(&me, &user);
    if group.raw_row(RowKey::Listed(encrypted))?.is_some() {
        group.send_effect(encrypted, Effect::Block(block.clone()));
    }
    group.send_effect(GroupId::direct(&me, &user), Effect::Block(block));
    Ok(())
}

/// Whether a contact is new and the self group is too full to store it.
pub(super) fn has_no_room(group: &mut Group, contact: &ContactValue) -> Result<bool, ApplyError> {
    Ok(*contact == ContactValue::default() && group.is_full()?)
}

pub(super) fn get(group: &mut Group, user: UserId) -> Result<ContactValue, ApplyError> {
    group.row_or_default(RowKey::Contact(user))
}

pub(super) fn put(
    group: &mut Group,
    user: UserId,
    mut contact: ContactValue,
) -> Result<(), ApplyError> {
    contact.changed = group.timestamp_after(contact.changed);
    group.put(RowKey::Contact(user), contact)
}

fn check_form(group: &Group, set: &SetContact) -> Result<(), Fault> {
    let unit = group.text_unit();
    let too_large = |what: &str, max: usize| {
        let detail = format!("{what} can have at most {max} {unit}");
        Err(Fault::new(Code::TooLarge, detail))
    };
    if unit.length(&set.text) > limits::GREETING_MAX {
        return too_large("a greeting", limits::GREETING_MAX);
    }
    let remark = unit.length(set.remark.as_deref().unwrap_or_default());
    if remark.max(unit.length(&set.name)) > limits::NICK_MAX {
        return too_large("a name", limits::NICK_MAX);
    }
    group.check_timestamp(set.hlc, "contact")
}

/// Returns the contact with the user's decision applied. The later timestamp wins, so a late retry
/// changes nothing.
fn decide(before: &ContactValue, set: SetContact) -> Result<ContactValue, Fault> {
    let mut now = before.clone();
    let mut wants = set.wants;
    if let Some(blocked) = set.blocked
        && set.hlc > now.blocked_hlc
    {
        if blocked != now.blocked {
            // Friend requests that arrived during the block are never shown.
            now.answered = last_received_hlc(before);
            now.invitations.clear();
        }
        (now.blocked, now.blocked_hlc) = (blocked, set.hlc);
    }
    if now.blocked {
        if wants == Some(true) {
            return Err(Fault::new(Code::Forbidden, "unblock this user first"));
        }
        wants = Some(false);
    }
    if let Some(remark) = set.remark
        && set.hlc > now.remark_hlc
    {
        (now.remark, now.remark_hlc) = (remark, set.hlc);
    }
    for invitation in &mut now.invitations {
        if invitation.group == set.decline {
            invitation.until_ms = 0;
        }
    }
    let last = before.mine.clone().unwrap_or_default();
    let is_friend = last.wants && before.theirs.as_ref().is_some_and(|theirs| theirs.wants);
    let hlc = match now.blocked {
        // A block always ends the friendship.
        true => set.hlc.max(Hlc::from_u64(last.hlc).next().as_u64()),
        false => set.hlc,
    };
    if let Some(wants) = wants
        && hlc > last.hlc
    {
        now.answered = last_received_hlc(before);
        // The other user does not learn that a request was declined.
        let changes = if wants { !is_friend } else { last.wants };
        if changes {
            now.mine = Some(ContactHalf {
                hlc,
                wants,
                text: if wants { set.text } else { String::new() },
                name: set.name,
                ended: if is_friend {
                    last_received_hlc(before)
                } else {
                    last.ended
                },
            });
            if is_friend && let Some(theirs) = &mut now.theirs {
                // The other user's home will make this change too.
                theirs.wants = false;
            }
        }
    }
    Ok(now)
}

/// Returns the timestamp of the other user's last decision that has arrived here, or 0.
fn last_received_hlc(contact: &ContactValue) -> u64 {
    contact.theirs.as_ref().map_or(0, |theirs| theirs.hlc)
}

#[cfg(test)]
pub(crate) mod tests;
