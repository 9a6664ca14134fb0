//! Tracks when a replica last had contact with the others, and whether its shard sleeps.
//!
//! The Raft engines of a sleeping (idle) shard exchange no messages, so their leases expire.
//! Instead, the shared heartbeat between the nodes renews a lease that this module keeps. Like the
//! engine's lease, it only prevents needless elections: no commit and no read relies on it.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use folkmoot_wire::{NodeId, ShardId};
use openraft::async_runtime::WatchReceiver;
use openraft::{Instant as _, Raft, RaftMetrics, ReadPolicy};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::{Notify, watch};
use tokio::time::Instant;

use crate::Status;
use crate::applier::Applier;
use crate::role::{Role, watch_role};
use crate::types::{Types, Vote};

/// Where the log of a sleeping shard ends. All replicas have applied it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LogEnd {
    pub(crate) shard: u32,
    term: u64,
    index: u64,
}

struct State {
    /// When the replica last accepted a message of its leader.
    last_leader_contact: Option<Instant>,
    /// The term and the time of the last shared heartbeat that this follower confirmed, or that a
    /// quorum confirmed to this leader.
    shared: Option<(u64, Instant)>,
    /// The send time of the last shared heartbeat that all followers confirmed.
    confirmed_by_all: Option<Instant>,
    /// The last term whose leader gave up its lease for a transfer.
    transferred_term: Option<u64>,
    /// When the leader last had a reason to stay awake.
    busy: Instant,
    /// Where the log ended when the shard fell asleep. Set only at the leader of a sleeping shard.
    asleep_at: Option<LogEnd>,
}

/// The Raft engine of one replica, together with the state of contact with the other replicas that
/// the engine does not track.
pub(crate) struct Liveness {
    pub(crate) shard: ShardId,
    pub(crate) raft: Raft<Types, Applier>,
    pub(crate) role: watch::Receiver<Role>,
    /// Whether the engine was asked to stop.
    pub(crate) stopped: AtomicBool,
    /// How long a leader counts as working after its last sign of life.
    pub(crate) lease: Duration,
    /// Notified when the shard wakes up, and when a transfer of the leadership begins.
    pub(crate) woken: Notify,
    /// Lock order: borrow the metrics before this state.
    state: Mutex<State>,
}

impl Liveness {
    pub(crate) fn new(shard: ShardId, raft: Raft<Types, Applier>, lease: Duration) -> Self {
        let state = State {
            last_leader_contact: None,
            shared: None,
            confirmed_by_all: None,
            transferred_term: None,
            busy: Instant::now(),
            asleep_at: None,
        };
        Self {
            shard,
            role: watch_role(&raft),
            stopped: AtomicBool::new(false),
            raft,
            lease,
            woken: Notify::new(),
            state: Mutex::new(state),
        }
    }

    /// When this replica last accepted a message of its leader.
    pub(crate) fn last_leader_contact(&self) -> Option<Instant> {
        self.state.lock().last_leader_contact
    }

    /// Notes that the engine has accepted a message of the leader. The engine keeps the lease
    /// itself again, so the shared heartbeat's lease is dropped.
    pub(crate) fn note_append(&self, arrived: Instant) {
        let mut state = self.state.lock();
        (state.last_leader_contact, state.shared) = (Some(arrived), None);
    }

    /// The time of the last confirmed shared heartbeat. `None`: there is none for the current term.
    pub(crate) fn shared_heartbeat(&self, metrics: &RaftMetrics<Types>) -> Option<Instant> {
        let (term, at) = self.state.lock().shared?;
        (term == metrics.current_term).then_some(at)
    }

    /// Whether the shared heartbeat has shown within the lease that the leader works.
    pub(crate) fn has_shared_lease(&self, metrics: &RaftMetrics<Types>) -> bool {
        let last = self.shared_heartbeat(metrics);
        last.is_some_and(|at| at.elapsed() < self.lease_in(metrics.current_term))
    }

    /// Whether all followers have confirmed a shared heartbeat within the lease.
    pub(crate) fn have_all_confirmed(&self) -> bool {
        let last = self.state.lock().confirmed_by_all;
        last.is_some_and(|at| at.elapsed() < self.lease)
    }

    /// How long a follower stays loyal to the leader of `term` after that leader's last message.
    /// Zero if that leader has begun a transfer.
    pub(crate) fn lease_in(&self, term: u64) -> Duration {
        match self.state.lock().transferred_term == Some(term) {
            true => Duration::ZERO,
            false => self.lease,
        }
    }

    /// Notes that the leader of `term` is handing the leadership to another voter.
    pub(crate) fn note_transfer(&self, term: u64) {
        let mut state = self.state.lock();
        state.transferred_term = state.transferred_term.max(Some(term));
        self.woken.notify_one();
    }

    /// Whether this replica leads, and a quorum has answered it `within` this time. A leader
    /// without such an answer has probably been replaced without knowing it.
    pub(crate) fn leads(&self, metrics: &RaftMetrics<Types>, within: Duration) -> bool {
        // Avoid `voter_ids`, which builds a set, because this runs for every proposal.
        let sets = metrics.membership_config.get_joint_config();
        let mut voters = sets.iter().flatten();
        let first = voters.next();
        metrics.running_state.is_ok()
            && metrics.state.is_leader()
            && (voters.all(|voter| Some(voter) == first)
                || quorum_answered_engine(metrics, within)
                || (self.shared_heartbeat(metrics)).is_some_and(|at| at.elapsed() < within))
    }

    pub(crate) fn status(&self) -> Status {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        Status {
            shard: self.shard,
            leader: metrics.current_leader.map(NodeId),
            term: metrics.current_term,
            is_leader: self.leads(&metrics, self.lease),
            last_log: metrics.last_log_index.unwrap_or(0),
            last_applied: metrics.last_applied.map_or(0, |applied| applied.index),
            voters: metrics.membership_config.voter_ids().map(NodeId).collect(),
        }
    }

    /// The end of the log, if this replica has applied the whole log, and either is `leader` or
    /// follows `leader`.
    fn log_end(&self, metrics: &RaftMetrics<Types>, leader: u32) -> Option<LogEnd> {
        let (term, index) = (metrics.current_term, metrics.last_applied?.index);
        let is_settled = metrics.running_state.is_ok()
            && metrics.vote == Vote::new_committed(term, leader)
            && metrics.last_log_index == Some(index);
        let shard = self.shard.0;
        is_settled.then_some(LogEnd { shard, term, index })
    }

    pub(crate) fn is_asleep(&self) -> bool {
        self.state.lock().asleep_at.is_some()
    }

    /// Lets the shard of this leader sleep, if all followers have answered and have had the whole
    /// log for `idle`. Returns whether it sleeps.
    pub(crate) fn try_to_sleep(&self, idle: Duration) -> bool {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let mut matched = metrics.replication.iter().flatten();
        let mut answered = metrics.heartbeat.iter().flatten();
        let all_follow = matched.all(|(_, last)| *last == metrics.last_applied)
            && answered.all(|(node, at)| {
                *node == metrics.id || at.as_ref().is_some_and(|at| at.elapsed() < self.lease)
            });
        let mut state = self.state.lock();
        match self.log_end(&metrics, metrics.id).filter(|_| all_follow) {
            Some(end) if state.busy.elapsed() >= idle => state.asleep_at = Some(end),
            Some(_) => {}
            None => state.busy = Instant::now(),
        }
        state.asleep_at.is_some()
    }

    /// At the leader of a sleeping shard, returns the end of the log that the followers must
    /// confirm, and those followers. `None`: the shard is awake, or its log or its leader has
    /// changed, in which case this call wakes it.
    pub(crate) fn next_heartbeat(&self) -> Option<(LogEnd, Vec<NodeId>)> {
        let end = self.state.lock().asleep_at?;
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        if self.log_end(&metrics, metrics.id) != Some(end) {
            self.wake();
            return None;
        }
        let nodes = metrics.membership_config.nodes().map(|(node, _)| *node);
        let followers = nodes.filter(|node| *node != metrics.id).map(NodeId);
        Some((end, followers.collect()))
    }

    /// Handles a shared heartbeat at a follower. Returns whether this replica agrees with the
    /// leader, so that an append of the engine would change nothing here.
    pub(crate) fn confirm(&self, leader: NodeId, end: LogEnd) -> bool {
        let own = self.log_end(&self.raft.metrics().borrow_watched(), leader.0);
        let mut state = self.state.lock();
        // After a start, the engine first has to learn how far the leader has committed.
        let agrees = own == Some(end) && state.last_leader_contact.is_some();
        if agrees {
            let now = Instant::now();
            (state.last_leader_contact, state.shared) = (Some(now), Some((end.term, now)));
        }
        agrees
    }

    /// Notes that all followers except the `missing` ones have confirmed the shared heartbeat that
    /// was sent at `sent`.
    pub(crate) fn note_answers(&self, end: LogEnd, sent: Instant, missing: &[NodeId]) {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let has_majority = |voters: &BTreeSet<u32>| {
            let missing = missing.iter().filter(|node| voters.contains(&node.0));
            2 * missing.count() < voters.len()
        };
        let sets = metrics.membership_config.get_joint_config();
        // Only the engine may renew an expired lease, because tasks watch the engine's metrics to
        // learn of the renewal.
        let renews = sets.iter().all(has_majority) && self.leads(&metrics, self.lease);
        if renews {
            self.state.lock().shared = Some((end.term, sent));
        }
        match renews && missing.is_empty() {
            true => self.state.lock().confirmed_by_all = Some(sent),
            false => self.wake(),
        }
    }

    /// Wakes the shard: the engine sends its own heartbeats, at least until the shard has been idle
    /// again.
    pub(crate) fn wake(&self) {
        let mut state = self.state.lock();
        state.busy = Instant::now();
        if state.asleep_at.take().is_some() {
            self.woken.notify_one();
        }
    }

    /// Wakes the shard, and waits until the engine has a lease again, without which it refuses to
    /// write. After a sleep, this takes a round trip.
    pub(crate) async fn wake_to_write(&self) {
        self.wake();
        let has_slept = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            self.has_shared_lease(&metrics) && !quorum_answered_engine(&metrics, self.lease / 2)
        };
        if has_slept {
            // Ignore a failure: the write will report it. Boxed, so that it does not enlarge the
            // future of every proposal.
            let _ = Box::pin(self.raft.get_read_linearizer(ReadPolicy::ReadIndex)).await;
        }
    }
}

fn quorum_answered_engine(metrics: &RaftMetrics<Types>, within: Duration) -> bool {
    let answered = metrics.last_quorum_acked.as_ref();
    answered.is_some_and(|at| at.elapsed() < within)
}
