//! An application deletes a group. That dissolves the group, makes all its entries expire, and
//! removes its members. Nothing is destroyed here: retention cuts the log and the rows afterwards,
//! and so waits for legal holds and hooks as always.

use folkmoot_wire::Code;
use folkmoot_wire::limits::retention::CUT_ROWS;
use folkmoot_wire::proto::{DeleteGroup, DissolveBody, EntryHeader, GroupKind, Kind, MemberStatus};
use folkmoot_wire::row::RowKey;
use prost::Message;

use super::members;
use crate::answer::{Answer, done, refuse};
use crate::state::group::Group;
use crate::state::order::Age;

/// Deletes the group, and removes its first members. The leader removes the others.
pub(crate) fn delete(group: &mut Group, delete: DeleteGroup) -> Answer {
    let value = group.value()?.filter(|_| !group.id().is_record());
    let mut value = value.ok_or(Code::NotFound)?;
    if value.kind() != GroupKind::Group {
        return refuse(Code::Forbidden, "only ordinary groups can be deleted");
    }
    if value.deleted {
        return done();
    }
    // A dissolved group gets this entry too, because hooks learn of the deletion from it.
    let header = EntryHeader {
        kind: Kind::Dissolve as i32,
        key_name: delete.key_name,
        ..EntryHeader::default()
    };
    let body = DissolveBody { deletes: true }.encode_to_vec();
    let header = group.commit_system(header, body.into())?;
    (value.dissolved, value.deleted) = (true, true);
    value.next_removed = RowKey::Profile.to_bytes();
    group.put_value(Age::of(&header), value)?;
    remove_members(group, CUT_ROWS)
}

/// Removes the members among the next `limit` rows of a deleted group.
pub(super) fn remove_members(group: &mut Group, limit: u32) -> Answer {
    let from = group.value()?.unwrap_or_default().next_removed;
    let Ok(from) = RowKey::from_slice(&from) else {
        return refuse(Code::Invalid, "the group has no members to remove");
    };
    let limit = limit as usize;
    let keys = group.row_keys_between(from, RowKey::Person, limit + 1)?;
    for key in keys.iter().take(limit) {
        let RowKey::Member(user) = *key else {
            continue;
        };
        let mut member = group.member(user)?;
        if member.is_member() {
            member.authority.left_by_deletion = true;
            let value = group.value()?.unwrap_or_default();
            let age = group.next_age(&value)?;
            members::depart(group, user, &member, age, MemberStatus::Left)?;
        }
    }
    let next = keys.get(limit);
    let next = next.filter(|key| matches!(key, RowKey::Member(_)));
    let mut value = group.value()?.unwrap_or_default();
    value.next_removed = next.map(RowKey::to_bytes).unwrap_or_default();
    let age = group.next_age(&value)?;
    group.put_value(age, value)?;
    done()
}

#[cfg(test)]
mod tests;
