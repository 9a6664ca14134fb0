//! Asks all nodes how they are.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_cluster::Cluster;
use folkmoot_node_core::questions::{self, WAIT};
use folkmoot_replication::placement::Placement;
use folkmoot_replication::placement::outage::Outage;
use folkmoot_wire::proto::NodeStatus;
use folkmoot_wire::{NodeId, ShardId};
use futures_util::future::{join, join_all};
use tokio::time::timeout;

use super::lookup::Lookup;
use crate::admin::nodes;
use crate::report::answers::{self, Calls, CallsByName, Disk, NodeReport, Wanted};

/// The answers of the nodes at one moment.
#[derive(Default)]
pub(super) struct Survey {
    pub placement: Arc<Placement>,
    /// Of each node that has answered.
    pub statuses: BTreeMap<NodeId, NodeStatus>,
    /// Older nodes have none.
    pub reports: BTreeMap<NodeId, NodeReport>,
}

impl Survey {
    pub(super) async fn take(lookup: &Lookup<'_>, wanted: Wanted) -> Self {
        let nodes: Vec<NodeId> = lookup.placement.nodes().map(|(id, _)| id).collect();
        let mut calls = Vec::new();
        for node in &nodes {
            calls.push(status_of(lookup.cluster, *node));
        }
        let reports = questions::ask_all::<NodeReport>(lookup.cluster, answers::NODE, &wanted);
        let (statuses, mut reports) = join(join_all(calls), reports).await;
        let mut survey = Self {
            placement: Arc::clone(&lookup.placement),
            ..Self::default()
        };
        for (node, status) in nodes.into_iter().zip(statuses) {
            let report = reports.remove(&node).and_then(Result::ok);
            if report.is_none() {
                lookup.missed_node(node);
            }
            survey.statuses.extend(status.map(|status| (node, status)));
            survey.reports.extend(report.map(|report| (node, report)));
        }
        survey
    }

    pub(super) fn has_answered(&self, node: NodeId) -> bool {
        self.statuses.contains_key(&node)
    }

    pub(super) fn outage(&self) -> Outage {
        Outage::of(&self.placement, |node| self.has_answered(node))
    }

    pub(super) fn name(&self, node: NodeId) -> String {
        let record = self.placement.node(node);
        record.map_or_else(|| node.to_string(), |record| nodes::name(node, record))
    }

    pub(super) fn disk(&self, node: NodeId) -> Option<Disk> {
        self.reports.get(&node)?.disk
    }

    /// Whether the node has no replica, not even of the meta shard.
    pub(super) fn is_empty(&self, node: NodeId) -> bool {
        let mut shards = self.placement.all_shards();
        !shards.any(|shard| shard.replicas.contains(&node))
    }

    /// The node that says that it leads the shard, in the latest term.
    pub(super) fn leader(&self, shard: ShardId) -> Option<NodeId> {
        let claims = self.statuses.iter().filter_map(|(node, status)| {
            let own = status.shards.iter().find(|own| own.shard == shard.0)?;
            (own.voter && own.leader == node.0).then_some((own.term, *node))
        });
        claims.max().map(|(_, node)| node)
    }

    /// The size of the largest copy of a shard.
    pub(super) fn shard_bytes(&self, shard: ShardId) -> Option<u64> {
        let reports = self.reports.values();
        let copies = reports.filter_map(|report| report.shard_bytes.get(&shard.0));
        copies.max().copied()
    }

    pub(super) fn entries_per_minute(&self, shard: ShardId) -> Option<f64> {
        let report = self.reports.get(&self.leader(shard)?)?;
        report.entries_per_minute.get(&shard.0).copied()
    }

    /// The last calls of all nodes to one system.
    pub(super) fn calls(&self, kind: fn(&NodeReport) -> &CallsByName, name: &str) -> Calls {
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
