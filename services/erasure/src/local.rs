//! Purges the files of this node after erasures. The node records each erasure that it is asked
//! about, and confirms it after a purge that began later. So no clocks are compared, and a node
//! that was offline needs no list of what it has missed. A *purge* removes the remains of deleted
//! data from files. A *sweep* deletes a person's data.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_storage::{Batch, Direction, StoreError, Table, keys};
use folkmoot_wire::{Code, Fault, UserId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, sleep_until};

use crate::host::Host;

/// Maximum number of erasures that one purge confirms. Further ones wait for the next purge.
const ERASURES_MAX: usize = 100_000;
/// The first pause after a failed step. It doubles up to `purge_every` divided by `RETRIES`.
const RETRY: Duration = Duration::from_millis(500);
const RETRIES: u32 = 24;

/// Asks a node whether it has purged after a sweep. The end time identifies the sweep, because a
/// repeated sweep needs another purge.
#[derive(Serialize, Deserialize)]
pub(super) struct Question {
    pub(super) user: String,
    pub(super) ended_ms: u64,
}

/// The progress of one node's purge for an erasure.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Purged {
    /// When the node finished purging its files, in milliseconds since 1970. `None`: not yet.
    pub purged_ms: Option<u64>,
    /// Why the node has not finished purging yet.
    pub detail: String,
}

pub(super) struct LocalPurges {
    node: Arc<Host>,
    has_work: Notify,
    /// What the node does now, or what has failed.
    detail: Mutex<String>,
}

/// Describes a fault for an operator. Prefers the detail, because the code's own text is meant for
/// clients and would mislead.
pub(super) fn reason(fault: Fault) -> String {
    match fault.detail.is_empty() {
        true => fault.to_string(),
        false => fault.detail,
    }
}

pub(super) fn store_fault(error: StoreError) -> Fault {
    Fault::new(Code::Internal, error.to_string())
}

impl LocalPurges {
    pub(super) fn new(node: Arc<Host>) -> Self {
        Self {
            node,
            has_work: Notify::new(),
            detail: Mutex::default(),
        }
    }

    /// Says whether this node has purged its files for this erasure. If not, schedules a purge.
    pub(super) fn answer(&self, question: &Question) -> Result<Purged, Fault> {
        let user: UserId = question.user.parse().map_err(|_| Code::Invalid)?;
        self.node.cluster.purges.note_erased(user);
        let erasure = erasure_id(user, question.ended_ms);
        self.look_up(erasure).map_err(store_fault)
    }

    /// Durably schedules one purge for these erasures, without waiting for a node to ask about
    /// them, which may never happen. Each item of `sweeps` has a person, and the time at which the
    /// deletion of their data (the sweep) ended.
    pub(super) fn note_all(&self, sweeps: &[(UserId, u64)]) -> Result<(), StoreError> {
        let (store, mut batch) = (&self.node.cluster.store, Batch::new());
        for (user, ended_ms) in sweeps {
            let erasure = erasure_id(*user, *ended_ms);
            batch.put(Table::Node, keys::node::waiting_erasure(&erasure), erasure);
        }
        store.write(batch)?;
        self.has_work.notify_one();
        store.sync()
    }

    fn look_up(&self, erasure: Vec<u8>) -> Result<Purged, StoreError> {
        let store = &self.node.cluster.store;
        // Read the waiting key first, so that a purge that ends between the two reads causes no
        // second one.
        let waiting = keys::node::waiting_erasure(&erasure);
        let is_noted = store.get(Table::Node, &waiting)?.is_some();
        let purged = store.get(Table::Node, &keys::node::purged_erasure(&erasure))?;
        if let Some(ms) = purged.and_then(|note| confirmed_ms(&note, replicas_hash(&self.node))) {
            return Ok(Purged {
                purged_ms: Some(ms),
                detail: String::new(),
            });
        }
        if !is_noted {
            let mut batch = Batch::new();
            batch.put(Table::Node, waiting, erasure);
            store.write(batch)?;
            self.has_work.notify_one();
        }
        Ok(Purged {
            purged_ms: None,
            detail: self.detail.lock().clone(),
        })
    }

    /// Purges at most once in `purge_every`, however many people are erased. Runs until it is dropped.
    pub(super) async fn run(&self) {
        loop {
            let next = Instant::now() + self.node.cluster.purges.every;
            "it is purging".clone_into(&mut self.detail.lock());
            match self.purge().await {
                Ok(0) => {
                    self.has_work.notified().await;
                    continue;
                }
                Ok(erasures) => tracing::info!(erasures, "removed erased people from all files"),
                Err(error) => tracing::warn!(%error, "cannot keep the list of erasures"),
            }
            "it purges again within `purge_every`".clone_into(&mut self.detail.lock());
            sleep_until(next).await;
        }
    }

    /// Purges the store, the search index and the uploads for the waiting erasures. Returns the
    /// number of erasures that it has confirmed.
    async fn purge(&self) -> Result<usize, StoreError> {
        let cluster = &self.node.cluster;
        let (store, (from, to)) = (&cluster.store, keys::node::waiting_erasures());
        let waiting = store.scan(Table::Node, &from, &to, ERASURES_MAX, Direction::Forward)?;
        if waiting.is_empty() {
            return Ok(0);
        }
        let users: BTreeSet<UserId> = waiting.iter().filter_map(user_of).collect();
        let replicas = replicas_hash(&self.node);
        self.repeat(|| cluster.purges.purge_store()).await;
        let services = &self.node.services;
        self.repeat(|| services.purge_search()).await;
        self.repeat(|| services.delete_uploads_of(&users)).await;
        let (mut batch, now) = (Batch::new(), cluster.wall_ms().to_be_bytes());
        for (key, erasure) in &waiting {
            batch.delete(Table::Node, key.clone());
            batch.put(
                Table::Node,
                keys::node::purged_erasure(erasure),
                [now, replicas].concat(),
            );
        }
        store.write(batch)?;
        Ok(waiting.len())
    }

    /// Repeats a step until it succeeds.
    async fn repeat<F: Future<Output = Result<(), Fault>>>(&self, step: impl Fn() -> F) {
        let longest = RETRY.max(self.node.cluster.purges.every / RETRIES);
        retry("an erasure", &self.detail, longest, step).await;
    }
}

/// Returns a hash that changes whenever a shard's replicas change. That requires another purge,
/// because a new replica can receive old commands from a leader that has not purged yet.
/// Another release may hash differently, which only costs a purge.
pub(super) fn replicas_hash(node: &Host) -> [u8; 8] {
    let (placement, mut hasher) = (node.cluster.view.placement(), DefaultHasher::new());
    for shard in placement.shards() {
        (shard.id.0, shard.generation, shard.change, &shard.replicas).hash(&mut hasher);
    }
    hasher.finish().to_be_bytes()
}

/// Repeats a step until it succeeds, with pauses of up to `longest`. Keeps the reason for the last
/// failure in `detail`, and logs it as what `waiter` waits for.
pub(super) async fn retry<F: Future<Output = Result<(), Fault>>>(
    waiter: &str,
    detail: &Mutex<String>,
    longest: Duration,
    step: impl Fn() -> F,
) {
    let mut pause = RETRY;
    while let Err(fault) = step().await {
        let why = reason(fault);
        if std::mem::replace(&mut *detail.lock(), why.clone()) != why {
            tracing::warn!(why, "{waiter} waits for this node: trying again");
        }
        sleep(pause).await;
        pause = longest.min(pause * 2);
    }
}

/// Returns the time in the stored record of a purge, if the hash of the replicas is still the same
/// as at the start of that purge.
fn confirmed_ms(note: &[u8], replicas: [u8; 8]) -> Option<u64> {
    let (time, then) = note.split_first_chunk::<8>()?;
    (then == replicas.as_slice()).then_some(u64::from_be_bytes(*time))
}

fn erasure_id(user: UserId, ended_ms: u64) -> Vec<u8> {
    [&user.as_bytes()[..], &ended_ms.to_be_bytes()].concat()
}

fn user_of((_, erasure): &(Bytes, Bytes)) -> Option<UserId> {
    UserId::from_slice(erasure.get(..UserId::LEN)?).ok()
}

#[cfg(test)]
mod tests {
    use super::confirmed_ms;

    #[test]
    fn a_confirmation_ends_when_the_replicas_change() {
        let note = [7_u64.to_be_bytes(), [1; 8]].concat();
        assert_eq!(confirmed_ms(&note, [1; 8]), Some(7));
        assert_eq!(confirmed_ms(&note, [2; 8]), None);
    }
}
