//! Keeps a list, in the meta shard, of the nodes that have all their files in the bucket. A node
//! that is down cannot be asked, so only this list can show that removing it loses no file.

use std::collections::BTreeSet;

use folkmoot_ports::restored::setting;
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::meta_command;

use crate::Media;

/// The key of the setting that holds the list: node numbers, separated by commas.
const MOVED_NODES: &str = "nodes_with_files_in_bucket";

impl Media {
    /// The nodes that have said that they use a bucket, and have no file left in their folder.
    #[must_use]
    pub fn moved_nodes(&self) -> BTreeSet<NodeId> {
        let placement = self.cluster_port.placement();
        let numbers = setting(placement.state(), MOVED_NODES).split(',');
        numbers
            .filter_map(|number| number.parse().ok().map(NodeId))
            .collect()
    }

    /// Adds this node to the list, or removes it. Call this regularly: another node may overwrite
    /// the change with its own.
    pub(crate) async fn update_moved_nodes(&self) {
        let (placement, me) = (self.cluster_port.placement(), self.cluster_port.node());
        // A node without votes never has files.
        let has_votes = placement.node(me).is_some_and(|node| !node.no_votes);
        if !has_votes || self.scanned.get().is_none() {
            return;
        }
        let mut nodes = self.moved_nodes();
        let has_changed = match self.before_bucket.is_some() && self.inventory.is_empty() {
            true => nodes.insert(me),
            false => nodes.remove(&me),
        };
        if !has_changed {
            return;
        }
        nodes.retain(|node| !placement.has_left(*node));
        let numbers: Vec<String> = nodes.iter().map(|node| node.0.to_string()).collect();
        let change = meta_command::Op::set_setting(MOVED_NODES, numbers.join(","));
        if let Err(fault) = self.cluster_port.change_cluster(change).await {
            tracing::debug!(%fault, "cannot record whether this node's files are in the bucket");
        }
    }
}
