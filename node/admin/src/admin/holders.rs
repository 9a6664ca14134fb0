//! Shows one shard on all nodes: the role of each node, and how far it is behind.

use axum::Json;
use axum::extract::Path;
use folkmoot_node_core::node::Node;
use folkmoot_ops::api::nodes::{HolderPart, ShardHolder, ShardHolders};
use folkmoot_wire::proto::ShardStatus;
use folkmoot_wire::{Code, Fault, NodeId, ShardId};
use futures_util::future::join_all;

use super::nodes::named;
use super::state::{AdminState, Answer};

pub(super) async fn show(admin: AdminState, Path(shard): Path<String>) -> Answer<ShardHolders> {
    let node = &admin.running.node;
    let placement = node.cluster.view.placement();
    let number = shard.parse().ok().map(ShardId);
    let Some(shard) = number.and_then(|number| placement.shard(number)) else {
        let detail = format!("there is no shard {shard}: see `folkmoot shard ls`");
        return Err(Fault::new(Code::NotFound, detail).into());
    };
    let nodes = placement.nodes().map(|(id, _)| id);
    let statuses = join_all(nodes.map(|id| status_on(node, id, shard.id))).await;
    let newest = statuses.iter().flatten().map(|one| one.followed).max();
    // Without a leader, nobody knows what the nodes that do not answer have committed.
    let has_leader = statuses
        .iter()
        .flatten()
        .any(|one| one.voter && one.leader != 0);
    let newest = newest.filter(|_| has_leader);
    let shown = placement
        .nodes()
        .zip(&statuses)
        .map(|((id, record), status)| ShardHolder {
            named: named(id, record),
            part: status
                .as_ref()
                .map_or(HolderPart::Silent, |one| holder_part(id, one)),
            upstream: status.as_ref().map(|one| one.upstream),
            version: status.as_ref().map(|one| one.followed),
            behind: status
                .as_ref()
                .zip(newest)
                .map(|(one, newest)| newest - one.followed),
        });
    Ok(Json(ShardHolders {
        shard: shard.id.0,
        nodes: shown.collect(),
    }))
}

/// The status of a shard on the node `id`. `None` if that node does not answer or lacks the shard.
async fn status_on(node: &Node, id: NodeId, shard: ShardId) -> Option<ShardStatus> {
    if !node.cluster.view.alive(id) {
        return None;
    }
    let status = node.cluster.status_of(id).await.ok()?;
    let mut shards = status.shards.into_iter();
    shards.find(|one| one.shard == shard.0)
}

fn holder_part(node: NodeId, status: &ShardStatus) -> HolderPart {
    match status.voter {
        true if status.leader == node.0 => HolderPart::Leads,
        true if status.leader == 0 => HolderPart::VotesWithoutLeader,
        true => HolderPart::Votes,
        false => HolderPart::Follows,
    }
}
