//! Connects the search to the cluster: decides which shards this node indexes, and carries search
//! requests between the nodes.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::search::SearchService;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, limits};
use futures_util::future::FutureExt;
use parking_lot::RwLock;
use serde::{Deserialize, Serialize};
use tokio_util::task::AbortOnDropHandle;

use crate::answer::LocalSearch;
use crate::feed::Area;
use crate::indexer::{IndexOptions, IndexStatus, Indexer};
use crate::nodes::{Nodes, indexing_nodes};
use crate::service::ClusterSearch;

/// The topic under which nodes send search requests to each other.
const SEARCH: &str = "search";
/// The topic of [`IndexRequest`], which a node answers with its [`IndexStatus`].
pub const INDEX: &str = "search.index";
/// The gossip key under which a node announces whether it indexes messages. The value is `ON` or
/// `OFF`.
const KEY: &str = "search";
const ON: &str = "on";
const OFF: &str = "off";
/// Interval at which gossip and this node's replicas are polled. Neither reports its changes.
const EVERY: Duration = Duration::from_secs(2);

/// What an operator wants of the index of a node.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct IndexRequest {
    pub rebuild: bool,
}

/// The settings of the search on a node.
pub struct SearchOptions {
    /// The settings of the index. `None`: the node indexes nothing, and sends its clients' searches
    /// to other nodes.
    pub index: Option<IndexOptions>,
}

/// The search on a running node.
pub struct NodeSearch {
    /// Finds messages for the clients and applications of this node.
    pub service: Arc<dyn SearchService>,
    nodes: Arc<ClusterNodes>,
    indexer: Option<Arc<Indexer>>,
    _local: Option<Arc<LocalSearch>>,
    _assignment: AbortOnDropHandle<()>,
}

impl NodeSearch {
    pub fn start(cluster: &Arc<Cluster>, options: SearchOptions) -> std::io::Result<Self> {
        let nodes = Arc::new(ClusterNodes {
            cluster: Arc::clone(cluster),
            off: RwLock::default(),
        });
        let cluster_port = Arc::clone(&cluster.cluster_port) as Arc<dyn ClusterPort>;
        let start = |options| Indexer::start(options, Arc::clone(&cluster.store)).map(Arc::new);
        let indexer = options.index.map(start).transpose()?;
        let local = indexer.clone().map(|indexer| {
            let (cluster_port, store) = (Arc::clone(&cluster_port), Arc::clone(&cluster.store));
            Arc::new(LocalSearch::new(
                indexer,
                cluster_port,
                nodes.clone(),
                store,
            ))
        });
        if let Some(local) = local.as_ref().map(Arc::downgrade) {
            let answerer = move |question: Bytes| {
                let local = local.upgrade();
                async move { local.ok_or(Code::Unavailable)?.answer(question).await }.boxed()
            };
            cluster.questions.serve(SEARCH, Arc::new(answerer));
        }
        let weak = indexer.as_ref().map(Arc::downgrade).unwrap_or_default();
        questions::serve(cluster, INDEX, move |request: IndexRequest| {
            answer_operator(weak.upgrade(), request)
        });
        let assignment = tokio::spawn(Arc::clone(&nodes).assign_shards(indexer.clone()));
        Ok(Self {
            service: Arc::new(ClusterSearch::new(cluster_port, nodes.clone())),
            nodes,
            indexer,
            _local: local,
            _assignment: AbortOnDropHandle::new(assignment),
        })
    }

    /// Removes from the files of the index the words of deleted messages, and of the shards that this
    /// node no longer indexes.
    pub async fn purge(&self) -> Result<(), Fault> {
        let Some(indexer) = &self.indexer else {
            return Ok(());
        };
        self.nodes.assign(indexer);
        if !indexer.purge().await {
            let detail = "the search index is behind or busy, or its disk is too full";
            return Err(Fault::new(Code::Unavailable, detail));
        }
        Ok(())
    }

    /// Whether the index of this node has documents of the group.
    ///
    /// # Errors
    /// When the index cannot be read.
    pub async fn has_documents_of(&self, group: GroupId) -> Result<bool, Fault> {
        let Some(indexer) = &self.indexer else {
            return Ok(false);
        };
        let unreadable = || Fault::new(Code::Unavailable, "the search index cannot be read now");
        indexer.has_documents_of(group).await.ok_or_else(unreadable)
    }

    /// Commits the index, so that the next start has nothing to catch up on, and stops indexing.
    /// Call it before the store closes.
    pub async fn stop(&self) {
        if let Some(indexer) = &self.indexer {
            indexer.commit().await;
            indexer.stop();
        }
    }
}

async fn answer_operator(
    indexer: Option<Arc<Indexer>>,
    request: IndexRequest,
) -> Result<IndexStatus, Fault> {
    let Some(indexer) = indexer else {
        return Ok(IndexStatus::default());
    };
    // The status counts only committed messages.
    indexer.committed_coverage().await;
    if request.rebuild {
        indexer.rebuild();
    }
    let status = tokio::task::spawn_blocking(move || indexer.status());
    status.await.map_err(|_| Code::Internal.into())
}

struct ClusterNodes {
    cluster: Arc<Cluster>,
    /// The nodes with `search = off`.
    off: RwLock<BTreeSet<NodeId>>,
}

impl ClusterNodes {
    fn indexing(&self, shard: &Shard) -> Vec<NodeId> {
        let (placement, off) = (self.cluster.view.placement(), self.off.read());
        indexing_nodes(&placement, shard, |node| off.contains(&node))
    }

    /// Whether this node has all groups of the shard.
    fn has_replica(&self, shard: &Shard) -> bool {
        if self.cluster.kept_slots(shard.id).is_some() {
            return true;
        }
        let (placement, me) = (self.cluster.view.placement(), self.cluster.me());
        let follower = self.cluster.follower(shard.id);
        placement.node(me).is_some_and(|me| me.follows_all)
            && follower.is_some_and(|follower| follower.status().watermark > 0)
    }

    /// Keeps the areas of the indexer up to date. Runs until the future is dropped.
    async fn assign_shards(self: Arc<Self>, indexer: Option<Arc<Indexer>>) {
        let (view, me) = (&self.cluster.view, self.cluster.me());
        if indexer.is_none() {
            self.off.write().insert(me);
        }
        if let Some(gossip) = &self.cluster.gossip
            && let Err(error) = gossip.set(KEY, if indexer.is_some() { ON } else { OFF })
        {
            tracing::warn!(%error, "cannot tell the other nodes whether this one indexes messages");
        }
        let mut changed = view.watch();
        loop {
            self.read_gossip();
            if let Some(indexer) = &indexer {
                self.assign(indexer);
            }
            let _ = tokio::time::timeout_at(view.next_beat(EVERY), changed.changed()).await;
        }
    }

    /// Updates `off` from gossip. Gossip forgets a dead node, but `off` keeps it, so that an outage
    /// does not move an index to another node.
    fn read_gossip(&self) {
        let Some(gossip) = &self.cluster.gossip else {
            return;
        };
        for (node, _) in self.cluster.view.placement().nodes() {
            if let Some(value) = gossip.state_of(node).get(KEY) {
                match value == OFF {
                    true => self.off.write().insert(node),
                    false => self.off.write().remove(&node),
                };
            }
        }
    }

    fn assign(&self, indexer: &Indexer) {
        let (view, me) = (&self.cluster.view, self.cluster.me());
        indexer.set_areas(self.areas(), view.short_of_disk().contains(&me));
    }

    fn areas(&self) -> Vec<Area> {
        let (placement, me) = (self.cluster.view.placement(), self.cluster.me());
        let copies = placement.shards().filter(|shard| self.has_replica(shard));
        let indexed = copies.filter(|shard| self.indexing(shard).contains(&me));
        let area = |shard: &Shard| Area {
            region: shard.region,
            slots: shard.slots,
        };
        indexed.map(area).collect()
    }
}

#[async_trait]
impl Nodes for ClusterNodes {
    fn nearest_indexing(&self, shard: &Shard) -> Vec<NodeId> {
        let (view, me) = (&self.cluster.view, self.cluster.me());
        let placement = view.placement();
        let region = placement.region_of_node(me);
        let mut nodes = self.indexing(shard);
        nodes.retain(|node| *node == me || view.alive(*node));
        // Spreads the load: the edges of a region do not all ask the same node first.
        let turn = me.0 as usize % nodes.len().max(1);
        nodes.rotate_left(turn);
        nodes.sort_by_key(|node| (*node != me, placement.region_of_node(*node) != region));
        nodes
    }

    fn may_answer(&self, shard: &Shard) -> bool {
        self.has_replica(shard) && self.cluster.has_lease(shard.id)
    }

    fn has_moved(&self, shard: &Shard, group: &GroupId) -> Result<bool, Fault> {
        let slots = self.cluster.kept_slots(shard.id);
        Ok(self.cluster.reads.moved(shard, group, slots)?.is_some())
    }

    async fn ask(&self, node: NodeId, question: Bytes) -> Result<Bytes, Fault> {
        let wait = limits::search::NODE_WAIT;
        self.cluster.ask(node, SEARCH, question, wait).await
    }
}
