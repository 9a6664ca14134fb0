//! Connects the clients of the demo to the nodes. Each node has its own certificate, so there
//! are dialers for each node, which all clients of this node share.

use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::Context;
use async_trait::async_trait;
use folkmoot_client::{Carrier, ClientBuilder, NodeId};
use folkmoot_transport::{
    Connection, Dial, Fingerprint, QuicConfig, QuicEndpoint, Result, TransportError, Trust,
    WsDialer, WsOptions,
};

use crate::cluster::Cluster;

/// QUIC sockets per node. With a single socket, one task would process the packets of all
/// clients.
const SOCKETS: usize = 4;

/// Chooses the dialer by the address of the node.
struct ByAddress {
    nodes: HashMap<SocketAddr, Vec<Arc<dyn Dial>>>,
    /// Number of connections so far, to use the dialers of a node in turn.
    turn: AtomicUsize,
}

#[async_trait]
impl Dial for ByAddress {
    async fn dial_node(&self, _: NodeId, _: SocketAddr) -> Result<Arc<dyn Connection>> {
        Err(TransportError::Unsupported("a client does not dial nodes"))
    }

    async fn dial_client(&self, addr: SocketAddr, name: &str) -> Result<Arc<dyn Connection>> {
        let dialers = self.nodes.get(&addr).map(Vec::as_slice).unwrap_or_default();
        let turn = self.turn.fetch_add(1, Ordering::Relaxed);
        match dialers.get(turn % dialers.len().max(1)) {
            Some(dialer) => dialer.dial_client(addr, name).await,
            None => Err(TransportError::Unsupported(
                "no node of the demo has this address",
            )),
        }
    }

    async fn dial_join(&self, _: SocketAddr, _: Fingerprint) -> Result<Arc<dyn Connection>> {
        Err(TransportError::Unsupported(
            "a client does not join a cluster",
        ))
    }
}

/// The dialers for QUIC and for WebSockets.
pub struct Dialers {
    quic: Arc<ByAddress>,
    websocket: Arc<ByAddress>,
}

impl Dialers {
    pub fn new(cluster: &Cluster) -> anyhow::Result<Self> {
        let mut quic = HashMap::new();
        let mut websocket = HashMap::new();
        for member in &cluster.members {
            let trust = Trust::Pinned(member.fingerprint);
            let mut sockets = Vec::with_capacity(SOCKETS);
            for _ in 0..SOCKETS {
                let bind = match member.place.listen.ip().is_loopback() {
                    true => (Ipv4Addr::LOCALHOST, 0).into(),
                    false => (Ipv4Addr::UNSPECIFIED, 0).into(),
                };
                let endpoint = QuicEndpoint::bind(QuicConfig::client(trust.clone(), bind))?;
                sockets.push(endpoint as Arc<dyn Dial>);
            }
            let dialer = WsDialer::new(&trust, WsOptions::default())?;
            quic.insert(member.place.listen, sockets);
            websocket.insert(member.place.listen, vec![Arc::new(dialer) as Arc<dyn Dial>]);
        }
        let shared = |nodes| {
            Arc::new(ByAddress {
                nodes,
                turn: AtomicUsize::new(0),
            })
        };
        Ok(Self {
            quic: shared(quic),
            websocket: shared(websocket),
        })
    }

    /// A builder for a client that uses this carrier.
    pub fn builder(&self, carrier: Carrier) -> ClientBuilder {
        let dialer = match carrier {
            Carrier::WebSocket => Arc::clone(&self.websocket),
            _ => Arc::clone(&self.quic),
        };
        ClientBuilder::default()
            .dialer(dialer)
            .name("folkmoot-demo")
    }

    /// A builder for a client of the user `subject` at the last node of a region.
    pub(crate) async fn builder_in(
        &self,
        cluster: &Cluster,
        region: usize,
        carrier: Carrier,
        subject: &str,
    ) -> anyhow::Result<ClientBuilder> {
        let edge = cluster.of_region(region).last();
        let edge = edge.context("a region has nodes")?;
        let token = cluster.token(edge, subject).await?;
        let builder = self.builder(carrier).edge(edge.place.listen.to_string());
        Ok(builder.token(token))
    }

    /// The dialer for WebSockets.
    pub fn websocket(&self) -> Arc<dyn Dial> {
        Arc::clone(&self.websocket) as Arc<dyn Dial>
    }
}
