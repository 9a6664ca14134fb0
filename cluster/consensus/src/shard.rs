//! One replica of one shard.

use std::collections::BTreeSet;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::Poll;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::{NodeId, ShardId, proto};
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{
    ClientWriteError, Fatal, ForwardToLeader, InitializeError, LinearizableReadError, RaftError,
};
use openraft::{Raft, ReadPolicy};
use tokio::sync::{Mutex, Semaphore, watch};
use tokio::task::unconstrained;

use crate::applier::{Applier, ClosedFlag};
use crate::check::check_purge_mark;
use crate::durable::sync;
use crate::inbound::Inbound;
use crate::liveness::Liveness;
use crate::log::ShardLog;
use crate::network::Network;
use crate::report::{publish_status, report, wait_until_leading};
use crate::snapshot::receiver::SnapshotReceiver;
use crate::snapshot::stats::SnapshotCounters;
use crate::timekeeper::keep_time;
use crate::types::{Command, Runtime, Types};
use crate::uncancellable::Uncancellable;
use crate::{
    ConsensusError, Machine, Promise, ProposeError, Proposed, RaftOptions, Sequencer,
    SharedHeartbeat, SnapshotStats, Status, Stores,
};

/// One replica of one shard, on openraft.
pub struct RaftShard {
    shard: ShardId,
    me: NodeId,
    pub(crate) raft: Raft<Types, Applier>,
    pub(crate) inbound: Inbound,
    pub(crate) liveness: Arc<Liveness>,
    /// Keeps the order of the proposals that wait for the shard to wake.
    proposal_order: Mutex<()>,
    counters: Arc<SnapshotCounters>,
    pub(crate) leader: watch::Receiver<Option<NodeId>>,
    failed: watch::Receiver<Option<String>>,
    /// The index after which a backup still needs the entries. A requested purge waits while it
    /// would delete such entries.
    kept_after: AtomicU64,
    /// The highest index up to which a purge has been requested.
    purge_wanted: AtomicU64,
    /// Set at shutdown, so that the applier writes nothing afterwards.
    gate: ClosedFlag,
    apply_nanos: Arc<AtomicU64>,
    /// Limits the number of pending proposals.
    waiting: Arc<Semaphore>,
    /// Limits the total size of pending proposals, with one permit for each byte.
    waiting_bytes: Arc<Semaphore>,
    max_payload: usize,
}

impl RaftShard {
    /// Starts a replica. If the stores contain the shard, the replica continues from
    /// there. If not, and this node is among `voters` and the options allow it, the
    /// replica founds the group. Otherwise it waits until the group's leader adds it.
    ///
    /// # Errors
    /// When the options contradict each other or a store cannot be read.
    pub async fn start(
        shard: ShardId,
        me: NodeId,
        voters: &[NodeId],
        stores: Stores,
        machine: Box<dyn Machine>,
        shared: Arc<SharedHeartbeat>,
        options: RaftOptions,
    ) -> Result<Arc<Self>, ConsensusError> {
        // A replica that ran here before may have submitted entries that are not
        // written yet. Wait for them, or this replica would not find them in the log.
        sync(&*stores.journal_commit).await?;
        // Make the state durable before the log builds on it. For example, a split may have just
        // written it.
        sync(&*stores.state_commit).await?;
        check_purge_mark(shard, stores.stored())?;
        let log = ShardLog::open(shard, &stores, &options)?;
        let config = options.config()?;
        let (inspector, counters) = (machine.inspector(), Arc::new(SnapshotCounters::default()));
        let receiver = SnapshotReceiver::new(
            shard,
            Arc::clone(&stores.state),
            Arc::clone(&inspector),
            Arc::clone(&counters),
            options.install_deadline,
        );
        let applier = Applier::open(
            shard,
            log.clone(),
            stores.clone(),
            machine,
            options.apply_bytes,
        )
        .await?;
        let pristine = log.is_pristine() && applier.is_pristine();
        let (kept, gate) = (log.clone(), applier.gate());
        let apply_nanos = Arc::clone(&applier.apply_nanos);
        let network = Network::new(
            shard,
            me,
            Arc::clone(&shared.link),
            log.clone(),
            inspector,
            Arc::clone(&counters),
            &options,
        );
        // Every node and shard has its own election timeouts; the same seed gives the
        // same ones again.
        let seed = options.seed ^ (u64::from(me.0) << 32) ^ u64::from(shard.0);
        let raft = Runtime::scope(seed, Raft::new(me.0, config, network, log, applier))
            .await
            .map_err(|error| ConsensusError::Engine(error.to_string()))?;

        // The engine answers this call after it has loaded and published its state:
        // from here on the status matches the store.
        let loaded = raft.with_raft_state(|_| ()).await;
        loaded.map_err(|error| ConsensusError::Engine(error.to_string()))?;
        // The engine has just re-applied committed entries, and would now purge them on request, so
        // make their effects durable first.
        if let Err(error) = sync(&*stores.state_commit).await {
            let _ = raft.shutdown().await;
            return Err(error.into());
        }

        let liveness = Arc::new(Liveness::new(shard, raft.clone(), options.election_max));
        shared.add(&liveness);
        let (leader_tx, leader) = watch::channel(liveness.status().leader);
        let (failed_tx, failed) = watch::channel(None);
        tokio::spawn(report(
            Arc::clone(&liveness),
            options.clone(),
            leader_tx,
            failed_tx,
        ));
        tokio::spawn(keep_time(
            Arc::clone(&liveness),
            kept.clone(),
            Arc::clone(&shared),
            options.clone(),
            seed,
        ));
        let this = Arc::new(Self {
            shard,
            me,
            inbound: Inbound::new(
                Arc::clone(&liveness),
                receiver,
                kept,
                shared,
                options.snapshot_first,
            ),
            liveness,
            proposal_order: Mutex::default(),
            counters,
            raft,
            leader,
            failed,
            kept_after: AtomicU64::new(u64::MAX),
            purge_wanted: AtomicU64::new(0),
            gate,
            apply_nanos,
            waiting: Arc::new(Semaphore::new(options.max_inflight)),
            waiting_bytes: Arc::new(Semaphore::new(options.max_inflight_bytes)),
            max_payload: options.max_payload,
        });
        if pristine && options.bootstrap && voters.contains(&me) {
            this.bootstrap_group(voters).await?;
        } else if !pristine {
            this.lead_if_alone().await?;
        }
        Ok(this)
    }

    /// Creates the Raft group with these voters. Succeeds also if another voter has just created
    /// it.
    async fn bootstrap_group(&self, voters: &[NodeId]) -> Result<(), ConsensusError> {
        let voters: BTreeSet<u32> = voters.iter().map(|node| node.0).collect();
        match self.raft.initialize(voters).await {
            // Another voter was faster, and its first message has already arrived.
            Ok(()) | Err(RaftError::APIError(InitializeError::NotAllowed(_))) => Ok(()),
            Err(error) => Err(ConsensusError::Engine(error.to_string())),
        }
    }

    /// Makes this replica the leader at once if it is the only voter.
    async fn lead_if_alone(&self) -> Result<(), ConsensusError> {
        let metrics = self.raft.metrics();
        let alone = {
            let metrics = metrics.borrow_watched();
            let mut voters = metrics.membership_config.voter_ids();
            voters.next() == Some(self.me.0) && voters.next().is_none()
        };
        // If the log is incomplete, its list of voters may be outdated.
        let alone = alone && !self.inbound.log.lacks_acknowledged();
        if alone {
            let elect = self.raft.trigger().elect(false).await;
            elect.map_err(|error| ConsensusError::Engine(error.to_string()))?;
            // A crash can lose the effects of the last acknowledged entries, and the commit mark
            // does not cover them. Readers must not see the state without them.
            let _ = tokio::time::timeout(self.lease(), self.wait_until_applied()).await;
        }
        Ok(())
    }

    /// Completes when the state contains all entries that the log has now, or the engine has ended.
    async fn wait_until_applied(&self) {
        let last = self.inbound.log.promise().last.index;
        let mut metrics = self.raft.metrics();
        loop {
            let applied = metrics.borrow_and_update().last_applied;
            if applied.map_or(0, |applied| applied.index) >= last {
                return;
            }
            if metrics.changed().await.is_err() {
                return;
            }
        }
    }

    /// Starts an election now, unless there is a leader or this replica has a [missing
    /// entry](Self::missing_entry). Meant for the moment when all voters have just started.
    ///
    /// # Errors
    /// As for [`Sequencer::propose`].
    pub async fn start_election(&self) -> Result<(), ProposeError> {
        self.check_running()?;
        if self.inbound.log.lacks_acknowledged() {
            return Ok(()); // it could win without entries that it acknowledged
        }
        let asked = self.raft.trigger().elect(true).await;
        asked.map_err(|fatal| self.fatal(&fatal))
    }

    /// Returns a channel that holds the cause once the replica has stopped after a failure.
    pub fn failed(&self) -> watch::Receiver<Option<String>> {
        self.failed.clone()
    }

    /// How long a leader without answers of a quorum still counts as the leader. Also
    /// the longest election timeout.
    pub fn lease(&self) -> Duration {
        self.liveness.lease
    }

    /// The term and the last entry that this replica has acknowledged, whether on disk or still
    /// being written.
    pub fn promise(&self) -> Promise {
        let stored = self.inbound.log.promise();
        // Either can be ahead: the engine's current term or the one on disk.
        let term = self.raft.metrics().borrow_watched().current_term;
        Promise {
            term: term.max(stored.term),
            ..stored
        }
    }

    /// The index of the last entry that this node once had, if it has not received that entry
    /// again. Until it has, this replica starts no election and votes for no log that lacks the
    /// entry.
    pub fn missing_entry(&self) -> Option<u64> {
        let log = &self.inbound.log;
        let lacks = log.lacks_acknowledged();
        lacks.then(|| log.promise().last.index)
    }

    /// Snapshots sent and received here since the start.
    pub fn snapshots(&self) -> SnapshotStats {
        *self.counters.lock()
    }

    /// The time that this replica has spent on applying entries since the start. It includes waits
    /// for the readers of the changes, who also work in order. It excludes waits for the journal,
    /// which all shards share.
    pub fn apply_time(&self) -> Duration {
        Duration::from_nanos(self.apply_nanos.load(Ordering::Relaxed))
    }

    /// Appends of older terms that were refused here since the start.
    pub fn stale_appends(&self) -> u64 {
        self.inbound.stale()
    }

    pub(crate) fn check_running(&self) -> Result<(), ProposeError> {
        if let Some(cause) = self.failed.borrow().clone() {
            return Err(ProposeError::Failed(cause));
        }
        if self.liveness.stopped.load(Ordering::Acquire) {
            return Err(ProposeError::Stopped);
        }
        Ok(())
    }

    fn not_leader(&self, forward: &ForwardToLeader<Types>) -> ProposeError {
        let leader = forward
            .leader_id
            .map(NodeId)
            .filter(|node| *node != self.me);
        ProposeError::NotLeader {
            leader,
            term: self.status().term,
        }
    }

    pub(crate) fn fatal(&self, fatal: &Fatal<Types>) -> ProposeError {
        match fatal {
            Fatal::Stopped => match self.failed.borrow().clone() {
                Some(cause) => ProposeError::Failed(cause),
                None => ProposeError::Stopped,
            },
            fault => ProposeError::Failed(fault.to_string()),
        }
    }

    pub(crate) fn write_error(
        &self,
        error: RaftError<Types, ClientWriteError<Types>>,
    ) -> ProposeError {
        match error {
            RaftError::Fatal(fatal) => self.fatal(&fatal),
            RaftError::APIError(
                ClientWriteError::ForwardToLeader(forward)
                | ClientWriteError::LogEntryDiscarded(forward),
            ) => self.not_leader(&forward),
            RaftError::APIError(other) => ProposeError::Refused(other.to_string()),
        }
    }

    /// Completes when [`Status::is_leader`] is true, and never after the replica has stopped.
    /// Entries and heartbeats do not wake a follower that waits here.
    pub async fn wait_until_leading(&self) {
        wait_until_leading(&self.liveness).await;
    }

    /// The leader, whenever it or the term changes. Cheaper to wait for than the status, which
    /// changes with every entry.
    pub fn watch_leader(&self) -> watch::Receiver<Option<NodeId>> {
        let mut leader = self.leader.clone();
        leader.mark_unchanged();
        leader
    }

    /// The leader that this replica knows. Cheaper than the whole status.
    #[must_use]
    pub fn leader(&self) -> Option<NodeId> {
        let metrics = self.raft.metrics();
        metrics.borrow_watched().current_leader.map(NodeId)
    }

    /// As [`Status::is_leader`]. Cheaper than the whole status.
    #[must_use]
    pub fn is_leader(&self) -> bool {
        self.liveness
            .leads(&self.raft.metrics().borrow_watched(), self.lease())
    }

    /// Makes [`purge`](Self::purge) and [`set_voters`](Self::set_voters) wait for the entries after
    /// `index`, because a backup still has to read them. `None` lifts this restriction. The regular
    /// limit on the log's length still applies.
    pub fn keep_log_after(&self, index: Option<u64>) {
        let index = index.unwrap_or(u64::MAX);
        self.kept_after.store(index, Ordering::Relaxed);
    }

    /// The index that [`keep_log_after`](Self::keep_log_after) has set.
    #[must_use]
    pub fn log_kept_after(&self) -> Option<u64> {
        Some(self.kept_after.load(Ordering::Relaxed)).filter(|index| *index != u64::MAX)
    }

    /// Whether [`keep_log_after`](Self::keep_log_after) delays a requested purge.
    #[must_use]
    pub fn is_purge_waiting(&self) -> bool {
        self.purge_wanted.load(Ordering::Relaxed) > self.kept_after.load(Ordering::Relaxed)
    }

    /// Starts to purge the applied entries up to `index`. Does not wait: returns true only if they
    /// were already purged, so call it again to learn when they are.
    ///
    /// # Errors
    /// As for [`propose`](crate::Sequencer::propose).
    pub async fn purge(&self, index: u64) -> Result<bool, ProposeError> {
        self.check_running()?;
        if self.inbound.log.purged() >= index {
            return Ok(true);
        }
        self.purge_wanted.fetch_max(index, Ordering::Relaxed);
        if index > self.kept_after.load(Ordering::Relaxed) {
            return Ok(false);
        }
        let trigger = self.raft.trigger();
        let asked = trigger.snapshot().await;
        asked.map_err(|fatal| self.fatal(&fatal))?;
        let asked = trigger.purge_log(index).await;
        asked.map_err(|fatal| self.fatal(&fatal))?;
        Ok(false)
    }
}

#[async_trait]
impl Sequencer for RaftShard {
    async fn propose(&self, payload: Bytes) -> Result<Proposed, ProposeError> {
        self.check_running()?;
        if payload.len() > self.max_payload {
            return Err(ProposeError::Refused(format!(
                "a payload of {} bytes exceeds the limit of {} bytes",
                payload.len(),
                self.max_payload
            )));
        }
        let busy = |_| ProposeError::Busy;
        let place = Arc::clone(&self.waiting)
            .try_acquire_owned()
            .map_err(busy)?;
        let bytes = u32::try_from(payload.len()).unwrap_or(u32::MAX);
        let room = Arc::clone(&self.waiting_bytes)
            .try_acquire_many_owned(bytes)
            .map_err(busy)?;
        let command = Command {
            proposer: self.me.0,
            data: payload,
        };
        // Use `unconstrained`, so that tokio never defers the first poll: the proposal must enter
        // the queue of the lock, and later that of the engine, in order.
        let turn = unconstrained(self.proposal_order.lock()).await;
        self.liveness.wake_to_write().await;
        let raft = self.raft.clone();
        // A caller that gives up leaves its payload in the log, and the payload must count
        // against the limits until it is settled.
        let mut write = Uncancellable::new(async move {
            let written = raft.client_write(command).await;
            drop((place, room));
            written
        });
        let submitted = futures_util::poll!(unconstrained(&mut write));
        drop(turn);
        let written = match submitted {
            Poll::Ready(written) => written,
            Poll::Pending => write.await,
        };
        match written {
            Ok(written) => Ok(Proposed {
                index: written.log_id.index,
                term: *written.log_id.leader_id,
                outcome: written.data.0,
            }),
            Err(error) => Err(self.write_error(error)),
        }
    }

    fn status(&self) -> Status {
        self.liveness.status()
    }

    fn watch(&self) -> watch::Receiver<Status> {
        let (sender, status) = watch::channel(self.status());
        tokio::spawn(publish_status(Arc::clone(&self.liveness), sender));
        status
    }

    async fn handle(&self, from: NodeId, message: proto::RaftMessage) -> proto::RaftMessage {
        self.inbound.handle(from, message).await
    }

    async fn linearizable(&self) -> Result<u64, ProposeError> {
        self.check_running()?;
        let mut read = pin!(self.raft.ensure_linearizable(ReadPolicy::ReadIndex));
        let read = match tokio::time::timeout(self.lease() / 3, &mut read).await {
            Ok(read) => read,
            // The engine asks the followers only once, and then only with its heartbeats, so wake
            // the shard.
            Err(_) => {
                self.liveness.wake();
                read.await
            }
        };
        match read {
            Ok(read) => Ok(read.log_id().index),
            Err(RaftError::Fatal(fatal)) => Err(self.fatal(&fatal)),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(forward))) => {
                Err(self.not_leader(&forward))
            }
            Err(RaftError::APIError(LinearizableReadError::QuorumNotEnough(_))) => {
                Err(self.not_leader(&ForwardToLeader::empty()))
            }
        }
    }

    async fn transfer(&self, to: NodeId) -> Result<(), ProposeError> {
        self.check_running()?;
        let status = self.status();
        if !status.is_leader {
            return Err(ProposeError::NotLeader {
                leader: status.leader.filter(|node| *node != self.me),
                term: status.term,
            });
        }
        if to == self.me {
            return Ok(());
        }
        if !status.voters.contains(&to) {
            return Err(ProposeError::Refused(format!("node {to} is not a voter")));
        }
        // The engine accepts no proposals until the new leader is elected, and a
        // replica that lacks entries cannot be elected.
        let caught_up = tokio::time::timeout(self.lease(), self.caught_up(to)).await;
        caught_up.unwrap_or(Err(ProposeError::Busy))?;
        // Wake the shard to stop the shared heartbeat: if the transfer fails, the followers must
        // notice that heartbeats are missing.
        self.liveness.wake();
        let asked = self.raft.trigger().transfer_leader(to.0).await;
        asked.map_err(|fatal| self.fatal(&fatal))?;
        let mut watch = self.watch();
        let me = self.me;
        let handed_over = watch.wait_for(|now| {
            now.term > status.term && now.leader.is_some_and(|leader| leader != me)
        });
        match tokio::time::timeout(self.lease() * 2, handed_over).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(_)) => Err(ProposeError::Stopped),
            Err(_) => Err(ProposeError::Busy),
        }
    }

    async fn shutdown(&self) {
        self.liveness.stopped.store(true, Ordering::Release);
        if let Err(error) = self.raft.try_shutdown().await {
            tracing::warn!(shard = %self.shard, %error, "could not stop a replica cleanly");
        }
        *self.gate.lock().await = true;
    }
}
