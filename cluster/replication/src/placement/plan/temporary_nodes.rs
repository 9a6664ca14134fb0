//! Decides when the cluster removes a temporary node.

use folkmoot_wire::NodeId;
use folkmoot_wire::proto::NodeRecord;

use super::{Health, View};

/// How long a temporary node may be unreachable before it is removed.
const GONE_MS: u64 = 24 * REGION_UP_MS;
/// How long a region must be reachable before its unreachable nodes are removed. After an outage,
/// they need time to return.
const REGION_UP_MS: u64 = 3_600_000;

/// The temporary nodes that are gone for good: those that have been unreachable for too long, and
/// those that stopped cleanly, by draining themselves and saying goodbye.
#[must_use]
pub fn to_remove(view: &View<'_>, said_goodbye: impl Fn(NodeId) -> bool) -> Vec<NodeId> {
    let region_is_up = |region: &str| {
        let mut nodes = view
            .placement
            .nodes()
            .filter(|(_, node)| node.region == region);
        nodes.any(|(id, _)| matches!((view.health)(id), Health::Up(REGION_UP_MS..)))
    };
    let is_gone = |id, node: &NodeRecord| {
        let is_lost = matches!((view.health)(id), Health::Gone(GONE_MS..));
        (node.draining && said_goodbye(id)) || (is_lost && region_is_up(&node.region))
    };
    let nodes = view.placement.nodes();
    let gone = nodes.filter(|(id, node)| node.temporary && is_gone(*id, node));
    gone.map(|(id, _)| id).collect()
}
