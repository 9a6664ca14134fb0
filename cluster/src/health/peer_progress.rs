//! Records the progress of other nodes: the highest start number of each, which rises whenever that
//! node starts, and how much of each shard's Raft log it has reported to have on disk (its "mark").
//! From these records, a node learns that its data folder was restored from an old backup.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_consensus::Mark;
use folkmoot_storage::keys::node as keys;
use folkmoot_storage::{Batch, Commit, Store, StoreError, Table, scan_pages};
use folkmoot_wire::{NodeId, ShardId, limits, proto};
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::sleep_until;

use crate::view::ClusterView;

/// Number of records that are read at once.
const PAGE: usize = 1_024;

#[derive(Default)]
struct Records {
    starts: BTreeMap<NodeId, u64>,
    marks: BTreeMap<(ShardId, NodeId), Mark>,
    /// Changed marks that are not in the store yet.
    new: BTreeSet<(ShardId, NodeId)>,
}

/// The recorded progress of other nodes.
pub struct PeerProgress {
    store: Arc<dyn Store>,
    commit: Arc<dyn Commit>,
    known: Mutex<Records>,
}

fn number(bytes: &[u8]) -> Option<u64> {
    bytes.try_into().ok().map(u64::from_be_bytes)
}

fn read_mark(value: &[u8]) -> Option<Mark> {
    let (term, index) = value.split_at_checked(8)?;
    Some(Mark {
        term: number(term)?,
        index: number(index)?,
    })
}

impl PeerProgress {
    /// Reads the records of earlier runs.
    ///
    /// # Errors
    /// When the store fails.
    pub fn open(store: Arc<dyn Store>, commit: Arc<dyn Commit>) -> Result<Self, StoreError> {
        let mut known = Records::default();
        for page in scan_pages(&*store, Table::Node, keys::starts(), PAGE) {
            for (key, value) in &page? {
                let start = number(value).unwrap_or(0);
                known.starts.insert(keys::parse_start(key)?, start);
            }
        }
        for page in scan_pages(&*store, Table::Node, keys::marks(), PAGE) {
            for (key, value) in &page? {
                let mark = read_mark(value).unwrap_or_default();
                known.marks.insert(keys::parse_mark(key)?, mark);
            }
        }
        Ok(Self {
            store,
            commit,
            known: Mutex::new(known),
        })
    }

    /// Notes what a node has reported to have on disk.
    pub fn saw(&self, of: NodeId, shard: ShardId, mark: Mark) {
        let mut known = self.known.lock();
        let last = known.marks.entry((shard, of)).or_default();
        if mark > *last {
            *last = mark;
            known.new.insert((shard, of));
        }
    }

    /// Records that `node` has started with the number `start`. `before` is the previous start
    /// number according to its data folder. Returns the highest start number recorded before this
    /// call.
    ///
    /// A new highest number is on disk when this returns. It is not recorded if `before` is lower
    /// than the recorded number: the node must learn of that start first, and this response can get
    /// lost.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn record_start(
        &self,
        node: NodeId,
        start: u64,
        before: u64,
    ) -> Result<u64, StoreError> {
        let known = self.known.lock().starts.get(&node).copied().unwrap_or(0);
        if start <= known || before < known {
            return Ok(known);
        }
        let mut batch = Batch::new();
        let value = Bytes::copy_from_slice(&start.to_be_bytes());
        batch.put(Table::Node, keys::start_of(node), value);
        let (done, written) = oneshot::channel();
        let done = Box::new(move |result| drop(done.send(result)));
        self.commit.submit(batch, done);
        written.await.unwrap_or(Err(StoreError::Closed))?;
        let mut all = self.known.lock();
        let last = all.starts.entry(node).or_default();
        *last = start.max(*last);
        Ok(known)
    }

    /// The highest mark that `node` has reported for each shard.
    #[must_use]
    pub fn marks_of(&self, node: NodeId) -> Vec<proto::Mark> {
        let known = self.known.lock();
        let marks = known.marks.iter().filter(|((_, of), _)| *of == node);
        marks
            .map(|((shard, _), mark)| proto::Mark {
                shard: shard.0,
                term: mark.term,
                index: mark.index,
            })
            .collect()
    }

    /// Periodically stores new marks until the node stops. A crash loses only the marks of the last
    /// interval, which do not matter because a restored folder is older than that.
    pub async fn run(self: Arc<Self>, view: Arc<ClusterView>) {
        loop {
            sleep_until(view.next_beat(limits::MARKS_EVERY)).await;
            if let Err(error) = self.store_new_marks() {
                tracing::error!(%error, "cannot store the progress of other nodes: they may not notice an old data folder");
                return;
            }
        }
    }

    fn store_new_marks(&self) -> Result<(), StoreError> {
        let mut batch = Batch::new();
        {
            let mut known = self.known.lock();
            for (shard, node) in std::mem::take(&mut known.new) {
                let mark = known.marks.get(&(shard, node)).copied().unwrap_or_default();
                let value = [mark.term.to_be_bytes(), mark.index.to_be_bytes()].concat();
                batch.put(Table::Node, keys::mark(shard, node), value);
            }
        }
        if batch.is_empty() {
            return Ok(());
        }
        // The next commit's sync makes it durable.
        self.store.write(batch)
    }
}

#[cfg(test)]
mod tests;
