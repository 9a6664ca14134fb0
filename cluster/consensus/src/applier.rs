//! openraft's state machine, implemented with a [`Machine`]: applies committed
//! payloads in bounded batches. Each batch also stores the position that it reaches.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use folkmoot_storage::{Batch, Commit, Read};
use folkmoot_wire::{NodeId, ShardId, without};
use futures_util::{Stream, TryStreamExt};
use openraft::alias::SnapshotOf;
use openraft::storage::{ApplyResponder, EntryResponder, RaftStateMachine};
use openraft::{OptionalSend, RaftSnapshotBuilder};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::codec::damaged;
use crate::durable::sync;
use crate::log::ShardLog;
use crate::port::Range;
use crate::snapshot::install::{self, Marker};
use crate::snapshot::pages::to_wire;
use crate::snapshot::receiver::ReceivedSnapshot;
use crate::split_init;
use crate::types::{LogId, Outcome, Payload, SnapshotMeta, StoredMembership, Types};
use crate::{ConsensusError, Machine, MachineError, Position, Stores};

/// The content of a snapshot.
pub(crate) enum SnapshotData {
    /// The state of this replica at one moment.
    View {
        view: Arc<dyn Read>,
        ranges: Vec<Range>,
    },
    /// The state of another replica, which this replica has received and stored on its disk.
    Received(ReceivedSnapshot),
    /// No state: only marks up to where the log may be purged.
    Mark,
}

/// Whether the replica is closed. A writer holds the lock while it writes, so
/// nothing is written after the replica was closed.
pub(crate) type ClosedFlag = Arc<tokio::sync::Mutex<bool>>;

fn closed() -> io::Error {
    io::Error::other("the replica has stopped")
}

pub(crate) type Snapshot = SnapshotOf<Types, SnapshotData>;

/// Applies a shard's log.
pub(crate) struct Applier {
    shard: ShardId,
    log: ShardLog,
    stores: Stores,
    /// Only one task uses the machine. The lock only makes it `Sync`, which openraft requires.
    machine: Mutex<Box<dyn Machine>>,
    /// The last log id and the membership that have been written to the state store.
    applied: SnapshotMeta,
    /// The size in bytes at which a batch of effects is written.
    max_bytes: usize,
    gate: ClosedFlag,
    /// See [`RaftShard::apply_time`](crate::RaftShard::apply_time).
    pub(crate) apply_nanos: Arc<AtomicU64>,
    /// When the applier began the work whose duration is not yet added to `apply_nanos`.
    busy_since: Instant,
}

/// Effects of applied entries that are not written yet.
#[derive(Default)]
struct Unwritten {
    batch: Batch,
    applied: Option<LogId>,
    membership: Option<StoredMembership>,
    answers: Vec<(ApplyResponder<Types>, Bytes)>,
}

impl Applier {
    /// Opens the state that is in the store. First finishes the installation of a snapshot, if one
    /// was interrupted.
    pub(crate) async fn open(
        shard: ShardId,
        log: ShardLog,
        stores: Stores,
        mut machine: Box<dyn Machine>,
        max_bytes: usize,
    ) -> Result<Self, ConsensusError> {
        let store = Arc::clone(&stores.state);
        if let Some(marker) = install::read_marker(shard, &*store)? {
            tracing::info!(%shard, "finishing the installation of a snapshot");
            install::finish(shard, &marker, &*store).await?;
            machine.restored()?;
        } else {
            let mut batch = Batch::new();
            install::clear_stage(shard, &mut batch);
            store.write(batch)?;
        }
        let applied = install::read_applied(shard, &*store)?;
        Ok(Self {
            shard,
            log,
            stores,
            machine: Mutex::new(machine),
            applied: applied.unwrap_or_default(),
            max_bytes,
            gate: ClosedFlag::default(),
            apply_nanos: Arc::default(),
            busy_since: Instant::now(),
        })
    }

    pub(crate) fn gate(&self) -> ClosedFlag {
        Arc::clone(&self.gate)
    }

    /// Whether nothing was ever applied here.
    pub(crate) fn is_pristine(&self) -> bool {
        self.applied.last_log_id.is_none()
    }

    fn machine(&mut self) -> &mut dyn Machine {
        &mut **self.machine.get_mut()
    }

    /// Calls the machine, and turns a panic into an error, which stops the shard. Otherwise its
    /// proposers would wait forever.
    fn guarded<T>(
        &mut self,
        call: impl FnOnce(&mut dyn Machine) -> Result<T, MachineError>,
    ) -> io::Result<T> {
        let machine = self.machine();
        catch_unwind(AssertUnwindSafe(|| call(machine)))
            .unwrap_or_else(|_| Err(MachineError::new("the state machine panicked")))
            .map_err(io::Error::other)
    }

    fn count_busy_time(&self) {
        let nanos = self.busy_since.elapsed().as_nanos() as u64;
        self.apply_nanos.fetch_add(nanos, Ordering::Relaxed);
    }

    /// Waits until the applied entries are durable in the log, writes their effects together with
    /// the applied position, and then answers their proposers. Empties `unwritten`.
    async fn write(&mut self, unwritten: &mut Unwritten) -> io::Result<()> {
        let Unwritten {
            mut batch,
            applied,
            membership,
            answers,
        } = std::mem::take(unwritten);
        let Some(last) = applied else {
            return Ok(());
        };
        self.count_busy_time();
        // The engine applies an entry once a quorum has it on disk, even if this
        // replica's own append is not durable yet. A crash must not keep the effects
        // of an entry and lose the entry: another entry could take its place.
        self.log.durable(last.index).await?;
        self.busy_since = Instant::now();
        let room = self.machine().room();
        room.await;
        let gate = Arc::clone(&self.gate).lock_owned().await;
        if *gate {
            return Err(closed());
        }
        self.applied.last_log_id = applied;
        if let Some(membership) = membership {
            self.applied.last_membership = membership;
        }
        install::put_applied(self.shard, &self.applied, &mut batch)?;
        // Not synced: after a crash the log is applied again from the last position.
        self.stores.state.write(batch).map_err(io::Error::other)?;
        drop(gate);
        self.guarded(|machine| {
            machine.applied();
            Ok(())
        })?;
        for (responder, outcome) in answers {
            responder.send(Outcome(outcome));
        }
        Ok(())
    }

    /// Describes the changes that make the received snapshot the state of this replica.
    async fn marker(
        &mut self,
        meta: &SnapshotMeta,
        staged: &mut ReceivedSnapshot,
    ) -> io::Result<Marker> {
        // Rows that this replica has and the snapshot does not are deleted too.
        let own = self.machine().ranges();
        let (store, applied) = (Arc::clone(&self.stores.state), self.applied.last_log_id);
        let delta = &mut staged.delta;
        delta
            .restore_changed(self.shard, &*store, applied.as_ref(), self.max_bytes)
            .await?;
        Ok(Marker {
            meta: meta.clone(),
            ranges: to_wire(&delta.outside_snapshot(own)),
            parts: delta.staged,
        })
    }

    /// Takes a snapshot of this replica's state. `None`: nothing has been applied yet.
    fn view(&mut self) -> Option<(SnapshotMeta, SnapshotData)> {
        self.applied.last_log_id?;
        let view = self.stores.state.snapshot();
        let ranges = self.machine().ranges();
        Some((self.applied.clone(), SnapshotData::View { view, ranges }))
    }
}

impl RaftStateMachine<Types> for Applier {
    type SnapshotData = SnapshotData;
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership), io::Error> {
        let applied = &self.applied;
        Ok((applied.last_log_id, applied.last_membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> Result<(), io::Error>
    where
        S: Stream<Item = Result<EntryResponder<Types>, io::Error>> + Unpin + OptionalSend,
    {
        self.busy_since = Instant::now();
        let mut unwritten = Unwritten::default();
        while let Some((entry, responder)) = entries.try_next().await? {
            let outcome = match entry.payload {
                Payload::Blank => Bytes::new(),
                Payload::Normal(mut command) => {
                    // The log leaves large payloads out of the entries that the engine buffers, so
                    // read the payload now.
                    if command.data.is_empty() {
                        command.data = self.log.payload(entry.log_id.index)?;
                    }
                    let at = Position {
                        index: entry.log_id.index,
                        term: *entry.log_id.leader_id,
                        leader: NodeId(command.proposer),
                    };
                    let batch = &mut unwritten.batch;
                    let is_awaited = responder.is_some();
                    let outcome = self
                        .guarded(|machine| machine.apply(at, &command.data, is_awaited, batch))?;
                    if let Some(child) = self.machine().take_child() {
                        let now = unwritten.membership.as_ref();
                        let voters = now.unwrap_or(&self.applied.last_membership).clone();
                        split_init::begin(child, at.index, voters, self.stores.stored(), batch)?;
                    }
                    outcome
                }
                Payload::Membership(membership) => {
                    let stored = StoredMembership::new(Some(entry.log_id), membership);
                    unwritten.membership = Some(stored);
                    Bytes::new()
                }
            };
            unwritten.applied = Some(entry.log_id);
            if let Some(responder) = responder {
                unwritten.answers.push((responder, outcome));
            }
            if unwritten.batch.len_bytes() >= self.max_bytes {
                self.write(&mut unwritten).await?;
            }
        }
        self.write(&mut unwritten).await?;
        self.count_busy_time();
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        Builder {
            applied: self.applied.clone(),
            state_commit: Arc::clone(&self.stores.state_commit),
        }
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: SnapshotData,
    ) -> Result<(), io::Error> {
        let SnapshotData::Received(mut staged) = snapshot else {
            return Err(damaged("only a received snapshot can be installed"));
        };
        let gate = Arc::clone(&self.gate).lock_owned().await;
        if *gate {
            return Err(closed());
        }
        // The engine has truncated entries that conflict with the snapshot. It would not start
        // if a crash brought them back beside the new state.
        self.log.sync().await?;
        let marker = self.marker(meta, &mut staged).await?;
        self.machine().replacing();
        install::begin(self.shard, &marker, &*self.stores.state_commit).await?;
        install::finish(self.shard, &marker, &*self.stores.state).await?;
        drop(gate);
        staged.record_installation();
        let room = self.machine().room();
        room.await;
        self.applied = marker.meta;
        self.guarded(|machine| machine.restored())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<Snapshot>, io::Error> {
        Ok(self
            .view()
            .map(|(meta, snapshot)| Snapshot { meta, snapshot }))
    }
}

/// Marks up to where the log may be purged. It copies no state, because a snapshot is read
/// when it is sent. It only waits until the state is on disk, in a task of its own.
pub(crate) struct Builder {
    applied: SnapshotMeta,
    state_commit: Arc<dyn Commit>,
}

impl RaftSnapshotBuilder<Types> for Builder {
    type SnapshotData = SnapshotData;

    async fn build_snapshot(&mut self) -> Result<Snapshot, io::Error> {
        let mark = Snapshot {
            meta: self.applied.clone(),
            snapshot: SnapshotData::Mark,
        };
        without!(SyncBeforePurge => { return Ok(mark); });
        sync(&*self.state_commit).await?;
        Ok(mark)
    }
}
