//! Checks that stop a command for an encrypted conversation before it is proposed. Apply refuses
//! such commands too, but only after they have reached the journal of each voter.

use bytes::Bytes;
use folkmoot_wire::entry::{
    APPEND_CALL, APPEND_MARKS, APPEND_PACKET, APPEND_POLL, APPEND_SETTINGS, APPEND_STREAMED,
};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, Cipher, GroupKeysValue, Kind, ProfileBody};
use folkmoot_wire::{Code, Fault, without};
use prost::Message;

/// Refuses a command for an encrypted conversation if it has a text that nodes could read.
///
/// # Errors
/// `forbidden`, as from the home.
pub fn refuse_plain(op: &Op) -> Result<(), Fault> {
    let what = match op {
        Op::Tell(_) => Some("private notices"),
        Op::EditNote(_) => Some("notes"),
        Op::SetSticker(_) => Some("stickers"),
        Op::AddScheduled(_) | Op::ReplaceScheduled(_) => Some("scheduled messages"),
        Op::AddHistory(_) | Op::MigrateMessages(_) => Some("imports"),
        _ => op.append().and_then(plain_in),
    };
    what.map_or(Ok(()), |what| {
        let detail = format!("encrypted conversations have no {what}");
        Err(Fault::new(Code::Forbidden, detail))
    })
}

/// Returns the name, for an error text, of the content in `append` that nodes could read. `None` if
/// there is no such content.
fn plain_in(append: &Append) -> Option<&'static str> {
    let kind = append.kind & !APPEND_MARKS;
    match (kind, Kind::try_from(kind)) {
        _ if kind & APPEND_STREAMED != 0 => Some("streamed messages"),
        (APPEND_PACKET, _) => Some("red packets"),
        (_, Ok(Kind::Notice)) => Some("notices"),
        (APPEND_POLL | APPEND_CALL, _) | (_, Ok(Kind::Message | Kind::Action | Kind::Edit)) => {
            without!(OnlyEncrypted => { return None; });
            let is_opaque = append.cipher == Cipher::Mls as i32 && append.encrypted.is_some();
            (!is_opaque).then_some("messages that no member's device has encrypted")
        }
        (APPEND_SETTINGS, _) | (_, Ok(Kind::Profile)) => {
            has_profile_text(&append.body).then_some("topic and no announcement")
        }
        _ => None,
    }
}

/// Whether the body of a profile change may contain a topic or an announcement.
#[must_use]
pub fn has_profile_text(body: &Bytes) -> bool {
    let Ok(body) = ProfileBody::decode(body.clone()) else {
        return true;
    };
    let change = body.settings.unwrap_or_default();
    !(body.changes.is_empty() && change.topic().is_empty() && change.announcement().is_empty())
}

/// Removes the content of a message that was encrypted with a retired key, because a former member
/// or device could decrypt it. The home still answers the emptied message, with the result of an
/// earlier attempt or with a refusal.
///
/// `keys` may be outdated, because a retired key never becomes valid again.
pub fn empty_if_key_has_ended(keys: &GroupKeysValue, append: &mut Append) {
    let Some(parts) = append.encrypted.as_deref_mut() else {
        return;
    };
    let is_other_key = parts.key == keys.number && parts.key_check != keys.check;
    let has_ended =
        parts.key <= keys.number && (keys.check_key(parts.key).is_err() || is_other_key);
    if has_ended && append.kind != Kind::Rekey as i32 {
        // No conversation has this key, so the message makes no entry.
        parts.key = u64::MAX;
        append.body = Bytes::from_static(&[0]);
    }
}

#[cfg(test)]
mod tests;
