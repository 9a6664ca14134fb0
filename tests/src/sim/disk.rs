//! A store of a machine, in memory, that records and checks every write.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_storage::{
    Batch, CheckpointOptions, Commit, Crash, Layer, MemStore, Op, Place, Read, Store, StoreError,
    Table, WriteBack, keys, value,
};
use folkmoot_wire::proto::{Head, ReactionValue, Row, row};
use folkmoot_wire::row::RowKey;

use super::faults::DiskFault;
use super::invariants::{clocks, purges};
use super::oracle::Oracle;
use super::sometimes::State;

/// Bytes of free space on a disk that is almost full.
const ROOM_LEFT: u64 = 2_000;

/// Small limits, so that each reason for a checkpoint occurs.
const CHECKPOINTS: CheckpointOptions = CheckpointOptions {
    after: Duration::from_secs(1),
    busy_bytes: 8_000,
    bytes: 24_000,
    bytes_max: 32_000,
};

/// A machine's journal or state store during one life of its process.
pub struct Disk {
    machine: usize,
    mem: Arc<MemStore>,
    /// In a state store, it holds the writes since the last checkpoint.
    write_back: Option<Arc<WriteBack>>,
    /// In a journal, the state store of the same machine.
    state: Option<Arc<MemStore>>,
    /// Whether a part of a Raft log is written and not synced.
    mid_write: AtomicBool,
    oracle: Oracle,
}

impl Disk {
    /// An empty disk.
    #[must_use]
    pub fn new(machine: usize, oracle: Oracle) -> Self {
        Self {
            machine,
            mem: Arc::default(),
            write_back: None,
            state: None,
            mid_write: AtomicBool::new(false),
            oracle,
        }
    }

    /// Makes this store keep writes in memory until a checkpoint, as a real node's state store
    /// does.
    #[must_use]
    pub fn with_checkpoints(self) -> Self {
        Self {
            write_back: Some(WriteBack::over(self.mem.clone(), CHECKPOINTS)),
            ..self
        }
    }

    /// Returns a handle to this disk whose writes bypass the checkpoints.
    #[must_use]
    pub fn below_checkpoints(&self) -> Self {
        Self {
            mem: self.mem.clone(),
            ..Self::new(self.machine, self.oracle.clone())
        }
    }

    /// Makes this store the journal of `state`.
    #[must_use]
    pub fn journal_of(self, state: &Self) -> Self {
        Self {
            state: Some(state.mem.clone()),
            ..self
        }
    }

    /// Runs the checkpoints, if this store has any, until `commit` is dropped.
    pub fn spawn_checkpoints(&self, commit: Weak<dyn Commit>) {
        if let Some(write_back) = self.write_back.clone() {
            tokio::spawn(write_back.run_checkpoints(commit));
        }
    }

    fn store(&self) -> &dyn Store {
        match &self.write_back {
            Some(write_back) => &**write_back,
            None => &*self.mem,
        }
    }

    /// Whether a part of a Raft log is written and not synced: at this moment, none of
    /// it may be acknowledged.
    #[must_use]
    pub fn is_mid_write(&self) -> bool {
        self.mid_write.load(Ordering::Relaxed)
    }

    /// Lets the disk fail, now or a little later.
    pub fn fail(&self, how: DiskFault) {
        match how {
            DiskFault::Write => self.mem.fail_next_write(),
            DiskFault::Sync => self.mem.fail_next_sync(),
            DiskFault::Full => {
                let full = self.mem.approximate_bytes() + ROOM_LEFT;
                self.mem.set_capacity(Some(full));
            }
        }
    }

    /// Cancels a failure that has not happened yet. Returns whether the disk has
    /// failed: then only a new process can use it.
    pub fn mend(&self) -> bool {
        self.mem.cancel_faults();
        matches!(
            self.mem.get(Table::Node, b"any"),
            Err(StoreError::Failed { .. })
        )
    }

    /// Stores this value as if it had been written.
    ///
    /// # Errors
    /// If the disk has failed.
    pub fn change(&self, table: Table, key: &Bytes, value: &Bytes) -> Result<(), StoreError> {
        let mut batch = Batch::new();
        batch.put(table, key.clone(), value.clone());
        self.oracle.trace.write(self.machine, &batch);
        self.store().write(batch)?;
        self.store().sync()
    }

    /// Number of batches that a crash may lose.
    #[must_use]
    pub fn unsynced(&self) -> usize {
        self.mem.unsynced()
    }

    /// Simulates a power failure: closes this disk, and returns one with the data that
    /// survived.
    #[must_use]
    pub fn crash(&self, crash: Crash) -> Self {
        let survived = Self {
            mem: Arc::new(self.mem.crash(crash)),
            ..Self::new(self.machine, self.oracle.clone())
        };
        // The checkpoint cannot reach the closed disk. Tasks of the dead process get errors now.
        let _ = self.store().close();
        match self.write_back {
            Some(_) => survived.with_checkpoints(),
            None => survived,
        }
    }
}

impl Layer for Disk {
    fn below(&self) -> &dyn Read {
        self.store()
    }
}

impl Store for Disk {
    fn write(&self, batch: Batch) -> Result<(), StoreError> {
        let of_clocks = self.oracle.findings.under("clocks");
        self.oracle
            .cursors
            .never_go_back(self.machine, &batch, self.store());
        clocks::never_go_back(self.machine, &batch, self.store(), &of_clocks);
        let kept = batch.clone();
        self.store().write(batch)?;
        if let Some(state) = &self.state {
            let findings = self.oracle.findings.under("purges");
            purges::follow_the_synced_state(self.machine, &kept, (self.store(), state), &findings);
        }
        self.oracle.trace.write(self.machine, &kept);
        self.oracle.appenders.look(self.machine, &kept);
        self.oracle.texts.look(&kept);
        if let Some(secrets) = &self.oracle.secrets {
            secrets.write(self.machine, &kept);
        }
        if let Some(archive) = &self.oracle.archive {
            archive.look(&kept);
        }
        self.oracle.holds.look(&kept);
        self.oracle.residency.look(self.machine, &kept);
        self.oracle.retention.look(self.machine, &kept);
        let raft = |op: &Op| {
            matches!(
                op,
                Op::Put {
                    table: Table::Raft,
                    ..
                }
            )
        };
        let deletes = |op: &Op| matches!(op, Op::Delete { table, .. } if *table == Table::Rows);
        if kept.iter().any(deletes) {
            self.oracle.sometimes.saw(State::Collected);
        }
        if kept.iter().any(is_reaction) {
            self.oracle.sometimes.saw(State::Reacted);
        }
        if kept.iter().any(is_vote) {
            self.oracle.sometimes.saw(State::Voted);
        }
        if kept.iter().any(is_share) {
            self.oracle.sometimes.saw(State::Shared);
        }
        if kept.iter().any(erases) {
            self.oracle.sometimes.saw(State::TextErased);
        }
        if begins_late(&kept) {
            self.oracle.sometimes.saw(State::BegunLate);
        }
        if kept.iter().any(raft) {
            self.mid_write.store(true, Ordering::Relaxed);
        }
        Ok(())
    }

    fn sync(&self) -> Result<(), StoreError> {
        self.store().sync()?;
        self.mid_write.store(false, Ordering::Relaxed);
        Ok(())
    }

    fn snapshot(&self) -> Arc<dyn Read> {
        self.store().snapshot()
    }

    fn close(&self) -> Result<(), StoreError> {
        self.store().close()
    }

    fn rewrite(&self, table: Table, ranges: &[(Bytes, Bytes)]) -> Result<(), StoreError> {
        self.store().rewrite(table, ranges)
    }

    fn approximate_bytes(&self) -> u64 {
        self.store().approximate_bytes()
    }
}

fn is_reaction(op: &Op) -> bool {
    let Op::Put { table, key, .. } = op else {
        return false;
    };
    let row = || RowKey::from_slice(Place::split(key).ok()?.1).ok();
    *table == Table::Rows && matches!(row(), Some(RowKey::Reaction(..)))
}

fn is_vote(op: &Op) -> bool {
    responds(op, |own| !own.choices.is_empty())
}

fn is_share(op: &Op) -> bool {
    responds(op, |own| own.share_cents > 0)
}

fn responds(op: &Op, how: fn(&ReactionValue) -> bool) -> bool {
    let Op::Put { value, .. } = op else {
        return false;
    };
    let row = || value::decode_value::<Row>(value.clone()).ok()?.value;
    is_reaction(op) && matches!(row(), Some(row::Value::Reaction(own)) if how(&own))
}

fn erases(op: &Op) -> bool {
    let (from, to) = keys::node::all_erased();
    matches!(op, Op::Put { table, key, .. } if *table == Table::Node && from <= *key && *key < to)
}

/// Whether a copy drops the beginning of a log, because it starts again with later
/// entries.
fn begins_late(batch: &Batch) -> bool {
    let cuts = |op: &Op| matches!(op, Op::DeleteRange { table, .. } if *table == Table::Log);
    let starts = |op: &Op| match op {
        Op::Put { table, value, .. } if *table == Table::Heads => {
            let head = value::decode_value::<Head>(value.clone());
            head.is_ok_and(|head| head.start.is_some())
        }
        _ => false,
    };
    batch.iter().any(cuts) && batch.iter().any(starts)
}
