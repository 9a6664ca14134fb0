//! Computes digests of a group's rows on this node. Two nodes with equal digests have equal
//! rows.

use bytes::Bytes;
use folkmoot_wire::proto::Digest;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::{Fault, GroupId, limits};

use super::answer::Reply;
use super::arguments::group_id;
use crate::session::Session;
use folkmoot_actions::row_digests::RowDigests;

/// Maximum number of rows for which the edge computes a digest for each kind of row. For larger
/// groups, the reply contains only the digest of all rows, which is part of the head.
const ROWS_MAX: u64 = 50_000;

pub(super) async fn digest_rows(session: &Session, group: &[u8]) -> Reply {
    let group = group_id(group)?;
    session.member(group).await?;
    let head = session.head(group).await?;
    let mut digest = Digest {
        group: group.to_bytes(),
        rows: head.rows_digest,
        count: head.rows_count,
        ..Digest::default()
    };
    if head.rows_count <= ROWS_MAX {
        let digests = row_digests(session, group).await?;
        digest.members = digests.members();
        digest.cursors = digests.cursors();
        digest.profile = digests.profile();
    }
    Ok(Body::Digest(digest))
}

async fn row_digests(session: &Session, group: GroupId) -> Result<RowDigests, Fault> {
    let cluster_port = session.port();
    let mut digests = RowDigests::new(&cluster_port.cluster(), group);
    let mut after = Bytes::new();
    loop {
        let page = cluster_port.rows(group, None, after, limits::PAGE_ROWS);
        let (rows, next) = page.await?;
        for row in &rows {
            digests.add(row)?;
        }
        if next.is_empty() || rows.is_empty() {
            return Ok(digests);
        }
        after = next;
        // This may take long, so it has to respect the quota like several requests.
        session.wait_for_quota().await?;
        tokio::task::yield_now().await;
    }
}
