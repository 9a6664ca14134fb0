//! Lists and splits shards.

use axum::Json;
use folkmoot_ops::api::nodes::{
    ListedShard, ListedShardState, ShardList, ShardSplit, SplitRequest,
};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::{Code, Fault, NodeId, ShardId, Slot};

use super::state::{Admin, AdminState, Answer};

pub(super) async fn list(admin: AdminState) -> Json<ShardList> {
    let node = &admin.running.node;
    let placement = node.cluster.view.placement();
    let (status, outage) = (node.cluster.status(), node.cluster.outage());
    let shards = placement
        .shards()
        .map(|shard| {
            let here = status.shards.iter().find(|s| s.shard == shard.id.0);
            let replica = node.cluster.replica(shard.id);
            let behind = replica
                .as_ref()
                .and_then(|replica| replica.behind().into_values().max());
            let membership = replica.map(|replica| replica.raft.membership());
            let upstream = node
                .cluster
                .follower(shard.id)
                .and_then(|follower| follower.status().upstream);
            let apply_version = match shard.id == ShardId::META {
                true => placement.state().apply_version,
                false => here.map_or(0, |s| s.apply_version),
            };
            ListedShard {
                shard: shard.id.0,
                region: placement
                    .region_name(shard.region)
                    .unwrap_or_default()
                    .to_owned(),
                state: match here {
                    Some(here) if here.voter && here.leader != 0 => ListedShardState::Working,
                    _ if outage.stopped_shards().contains(&shard.id) => {
                        ListedShardState::NoMajority
                    }
                    Some(here) if here.voter => ListedShardState::NoLeader,
                    _ => ListedShardState::Working,
                },
                slots: slots(shard.slots),
                split: split(shard),
                unborn: shard.unborn,
                voters: shard.voters.iter().map(|n| n.0).collect(),
                next: shard.next.iter().map(|n| n.0).collect(),
                joint: membership.as_ref().is_some_and(|now| now.joint),
                learners: membership
                    .map_or_else(Vec::new, |now| now.learners.iter().map(|n| n.0).collect()),
                leader: here.map_or(0, |s| s.leader),
                term: here.map_or(0, |s| s.term),
                applied: here.map_or(0, |s| s.last_applied),
                apply_version: Some(apply_version),
                behind: behind.unwrap_or(0),
                watermark: here.map_or(0, |s| s.followed),
                followers: here.map_or(0, |s| s.followers),
                upstream: upstream.map_or(0, |NodeId(n)| n),
            }
        })
        .collect();
    Json(ShardList { shards })
}

fn slots((first, last): (Slot, Slot)) -> String {
    format!("{first}-{last}")
}

/// Describes a shard's role in a split; empty if it has none.
fn split(shard: &Shard) -> String {
    if let Some(child) = shard.child {
        return format!("loses slots to {child}");
    }
    match shard.parent {
        Some(parent) if shard.unborn => format!("about to be split off from {parent}"),
        Some(parent) => format!("split off from {parent}"),
        None => String::new(),
    }
}

/// Starts to split a shard. Returns when the cluster has accepted the split.
pub(super) async fn split_shard(
    admin: &Admin,
    shard: &str,
    request: SplitRequest,
) -> Answer<ShardSplit> {
    let number = shard.parse().map_err(|_| {
        let detail = format!("shard: must be a number, not {shard:?}");
        Fault::new(Code::Invalid, detail)
    })?;
    let at = request.at.map(Slot);
    // Refuse to start while a node is down, because the split would wait for it.
    let cluster = &admin.running.node.cluster;
    cluster.check_nodes_answer().await?;
    let split = cluster.split_requests.start(ShardId(number), at).await?;
    Ok(Json(ShardSplit {
        shard: split.shard.0,
        keeps: slots(split.keeps),
        new_shard: split.child.0,
        slots: slots(split.slots),
    }))
}
