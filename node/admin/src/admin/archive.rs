//! Checks the archive, gives up its lost objects, and deletes its former ones.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use folkmoot_node_core::archive::losses::{self, Checked};
use folkmoot_node_core::archive::purge::{self, PurgeRequest, Purged};

use super::state::{Admin, Refusal};

pub(super) async fn check(State(admin): State<Arc<Admin>>) -> Result<Json<Checked>, Refusal> {
    let (cluster, bucket) = (
        &admin.running.node.cluster,
        admin.running.archive.as_deref(),
    );
    Ok(Json(losses::check(cluster, bucket, false).await?))
}

pub(super) async fn accept_loss(State(admin): State<Arc<Admin>>) -> Result<Json<Checked>, Refusal> {
    let (cluster, bucket) = (
        &admin.running.node.cluster,
        admin.running.archive.as_deref(),
    );
    Ok(Json(losses::check(cluster, bucket, true).await?))
}

pub(super) async fn delete_former(
    State(admin): State<Arc<Admin>>,
    Json(request): Json<PurgeRequest>,
) -> Result<Json<Purged>, Refusal> {
    let (cluster, bucket) = (
        &admin.running.node.cluster,
        admin.running.archive.as_deref(),
    );
    Ok(Json(purge::purge(cluster, bucket, request).await?))
}
