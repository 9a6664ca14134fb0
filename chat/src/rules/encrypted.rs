//! What other rules do differently in an encrypted conversation. `rekeys.rs` makes its keys.
//!
//! The id of a group says whether it is encrypted, so other groups read no row for any of this.
//!
//! A cut deletes expired entries from the start of a log; the floor is the last deleted entry.

use bytes::Bytes;
use folkmoot_wire::keys::WAITING;
use folkmoot_wire::limits::keys::{CUT_COPIES, FILES, MEMBERS};
use folkmoot_wire::proto::{
    Append, Cipher, EncryptedParts, GroupKeysValue, KeyCopiesValue, Kind, SettingsChange,
    WaitingJoin,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId, expiry, safeguard, version, without};

use crate::answer::{ApplyError, Checked, TOO_NEW, invalid, refuse};
use crate::state::group::Group;
use crate::state::request::{Request, Source};

/// Parses a group id. Without `has_encryption`, refuses the id of an encrypted group with the same
/// code as older builds, which know no such ids.
pub(crate) fn group_id(bytes: &[u8], has_encryption: bool) -> Result<GroupId, Fault> {
    let id = GroupId::from_slice(bytes).map_err(invalid)?;
    match id.is_encrypted() && !has_encryption {
        true => Err(invalid(TOO_NEW)),
        false => Ok(id),
    }
}

/// Removes `encrypted` from an append, unless it is a user's message, action, edit or rekey in an
/// encrypted group.
pub(crate) fn normalize_parts(group: &Group, append: &mut Append, source: &Source) -> Checked<()> {
    let kind = append.kind();
    // Older builds refuse this kind too, with the same code.
    if kind == Kind::Rekey && !group.supports(version::APPLY_16) {
        return refuse(Code::Invalid, format!("unknown kind {}", append.kind));
    }
    let Some(parts) = &mut append.encrypted else {
        return Ok(());
    };
    match kind {
        _ if !group.id().is_encrypted() || *source != Source::User => append.encrypted = None,
        Kind::Message | Kind::Action | Kind::Edit => {}
        Kind::Rekey => {
            // An erasure does not recall rekeys, so they must carry no name and no files.
            parts.files.clear();
            append.sender_name.clear();
        }
        _ => append.encrypted = None,
    }
    Ok(())
}

/// Refuses the feature `what` in an encrypted conversation, because nodes could read its content.
/// Check the sender's membership first.
pub(super) fn refuse_feature(group: &Group, what: &str) -> Checked<()> {
    match group.id().is_encrypted() {
        true => refuse(
            Code::Forbidden,
            format!("encrypted conversations have no {what}"),
        ),
        false => Ok(()),
    }
}

pub(super) fn check_cap(group: &Group, member_cap: u32) -> Checked<()> {
    if group.id().is_encrypted() && member_cap > MEMBERS {
        let detail = format!("an encrypted group can have at most {MEMBERS} members");
        return refuse(Code::Invalid, detail);
    }
    Ok(())
}

pub(super) fn check_settings(group: &Group, change: &SettingsChange) -> Checked<()> {
    let mut texts = change.topic.iter().chain(&change.announcement);
    if texts.any(|text| !text.is_empty()) {
        refuse_feature(group, "topic and no announcement")?;
    }
    if change.watchable == Some(true) {
        refuse_feature(group, "watchers")?;
    }
    check_cap(group, change.member_cap.unwrap_or(0))
}

/// Checks a message or an edit against the keys of its encrypted conversation, and returns its
/// encrypted parts. While the home is unreachable, a region runs this check on its replica.
///
/// # Errors
/// The refusal that the home gives.
pub fn check_encrypted<'a>(
    keys: &GroupKeysValue,
    append: &'a Append,
) -> Result<&'a EncryptedParts, Fault> {
    let is_opaque = append.cipher == Cipher::Mls as i32 && append.packet.is_none();
    let Some(parts) = append.encrypted.as_deref().filter(|_| is_opaque) else {
        let detail = "this conversation takes only messages that a member's device has encrypted";
        return Err(Fault::new(Code::Forbidden, detail));
    };
    if parts.files.len() > FILES {
        let detail = format!("a message can have at most {FILES} files and previews");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    for file in &parts.files {
        ObjectId::from_slice(file).map_err(invalid)?;
    }
    keys.check_key(parts.key)?;
    if parts.key == keys.number && parts.key_check != keys.check {
        return Err(Code::OldKey.into());
    }
    if !keys.has_leaf(&append.sender) {
        return Err(not_let_in());
    }
    Ok(parts)
}

/// Returns the refusal for a member who has no keys of the conversation yet.
pub(super) fn not_let_in() -> Fault {
    let detail = "you have no keys of this conversation: a member must let you in first";
    Fault::new(Code::Forbidden, detail)
}

/// In an encrypted conversation, refuses a message or an edit that a node or a former member could
/// read, or that a current member could not.
pub(super) fn check_message(group: &mut Group, request: &Request) -> Checked<()> {
    if !group.id().is_encrypted() {
        return Ok(());
    }
    without!(OnlyEncrypted => {
        if request.append.cipher == Cipher::None as i32 {
            return Ok(());
        }
    });
    let keys = keys(group)?;
    let parts = check_encrypted(&keys, &request.append)?;
    if parts.key < keys.number && copies(group, parts.key)?.check != parts.key_check {
        return Err(Code::OldKey.into());
    }
    Ok(())
}

/// Records that a new member of an encrypted conversation waits for keys. Returns the member's
/// `visible_from`, which is `first_seq` in other groups. `by` returns who added or invited them.
pub(super) fn admit(
    group: &mut Group,
    user: UserId,
    first_seq: u64,
    by: impl FnOnce(&mut Group) -> Result<Bytes, ApplyError>,
) -> Result<u64, ApplyError> {
    if !group.id().is_encrypted() {
        return Ok(first_seq);
    }
    let mut keys = keys(group)?;
    keys.waiting.push(user.to_bytes());
    // Before version 17, only the waiting user is noted. From then on, the join is noted with its
    // change.
    if group.supports(version::APPLY_17) {
        keys.joins.push(WaitingJoin {
            user: user.to_bytes(),
            change: keys.change + 1,
            by: by(group)?,
        });
    }
    put_keys(group, keys)?;
    let waits = safeguard!(WaitsForLeaf, true);
    Ok(if waits { WAITING } else { first_seq })
}

/// Records that a member has left an encrypted conversation. Messages then wait for a rekey that
/// removes the member's MLS leaves.
pub(super) fn depart(group: &mut Group, user: UserId) -> Result<(), ApplyError> {
    if !group.id().is_encrypted() {
        return Ok(());
    }
    let (mut keys, user) = (keys(group)?, user.to_bytes());
    keys.waiting.retain(|waiting| *waiting != user);
    if keys.has_leaf(&user) {
        keys.leaving.push(user);
    }
    put_keys(group, keys)
}

/// Deletes copies of the keys that no entry after `floor` can use.
pub(super) fn cut_copies(group: &mut Group, floor: u64) -> Result<(), ApplyError> {
    if !group.id().is_encrypted() {
        return Ok(());
    }
    let [RowKey::KeyCopies(first)] = group.row_keys(&[RowKind::KeyCopies as u8], 1)?[..] else {
        return Ok(());
    };
    let newest = keys(group)?.number;
    let at_floor = expiry::last_expired(first, newest, |number| {
        copies(group, number).map(|row| row.seq <= floor + 1)
    })?;
    for number in (first..copies(group, at_floor)?.oldest).take(CUT_COPIES) {
        group.delete(RowKey::KeyCopies(number))?;
    }
    Ok(())
}

/// Reads the row with the members' encrypted copies of the conversation's key `number`.
fn copies(group: &mut Group, number: u64) -> Result<KeyCopiesValue, ApplyError> {
    group.row_or_default(RowKey::KeyCopies(number))
}

pub(super) fn keys(group: &mut Group) -> Result<GroupKeysValue, ApplyError> {
    group.row_or_default(RowKey::GroupKeys)
}

/// Stores the row of the group's keys, with its change counter incremented.
pub(super) fn put_keys(group: &mut Group, mut keys: GroupKeysValue) -> Result<(), ApplyError> {
    keys.change += 1;
    keys.joins.retain(|join| keys.waiting.contains(&join.user));
    group.put(RowKey::GroupKeys, keys)
}

#[cfg(test)]
pub(crate) mod tests;
