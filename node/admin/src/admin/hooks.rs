//! Adds, lists and removes hooks: other systems that receive the events of groups.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::{Extension, Json};
use folkmoot_node_core::audit::{Notes, without_secrets};
use folkmoot_node_core::node::Node;
use folkmoot_wire::proto::{ChangeHook, ConsumerStatus, Hook, meta_command::Op};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, version};
use futures_util::future::join_all;
use serde::Deserialize;
use serde_json::{Value, json};

use super::nodes::run;
use super::state::{Admin, Refusal};
use crate::access::{Caller, Right};
use folkmoot_ports::ClusterPort;

#[derive(Deserialize)]
pub(super) struct AddRequest {
    url: String,
    /// Empty: all.
    #[serde(default)]
    kinds: Vec<String>,
    /// Empty: all.
    #[serde(default)]
    groups: Vec<String>,
}

/// Adds a hook. Only this answer contains the secret that signs its calls.
pub(super) async fn add(
    State(admin): State<Arc<Admin>>,
    Extension(caller): Extension<Caller>,
    Extension(notes): Extension<Notes>,
    Json(request): Json<AddRequest>,
) -> Result<Json<Value>, Refusal> {
    let AddRequest { url, kinds, groups } = request;
    let is_record = |text: &String| text.parse::<GroupId>().is_ok_and(|id| id.is_record());
    if groups.iter().any(is_record) {
        caller.require(Right::ReadWholeAudit)?;
    }
    let hook = admin.running.hooks.prepare(&url, kinds, &groups)?;
    let cluster = &admin.running.node.cluster;
    // An older node would not know the hook, and not deliver the events of its shards.
    cluster.check_versions(version::APPLY_CHAT).await?;
    // Only calls have a signature.
    let secret = hook.url.starts_with("http").then(|| hook.secret.clone());
    let added = cluster
        .cluster_port
        .change_cluster(Op::AddHook(hook))
        .await?;
    notes.target(added.node.to_string());
    Ok(Json(json!({ "hook": added.node, "secret": secret })))
}

pub(super) async fn remove(
    State(admin): State<Arc<Admin>>,
    Path(hook): Path<String>,
) -> Result<Json<Value>, Refusal> {
    let id = hook.parse().map_err(|_| {
        let detail = format!("there is no hook {hook}: see `folkmoot hook ls`");
        Fault::new(Code::NotFound, detail)
    })?;
    let off = String::new();
    run(&admin, Op::ChangeHook(ChangeHook { id, off })).await?;
    Ok(Json(json!({ "hook": id, "removed": true })))
}

pub(super) async fn list(State(admin): State<Arc<Admin>>) -> Json<Value> {
    let node = &admin.running.node;
    let placement = node.cluster.view.placement();
    let nodes = placement.nodes().map(|(id, _)| id);
    let statuses = join_all(nodes.map(|id| status_on(node, id))).await;
    let now = node.cluster.wall_ms();
    let hooks = placement.state().hooks.iter();
    let hooks = hooks.flat_map(|hooks| &hooks.hooks);
    let hooks: Vec<Value> = hooks
        .map(|hook| {
            let here = statuses.iter().flatten();
            let here = here.filter(|status| status.consumer == hook.id);
            view(hook, here.collect(), now)
        })
        .collect();
    Json(json!({ "hooks": hooks }))
}

/// The consumers on one node; none if it does not answer.
async fn status_on(node: &Node, id: NodeId) -> Vec<ConsumerStatus> {
    let status = node.cluster.status_of(id).await;
    status.map(|status| status.consumers).unwrap_or_default()
}

pub(super) fn view(hook: &Hook, shards: Vec<&ConsumerStatus>, now: u64) -> Value {
    let group = |id| GroupId::from_slice(id).map(|id| id.to_string()).ok();
    let behind = shards.iter().map(|one| one.behind_ms).filter(|ms| *ms > 0);
    let error = shards.iter().find(|one| !one.error.is_empty());
    json!({
        "hook": hook.id,
        "url": without_secrets(&hook.url),
        "kinds": hook.kinds,
        "groups": hook.groups.iter().filter_map(|id| group(id)).collect::<Vec<_>>(),
        "state": match hook.off.is_empty() {
            true => "on".to_owned(),
            false => format!("off: {}", hook.off),
        },
        "waiting": shards.iter().map(|one| one.waiting).sum::<u64>(),
        "behind_seconds": behind.min().map_or(0, |ms| now.saturating_sub(ms) / 1_000),
        "error": error.map(|one| &one.error),
    })
}
