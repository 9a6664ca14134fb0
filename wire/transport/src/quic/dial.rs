//! Opens connections.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_wire::{Code, NodeId};
use quinn::{ConnectionError, TransportErrorCode, VarInt};

use super::accept::certificate_name;
use super::connection::QuicConnection;
use super::shared::{ACCEPTED, NODE_SERVER_NAME, lost};
use super::{QuicEndpoint, client_config, options};
use crate::error::{Result, TransportError, within};
use crate::pki::{Fingerprint, NodeName, PkiError};
use crate::port::{Connection, Dial, PeerKind};
use crate::tls;

impl QuicEndpoint {
    pub(super) async fn connect(
        &self,
        config: quinn::ClientConfig,
        addr: SocketAddr,
        server_name: &str,
    ) -> Result<quinn::Connection> {
        let connecting = self.begin(config, addr, server_name)?;
        connecting.await.map_err(|error| failed(addr, error))
    }

    fn begin(
        &self,
        config: quinn::ClientConfig,
        addr: SocketAddr,
        server_name: &str,
    ) -> Result<quinn::Connecting> {
        self.endpoints
            .for_dial()
            .connect_with(config, addr, server_name)
            .map_err(|error| TransportError::unreachable(addr, error))
    }

    fn edge_config(&self) -> Result<quinn::ClientConfig> {
        self.client.clone().ok_or(TransportError::Unsupported(
            "this endpoint trusts no certificates: set QuicConfig.trust to connect to edges",
        ))
    }

    /// Wraps a dialled QUIC connection. `max` is the size limit of its frames, in bytes.
    fn wrap(&self, quic: quinn::Connection, peer: PeerKind, max: usize) -> Arc<dyn Connection> {
        let counters = self.options.counters.clone();
        let tcp = self.tcp.as_ref();
        Arc::new(QuicConnection::new(quic, peer, max, counters, tcp))
    }
}

/// Waits for the byte that says that the server has accepted this side.
async fn wait_until_accepted(quic: &quinn::Connection, addr: SocketAddr) -> Result<()> {
    let mut word = quic
        .accept_uni()
        .await
        .map_err(|error| failed(addr, error))?;
    let mut byte = [0];
    match word.read_exact(&mut byte).await {
        Ok(()) if byte == [ACCEPTED] => Ok(()),
        Ok(()) => Err(TransportError::protocol(
            "the peer did not answer like a node",
        )),
        Err(error) => Err(quic
            .close_reason()
            .map_or_else(|| TransportError::lost(error), |error| failed(addr, error))),
    }
}

/// The node's name in the certificate that the peer has presented.
fn peer_name(quic: &quinn::Connection) -> Result<NodeName> {
    certificate_name(quic)
        .unwrap_or_else(|| Err(PkiError::Name("the peer presented no certificate".into())))
        .map_err(TransportError::Pki)
}

#[async_trait]
impl Dial for QuicEndpoint {
    async fn dial_node(&self, node: NodeId, addr: SocketAddr) -> Result<Arc<dyn Connection>> {
        let config = self.node.clone().ok_or(TransportError::Unsupported(
            "this endpoint has no node certificate and cannot connect to nodes: join a cluster first",
        ))?;
        within(self.options.dial_deadline, "dialling", async {
            let quic = self.connect(config, addr, NODE_SERVER_NAME).await?;
            let name = peer_name(&quic)?;
            if name.node != node {
                let code = VarInt::from_u32(Code::WrongCluster as u32);
                quic.close(code, b"dialled another node");
                return Err(TransportError::WrongPeer {
                    expected: node,
                    got: name.node,
                });
            }
            wait_until_accepted(&quic, addr).await?;
            let region = name.region;
            let max = self.options.frames.node;
            Ok(self.wrap(quic, PeerKind::Node { node, region }, max))
        })
        .await
    }

    async fn dial_client(
        &self,
        addr: SocketAddr,
        server_name: &str,
    ) -> Result<Arc<dyn Connection>> {
        let config = self.edge_config()?;
        within(self.options.dial_deadline, "dialling", async {
            let quic = self.connect(config, addr, server_name).await?;
            Ok(self.wrap(quic, PeerKind::Edge, self.options.frames.client))
        })
        .await
    }

    async fn dial_early(
        &self,
        addr: SocketAddr,
        server_name: &str,
        patience: Duration,
    ) -> Result<Arc<dyn Connection>> {
        let connecting = self.begin(self.edge_config()?, addr, server_name)?;
        let (quic, handshake) = connecting
            .into_0rtt()
            .map_err(|_| TransportError::Unsupported("there is no ticket for this edge"))?;
        let unanswered = quic.clone();
        tokio::spawn(async move {
            if tokio::time::timeout(patience, handshake).await.is_err() {
                let code = Code::Deadline;
                unanswered.close(VarInt::from_u32(code as u32), code.name().as_bytes());
            }
        });
        Ok(self.wrap(quic, PeerKind::Edge, self.options.frames.client))
    }

    async fn dial_join(&self, addr: SocketAddr, ca: Fingerprint) -> Result<Arc<dyn Connection>> {
        let config = client_config(tls::join_client(ca)?, options::client_dial(&self.options))?;
        within(self.options.dial_deadline, "dialling", async {
            let quic = self.connect(config, addr, NODE_SERVER_NAME).await?;
            let NodeName { node, region, .. } = peer_name(&quic)?;
            wait_until_accepted(&quic, addr).await?;
            let max = self.options.frames.client;
            Ok(self.wrap(quic, PeerKind::Node { node, region }, max))
        })
        .await
    }
}

/// Converts the error of a failed handshake.
fn failed(addr: SocketAddr, error: ConnectionError) -> TransportError {
    // RFC 9001, section 4.8: TLS alerts are the codes from 0x100 on.
    let is_tls = |code: TransportErrorCode| (0x100..0x200).contains(&u64::from(code));
    match &error {
        ConnectionError::TransportError(inner) if is_tls(inner.code) => TransportError::Tls {
            addr,
            reason: format!("this side rejected the peer: {}", inner.reason),
        },
        ConnectionError::ConnectionClosed(close) if is_tls(close.error_code) => {
            TransportError::Tls {
                addr,
                reason: format!(
                    "the peer rejected this side: {} {}",
                    close.error_code,
                    String::from_utf8_lossy(&close.reason)
                ),
            }
        }
        ConnectionError::ApplicationClosed(_) | ConnectionError::LocallyClosed => lost(error),
        _ => TransportError::unreachable(addr, error),
    }
}
