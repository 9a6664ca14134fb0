//! Removes a region, after telling the operator what would be lost.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Json;
use axum::extract::Path;
use folkmoot_cluster::Cluster;
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::nodes::{RegionAdmission, RegionRemoval, RegionRemovalRequest};
use folkmoot_replication::meta;
use folkmoot_replication::placement::Placement;
use folkmoot_replication::placement::outage::Outage;
use folkmoot_replication::placement::plan::{survives_with_goal, takes_votes};
use folkmoot_wire::proto::{MetaCommand, MetaState, RemoveRegion, meta_command::Op};
use folkmoot_wire::{Code, Fault, NodeId, RegionId};
use futures_util::future::join_all;

use super::node_files;
use super::nodes::ca_warning;
use super::state::{AdminState, Answer};
use crate::words::{counted, listed};

fn invalid(why: String) -> Fault {
    Fault::new(Code::Invalid, why)
}

/// Gives the shards of a region to its heir, and drains its nodes. The cluster then moves the voters.
pub(super) async fn remove(
    admin: AdminState,
    Path(name): Path<String>,
    Json(request): Json<RegionRemovalRequest>,
) -> Answer<RegionRemoval> {
    let running: &Running = &admin.running;
    let cluster: &Cluster = &running.node.cluster;
    let placement = cluster.view.placement();
    let unknown = || Fault::new(Code::UnknownRegion, format!("there is no region {name}"));
    let id = placement.region_id(&name).ok_or_else(unknown)?;
    if running.identity.region == name {
        let why = format!("this node would leave with region {name}: ask a node of another one");
        return Err(invalid(why).into());
    }
    let earlier = placement.region_name(id).filter(|heir| *heir != name);
    let to = request.to.as_deref().or(earlier);
    let to = to.unwrap_or(&running.identity.region).to_owned();
    let nodes: Vec<NodeId> = placement.nodes_in(&name).map(|(id, _)| id).collect();
    let (give_up, lost) = losses(running, &placement, id, &nodes).await;
    let op = Op::RemoveRegion(RemoveRegion {
        region: name.clone(),
        heir_node: heir_node(cluster, &placement, &to)?.0,
        give_up,
    });
    let after = simulate_command(&placement, op.clone())?;
    check_ca_key(cluster, &placement, &nodes)?;
    let mut ca_warnings = Vec::new();
    for node in &nodes {
        if let Some(warning) = ca_warning(&admin, *node) {
            ca_warnings.push(format!("Node {node}: {warning}"));
        }
    }
    let is_confirmed = request.accept_loss || (request.yes && lost.is_empty());
    if !is_confirmed {
        let mut lines = vec![format!(
            "this removes region {name} and its {} for ever, and gives its shards to region {to}.",
            counted(nodes.len(), "node")
        )];
        lines.extend(weakened(&placement, &after));
        if let (None, Some(jurisdiction), Some(heir)) = (
            placement.jurisdiction(id),
            after.jurisdiction(id),
            after.keeper(id),
        ) {
            lines.push(format!(
                "Its shards then belong to jurisdiction {jurisdiction} for ever, and survive: `{}`.",
                survives_with_goal(&after, heir).name()
            ));
        }
        lines.extend(lost.iter().map(|loss| format!("It gives up {loss}.")));
        lines.extend(ca_warnings);
        lines.push(match lost.is_empty() {
            true => "No data is lost. Add --yes to go on".to_owned(),
            false => "Start the nodes that are down and finish any upgrade, or add --accept-loss"
                .to_owned(),
        });
        return Err(invalid(lines.join("\n  ")).into());
    }
    cluster.change_meta(op).await?;
    let nodes = nodes.iter().map(|node| node.0).collect();
    Ok(Json(RegionRemoval {
        to,
        nodes,
        lost,
        ca_warnings,
    }))
}

/// Admits again all users whose shards were lost when a region was removed.
pub(super) async fn admit(admin: AdminState, Path(name): Path<String>) -> Answer<RegionAdmission> {
    let cluster = &admin.running.node.cluster;
    let placement = cluster.view.placement();
    let unknown = || Fault::new(Code::UnknownRegion, format!("there is no region {name}"));
    let id = placement.region_id(&name).ok_or_else(unknown)?;
    let op = Op::AdmitLostUsers(id.0.into());
    // Try the command locally first, so that it is refused if older voters would not know it.
    simulate_command(&placement, op.clone())?;
    cluster.change_meta(op).await?;
    Ok(Json(RegionAdmission { admitted: name }))
}

/// Picks a reachable node that can vote in the region `heir`, which takes over the shards.
fn heir_node(cluster: &Cluster, placement: &Placement, heir: &str) -> Result<NodeId, Fault> {
    let mut nodes = placement.nodes_in(heir);
    let found = nodes.find(|(id, node)| takes_votes(node) && cluster.reaches(*id));
    let why =
        || format!("region {heir} has no live node that takes shards: name another with --to");
    found.map(|(id, _)| id).ok_or_else(|| invalid(why()))
}

/// Returns the ids of the shards that would be lost with these nodes of a region, and descriptions
/// of all that would be lost, including uploaded files.
async fn losses(
    running: &Running,
    placement: &Placement,
    region: RegionId,
    nodes: &[NodeId],
) -> (Vec<u32>, Vec<String>) {
    let mut questions = Vec::new();
    for node in nodes {
        questions.push(node_files::ask(running, *node));
    }
    let (mut lost, mut answered) = (Vec::new(), BTreeSet::new());
    for (node, answer) in nodes.iter().zip(join_all(questions).await) {
        lost.extend(node_files::loss_after_drain(running, *node, &answer));
        if answer.is_ok() {
            answered.insert(*node);
        }
    }
    // A node of the region also counts as alive if it has answered. Gossip alone knows no nodes
    // just after a start, which is good enough for a warning but not for giving up shards.
    let cluster = &running.node.cluster;
    let is_alive = |node: NodeId| match nodes.contains(&node) {
        true => cluster.reaches(node) || answered.contains(&node),
        false => cluster.view.alive(node),
    };
    let outage = Outage::of(placement, is_alive);
    let mut shards = Vec::new();
    for shard in placement.shards() {
        let keeper = placement.keeper(shard.region).map(|keeper| keeper.id);
        let is_own = shard.region == region || keeper == Some(u32::from(region.0));
        let needs_nodes = shard.voters.iter().any(|voter| nodes.contains(voter));
        if is_own && needs_nodes && outage.stopped_shards().contains(&shard.id) {
            shards.push(shard.id.0);
        }
    }
    if !shards.is_empty() {
        let numbers: Vec<String> = shards.iter().map(u32::to_string).collect();
        lost.push(format!(
            "{} without a majority ({}): the groups that were created there or moved there with their files, the region's reports, \
             held copies and audit log, and the accounts, profiles and lists of its users. Nobody then knows who was disabled, so these users are refused until `folkmoot user enable` or `folkmoot region admit`",
            counted(shards.len(), "shard"),
            listed(&numbers)
        ));
    }
    (shards, lost)
}

/// Applies `op` to a copy of the meta state. Returns the resulting placement, or the error with
/// which the meta shard would refuse it.
pub(super) fn simulate_command(placement: &Placement, op: Op) -> Result<Placement, Fault> {
    let mut state = MetaState::clone(placement.state());
    let (index, op) = (state.version + 1, Some(op));
    let outcome = meta::apply(&mut state, index, MetaCommand { now_ms: 0, op });
    match Code::from_u32(outcome.code).filter(|_| outcome.code != 0) {
        Some(code) => Err(Fault::new(code, outcome.detail)),
        None => Ok(Placement::new(Arc::new(state))),
    }
}

/// Refuses if a `leaving` node has the CA's key and no reachable node that stays has it.
fn check_ca_key(cluster: &Cluster, placement: &Placement, leaving: &[NodeId]) -> Result<(), Fault> {
    let holders = placement.ca_holders();
    let stays = |node: &NodeId| !leaving.contains(node) && cluster.reaches(*node);
    if holders.iter().any(stays) || !holders.iter().any(|node| leaving.contains(node)) {
        return Ok(());
    }
    let why = "no live node of another region has the key of the cluster's CA: put ca.key into the data folder of one, and restart that node";
    Err(invalid(why.to_owned()))
}

/// Describes the regions whose shards survive fewer failures with the placement `after` than with
/// `before`.
pub(super) fn weakened(before: &Placement, after: &Placement) -> Vec<String> {
    let mut lines = Vec::new();
    for region in after.regions().filter(|region| region.heir == 0) {
        let (was, will) = (
            survives_with_goal(before, region),
            survives_with_goal(after, region),
        );
        if will < was {
            let (name, was, will) = (&region.name, was.name(), will.name());
            lines.push(format!(
                "The shards of region {name} then survive less: `{will}` instead of `{was}`."
            ));
        }
    }
    lines
}
