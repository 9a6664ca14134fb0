//! Keeps the revocations that are queued during an outage in the store of this node, and resumes them
//! after a restart.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::ensure;
use bytes::Bytes;
use folkmoot_storage::{Batch, Direction, Pair, Store, StoreError, Table, keys};
use folkmoot_wire::{Code, Fault};
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use tokio::sync::Notify;
use tokio::task::spawn_blocking;

use super::Revocation;

/// Maximum number of revocations in one queue. Further ones are refused.
const WAITING_MAX: usize = 1_000;
/// The queue for all revocations that belong in neither `SEARCHES` nor `UNCHECKED`. The number of a
/// queue is part of its keys.
const CHECKED: u8 = 0;
/// The queue for logouts without a subject. They search all shards, so each waits while any shard
/// is down.
const SEARCHES: u8 = 1;
/// The queue for sign-outs with cookies that could not be checked. Anybody can invent such cookies.
const UNCHECKED: u8 = 2;

/// The revocations that are queued in the store of this node.
pub struct StoredRevocations {
    store: Arc<dyn Store>,
    has_new: Notify,
}

/// Chooses the queue for a revocation. Kinds that can be numerous have their own, so that they
/// cannot crowd out the others.
fn queue_of(revocation: &Revocation) -> u8 {
    match revocation {
        Revocation::Cookie { .. } => UNCHECKED,
        Revocation::Logout { logout, .. } if logout.subject.is_none() => SEARCHES,
        _ => CHECKED,
    }
}

/// The keys and the JSON of the revocations in one queue.
fn waiting(store: &dyn Store, queue: u8) -> Result<Vec<Pair>, StoreError> {
    let (from, to) = keys::node::queued_revocations(queue);
    store.scan(Table::Node, &from, &to, WAITING_MAX, Direction::Forward)
}

/// The key of a revocation in the store. Equal revocations have the same key.
pub(crate) fn key_of(revocation: &Revocation) -> serde_json::Result<Bytes> {
    let hash = blake3::hash(&serde_json::to_vec(revocation)?);
    Ok(keys::node::queued_revocation(
        queue_of(revocation),
        hash.as_bytes(),
    ))
}

/// Stores revocations, and blocks until they are durable.
fn write(store: &dyn Store, revocations: &[Revocation]) -> anyhow::Result<()> {
    for revocation in revocations {
        let (queue, json) = (queue_of(revocation), serde_json::to_vec(revocation)?);
        let key = key_of(revocation)?;
        if store.get(Table::Node, &key)?.is_none() {
            let has_room = waiting(store, queue)?.len() < WAITING_MAX;
            ensure!(has_room, "too much waits for the end of an outage");
            let mut batch = Batch::new();
            batch.put(Table::Node, key, json);
            store.write(batch)?;
        }
    }
    Ok(store.sync()?)
}

impl StoredRevocations {
    /// Opens the queues in a store. The node must also call [`run`](Self::run) to complete their
    /// revocations.
    pub fn new(store: Arc<dyn Store>) -> Self {
        Self {
            store,
            has_new: Notify::new(),
        }
    }

    /// Queues revocations, and returns when they are on disk.
    pub(crate) async fn add(&self, revocations: Vec<Revocation>) -> Result<(), Fault> {
        let store = Arc::clone(&self.store);
        let written = spawn_blocking(move || write(&*store, &revocations)).await;
        self.has_new.notify_one();
        let written = written.unwrap_or_else(|error| Err(error.into()));
        written.map_err(|error| Fault::new(Code::Internal, error.to_string()))
    }

    /// Calls `complete` once for each revocation, and forgets the revocation when that returns. Runs until
    /// it is dropped.
    pub async fn run<F>(self: Arc<Self>, complete: impl Fn(Revocation) -> F)
    where
        F: Future<Output = ()>,
    {
        let (mut begun, mut work) = (BTreeSet::new(), FuturesUnordered::new());
        loop {
            for (key, revocation) in self.all() {
                if begun.insert(key.clone()) {
                    let completed = complete(revocation);
                    work.push(async move {
                        completed.await;
                        key
                    });
                }
            }
            loop {
                tokio::select! {
                    () = self.has_new.notified() => break,
                    Some(key) = work.next() => {
                        begun.remove(&key);
                        self.forget(key);
                    }
                }
            }
        }
    }

    /// The revocations of all queues, with their keys. Unreadable ones are logged and skipped.
    pub(crate) fn all(&self) -> Vec<(Bytes, Revocation)> {
        let mut all = Vec::new();
        for queue in [CHECKED, SEARCHES, UNCHECKED] {
            let pairs = waiting(&*self.store, queue).unwrap_or_else(|error| {
                tracing::error!(%error, "cannot read the sign-outs that wait");
                Vec::new()
            });
            for (key, json) in pairs {
                match serde_json::from_slice::<Revocation>(&json) {
                    Ok(revocation) => all.push((key, revocation)),
                    Err(error) => tracing::error!(%error, "cannot read a sign-out that waits"),
                }
            }
        }
        all
    }

    /// Deletes a completed revocation without a sync. If a crash loses this write, the revocation
    /// is only repeated.
    fn forget(&self, key: Bytes) {
        let mut batch = Batch::new();
        batch.delete(Table::Node, key);
        if let Err(error) = self.store.write(batch) {
            tracing::warn!(%error, "cannot forget a completed sign-out: it is repeated later");
        }
    }
}

#[cfg(test)]
mod tests;
