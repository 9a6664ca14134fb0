//! Checks the archive, accepts the loss of missing objects, and deletes objects that it no longer
//! uses.

use axum::Json;
use folkmoot_archive::{losses, purge};
use folkmoot_node_core::node::REPLACED;
use folkmoot_ops::api::backup::{ArchiveCheck, ArchivePurge, PurgedObjects};
use folkmoot_wire::{Code, Fault};

use super::state::{Admin, AdminState, Answer};

/// Fails if a restored cluster has replaced this one, because the bucket may now belong to that
/// cluster.
fn check_not_replaced(admin: &Admin) -> Result<(), Fault> {
    match admin.running.node.is_replaced() {
        true => Err(Fault::new(Code::Conflict, REPLACED)),
        false => Ok(()),
    }
}

/// Reads every object of the archive. Missing or damaged objects are an error, unless
/// `accepts_loss` is set, which gives them up.
async fn run_check(admin: &Admin, accepts_loss: bool) -> Result<ArchiveCheck, Fault> {
    let (cluster, bucket) = (
        &admin.running.node.cluster,
        admin.running.archive.as_deref(),
    );
    let (objects, given_up) = losses::check(cluster, bucket, accepts_loss).await?;
    Ok(ArchiveCheck {
        objects,
        given_up_objects: given_up.objects,
        given_up_entries: given_up.entries,
    })
}

pub(super) async fn check(admin: AdminState) -> Answer<ArchiveCheck> {
    Ok(Json(run_check(&admin, false).await?))
}

pub(super) async fn accept_loss(admin: AdminState) -> Answer<ArchiveCheck> {
    check_not_replaced(&admin)?;
    Ok(Json(run_check(&admin, true).await?))
}

pub(super) async fn delete_former(
    admin: AdminState,
    Json(request): Json<ArchivePurge>,
) -> Answer<PurgedObjects> {
    check_not_replaced(&admin)?;
    let (cluster, bucket) = (
        &admin.running.node.cluster,
        admin.running.archive.as_deref(),
    );
    let (collected, young) = purge::purge(cluster, bucket, request.accept_loss).await?;
    Ok(Json(PurgedObjects {
        deleted: collected.deleted,
        young,
        claimed: collected.claimed,
        lost: collected.lost,
        unanswered: collected.unanswered,
    }))
}
