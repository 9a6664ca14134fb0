//! What users keep for themselves about a group: a draft, deleted messages, private notices, its
//! folder, a time without notifications, and the refusal of a request to join. It is a row in the
//! user's self group, so that all devices of the user have it and nobody else.

use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    JoinRefusal, JoinRefusalEffect, OwnValue, PrivateNotice, SetOwn, Tell, ToldEffect,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::check_length;
use folkmoot_wire::{Code, GroupId, UserId, hiding, limits, version, without};

use super::{case_notices, contacts, encrypted};
use crate::answer::{Answer, ApplyError, Checked, done, refuse};
use crate::state::group::Group;

/// A folder name counts as this many hidden ranges in a row's size limit, so that a page of full
/// rows fits into a frame.
const RANGES_OF_FOLDER: usize = 8;

/// Changes what the user of this self group keeps about another group.
pub(crate) fn set(group: &mut Group, set: SetOwn) -> Answer {
    // Before version 16, the id of an encrypted conversation is invalid. From then on, it is
    // accepted.
    let about = encrypted::group_id(&set.group, group.supports(version::APPLY_16));
    let (Some(_), Ok(about)) = (group.id().self_user(), about) else {
        return refuse(Code::Invalid, "the command needs a user and a group");
    };
    group.require_self_group()?;
    let before: OwnValue = group.row_or_default(RowKey::Own(about))?;
    if has_no_room(group, &before)? {
        return refuse(Code::TooLarge, "there are too many contacts and groups");
    }
    let after = changed(group, about, before.clone(), set)?;
    if after != before {
        put(group, about, after)?;
    }
    done()
}

/// Returns `own`, the user's row about the group `about`, with the changes in `set` applied.
fn changed(group: &Group, about: GroupId, mut own: OwnValue, set: SetOwn) -> Checked<OwnValue> {
    if let Some(draft) = set.draft {
        let most = match about.is_encrypted() {
            true => limits::keys::DRAFT_MAX,
            false => limits::DRAFT_MAX,
        };
        if draft.len() > most {
            let detail = format!("a draft can have at most {most} bytes");
            return refuse(Code::TooLarge, detail);
        }
        // If `after` does not match, another device has changed the draft, and its text must not be
        // lost.
        if draft != own.draft && set.after == own.drafted {
            own.draft = draft;
            own.drafted = group.timestamp_after(own.changed);
        }
    }
    for range in set.hide {
        if range.from == 0 {
            return refuse(Code::Invalid, "the first entry has the seq 1");
        }
        without!(HidesAdd => { own.hidden.clear(); });
        if range.from == 1 {
            // The user clears the conversation.
            own.notices.retain(|notice| notice.behind > range.to());
        }
        hiding::hide(&mut own.hidden, range);
    }
    // Before version 15, folders and unread marks are ignored. From then on, they are stored.
    if group.supports(version::APPLY_15) {
        if let Some(folder) = set.folder {
            check_length("folder", &folder, limits::FOLDER_MAX)?;
            own.folder = folder;
        }
        own.marked_unread = set.marked_unread.unwrap_or(own.marked_unread);
    }
    // Before version 16, an unread mark has no position. From then on, it has one.
    if let Some(is_marked) = set.marked_unread
        && group.supports(version::APPLY_16)
    {
        own.unread_from = if is_marked { set.unread_from } else { 0 };
    }
    // No row has a refusal before version 18, so this needs no check of the version.
    if set.dismiss_join_refusal {
        own.join_refusal = None;
    }
    let for_folder = usize::from(!own.folder.is_empty()) * RANGES_OF_FOLDER;
    if own.hidden.len() + for_folder > limits::HIDDEN_RANGES {
        let detail = "too many deleted messages in this conversation: clear it to delete more";
        return refuse(Code::TooLarge, detail);
    }
    if let Some(until) = set.muted_until_ms
        && set.hlc > own.muted_hlc
    {
        group.check_timestamp(set.hlc, "setting")?;
        (own.muted_until_ms, own.muted_hlc) = (until, set.hlc);
    }
    Ok(own)
}

/// Sends a private notice from an admin or a bot to one member of this group, where it appears
/// after the newest entry. The notice's id ensures that a repeated command shows it only once.
pub(crate) fn send_notice(group: &mut Group, tell: Tell) -> Answer {
    let sender = match tell.bot.is_empty() {
        true => UserId::from_slice(&tell.sender).map(Some),
        false => Ok(None),
    };
    let (Ok(user), Ok(sender)) = (UserId::from_slice(&tell.user), sender) else {
        return refuse(Code::Invalid, "a notice needs two users");
    };
    let (most, unit) = (limits::NOTICE_MAX, group.text_unit());
    if unit.length(&tell.text) + unit.length(&tell.bot) > most {
        let detail = format!("a notice can have at most {most} {unit}");
        return refuse(Code::TooLarge, detail);
    }
    let now = group.now()?;
    if let Some(sender) = sender {
        let member = group.active_member(sender)?;
        if !member.is_admin() {
            return refuse(Code::Forbidden, "only admins can send private notices");
        }
        member.require_unmuted(now)?;
        super::freeze::require_unfrozen(group)?;
    }
    encrypted::refuse_feature(group, "private notices")?;
    if !group.member(user)?.is_member() {
        return refuse(Code::TargetNotFound, "this user is no member of the group");
    }
    if let Some(sender) = sender {
        group.send_trace(sender, user);
    }
    let effect = ToldEffect {
        group: group.id().to_bytes(),
        notice: Some(PrivateNotice {
            id: tell.id,
            sender: sender.map(|sender| sender.to_bytes()).unwrap_or_default(),
            text: tell.text,
            bot: tell.bot,
            behind: group.last_seq()?,
            at_ms: now.millis(),
            until_ms: now.millis() + limits::NOTICE_MS,
            about: None,
        }),
    };
    group.send_effect(user.self_group(), Effect::Told(effect));
    done()
}

/// Stores a private notice for the user of this self group.
pub(crate) fn receive_notice(group: &mut Group, effect: &ToldEffect) -> Result<(), ApplyError> {
    let (Ok(about), Some(notice)) = (GroupId::from_slice(&effect.group), &effect.notice) else {
        return Ok(());
    };
    // A notice about a case needs no version check: a shard sends it only at an apply version that
    // all nodes know.
    if notice.about.is_some() {
        return case_notices::receive(group, notice);
    }
    if let Ok(sender) = UserId::from_slice(&notice.sender)
        && contacts::get(group, sender)?.blocked
    {
        return Ok(());
    }
    let mut own: OwnValue = group.row_or_default(RowKey::Own(about))?;
    let is_known = own.notices.iter().any(|held| held.id == notice.id);
    if is_known || has_no_room(group, &own)? {
        return Ok(());
    }
    own.notices.push(notice.clone());
    if own.notices.len() > limits::NOTICES {
        own.notices.remove(0);
    }
    if group.supports(version::APPLY_15) {
        // A page of these rows must fit into a frame.
        let size = |notice: &PrivateNotice| notice.text.len() + notice.bot.len();
        while own.notices.iter().map(size).sum::<usize>() > limits::NOTICES_BYTES {
            own.notices.remove(0);
        }
    }
    put(group, about, own)
}

/// Stores or clears the refusal of a request to join that the user of this self group has made.
pub(crate) fn receive_join_refusal(
    group: &mut Group,
    effect: &JoinRefusalEffect,
) -> Result<(), ApplyError> {
    match GroupId::from_slice(&effect.group) {
        Ok(about) => set_join_refusal(group, about, effect.refusal.clone()),
        Err(_) => Ok(()),
    }
}

/// Sets the refusal of a request to join the group `about`. Before version 18, there are none.
pub(super) fn set_join_refusal(
    group: &mut Group,
    about: GroupId,
    refusal: Option<JoinRefusal>,
) -> Result<(), ApplyError> {
    if !group.supports(version::APPLY_18) {
        return Ok(());
    }
    let mut own: OwnValue = group.row_or_default(RowKey::Own(about))?;
    if own.join_refusal == refusal || has_no_room(group, &own)? {
        return Ok(());
    }
    if refusal.is_some() {
        // A page of these rows must fit into a frame. The refusal takes the room of the notices,
        // which only a member can see.
        own.notices.clear();
    }
    own.join_refusal = refusal;
    put(group, about, own)
}

/// Whether the row `own` cannot be stored, because it is new and the self group is full.
fn has_no_room(group: &mut Group, own: &OwnValue) -> Result<bool, ApplyError> {
    Ok(*own == OwnValue::default() && group.is_full()?)
}

/// Stores a row without its expired notices.
fn put(group: &mut Group, about: GroupId, mut own: OwnValue) -> Result<(), ApplyError> {
    let now = group.proposed().millis();
    own.notices.retain(|notice| notice.until_ms > now);
    own.changed = group.timestamp_after(own.changed);
    group.put(RowKey::Own(about), own)
}

#[cfg(test)]
mod tests;
