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

/// The rule of residency: whether the nodes in the region named `nodes_in` may store what has its
/// home in `region`.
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

    /// The jurisdiction in which a node stands.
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

    /// The nodes abroad that may still store data of `region`, in ascending order of id. A node
    /// that has left the cluster no longer counts.
    pub fn unsettled_nodes(&self, region: RegionId) -> impl Iterator<Item = NodeId> {
        let mut regions = self.state.regions.iter();
        let record = regions.find(|record| record.id == u32::from(region.0));
        let nodes = record.into_iter().flat_map(|record| &record.unsettled);
        let nodes = nodes.copied().map(NodeId);
        nodes.filter(move |node| !self.has_left(*node) && !self.may_store(*node, region))
    }

    /// Whether some node abroad may still store data of `region`.
    #[must_use]
    pub fn is_settling(&self, region: RegionId) -> bool {
        self.unsettled_nodes(region).next().is_some()
    }

    /// The regions whose data `node` has yet to delete, and to confirm that.
    pub fn regions_to_settle(&self, node: NodeId) -> impl Iterator<Item = RegionId> {
        let forbidden = self.forbidden_regions(node);
        forbidden.filter(move |region| self.unsettled_nodes(*region).any(|other| other == node))
    }
}
