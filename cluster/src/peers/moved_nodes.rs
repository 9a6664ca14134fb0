//! Asks the node at a given address for its gossip address. This is needed after all addresses of a
//! cluster have changed, when all recorded addresses are outdated.

use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_transport::{Dial, TransportError};
use folkmoot_wire::proto::{MetaState, Question, node_reply, node_request};
use folkmoot_wire::{NodeId, limits};

use crate::peers::rpc_client::{Class, RpcClient};
use crate::view::ClusterView;

/// The topic under which a node is asked for its gossip address. The answer is that address, as
/// text.
pub const TOPIC: &str = "gossip_address";

/// Asks the member of `meta` that listens at `addr` for its gossip address. Returns `None` if no
/// other member answers there.
pub async fn gossip_address(
    me: NodeId,
    mut meta: MetaState,
    dial: Arc<dyn Dial>,
    addr: SocketAddr,
) -> Option<SocketAddr> {
    // Dial with this node's own id: the handshake's `WrongPeer` error then tells which node is
    // there.
    let node = match dial.dial_node(me, addr).await {
        Err(TransportError::WrongPeer { got, .. }) => got,
        Err(_) => return None,
        Ok(own) => {
            own.close(0, "done");
            return None;
        }
    };
    let record = meta.nodes.iter_mut().find(|record| record.id == node.0);
    record.filter(|record| !record.left)?.quic_addr = addr.to_string();
    let view = Arc::new(ClusterView::new(meta));
    let region = view.placement().region_of_node(me)?.to_owned();
    let peers = RpcClient::new(me, region, dial, view);
    let question = node_request::Request::Question(Question {
        topic: TOPIC.to_owned(),
        json: Bytes::new(),
    });
    let call = peers.call(node, Class::Live, question, limits::RPC_DEADLINE);
    let reply = call.await;
    peers.close().await;
    match reply.ok()? {
        node_reply::Reply::Answer(text) => std::str::from_utf8(&text).ok()?.parse().ok(),
        _ => None,
    }
}
