//! Tells the engine of a replica when to send heartbeats and when to watch for a dead leader.
//!
//! The engine could use its own timers, but it knows nothing of the shared heartbeat, and it would
//! wake each replica at a different time. That is costly, because a node has many replicas, and
//! most of them have nothing to do.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::beat::next_beat;
use openraft::async_runtime::WatchReceiver;
use tokio::time::{Instant, sleep_until};

use crate::RaftOptions;
use crate::liveness::Liveness;
use crate::log::ShardLog;
use crate::role::Role;
use crate::shared_heartbeat::SharedHeartbeat;

/// What the timer of a replica must do in the replica's current role.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Duty {
    /// The only member of the group needs no heartbeats and no elections.
    None,
    /// The leader sends heartbeats.
    Lead,
    /// A replica that does not lead watches for a dead leader.
    Watch,
}

impl Duty {
    fn of(role: Role) -> Self {
        match role.is_elected {
            true if role.is_alone => Self::None,
            true => Self::Lead,
            false => Self::Watch,
        }
    }
}

/// Triggers the heartbeats and enables the elections of a replica, until it stops. `seed` differs
/// for each replica.
pub(crate) async fn keep_time(
    replica: Arc<Liveness>,
    log: ShardLog,
    shared: Arc<SharedHeartbeat>,
    options: RaftOptions,
    seed: u64,
) {
    let started = options.heartbeats_from.unwrap_or_else(Instant::now);
    let beat_after = |time| next_beat(started, time, options.heartbeat);
    let raft = &replica.raft;
    let mut role = replica.role.clone();
    loop {
        let duty = Duty::of(*role.borrow_and_update());
        let now = Instant::now();
        let quiet_until = quiet_until(&replica, &options, seed).filter(|until| now < *until);
        // A replica must not win without entries that it once acknowledged.
        let may_elect = duty == Duty::Watch && quiet_until.is_none() && !log.lacks_acknowledged();
        // Only this task sets the flag. Setting it wakes the engine.
        if raft.runtime_config().is_elect_enabled() != may_elect {
            raft.runtime_config().elect(may_elect);
        }
        let wake = match (duty, quiet_until) {
            (Duty::None, _) => None,
            (Duty::Lead, _) if replica.is_asleep() => None,
            (Duty::Lead, _) | (Duty::Watch, None) => Some(beat_after(now)),
            // Wake first at the last heartbeat before `until`, when the node is awake anyway.
            (Duty::Watch, Some(until)) => {
                Some(until.min(beat_after(now.max(until - options.heartbeat))))
            }
        };
        tokio::select! {
            biased;
            changed = role.changed() => match changed {
                Ok(()) => continue,
                Err(_) => break,
            },
            () = replica.woken.notified() => {}
            () = sleep_until(wake.unwrap_or(now)), if wake.is_some() => {}
        }
        if duty == Duty::Lead {
            if raft.trigger().heartbeat().await.is_err() {
                break;
            }
            if (options.sleep_after).is_some_and(|idle| replica.try_to_sleep(idle)) {
                shared.start(started, options.heartbeat);
            }
        }
    }
    // Stop the shared heartbeat for this shard, because its engine has ended.
    replica.wake();
}

/// The time before which this replica must not start an election. `None`: it has not heard from a
/// leader yet.
fn quiet_until(replica: &Liveness, options: &RaftOptions, seed: u64) -> Option<Instant> {
    let metrics = replica.raft.metrics();
    let metrics = metrics.borrow_watched();
    let lease = replica.lease_in(metrics.current_term);
    let Some(heartbeat) = replica.shared_heartbeat(&metrics) else {
        // The engine adds its election timeout.
        return Some(replica.last_leader_contact()? + lease);
    };
    // Add the election timeout here: the engine has heard nothing for long, and would start an
    // election at once.
    Some(heartbeat + lease + election_timeout(options, seed, metrics.current_term))
}

/// A pseudo-random election timeout for each replica and term, so that two followers seldom start
/// an election together.
fn election_timeout(options: &RaftOptions, seed: u64, term: u64) -> Duration {
    let hash = blake3::hash([seed.to_le_bytes(), term.to_le_bytes()].as_flattened());
    let spread = options.election_max - options.election_min;
    options.election_min + spread * u32::from(hash.as_bytes()[0]) / 256
}
