//! Decides which nodes may store the data of a region. What has its home in a jurisdiction rests
//! only on the nodes of that jurisdiction; all other nodes are *abroad*.
//!
//! The data of a removed region follows its heir. A node belongs to the jurisdiction of its own
//! region, even while that region is being removed.

use std::collections::BTreeSet;

use folkmoot_wire::proto::{MetaState, RegionRecord};
use folkmoot_wire::{NodeId, RegionId};

use super::{Placement, keeper};

fn of_record(region: &RegionRecord) -> Option<&str> {
    Some(region.jurisdiction.as_str()).filter(|name| !name.is_empty())
}

/// The jurisdiction of the data whose home is `region`.
pub(crate) fn of_data(state: &MetaState, region: RegionId) -> Option<&str> {
    of_record(keeper(state, region)?)
}

/// The jurisdiction of the nodes in the region with this name.
pub(crate) fn of_nodes_in<'a>(state: &'a MetaState, name: &str) -> Option<&'a str> {
    of_record(state.regions.iter().find(|region| region.name == name)?)
}

/// Whether the nodes in the region named `nodes_in` may store the data whose home is `region`. This
/// is the rule of data residency.
#[must_use]
pub fn permits(state: &MetaState, nodes_in: &str, region: RegionId) -> bool {
    of_data(state, region).is_none_or(|home| of_nodes_in(state, nodes_in) == Some(home))
}

impl Placement {
    /// Whether `node` may keep on disk what has its home in `region`. A region without a
    /// jurisdiction permits every node.
    #[must_use]
    pub fn may_store(&self, node: NodeId, region: RegionId) -> bool {
        let nodes_in = self.region_of_node(node).unwrap_or_default();
        permits(&self.state, nodes_in, region)
    }

    /// The jurisdiction of the data whose home is `region`.
    #[must_use]
    pub fn jurisdiction(&self, region: RegionId) -> Option<&str> {
        of_data(&self.state, region)
    }

    /// The jurisdiction of a node's region, if it has one.
    #[must_use]
    pub fn jurisdiction_of_node(&self, node: NodeId) -> Option<&str> {
        of_nodes_in(&self.state, self.region_of_node(node)?)
    }

    /// The names of all jurisdictions.
    #[must_use]
    pub fn jurisdictions(&self) -> BTreeSet<&str> {
        self.state.regions.iter().filter_map(of_record).collect()
    }

    /// Whether a group would leave or enter a jurisdiction by moving between two regions.
    #[must_use]
    pub fn crosses_border(&self, from: RegionId, to: RegionId) -> bool {
        self.jurisdiction(from) != self.jurisdiction(to)
    }

    /// The regions, including removed ones, whose data `node` may not store.
    pub fn forbidden_regions(&self, node: NodeId) -> impl Iterator<Item = RegionId> {
        let regions = self.state.regions.iter();
        let ids = regions.map(|region| RegionId(region.id as u16));
        ids.filter(move |region| !self.may_store(node, *region))
    }

    /// The nodes abroad that may still store data of `region`, and have yet to confirm that they do
    /// not (that the region has "settled"), in ascending order of id. If the last of them has left
    /// the cluster or entered the jurisdiction, another node takes over the purge of all Raft logs.
    pub fn unsettled_nodes(&self, region: RegionId) -> impl Iterator<Item = NodeId> {
        let mut regions = self.state.regions.iter();
        let record = regions.find(|record| record.id == u32::from(region.0));
        let listed = record.map_or(&[][..], |record| &record.unsettled[..]);
        let mut nodes: Vec<NodeId> = listed.iter().copied().map(NodeId).collect();
        nodes.retain(|node| !self.has_left(*node) && !self.may_store(*node, region));
        if nodes.is_empty() && !listed.is_empty() {
            // Prefer a node abroad, because an old log may already have brought it the data.
            let members = self.nodes().map(|(id, _)| id);
            nodes.extend(members.min_by_key(|id| (self.may_store(*id, region), *id)));
        }
        nodes.into_iter()
    }

    /// Whether `region` has yet to settle: its data may still be stored abroad, or get there with
    /// an old Raft log.
    #[must_use]
    pub fn is_settling(&self, region: RegionId) -> bool {
        self.unsettled_nodes(region).next().is_some()
    }

    /// The regions for which `node` has yet to confirm that none of their data is left abroad.
    pub fn regions_to_settle(&self, node: NodeId) -> impl Iterator<Item = RegionId> {
        let regions = self.state.regions.iter();
        let ids = regions.map(|region| RegionId(region.id as u16));
        ids.filter(move |region| self.unsettled_nodes(*region).any(|other| other == node))
    }
}
