//! The status that this node reports to operators and to other nodes.

use std::sync::{Arc, OnceLock, Weak};

use folkmoot_chat::applied;
use folkmoot_consensus::{RaftShard, Sequencer};
use folkmoot_ports::EdgePort;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{NodeStatus, ShardStatus};
use folkmoot_wire::{NodeId, version};
use tokio_util::sync::CancellationToken;

use crate::deps::StatusSource;
use crate::health::clock_sync::{ClockProblem, ClockSync};
use crate::health::vote_eligibility::VoteEligibility;
use crate::leader::event_stream::EventProgress;
use crate::shared::Shared;
use crate::view::ClusterView;

/// Reports the status of this node.
pub(super) struct StatusReporter {
    pub(super) shared: Arc<Shared>,
    pub(super) started_ms: u64,
    pub(super) clock_sync: Arc<ClockSync>,
    pub(super) vote_eligibility: Arc<VoteEligibility>,
    /// The edge (the side of this node that serves clients). Set when the cluster starts.
    pub(super) edge_port: OnceLock<Weak<dyn EdgePort>>,
    pub(super) events: Arc<EventProgress>,
    /// Cancelled when a clean stop begins.
    pub(super) stopping: CancellationToken,
}

/// The leader of a shard, if it can commit as far as this replica can tell. With three voters, this
/// replica and a leader that it hears from are already a majority. With more voters, gossip must
/// report enough of the others as alive.
pub(super) fn working_leader(view: &ClusterView, me: NodeId, raft: &RaftShard) -> Option<NodeId> {
    let leader = raft.confirmed_leader()?;
    let voters = raft.status().voters;
    let is_alive = |node: &&NodeId| [me, leader].contains(*node) || view.alive(**node);
    let has_majority = voters.iter().filter(is_alive).count() > voters.len() / 2;
    (leader == me || has_majority).then_some(leader)
}

impl StatusSource for StatusReporter {
    fn status(&self) -> NodeStatus {
        self.report(|_| true)
    }

    fn votes(&self) -> NodeStatus {
        self.report(|shard| self.shared.local_replicas.get(shard.id).is_some())
    }
}

impl StatusReporter {
    fn report(&self, is_listed: impl Fn(&Shard) -> bool) -> NodeStatus {
        let placement = self.shared.view.placement();
        let shards = placement
            .shards()
            .filter(|shard| is_listed(shard))
            .map(|shard| self.shard_status(shard))
            .collect();
        let edge_port = self.edge_port.get().and_then(Weak::upgrade);
        let sessions = edge_port.map_or_else(Default::default, |edge_port| edge_port.sessions());
        NodeStatus {
            node: self.shared.me.0,
            shards,
            sessions_quic: sessions.quic,
            sessions_ws: sessions.websocket,
            uptime_ms: self.shared.stamps.wall_ms().saturating_sub(self.started_ms),
            must_not_lead: self
                .clock_sync
                .trouble(&self.shared.stamps)
                .is_some_and(ClockProblem::bars_from_leading)
                || !self.vote_eligibility.troubles().is_empty()
                || self.stopping.is_cancelled(),
            apply_version: version::APPLY,
            consumers: self.events.status(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
        }
    }

    fn shard_status(&self, shard: &Shard) -> ShardStatus {
        let feed = self
            .shared
            .feeds
            .get(shard.id)
            .map(|feed| *feed.status().borrow());
        let feed = feed.unwrap_or_default();
        let mut status = ShardStatus {
            shard: shard.id.0,
            followers: feed.followers as u32,
            followed: feed.watermark,
            ..ShardStatus::default()
        };
        let follower = self.shared.followers.get(shard.id);
        let upstream = follower.and_then(|follower| follower.status().upstream);
        status.upstream = upstream.map_or(0, |node| node.0);
        if let Some(voter) = self.shared.local_replicas.get(shard.id) {
            let raft = voter.raft.status();
            status.voter = true;
            let leader = working_leader(&self.shared.view, self.shared.me, &voter.raft);
            status.leader = leader.map_or(0, |node| node.0);
            status.term = raft.term;
            status.last_log = raft.last_log;
            status.last_applied = raft.last_applied;
            let applied = applied(&*self.shared.store, shard.id).ok().flatten();
            status.apply_version = applied.map_or(0, |applied| applied.apply_version);
        } else {
            let leader = self.shared.view.leader(shard.id);
            let leader =
                leader.filter(|node| shard.voters.contains(node) && self.shared.view.alive(*node));
            status.leader = leader.map_or(0, |node| node.0);
        }
        status
    }
}
