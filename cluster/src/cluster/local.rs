//! What this node can tell without asking another one.

use std::sync::Arc;

use folkmoot_consensus::RaftShard;
use folkmoot_ports::archive::ArchiveCounts;
use folkmoot_ports::push::Connected;
use folkmoot_wire::{NodeId, ShardId, UserId};

use super::Cluster;
use crate::follow::followers::FollowHandle;
use crate::replica::change_feed::FeedHandle;
use crate::replica::local_replica::LocalReplica;
use crate::replica::slot_ownership::OwnedSlots;

/// Figures of this node, for metrics and reports.
#[derive(Debug)]
pub struct Figures {
    /// Shards whose lease had expired at the last check.
    pub expired_leases: usize,
    /// Accepted messages that this node stores or shows.
    pub tentative: usize,
    /// What has happened to accepted messages since the start, by name.
    pub tentative_counts: [(&'static str, u64); 3],
    /// Online users in the shards that this node leads.
    pub online: usize,
    /// Since when these shards have kept something that has expired, in milliseconds since 1970.
    pub overdue_since_ms: Option<u64>,
}

impl Cluster {
    /// What this node has done with the bucket of the archive.
    #[must_use]
    pub fn archive_counts(&self) -> ArchiveCounts {
        self.shared.archive.counts()
    }

    /// Why this node cannot read or write the archive now. Only for operators.
    #[must_use]
    pub fn archive_failures(&self) -> Vec<String> {
        self.shared.archive.failures()
    }

    /// The id of this node.
    #[must_use]
    pub fn me(&self) -> NodeId {
        self.shared.me
    }

    /// The time of this node, in milliseconds since 1970.
    #[must_use]
    pub fn wall_ms(&self) -> u64 {
        self.shared.stamps.wall_ms()
    }

    /// Whether this node leads a shard, which may be the meta shard.
    #[must_use]
    pub fn leads(&self, shard: ShardId) -> bool {
        match shard {
            ShardId::META => self.shared.meta.leads(),
            shard => self.shared.local_replicas.leader(shard) == Some(self.me()),
        }
    }

    /// The replicas on this node, without that of the meta shard.
    #[must_use]
    pub fn replicas(&self) -> Vec<LocalReplica> {
        self.shared.local_replicas.all()
    }

    /// One of these replicas.
    #[must_use]
    pub fn replica(&self, shard: ShardId) -> Option<LocalReplica> {
        self.shared.local_replicas.get(shard)
    }

    /// This node's member of the Raft group of a shard, which may be the meta shard.
    #[must_use]
    pub fn raft_of(&self, shard: ShardId) -> Option<Arc<RaftShard>> {
        self.shared.raft_of(shard)
    }

    /// The slots that the replica of a shard keeps on this node.
    #[must_use]
    pub fn kept_slots(&self, shard: ShardId) -> Option<OwnedSlots> {
        self.shared.local_replicas.kept(shard)
    }

    /// The feed of a shard, once it has started.
    #[must_use]
    pub fn feed(&self, shard: ShardId) -> Option<FeedHandle> {
        self.shared.feeds.get(shard)
    }

    /// The follower of a shard, if this node follows it.
    #[must_use]
    pub fn follower(&self, shard: ShardId) -> Option<FollowHandle> {
        self.shared.followers.get(shard)
    }

    /// Whether this node may still serve its copy of a shard.
    #[must_use]
    pub fn has_lease(&self, shard: ShardId) -> bool {
        self.shared.leases.check(shard).is_ok()
    }

    /// Whether a user has a session in use, if this node leads the user's home.
    #[must_use]
    pub fn connected(&self, user: &UserId) -> Connected {
        self.cluster_port.presences.connected(user)
    }

    /// The current figures.
    #[must_use]
    pub fn figures(&self) -> Figures {
        let port = &self.cluster_port;
        Figures {
            expired_leases: self.shared.leases.not_served(),
            tentative: port.store_and_forward.waiting(),
            tentative_counts: port.store_and_forward.counts(),
            online: port.presences.online(),
            overdue_since_ms: self.reconciler.cuts.overdue_since_ms(),
        }
    }
}
