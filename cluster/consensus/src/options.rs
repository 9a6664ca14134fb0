//! Settings of a replica and their bounds.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_storage::StoreError;
use openraft::{Config, SnapshotPolicy};
use tokio::time::Instant;

use crate::MachineError;

/// Why a replica did not start.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ConsensusError {
    /// The options contradict each other.
    #[error("the Raft options contradict each other: {0}")]
    Options(String),
    /// The store could not be read or written.
    #[error("cannot read or write the Raft log: {0}")]
    Store(#[from] StoreError),
    /// A record of the Raft table cannot be read.
    #[error("a record of the Raft log is damaged: {0}")]
    Damaged(String),
    /// The machine could not load a snapshot.
    #[error(transparent)]
    Machine(#[from] MachineError),
    /// The engine refused its state.
    #[error("the consensus engine did not start: {0}")]
    Engine(String),
}

impl From<std::io::Error> for ConsensusError {
    /// Converts an I/O error, which is how the codec and the writes of records report their
    /// failures.
    fn from(error: std::io::Error) -> Self {
        Self::Damaged(error.to_string())
    }
}

/// Timing and bounds of one replica.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RaftOptions {
    /// Interval of the leader's heartbeats.
    pub heartbeat: Duration,
    /// The time from which the heartbeat intervals are counted; `None`: the start of the replica.
    /// If all replicas of a node use the same time, their heartbeats to another node travel
    /// together.
    pub heartbeats_from: Option<Instant>,
    /// Time without proposals after which a shard sleeps; `None`: it never sleeps. A sleeping shard
    /// uses the heartbeat that all replicas of its node share, so all replicas that may sleep need
    /// the same `heartbeat`.
    pub sleep_after: Option<Duration>,
    /// The shortest election timeout. A follower that receives nothing from the leader starts an
    /// election after the leader's lease, which is `election_max`, plus a random time between
    /// `election_min` and `election_max`.
    pub election_min: Duration,
    /// The longest election timeout, which is also the length of the leader's lease.
    pub election_max: Duration,
    /// How long small entries may be held back from one follower that the commit does not need. If
    /// the other voters commit within this time, that follower gets the entries later, together
    /// with their commit. Otherwise it gets them after this time.
    pub commit_wait: Duration,
    /// Deadline of a call that carries entries or a part of a snapshot.
    pub call_deadline: Duration,
    /// Deadline for the installation of a received snapshot.
    pub install_deadline: Duration,
    /// Number of entries between two snapshots. A snapshot only marks how far the log may be
    /// purged.
    pub snapshot_every: u64,
    /// Number of applied entries that stay in the log for slow followers. A follower that lags
    /// further receives a snapshot.
    pub keep_entries: u64,
    /// Maximum size of a payload, in bytes. A larger one fails with `Refused`.
    pub max_payload: usize,
    /// Maximum number of pending proposals. Further ones fail with `Busy`.
    pub max_inflight: usize,
    /// Maximum total size of pending payloads, in bytes. Further proposals fail with `Busy`.
    pub max_inflight_bytes: usize,
    /// Maximum number of entries in one message to a follower.
    pub append_entries: u64,
    /// Maximum bytes of entries in one message to a follower, unless a single entry is larger.
    pub append_bytes: usize,
    /// Size in bytes at which a batch with the effects of applied entries is written.
    pub apply_bytes: usize,
    /// Bytes of recent entries kept in memory.
    pub tail_bytes: usize,
    /// Bytes of one part of a snapshot.
    pub part_bytes: usize,
    /// Seed for the engine's random numbers (election timeouts). Each node needs its
    /// own; the simulator reuses a seed to repeat a run.
    pub seed: u64,
    /// Whether a replica without any state founds the group if it is among the
    /// voters. False for a replica that joins an existing group: founding the group
    /// again would forge its history.
    pub bootstrap: bool,
    /// Whether a replica without a log refuses the first entry of the group's log, and waits for a
    /// snapshot instead. Needed after a split, because the effects of early entries now belong to
    /// another shard.
    pub snapshot_first: bool,
}

impl Default for RaftOptions {
    fn default() -> Self {
        Self {
            heartbeat: folkmoot_wire::beat::BEAT,
            heartbeats_from: None,
            sleep_after: Some(Duration::from_secs(2)),
            election_min: Duration::from_millis(200),
            election_max: Duration::from_millis(350),
            commit_wait: Duration::from_millis(2),
            call_deadline: Duration::from_secs(5),
            install_deadline: Duration::from_secs(300),
            snapshot_every: 10_000,
            keep_entries: 50_000,
            max_payload: 2 * 1024 * 1024,
            max_inflight: 1_024,
            max_inflight_bytes: 32 * 1024 * 1024,
            append_entries: 512,
            append_bytes: 2 * 1024 * 1024,
            apply_bytes: 1024 * 1024,
            tail_bytes: 4 * 1024 * 1024,
            part_bytes: 1024 * 1024,
            seed: 0,
            bootstrap: true,
            snapshot_first: false,
        }
    }
}

impl RaftOptions {
    /// Returns these options with another seed.
    #[must_use]
    pub fn with_seed(mut self, seed: u64) -> Self {
        self.seed = seed;
        self
    }

    /// Adapts the timing to voters in several regions. A heartbeat renews the leader's lease only
    /// if it is answered within three quarters of its interval, and a round of votes must end
    /// within the shortest election timeout. Both times must be longer than a round trip halfway
    /// around the world plus a sync.
    #[must_use]
    pub fn across_regions(mut self) -> Self {
        self.heartbeat = Duration::from_millis(500);
        self.election_min = Duration::from_millis(1_000);
        self.election_max = Duration::from_millis(1_800);
        // Waking costs a round trip, which a sender would notice between regions.
        self.sleep_after = None;
        self
    }

    pub(crate) fn config(&self) -> Result<Arc<Config>, ConsensusError> {
        let wrong = |text: &str| Err(ConsensusError::Options(text.into()));
        if self.max_payload > self.max_inflight_bytes {
            return wrong("max_payload is larger than max_inflight_bytes");
        }
        if u32::try_from(self.max_inflight_bytes).is_err() {
            return wrong("max_inflight_bytes is larger than 4 GiB");
        }
        if self.max_inflight == 0 || self.apply_bytes == 0 || self.part_bytes == 0 {
            return wrong("max_inflight, apply_bytes and part_bytes must not be 0");
        }
        // A leader whose transfer has failed must lose its lease before it can fall asleep.
        if self
            .sleep_after
            .is_some_and(|idle| idle <= self.election_max)
        {
            return wrong("sleep_after must be longer than election_max");
        }
        let millis = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        Config {
            cluster_name: "folkmoot".into(),
            heartbeat_interval: millis(self.heartbeat),
            // `crate::timekeeper` sends the heartbeats, and allows elections when they are needed.
            enable_tick: false,
            enable_elect: false,
            // A follower that has just acknowledged entries needs no heartbeat.
            heartbeat_min_interval: Some(millis(self.heartbeat / 3)),
            election_timeout_min: millis(self.election_min),
            election_timeout_max: millis(self.election_max),
            install_snapshot_timeout: millis(self.install_deadline),
            max_payload_entries: self.append_entries,
            // A new voter catches up from the log as far as the log reaches.
            replication_lag_threshold: self.snapshot_every.saturating_add(self.keep_entries),
            snapshot_policy: SnapshotPolicy::LogsSinceLast(self.snapshot_every),
            // The engine never purges by itself: `crate::purge` asks it to.
            max_in_snapshot_log_to_keep: u64::MAX,
            enable_pre_vote: Some(true),
            // A restarted leader must win a new term, so that each term is one run of
            // one leader.
            enable_leader_restore: Some(false),
            // A follower whose data folder was restored from a backup has a shorter
            // log than before. `promise` makes sure that its vote does not help to
            // lose committed entries.
            allow_log_reversion: Some(true),
            ..Config::default()
        }
        .validate()
        .map(Arc::new)
        .map_err(|error| ConsensusError::Options(error.to_string()))
    }
}
