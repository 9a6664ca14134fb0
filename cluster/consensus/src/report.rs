//! Publishes the status of a replica whenever it changes, and adjusts the engine to
//! it: purges and elections.

use std::time::Duration;

use folkmoot_wire::{NodeId, ShardId};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::Fatal;
use openraft::{Instant, Raft, RaftMetrics};
use tokio::sync::watch;

use crate::applier::Applier;
use crate::log::ShardLog;
use crate::purge::PurgePolicy;
use crate::types::{LogId, Types};
use crate::{RaftOptions, Status};

pub(crate) fn status_of(shard: ShardId, raft: &Raft<Types, Applier>, lease: Duration) -> Status {
    let metrics = raft.metrics();
    let metrics = metrics.borrow_watched();
    let voters: Vec<NodeId> = metrics.membership_config.voter_ids().map(NodeId).collect();
    Status {
        shard,
        leader: metrics.current_leader.map(NodeId),
        term: metrics.current_term,
        is_leader: leads(&metrics, voters.len(), lease),
        last_log: metrics.last_log_index.unwrap_or(0),
        last_applied: metrics.last_applied.map_or(0, |applied| applied.index),
        voters,
    }
}

/// A leader that no quorum answered for `lease` has probably been replaced without
/// knowing it.
pub(crate) fn leads(metrics: &RaftMetrics<Types>, voters: usize, lease: Duration) -> bool {
    metrics.running_state.is_ok()
        && metrics.state.is_leader()
        && (voters <= 1
            || metrics
                .last_quorum_acked
                .as_ref()
                .is_some_and(|acked| acked.elapsed() < lease))
}

fn index(of: Option<LogId>) -> Option<u64> {
    of.map(|id| id.index)
}

/// Keeps the published status current and the log short until the replica stops.
pub(crate) async fn report(
    shard: ShardId,
    raft: Raft<Types, Applier>,
    log: ShardLog,
    options: RaftOptions,
    status: watch::Sender<Status>,
    leader: watch::Sender<Option<NodeId>>,
    failed: watch::Sender<Option<String>>,
) {
    let mut metrics = raft.metrics();
    let mut policy = PurgePolicy::of(&options);
    loop {
        let (state, purge) = {
            let metrics = metrics.borrow_and_update();
            let purge = policy.due(index(metrics.snapshot), index(metrics.purged));
            (metrics.running_state.clone(), purge)
        };
        if let Some(up_to) = purge {
            // The engine's state shows a failure in the next round.
            let _ = raft.trigger().purge_log(up_to).await;
        }
        raft.runtime_config().elect(!log.lacks_acknowledged());
        let now = status_of(shard, &raft, options.election_max);
        let leads = now.is_leader && now.voters.len() > 1;
        let led_by = now.leader;
        status.send_if_modified(|last| {
            let changed = *last != now;
            *last = now;
            changed
        });
        // After the status, because tasks that wait for the leader then read the status.
        leader.send_if_modified(|last| std::mem::replace(last, led_by) != led_by);
        match state {
            Ok(()) => {}
            Err(Fatal::Stopped) => return,
            Err(fault) => {
                tracing::error!(%shard, error = %fault, "a replica stopped after a failure: this node no longer votes on or serves the shard. Check the disk, then restart the node");
                failed.send_replace(Some(fault.to_string()));
                return;
            }
        }
        tokio::select! {
            biased;
            changed = metrics.changed() => if changed.is_err() {
                return;
            },
            // No event tells that the lease of a leader has ended.
            () = tokio::time::sleep(options.heartbeat), if leads => {}
        }
    }
}
