//! Helpers for reading the rows of a group.

use bytes::Bytes;
use folkmoot_ports::ReadPort;
use folkmoot_wire::proto::{MemberAuthority, Row, row};
use folkmoot_wire::row::RowKind;
use folkmoot_wire::{Code, Fault, GroupId, limits};

/// Calls `visit` with each row of one kind in a group, in the order of their keys.
///
/// # Errors
/// When a page cannot be read. The rows of the earlier pages have been visited by then.
pub async fn for_each_row(
    port: &dyn ReadPort,
    group: GroupId,
    kind: RowKind,
    mut visit: impl FnMut(Row),
) -> Result<(), Fault> {
    let mut after = Bytes::new();
    loop {
        let page = port.rows(group, Some(kind), after, limits::PAGE_ROWS);
        let (rows, next) = page.await?;
        rows.into_iter().for_each(&mut visit);
        if next.is_empty() {
            return Ok(());
        }
        after = next;
        // A local read never suspends, so yield to the node's other tasks.
        tokio::task::yield_now().await;
    }
}

/// The role and status in a member row, or the default if there is no such row.
pub(crate) fn authority_of(member: Option<&Row>) -> MemberAuthority {
    match member.and_then(|row| row.value.as_ref()) {
        Some(row::Value::Member(member)) => member.authority.unwrap_or_default(),
        _ => MemberAuthority::default(),
    }
}

/// Turns `not_found`, which says that the whole group is missing, into `None`.
pub(crate) fn missing_as_none<T>(read: Result<Option<T>, Fault>) -> Result<Option<T>, Fault> {
    match read {
        Err(fault) if fault.code == Code::NotFound => Ok(None),
        read => read,
    }
}
