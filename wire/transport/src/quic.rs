//! QUIC: one UDP port that accepts clients, nodes and joining nodes, distinguished by
//! ALPN, and that also opens connections.
//!
//! The server sends one byte on a one-way stream to a node or joining node that it has
//! accepted. Otherwise the dialling node would learn only later that the server rejected
//! its certificate: in TLS 1.3 the handshake ends first on the client's side.
mod accept;
mod connection;
mod demux;
mod dial;
mod early;
mod options;
mod shared;
mod sockets;
mod stream;
mod tcp;
#[cfg(test)]
mod tests;
mod web_transport;

use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_wire::Code;
use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use quinn::{TokioRuntime, TransportConfig, VarInt};
use tokio::sync::{Mutex, mpsc};
use tokio::task::AbortHandle;

pub use demux::OtherDatagrams;
pub use options::{QuicOptions, TCP_STALL};
pub use tcp::{NodeAcceptor, NodeTcp, prepare_socket};

use self::sockets::Endpoints;
use crate::error::{Result, TransportError};
use crate::pki::{NodeIdentity, cannot_create};
use crate::port::{Connection, Listener};
use crate::tls::{self, EdgeCertificate, Trust};

/// Maximum number of connections that have completed their handshake and wait to be accepted.
const ACCEPTED_QUEUE: usize = 64;
/// Maximum time that closing the endpoint waits for the peers to learn that their connections are
/// closed.
const CLOSE_WAIT: Duration = Duration::from_secs(3);

/// The address, certificates and settings of an endpoint.
#[derive(Debug)]
pub struct QuicConfig {
    /// The address to bind; port 0 selects a free port.
    pub bind: SocketAddr,
    /// The certificate for clients. `None`: the endpoint does not accept clients.
    pub edge: Option<EdgeCertificate>,
    /// The identity of this node. `None`: the endpoint neither accepts nor contacts
    /// nodes, and accepts no joining nodes.
    pub identity: Option<Arc<NodeIdentity>>,
    /// The certificates that `dial_client` trusts. `None` if the endpoint does not dial edges.
    pub trust: Option<Trust>,
    /// All other settings.
    pub options: QuicOptions,
}

impl QuicConfig {
    /// The configuration of a client.
    #[must_use]
    pub fn client(trust: Trust, bind: SocketAddr) -> Self {
        Self {
            bind,
            edge: None,
            identity: None,
            trust: Some(trust),
            options: QuicOptions::default(),
        }
    }
}

/// A bound QUIC endpoint: a [`Listener`], if it accepts connections, and a
/// [`Dial`](crate::Dial). Dropping it stops new connections; existing ones continue.
pub struct QuicEndpoint {
    endpoints: Arc<Endpoints>,
    local: SocketAddr,
    accepted: Mutex<mpsc::Receiver<Arc<dyn Connection>>>,
    accepting: Vec<AbortHandle>,
    /// The configuration for dialling nodes; `None` without a node's identity.
    node: Option<quinn::ClientConfig>,
    /// The configuration for dialling edges; `None` without trusted certificates.
    client: Option<quinn::ClientConfig>,
    tcp: Option<Arc<NodeTcp>>,
    options: QuicOptions,
}

impl std::fmt::Debug for QuicEndpoint {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "QuicEndpoint({})", self.local)
    }
}

impl QuicEndpoint {
    /// Binds the socket and starts to accept connections.
    ///
    /// # Errors
    /// If the address is in use or a certificate is unusable.
    pub fn bind(config: QuicConfig) -> Result<Arc<Self>> {
        let socket = UdpSocket::bind(config.bind).map_err(cannot_bind(config.bind))?;
        Self::on(socket, config)
    }

    /// Like `bind`, but uses an already bound socket instead of the address [`QuicConfig::bind`].
    ///
    /// # Errors
    /// If a certificate is unusable, or the system refuses further sockets.
    pub fn on(socket: UdpSocket, config: QuicConfig) -> Result<Arc<Self>> {
        let QuicConfig {
            bind,
            edge,
            identity,
            trust,
            mut options,
        } = config;
        options.sockets = sockets::count(options.sockets, identity.is_some());
        let serves = edge.is_some() || identity.is_some();
        let server = serves
            .then(|| server_config(edge.as_ref(), identity.as_deref(), &options))
            .transpose()?;
        let node = identity
            .as_deref()
            .map(|identity| {
                client_config(tls::node_client(identity)?, options::node_dial(&options))
            })
            .transpose()?;
        let tcp = identity
            .as_deref()
            .map(|identity| NodeTcp::new(identity, &options))
            .transpose()?;
        let client = trust
            .as_ref()
            .map(|trust| {
                let mut tls = tls::quic_client(trust)?;
                if options.is_device {
                    tls::use_tickets(&mut tls);
                }
                client_config(tls, options::client_dial(&options))
            })
            .transpose()?;
        let failed = cannot_bind(bind);
        let local = socket.local_addr().map_err(failed)?;
        let secret = identity.as_deref().map(NodeIdentity::reset_secret);
        let endpoints = Endpoints::on(socket, secret, server, &options).map_err(failed)?;
        let (tx, rx) = mpsc::channel(ACCEPTED_QUEUE);
        let accepting = match serves {
            true => accept::start(&endpoints, &options, tcp.as_ref(), &tx),
            false => Vec::new(),
        };
        Ok(Arc::new(Self {
            endpoints,
            local,
            accepted: Mutex::new(rx),
            accepting,
            node,
            client,
            tcp,
            options,
        }))
    }

    /// Binds another endpoint that only dials edges, and shares the trusted certificates and TLS
    /// tickets of this one. Works even after the socket of this endpoint has failed.
    ///
    /// # Errors
    /// If the address cannot be bound.
    pub fn client_on_new_socket(&self, bind: SocketAddr) -> Result<Arc<Self>> {
        let failed = cannot_bind(bind);
        let socket = UdpSocket::bind(bind).map_err(failed)?;
        let config = options::endpoint(None, &self.options);
        let endpoint =
            quinn::Endpoint::new(config, None, socket, Arc::new(TokioRuntime)).map_err(failed)?;
        Ok(Arc::new(Self {
            local: endpoint.local_addr().map_err(failed)?,
            endpoints: Endpoints::new(vec![endpoint]),
            accepted: Mutex::new(mpsc::channel(1).1),
            accepting: Vec::new(),
            node: None,
            client: self.client.clone(),
            tcp: None,
            options: self.options.clone(),
        }))
    }

    /// The TCP connections with other nodes; `None` if the endpoint is not a node. Serve
    /// [`NodeAcceptor`] at the endpoint's port number, so that other nodes can open them.
    #[must_use]
    pub fn tcp(&self) -> Option<Arc<NodeTcp>> {
        self.tcp.clone()
    }

    /// Number of open connections, both incoming and outgoing.
    #[must_use]
    pub fn open_connections(&self) -> usize {
        self.endpoints.open_connections()
    }
}

impl Drop for QuicEndpoint {
    fn drop(&mut self) {
        self.accepting.iter().for_each(AbortHandle::abort);
    }
}

#[async_trait]
impl Listener for QuicEndpoint {
    async fn accept(&self) -> Option<Arc<dyn Connection>> {
        self.accepted.lock().await.recv().await
    }

    fn local(&self) -> SocketAddr {
        self.local
    }

    async fn close(&self) {
        let code = VarInt::from_u32(Code::Draining as u32);
        for endpoint in self.endpoints.all() {
            endpoint.close(code, Code::Draining.message().as_bytes());
        }
        self.accepting.iter().for_each(AbortHandle::abort);
        // The timeout keeps unreachable peers from delaying the close.
        let _ = tokio::time::timeout(CLOSE_WAIT, sockets::wait_idle(self.endpoints.all())).await;
    }
}

/// Returns the conversion for the errors of a socket at `addr`.
fn cannot_bind(addr: SocketAddr) -> impl Fn(std::io::Error) -> TransportError + Copy {
    move |error| TransportError::Bind {
        addr,
        reason: error.to_string(),
    }
}

fn server_config(
    edge: Option<&EdgeCertificate>,
    identity: Option<&NodeIdentity>,
    options: &QuicOptions,
) -> Result<quinn::ServerConfig> {
    let tls = QuicServerConfig::try_from(tls::quic_server(edge, identity, options.connections)?)
        .map_err(cannot_create)?;
    let mut config = quinn::ServerConfig::with_crypto(Arc::new(tls));
    config
        .transport_config(Arc::new(options::server(options)))
        // quinn applies these limits to each socket, so the totals are divided among the sockets.
        .max_incoming(options.handshakes.div_ceil(options.sockets))
        .incoming_buffer_size(64 * 1024)
        .incoming_buffer_size_total(8 * 1024 * 1024 / options.sockets as u64);
    Ok(config)
}

fn client_config(
    tls: rustls::ClientConfig,
    transport: TransportConfig,
) -> Result<quinn::ClientConfig> {
    let tls = QuicClientConfig::try_from(tls).map_err(cannot_create)?;
    let mut config = quinn::ClientConfig::new(Arc::new(tls));
    config.transport_config(Arc::new(transport));
    Ok(config)
}
