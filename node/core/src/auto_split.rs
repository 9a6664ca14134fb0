//! Splits the overloaded shards that this node leads. The rules are in
//! [`folkmoot_replication::placement::overload`].

use std::collections::BTreeMap;
use std::num::NonZero;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_audit::{AuditLog, Entry, Way};
use folkmoot_cluster::Cluster;
use folkmoot_cluster::leader::split::Split;
use folkmoot_consensus::RaftShard;
use folkmoot_replication::placement::overload::{BusyChecks, Rates, split_slot};
use folkmoot_storage::keys::slots::Slots;
use folkmoot_wire::limits::splits::CHECK_EVERY;
use folkmoot_wire::{Code, Fault, ShardId};
use futures_util::future::join_all;
use serde_json::json;
use tokio::time::{Instant, sleep};

/// Splits overloaded shards, and records each split in the audit log. Runs until it is dropped.
pub(crate) async fn run(cluster: Arc<Cluster>, audit: Arc<AuditLog>) {
    let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
    loop {
        let split = next_split(&cluster, cores, RaftShard::apply_time).await;
        let entry = Entry {
            new: json!({ "at": split.slots.0.0, "new_shard": split.child.0 }),
            reason: "automatic: the shard was overloaded".to_owned(),
            ..Entry::new(Way::Machine, "shard.split")
        };
        // If this fails, the entry still appears in the node's own log.
        let _ = audit.record(entry.target(split.shard.0.to_string())).await;
    }
}

/// Watches the shards that this node leads, until it has started to split one. `apply_time` is
/// [`RaftShard::apply_time`], except in virtual time, in which work takes no time.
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

async fn try_split(cluster: &Cluster, id: ShardId, cores: usize) -> Result<Split, Fault> {
    let mut asked = Vec::new();
    for (node, _) in cluster.view.placement().nodes_with_votes() {
        asked.push(cluster.status_of(node));
    }
    let statuses: Vec<_> = join_all(asked).await.into_iter().flatten().collect();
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
    let at = split_slot(&placement, shard, &rates, &statuses, cores)
        .map_err(|obstacle| Fault::new(Code::Unavailable, obstacle.reason()))?;
    cluster.split_requests.start(id, Some(at)).await
}
