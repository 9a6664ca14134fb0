//! Rekeys: the entries that create the keys of an encrypted conversation. The log orders them.
//! A leaf is one device in the MLS tree, and a holder is a user who has at least one leaf.
//!
//! Apply runs no MLS, so it cannot know whether the lists of a rekey match its commit. Devices find
//! that out, and correct the lists with the next rekey. It is therefore no error to remove a leaf
//! that the home does not have, or to add one that it has.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_wire::limits::keys::{COPY_MAX, DEVICES, LEAVES, TREE_MAX};
use folkmoot_wire::proto::{
    EncryptedParts, EndLeaves, EntryHeader, GroupKeysValue, KeyCopiesValue, KeyCopy, KeyHolder,
    KeyTreeValue, MemberAuthority, RekeyBody,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, safeguard};

use super::{encrypted, group_list};
use crate::answer::{Answer, ApplyError, Checked, done, invalid, refuse};
use crate::state::group::Group;
use crate::state::order::Age;
use crate::state::request::Request;
use crate::state::sequence::{Addressed, committed, cursor_at};

const STALE_REKEY: &str = "the keys have changed meanwhile: read them again";

/// Appends a rekey. Muted and read-only members may do this too, or their new devices could not enter.
pub(crate) fn rekey(group: &mut Group, request: &Request) -> Answer {
    let actor = group.require_member(request)?;
    let Some(parts) = request.append.encrypted.as_deref() else {
        let detail = "only the devices of members rekey, and only in encrypted conversations";
        return refuse(Code::Forbidden, detail);
    };
    let mut body: RekeyBody = request.body()?;
    body.restart |= body.number == 1;
    check_sizes(&body, parts)?;
    let (before, sender) = (encrypted::keys(group)?, &request.append.sender);
    let is_next = body.number == before.number + 1;
    let continues = body.restart || body.previous_check == before.check;
    if safeguard!(RekeyInTurn, !(is_next && continues)) {
        return refuse(Code::Conflict, STALE_REKEY);
    }
    if body.restart {
        let is_abandoned = staying(&before).all(|holder| holder.user == *sender);
        let decides = actor.sender.is_admin() || group.id().is_direct();
        if !(decides || safeguard!(RestartWithoutLeaves, is_abandoned)) {
            let detail = "only admins restart the keys while other members have them";
            return refuse(Code::Forbidden, detail);
        }
    } else if !before.has_leaf(sender) {
        return Err(encrypted::not_let_in().into());
    }
    let mut after = with_leaves(&before, &body)?;
    if !after.has_leaf(sender) {
        return refuse(Code::Invalid, "a rekey must leave its sender a leaf");
    }
    let copies = take_copies(&mut after, &parts.copies)?;
    if ends_keys(&before, &after, &body) {
        after.oldest = body.number;
    }

    let addressed = Addressed {
        new_key: Some(body.number),
        ..Addressed::default()
    };
    let header = group.commit_addressed(request, "", &addressed)?;
    for user in before.waiting.iter().filter(|user| after.has_leaf(user)) {
        let peer = members(&after).find(|other| group.id().is_direct() && *other != user);
        let_in(group, user, peer, &header)?;
    }
    after.seq = header.seq;
    put_rows(group, after, parts, copies)?;
    committed(&header)
}

fn check_sizes(body: &RekeyBody, parts: &EncryptedParts) -> Checked<()> {
    if parts.info.is_empty() || parts.tree.is_empty() {
        return refuse(Code::Invalid, "a rekey needs `info` and `tree`");
    }
    if parts.info.len() + parts.tree.len() > TREE_MAX {
        let detail = format!("`info` and `tree` can have at most {TREE_MAX} bytes");
        return refuse(Code::TooLarge, detail);
    }
    // `removed` may be twice as long: it can list both the leaves that only the home knows and
    // those that only the tree has.
    if body.added.len().max(parts.copies.len()) > LEAVES || body.removed.len() > 2 * LEAVES {
        return too_many_leaves();
    }
    if parts.copies.iter().any(|copy| copy.copy.len() > COPY_MAX) {
        let detail = format!("a copy of a key can have at most {COPY_MAX} bytes");
        return refuse(Code::TooLarge, detail);
    }
    Ok(())
}

fn too_many_leaves<T>() -> Checked<T> {
    let detail = format!("a conversation can have {LEAVES} devices, and {DEVICES} of each member");
    refuse(Code::TooLarge, detail)
}

/// Lists the holders whose leaves are not marked for removal.
fn staying(keys: &GroupKeysValue) -> impl Iterator<Item = &KeyHolder> {
    (keys.holders.iter()).filter(|holder| !keys.is_leaving(&holder.user))
}

/// Lists the members: those who have a leaf and are not leaving, and those who wait for a leaf.
fn members(keys: &GroupKeysValue) -> impl Iterator<Item = &Bytes> {
    (staying(keys).map(|holder| &holder.user)).chain(&keys.waiting)
}

/// Returns the row of the group's keys, updated with the number and the leaves of a rekey.
fn with_leaves(before: &GroupKeysValue, body: &RekeyBody) -> Checked<GroupKeysValue> {
    let members: BTreeSet<&Bytes> = members(before).collect();
    let kept = before.holders.iter().filter(|_| !body.restart);
    let mut holders: BTreeMap<&Bytes, KeyHolder> =
        kept.map(|holder| (&holder.user, holder.clone())).collect();
    for leaf in &body.removed {
        if let Some(holder) = holders.get_mut(&leaf.user) {
            holder.devices.retain(|device| *device != leaf.device);
        }
    }
    holders.retain(|_, holder| !holder.devices.is_empty());
    let mut after = before.clone();
    after.leaving.retain(|user| holders.contains_key(user));
    for leaf in &body.added {
        if !members.contains(&leaf.user) || after.is_leaving(&leaf.user) {
            let detail = "the rekey adds a user who is no member, or whose old leaves must go";
            return refuse(Code::Conflict, detail);
        }
        let holder = holders.entry(&leaf.user).or_insert_with(|| KeyHolder {
            user: Bytes::copy_from_slice(&leaf.user),
            ..KeyHolder::default()
        });
        if !holder.devices.contains(&leaf.device) {
            holder.devices.push(leaf.device);
        }
    }
    let counts = || holders.values().map(|holder| holder.devices.len());
    if counts().sum::<usize>() > LEAVES || counts().any(|count| count > DEVICES) {
        return too_many_leaves();
    }
    after.holders = holders.into_values().collect();
    let waiting = members.into_iter().filter(|user| !after.has_leaf(user));
    after.waiting = waiting.cloned().collect();
    (after.number, after.check) = (body.number, body.check);
    if body.restart {
        after.restarted = body.number;
    }
    Ok(after)
}

/// Selects one offered copy of the key for each holder who is not leaving, and records the holder's
/// history key. Other copies are dropped: their users may have left while the rekey was in transit.
fn take_copies(keys: &mut GroupKeysValue, offered: &[KeyCopy]) -> Checked<Vec<KeyCopy>> {
    let mut copies = Vec::with_capacity(keys.holders.len());
    for holder in &mut keys.holders {
        if keys.leaving.contains(&holder.user) {
            continue;
        }
        let own = offered.iter().find(|copy| copy.user == holder.user);
        let Some(own) = own.filter(|own| !own.copy.is_empty()) else {
            let detail = "a rekey needs a copy of its key for each member with a leaf";
            return refuse(Code::Invalid, detail);
        };
        holder.history = own.history;
        copies.push(own.clone());
    }
    Ok(copies)
}

/// Whether a rekey retires the earlier keys, because their readers differ from those of the new
/// key. Adding a device of an existing holder retires none, because that device can already decrypt
/// the holder's copies of the keys. Messages in transit then stay valid.
fn ends_keys(before: &GroupKeysValue, after: &GroupKeysValue, body: &RekeyBody) -> bool {
    let pairs = || (after.holders.iter()).map(|new| (before.holder(&new.user), new));
    let adds_user = pairs().any(|(old, _)| old.is_none());
    let changes_history =
        pairs().any(|(old, new)| old.is_some_and(|old| old.history != new.history));
    body.restart
        || safeguard!(RekeyEndsKeys, adds_user || !body.removed.is_empty())
        || safeguard!(HistoryEndsKeys, body.new_history_key || changes_history)
}

/// Gives a waiting member access to the log from this rekey on. A member who had leaves before
/// keeps their history. `peer` is the other member of a direct chat.
fn let_in(
    group: &mut Group,
    user: &[u8],
    peer: Option<&Bytes>,
    rekey: &EntryHeader,
) -> Result<(), ApplyError> {
    let user = UserId::from_slice(user).map_err(|error| ApplyError::corrupt(group.id(), error))?;
    let (member, age) = (group.member(user)?, Age::of(rekey));
    if member.authority.waits_for_keys() {
        let authority = MemberAuthority {
            // No message is older than the first key.
            visible_from: if rekey.key == 1 { 1 } else { rekey.seq },
            cursor_base: rekey.seq,
            ..member.authority
        };
        group.put_member(user, age.mark(authority), member.own)?;
        group.put(RowKey::Cursor(user), cursor_at(rekey))?;
    }
    // Listing the group again makes the member's clients reload it.
    let peer = peer.and_then(|peer| UserId::from_slice(peer).ok());
    group_list::add(group, user, age, peer)
}

fn put_rows(
    group: &mut Group,
    keys: GroupKeysValue,
    parts: &EncryptedParts,
    copies: Vec<KeyCopy>,
) -> Result<(), ApplyError> {
    let copies = KeyCopiesValue {
        seq: keys.seq,
        oldest: keys.oldest,
        check: keys.check,
        copies,
    };
    let tree = KeyTreeValue {
        number: keys.number,
        info: parts.info.clone(),
        tree: parts.tree.clone(),
    };
    group.put(RowKey::KeyCopies(keys.number), copies)?;
    group.put(RowKey::KeyTree, tree)?;
    encrypted::put_keys(group, keys)
}

/// Marks a member's leaves for removal, like those of a former member, because the member has new
/// own keys. The member then waits for a leaf again.
pub(crate) fn end_leaves(group: &mut Group, end: EndLeaves) -> Answer {
    let user = UserId::from_slice(&end.user).map_err(invalid)?;
    group.active_member(user)?;
    let mut keys = encrypted::keys(group)?;
    if !keys.has_leaf(&end.user) {
        return done();
    }
    // A late attempt must not end the leaves with which the member was let in again.
    if end.number != keys.number {
        return refuse(Code::Conflict, STALE_REKEY);
    }
    keys.leaving.push(user.to_bytes());
    keys.waiting.push(user.to_bytes());
    encrypted::put_keys(group, keys)?;
    done()
}

#[cfg(test)]
mod tests;
