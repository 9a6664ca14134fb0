//! The meta shard on this node: a voting replica if this node votes, otherwise a read-only replica
//! that long polls keep up to date.
//!
//! In a large cluster, a voter answers a poll only with its version, and a relay in the node's
//! region sends the state. Only voters say which version is current, so a stale relay cannot hide a
//! change.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use folkmoot_consensus::{ProposeError, RaftShard, Sequencer};
use folkmoot_replication::meta::upgrade;
use folkmoot_replication::relay::rendezvous;
use folkmoot_storage::{Batch, Store, StoreError, Table, value};
use folkmoot_wire::proto::{
    FetchMeta, MetaCommand, MetaOutcome, MetaState, node_reply, node_request,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, limits};
use futures_util::future::join_all;
use parking_lot::{Mutex, RwLock};
use prost::Message;
use tokio::time::{sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;

use crate::opaque::Opaque;
use crate::peers::rpc_client::{Class, RpcClient};
use crate::view::ClusterView;

/// Key, in [`Table::Node`], of the meta state that is saved for the next start.
const META_KEY: &[u8] = b"meta";
/// Longest time that a poll waits for a new version.
const POLL: Duration = Duration::from_secs(4);
/// Pause after a failed poll.
const PAUSE: Duration = Duration::from_millis(500);
/// Time between two checks whether this node still leads, and therefore need not poll.
const CHECK_LEADERSHIP: Duration = Duration::from_secs(1);
/// In a cluster of up to this many nodes, all get the state from the voters.
const DIRECT_NODES: usize = 32;
/// How long to wait for the relay to deliver a new version, before fetching it from the voter.
const RELAY_WAIT: Duration = Duration::from_secs(1);

/// The replica of the meta shard on this node.
#[derive(Clone)]
pub struct MetaReplica {
    /// The replica's Raft instance.
    pub raft: Arc<RaftShard>,
    /// Stops the tasks of this replica.
    pub stop: CancellationToken,
}

impl MetaReplica {
    /// Stops the replica. It writes nothing after this returns.
    pub async fn end(&self) {
        self.stop.cancel();
        self.raft.shutdown().await;
    }
}

/// The meta shard, as this node has it.
pub struct MetaShard {
    me: NodeId,
    view: Arc<ClusterView>,
    store: Arc<dyn Store>,
    replica: Opaque<RwLock<Option<MetaReplica>>>,
    /// Held while the meta state is saved, so that an older state never overwrites a newer one.
    saving: Mutex<()>,
}

impl MetaShard {
    /// Starts without a replica.
    pub fn new(me: NodeId, view: Arc<ClusterView>, store: Arc<dyn Store>) -> Self {
        Self {
            me,
            view,
            store,
            replica: Opaque::default(),
            saving: Mutex::default(),
        }
    }

    /// Loads the meta state that [`MetaShard::keep`] has saved, possibly before a restart.
    ///
    /// # Errors
    /// When the store fails.
    pub fn stored(store: &dyn Store) -> Result<Option<MetaState>, StoreError> {
        store
            .get(Table::Node, META_KEY)?
            .map(value::decode_value)
            .transpose()
    }

    /// Saves the meta state for the next start of this node.
    ///
    /// # Errors
    /// When the store fails.
    pub fn keep(store: &dyn Store, meta: &MetaState) -> Result<(), StoreError> {
        let mut batch = Batch::default();
        batch.put(Table::Node, META_KEY, value::encode_value(meta));
        store.write(batch)?;
        store.sync()
    }

    /// Saves the current meta state with [`MetaShard::keep`]. Concurrent calls take turns.
    pub(crate) fn keep_current(&self) -> Result<(), StoreError> {
        let _saving = self.saving.lock();
        let state = Arc::clone(self.view.placement().state());
        Self::keep(&*self.store, &state)
    }

    /// The replica, if this node votes.
    #[must_use]
    pub fn raft(&self) -> Option<Arc<RaftShard>> {
        let replica = self.replica.read();
        replica.as_ref().map(|replica| Arc::clone(&replica.raft))
    }

    /// Sets the replica.
    pub fn set(&self, replica: MetaReplica) {
        *self.replica.write() = Some(replica);
    }

    /// Removes the replica.
    pub fn take(&self) -> Option<MetaReplica> {
        self.replica.write().take()
    }

    /// Whether this node is the leader of the meta shard.
    #[must_use]
    pub fn leads(&self) -> bool {
        self.raft().is_some_and(|raft| raft.status().is_leader)
    }

    /// The voters of the meta shard, then the nodes that may become voters. Only this node if no
    /// voters are known.
    #[must_use]
    pub fn may_vote(&self) -> Vec<NodeId> {
        let placement = self.view.placement();
        let shard = placement.shard(ShardId::META);
        let Some(shard) = shard.filter(|shard| !shard.voters.is_empty()) else {
            return vec![self.me];
        };
        let mut nodes = shard.voters.clone();
        let more = shard
            .replicas
            .iter()
            .filter(|node| !shard.voters.contains(node));
        nodes.extend(more);
        nodes
    }

    /// The nodes of [`MetaShard::may_vote`] that gossip does not report as alive.
    pub(crate) fn dead_voters(&self) -> Vec<NodeId> {
        let mut voters = self.may_vote();
        voters.retain(|node| *node != self.me && !self.view.is_seen(*node));
        voters
    }

    /// Explains to an operator why the meta shard still has an apply version older than the last
    /// release, and how to fix that.
    pub(crate) fn upgrade_obstacle(&self) -> String {
        let dead = self.dead_voters();
        let dead: Vec<String> = dead.iter().map(|node| format!("node {}", node.0)).collect();
        let waits =
            "the meta shard has the rules of an old release until all its voters run this version";
        match dead.is_empty() {
            true => waits.to_owned(),
            false => format!(
                "{waits}: start {} with this version, or replace what is lost: add a node, and run `folkmoot node decommission`",
                dead.join(" and ")
            ),
        }
    }

    /// Proposes a command to the replica of this node.
    ///
    /// # Errors
    /// `not_leader`. `unavailable` when the replica has stopped, or the command must wait for the
    /// upgrade of the meta shard.
    pub async fn propose(&self, command: MetaCommand) -> Result<MetaOutcome, Fault> {
        if upgrade::must_wait(self.view.placement().state(), command.op.as_ref()) {
            return Err(Fault::new(Code::Unavailable, self.upgrade_obstacle()));
        }
        let raft = self.raft().ok_or(Code::NotLeader)?;
        let proposed = raft
            .propose(command.encode_to_vec().into())
            .await
            .map_err(|error| match error {
                ProposeError::NotLeader { .. } => Fault::from(Code::NotLeader),
                other => Fault::new(Code::Unavailable, other.to_string()),
            })?;
        MetaOutcome::decode(proposed.outcome)
            .map_err(|error| Fault::new(Code::Internal, error.to_string()))
    }

    /// Answers a poll as soon as there is a newer version. Returns an empty state, or version 0,
    /// when there is none in time.
    pub async fn answer(&self, fetch: FetchMeta) -> node_reply::Reply {
        let wait = Duration::from_millis(u64::from(fetch.wait_ms)).min(POLL);
        let newer = self.view.wait_until(|| self.version() > fetch.newer_than);
        let state = match timeout(wait, newer).await {
            Ok(()) => Arc::clone(self.view.placement().state()),
            Err(_) => Arc::default(),
        };
        match fetch.only_version {
            true => node_reply::Reply::MetaVersion(state.version),
            false => node_reply::Reply::Meta((*state).clone()),
        }
    }

    /// Polls other nodes for newer meta states whenever this node does not lead, until it stops.
    pub async fn run(self: Arc<Self>, peers: Arc<RpcClient>) {
        let mut turn = 0;
        loop {
            // Nodes with a replica poll too: the replica may be behind, or may not reach
            // the leader.
            if self.leads() {
                sleep_until(self.view.next_beat(CHECK_LEADERSHIP)).await;
            } else if !self.round(&peers, &mut turn).await {
                sleep(PAUSE).await;
            }
        }
    }

    /// Polls the voter whose `turn` it is. Unless that brings a newer state, advances `turn` and
    /// also asks a non-voter. Returns whether the voter answered.
    async fn round(&self, peers: &RpcClient, turn: &mut usize) -> bool {
        let mut voters = self.may_vote();
        voters.retain(|node| *node != self.me);
        let answer = match voters.get(*turn % voters.len().max(1)) {
            Some(node) => self.poll(peers, *node).await,
            None => None,
        };
        if answer == Some(true) {
            return true;
        }
        *turn += 1;
        // Also ask a non-voter: the voters in the local meta state may have left the cluster, or
        // may be outdated too.
        let rest = self.live_non_voters(&voters);
        if let Some(node) = rest.get(*turn % rest.len().max(1)) {
            self.ask(peers, *node, Duration::ZERO).await;
        }
        answer.is_some()
    }

    /// Polls `voter` for a newer meta state with a long wait, but fetches the state itself from the
    /// relay if possible. Returns whether there was a newer state, or `None` if the voter did not
    /// answer.
    async fn poll(&self, peers: &RpcClient, voter: NodeId) -> Option<bool> {
        let only_version = self.relay().is_some();
        let reply = request(peers, voter, self.version(), POLL, only_version).await?;
        let node_reply::Reply::MetaVersion(newest) = reply else {
            return self.adopt(reply);
        };
        if newest <= self.version() {
            return Some(false);
        }
        if let Some(relay) = self.relay() {
            let relayed = request(peers, relay, newest - 1, RELAY_WAIT, false);
            if let Ok(Some(reply)) = timeout(RELAY_WAIT, relayed).await {
                self.adopt(reply);
            }
        }
        if self.version() >= newest {
            return Some(true);
        }
        // The voter answers at once. The long wait leaves time for a large state on a slow link.
        self.ask(peers, voter, POLL).await
    }

    /// The node of this region from which this node fetches the meta state, or `None` if it fetches
    /// from a voter.
    fn relay(&self) -> Option<NodeId> {
        let placement = self.view.placement();
        if placement.nodes().count() <= DIRECT_NODES || self.may_vote().contains(&self.me) {
            return None;
        }
        let region = placement.region_of_node(self.me)?;
        let nodes = placement.nodes_in(region).map(|(id, _)| id);
        let living = nodes.filter(|node| *node == self.me || self.view.alive(*node));
        rendezvous(region, ShardId::META, living).filter(|relay| *relay != self.me)
    }

    fn version(&self) -> u64 {
        self.view.placement().state().version
    }

    /// Living nodes that are not in `voters`.
    fn live_non_voters(&self, voters: &[NodeId]) -> Vec<NodeId> {
        let placement = self.view.placement();
        let nodes = placement.nodes().map(|(id, _)| id);
        nodes
            .filter(|node| *node != self.me && !voters.contains(node) && self.view.alive(*node))
            .collect()
    }

    /// Polls one node. Returns whether it had a newer version, or `None` when it did not
    /// answer.
    pub async fn ask(&self, peers: &RpcClient, node: NodeId, wait: Duration) -> Option<bool> {
        self.adopt(request(peers, node, self.version(), wait, false).await?)
    }

    /// Adopts and saves the meta state in a reply if it is newer than this node's. Returns whether
    /// it was newer, or `None` if the reply has no meta state.
    fn adopt(&self, reply: node_reply::Reply) -> Option<bool> {
        let node_reply::Reply::Meta(state) = reply else {
            return None;
        };
        if !self.view.set_meta(state) {
            return Some(false);
        }
        if let Err(error) = self.keep_current() {
            tracing::error!(%error, "cannot save the copy of the meta state");
        }
        Some(true)
    }
}

/// Returns the error for a group for which this node knows no shard. It is `not_found` only if a
/// majority of the meta shard confirms that there is no newer state, because clients treat that as
/// final and this node may not know a new region yet. Otherwise it is `unavailable`.
pub(crate) async fn unknown_home(peers: &RpcClient, view: &ClusterView, group: &GroupId) -> Fault {
    let placement = view.placement();
    let version = placement.state().version;
    let voters = placement.shard(ShardId::META);
    let voters = voters.map_or_else(|| vec![peers.me()], |shard| shard.voters.clone());
    let mut calls = Vec::new();
    for &node in &voters {
        if node != peers.me() && view.alive(node) {
            calls.push(request(peers, node, version, Duration::ZERO, true));
        }
    }
    let mut answers = usize::from(voters.contains(&peers.me()));
    let mut is_outdated = false;
    for reply in join_all(calls).await {
        if let Some(node_reply::Reply::MetaVersion(newest)) = reply {
            answers += 1;
            is_outdated |= newest > version;
        }
    }
    if 2 * answers > voters.len() && !is_outdated && view.home_of(group).is_none() {
        return Code::NotFound.into();
    }
    let detail = "this node knows no home of the group, and may not know all regions yet";
    Fault::new(Code::Unavailable, detail).retry_after(limits::BUSY_RETRY_MS)
}

/// Asks a node for a meta state above the version `newer_than`, for which the node waits up to
/// `wait`. With `only_version`, the reply has just the version. `None` if the call fails.
async fn request(
    peers: &RpcClient,
    node: NodeId,
    newer_than: u64,
    wait: Duration,
    only_version: bool,
) -> Option<node_reply::Reply> {
    let fetch = node_request::Request::FetchMeta(FetchMeta {
        newer_than,
        wait_ms: wait.as_millis() as u32,
        only_version,
    });
    let deadline = wait + limits::ASK_DEADLINE;
    let call = peers.call_living(node, Class::Live, fetch, deadline);
    call.await.ok()
}
