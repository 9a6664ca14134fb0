//! The audit log: who did what, through which key. Each region has a record for it.
//!
//! A node writes an entry before an action and another one after it. While the record cannot take
//! them, as during an outage or an upgrade, they wait on the node's disk. Operators can then still
//! repair the cluster, and nothing happens without a trace.

pub mod api;
mod backlog;
mod entry;
pub mod export;
mod search;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::restored::setting;
use folkmoot_wire::entry::SALT_LEN;
use folkmoot_wire::proto::{self, Append, Kind, command, outcome};
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, MessageId, RegionId, limits};
use parking_lot::Mutex;
use serde_json::{Map, Value};
use tokio::sync::Notify;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep, timeout};

pub use api::{AccessWay as Way, AuditEntry as Entry, AuditOutcome as Outcome};
use backlog::Backlog;
use entry::cleaned;
pub use entry::{HIDDEN, Notes, redact_webhook_path, without_path, without_secrets};

/// How long an action waits for its entry to be committed, before the entry is queued on disk
/// instead.
const COMMIT_WAIT: Duration = Duration::from_secs(2);
/// How long an action waits for the backlog to drain, before its entry is queued behind the earlier
/// ones.
const DRAIN_WAIT: Duration = Duration::from_millis(500);
/// The mean pause after a failed attempt to commit a queued entry, in milliseconds.
const RETRY_MS: u64 = 1_000;
const HOUR: Duration = Duration::from_secs(3600);
/// Maximum number of pairs of API key and group whose reads a node counts separately in an hour.
/// Further reads are counted under `others`.
const COUNTED_MAX: usize = 10_000;
/// Maximum number of groups in one entry about reads.
const GROUPS_IN_ENTRY: usize = 150;
/// A person who continues to read the same group gets a new entry after this time.
const SAME_READ: Duration = Duration::from_secs(600);

/// Writes and reads the audit log.
pub struct AuditLog {
    cluster_port: Arc<dyn ClusterPort>,
    /// Whether an entry may show the value of a configuration key.
    is_public: fn(&str) -> bool,
    backlog: Arc<Backlog>,
    has_backlog: Notify,
    /// The reads of applications in this hour, by key and group.
    reads: Mutex<BTreeMap<(String, String), u64>>,
    /// When each recent read by a person was logged, by `read_id`.
    recent_reads: Mutex<BTreeMap<[u8; 32], Instant>>,
}

impl AuditLog {
    /// The log of the node with this data folder. The node must also [`run`](Self::run) it.
    #[must_use]
    pub fn open(
        cluster_port: Arc<dyn ClusterPort>,
        data: &Path,
        is_public: fn(&str) -> bool,
    ) -> Self {
        Self {
            cluster_port,
            is_public,
            backlog: Arc::new(Backlog::open(data)),
            has_backlog: Notify::new(),
            reads: Mutex::default(),
            recent_reads: Mutex::default(),
        }
    }

    /// Queues an entry in the data folder of a node that is not running. The node commits the entry
    /// when it starts.
    pub fn leave(data: &Path, entry: Entry) -> anyhow::Result<()> {
        Backlog::open(data).push(&cleaned(entry, |_| false))
    }

    /// Number of entries that wait on this node's disk.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.backlog.count()
    }

    /// Writes a single entry that already has its result.
    ///
    /// # Errors
    /// `unavailable` when neither the record nor the disk takes it.
    pub async fn record(&self, entry: Entry) -> Result<(), Fault> {
        self.write(self.stamped(entry)).await
    }

    /// Commits an entry to the record of a region, and returns its seq. Unlike `record`, it neither
    /// shortens nor redacts the entry, and never queues it on disk.
    pub async fn certify(&self, region: RegionId, entry: Entry) -> Result<u64, Fault> {
        let placement = self.cluster_port.placement();
        let mut regions = placement.state().regions.iter();
        let named = regions.find(|known| known.id == u32::from(region.0));
        let entry = Entry {
            region: named.ok_or(Code::UnknownRegion)?.name.clone(),
            ..self.stamped(entry)
        };
        match self
            .append(GroupId::audit_log(region), &entry)
            .await?
            .result
        {
            Some(outcome::Result::Committed(committed)) => Ok(committed.seq),
            _ => Err(Code::Internal.into()),
        }
    }

    /// Returns the pseudonym to log in place of a name that has no id, such as `sub:ann`, because
    /// the log keeps everything forever. The hash has a secret key, so that readers of an export
    /// cannot test guessed names.
    #[must_use]
    pub fn pseudonym(&self, name: &str) -> String {
        let placement = self.cluster_port.placement();
        let secret = setting(placement.state(), "jwt_secret");
        if secret.is_empty() {
            return HIDDEN.to_owned();
        }
        let key = blake3::derive_key("folkmoot v1 audit names", secret.as_bytes());
        let hash = blake3::keyed_hash(&key, name.as_bytes());
        format!("hash:{}", hex::encode(&hash.as_bytes()[..12]))
    }

    /// Writes the entry before an action. Pass the returned entry, with the result, to
    /// [`finish`](Self::finish).
    ///
    /// # Errors
    /// As [`record`](Self::record). The action must not happen then.
    pub async fn begin(&self, entry: Entry) -> Result<Entry, Fault> {
        let entry = Entry {
            result: Outcome::Unknown,
            ..self.stamped(entry)
        };
        match self.write(entry.clone()).await {
            // Commands on the node's machine proceed anyway, so that a node with a full disk can be
            // repaired. The node's own log has the entry.
            Err(fault) if entry.way != Way::Machine => Err(fault),
            _ => Ok(entry),
        }
    }

    /// Writes the entry after an action.
    pub async fn finish(&self, entry: Entry) {
        // If this fails, the node's own log has the result, and the audit log shows it as unknown.
        let _ = self.write(entry).await;
    }

    /// Whether an identical read was logged within `SAME_READ`. This avoids duplicates, because
    /// commands that follow a group poll several times a second.
    pub fn is_recent_read(&self, entry: &Entry) -> bool {
        let recent = self.recent_reads.lock();
        let written = recent.get(&read_id(entry));
        written.is_some_and(|written| written.elapsed() < SAME_READ)
    }

    /// Remembers that a read was logged now, for [`Self::is_recent_read`].
    pub fn remember_read(&self, entry: &Entry) {
        let mut recent = self.recent_reads.lock();
        recent.retain(|_, written| written.elapsed() < SAME_READ);
        if recent.len() < COUNTED_MAX {
            recent.insert(read_id(entry), Instant::now());
        }
    }

    /// Counts that the key of an application has read messages or files of a group.
    pub fn count_read(&self, key: &str, group: &str) {
        let mut reads = self.reads.lock();
        let mut pair = (key.to_owned(), group.to_owned());
        if reads.len() >= COUNTED_MAX && !reads.contains_key(&pair) {
            "others".clone_into(&mut pair.1);
        }
        *reads.entry(pair).or_default() += 1;
    }

    /// Writes the counted reads. Also call this before the node stops.
    pub async fn write_reads(&self) {
        let reads: Vec<_> = std::mem::take(&mut *self.reads.lock())
            .into_iter()
            .collect();
        let mut entries = Vec::new();
        for of_key in reads.chunk_by(|(a, _), (b, _)| a.0 == b.0) {
            for part in of_key.chunks(GROUPS_IN_ENTRY) {
                let mut counts = Map::new();
                let mut entry = Entry::new(Way::Application, "group.read");
                for ((key, group), count) in part {
                    counts.insert(group.clone(), Value::from(*count));
                    entry.key = Some(key.clone());
                }
                entry.new = counts.into();
                entries.push(entry);
            }
        }
        for entry in entries {
            // If this fails, the entry still appears in the node's own log.
            let _ = self.record(entry).await;
        }
    }

    /// Commits the entries that are queued on disk, writes the counted reads each hour, and logs
    /// the newest hash each day. Runs until it is dropped.
    pub async fn run(self: Arc<Self>) {
        let hourly = async {
            for hour in (0..24).cycle() {
                sleep(HOUR).await;
                self.write_reads().await;
                if hour == 0 {
                    self.log_hash().await;
                }
            }
        };
        tokio::join!(self.hand_over(), hourly);
    }

    /// Commits the entries that wait on disk, and retries after failures. Never returns.
    async fn hand_over(&self) {
        loop {
            let commit = |entry: Entry| async move { self.commit(&entry).await };
            match self.backlog.hand_over(commit).await {
                Ok(true) => {}
                Ok(false) => self.has_backlog.notified().await,
                Err(fault) => {
                    tracing::debug!(%fault, waiting = self.waiting(), "entries of the audit log still wait");
                    let mut random = [0; 8];
                    self.cluster_port.random(&mut random);
                    let pause = RETRY_MS / 2 + u64::from_be_bytes(random) % RETRY_MS;
                    sleep(Duration::from_millis(pause)).await;
                }
            }
        }
    }

    async fn log_hash(&self) {
        let Ok(record) = self.own_record() else {
            return;
        };
        if let Ok(Some(head)) = self.cluster_port.head(record).await {
            let (region, hash) = (self.cluster_port.region(), hex::encode(&head.chain));
            tracing::info!(
                region,
                seq = head.seq,
                hash,
                "the newest hash of the audit log: keep it elsewhere for `folkmoot audit verify --hash`"
            );
        }
    }

    /// Gives the entry a random id, the current time, and this node's region and number.
    fn stamped(&self, entry: Entry) -> Entry {
        let mut id = [0; 8];
        self.cluster_port.random(&mut id);
        Entry {
            id: hex::encode(id),
            time_ms: self.cluster_port.wall_ms(),
            region: self.cluster_port.region(),
            node: self.cluster_port.node().0,
            ..entry
        }
    }

    /// Redacts the entry and commits it, or else queues it on disk. Fails if it cannot be queued,
    /// and also after queueing it on a temporary node, whose disk may disappear.
    async fn write(&self, entry: Entry) -> Result<(), Fault> {
        let entry = cleaned(entry, self.is_public);
        // An entry must not overtake those that wait.
        let _ = timeout(DRAIN_WAIT, self.backlog.wait_for_drain()).await;
        if self.waiting() == 0 {
            let committed = timeout(COMMIT_WAIT, self.commit(&entry)).await;
            let Err(fault) = committed.unwrap_or_else(|_| Err(Code::Deadline.into())) else {
                return Ok(());
            };
            tracing::info!(%fault, "the audit log does not take entries now: they wait on this node's disk");
            self.backlog.stall();
        }
        let (backlog, waiting) = (Arc::clone(&self.backlog), entry.clone());
        let pushed = spawn_blocking(move || backlog.push(&waiting)).await;
        self.has_backlog.notify_one();
        let port = &self.cluster_port;
        let error = match pushed.unwrap_or_else(|error| Err(error.into())) {
            Ok(()) if port.placement().is_temporary(port.node()) => anyhow::anyhow!(
                "the entry waits on the disk of a temporary node, and may go with it"
            ),
            Ok(()) => return Ok(()),
            Err(error) => error,
        };
        let entry = serde_json::to_string(&entry).unwrap_or_default();
        tracing::error!(entry, "cannot write to the audit log: {error:#}");
        let detail = "the node cannot write to the audit log, so it refuses the action: see the node's log, or use another node";
        Err(Fault::new(Code::Unavailable, detail))
    }

    async fn commit(&self, entry: &Entry) -> Result<(), Fault> {
        self.append(self.own_record()?, entry).await.map(drop)
    }

    async fn append(&self, record: GroupId, entry: &Entry) -> Result<proto::Outcome, Fault> {
        let json = serde_json::to_string(entry);
        let json = json.map_err(|error| Fault::new(Code::Internal, error.to_string()))?;
        let (hlc, node) = (self.cluster_port.stamp()?, self.cluster_port.node());
        // Every retry uses the same id, unless the entry's time is so far off that the record would
        // refuse it.
        let earliest = hlc.millis().saturating_sub(limits::DEDUP_WINDOW_MS / 2);
        let time_ms = entry
            .time_ms
            .clamp(earliest, hlc.millis() + limits::CLOCK_OFF_MS);
        let mut unique = [0; 8];
        unique.copy_from_slice(&blake3::hash(json.as_bytes()).as_bytes()[..8]);
        let id = ClientMsgId::new(Hlc::from_parts(time_ms, 0), u64::from_be_bytes(unique));
        let mut salt = [0; SALT_LEN];
        self.cluster_port.random(&mut salt);
        let append = Append {
            id: MessageId { hlc, node }.to_bytes(),
            client_msg_id: id.to_bytes(),
            kind: Kind::Notice as i32,
            salt: Bytes::copy_from_slice(&salt),
            body: export::body(json),
            ..Append::default()
        };
        let op = command::Op::AppendRecord(append);
        self.cluster_port.propose(record, op).await
    }

    fn own_record(&self) -> Result<GroupId, Fault> {
        let placement = self.cluster_port.placement();
        let region = placement.region_id(&self.cluster_port.region());
        Ok(GroupId::audit_log(region.ok_or(Code::Unavailable)?))
    }
}

/// Hashes the caller, action, target and reason of a read, so that repetitions get the same id.
fn read_id(entry: &Entry) -> [u8; 32] {
    let caller = (&entry.person, &entry.key, entry.address);
    let read = format!(
        "{:?}",
        (caller, &entry.action, &entry.target, &entry.reason)
    );
    *blake3::hash(read.as_bytes()).as_bytes()
}
