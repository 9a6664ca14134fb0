//! What a sweep, an erasure and a moderator do with each kind of thing that people make.
//!
//! A sweep recalls one user's messages in all their groups, or erases that user.

use std::ops::RangeInclusive;

use bytes::Bytes;
use folkmoot_wire::content_types::ContentType;
use folkmoot_wire::holds::KEEPS_ITEMS;
use folkmoot_wire::limits::erasure::DELETED_ROWS;
use folkmoot_wire::proto::{GroupKind, GroupValue, NoteValue, RemoveItems, StickersValue};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, UserId};

use super::holds::HeldItems;
use super::{invites, notes, scheduled, stickers};
use crate::answer::{Answer, ApplyError, Checked, done, refuse};
use crate::state::group::Group;

/// Removes the notes, stickers, emoji and invitations that a user has created within `times`, in
/// milliseconds since 1970, and cancels all their scheduled messages. Spares the items under a
/// legal hold (`held`), and does nothing in the user's personal group.
pub(super) fn sweep(
    group: &mut Group,
    user: UserId,
    times: &RangeInclusive<u64>,
    held: &HeldItems,
) -> Result<(), ApplyError> {
    let value = group.value()?.unwrap_or_default();
    if is_personal(group, user, &value)? {
        return Ok(());
    }
    let id = user.to_bytes();
    for content_type in ContentType::ALL {
        match content_type {
            // The leader finds messages and posts in the log, and recalls them.
            ContentType::Message | ContentType::WebhookPost => {}
            ContentType::Scheduled => scheduled::cancel_all(group, user)?,
            ContentType::Note => notes::delete_where(group, held, |_, note| {
                note.is_only_by(&id) && times.contains(&note.changed_ms)
            })?,
            ContentType::Sticker | ContentType::Emoji => {
                stickers::delete_where(group, held, |sticker| {
                    ContentType::of_sticker(sticker) == *content_type
                        && sticker.by == id
                        && times.contains(&sticker.added_ms)
                })?
            }
            // Invitations show the profile to outsiders. Members keep seeing it until a moderator
            // dissolves the group.
            ContentType::GroupProfile => invites::end_where(group, &value, |invite| {
                invite.by == id && times.contains(&invite.made_ms)
            })?,
        }
    }
    Ok(())
}

/// Whether the group has room only for this user, like their saved messages.
pub(super) fn is_personal(
    group: &mut Group,
    user: UserId,
    value: &GroupValue,
) -> Result<bool, ApplyError> {
    let is_for_one = match value.kind() {
        GroupKind::Group => value.member_cap == 1,
        _ => group.id().is_direct_of(&user, &user),
    };
    Ok(is_for_one
        && value.owner == user.to_bytes()
        && value.member_count == u32::from(group.member(user)?.is_member()))
}

/// The rows that an erasure deletes in a personal group. A group with other members keeps them.
fn erased_rows(content_type: ContentType) -> &'static [RowKind] {
    match content_type {
        // An erasure recalls and cancels the user's messages in all groups, and leaves the posts of
        // webhooks alone.
        ContentType::Message | ContentType::Scheduled | ContentType::WebhookPost => &[],
        ContentType::Note => &[RowKind::Note, RowKind::NoteVersions],
        ContentType::Sticker | ContentType::Emoji => &[RowKind::Stickers],
        ContentType::GroupProfile => &[RowKind::Profile],
    }
}

/// Deletes what an erased user has created in a personal group, except its log. Refuses while any
/// item is under a legal hold, so that the erasure waits: nothing else would delete the item after
/// the hold.
pub(super) fn empty_personal(
    group: &mut Group,
    value: &mut GroupValue,
    held: &HeldItems,
) -> Checked<()> {
    let pictures: StickersValue = group.row_or_default(RowKey::Stickers)?;
    let mut waits = pictures.stickers.iter().any(|one| held.has_sticker(one));
    for key in group.row_keys(&[RowKind::Note as u8], DELETED_ROWS)? {
        let note: NoteValue = group.row_or_default(key)?;
        waits |= !note.deleted && held.has_note(&note);
    }
    if waits {
        return refuse(Code::Forbidden, KEEPS_ITEMS);
    }
    for kind in ContentType::ALL
        .iter()
        .flat_map(|content_type| erased_rows(*content_type))
    {
        for key in group.row_keys(&[*kind as u8], DELETED_ROWS)? {
            group.delete(key)?;
        }
    }
    Ok(clear_value(group, value)?)
}

/// Stores the row of the group without its name, data and picture.
pub(super) fn clear_value(group: &mut Group, value: &mut GroupValue) -> Result<(), ApplyError> {
    (value.name, value.data, value.picture) = (String::new(), String::new(), Bytes::new());
    let age = group.next_age(value)?;
    (value.seq, value.quiet) = (age.seq, age.quiet);
    group.put_value(age, value.clone())
}

/// Deletes notes and stickers for a moderator, also in a frozen or dissolved group. Items under a
/// legal hold stay, as in a sweep, and the rest of the decision is still carried out.
pub(crate) fn remove_items(group: &mut Group, remove: RemoveItems) -> Answer {
    group.shared_value()?.ok_or(Code::NotFound)?;
    let held = HeldItems::of(group, remove.hold_check.as_ref())?;
    notes::delete_where(group, &held, |id, _| remove.notes.contains(&id))?;
    stickers::delete_where(group, &held, |one| remove.stickers.contains(&one.object))?;
    done()
}

#[cfg(test)]
mod tests;
