//! Renews the leases that allow this node to serve groups from its own replica.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use folkmoot_ports::EdgePort;
use folkmoot_wire::ShardId;
use futures_util::future::join;
use futures_util::stream::{self, StreamExt};

use crate::shared::Shared;

/// Maximum number of leases that are renewed concurrently.
const AT_ONCE: usize = 8;

/// Renews the leases of this node.
pub struct LeaseRenewal {
    pub(crate) shared: Arc<Shared>,
    pub(crate) edge_port: Weak<dyn EdgePort>,
}

impl LeaseRenewal {
    /// Runs until the node stops.
    pub async fn run(self) {
        // Watch for expiries concurrently, because a renewal blocks for seconds if a home does not
        // answer.
        let Shared { leases, view, .. } = &*self.shared;
        let expiries = leases.watch(view, || self.shards(), |shard| self.suspend_sessions(shard));
        join(self.renew_periodically(), expiries).await;
    }

    async fn renew_periodically(&self) {
        // The shards whose lease had expired at the last check.
        let mut ended = BTreeSet::new();
        loop {
            let (leases, shards) = (&self.shared.leases, self.shards());
            stream::iter(&shards)
                .for_each_concurrent(AT_ONCE, |shard| self.renew(*shard))
                .await;
            ended.retain(|shard| shards.contains(shard));
            for shard in shards {
                self.check_lease(shard, &mut ended);
            }
            leases.note_not_served(ended.len());
            leases
                .wait_for_next_renewal(&self.shared.view, || self.all_shards())
                .await;
        }
    }

    /// All shards except the meta shard. This node has a replica of each, or may have one soon.
    fn all_shards(&self) -> Vec<ShardId> {
        let placement = self.shared.view.placement();
        placement.shards().map(|shard| shard.id).collect()
    }

    /// The shards of which this node has a replica.
    fn shards(&self) -> BTreeSet<ShardId> {
        let voted = self
            .shared
            .local_replicas
            .all()
            .into_iter()
            .map(|voter| voter.id);
        voted.chain(self.shared.followers.shards()).collect()
    }

    async fn renew(&self, shard: ShardId) {
        let placement = self.shared.view.placement();
        let Some(home) = placement.shard(shard) else {
            return;
        };
        // The leader may have lost its leadership right after it received the proposal,
        // so the lease counts from before the call.
        let asked = self.shared.leases.now();
        if self.shared.router.propose(home, Vec::new()).await.is_ok() {
            self.shared.leases.renew(shard, asked);
        }
    }

    /// Logs when the lease of a shard has expired or is valid again, and updates `ended`, the
    /// shards without a valid lease. While the lease is expired, suspends deliveries from the
    /// shard's groups to sessions.
    fn check_lease(&self, shard: ShardId, ended: &mut BTreeSet<ShardId>) {
        if !self.shared.leases.has_ended(shard) {
            if ended.remove(&shard) {
                tracing::info!(
                    shard = shard.0,
                    "the home answers again: this node serves the groups of this shard"
                );
            }
            return;
        }
        if !ended.insert(shard) {
            // A voter whose lease ends later may have confirmed sessions since the last round.
            if let Some(edge_port) = self.edge_port.upgrade() {
                edge_port.reauthorize(&|group| self.shared.view.is_home(group, shard));
            }
            return;
        }
        tracing::warn!(
            shard = shard.0,
            seconds = self.shared.leases.time().as_secs(),
            "the home did not answer within authority_lease: this node no longer serves the groups of this shard"
        );
        // The lease may have expired before this node had a replica, or a voter with a later lease
        // may have confirmed the sessions since then.
        self.suspend_sessions(shard);
    }

    /// Stops deliveries from the shard's groups to sessions until it is known whether their users
    /// are still members. New requests are refused.
    fn suspend_sessions(&self, shard: ShardId) {
        if let Some(edge_port) = self.edge_port.upgrade() {
            edge_port.replaced(&|group| self.shared.view.is_home(group, shard));
        }
    }
}
