//! Stops the parts of a node that work with the other nodes.

use folkmoot_storage::StoreError;
use folkmoot_wire::{ShardId, limits};
use futures_util::future::join_all;
use tokio::time::timeout;

use super::Cluster;
use crate::leader::succession;

impl Cluster {
    /// Hands each shard that this node leads to another voter. From now on the node is not ready,
    /// and the cluster gives it no shards to lead.
    pub async fn hand_over(&self) {
        self.status.stopping.cancel();
        let replicas = self.shared.local_replicas.all().into_iter();
        let replicas = replicas.map(|replica| (replica.id, replica.raft));
        let meta = self.shared.meta.raft().map(|raft| (ShardId::META, raft));
        let transfers = replicas.chain(meta).map(|(shard, raft)| async move {
            succession::hand_over(&self.view, shard, &raft).await;
        });
        if timeout(limits::HAND_OVER, join_all(transfers))
            .await
            .is_err()
        {
            tracing::warn!("some shards have no new leader yet: their voters will elect one");
        }
    }

    /// Whether this node's disk has messages that it accepted while the home of their group was
    /// unreachable, and has not handed over yet.
    #[must_use]
    pub fn has_accepted_messages(&self) -> bool {
        self.cluster_port.store_and_forward.stores_any()
    }

    /// Sends the queued read cursors, leaves gossip and ends all tasks. With `goodbye`, it also
    /// hands over leadership and tells the other nodes that this node leaves.
    pub async fn leave(&self, goodbye: bool) {
        self.cluster_port
            .cursors
            .finish(&self.shared.router, &self.shared.read_router)
            .await;
        if goodbye {
            // An election may have chosen this node while its clients left.
            self.hand_over().await;
        }
        if let Some(gossip) = &self.gossip {
            if goodbye {
                let _ = gossip.leave().await;
            }
            gossip.stop().await;
        }
        self.reconciler.end().await;
        self.stop.cancel();
    }

    /// Closes the connections to other nodes, and the stores. Call [`Cluster::leave`]
    /// first.
    ///
    /// # Errors
    /// When a store does not close.
    pub async fn close(&self) -> Result<(), StoreError> {
        self.peers.close().await;
        self.tasks.close();
        self.tasks.wait().await;
        let journal = self.journal.close();
        self.store.sync()?;
        self.store.close().and(journal)
    }

    /// Ends all tasks at once, without a write or a goodbye. The simulator kills a
    /// node in this way, because its nodes share one process.
    pub async fn halt(&self) {
        self.stop.cancel();
        if let Some(gossip) = &self.gossip {
            gossip.stop().await;
        }
        self.reconciler.end().await;
    }
}
