//! The routes behind `folkmoot search`.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use folkmoot_node_core::questions::ask_all;
use folkmoot_node_core::search::{INDEX, IndexRequest};
use folkmoot_search::IndexStatus;
use serde_json::{Value, json};

use super::state::Admin;

pub(super) async fn list(State(admin): State<Arc<Admin>>) -> Json<Value> {
    of_all_nodes(&admin, &IndexRequest { rebuild: false }).await
}

pub(super) async fn rebuild(State(admin): State<Arc<Admin>>) -> Json<Value> {
    of_all_nodes(&admin, &IndexRequest { rebuild: true }).await
}

async fn of_all_nodes(admin: &Admin, request: &IndexRequest) -> Json<Value> {
    let cluster = &admin.running.node.cluster;
    let answers = ask_all::<IndexStatus>(cluster, INDEX, request).await;
    let placement = cluster.view.placement();
    let mut indexes = Vec::new();
    for (node, answer) in answers {
        let mut index = match answer {
            Ok(status) => json!(status),
            Err(_) => json!({ "state": "unreachable" }),
        };
        index["node"] = node.0.into();
        index["region"] = placement.region_of_node(node).into();
        indexes.push(index);
    }
    Json(json!({ "indexes": indexes }))
}
