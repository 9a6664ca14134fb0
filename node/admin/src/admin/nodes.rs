//! Lists, drains and removes nodes.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::Json;
use folkmoot_gossip::MemberState;
use folkmoot_node_core::edge_directory::Published;
use folkmoot_ops::api::common::NodeName;
use folkmoot_ops::api::nodes::{
    DrainRequest, GossipState, ListedNode, NodeDrain, NodeList, RemovedNode,
};
use folkmoot_sign_in::hand_over_revocations;
use folkmoot_wire::duration::rounded;
use folkmoot_wire::proto::{DrainNode, NodeRecord, RemoveNode, meta_command::Op};
use folkmoot_wire::{Code, Fault, NodeId};
use futures_util::future::join_all;

use super::node_files;
use super::state::{Admin, AdminState, Answer};

pub(super) use crate::words::node_name as name;

/// How long a node waits to learn of its own removal after the request has failed.
const REMOVAL_ARRIVES: Duration = Duration::from_secs(2);

pub(super) fn named(id: NodeId, record: &NodeRecord) -> NodeName {
    NodeName {
        node: id.0,
        name: name(id, record),
        region: record.region.clone(),
    }
}

fn gossip_state(state: MemberState) -> GossipState {
    match state {
        MemberState::Alive => GossipState::Alive,
        MemberState::Suspect => GossipState::Suspect,
        MemberState::Dead => GossipState::Dead,
        MemberState::Left => GossipState::Left,
        MemberState::Draining => GossipState::Draining,
    }
}

/// Finds a node by its number or its name. An empty text means this node.
pub(super) fn find_node(admin: &Admin, text: &str) -> Result<NodeId, Fault> {
    if text.is_empty() {
        return Ok(NodeId(admin.running.identity.node));
    }
    let placement = admin.running.placement();
    if let Some((id, _)) = placement.nodes().find(|(id, _)| id.to_string() == text) {
        return Ok(id);
    }
    let mut called = placement
        .nodes()
        .filter(|(id, record)| name(*id, record) == text);
    let why = match (called.next(), called.next()) {
        (Some((id, _)), None) => return Ok(id),
        (None, _) => format!("there is no node {text}"),
        _ => format!("several nodes have the name {text}: use the number"),
    };
    Err(Fault::new(Code::Invalid, why))
}

pub(super) async fn list(admin: AdminState) -> Json<NodeList> {
    let node = &admin.running.node;
    let members = node.cluster.view.members();
    let placement = node.cluster.view.placement();
    let now_ms = node.cluster.wall_ms();
    let holders = placement.ca_holders();
    let outage = node.cluster.outage();
    let stopped = |id: NodeId| {
        let shards = placement.all_shards();
        let own = shards.filter(|shard| shard.replicas.contains(&id));
        own.filter(|shard| outage.stopped_shards().contains(&shard.id))
            .count()
    };
    let mut questions = Vec::new();
    for (id, record) in placement.nodes() {
        if record.draining && node_files::is_handover_supported(&admin.running) {
            let running = &admin.running;
            questions.push(async move { (id, node_files::ask(running, id).await.ok()) });
        }
    }
    let files = BTreeMap::from_iter(join_all(questions).await);
    let nodes = placement
        .nodes()
        .map(|(id, record)| {
            let member = members.iter().find(|member| member.node == id);
            let published = Published::of(node, id);
            let load = published.load;
            ListedNode {
                named: named(id, record),
                site: record.site.clone(),
                address: record.quic_addr.clone(),
                gossip: record.gossip_addr.clone(),
                admin: record.admin_addr.clone(),
                state: member.map_or(GossipState::Unknown, |member| gossip_state(member.state)),
                draining: record.draining,
                votes: !record.no_votes,
                temporary: record.temporary,
                has_ca: holders.contains(&id),
                replicas: replicas(&admin, id),
                replicas_without_majority: Some(stopped(id)),
                files_to_hand_over: files.get(&id).copied().flatten(),
                incarnation: member.map_or(0, |member| member.incarnation),
                started: member.map(|member| ago(now_ms.saturating_sub(member.incarnation))),
                joined_ms: record.joined_ms,
                sessions: load.map(|load| load.sessions),
                cpu_percent: load.map(|load| load.cpu_percent),
                disk_free_percent: load.and_then(|load| load.disk_free_percent),
                version: published.version,
            }
        })
        .collect();
    Json(NodeList { nodes })
}

fn ago(ms: u64) -> String {
    format!("{} ago", rounded(Duration::from_millis(ms)))
}

/// Number of shards of which the node has a replica, including the meta shard.
fn replicas(admin: &Admin, node: NodeId) -> usize {
    let placement = admin.running.placement();
    let shards = placement.all_shards();
    shards
        .filter(|shard| shard.replicas.contains(&node))
        .count()
}

/// Starts to move all shards away from a node, or cancels that. The cluster continues without
/// further requests.
pub(super) async fn drain(admin: &Admin, name: &str, request: DrainRequest) -> Answer<NodeDrain> {
    let node = find_node(admin, name)?;
    let draining = !request.undo;
    let known = admin.running.placement();
    let before = known.node(node).is_some_and(|record| record.draining);
    if draining && !before {
        check_survival(admin, node)?;
    }
    if request.keep_files {
        node_files::check_drain_loses_none(&admin.running, node).await?;
    }
    let removal_warning = node_files::drain_warning(&admin.running, node).await;
    let node = node.0;
    run(admin, Op::DrainNode(DrainNode { node, draining })).await?;
    Ok(Json(NodeDrain {
        node,
        draining,
        replicas: replicas(admin, NodeId(node)),
        removal_warning,
        ca_warning: ca_warning(admin, NodeId(node)).map(str::to_owned),
    }))
}

/// Returns a warning if `node` has the CA's key and is unreachable. A node deletes the key when it
/// learns of its removal, and an unreachable node does not learn of it.
pub(super) fn ca_warning(admin: &Admin, node: NodeId) -> Option<&'static str> {
    let cluster = &admin.running.node.cluster;
    let has_key = cluster.view.placement().ca_holders().contains(&node);
    (has_key && !cluster.reaches(node)).then_some(
        "The node does not answer, so it keeps the key of the cluster's CA. Unless you wipe its disk, run `folkmoot ca rotate` after the removal.",
    )
}

/// Removes a node for ever.
pub(super) async fn remove(admin: &Admin, name: &str, accept_loss: bool) -> Answer<RemovedNode> {
    let node = find_node(admin, name)?;
    check_survival(admin, node)?;
    let handed_over = hand_over_revocations(&admin.running.node.cluster, node).await;
    if !accept_loss {
        handed_over?;
        node_files::check_handed_over(&admin.running, node).await?;
    }
    let op = Op::RemoveNode(RemoveNode { node: node.0 });
    match node.0 == admin.running.identity.node {
        true => remove_this_node(admin, op).await?,
        false => run(admin, op).await?,
    }
    Ok(Json(RemovedNode {
        node: node.0,
        left: true,
    }))
}

/// Removes the node that runs this request. The other nodes may close their connections to it
/// before they respond, so learning of the removal also counts as success.
async fn remove_this_node(admin: &Admin, op: Op) -> Result<(), Fault> {
    let answered = async {
        let answer = run(admin, op).await;
        if answer.is_err() {
            tokio::time::sleep(REMOVAL_ARRIVES).await;
        }
        answer
    };
    tokio::select! {
        biased;
        _ = admin.running.node.removed() => Ok(()),
        answer = answered => answer,
    }
}

/// Describes the failures that the cluster survives with `node`, but not without it.
pub(super) fn lost_without(admin: &Admin, node: NodeId) -> Vec<String> {
    let cluster = &admin.running.node.cluster;
    cluster.placement_driver.lost_without(node)
}

/// Refuses if, without `node`, the cluster would no longer survive a failure that it survives now.
fn check_survival(admin: &Admin, node: NodeId) -> Result<(), Fault> {
    let lost = lost_without(admin, node);
    if lost.is_empty() {
        return Ok(());
    }
    let lost = lost.join("\n  ");
    let detail = format!(
        "node {node} is needed. Without it:\n  {lost}\n\
         Add a node to its region, and repeat this once `folkmoot node ls` shows that one alive. \
         To close the region instead, run `folkmoot region remove`"
    );
    Err(Fault::new(Code::Invalid, detail))
}

/// Commits a change of the meta state.
pub(super) async fn run(admin: &Admin, op: Op) -> Result<(), Fault> {
    admin.running.node.cluster.change_meta(op).await.map(drop)
}
