//! Replicas on stores in memory, with a simulated network and virtual time.

mod chaos;
mod disk;
mod faults;
mod group;
mod health;
mod hub;
mod ledger;
mod manifest;
mod protocol;
mod purge;
mod quiet;
mod restart;
mod restored_folder;
mod single;
mod sleep;
mod snapshot;
mod snapshot_delta;
mod split_init;
mod timekeeper;
mod trace;
mod two_stores;
mod voters;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_storage::{Crash, TaskCommit};
use folkmoot_wire::{NodeId, ShardId};

use crate::{ProposeError, Proposed, RaftOptions, RaftShard, Sequencer, Stores};
use disk::Disk;
use hub::Hub;
use ledger::{Counters, Ledger};

const SHARD: ShardId = ShardId(7);
const FSYNC: Duration = Duration::from_millis(2);

/// Every third seed below `end`; with `FULL_SIZE`, all of them.
fn seeds(end: u64) -> impl Iterator<Item = u64> {
    let is_full = std::env::var_os("FULL_SIZE").is_some();
    (0..end).step_by(if is_full { 1 } else { 3 })
}

struct Node {
    shard: Arc<RaftShard>,
    disk: Disk,
    journal_commit: Arc<TaskCommit>,
    counters: Arc<Counters>,
}

/// A group whose nodes can be crashed, restarted and isolated.
struct Cluster {
    hub: Arc<Hub>,
    nodes: BTreeMap<u32, Node>,
    voters: Vec<NodeId>,
    options: RaftOptions,
    /// The duration of a sync on nodes with a different disk; used when the node starts.
    disks: BTreeMap<u32, Duration>,
}

impl Cluster {
    async fn new(voters: u32, options: RaftOptions) -> Self {
        Self::on_disks(voters, options, BTreeMap::new()).await
    }

    async fn on_disks(voters: u32, options: RaftOptions, disks: BTreeMap<u32, Duration>) -> Self {
        let mut cluster = Self {
            hub: Hub::new(),
            nodes: BTreeMap::new(),
            voters: (1..=voters).map(NodeId).collect(),
            options,
            disks,
        };
        for node in 1..=voters {
            cluster.start(node, Disk::default()).await;
        }
        cluster
    }

    async fn start(&mut self, node: u32, disk: Disk) {
        let counters = Arc::new(Counters::default());
        let sync = self.disks.get(&node).copied().unwrap_or(FSYNC);
        let journal_commit = disk::start_commit(&disk.journal, sync);
        let stores = Stores {
            journal_commit: journal_commit.clone(),
            ..disk.stores(sync)
        };
        let machine = Ledger::open(SHARD, disk.state.clone(), Arc::clone(&counters));
        let shard = RaftShard::start(
            SHARD,
            NodeId(node),
            &self.voters,
            stores,
            Box::new(machine),
            self.hub.link(NodeId(node)),
            self.options.clone(),
        )
        .await
        .unwrap();
        self.hub.join(NodeId(node), &shard);
        let node_of = Node {
            shard,
            disk,
            journal_commit,
            counters,
        };
        self.nodes.insert(node, node_of);
    }

    /// Cuts the power of a node and starts it again.
    async fn crash(&mut self, node: u32, crash: Crash) {
        let survived = self.cut_power(node, crash).await;
        self.start(node, survived).await;
    }

    async fn cut_power(&mut self, node: u32, crash: Crash) -> Disk {
        let dead = self.nodes.remove(&node).unwrap();
        self.hub.leave(NodeId(node));
        let survived = dead.disk.crash(crash);
        dead.shard.shutdown().await;
        survived
    }

    fn shard(&self, node: u32) -> &RaftShard {
        &self.nodes[&node].shard
    }

    fn payloads(&self, node: u32) -> Vec<Bytes> {
        ledger::payloads(SHARD, &*self.nodes[&node].disk.state)
    }

    /// Waits for a leader among `nodes` that the other ones follow.
    async fn leader_among(&self, nodes: &[u32]) -> u32 {
        let mut last = Vec::new();
        for _ in 0..600 {
            last = nodes
                .iter()
                .map(|node| self.shard(*node).status())
                .collect::<Vec<_>>();
            let leader = last.iter().find(|status| status.is_leader);
            if let Some(leader) = leader
                && last
                    .iter()
                    .all(|status| (status.leader, status.term) == (leader.leader, leader.term))
            {
                return leader.leader.unwrap().0;
            }
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        panic!("no leader after 30 s: {last:?}");
    }

    async fn leader(&self) -> u32 {
        let nodes: Vec<u32> = self.nodes.keys().copied().collect();
        self.leader_among(&nodes).await
    }

    async fn propose(&self, node: u32, payload: &str) -> Result<Proposed, ProposeError> {
        self.shard(node)
            .propose(Bytes::copy_from_slice(payload.as_bytes()))
            .await
    }

    /// Waits until all nodes have applied as much as the leader, checks that they have the
    /// same payloads, and returns these.
    async fn converged(&self) -> Vec<Bytes> {
        let leader = self.leader().await;
        let applied = self.shard(leader).linearizable().await.unwrap();
        for (number, node) in &self.nodes {
            let mut watch = node.shard.watch();
            let caught_up = watch.wait_for(|status| status.last_applied >= applied);
            tokio::time::timeout(Duration::from_secs(30), caught_up)
                .await
                .unwrap_or_else(|_| panic!("node {number} did not reach entry {applied}"))
                .unwrap();
        }
        let payloads = self.payloads(leader);
        for number in self.nodes.keys() {
            assert_eq!(self.payloads(*number), payloads, "node {number}");
        }
        payloads
    }
}

/// The number that the ledger gave to the payload.
fn number(result: Result<Proposed, ProposeError>) -> u64 {
    u64::from_be_bytes(result.unwrap().outcome.as_ref().try_into().unwrap())
}

fn texts(payloads: &[Bytes]) -> Vec<&str> {
    payloads
        .iter()
        .map(|payload| std::str::from_utf8(payload).unwrap())
        .collect()
}
