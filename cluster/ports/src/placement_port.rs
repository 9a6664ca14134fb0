//! Where this node is in the cluster, and the state of the meta shard.

use std::sync::Arc;

use async_trait::async_trait;
use folkmoot_replication::meta::creators::is_setting_paused;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::proto::{MetaOutcome, meta_command};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, RegionId};

/// The nodes, shards and settings of the cluster.
#[async_trait]
pub trait PlacementPort: Send + Sync + 'static {
    /// The id of this node.
    fn node(&self) -> NodeId;

    /// The region of this node.
    fn region(&self) -> String;

    /// The id of the cluster, in hex.
    fn cluster(&self) -> String;

    /// The nodes and shards of the cluster.
    fn placement(&self) -> Arc<Placement>;

    /// Whether it is worth calling this node: gossip does not report it as dead.
    fn is_alive(&self, _: NodeId) -> bool {
        true
    }

    /// Whether this node must send nothing new to the address that it has taken from the shared
    /// setting `key`, because the owner who set that address has left.
    fn is_address_paused(&self, key: &str) -> bool {
        is_setting_paused(self.placement().state(), key)
    }

    /// Waits until the meta state in the placement has a version above `_version`. Without a
    /// cluster, this never returns.
    async fn placement_newer_than(&self, _version: u64) {
        std::future::pending().await
    }

    /// The shard that stores the group, as far as this node knows. `None`: it knows no such shard.
    fn home_of(&self, group: &GroupId) -> Option<Shard>;

    /// Whether this node may keep on disk what has its home in `region`.
    fn may_store(&self, region: RegionId) -> bool {
        self.placement().may_store(self.node(), region)
    }

    /// Changes the state of the meta shard. Without a cluster, this always fails.
    ///
    /// # Errors
    /// The refusal, or when the meta shard has no leader.
    async fn change_cluster(&self, _: meta_command::Op) -> Result<MetaOutcome, Fault> {
        Err(Code::Unavailable.into())
    }
}
