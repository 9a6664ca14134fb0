//! Shows and moves the home of a group.

use axum::Json;
use axum::extract::Path;
use folkmoot_ops::api::groups::{BegunMove, GroupHome, MovePhase, Rehome};
use folkmoot_wire::proto::HomePhase;

use super::groups::parse;
use super::state::{Admin, AdminState, Answer};

/// Starts to move a group to another home region. The leader of its home shard completes the move.
pub(super) async fn rehome(admin: &Admin, group: &str, request: Rehome) -> Answer<BegunMove> {
    let group = parse(group)?;
    // Refuse to start while a node is down, because the move would wait for it.
    let cluster = &admin.running.node.cluster;
    cluster.check_nodes_answer().await?;
    let begun = cluster
        .rehome_requests
        .start(group, &request.region)
        .await?;
    Ok(Json(BegunMove {
        group: group.to_string(),
        from: begun.from.1,
        from_shard: begun.from.0,
        to: begun.to.1,
        to_shard: begun.to.0,
        epoch: begun.epoch,
    }))
}

/// Shows the home of a group, and the state of a move.
pub(super) async fn show(admin: AdminState, Path(group): Path<String>) -> Answer<GroupHome> {
    let group = parse(&group)?;
    let node = &admin.running.node;
    let (shard, state) = node.cluster.rehome_requests.home_state(group).await?;
    let placement = node.cluster.view.placement();
    let home = placement.region_name(shard.region).unwrap_or_default();
    Ok(Json(GroupHome {
        group: group.to_string(),
        home: home.to_owned(),
        shard: shard.id.0,
        epoch: state.epoch,
        state: match state.phase() {
            HomePhase::Unknown | HomePhase::Here => MovePhase::Here,
            HomePhase::Leaving => MovePhase::Copied,
            HomePhase::Fenced => MovePhase::Fenced,
            HomePhase::Gone => MovePhase::Gone,
            HomePhase::Arriving => MovePhase::Arriving,
            HomePhase::Cancelled => MovePhase::Cancelled,
        },
    }))
}
