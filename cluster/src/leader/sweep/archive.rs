//! Makes an erasure wait until the leaders have rewritten the archive parts with the person's
//! entries.

use bytes::Bytes;
use folkmoot_ports::{PlacementPort, ReadPort, restored};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{FetchRows, Row, node_reply, node_request, row};
use folkmoot_wire::row::RowKind;
use folkmoot_wire::{Code, Fault, GroupId, limits};

use super::{Sweeper, wake};

/// The key prefix of the rows that mark archive parts whose objects still contain removed content.
const STALE: &[u8] = &[RowKind::StalePart as u8];

/// Whether an archive part of the group still has entries of erased people, and can be rewritten.
/// If so, wakes the archiver.
pub(super) async fn must_wait(node: &Sweeper, group: GroupId) -> Result<bool, Fault> {
    let placement = node.port.placement();
    let retention = placement.state().retention.as_ref();
    // A paused cluster writes no objects, and serves nobody until its erasures have ended.
    if retention.is_none_or(|all| all.archive.is_none()) || restored::is_paused(placement.state()) {
        return Ok(false);
    }
    let head = node.port.confirmed_head(group).await?.unwrap_or_default();
    if !head.has_archive() {
        return Ok(false);
    }
    let home = node.port.home_of(&group).ok_or(Code::Unavailable)?;
    let mut after = Bytes::from_static(STALE);
    while after.starts_with(STALE) {
        let (rows, next) = rows_after(node, &home, group, after, head.version).await?;
        if rows.iter().any(has_forgotten) {
            Box::pin(wake::archiver_of(&node.shared, &home)).await;
            return Ok(true);
        }
        after = next;
    }
    Ok(false)
}

/// Reads a page of rows, and the key after which the next page begins. Fails unless the replica has
/// at least the confirmed `version`, because an older one may lack the last recalls.
async fn rows_after(
    node: &Sweeper,
    home: &Shard,
    group: GroupId,
    after_key: Bytes,
    version: u64,
) -> Result<(Vec<Row>, Bytes), Fault> {
    let router = &node.shared.read_router;
    let (head, page) = if router.leads_home(home) {
        router.read_locally(home, &group, |place| {
            let head = router.reads.head(place)?;
            let page = router
                .reads
                .rows(place, STALE, &after_key, limits::PAGE_ROWS)?;
            Ok((head, page))
        })?
    } else {
        let request = node_request::Request::FetchRows(FetchRows {
            group: group.to_bytes(),
            after_key,
            limit: limits::PAGE_ROWS,
            shard: home.id.0,
            as_voter: true,
            ..FetchRows::default()
        });
        match router.ask(home, &group, request).await? {
            node_reply::Reply::Rows(page) => (page.head, (page.rows, page.next)),
            _ => return Err(Code::Internal.into()),
        }
    };
    match head.is_some_and(|head| head.version >= version) {
        true => Ok(page),
        false => Err(Fault::new(Code::Busy, "this copy is behind its home")),
    }
}

/// Whether the row marks an archive part that still contains entries of an erased person.
fn has_forgotten(row: &Row) -> bool {
    matches!(&row.value, Some(row::Value::StalePart(stale))
        if !stale.forgotten.is_empty() || !stale.anonymized.is_empty())
}
