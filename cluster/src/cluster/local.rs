//! Accessors for this node's local state, which need no request to another node.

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

/// Current counts of this node, for metrics and reports.
#[derive(Debug)]
pub struct Figures {
    /// Number of shards whose lease had expired at the last check.
    pub expired_leases: usize,
    /// Number of tentative messages that this node stores or shows. Such messages wait for the
    /// unreachable home of their group.
    pub tentative: usize,
    /// Named counters of what has happened to tentative messages since the node started.
    pub tentative_counts: [(&'static str, u64); 3],
    /// Number of online users in the shards that this node leads.
    pub online: usize,
    /// Since when the shards that this node leads have held expired data, in milliseconds since
    /// 1970.
    pub overdue_since_ms: Option<u64>,
}

impl Cluster {
    /// Counters of this node's operations on the archive's bucket.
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

    /// This node's replica of a shard, if it has one. `None` for the meta shard.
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

    /// Whether this node's lease for a shard is valid, so that it may still serve its replica.
    #[must_use]
    pub fn has_lease(&self, shard: ShardId) -> bool {
        self.shared.leases.check(shard).is_ok()
    }

    /// Whether a user has a session in use. Known only if this node leads the user's home shard.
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
