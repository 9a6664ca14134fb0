//! Purges the Raft logs of all nodes before a region settles. A shard without a jurisdiction can
//! have old commands with that region's data: the messages of a group that has moved, or a plain
//! `sub` in the directory. Any of its voters, also one at home, would replay them to a new replica
//! abroad. Nodes that joined meanwhile may already have them, so these purge too. A region
//! *settles* when its data has left all nodes *abroad*, that is, outside its jurisdiction.

use std::sync::Arc;

use folkmoot_cluster::questions;
use folkmoot_wire::{Code, Fault, RegionId};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::Notify;

use crate::host::Host;
use crate::local::{reason, replicas_hash, retry};

/// The topic of the request that asks a node whether it has purged its Raft logs.
pub(super) const LOGS_PURGED: &str = "raft_logs_purged";

/// Asks a node whether it has purged its Raft logs, and makes it do so if not.
#[derive(Serialize, Deserialize)]
pub(super) struct LogQuestion {
    /// The version of the asker's placement. A node with an older one cannot answer yet.
    version: u64,
}

/// What a purge is valid for: the regions with a jurisdiction, and the hash of all replicas.
type Scope = (Vec<RegionId>, [u8; 8]);

pub(super) struct RaftLogs {
    node: Arc<Host>,
    is_asked: Notify,
    /// The scope at the start of the last purge. A restart forgets it, which only costs a purge.
    purged: Mutex<Option<Scope>>,
    /// What the node does now, or what has failed.
    detail: Mutex<String>,
}

impl RaftLogs {
    pub(super) fn new(node: Arc<Host>) -> Self {
        Self {
            node,
            is_asked: Notify::new(),
            purged: Mutex::default(),
            detail: Mutex::default(),
        }
    }

    /// Fails until all nodes have purged since the last change of a jurisdiction or a replica.
    pub(super) async fn require_all_purged(&self) -> Result<(), Fault> {
        let (cluster, scope) = (&self.node.cluster, self.scope());
        let version = cluster.view.placement().state().version;
        let question = LogQuestion { version };
        for (node, answer) in questions::ask_all::<()>(cluster, LOGS_PURGED, &question).await {
            answer.map_err(|fault| {
                let (node, why) = (node.0, reason(fault));
                let detail = format!("node {node} has yet to purge its Raft logs: {why}");
                Fault::new(Code::Busy, detail)
            })?;
        }
        let has_changed = || Fault::new(Code::Busy, "the replicas have just changed");
        (scope == self.scope()).ok_or_else(has_changed)
    }

    /// Succeeds if this node has purged. If not, schedules a purge.
    pub(super) fn answer(&self, question: &LogQuestion) -> Result<(), Fault> {
        if self.node.cluster.view.placement().state().version < question.version {
            return Err(Fault::new(Code::Busy, "its placement is behind"));
        }
        if self.has_purged() {
            return Ok(());
        }
        self.is_asked.notify_one();
        let detail = self.detail.lock().clone();
        Err(Fault::new(Code::Busy, detail))
    }

    /// Purges when a node has asked for it. Runs until it is dropped.
    pub(super) async fn run(&self) {
        let purges = &self.node.cluster.purges;
        loop {
            "it is purging".clone_into(&mut self.detail.lock());
            self.is_asked.notified().await;
            if !self.has_purged() {
                let (scope, purge) = (self.scope(), || purges.purge_store());
                retry("a jurisdiction", &self.detail, purges.ask_every(), purge).await;
                *self.purged.lock() = Some(scope);
            }
        }
    }

    fn has_purged(&self) -> bool {
        let scope = self.scope();
        self.purged.lock().as_ref() == Some(&scope)
    }

    fn scope(&self) -> Scope {
        let placement = self.node.cluster.view.placement();
        let regions = placement.state().regions.iter();
        let ids = regions.map(|region| RegionId(region.id as u16));
        let confined = ids.filter(|region| placement.jurisdiction(*region).is_some());
        (confined.collect(), replicas_hash(&self.node))
    }
}
