//! Notices that the bucket has lost objects, before a reader does. Each node compares the rows of the
//! shards that it leads with a list of the bucket.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_backup::archive::Missing;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_consensus::Sequencer;
use folkmoot_ports::archive::setting_of;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::{Fault, ShardId};
use futures_util::TryStreamExt;
use tokio::time::{Instant, sleep_until};

use super::bucket::{Bucket, PARTS};
use super::parts::{groups_of, parts_of};
use super::usage::Usage;

/// The topic of a request that makes a node compare its rows with the bucket now.
const TOPIC: &str = "archive compare";
/// Interval between checks whether the shards that this node leads have changed.
const POLL_EVERY: Duration = Duration::from_secs(60);
/// Interval between comparisons. After one that has failed or found a loss, `RETRY` applies
/// instead.
const COMPARE_EVERY: Duration = Duration::from_mins(60);
const RETRY: Duration = Duration::from_mins(5);

/// Registers the handler with which other nodes trigger a comparison.
pub fn serve(cluster: &Cluster, bucket: Arc<Bucket>) {
    questions::serve(cluster, TOPIC, move |(): ()| {
        bucket.comparison_wanted.notify_one();
        std::future::ready(Ok::<(), Fault>(()))
    });
}

/// Asks all nodes to compare now, so that their findings reflect a check that has just run. A node
/// that misses the request compares later.
pub(super) async fn compare_everywhere(cluster: &Cluster) {
    questions::ask_all::<()>(cluster, TOPIC, &()).await;
}

/// Compares the rows with the bucket periodically and on request, until the future is dropped.
pub async fn run(cluster: &Cluster, bucket: &Bucket) {
    let (mut compared, mut due) = (Vec::new(), Instant::now());
    loop {
        let is_asked = tokio::select! {
            () = sleep_until(cluster.view.next_beat(POLL_EVERY)) => false,
            () = bucket.comparison_wanted.notified() => true,
        };
        let shards = led_shards(cluster);
        let ids: Vec<ShardId> = shards.iter().map(|shard| shard.id).collect();
        if !is_asked && ids == compared && Instant::now() < due {
            continue;
        }
        let mut pause = RETRY;
        match compare(cluster, bucket, &shards).await {
            Ok(missing) => {
                match missing.objects {
                    0 => pause = COMPARE_EVERY,
                    _ => tracing::error!("`s3_bucket` lacks {missing}"),
                }
                *bucket.lost.lock() = missing;
            }
            Err(error) => tracing::warn!("cannot look for lost objects of the archive: {error:#}"),
        }
        (compared, due) = (ids, Instant::now() + pause);
    }
}

/// Returns the shards that this node leads, or an empty list if the archive was never turned on.
fn led_shards(cluster: &Cluster) -> Vec<Shard> {
    let placement = cluster.view.placement();
    if setting_of(placement.state()).is_none() {
        return Vec::new();
    }
    let leads = |shard: &&Shard| {
        let raft = cluster.raft_of(shard.id);
        raft.is_some_and(|raft| raft.status().is_leader)
    };
    placement.shards().filter(leads).cloned().collect()
}

async fn compare(cluster: &Cluster, bucket: &Bucket, shards: &[Shard]) -> anyhow::Result<Missing> {
    // Read the rows before listing the bucket: an object is written before its row, so a new one
    // cannot seem missing.
    let (mut named, mut missing) = (BTreeMap::new(), Missing::default());
    for shard in shards {
        for group in groups_of(cluster, shard).await? {
            for part in parts_of(cluster, group).await? {
                named.insert(part.name.clone(), part);
            }
        }
    }
    if named.is_empty() {
        return Ok(missing);
    }
    let mut listed = bucket.objects.list(&bucket.all_parts());
    while let Some(object) = listed.try_next().await? {
        if let Some(name) = bucket.parse(PARTS, &object.name) {
            named.remove(&name);
        }
    }
    for part in named.into_values() {
        if cluster.is_used(&part.name).await != Some(false) {
            missing.add(&part);
        }
    }
    Ok(missing)
}
