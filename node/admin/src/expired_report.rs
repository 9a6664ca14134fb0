//! Counts what given retention limits would delete now, so that the operator sees it before
//! enforcing them.

use std::time::Duration;

use folkmoot_chat::cut_plan::Planner;
use folkmoot_chat::{away, has_held_member, home_record};
use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_cluster::read::local_reads::storage;
use folkmoot_ops::api::retention::{AgeLimits, ExpiredData};
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{Keyspace, StoreError, keys, log};
use folkmoot_wire::proto::RetentionLimits;
use folkmoot_wire::{Code, Fault, ShardId, expiry};
use futures_util::stream::{self, StreamExt};

/// The topic of the request between nodes that [`of_shard`] answers.
pub(crate) const TOPIC: &str = "expired";
/// Timeout for one shard's count. It is long because the voter reads all groups of the shard.
const WAIT: Duration = Duration::from_mins(2);
/// Maximum number of shards that count concurrently.
const AT_ONCE: usize = 8;
/// Number of group heads that are read in one batch.
const HEADS: usize = 1_000;

/// Counts the expired data of the whole cluster, by asking one voter of each shard.
pub(crate) async fn of_cluster(cluster: &Cluster, limits: AgeLimits) -> ExpiredData {
    let ask = |shard: ShardId| async move {
        let voter = cluster.view.voter(shard)?;
        let question = (shard.0, limits);
        let answer = questions::ask::<ExpiredData>(cluster, voter, TOPIC, &question, WAIT).await;
        answer.ok()
    };
    let placement = cluster.view.placement();
    let shards: Vec<ShardId> = placement.shards().map(|shard| shard.id).collect();
    let asks: Vec<_> = shards.iter().copied().map(ask).collect();
    let answers: Vec<_> = stream::iter(asks).buffered(AT_ONCE).collect().await;
    let mut all = ExpiredData::default();
    for (shard, answer) in shards.into_iter().zip(answers) {
        let Some(report) = answer else {
            all.missing_shards.push(shard.0);
            continue;
        };
        all.groups += report.groups;
        all.entries += report.entries;
        all.messages += report.messages;
        all.dissolved_groups += report.dissolved_groups;
        all.held_groups += report.held_groups;
    }
    all
}

/// Counts the expired data of a shard of which this node is a voter. Blocks on disk reads.
pub(crate) fn of_shard(
    cluster: &Cluster,
    (shard, limits): (u32, AgeLimits),
) -> Result<ExpiredData, Fault> {
    let placement = cluster.view.placement();
    let shard = placement.shard(ShardId(shard));
    let shard = shard.filter(|shard| cluster.replica(shard.id).is_some());
    count(cluster, shard.ok_or(Code::Unavailable)?, limits.into()).map_err(storage)
}

fn count(
    cluster: &Cluster,
    shard: &Shard,
    limits: RetentionLimits,
) -> Result<ExpiredData, StoreError> {
    let retention = cluster.view.placement().state().retention.clone();
    let (retention, now_ms) = (retention.unwrap_or_default(), cluster.wall_ms());
    let keyspace = Keyspace::new(&*cluster.store, shard.region);
    let (mut from, to) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
    let mut report = ExpiredData::default();
    loop {
        let heads = log::heads_in(&keyspace, &from, &to, HEADS)?;
        let Some((last, _)) = heads.last() else {
            return Ok(report);
        };
        from = keys::successor(&shard.place(*last).key());
        for (group, head) in heads.iter().filter(|(group, _)| expiry::can_expire(group)) {
            let expired = Planner::new(&keyspace, *group, head, limits, now_ms)?.expired()?;
            let home = home_record(&*cluster.store, shard.id, group)?;
            let has_any = expired.entries > 0 || expired.is_whole_group;
            if !has_any || home.as_ref().and_then(away).is_some() {
                continue;
            }
            if retention.is_held(group) || has_held_member(&keyspace, group, &retention)? {
                report.held_groups += 1;
                continue;
            }
            report.groups += 1;
            report.entries += expired.entries;
            report.messages += expired.messages;
            report.dissolved_groups += u64::from(expired.is_whole_group);
        }
    }
}
