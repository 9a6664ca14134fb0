//! Splits the overloaded and the large shards that this node leads. The rules are in
//! [`folkmoot_replication::placement::overload`].

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_consensus::RaftShard;
use folkmoot_replication::placement::Shard;
use folkmoot_replication::placement::overload::{
    BusyChecks, Obstacle, Rates, check_steady, halves, is_large, split_slot, split_would_spread,
};
use folkmoot_storage::keys::slots::Slots;
use folkmoot_wire::limits::splits::{CHECK_EVERY, SIZE_CHECK_EVERY};
use folkmoot_wire::proto::NodeStatus;
use folkmoot_wire::{Code, Fault, ShardId, Slot};
use futures_util::future::join_all;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

use crate::cluster::Cluster;
use crate::leader::split::Split;

/// Watches the shards that this node leads until one is large, starts its split, and returns that
/// split. `disk_use` gives the bytes that some slots of a shard take and the size of the disk, for
/// the store and for uploaded files. It may block.
pub async fn next_large_split<F>(cluster: &Cluster, disk_use: F) -> Split
where
    F: Fn(&Shard, Slots) -> Option<[(u64, u64); 2]> + Clone + Send + 'static,
{
    loop {
        sleep(SIZE_CHECK_EVERY).await;
        let Some((shard, at)) = find_large(cluster, disk_use.clone()).await else {
            continue;
        };
        match try_split_large(cluster, &shard, at).await {
            Ok(split) => return split,
            Err(fault) => {
                tracing::warn!(shard = shard.id.0, %fault, "the shard is large, but cannot be split now");
            }
        }
    }
}

/// A large shard that this node leads and of which another node could take half, and the first slot
/// of its upper half.
async fn find_large<F>(cluster: &Cluster, disk_use: F) -> Option<(Shard, Slot)>
where
    F: Fn(&Shard, Slots) -> Option<[(u64, u64); 2]> + Send + 'static,
{
    let (placement, short) = (cluster.view.placement(), cluster.view.short_of_disk());
    let shards: Vec<Shard> = placement
        .shards()
        .filter(|shard| cluster.leads(shard.id) && split_would_spread(&placement, shard, &short))
        .cloned()
        .collect();
    if shards.is_empty() {
        return None;
    }
    let measure = move || {
        shards.into_iter().find_map(|shard| {
            let [lower, upper] = halves(shard.slots)?;
            let is_large_half = |half| disk_use(&shard, half).is_some_and(|used| is_large(&used));
            let both_are_large = is_large_half(lower) && is_large_half(upper);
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
