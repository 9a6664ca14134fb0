//! Which nodes should store a file, and which may have it. A node is *abroad* for a group if it is
//! outside the jurisdiction of the group's home region, and otherwise *at home*. *Voters* are the
//! voting members of a shard's Raft group.

use folkmoot_ports::restored;
use folkmoot_wire::{GroupId, NodeId, ObjectId, version};

use crate::Media;

/// Maximum number of stand-ins: nodes that are asked to store a file if its voters do not take it.
const STAND_INS_MAX: usize = 3;

impl Media {
    /// The nodes that store a group's files if there is no bucket: the voters of its home shard. A
    /// user's picture belongs to the user's self group. Empty if this node does not know the home.
    pub(crate) fn storage_nodes(&self, group: GroupId) -> Vec<NodeId> {
        let home = self.cluster_port.home_of(&group);
        home.map(|home| home.voters).unwrap_or_default()
    }

    /// Removes from `nodes` those that are abroad for the group. They can still be voters just after
    /// a jurisdiction was set.
    pub(crate) fn without_abroad(&self, group: GroupId, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        if !nodes.is_empty() {
            let port = &self.cluster_port;
            let (placement, home) = (port.placement(), port.home_region(&group));
            nodes.retain(|node| placement.may_store(*node, home));
        }
        nodes
    }

    /// Whether the group has storage nodes, and none of them is abroad. Only then may a node delete
    /// its replica because they have the file.
    pub(crate) fn are_at_home(&self, group: GroupId, storage_nodes: &[NodeId]) -> bool {
        let at_home = self.without_abroad(group, storage_nodes.to_vec());
        !at_home.is_empty() && at_home == storage_nodes
    }

    /// The live nodes that can keep the second replica of a file until its `storage_nodes` have it,
    /// nearest first. Empty if the file belongs on this node alone.
    pub(crate) fn stand_ins(
        &self,
        file: &ObjectId,
        group: GroupId,
        storage_nodes: &[NodeId],
    ) -> Vec<NodeId> {
        let me = self.cluster_port.node();
        match storage_nodes.iter().all(|node| *node == me) {
            true => Vec::new(),
            false => self.spare_nodes(file, group, storage_nodes),
        }
    }

    /// Some live nodes, apart from `storage_nodes`, that may store the group's files, nearest first.
    fn spare_nodes(
        &self,
        file: &ObjectId,
        group: GroupId,
        storage_nodes: &[NodeId],
    ) -> Vec<NodeId> {
        let placement = self.cluster_port.placement();
        let nodes = placement.nodes_with_votes().filter(|(id, node)| {
            !node.draining && !storage_nodes.contains(id) && self.cluster_port.is_alive(*id)
        });
        let nodes = self.without_abroad(group, nodes.map(|(id, _)| id).collect());
        let mut nodes = self.nearest_first(file, nodes);
        nodes.truncate(STAND_INS_MAX);
        nodes
    }

    /// The other nodes that can take a new file of the group, in the order in which to try them: its
    /// voters, and then spare nodes.
    pub(crate) fn possible_owners(&self, group: GroupId) -> Vec<NodeId> {
        // Any random id spreads the load.
        let (random, voters) = (self.new_id(), self.storage_nodes(group));
        let spare = self.spare_nodes(&random, group, &voters);
        let mut nodes = self.nearest_first(&random, self.without_abroad(group, voters));
        nodes.extend(spare);
        nodes
    }

    /// Returns two lists of other nodes, each nearest first: those that probably have the file, and
    /// all the rest. Any node can have it for a while after a move, a change of voters or an
    /// outage.
    pub(crate) fn possible_holders(
        &self,
        file: &ObjectId,
        group: Option<GroupId>,
    ) -> (Vec<NodeId>, Vec<NodeId>) {
        let mut likely = group.map_or_default(|group| self.storage_nodes(group));
        likely.push(self.owner(file));
        let placement = self.cluster_port.placement();
        // A node without votes has a bucket, and so no files of its own.
        let nodes = placement.nodes_with_votes().map(|(id, _)| id).collect();
        let nodes = self.nearest_first(file, nodes).into_iter();
        nodes.partition(|node| likely.contains(node))
    }

    /// Sorts `nodes` with those of this node's region first, and removes this node. Otherwise the
    /// order depends on the file, which spreads the load.
    pub(crate) fn nearest_first(&self, file: &ObjectId, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        let (placement, me) = (self.cluster_port.placement(), self.cluster_port.node());
        nodes.retain(|node| *node != me);
        nodes.sort_by_cached_key(|node| {
            let is_far = placement.region_of_node(*node) != placement.region_of_node(me);
            let order = [&node.0.to_be_bytes()[..], &file.to_bytes()].concat();
            (is_far, crc32fast::hash(&order))
        });
        nodes
    }

    /// The node that took the upload. It has the upload until it is finished, and with a bucket it
    /// changes the file's record.
    pub(crate) fn owner(&self, file: &ObjectId) -> NodeId {
        restored::owner_of_files(self.cluster_port.placement().state(), file.node())
    }

    pub(crate) fn is_owner(&self, file: &ObjectId) -> bool {
        self.owner(file) == self.cluster_port.node()
    }

    /// Whether all nodes run a version that replicates files. An older node looks for a file only
    /// where it was uploaded.
    #[must_use]
    pub fn is_upgrade_complete(&self) -> bool {
        self.cluster_port.placement().state().apply_version >= version::APPLY_18
    }
}
