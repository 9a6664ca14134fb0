//! Reads the rows and messages that events are made of.

use bytes::Bytes;
use folkmoot_ports::events::Event;
use folkmoot_ports::{ClusterPort, LogRange, MembersWanted, Sorted, member_in};
use folkmoot_wire::proto::{EntryHeader, GetMessages, Kind, MemberValue, Row};
use folkmoot_wire::row::{RowKey, RowKind, RowValue};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};

/// Treats a group that does not exist like an empty one, because no retry can help.
pub(crate) fn or_empty<T: Default>(read: Result<T, Fault>) -> Result<T, Fault> {
    match read {
        Err(fault) if fault.code == Code::NotFound => Ok(T::default()),
        read => read,
    }
}

/// The content of a row at its home. A missing row has the default content.
pub(crate) async fn row<V: RowValue + Default>(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    key: RowKey,
) -> Result<V, Fault> {
    let found = or_empty(cluster_port.row_at_home(group, key).await)?;
    Ok(found.and_then(Row::content).unwrap_or_default())
}

/// Reads the rows of one kind, and collects what `pick` returns for them. Stops early once it has
/// more than `most`.
pub(crate) async fn rows<T>(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    kind: RowKind,
    most: usize,
    pick: impl Fn(Row) -> Option<T>,
) -> Result<Vec<T>, Fault> {
    let (mut picked, mut after) = (Vec::new(), Bytes::new());
    loop {
        let page = cluster_port.rows(group, Some(kind), after, limits::PAGE_ROWS);
        let (page, next) = or_empty(page.await)?;
        picked.extend(page.into_iter().filter_map(&pick));
        if next.is_empty() || picked.len() > most {
            return Ok(picked);
        }
        after = next;
        // A long history must not keep a thread for itself.
        tokio::task::yield_now().await;
    }
}

/// Reads the rows of the current members from the index, which skips all former ones.
pub(crate) async fn members(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
) -> Result<Vec<(UserId, MemberValue)>, Fault> {
    let mut wanted = MembersWanted {
        sorted: Sorted::Nick(String::new()),
        after: Bytes::new(),
        limit: limits::PAGE_ROWS,
    };
    let mut members = Vec::new();
    loop {
        let page = or_empty(cluster_port.members(group, &wanted).await)?;
        members.extend(page.rows.into_iter().filter_map(member_in));
        if page.next.is_empty() {
            return Ok(members);
        }
        wanted.after = page.next;
    }
}

/// The header of the entry `seq`, which is not 0, even if the entry is recalled or has expired.
/// `None` if it is no longer stored.
pub(crate) async fn header(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    seq: u64,
) -> Result<Option<EntryHeader>, Fault> {
    let page = match cluster_port.stored_log(group, LogRange::entry(seq)).await {
        Err(fault) if fault.code == Code::NotFound => return Ok(None),
        page => page?,
    };
    let mut headers = page.entries().filter_map(|it| it.decode_header().ok());
    Ok(headers.find(|header| header.seq == seq))
}

/// The message `seq` with its latest text. `None` if it was recalled or has expired.
pub(crate) async fn message(
    cluster_port: &dyn ClusterPort,
    group: GroupId,
    seq: u64,
) -> Result<Option<Event>, Fault> {
    let wanted = GetMessages {
        group: group.to_bytes(),
        seqs: vec![seq],
        ..GetMessages::default()
    };
    let mut found = or_empty(cluster_port.messages(group, wanted, 0).await)?;
    let Some(entry) = found.entries.pop().filter(|entry| !entry.is_erased()) else {
        return Ok(None);
    };
    let Ok(header) = entry.decode_header() else {
        return Ok(None);
    };
    let mut message = Event {
        group,
        header,
        body: entry.body,
    };
    if let Some(change) = found.changes.pop() {
        if change.kind() == Kind::Recall {
            return Ok(None);
        }
        message.replace_body(change.body);
        // The header of a streamed message says for ever that it is being written.
        message.header.streaming = 0;
    }
    Ok(Some(message))
}
