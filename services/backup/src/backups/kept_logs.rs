//! Keeps the entries that the backup lacks in the Raft logs of this node. Followers keep them too:
//! each may be the next leader, which must continue the backup where the last one stopped.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_cluster::questions;
use folkmoot_consensus::{RaftShard, Sequencer};
use folkmoot_wire::ShardId;
use futures_util::future::join_all;
use tokio::time::{Instant, sleep, sleep_until};

use super::last_round::{SAVE_LOGS, WAIT};
use super::{Backups, POLL_EVERY, Progress, RETRY};

/// How long a purge of the Raft log waits for a failing backup. After that, the purge proceeds and
/// leaves a gap in the backup's log, because recalled texts must leave the disk.
const PURGE_DELAY_MAX: Duration = Duration::from_secs(3_600);
/// The index of the first Raft entry, which need not wait for the backup: it has no command, and a
/// change of voters may have to purge it.
const FIRST_ENTRY: u64 = 1;

impl Backups {
    fn replicas(&self) -> Vec<(ShardId, Arc<RaftShard>)> {
        let cluster = &self.node.cluster;
        let placement = cluster.view.placement();
        let shards = placement.all_shards();
        shards
            .filter_map(|shard| Some((shard.id, cluster.raft_of(shard.id)?)))
            .collect()
    }

    /// Lets all Raft logs on this node be purged without waiting for the backup.
    pub(super) fn release_logs(&self) {
        for (_, raft) in self.replicas() {
            raft.keep_log_after(None);
        }
    }

    /// Delays each purge of a Raft log until the shard's leader has backed up those entries, for at
    /// most [`PURGE_DELAY_MAX`]. Runs until it is dropped.
    pub(super) async fn keep_logs(&self) {
        let mut known: BTreeMap<ShardId, Weak<RaftShard>> = BTreeMap::new();
        let mut unsaved_since: BTreeMap<ShardId, Instant> = BTreeMap::new();
        loop {
            let replicas = self.replicas();
            for (id, raft) in &replicas {
                let former = known.insert(*id, Arc::downgrade(raft));
                if former.is_none_or(|former| former.as_ptr() != Arc::as_ptr(raft)) {
                    raft.keep_log_after(Some(FIRST_ENTRY));
                    unsaved_since.remove(id);
                }
            }
            let mut waiting = replicas.clone();
            waiting.retain(|(_, raft)| raft.is_purge_waiting());
            let (saved, mut has_failed) = (self.save_at_leaders(&waiting).await, false);
            // Update all replicas, not only the waiting ones: a leader saves all its shards, and
            // their purges often follow each other.
            for (id, raft) in &replicas {
                if let Some(index) = saved.get(&id.0) {
                    raft.keep_log_after(Some(*index));
                    if !raft.is_purge_waiting() {
                        unsaved_since.remove(id);
                    }
                }
            }
            waiting.retain(|(_, raft)| raft.is_purge_waiting());
            for (id, raft) in waiting {
                has_failed = true;
                let since = unsaved_since.entry(id).or_insert_with(Instant::now);
                if since.elapsed() >= PURGE_DELAY_MAX {
                    raft.keep_log_after(Some(raft.status().last_applied));
                }
            }
            match has_failed {
                true => sleep(RETRY).await,
                false => sleep_until(self.node.cluster.view.next_beat(POLL_EVERY)).await,
            }
        }
    }

    /// Asks the leaders of these replicas to save their logs. Returns the index of the last saved
    /// entry, by shard.
    async fn save_at_leaders(&self, replicas: &[(ShardId, Arc<RaftShard>)]) -> BTreeMap<u32, u64> {
        let leaders: BTreeSet<_> = (replicas.iter())
            .filter_map(|(_, raft)| raft.status().leader)
            .collect();

        let (cluster, mut calls) = (&self.node.cluster, Vec::new());
        for node in leaders {
            let call = questions::ask::<Progress>(cluster, node, SAVE_LOGS, &(), WAIT);
            calls.push(call);
        }
        let answers = join_all(calls).await.into_iter().flatten();
        answers.flat_map(|progress| progress.saved).collect()
    }
}
