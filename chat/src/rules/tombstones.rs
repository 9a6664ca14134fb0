//! Deletes tombstones: rows whose only content is that something was removed.
//! The leader names rows that all voters have on disk. Apply then checks that
//! they are still tombstones.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::{Read, StoreError, log};
use folkmoot_wire::proto::{CollectRows, FollowedValue, Tombstone};
use folkmoot_wire::row::{self, RowKey};
use folkmoot_wire::{Code, GroupId, UserId, limits, version};

use super::{holds, pairs};
use crate::answer::{Answer, ApplyError, Checked, TOO_NEW, done, refuse};
use crate::state::group::Group;

/// Rows of a group that can be deleted.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Collectable {
    /// The rows to propose.
    pub rows: Vec<Tombstone>,
    /// A shard version that is at least as new as every row in `rows`.
    pub version: u64,
}

/// Selects the tombstones among these rows.
///
/// # Errors
/// When the store fails or a row does not decode.
pub fn tombstones(
    read: &dyn Read,
    group: &GroupId,
    keys: &[RowKey],
) -> Result<Collectable, StoreError> {
    let mut rows = Vec::with_capacity(keys.len());
    for key in keys {
        rows.extend(log::read_row(read, group, key)?);
    }
    // Read the head after the rows, so that no row is newer.
    let Some(head) = log::read_head(read, group)? else {
        return Ok(Collectable::default());
    };
    let time = Hlc::from_u64(head.hlc);
    let rows = rows.iter().filter_map(|row| row::tombstone(row, time));
    Ok(Collectable {
        rows: rows.collect(),
        version: head.version,
    })
}

/// Deletes the named rows. A row that has changed since the proposal stays.
pub(crate) fn collect(group: &mut Group, collect: CollectRows) -> Answer {
    if !collect.former_members.is_empty() {
        return remember(group, &collect.former_members);
    }
    if !collect.authors.is_empty() {
        return send_traces_to_authors(group, &collect.authors);
    }
    if collect.find_pair {
        require_upgrade(group)?;
        pairs::list_again(group)?;
        return done();
    }
    holds::require_known_holds(group, collect.meta_version)?;
    if group.is_leaving()? {
        return done();
    }
    let Some(head) = group.head()? else {
        return done();
    };
    let time = Hlc::from_u64(head.hlc);
    for named in collect.rows.iter().take(limits::COLLECT_ROWS) {
        let Ok(key) = RowKey::from_slice(&named.key) else {
            continue;
        };
        let held = group.raw_row(key)?;
        if held.and_then(|held| row::tombstone(&held, time)).as_ref() != Some(named) {
            continue;
        }
        let leaves_trace = match key {
            RowKey::Member(user) => needs_trace(group, user)?,
            _ => false,
        };
        group.delete(key)?;
        if let RowKey::Member(user) = key {
            // A user who joins again starts like a new member.
            group.delete(RowKey::Cursor(user))?;
            group.delete(RowKey::Delivered(user))?;
            match leaves_trace {
                true => mark_former_member(group, user)?,
                false => group.delete(RowKey::Followed(user))?,
            }
        }
    }
    done()
}

/// Marks these users as former members (see `mark_former_member`), because an earlier apply version
/// deleted their rows without such a mark.
fn remember(group: &mut Group, users: &[Bytes]) -> Answer {
    if !group.supports(version::APPLY_16) {
        return refuse(Code::Invalid, TOO_NEW);
    }
    if group.shared_value()?.is_none_or(|value| value.dissolved) {
        return Err(Code::NotFound.into());
    }
    for id in users.iter().take(limits::COLLECT_ROWS) {
        if let Ok(user) = UserId::from_slice(id)
            && group.raw_row(RowKey::Followed(user))?.is_none()
        {
            mark_former_member(group, user)?;
        }
    }
    done()
}

/// Refuses a step of the upgrade to apply version 18 that has arrived before that version.
fn require_upgrade(group: &Group) -> Checked<()> {
    match group.supports(version::APPLY_18) {
        true => Ok(()),
        false => refuse(
            Code::Busy,
            "the shard has not finished its upgrade: try again",
        ),
    }
}

/// Lets erasures and exports find this group for people who left it before their lists of groups
/// recorded departures. An erasure that has missed the group runs again.
fn send_traces_to_authors(group: &mut Group, users: &[Bytes]) -> Answer {
    require_upgrade(group)?;
    for id in users.iter().take(limits::COLLECT_ROWS) {
        if let Ok(user) = UserId::from_slice(id)
            && !group.member(user)?.is_member()
            && !group.has_forgotten(user)?
        {
            group.send_trace(user, user);
        }
    }
    done()
}

/// Whether the group must remember a former member after deleting their row, so that a team does
/// not add them again; any group can become a team's group.
///
/// The user's own list of groups is not enough. It records no departure if the user was only added
/// or if the list is full, and filling it must not bring the user back into a closed group.
fn needs_trace(group: &mut Group, user: UserId) -> Result<bool, ApplyError> {
    // Before version 16, nobody needs a trace. From then on, a user can need one.
    let has_traces = group.supports(version::APPLY_16);
    let Some(value) = group.shared_value()?.filter(|_| has_traces) else {
        return Ok(false);
    };
    Ok(!value.dissolved && (!value.open || group.member(user)?.authority.only_added))
}

/// Marks a user as a former member. The mark is an empty row of followed threads, which gives no
/// rights and is no tombstone.
fn mark_former_member(group: &mut Group, user: UserId) -> Result<(), ApplyError> {
    let before: FollowedValue = group.row_or_default(RowKey::Followed(user))?;
    let empty = FollowedValue {
        changed: group.timestamp_after(before.changed),
        ..FollowedValue::default()
    };
    group.put(RowKey::Followed(user), empty)
}

#[cfg(test)]
mod tests;
