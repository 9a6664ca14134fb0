//! Receives a snapshot and keeps it on disk until it is installed. There is one transfer at
//! a time; a new one replaces an unfinished one.
//!
//! The sender first lists the chunks of the snapshot in a manifest, then sends those that
//! this node lacks.

use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_storage::{Batch, Store};
use folkmoot_wire::{NodeId, ShardId};
use tokio::sync::Mutex;

use crate::codec::damaged;
use crate::port::{Inspector, StateOrigin};
use crate::snapshot::delta::Delta;
use crate::snapshot::install::clear_stage;
use crate::snapshot::manifest::{Header, ManifestPart, Missing};
use crate::snapshot::overlay::Overlay;
use crate::snapshot::stats::SnapshotCounters;
use crate::types::SnapshotMeta;

struct Transfer {
    /// Number of the transfer, counted by this node.
    begun: u64,
    from: NodeId,
    /// Number of the transfer, counted by the sender.
    transfer: u64,
    term: u64,
    /// Number of the next message.
    next: u64,
    delta: Box<Delta>,
}

/// Receives the snapshots of one shard.
pub(crate) struct SnapshotReceiver {
    shard: ShardId,
    store: Arc<dyn Store>,
    inspector: Arc<dyn Inspector>,
    pub(crate) counters: Arc<SnapshotCounters>,
    /// A transfer that makes no progress for this long is cancelled, because it keeps a
    /// view of the store alive.
    idle_timeout: Duration,
    receiving: Mutex<Option<Transfer>>,
    /// Number of transfers that have begun.
    begun: AtomicU64,
    /// Whether a [`ReceivedSnapshot`] still needs the chunks on disk, so that no transfer may
    /// begin.
    taken: AtomicBool,
}

/// A complete snapshot. The next transfer can begin once this is dropped.
pub(crate) struct ReceivedSnapshot {
    stage: Arc<SnapshotReceiver>,
    pub(crate) delta: Box<Delta>,
}

impl Drop for ReceivedSnapshot {
    fn drop(&mut self) {
        self.stage.taken.store(false, Ordering::Release);
    }
}

impl ReceivedSnapshot {
    /// Counts and logs the installation.
    pub(crate) fn record_installation(&self) {
        let counters = &self.stage.counters;
        counters.lock().installed += 1;
        let shard = self.stage.shard;
        let (received, all) = (self.delta.received, self.delta.all);
        counters.lock().bytes_spared += all.bytes.saturating_sub(received.bytes);
        tracing::info!(
            %shard, chunks = received.chunks, of_chunks = all.chunks,
            bytes = received.bytes, of_bytes = all.bytes,
            "installed a snapshot: replaced the chunks that differed"
        );
    }
}

impl SnapshotReceiver {
    pub(crate) fn new(
        shard: ShardId,
        store: Arc<dyn Store>,
        inspector: Arc<dyn Inspector>,
        counters: Arc<SnapshotCounters>,
        idle_timeout: Duration,
    ) -> Arc<Self> {
        Arc::new(Self {
            shard,
            store,
            inspector,
            counters,
            idle_timeout,
            receiving: Mutex::default(),
            begun: AtomicU64::new(0),
            taken: AtomicBool::new(false),
        })
    }

    /// Accepts a part of a manifest, and returns which of its chunks this node lacks.
    pub(crate) async fn manifest(
        self: &Arc<Self>,
        from: NodeId,
        part: ManifestPart,
    ) -> io::Result<Missing> {
        let (mut receiving, step) = (self.receiving.lock().await, part.step);
        if let Some(begin) = part.begin.filter(|_| step.number == 0) {
            let (shard, last) = (self.shard, begin.meta.last_log_id);
            let delta = Box::new(Delta::begin(shard, &*self.store, begin)?);
            let term = step.vote.leader_id.term;
            self.begin(&mut receiving, (from, term, step.transfer), delta)?;
            let upto = last.map_or(0, |last| last.index);
            tracing::info!(%shard, %from, upto, "receiving a snapshot: the leader has purged log entries that this node lacks");
        }
        let (next, delta) = expect_message(&mut receiving, from, &step)?;
        let missing = delta.part(part.chunks).await?;
        *next += 1;
        Ok(missing)
    }

    /// Accepts chunks that this node lacked.
    pub(crate) async fn chunks(
        &self,
        from: NodeId,
        step: &Header,
        chunks: Vec<(u32, Bytes)>,
    ) -> io::Result<()> {
        let mut receiving = self.receiving.lock().await;
        let (next, delta) = expect_message(&mut receiving, from, step)?;
        let before = delta.received.bytes;
        let taken = delta.take(self.shard, &*self.store, chunks);
        if let Err(error) = taken {
            self.cancel(&mut receiving, &error)?;
            return Err(error);
        }
        self.counters.lock().bytes_received += delta.received.bytes - before;
        *next += 1;
        Ok(())
    }

    /// Finishes a transfer after everything was sent: verifies the state as it would be after the
    /// installation, and returns the snapshot if that state is valid.
    pub(crate) async fn complete(
        self: &Arc<Self>,
        from: NodeId,
        step: &Header,
    ) -> io::Result<(SnapshotMeta, ReceivedSnapshot)> {
        let mut receiving = self.receiving.lock().await;
        let (_, delta) = expect_message(&mut receiving, from, step)?;
        delta.check_complete()?;
        let meta = delta.meta.clone();
        if let Err(error) = self.inspect(delta).await {
            self.cancel(&mut receiving, &error)?;
            return Err(error);
        }
        let transfer = receiving.take();
        let transfer = transfer.ok_or_else(|| refuse("this snapshot transfer is unknown"))?;
        self.taken.store(true, Ordering::Release);
        let (stage, delta) = (Arc::clone(self), transfer.delta);
        Ok((meta, ReceivedSnapshot { stage, delta }))
    }

    async fn inspect(&self, delta: &Delta) -> io::Result<()> {
        let (view, store) = (Arc::clone(&delta.view), Arc::clone(&self.store));
        let state = Overlay::new(self.shard, view, store, Arc::clone(&delta.fetched));
        for range in delta.fetched.ranges() {
            let sound = self
                .inspector
                .inspect(&state, &range, StateOrigin::Received);
            sound.map_err(|invalid| damaged(invalid.to_string()))?;
            tokio::task::yield_now().await;
        }
        Ok(())
    }

    /// Cancels a transfer after an error.
    fn cancel(&self, receiving: &mut Option<Transfer>, error: &io::Error) -> io::Result<()> {
        *receiving = None;
        if error.kind() == io::ErrorKind::InvalidData {
            self.counters.lock().refused += 1;
            tracing::error!(
                shard = %self.shard, %error,
                "a received snapshot failed verification and is not installed: the disk or memory of the sender or of this machine may have corrupted it. The transfer will be tried again"
            );
        }
        self.clear()
    }

    fn clear(&self) -> io::Result<()> {
        let mut batch = Batch::new();
        clear_stage(self.shard, &mut batch);
        self.store.write(batch).map_err(io::Error::other)
    }

    fn begin(
        self: &Arc<Self>,
        receiving: &mut Option<Transfer>,
        (from, term, transfer): (NodeId, u64, u64),
        delta: Box<Delta>,
    ) -> io::Result<()> {
        if self.taken.load(Ordering::Acquire) {
            return Err(refuse("a snapshot is being installed"));
        }
        if receiving.as_ref().is_some_and(|now| now.term > term) {
            return Err(refuse("a newer leader is sending a snapshot"));
        }
        self.clear()?;
        let begun = self.begun.fetch_add(1, Ordering::Relaxed);
        *receiving = Some(Transfer {
            begun,
            from,
            transfer,
            term,
            next: 0,
            delta,
        });
        tokio::spawn(cancel_when_idle(
            Arc::downgrade(self),
            begun,
            self.idle_timeout,
        ));
        Ok(())
    }
}

/// Cancels a transfer that makes no progress. Its data on disk is deleted when the next
/// transfer begins.
async fn cancel_when_idle(stage: Weak<SnapshotReceiver>, begun: u64, idle_timeout: Duration) {
    let mut last_number = 0;
    loop {
        tokio::time::sleep(idle_timeout).await;
        let Some(stage) = stage.upgrade() else {
            return;
        };
        let mut receiving = stage.receiving.lock().await;
        match &*receiving {
            Some(now) if now.begun == begun && now.next > last_number => last_number = now.next,
            Some(now) if now.begun == begun => {
                *receiving = None;
                return;
            }
            _ => return,
        }
    }
}

/// Checks that `step` is the message that the current transfer expects next. Returns the transfer's
/// message counter, for the caller to increment, and its delta.
fn expect_message<'a>(
    receiving: &'a mut Option<Transfer>,
    from: NodeId,
    step: &Header,
) -> io::Result<(&'a mut u64, &'a mut Delta)> {
    let now = receiving
        .as_mut()
        .filter(|now| (now.from, now.transfer) == (from, step.transfer))
        .ok_or_else(|| refuse("this snapshot transfer is unknown: start again"))?;
    if now.next != step.number {
        return Err(refuse(
            "a message of the snapshot transfer is missing: start again",
        ));
    }
    Ok((&mut now.next, &mut now.delta))
}

fn refuse(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::ResourceBusy, why)
}
