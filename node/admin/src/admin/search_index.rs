//! The routes behind `folkmoot search`.

use axum::Json;
use folkmoot_cluster::questions::ask_all;
use folkmoot_ops::api::nodes::{IndexList, NodeIndex, NodeIndexState};
use folkmoot_search::{INDEX, IndexRequest, IndexState, IndexStatus};

use super::state::{Admin, AdminState};

pub(super) async fn list(admin: AdminState) -> Json<IndexList> {
    of_all_nodes(&admin, &IndexRequest { rebuild: false }).await
}

pub(super) async fn rebuild(admin: AdminState) -> Json<IndexList> {
    of_all_nodes(&admin, &IndexRequest { rebuild: true }).await
}

async fn of_all_nodes(admin: &Admin, request: &IndexRequest) -> Json<IndexList> {
    let cluster = &admin.running.node.cluster;
    let answers = ask_all::<IndexStatus>(cluster, INDEX, request).await;
    let placement = cluster.view.placement();
    let mut indexes = Vec::new();
    for (node, answer) in answers {
        let status = answer.ok();
        indexes.push(NodeIndex {
            node: node.0,
            region: placement.region_of_node(node).map(str::to_owned),
            state: match status.map(|status| status.state) {
                Some(IndexState::Off) => NodeIndexState::Off,
                Some(IndexState::Building) => NodeIndexState::Building,
                Some(IndexState::Ready) => NodeIndexState::Ready,
                Some(IndexState::Rebuilding) => NodeIndexState::Rebuilding,
                Some(IndexState::Paused) => NodeIndexState::Paused,
                Some(IndexState::Failed) => NodeIndexState::Failed,
                None => NodeIndexState::Unreachable,
            },
            shards: status.map(|status| status.shards),
            messages: status.map(|status| status.messages),
            bytes: status.map(|status| status.bytes),
        });
    }
    Json(IndexList { indexes })
}
