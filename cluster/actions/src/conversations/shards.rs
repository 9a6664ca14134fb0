//! Asks all shards that have groups of a user at the same time. Each has its own deadline, so that
//! an unreachable region delays the answer only briefly.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};

use folkmoot_ports::{ClusterPort, Counts, ReadState};
use folkmoot_wire::limits::conversations::WAIT;
use folkmoot_wire::proto::{Activity, ActivityQuery, HiddenEntries, HiddenRange};
use folkmoot_wire::{GroupId, ShardId, UserId};
use futures_util::future::join_all;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::time::timeout;

/// The answer of all shards to an [`ActivityQuery`].
#[derive(Default)]
pub(super) struct Found {
    /// The selected groups, the newest one first.
    pub(super) newest: Vec<(GroupId, Activity)>,
    /// The groups whose shard did not answer.
    pub(super) missing: Vec<GroupId>,
}

fn by_shard(cluster_port: &dyn ClusterPort, groups: &[GroupId]) -> Vec<Vec<GroupId>> {
    let mut shards: BTreeMap<Option<ShardId>, Vec<GroupId>> = BTreeMap::new();
    for group in groups {
        let shard = cluster_port.home_of(group).map(|shard| shard.id);
        shards.entry(shard).or_default().push(*group);
    }
    shards.into_values().collect()
}

/// Pairs `groups` with their answers, which are all `None` if they do not come in time.
async fn in_time<T>(
    groups: &[GroupId],
    answers: impl Future<Output = Vec<Option<T>>>,
) -> Vec<(GroupId, Option<T>)> {
    let mut answers = timeout(WAIT, answers).await.unwrap_or_default().into_iter();
    let with_answer = |group: &GroupId| (*group, answers.next().flatten());
    groups.iter().map(with_answer).collect()
}

/// The read states of `groups`, in any order. `None`: the group's shard did not answer.
pub(super) async fn read_states(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    groups: &[GroupId],
) -> Vec<(GroupId, Option<ReadState<Counts>>)> {
    let mut reads = Vec::new();
    for groups in by_shard(cluster_port, groups) {
        reads.push(async move { in_time(&groups, cluster_port.counts(user, &groups)).await });
    }
    join_all(reads).await.into_iter().flatten().collect()
}

/// Finds the `query.limit` groups with the newest messages.
pub(super) async fn newest(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    groups: &[GroupId],
    query: &ActivityQuery,
    hidden: &BTreeMap<GroupId, Vec<HiddenRange>>,
) -> Found {
    // A local shard answers before the next one is asked, which then need not examine the groups
    // that are older than a full page.
    let floor = AtomicU64::new(0);
    let mut reads = FuturesUnordered::new();
    for groups in by_shard(cluster_port, groups) {
        let mut query = query.clone();
        for group in &groups {
            if let Some(ranges) = hidden.get(group).filter(|ranges| !ranges.is_empty()) {
                let (group, ranges) = (group.to_bytes(), ranges.clone());
                query.hidden.push(HiddenEntries { group, ranges });
            }
        }
        let floor = &floor;
        reads.push(async move {
            query.floor_ms = floor.load(Ordering::Relaxed);
            in_time(&groups, cluster_port.activities(user, &groups, &query)).await
        });
    }
    let (mut found, limit) = (Found::default(), query.limit as usize);
    while let Some(answers) = reads.next().await {
        for (group, activity) in answers {
            match activity {
                Some(activity) if activity.ms > 0 => found.newest.push((group, activity)),
                Some(_) => {}
                None => found.missing.push(group),
            }
        }
        (found.newest).sort_by_key(|(group, activity)| Reverse((activity.ms, *group)));
        found.newest.truncate(limit);
        if found.newest.len() == limit
            && let Some((_, oldest)) = found.newest.last()
        {
            floor.store(oldest.ms, Ordering::Relaxed);
        }
    }
    found
}
