//! Detects changes of a user's "face": their name, their picture, and whether they are erased.

use bytes::Bytes;
use folkmoot_ports::{FaceChange, ReadPort};
use folkmoot_wire::limits::faces::{CHANGE_GROUPS, CHANGE_WAIT};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{PersonValue, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, UserId, limits};
use tokio::time::timeout;

use crate::access::person_of;

/// Whether this type of command can change a face. If not, [`would_change`] reads nothing.
#[must_use]
pub fn may_change(op: &Op) -> bool {
    match op {
        Op::SetPerson(_) | Op::EraseUser(_) | Op::EraseUserKeepingMessages(_) => true,
        Op::SetDetails(set) => set.picture.is_some(),
        _ => false,
    }
}

/// Whether these commands, which are about to go to the user's self group, change the user's face.
/// Setting the initial name does not count, so that a crowd of new users causes no messages between
/// nodes.
pub async fn would_change(port: &dyn ReadPort, user: UserId, ops: &[Op]) -> bool {
    if !ops.iter().any(may_change) {
        return false;
    }
    // Most new users bring a name in their token. For them, read this node's replica of the row,
    // not the home.
    let is_by_token = |op: &Op| matches!(op, Op::SetPerson(set) if set.by_token);
    let by_token = ops.iter().all(|op| is_by_token(op) || !may_change(op));
    let read = match by_token {
        true => port.row(user.self_group(), RowKey::Person),
        false => port.row_at_home(user.self_group(), RowKey::Person),
    };
    let held = match timeout(CHANGE_WAIT, read).await {
        Ok(Ok(row)) => person_of(row),
        _ => PersonValue::default(),
    };
    ops.iter().any(|op| changes(op, &held))
}

/// Whether the command changes the face in `held`, the user's stored row.
fn changes(op: &Op, held: &PersonValue) -> bool {
    match op {
        _ if held.erased_ms > 0 => false,
        Op::SetPerson(set) if held.name.is_empty() || (set.by_token && held.chosen) => false,
        Op::SetPerson(set) => set.person.as_ref().is_some_and(|new| new.name != held.name),
        Op::SetDetails(set) => set.picture.as_ref().is_some_and(|new| *new != held.picture),
        Op::EraseUser(_) | Op::EraseUserKeepingMessages(_) => true,
        _ => false,
    }
}

/// Reads the face of a user after a change. `None`: the home does not answer.
pub async fn read_change(port: &dyn ReadPort, user: UserId) -> Option<FaceChange> {
    let read = port.row_at_home(user.self_group(), RowKey::Person);
    let held = person_of(timeout(CHANGE_WAIT, read).await.ok()?.ok()?);
    let mut person = PersonValue {
        hlc: held.hlc,
        erased_ms: held.erased_ms,
        ..PersonValue::default()
    };
    if held.erased_ms == 0 {
        (person.name, person.picture) = (held.name, held.picture);
    }
    let mut groups = Vec::new();
    // Ignore a failure: even without the list of groups, the change corrects the caches.
    let _ = timeout(CHANGE_WAIT, add_groups(port, user, &mut groups)).await;
    Some(FaceChange {
        user: user.to_bytes(),
        person: Some(person),
        groups,
    })
}

/// Appends the ids of the user's current groups to `groups`. Stops after the page that reaches
/// `CHANGE_GROUPS`.
async fn add_groups(
    port: &dyn ReadPort,
    user: UserId,
    groups: &mut Vec<Bytes>,
) -> Result<(), Fault> {
    let (own, kind, mut after) = (user.self_group(), RowKind::Listed, Bytes::new());
    loop {
        let (rows, next) = port.rows(own, Some(kind), after, limits::PAGE_ROWS).await?;
        for row in rows {
            if matches!(&row.value, Some(row::Value::Listed(value)) if value.listed)
                && let Ok(RowKey::Listed(group)) = RowKey::from_slice(&row.key)
            {
                groups.push(group.to_bytes());
            }
        }
        if next.is_empty() || groups.len() >= CHANGE_GROUPS {
            return Ok(());
        }
        after = next;
    }
}
