//! Tells a client which groups were deleted, so that it deletes their messages from its store.

use bytes::Bytes;
use folkmoot_actions::watching::group_of;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::Groups;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::row::RowKey;
use futures_util::future::join_all;

use super::answer::Reply;
use super::arguments::group_id;
use crate::session::Session;

/// Answers with those of `groups` that were deleted. It leaves out a group whose home is
/// unreachable. Anybody who knows an id may ask, because a deleted group has no members.
pub(super) async fn find(session: &Session, groups: &[Bytes]) -> Reply {
    let mut reads = Vec::new();
    for group in groups {
        reads.push(id_if_deleted(session, group_id(group)?));
    }
    Ok(Body::Groups(Groups {
        deleted: join_all(reads).await.into_iter().flatten().collect(),
        ..Groups::default()
    }))
}

async fn id_if_deleted(session: &Session, group: GroupId) -> Option<Bytes> {
    // The user's list can lose the group before the nearest replica knows why.
    let row = session.port().row_at_home(group, RowKey::Group);
    let value = group_of(row.await.ok()?)?;
    value.deleted.then(|| group.to_bytes())
}
