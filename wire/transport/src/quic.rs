//! QUIC: one UDP socket that accepts clients, nodes and joining nodes, distinguished by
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
use quinn::{Runtime, TokioRuntime, TransportConfig, VarInt};
use socket2::SockRef;
use tokio::sync::{Mutex, mpsc};
use tokio::task::AbortHandle;

pub use demux::OtherDatagrams;
pub use options::{QuicOptions, TCP_STALL};
pub use tcp::{NodeAcceptor, NodeTcp, prepare_socket};

use crate::error::{Result, TransportError};
use crate::pki::{NodeIdentity, PkiError};
use crate::port::{Connection, Listener};
use crate::tls::{self, EdgeCertificate, Trust};

/// Number of connections with a completed handshake that wait to be accepted.
const ACCEPTED_QUEUE: usize = 64;
/// Size of the socket's receive buffer. The system drops datagrams that do not fit, which
/// slows the sender down. Systems start with a buffer of about 200 KB.
const SOCKET_BYTES: usize = 4 * 1024 * 1024;
/// How long closing waits until the peers have learned of it.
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
    /// The certificates that `dial_client` trusts. `None` if it is not used.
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
    endpoint: quinn::Endpoint,
    local: SocketAddr,
    accepted: Mutex<mpsc::Receiver<Arc<dyn Connection>>>,
    accepting: Option<AbortHandle>,
    node: Option<quinn::ClientConfig>,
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
        let bind = config.bind;
        let socket = UdpSocket::bind(bind).map_err(|error| TransportError::Bind {
            addr: bind,
            reason: error.to_string(),
        })?;
        Self::on(socket, config)
    }

    /// Uses a bound socket instead of [`QuicConfig::bind`].
    ///
    /// # Errors
    /// If a certificate is unusable.
    pub fn on(socket: UdpSocket, config: QuicConfig) -> Result<Arc<Self>> {
        let QuicConfig {
            bind,
            edge,
            identity,
            trust,
            options,
        } = config;
        if identity.is_some() {
            make_room(&socket);
        }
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
        let failed = |error: std::io::Error| TransportError::Bind {
            addr: bind,
            reason: error.to_string(),
        };
        let mut socket = TokioRuntime.wrap_udp_socket(socket).map_err(failed)?;
        if let Some(others) = options.other_datagrams.clone() {
            socket = Arc::new(demux::SharedSocket { socket, others });
        }
        let endpoint = quinn::Endpoint::new_with_abstract_socket(
            options::endpoint(
                identity.as_deref().map(NodeIdentity::reset_secret),
                &options,
            ),
            server,
            socket,
            Arc::new(TokioRuntime),
        )
        .map_err(failed)?;
        let local = endpoint.local_addr().map_err(failed)?;
        let (tx, rx) = mpsc::channel(ACCEPTED_QUEUE);
        let accepting = serves.then(|| {
            let task = accept::run(endpoint.clone(), options.clone(), tcp.clone(), tx);
            tokio::spawn(task).abort_handle()
        });
        Ok(Arc::new(Self {
            endpoint,
            local,
            accepted: Mutex::new(rx),
            accepting,
            node,
            client,
            tcp,
            options,
        }))
    }

    /// Binds another endpoint that only dials edges, with the trust and the TLS tickets of this
    /// one. That also works after the socket of this one has failed.
    ///
    /// # Errors
    /// If the address cannot be bound.
    pub fn client_on_new_socket(&self, bind: SocketAddr) -> Result<Arc<Self>> {
        let failed = |error: std::io::Error| TransportError::Bind {
            addr: bind,
            reason: error.to_string(),
        };
        let socket = UdpSocket::bind(bind).map_err(failed)?;
        let config = options::endpoint(None, &self.options);
        let endpoint =
            quinn::Endpoint::new(config, None, socket, Arc::new(TokioRuntime)).map_err(failed)?;
        Ok(Arc::new(Self {
            local: endpoint.local_addr().map_err(failed)?,
            endpoint,
            accepted: Mutex::new(mpsc::channel(1).1),
            accepting: None,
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

    /// Number of open connections in both directions.
    #[must_use]
    pub fn open_connections(&self) -> usize {
        self.endpoint.open_connections()
    }
}

impl Drop for QuicEndpoint {
    fn drop(&mut self) {
        if let Some(accepting) = &self.accepting {
            accepting.abort();
        }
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
        self.endpoint
            .close(code, Code::Draining.message().as_bytes());
        if let Some(accepting) = &self.accepting {
            accepting.abort();
        }
        // Unreachable peers do not delay this any longer.
        let _ = tokio::time::timeout(CLOSE_WAIT, self.endpoint.wait_idle()).await;
    }
}

/// Enlarges the receive buffer as far as the system allows.
fn make_room(socket: &UdpSocket) {
    let socket = SockRef::from(socket);
    let bytes = socket.recv_buffer_size();
    if bytes.is_ok_and(|bytes| bytes < SOCKET_BYTES) {
        let _ = socket.set_recv_buffer_size(SOCKET_BYTES);
    }
}

fn make(error: impl ToString) -> PkiError {
    PkiError::Make(error.to_string())
}

fn server_config(
    edge: Option<&EdgeCertificate>,
    identity: Option<&NodeIdentity>,
    options: &QuicOptions,
) -> Result<quinn::ServerConfig> {
    let tls = QuicServerConfig::try_from(tls::quic_server(edge, identity)?).map_err(make)?;
    let mut config = quinn::ServerConfig::with_crypto(Arc::new(tls));
    config
        .transport_config(Arc::new(options::server(options)))
        .max_incoming(options.handshakes)
        .incoming_buffer_size(64 * 1024)
        .incoming_buffer_size_total(8 * 1024 * 1024);
    Ok(config)
}

fn client_config(
    tls: rustls::ClientConfig,
    transport: TransportConfig,
) -> Result<quinn::ClientConfig> {
    let tls = QuicClientConfig::try_from(tls).map_err(make)?;
    let mut config = quinn::ClientConfig::new(Arc::new(tls));
    config.transport_config(Arc::new(transport));
    Ok(config)
}
