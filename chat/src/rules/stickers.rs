//! The own emoji and stickers of a group: one row. The edge has checked their names and files.

use folkmoot_wire::proto::{GroupFeature, SetSticker, Sticker, StickersValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits};

use super::{features, posting};
use crate::answer::{Answer, done, invalid, refuse};
use crate::state::group::Group;

/// Adds a sticker, or removes it. A repeated command changes nothing.
pub(crate) fn set(group: &mut Group, set: SetSticker) -> Answer {
    let user = UserId::from_slice(&set.user).map_err(invalid)?;
    let member = posting::require_writer(group, user)?;
    if !set.removed {
        features::require(group, GroupFeature::Stickers)?;
    }
    let sticker = set.sticker.unwrap_or_default();
    let mut value: StickersValue = group.row_or_default(RowKey::Stickers)?;
    let held = value.stickers.iter().find(|held| held.name == sticker.name);
    match (held, set.removed) {
        (None, true) => return done(),
        (Some(held), true) if held.by != set.user && !member.is_admin() => {
            let detail = "only admins can remove the stickers of other members";
            return refuse(Code::Forbidden, detail);
        }
        (Some(_), true) => value.stickers.retain(|held| held.name != sticker.name),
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
            ..sticker
        }),
    }
    value.change += 1;
    group.put(RowKey::Stickers, value)?;
    done()
}

#[cfg(test)]
mod tests;
