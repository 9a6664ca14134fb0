//! Collects the state of all nodes, either from what this node knows or by asking each of them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions::{self, WAIT};
use folkmoot_node_core::boot::Running;
use folkmoot_node_core::edge_directory::Published;
use folkmoot_ops::Kind;
use folkmoot_replication::placement::Placement;
use folkmoot_replication::placement::outage::Outage;
use folkmoot_wire::proto::{ConsumerStatus, NodeStatus};
use folkmoot_wire::{NodeId, ShardId};
use futures_util::future::{join, join_all};
use tokio::time::timeout;

use crate::report::answers::{self, ArrivedGroups, Calls, CallsByName, Disk, NodeReport, Wanted};
use crate::words::node_name;

/// The answers of the nodes at one moment.
#[derive(Default)]
pub(crate) struct Survey {
    pub placement: Arc<Placement>,
    /// The status of each node that has answered.
    pub statuses: BTreeMap<NodeId, NodeStatus>,
    /// The report of each node that sent one. Nodes of older versions send none.
    pub reports: BTreeMap<NodeId, NodeReport>,
    /// The nodes that were not asked, and that gossip reports as alive.
    pub taken_as_alive: BTreeSet<NodeId>,
    /// According to gossip, `short_of_disk` has the nodes that are short of disk space, and
    /// `located` the nodes that have a `location`.
    pub short_of_disk: BTreeSet<NodeId>,
    pub located: BTreeSet<NodeId>,
    pub is_development: bool,
    pub has_backup: bool,
    /// When the survey was taken, in milliseconds since 1970.
    pub now_ms: u64,
}

impl Survey {
    fn without_answers(running: &Running, placement: Arc<Placement>) -> Self {
        let nodes = placement.nodes().map(|(id, _)| id);
        let is_located = |id: &NodeId| Published::of(&running.node, *id).location.is_some();
        let located = nodes.filter(is_located).collect();
        let short = running.node.cluster.view.short_of_disk();
        Self {
            placement,
            located,
            short_of_disk: short.iter().copied().collect(),
            is_development: running.identity.kind == Kind::Development,
            has_backup: running.backups.figures().is_on,
            now_ms: running.node.cluster.wall_ms(),
            ..Self::default()
        }
    }

    /// Builds a survey from what this node already knows, without sending requests or waiting.
    pub(crate) fn of_this_node(running: &Running) -> Self {
        let cluster = &running.node.cluster;
        let placement = cluster.view.placement();
        let nodes = placement.nodes().map(|(id, _)| id);
        let taken_as_alive = nodes.filter(|id| cluster.reaches(*id)).collect();
        Self {
            taken_as_alive,
            reports: BTreeMap::from([(cluster.me(), crate::report::brief(running))]),
            ..Self::without_answers(running, placement)
        }
    }

    /// Builds a survey by asking all nodes. Waits at most [`WAIT`] for their answers.
    pub(crate) async fn of_all(
        running: &Running,
        placement: Arc<Placement>,
        wanted: Wanted,
    ) -> Self {
        let cluster = &running.node.cluster;
        let nodes: Vec<NodeId> = placement.nodes().map(|(id, _)| id).collect();
        let mut calls = Vec::new();
        for node in &nodes {
            calls.push(status_of(cluster, *node));
        }
        let reports = questions::ask_all::<NodeReport>(cluster, answers::NODE, &wanted);
        let (statuses, mut reports) = join(join_all(calls), reports).await;
        let mut survey = Self::without_answers(running, placement);
        for (node, status) in nodes.into_iter().zip(statuses) {
            let report = reports.remove(&node).and_then(Result::ok);
            survey.statuses.extend(status.map(|status| (node, status)));
            survey.reports.extend(report.map(|report| (node, report)));
        }
        survey
    }

    /// Asks the other nodes for their reports, and adds only the results of their last calls to
    /// external systems.
    pub(crate) async fn add_later_calls(&mut self, cluster: &Cluster) {
        let wanted = Wanted::default();
        let reports = questions::ask_all::<NodeReport>(cluster, answers::NODE, &wanted).await;
        for (node, report) in reports {
            if let Ok(report) = report {
                self.reports.entry(node).or_insert(report.only_calls());
            }
        }
    }

    /// Whether the node has sent its status or, if it was not asked, is alive according to gossip.
    pub(crate) fn has_answered(&self, node: NodeId) -> bool {
        self.statuses.contains_key(&node) || self.taken_as_alive.contains(&node)
    }

    pub(crate) fn outage(&self) -> Outage {
        Outage::of(&self.placement, |node| self.has_answered(node))
    }

    pub(crate) fn name(&self, node: NodeId) -> String {
        let record = self.placement.node(node);
        record.map_or_else(|| node.to_string(), |record| node_name(node, record))
    }

    pub(crate) fn disk(&self, node: NodeId) -> Option<Disk> {
        self.reports.get(&node)?.disk
    }

    /// Whether the node has no replica, not even of the meta shard.
    pub(crate) fn is_empty(&self, node: NodeId) -> bool {
        let mut shards = self.placement.all_shards();
        !shards.any(|shard| shard.replicas.contains(&node))
    }

    /// The leader of the shard: of the nodes that claim to lead it, the one with the latest term.
    pub(crate) fn leader(&self, shard: ShardId) -> Option<NodeId> {
        let claims = self.statuses.iter().filter_map(|(node, status)| {
            let own = status.shards.iter().find(|own| own.shard == shard.0)?;
            (own.voter && own.leader == node.0).then_some((own.term, *node))
        });
        claims.max().map(|(_, node)| node)
    }

    /// The size of the largest replica of a shard.
    pub(crate) fn shard_bytes(&self, shard: ShardId) -> Option<u64> {
        let reports = self.reports.values();
        let copies = reports.filter_map(|report| report.shard_bytes.get(&shard.0));
        copies.max().copied()
    }

    pub(crate) fn entries_per_minute(&self, shard: ShardId) -> Option<f64> {
        let report = self.reports.get(&self.leader(shard)?)?;
        report.entries_per_minute.get(&shard.0).copied()
    }

    /// Lists the `problems` of all reports, as in "node eu-1 cannot write; node us-1 cannot list".
    /// Returns `None` if there are none.
    pub(crate) fn describe(&self, problems: fn(&NodeReport) -> Vec<String>) -> Option<String> {
        let mut lines = Vec::new();
        for (id, report) in &self.reports {
            let line = |problem: String| format!("node {} {problem}", self.name(*id));
            lines.extend(problems(report).into_iter().map(line));
        }
        (!lines.is_empty()).then(|| lines.join("; "))
    }

    /// The delivery status of a hook in each shard.
    pub(crate) fn deliveries(&self, hook: u32) -> impl Iterator<Item = &ConsumerStatus> {
        let consumers = self.statuses.values().flat_map(|status| &status.consumers);
        consumers.filter(move |status| status.consumer == hook)
    }

    /// The groups that a provider reported in its latest sign-in at any node.
    pub(crate) fn last_groups(&self, provider: &str) -> Option<&ArrivedGroups> {
        let reports = self.reports.values();
        let arrived = reports.filter_map(|report| report.provider_groups.get(provider));
        arrived.max_by_key(|arrived| arrived.at_ms)
    }

    /// The latest success and error, over all nodes, of calls to the external system `name`.
    pub(crate) fn calls(&self, kind: fn(&NodeReport) -> &CallsByName, name: &str) -> Calls {
        let reports = self.reports.values();
        Calls::latest(reports.filter_map(|report| kind(report).get(name)))
    }
}

async fn status_of(cluster: &Cluster, node: NodeId) -> Option<NodeStatus> {
    if node != cluster.me() && !cluster.view.alive(node) {
        return None;
    }
    timeout(WAIT, cluster.status_of(node)).await.ok()?.ok()
}
