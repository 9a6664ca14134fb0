//! A group's custom emoji and stickers, stored in one row. The edge has checked their names and
//! files.

use folkmoot_wire::proto::{GroupFeature, SetSticker, Sticker, StickersValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits, version};

use super::holds::{self, HeldItems};
use super::{features, posting};
use crate::answer::{Answer, ApplyError, done, invalid, refuse};
use crate::state::group::Group;

/// Adds a sticker, or removes it. A repeated command changes nothing.
pub(crate) fn set(group: &mut Group, set: SetSticker) -> Answer {
    let user = UserId::from_slice(&set.user).map_err(invalid)?;
    let removes_all = set.removed && posting::require_remover(group, user)?;
    if !set.removed {
        posting::require_writer(group, user)?;
        features::require(group, GroupFeature::Stickers)?;
    }
    // Before version 17, a sticker does not record its time. From then on, it does.
    let added_ms = match group.supports(version::APPLY_17) {
        true => group.now()?.millis(),
        false => 0,
    };
    let sticker = set.sticker.unwrap_or_default();
    let mut value: StickersValue = group.row_or_default(RowKey::Stickers)?;
    let held = value.stickers.iter().find(|held| held.name == sticker.name);
    match (held, set.removed) {
        (None, true) => return done(),
        (Some(held), true) if held.by != set.user && !removes_all => {
            let detail = "only admins can remove the stickers of other members";
            return refuse(Code::Forbidden, detail);
        }
        (Some(held), true) => {
            if HeldItems::of(group, set.hold_check.as_ref())?.has_sticker(held) {
                return holds::refuse_deletion();
            }
            value.stickers.retain(|held| held.name != sticker.name);
        }
        (Some(held), false) if held.object == sticker.object => return done(),
        (Some(_), false) => {
            let detail = "another emoji or sticker has this name: choose a different one";
            return refuse(Code::AlreadyExists, detail);
        }
        (None, false) if value.stickers.len() >= limits::STICKERS => {
            let most = limits::STICKERS;
            let detail = format!("a group can have {most} emoji and stickers: remove one");
            return refuse(Code::TooLarge, detail);
        }
        (None, false) => value.stickers.push(Sticker {
            by: set.user,
            added_ms,
            ..sticker
        }),
    }
    value.change += 1;
    group.put(RowKey::Stickers, value)?;
    done()
}

/// Deletes the stickers and emoji that match `should_delete`, unless they are under a legal hold.
pub(super) fn delete_where(
    group: &mut Group,
    held: &HeldItems,
    should_delete: impl Fn(&Sticker) -> bool,
) -> Result<(), ApplyError> {
    let mut value: StickersValue = group.row_or_default(RowKey::Stickers)?;
    let before = value.stickers.len();
    value
        .stickers
        .retain(|sticker| held.has_sticker(sticker) || !should_delete(sticker));
    if value.stickers.len() == before {
        return Ok(());
    }
    value.change += 1;
    group.put(RowKey::Stickers, value)
}

#[cfg(test)]
mod tests;
