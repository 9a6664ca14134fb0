//! Runs the sweeps of the people whose self groups are in a shard, while this node leads it. A
//! sweep recalls a person's messages in all groups. In an erasure, it removes their other data too.
//!
//! Each step can be repeated, so a new leader simply begins again, and finds less to do.

mod archive;
mod group;
mod places;
mod requests;
mod run;
pub(crate) mod wake;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::{SWEEPS_MS, dues};
use folkmoot_consensus::Sequencer;
use folkmoot_wire::ObjectId;
use folkmoot_wire::limits::erasure::SWEEPS;
use futures_util::future::{AbortHandle, abortable};
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, sleep_until};

use crate::cluster_port::NodePort;
use crate::replica::local_replica::LocalReplica;
use crate::shared::Shared;

/// Maximum number of steps that run concurrently on a node, over all sweeps.
const STEPS_AT_ONCE: usize = 64;
/// Delay between a notification of new tasks and reading them, so that a busy shard reads them less
/// often.
const GATHER: Duration = Duration::from_millis(100);
/// The interval between reads of the tasks: the first value while there are tasks, the second while
/// there are none.
const READ_AGAIN: (Duration, Duration) = (Duration::from_secs(1), Duration::from_secs(10));

/// What the sweeps of one node share.
pub(crate) struct Sweeper {
    shared: Arc<Shared>,
    pub(crate) port: Arc<NodePort>,
    steps: Semaphore,
    /// Allows only one command at a time on this node that removes a person from the user
    /// directory, because each keeps its shard busy for a moment.
    directory_step: Semaphore,
}

impl Sweeper {
    pub(crate) fn new(shared: Arc<Shared>, port: Arc<NodePort>) -> Arc<Self> {
        Arc::new(Self {
            shared,
            port,
            steps: Semaphore::new(STEPS_AT_ONCE),
            directory_step: Semaphore::new(1),
        })
    }

    /// Runs until the replica ends. `added` changes when the shard may have new tasks.
    pub(crate) async fn run(self: Arc<Self>, voter: LocalReplica, mut added: watch::Receiver<u64>) {
        loop {
            voter.raft.wait_until_leading().await;
            self.lead(&voter, &mut added).await;
        }
    }

    /// Keeps one run going for each task, for as long as this node leads.
    async fn lead(&self, voter: &LocalReplica, added: &mut watch::Receiver<u64>) {
        let mut runs = FuturesUnordered::new();
        let mut handles: BTreeMap<(u64, Vec<u8>), AbortHandle> = BTreeMap::new();
        while voter.raft.status().is_leader {
            // Ignore a read error: a store that fails stops the node anyway.
            let tasks = dues(
                &*self.shared.store,
                voter.id,
                (SWEEPS_MS, SWEEPS_MS + 1),
                SWEEPS,
            );
            let mut former = std::mem::take(&mut handles);
            for due in tasks.unwrap_or_default() {
                let key = (due.ms, due.id.to_vec());
                let handle = former.remove(&key).unwrap_or_else(|| {
                    let (run, handle) = abortable(run::complete(self, voter.id, due));
                    runs.push(run);
                    handle
                });
                handles.insert(key, handle);
            }
            former.values().for_each(AbortHandle::abort);
            let pause = if handles.is_empty() {
                READ_AGAIN.1
            } else {
                READ_AGAIN.0
            };
            let mut next = self.shared.view.next_beat(pause);
            loop {
                tokio::select! {
                    biased;
                    () = sleep_until(next) => break,
                    Ok(()) = added.changed() => next = next.min(Instant::now() + GATHER),
                    Some(_) = runs.next() => {}
                }
            }
        }
    }

    /// Notifies the nodes that own these files that the entries `seqs` no longer refer to them. If
    /// the notification is lost, those nodes find the unused files later by themselves.
    fn release_files(&self, seqs: Vec<u64>, files: Vec<ObjectId>) {
        if let Ok(Some(media)) = self.port.media_service()
            && !files.is_empty()
        {
            media.recalled(seqs, files);
        }
    }
}
