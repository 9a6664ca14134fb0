//! Reads the keys of encrypted conversations and of users. The caller checks who may see them.
//!
//! When a key is missing, a client gives up on a message or makes new keys. So a key is reported as
//! missing only if the home says so, never on the word of a replica that may be stale.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_ports::ReadPort;
use folkmoot_wire::limits::BUSY_RETRY_MS;
use folkmoot_wire::limits::keys::COPIES_PAGE;
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::proto::{DevicesValue, GroupKeys, GroupKeysValue, KeyCopies, OwnKeys};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::future::{try_join, try_join_all};

use crate::rows::missing_as_none;

/// Maximum number of attempts to read matching versions of two rows that change together.
const ATTEMPTS: usize = 3;

async fn at_home(port: &dyn ReadPort, group: GroupId, key: RowKey) -> Result<Option<Value>, Fault> {
    Ok((port.row_at_home(group, key).await?).and_then(|row| row.value))
}

fn changing() -> Fault {
    Fault::new(Code::Busy, "the keys are changing: try again").retry_after(BUSY_RETRY_MS)
}

/// Reads the group's `GroupKeys` row at its home. The row is written with the first member, so a
/// missing row means that the voter is behind. That is an error, because an empty value would tell
/// a member that nobody has given them the keys.
async fn keys_value(port: &dyn ReadPort, group: GroupId) -> Result<GroupKeysValue, Fault> {
    match at_home(port, group, RowKey::GroupKeys).await? {
        Some(Value::GroupKeys(value)) => Ok(value),
        _ => {
            let behind = Fault::new(Code::Unavailable, "the voter that answered is behind");
            Err(behind.retry_after(BUSY_RETRY_MS))
        }
    }
}

/// Reads who has the keys of a group. With `with_tree`, also reads the key tree that belongs to the
/// same key number.
///
/// # Errors
/// When the home does not answer; `busy` while rekeys follow each other too fast.
pub async fn group_keys(
    port: &dyn ReadPort,
    group: GroupId,
    with_tree: bool,
) -> Result<GroupKeys, Fault> {
    for _ in 0..ATTEMPTS {
        let tree = async {
            match with_tree {
                true => at_home(port, group, RowKey::KeyTree).await,
                false => Ok(None),
            }
        };
        let (value, tree) = try_join(keys_value(port, group), tree).await?;
        let tree = match tree {
            Some(Value::KeyTree(tree)) if tree.number == value.number => Some(tree),
            None if !with_tree || value.number == 0 => None,
            _ => continue,
        };
        return Ok(GroupKeys {
            group: group.to_bytes(),
            value: Some(value),
            tree,
        });
    }
    Err(changing())
}

/// Reads a page of a user's copies of the group keys with the numbers `from` to `to`. Does not ask
/// the home if the local replica of the group has all these keys.
///
/// # Errors
/// When no node that can tell answers.
pub async fn key_copies(
    port: &dyn ReadPort,
    group: GroupId,
    user: UserId,
    from: u64,
    mut to: u64,
) -> Result<KeyCopies, Fault> {
    let from = from.max(1);
    let last = to.min(from.saturating_add(u64::from(COPIES_PAGE) - 1));
    let after = RowKey::KeyCopies(from - 1).to_bytes();
    let limit = last.saturating_sub(from) as u32 + 1;
    let (rows, _) = (port.rows(group, Some(RowKind::KeyCopies), after, limit)).await?;
    let mut found = BTreeMap::new();
    for row in rows {
        if let Ok(RowKey::KeyCopies(number)) = RowKey::from_slice(&row.key)
            && number <= last
        {
            found.insert(number, row.value);
        }
    }
    let mut missing: Vec<u64> = (from..=last).collect();
    missing.retain(|number| !found.contains_key(number));
    if !missing.is_empty() {
        let mut newest = keys_value(port, group).await?.number;
        if newest < from {
            // Confirm that there is a leader. Without one, the voter that answers may lack the
            // latest rekey.
            port.confirmed_head(group).await?;
            newest = keys_value(port, group).await?.number;
        }
        to = to.min(newest);
        missing.retain(|number| *number <= to);
        let mut reads = Vec::with_capacity(missing.len());
        for number in &missing {
            reads.push(at_home(port, group, RowKey::KeyCopies(*number)));
        }
        let values = try_join_all(reads).await?;
        found.extend(missing.into_iter().zip(values));
    }
    let own = found.into_iter().filter_map(|(number, value)| match value {
        Some(Value::KeyCopies(copies)) => copies.copy_for(number, &user),
        _ => None,
    });
    Ok(KeyCopies {
        group: group.to_bytes(),
        copies: own.collect(),
        next: if last < to { last + 1 } else { 0 },
    })
}

/// The devices of a user, with their sessions. `None`: the user has no keys.
///
/// # Errors
/// When the home of the user does not answer.
pub async fn devices(port: &dyn ReadPort, user: UserId) -> Result<Option<DevicesValue>, Fault> {
    let devices = at_home(port, user.self_group(), RowKey::Devices).await?;
    Ok(devices.and_then(Value::content))
}

/// Reads a user's `Devices` and `OwnKeys` rows, in versions that the same change wrote.
///
/// # Errors
/// As [`group_keys`].
pub async fn own_keys(port: &dyn ReadPort, user: UserId) -> Result<OwnKeys, Fault> {
    for _ in 0..ATTEMPTS {
        let own = at_home(port, user.self_group(), RowKey::OwnKeys);
        match try_join(devices(port, user), own).await? {
            (None, None) => return Ok(OwnKeys::default()),
            (Some(devices), Some(Value::OwnKeys(own))) if own.change == devices.change => {
                return Ok(OwnKeys {
                    devices: Some(devices),
                    own_keys: own.own_keys,
                });
            }
            _ => {}
        }
    }
    Err(changing())
}

/// Whether the group is in the user's list of their current groups, as read at the user's home.
///
/// # Errors
/// When that home does not answer.
pub async fn is_listed(port: &dyn ReadPort, user: UserId, group: GroupId) -> Result<bool, Fault> {
    // The self group is created a moment after its user.
    let value = missing_as_none(at_home(port, user.self_group(), RowKey::Listed(group)).await)?;
    Ok(matches!(value, Some(Value::Listed(value)) if value.listed))
}

/// Whether the replica from which this node reads a user's list of groups has applied this change
/// of the user's devices. If so, it also has all groups that were listed before that change.
///
/// # Errors
/// When no node answers.
pub async fn has_devices_here(
    port: &dyn ReadPort,
    user: UserId,
    change: u64,
) -> Result<bool, Fault> {
    let page = port.rows(user.self_group(), Some(RowKind::Devices), Bytes::new(), 1);
    let value = page.await?.0.pop().and_then(|row| row.value);
    Ok(matches!(value, Some(Value::Devices(value)) if value.change >= change))
}
