//! Whether this node can serve clients, and what is wrong with the cluster.

use std::collections::BTreeSet;

use folkmoot_replication::meta::upgrade;
use folkmoot_replication::placement::outage::{Outage, shard_list, voter_without_space};
use folkmoot_wire::NodeId;

use super::Cluster;
use super::status::working_leader;

impl Cluster {
    /// Whether this node is `node`, or gossip reports it as alive.
    #[must_use]
    pub fn reaches(&self, node: NodeId) -> bool {
        node == self.shared.me || self.view.is_seen(node)
    }

    /// The nodes, regions and majorities that this node does not reach.
    #[must_use]
    pub fn outage(&self) -> Outage {
        Outage::of(&self.view.placement(), |node| self.reaches(node))
    }

    /// A warning that names the shards that refuse new messages because their voters are short of
    /// disk space. `None` if there are none.
    #[must_use]
    pub fn shards_without_space(&self) -> Option<String> {
        let (placement, short) = (self.view.placement(), self.view.short_of_disk());
        let is_alive = |node| self.view.alive(node);
        let shards = placement.shards();
        let full = shards.filter(|shard| voter_without_space(shard, &short, is_alive).is_some());
        let full: BTreeSet<_> = full.map(|shard| shard.id).collect();
        (!full.is_empty()).then(|| {
            let shards = shard_list(&full);
            format!("no majority with free disk space for {shards}: the groups there refuse new messages")
        })
    }

    /// How far the system clock is from those of the other nodes, in milliseconds; `None`: too few
    /// of them answer.
    #[must_use]
    pub fn clock_off_ms(&self) -> Option<i64> {
        self.clock_sync.system_off()
    }

    /// What is wrong with the system clock, although the node works.
    #[must_use]
    pub fn clock_warning(&self) -> Option<String> {
        self.clock_sync.warning()
    }

    /// Describes each reason why replicas on this node do not vote.
    #[must_use]
    pub fn waits_to_vote(&self) -> Vec<String> {
        self.reconciler.vote_eligibility.troubles()
    }

    /// The reasons why this node should receive no new clients; empty if it is ready. A stopped
    /// shard on which this node does not vote is no reason while other shards work: the loss of one
    /// region must not take the other regions out of service.
    #[must_use]
    pub fn unready(&self) -> Vec<String> {
        let placement = self.view.placement();
        let mut reasons = Vec::new();
        if placement.state().nodes.is_empty() {
            reasons.push("this node does not know its cluster yet".to_owned());
        } else if upgrade::is_pending(placement.state()) {
            reasons.push(self.shared.meta.upgrade_obstacle());
        }
        if self.status.stopping.is_cancelled() {
            reasons.push("this node is stopping".to_owned());
        }
        let (mut leaderless, mut behind) = (BTreeSet::new(), BTreeSet::new());
        let mut votes = false;
        for replica in self.shared.local_replicas.all() {
            // A replica that only copies the shard serves nobody yet.
            let shard = placement.shard(replica.id);
            if !shard.is_some_and(|shard| shard.voters.contains(&self.shared.me)) {
                continue;
            }
            votes = true;
            if working_leader(&self.view, self.shared.me, &replica.raft).is_none() {
                leaderless.insert(replica.id);
            } else if replica.raft.backlog() > 0 || replica.is_setting_up() {
                behind.insert(replica.id);
            }
        }
        if !votes {
            let all: BTreeSet<_> = placement.shards().map(|shard| shard.id).collect();
            if all.is_subset(self.outage().stopped_shards()) {
                leaderless = all;
            }
        }
        if !leaderless.is_empty() {
            let shards = shard_list(&leaderless);
            reasons.push(format!("no leader with a majority for {shards}"));
        }
        if !behind.is_empty() {
            let shards = shard_list(&behind);
            reasons.push(format!("this node is still catching up with {shards}"));
        }
        let clock = self.clock_sync.trouble(&self.shared.stamps);
        reasons.extend(clock.map(|trouble| trouble.to_string()));
        reasons.extend(self.waits_to_vote());
        reasons
    }
}
