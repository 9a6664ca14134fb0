//! Publishes the leader and the status of a replica, and asks the engine to purge its log.
//!
//! The engine's full metrics change several times with each entry and each heartbeat. Tasks that
//! run all the time therefore wait for the replica's role, which changes only with an election
//! or with the voters.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use folkmoot_wire::NodeId;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::Fatal;
use tokio::sync::watch;

use crate::liveness::Liveness;
use crate::purge::PurgePolicy;
use crate::types::LogId;
use crate::{RaftOptions, Status};

fn index(of: Option<LogId>) -> Option<u64> {
    of.map(|id| id.index)
}

/// Completes when the replica leads and a quorum has answered it recently. Never completes after
/// the replica has stopped.
pub(crate) async fn wait_until_leading(replica: &Liveness) {
    let (mut metrics, mut role) = (replica.raft.metrics(), replica.role.clone());
    loop {
        let is_elected = role.borrow_and_update().is_elected;
        if replica.leads(&metrics.borrow_and_update(), replica.lease) {
            return;
        }
        let has_ended = match is_elected {
            true => metrics.changed().await.is_err(),
            false => role.changed().await.is_err(),
        };
        if has_ended {
            return std::future::pending().await;
        }
    }
}

/// Keeps `status` current until its last receiver is dropped or the replica stops.
pub(crate) async fn publish_status(replica: Arc<Liveness>, status: watch::Sender<Status>) {
    let mut metrics = replica.raft.metrics();
    loop {
        let is_running = metrics.borrow_and_update().running_state.is_ok();
        let now = replica.status();
        let leads = now.is_leader && now.voters.len() > 1;
        status.send_if_modified(|last| {
            let changed = *last != now;
            *last = now;
            changed
        });
        if !is_running {
            return;
        }
        tokio::select! {
            biased;
            () = status.closed() => return,
            changed = metrics.changed() => if changed.is_err() {
                return;
            },
            // Poll, because no event signals that the lease of a leader has expired.
            () = tokio::time::sleep(replica.lease / 3), if leads => {}
        }
    }
}

/// Runs until the replica stops: publishes each change of the leader or the term to `leader`,
/// purges old log entries, and publishes the cause of a fatal error to `failed`.
pub(crate) async fn report(
    replica: Arc<Liveness>,
    options: RaftOptions,
    leader: watch::Sender<Option<NodeId>>,
    failed: watch::Sender<Option<String>>,
) {
    let (shard, raft) = (replica.shard, &replica.raft);
    let (mut metrics, mut role) = (raft.metrics(), replica.role.clone());
    let mut marks = raft.watch_snapshot_progress();
    let mut policy = PurgePolicy::of(&options);
    let (mut last_term, mut has_ended) = (0, false);
    loop {
        let election = {
            let role = role.borrow_and_update();
            (role.vote, role.leader)
        };
        let (state, purged, term, led_by, is_current) = {
            let metrics = metrics.borrow_and_update();
            (
                metrics.running_state.clone(),
                index(metrics.purged),
                metrics.current_term,
                metrics.current_leader.map(NodeId),
                // The role can be ahead of the full metrics.
                election == (metrics.vote, metrics.current_leader),
            )
        };
        if let Some(up_to) = policy.due(index(marks.get()), purged) {
            // Ignore a failure: the engine's state will show it in the next iteration.
            let _ = raft.trigger().purge_log(up_to).await;
        }
        let is_new_term = std::mem::replace(&mut last_term, term) != term;
        leader.send_if_modified(|last| std::mem::replace(last, led_by) != led_by || is_new_term);
        match state {
            Ok(()) if !has_ended => {}
            Ok(()) => return,
            // A normal stop only if it was requested: the engine can also report `Stopped` when its
            // state machine has failed.
            Err(Fatal::Stopped) if replica.stopped.load(Ordering::Acquire) => return,
            Err(fault) => {
                tracing::error!(%shard, error = %fault, "a replica stopped after a failure: this node no longer votes on or serves the shard. Check the disk, then restart the node");
                failed.send_replace(Some(fault.to_string()));
                return;
            }
        }
        // After a channel has closed, run once more: the engine's last metrics say why it has
        // ended.
        has_ended = tokio::select! {
            biased;
            changed = role.changed() => changed.is_err(),
            changed = marks.changed() => changed.is_err(),
            changed = metrics.changed(), if !is_current => changed.is_err(),
        };
    }
}
