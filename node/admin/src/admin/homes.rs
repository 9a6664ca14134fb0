//! Shows and moves the home of a group.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, State};
use folkmoot_wire::proto::HomePhase;
use folkmoot_wire::version;
use serde::Deserialize;
use serde_json::{Value, json};

use super::groups::parse;
use super::state::{Admin, Refusal};

#[derive(Deserialize)]
pub(super) struct Rehome {
    pub(super) region: String,
}

/// Starts a move, which the leader of the home continues.
pub(super) async fn rehome(
    State(admin): State<Arc<Admin>>,
    Path(group): Path<String>,
    Json(request): Json<Rehome>,
) -> Result<Json<Value>, Refusal> {
    let group = parse(&group)?;
    // Gossip needs seconds to notice a dead node, and the move would wait for it. This call asks
    // each node.
    let cluster = &admin.running.node.cluster;
    cluster.check_versions(version::APPLY_OLDEST).await?;
    let begun = cluster
        .rehome_requests
        .start(group, &request.region)
        .await?;
    Ok(Json(json!({
        "group": group.to_string(),
        "from": begun.from.1,
        "from_shard": begun.from.0,
        "to": begun.to.1,
        "to_shard": begun.to.0,
        "epoch": begun.epoch,
    })))
}

/// Shows the home of a group, and the state of a move.
pub(super) async fn show(
    State(admin): State<Arc<Admin>>,
    Path(group): Path<String>,
) -> Result<Json<Value>, Refusal> {
    let group = parse(&group)?;
    let node = &admin.running.node;
    let (shard, state) = node.cluster.rehome_requests.home_state(group).await?;
    let placement = node.cluster.view.placement();
    Ok(Json(json!({
        "group": group.to_string(),
        "home": placement.region_name(shard.region).unwrap_or_default(),
        "shard": shard.id.0,
        "epoch": state.epoch,
        "state": word(state.phase()),
    })))
}

/// The name of a state.
fn word(phase: HomePhase) -> &'static str {
    match phase {
        HomePhase::Unknown | HomePhase::Here => "here",
        HomePhase::Leaving => "copied",
        HomePhase::Fenced => "fenced",
        HomePhase::Gone => "gone",
        HomePhase::Arriving => "arriving",
        HomePhase::Cancelled => "cancelled",
    }
}
