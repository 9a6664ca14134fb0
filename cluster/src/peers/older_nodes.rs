//! Finds the running nodes that are older than the last release.
//!
//! Only the answer of a node counts. Records and gossip can still describe a node that has been
//! stopped or upgraded since.

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_transport::Dial;
use folkmoot_wire::proto::{MetaState, NodeRecord};
use folkmoot_wire::{NodeId, limits, version};
use futures_util::future::join_all;
use tokio::time::timeout;

use crate::environment::Names;
use crate::peers::rpc_client::{Class, RpcClient};
use crate::view::ClusterView;

/// Asks all other nodes of `meta` for their versions, and returns those that are too old. Needs no
/// store. A node that does not answer within [`limits::ASK_VERSION_FOR`] counts as stopped.
pub async fn find(
    me: NodeId,
    meta: MetaState,
    dial: Arc<dyn Dial>,
    names: &dyn Names,
) -> Vec<NodeRecord> {
    let view = Arc::new(ClusterView::new(meta));
    let placement = view.placement();
    let others: Vec<_> = placement.nodes().filter(|(id, _)| *id != me).collect();

    let mut lookups = Vec::new();
    for &(id, node) in &others {
        if !node.quic_name.is_empty() {
            let lookup = timeout(limits::ASK_VERSION_FOR, names.resolve(&node.quic_name));
            lookups.push(async move { Some((id, lookup.await.ok()?.ok()?)) });
        }
    }
    let resolved = join_all(lookups).await;
    view.set_resolved(BTreeMap::from_iter(resolved.into_iter().flatten()));

    let region = placement.region_of_node(me).unwrap_or_default();
    let peers = RpcClient::new(me, region.to_owned(), dial, view);
    let mut calls = Vec::new();
    for (id, node) in others {
        let call = timeout(limits::ASK_VERSION_FOR, peers.status_of(id, Class::Live));
        calls.push(async move {
            let status = call.await.ok()?.ok()?;
            (status.apply_version < version::APPLY_LAST_RELEASE).then(|| node.clone())
        });
    }
    let older = join_all(calls).await;
    peers.close().await;
    older.into_iter().flatten().collect()
}
