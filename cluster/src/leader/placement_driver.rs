//! The placement loop: the leader of the meta shard plans from what gossip and the
//! nodes report, and sends each step to the meta shard or to a shard's leader.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_gossip::MemberState;
use folkmoot_replication::meta::supports;
use folkmoot_replication::placement::Placement;
use folkmoot_replication::placement::plan::{Action, Health, View, lost_without, plan, to_remove};
use folkmoot_replication::preview::preview;
use folkmoot_wire::proto::{
    LeadShard, MoveShard, NodeStatus, RemoveNode, meta_command, node_request,
};
use folkmoot_wire::{Fault, NodeId, ShardId, limits, version};
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};

use crate::deps::StatusSource;
use crate::peers::rpc_client::Class;
use crate::replica::local_replica::hand_over;
use crate::shared::Shared;
use crate::write::apply_version::{check_all, check_living};

/// For each node: since when it is up or down, as this node sees it, and the apply version
/// that it last reported.
#[derive(Default)]
pub struct NodeHistory {
    /// For each node, whether it is up, and since when that has been so.
    up: Mutex<BTreeMap<NodeId, (bool, Instant)>>,
    apply_versions: Mutex<BTreeMap<NodeId, u32>>,
}

impl NodeHistory {
    /// Notes which nodes are up now.
    pub fn record_liveness(&self, nodes: impl Iterator<Item = (NodeId, bool)>) {
        let now = Instant::now();
        let nodes: BTreeMap<NodeId, bool> = nodes.collect();
        self.apply_versions
            .lock()
            .retain(|node, _| nodes.contains_key(node));
        let mut seen = self.up.lock();
        seen.retain(|node, _| nodes.contains_key(node));
        for (node, up) in nodes {
            let since = seen.entry(node).or_insert((up, now));
            if since.0 != up {
                *since = (up, now);
            }
        }
    }

    /// The health of a node. An unknown node counts as having just come up.
    #[must_use]
    pub fn health(&self, node: NodeId) -> Health {
        let millis = |since: Instant| u64::try_from(since.elapsed().as_millis()).unwrap_or(0);
        match self.up.lock().get(&node) {
            Some((true, since)) => Health::Up(millis(*since)),
            Some((false, since)) => Health::Gone(millis(*since)),
            None => Health::Up(0),
        }
    }

    /// Notes the apply versions in these reports. For a node that does not answer, its last
    /// report counts.
    fn record_versions(&self, statuses: &[NodeStatus]) {
        let build = |status: &NodeStatus| (NodeId(status.node), status.apply_version);
        self.apply_versions
            .lock()
            .extend(statuses.iter().map(build));
    }

    /// The nodes that are up and have an older apply version than another node that is up.
    fn outdated_nodes(&self) -> BTreeSet<NodeId> {
        let (apply_versions, there) = (self.apply_versions.lock(), self.up.lock());
        let is_up = |node: &NodeId| there.get(node).is_some_and(|(up, _)| *up);
        let up = apply_versions.iter().filter(|(node, _)| is_up(node));
        let newest = up.clone().map(|(_, knows)| *knows).max();
        let behind = up.filter(|(_, knows)| Some(**knows) < newest);
        behind.map(|(node, _)| *node).collect()
    }
}

/// Drives the placement of shards while this node leads the meta shard.
pub struct PlacementDriver {
    pub(crate) shared: Arc<Shared>,
    /// A voter that is unreachable for this long is replaced.
    pub(crate) replace_after: Duration,
    /// The status of this node.
    pub(crate) status: Arc<dyn StatusSource>,
    /// Since when each node has been up or down, and its apply version.
    pub(crate) seen: NodeHistory,
}

impl PlacementDriver {
    /// Runs until the node stops.
    pub async fn run(self: Arc<Self>) {
        loop {
            let placement = self.shared.view.placement();
            self.record_liveness(&placement);
            if self.shared.meta.leads() {
                self.take_steps(&placement).await;
                if let Err(fault) = self.raise_apply_version(&placement).await {
                    tracing::debug!(%fault, "cannot raise the apply version of the meta shard now: trying again");
                }
            }
            sleep_until(self.shared.view.next_beat(limits::PLACEMENT_EVERY)).await;
        }
    }

    /// Records which nodes are up now. An operator's command calls this too, because a node may
    /// have come up or died since the last periodic check.
    fn record_liveness(&self, placement: &Placement) {
        let is_up = |node| node == self.shared.me || self.shared.view.is_seen(node);
        self.seen
            .record_liveness(placement.nodes().map(|(node, _)| (node, is_up(node))));
    }

    /// Raises the meta shard's apply version to that of the last release once all its voters
    /// support it, and to the newest one once all voters and live nodes support that. Dead voters
    /// count too: one that returned with an older build would drop newer commands, and diverge from
    /// the others.
    async fn raise_apply_version(&self, placement: &Placement) -> Result<(), Fault> {
        let (shared, state) = (&self.shared, placement.state());
        // A call to a dead voter would delay the next steps of the placement.
        if supports(state, version::APPLY) || !shared.meta.dead_voters().is_empty() {
            return Ok(());
        }
        let raise = |version| shared.change_meta(meta_command::Op::RaiseApplyVersion(version));
        let voters = BTreeSet::from_iter(shared.meta.may_vote());
        if !supports(state, version::APPLY_LAST_RELEASE) {
            check_all(&shared.peers, voters.clone(), version::APPLY_LAST_RELEASE).await?;
            raise(version::APPLY_LAST_RELEASE).await?;
        }
        check_all(&shared.peers, voters, version::APPLY).await?;
        check_living(&shared.peers, &shared.view, version::APPLY).await?;
        raise(version::APPLY).await.map(drop)
    }

    async fn take_steps(&self, placement: &Placement) {
        let statuses = self.statuses(placement).await;
        let (mut leaders, barred) = (leaders(&statuses), nodes_barred_from_leading(&statuses));
        leaders.insert(ShardId::META, self.shared.me);
        let millis = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        let health = |node| match self.seen.health(node) {
            // Treat a node that must not lead as just started, so that it is not chosen: it would
            // only hand the leadership over again.
            Health::Up(_) if barred.contains(&node) => Health::Up(0),
            health => health,
        };
        self.seen.record_versions(&statuses);
        let (actions, gone) = {
            let view = View {
                placement,
                health: &health,
                leaders: &leaders,
                replace_after_ms: millis(self.replace_after),
                lead_after_ms: millis(limits::LEAD_AFTER),
                behind: &self.seen.outdated_nodes(),
            };
            let said_goodbye = |node| self.shared.view.state_of(node) == Some(MemberState::Left);
            (plan(&view), to_remove(&view, said_goodbye))
        };
        for NodeId(node) in gone {
            let remove = meta_command::Op::RemoveNode(RemoveNode { node });
            if let Err(fault) = self.shared.change_meta(remove).await {
                tracing::info!(node, %fault, "cannot remove a temporary node: trying again later");
                break;
            }
            tracing::info!(node, "removed a temporary node that is gone");
        }
        for action in actions {
            tracing::info!(?action, "placement step");
            let (shard, done) = match action {
                Action::Move {
                    shard,
                    change,
                    next,
                } => (shard, self.start_move(shard, change, &next).await),
                Action::Lead { shard, to } => match leaders.get(&shard) {
                    Some(leader) => (shard, self.transfer_leadership(shard, *leader, to).await),
                    None => continue,
                },
            };
            if let Err(fault) = done {
                tracing::info!(shard = shard.0, %fault, "this placement step failed: trying again later");
            }
        }
    }

    /// Describes each loss that the cluster would no longer survive without a node. Empty if there
    /// is none.
    #[must_use]
    pub fn lost_without(&self, node: NodeId) -> Vec<String> {
        let placement = self.shared.view.placement();
        self.record_liveness(&placement);
        let health = |node| self.seen.health(node);
        let view = View {
            placement: &placement,
            health: &health,
            leaders: &BTreeMap::new(),
            replace_after_ms: u64::MAX,
            lead_after_ms: 0,
            behind: &BTreeSet::new(),
        };
        lost_without(&view, node)
    }

    /// Predicts the final placement after this command, which is slow with thousands of shards.
    /// `statuses` are the reports of the nodes that answer.
    ///
    /// # Errors
    /// When the meta shard would refuse the command.
    pub fn preview(
        &self,
        placement: &Placement,
        statuses: &[NodeStatus],
        op: meta_command::Op,
    ) -> Result<Placement, Fault> {
        self.record_liveness(&self.shared.view.placement());
        self.seen.record_versions(statuses);
        let view = View {
            placement,
            health: &|node| self.seen.health(node),
            leaders: &leaders(statuses),
            replace_after_ms: u64::try_from(self.replace_after.as_millis()).unwrap_or(u64::MAX),
            // Plan no changes of leaders, because they move no data.
            lead_after_ms: u64::MAX,
            behind: &self.seen.outdated_nodes(),
        };
        preview(&view, op)
    }

    /// The status of each live node, with the shards on which it votes.
    async fn statuses(&self, placement: &Placement) -> Vec<NodeStatus> {
        let ask = |node: NodeId| async move {
            if node == self.shared.me {
                return Some(self.status.votes());
            }
            self.shared.peers.votes_of(node, Class::Live).await.ok()
        };
        let alive = placement.nodes().map(|(id, _)| id);
        let alive = alive.filter(|id| self.shared.view.alive(*id));
        join_all(alive.map(ask))
            .await
            .into_iter()
            .flatten()
            .collect()
    }

    async fn start_move(&self, shard: ShardId, change: u64, next: &[NodeId]) -> Result<(), Fault> {
        let to = MoveShard {
            shard: shard.0,
            change,
            next: next.iter().map(|node| node.0).collect(),
        };
        let op = meta_command::Op::MoveShard(to);
        self.shared.change_meta(op).await.map(|_| ())
    }

    /// Makes `leader` hand the leadership of a shard to the node `to`.
    async fn transfer_leadership(
        &self,
        shard: ShardId,
        leader: NodeId,
        to: NodeId,
    ) -> Result<(), Fault> {
        let lead = LeadShard {
            shard: shard.0,
            to: to.0,
        };
        if leader == self.shared.me {
            let raft = self.shared.raft_of(shard);
            return hand_over(raft, to).await;
        }
        let request = node_request::Request::LeadShard(lead);
        let call =
            self.shared
                .peers
                .call_living(leader, Class::Live, request, limits::RPC_DEADLINE);
        call.await.map(|_| ())
    }
}

/// The leader of each shard, according to the nodes' own reports. If two nodes claim a shard, the
/// one with the later term wins.
fn leaders(statuses: &[NodeStatus]) -> BTreeMap<ShardId, NodeId> {
    let mut leaders: BTreeMap<ShardId, (u64, NodeId)> = BTreeMap::new();
    for status in statuses {
        for shard in status
            .shards
            .iter()
            .filter(|s| s.voter && s.leader == status.node)
        {
            let claim = (shard.term, NodeId(status.node));
            let held = leaders.entry(ShardId(shard.shard)).or_insert(claim);
            *held = claim.max(*held);
        }
    }
    let leaders = leaders.into_iter();
    leaders.map(|(shard, (_, node))| (shard, node)).collect()
}

/// Nodes that must not lead, for example because of a wrong clock.
fn nodes_barred_from_leading(statuses: &[NodeStatus]) -> Vec<NodeId> {
    let off = statuses.iter().filter(|status| status.must_not_lead);
    off.map(|status| NodeId(status.node)).collect()
}
