//! Fetches the private key of the cluster's CA, so that the cluster admits nodes without its founder.

use std::time::Duration;

use folkmoot_wire::proto::{Done, node_reply, node_request};
use folkmoot_wire::{Code, Fault, NodeId, limits};
use tokio::time::sleep;

use super::join_server::{Authority, other_holders};
use crate::peers::rpc_client::Class;
use crate::shared::Shared;

/// The pause after a node that has the key did not send it. That node may not know yet that this
/// node is a voter.
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// The pause after this node failed to store the key.
const STORE_FAILURE_PAUSE: Duration = Duration::from_secs(60);

/// Fetches the key of the CA once this node should have it. Returns when the node has the key.
pub(super) async fn obtain(shared: &Shared, ca: &dyn Authority) {
    let mut changed = shared.view.watch();
    while !ca.has_key() {
        let holders = holders_to_ask(shared);
        if holders.is_empty() && changed.changed().await.is_err() {
            return;
        }
        for holder in holders {
            match fetch(shared, holder).await.map(|key| ca.keep_key(&key)) {
                Ok(Ok(())) => {
                    tracing::info!(from = holder.0, "this node now has the key of the CA");
                    return;
                }
                Ok(Err(fault)) => {
                    tracing::warn!(%fault, "cannot keep the key of the CA: trying again");
                    sleep(STORE_FAILURE_PAUSE).await;
                }
                Err(fault) => {
                    tracing::debug!(from = holder.0, %fault, "cannot fetch the key of the CA now");
                    sleep(RETRY_PAUSE).await;
                }
            }
        }
    }
}

fn holders_to_ask(shared: &Shared) -> Vec<NodeId> {
    let placement = shared.view.placement();
    match placement.should_have_ca(shared.me) {
        true => other_holders(&shared.view, shared.me),
        false => Vec::new(),
    }
}

async fn fetch(shared: &Shared, holder: NodeId) -> Result<bytes::Bytes, Fault> {
    let request = node_request::Request::FetchCaKey(Done {});
    let call = (shared.peers).call_living(holder, Class::Bulk, request, limits::RPC_DEADLINE);
    match call.await? {
        node_reply::Reply::CaKey(key) => Ok(key),
        _ => Err(Code::Internal.into()),
    }
}
