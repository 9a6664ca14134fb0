//! Asks nodes which apply versions they support.

use std::collections::BTreeSet;

use folkmoot_wire::{Code, Fault, NodeId, version};
use futures_util::stream::{self, StreamExt, TryStreamExt};

use crate::peers::rpc_client::{Class, RpcClient};
use crate::view::ClusterView;

/// Maximum number of nodes that are asked for their versions concurrently.
const ASKED_AT_ONCE: usize = 16;

/// Checks that a node supports an apply version.
async fn check(peers: &RpcClient, node: NodeId, version: u32) -> Result<(), Fault> {
    let known = match node == peers.me() {
        true => version::APPLY,
        false => peers.status_of(node, Class::Bulk).await?.apply_version,
    };
    if known >= version {
        return Ok(());
    }
    let detail = format!("node {node} runs an older version of Folkmoot: upgrade it first");
    Err(Fault::new(Code::Unavailable, detail))
}

/// Checks all live nodes, because followers must understand what they copy.
///
/// # Errors
/// `unavailable` for the first node that lacks the version, or does not answer.
pub async fn check_living(
    peers: &RpcClient,
    view: &ClusterView,
    version: u32,
) -> Result<(), Fault> {
    let placement = view.placement();
    let nodes = placement.nodes().map(|(node, _)| node);
    let living: BTreeSet<NodeId> = nodes.filter(|node| view.alive(*node)).collect();
    check_all(peers, living, version).await
}

/// Checks that all `nodes` support an apply version, without skipping dead ones.
///
/// # Errors
/// `unavailable` for the first node that lacks the version, or does not answer.
pub async fn check_all(
    peers: &RpcClient,
    nodes: BTreeSet<NodeId>,
    version: u32,
) -> Result<(), Fault> {
    // In parallel, because a node can be on another continent.
    let checks: Vec<_> = nodes
        .into_iter()
        .map(|node| check(peers, node, version))
        .collect();
    stream::iter(checks)
        .buffer_unordered(ASKED_AT_ONCE)
        .try_collect()
        .await
}
