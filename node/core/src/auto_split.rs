//! Splits the overloaded and the large shards that this node leads. The rules are in
//! [`folkmoot_replication::placement::overload`].

use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_audit::{AuditLog, Entry, Way};
use folkmoot_cluster::Cluster;
use folkmoot_cluster::leader::split::Split;
use folkmoot_consensus::RaftShard;
use folkmoot_replication::placement::Shard;
use folkmoot_replication::placement::overload::{
    BusyChecks, Obstacle, Rates, check_steady, halves, is_large, split_slot, split_would_spread,
};
use folkmoot_storage::keys::slots::Slots;
use folkmoot_wire::limits::splits::{CHECK_EVERY, SIZE_CHECK_EVERY};
use folkmoot_wire::proto::NodeStatus;
use folkmoot_wire::{Code, Fault, ShardId, Slot};
use futures_util::future::{join, join_all};
use serde_json::json;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

use crate::disk_usage::DiskUsage;
use crate::node::Node;

/// Splits shards, and records each split in the audit log. Runs until it is dropped.
pub(crate) async fn run(node: Arc<Node>, disk: DiskUsage, audit: Arc<AuditLog>) {
    let overloaded = split_overloaded(&node.cluster, &audit);
    join(overloaded, split_large(&node, &disk, &audit)).await;
}

async fn split_overloaded(cluster: &Cluster, audit: &AuditLog) {
    let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
    loop {
        let split = next_split(cluster, cores, RaftShard::apply_time).await;
        record(audit, split, "automatic: the shard was overloaded").await;
    }
}

async fn split_large(node: &Node, disk: &DiskUsage, audit: &AuditLog) {
    loop {
        sleep(SIZE_CHECK_EVERY).await;
        let Some((shard, at)) = find_large(node, disk).await else {
            continue;
        };
        match try_split_large(&node.cluster, &shard, at).await {
            Ok(split) => record(audit, split, "automatic: the shard was large").await,
            Err(fault) => {
                tracing::warn!(shard = shard.id.0, %fault, "the shard is large, but cannot be split now");
            }
        }
    }
}

async fn record(audit: &AuditLog, split: Split, reason: &str) {
    let entry = Entry {
        new: json!({ "at": split.slots.0.0, "new_shard": split.child.0 }),
        reason: reason.to_owned(),
        ..Entry::new(Way::Machine, "shard.split")
    };
    // If this fails, the entry still appears in the node's own log.
    let _ = audit.record(entry.target(split.shard.0.to_string())).await;
}

/// A large shard that this node leads and of which another node could take half, and the first slot
/// of its upper half.
async fn find_large(node: &Node, disk: &DiskUsage) -> Option<(Shard, Slot)> {
    let cluster = &node.cluster;
    let (placement, short) = (cluster.view.placement(), cluster.view.short_of_disk());
    let shards: Vec<Shard> = placement
        .shards()
        .filter(|shard| cluster.leads(shard.id) && split_would_spread(&placement, shard, &short))
        .cloned()
        .collect();
    if shards.is_empty() {
        return None;
    }
    let disk = disk.clone();
    let media = node.media.as_ref().map(|(media, _)| Arc::clone(media));
    let measure = move || {
        let (disk_bytes, _) = disk.size_and_free()?;
        shards.into_iter().find_map(|shard| {
            let [lower, upper] = halves(shard.slots)?;
            let both_are_large = [lower, upper].into_iter().all(|half| {
                let stored = disk.slot_bytes(shard.region, half).unwrap_or(0);
                let media = media.as_ref();
                let files = media.and_then(|media| media.disk_use(shard.id, half.0..=half.1));
                is_large(&[(stored, disk_bytes), files.unwrap_or_default()])
            });
            both_are_large.then_some((shard, upper.0))
        })
    };
    spawn_blocking(measure).await.ok().flatten()
}

async fn try_split_large(cluster: &Cluster, shard: &Shard, at: Slot) -> Result<Split, Fault> {
    let statuses = statuses(cluster).await;
    check_steady(&cluster.view.placement(), shard, &statuses).map_err(refusal)?;
    cluster.split_requests.start(shard.id, Some(at)).await
}

/// Watches the shards that this node leads until one is overloaded, starts its split, and returns
/// that split. `apply_time` measures a shard's work. Pass [`RaftShard::apply_time`], except in a
/// simulation, where work takes no time.
pub async fn next_split(
    cluster: &Cluster,
    cores: usize,
    apply_time: fn(&RaftShard) -> Duration,
) -> Split {
    let mut watched: BTreeMap<(ShardId, Slots), BusyChecks> = BTreeMap::new();
    let mut checked = Instant::now();
    loop {
        // Not on the common beat of the nodes, so that two leaders do not decide at the same time.
        sleep(CHECK_EVERY).await;
        let elapsed = std::mem::replace(&mut checked, Instant::now()).elapsed();
        let mut before = std::mem::take(&mut watched);
        let mut overloaded = Vec::new();
        for replica in cluster.replicas() {
            if !cluster.leads(replica.id) {
                continue;
            }
            // After a split, also a manual one, the count starts again.
            let key = (replica.id, replica.extent.slots());
            let mut checks = before.remove(&key).unwrap_or_default();
            if checks.check(apply_time(&replica.raft), elapsed) {
                overloaded.push(replica.id);
            }
            watched.insert(key, checks);
        }
        for shard in overloaded {
            match try_split(cluster, shard, cores).await {
                Ok(split) => {
                    tracing::info!(shard = shard.0, "the shard is overloaded: splitting it");
                    return split;
                }
                Err(fault) => {
                    tracing::warn!(shard = shard.0, %fault, "the shard is overloaded, but cannot be split now");
                }
            }
        }
    }
}

/// The statuses of the nodes with votes that answer.
async fn statuses(cluster: &Cluster) -> Vec<NodeStatus> {
    let mut asked = Vec::new();
    for (node, _) in cluster.view.placement().nodes_with_votes() {
        asked.push(cluster.status_of(node));
    }
    join_all(asked).await.into_iter().flatten().collect()
}

fn refusal(obstacle: Obstacle) -> Fault {
    Fault::new(Code::Unavailable, obstacle.reason())
}

async fn try_split(cluster: &Cluster, id: ShardId, cores: usize) -> Result<Split, Fault> {
    let statuses = statuses(cluster).await;
    // Another split may have begun while the nodes answered.
    let placement = cluster.view.placement();
    let shard = placement.shard(id).ok_or(Code::NotFound)?;
    let feed = cluster.feed(id).ok_or(Code::Unavailable)?;
    let rates = {
        let (mut traffic, now) = (feed.traffic.lock(), Instant::now());
        Rates {
            total: traffic.per_minute(now),
            groups: traffic.groups_per_minute(now),
        }
    };
    let at = split_slot(&placement, shard, &rates, &statuses, cores).map_err(refusal)?;
    cluster.split_requests.start(id, Some(at)).await
}
