//! Shares the round-trip times that this node's clients have measured with the other nodes.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_cluster::peers::rpc_client::Class;
use folkmoot_steering::Steering;
use folkmoot_wire::proto::{NetworkMedian, NetworkMedians, node_request};
use folkmoot_wire::{NodeId, limits};
use futures_util::future::join_all;
use tokio::time::sleep_until;

use crate::node::Node;

/// Time between two messages to the other nodes.
const BROADCAST_INTERVAL: Duration = Duration::from_secs(10);
/// Maximum number of medians in one message. The rest follow in the next message.
const MEDIANS_MAX: usize = 1_000;

/// Sends the changed medians to the other nodes at intervals, until the future is dropped.
pub(crate) async fn share(node: Arc<Node>, steering: Arc<Steering>) {
    loop {
        sleep_until(node.cluster.view.next_beat(BROADCAST_INTERVAL)).await;
        let changed = steering.take_changed(MEDIANS_MAX);
        if !changed.is_empty() {
            let medians = changed.into_iter().map(NetworkMedian::from).collect();
            broadcast_medians(&node, NetworkMedians { medians }).await;
        }
    }
}

/// Sends the medians to all other live nodes, without retries. A node that misses them gets
/// measurements from its own clients too.
async fn broadcast_medians(node: &Node, medians: NetworkMedians) {
    let cluster = &node.cluster;
    let me = cluster.me();
    let placement = cluster.view.placement();
    let others = placement.nodes().map(|(id, _)| id);
    let others: Vec<NodeId> = others
        .filter(|id| *id != me && cluster.view.alive(*id))
        .collect();
    let calls = others.into_iter().map(|id| {
        let request = node_request::Request::NetworkMedians(medians.clone());
        let peers = &cluster.peers;
        async move {
            let call = peers.call_living(id, Class::Bulk, request, limits::RPC_DEADLINE);
            if let Err(fault) = call.await {
                tracing::debug!(node = id.0, %fault, "cannot tell a node which round trips clients measured");
            }
        }
    });
    join_all(calls).await;
}
