//! Chooses the *hub* of a group (the node that collects and distributes its signals), and the nodes
//! through which the signals travel from there.

use std::collections::BTreeMap;

use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_replication::relay::rendezvous;
use folkmoot_wire::NodeId;
use folkmoot_wire::proto::{SignalDeliveries, SignalDelivery};

/// The hub of the groups of a shard, as the node `me` sees it. While no node of the home region is
/// usable, each other region has a hub of its own.
#[must_use]
pub fn choose_hub(
    me: NodeId,
    home: &Shard,
    placement: &Placement,
    is_usable: &dyn Fn(NodeId) -> bool,
) -> NodeId {
    let best_in = |region: &str, needs_votes: bool| {
        let nodes = placement.nodes_in(region);
        let nodes = nodes.filter(|(_, node)| !(needs_votes && node.no_votes));
        let ids = nodes.map(|(id, _)| id);
        rendezvous(
            region,
            home.id,
            ids.filter(|id| *id == me || is_usable(*id)),
        )
    };
    // Nodes that never vote are the last choice, because they may come and go.
    let hub_in = |region: &str| best_in(region, true).or_else(|| best_in(region, false));
    let at_home = placement.region_name(home.region).and_then(hub_in);
    at_home
        .or_else(|| placement.region_of_node(me).and_then(hub_in))
        .unwrap_or(me)
}

/// Decides what the node `me` sends to which node, so that each other edge receives its signals
/// once. In another region, the first edge of a group receives the signals for all edges there.
#[must_use]
pub fn next_hops(
    me: NodeId,
    deliveries: &[SignalDelivery],
    placement: &Placement,
    is_alive: &dyn Fn(NodeId) -> bool,
) -> BTreeMap<NodeId, SignalDeliveries> {
    let own_region = placement.region_of_node(me);
    let mut hops: BTreeMap<NodeId, SignalDeliveries> = BTreeMap::new();
    for delivery in deliveries {
        let mut relays: BTreeMap<&str, NodeId> = BTreeMap::new();
        let mut served: BTreeMap<NodeId, Vec<u32>> = BTreeMap::new();
        let edges = delivery.edges.iter().copied().map(NodeId);
        for edge in edges.filter(|edge| *edge != me && is_alive(*edge)) {
            let hop = match placement.region_of_node(edge) {
                Some(region) if Some(region) != own_region => *relays.entry(region).or_insert(edge),
                _ => edge,
            };
            served.entry(hop).or_default().push(edge.0);
        }
        for (hop, edges) in served {
            let signals = delivery.signals.clone();
            let part = SignalDelivery { signals, edges };
            hops.entry(hop).or_default().groups.push(part);
        }
    }
    hops
}
