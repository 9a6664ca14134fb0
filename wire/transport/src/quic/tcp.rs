//! Moves busy streams between nodes of one region from QUIC to TLS over TCP, which takes less
//! processor time.
//!
//! Such a stream begins on QUIC, so no frame ever waits for TCP. In the background, the node that
//! opened it connects to the peer's HTTPS port, and names the stream by a ticket that only the
//! two ends of the QUIC connection can compute. Both must present the same keys as in
//! that connection. The stream still belongs to the QUIC connection and ends with it, so
//! everything that admits, refuses or closes a connection holds for TCP too.

mod acceptor;
mod backoff;
mod stream;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use folkmoot_wire::NodeId;
use parking_lot::Mutex;
use rustls::CommonState;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::sync::{Mutex as AsyncMutex, oneshot, watch};
use tokio::time::{Instant, sleep_until, timeout};
use tokio_rustls::{TlsAcceptor, TlsConnector};

pub use acceptor::NodeAcceptor;

use super::options::QuicOptions;
use super::shared::{ACCEPTED, NODE_SERVER_NAME, canonical, certificate};
use super::stream::{QuicRecv, QuicSend};
use crate::counters::Meter;
use crate::error::{Result, TransportError};
use crate::pki::{Fingerprint, NodeIdentity};
use crate::port::{ConnectionStats, FramedStream, PeerKind};
use crate::tls;
use backoff::Backoff;

/// Number of bytes that are read from a socket at once. TLS itself would read 4 KiB.
const READ_BUFFER: usize = 64 * 1024;
/// The label with which both ends export a ticket from the keys of QUIC (RFC 8446, section 7.5).
const TICKET_LABEL: &[u8] = b"EXPORTER-folkmoot-tcp";

/// Identifies one stream of one QUIC connection.
type Ticket = [u8; 32];
type Tls = tokio_rustls::TlsStream<BufReader<TcpStream>>;

/// The TCP connections of one node with other nodes.
pub struct NodeTcp {
    region: String,
    connector: TlsConnector,
    acceptor: TlsAcceptor,
    dial_deadline: Duration,
    stall: Duration,
    /// The streams that other nodes have opened and may still move to TCP.
    expected: watch::Sender<HashMap<Ticket, Expected>>,
    streams: AtomicU64,
    meter: Meter,
}

/// A stream that waits for its TCP connection.
struct Expected {
    /// The public key of the QUIC peer, which the TCP connection must present too.
    key: Fingerprint,
    connected: oneshot::Sender<Tls>,
}

impl NodeTcp {
    pub(super) fn new(identity: &NodeIdentity, options: &QuicOptions) -> Result<Arc<Self>> {
        Ok(Arc::new(Self {
            region: identity.name().region.clone(),
            connector: Arc::new(tls::node_tcp_client(identity)?).into(),
            acceptor: Arc::new(tls::quic_server(None, Some(identity), 0)?).into(),
            dial_deadline: options.dial_deadline,
            stall: options.tcp_stall,
            expected: watch::Sender::default(),
            streams: AtomicU64::new(0),
            meter: Meter::default(),
        }))
    }

    /// Number of streams that currently have a TCP connection, whichever node opened them.
    #[must_use]
    pub fn streams(&self) -> u64 {
        self.streams.load(Relaxed)
    }

    /// The traffic over TCP since the start.
    #[must_use]
    pub fn traffic(&self) -> ConnectionStats {
        self.meter.read()
    }

    /// Creates the TCP state for a QUIC connection. Returns `None` unless the peer is a node of the
    /// same region.
    pub(super) fn peer(
        self: &Arc<Self>,
        quic: &quinn::Connection,
        peer: &PeerKind,
    ) -> Option<Arc<TcpPeer>> {
        match peer {
            PeerKind::Node { node, region } if *region == self.region => Some(Arc::new(TcpPeer {
                tcp: Arc::clone(self),
                node: *node,
                key: Fingerprint::of_key(&certificate(quic)?).ok()?,
                quic: quic.clone(),
                turn: AsyncMutex::default(),
                backoff: Mutex::default(),
            })),
            _ => None,
        }
    }

    fn prepare(&self, socket: TcpStream) -> io::Result<BufReader<TcpStream>> {
        prepare_socket(&socket, self.stall)?;
        Ok(BufReader::with_capacity(READ_BUFFER, socket))
    }

    /// Hands an incoming TCP connection to the stream whose ticket it presents. The caller sets the
    /// timeout.
    async fn accept(&self, socket: TcpStream) -> io::Result<()> {
        let mut tls = Tls::from(self.acceptor.accept(self.prepare(socket)?).await?);
        let shown = presented_key(tls.get_ref().1)?;
        let mut ticket = Ticket::default();
        tls.read_exact(&mut ticket).await?;
        // The TCP connection may arrive before the stream's first frame on QUIC, so wait for the
        // stream.
        let mut expected = self.expected.subscribe();
        let is_owner = expected
            .wait_for(|all| all.contains_key(&ticket))
            .await
            .is_ok_and(|all| all.get(&ticket).map(|stream| stream.key) == Some(shown));
        if !is_owner {
            return Err(io::Error::other("the stream belongs to another node"));
        }
        tls.write_all(&[ACCEPTED]).await?;
        tls.flush().await?;
        if let Some(stream) = self.forget(&ticket) {
            let _ = stream.connected.send(tls);
        }
        Ok(())
    }

    /// Removes the stream with this ticket from `expected`, and returns it if it was there.
    fn forget(&self, ticket: &Ticket) -> Option<Expected> {
        let mut stream = None;
        self.expected.send_if_modified(|all| {
            stream = all.remove(ticket);
            false
        });
        stream
    }
}

/// Configures a TCP socket between nodes to send without delay (`TCP_NODELAY`). On Linux, the
/// connection also ends when the peer has accepted no data for `stall`. Otherwise TCP would double
/// its retransmission timeout for minutes, and stay silent long after a partition has healed.
///
/// # Errors
/// If the system refuses an option.
pub fn prepare_socket(socket: &TcpStream, stall: Duration) -> io::Result<()> {
    #[cfg(any(target_os = "android", target_os = "linux"))]
    socket2::SockRef::from(socket).set_tcp_user_timeout(Some(stall))?;
    #[cfg(not(any(target_os = "android", target_os = "linux")))]
    let _ = stall;
    socket.set_nodelay(true)
}

/// Returns the fingerprint of the peer's public key. Peers are compared by key and not by
/// certificate, because a node gets a new certificate when the CA changes, while its QUIC
/// connections stay open.
fn presented_key(session: &CommonState) -> io::Result<Fingerprint> {
    let first = session.peer_certificates().and_then(<[_]>::first);
    let first = first.ok_or_else(|| io::Error::other("the peer presented no certificate"))?;
    Fingerprint::of_key(first).map_err(io::Error::other)
}

/// The TCP connections that belong to one QUIC connection.
pub(super) struct TcpPeer {
    tcp: Arc<NodeTcp>,
    node: NodeId,
    key: Fingerprint,
    quic: quinn::Connection,
    /// A lock that lets only one stream dial at a time, so that the others back off if it fails.
    turn: AsyncMutex<()>,
    backoff: Mutex<Backoff>,
}

impl TcpPeer {
    /// Wraps a stream that this node has opened, and moves it to TCP as soon as a connection
    /// succeeds.
    pub(super) fn opened(self: &Arc<Self>, tx: QuicSend, rx: QuicRecv) -> Result<FramedStream> {
        let (ticket, peer) = (self.ticket(&tx)?, Arc::clone(self));
        let connect = async move { Some(peer.dial_until_connected(ticket).await) };
        Ok(stream::movable(Arc::clone(self), tx, rx, connect))
    }

    /// Wraps a stream that the peer has opened, and lets the peer move it to TCP.
    pub(super) fn accepted(self: &Arc<Self>, tx: QuicSend, rx: QuicRecv) -> Result<FramedStream> {
        let ticket = self.ticket(&tx)?;
        let (connected, connection) = oneshot::channel();
        let stream = Expected {
            key: self.key,
            connected,
        };
        self.tcp.expected.send_modify(|all| {
            all.insert(ticket, stream);
        });
        let forget = ExpectedGuard(Arc::clone(&self.tcp), ticket);
        let connect = async move {
            let _forget = forget;
            connection.await.ok()
        };
        Ok(stream::movable(Arc::clone(self), tx, rx, connect))
    }

    fn ticket(&self, tx: &QuicSend) -> Result<Ticket> {
        let mut ticket = Ticket::default();
        let stream = u64::from(tx.stream.id()).to_be_bytes();
        self.quic
            .export_keying_material(&mut ticket, TICKET_LABEL, &stream)
            .map_err(|_| TransportError::Unsupported("TLS cannot export a ticket for TCP"))?;
        Ok(ticket)
    }

    async fn dial_until_connected(&self, ticket: Ticket) -> Tls {
        let _turn = self.turn.lock().await;
        loop {
            let next_dial = self.backoff.lock().next_dial();
            if let Some(at) = next_dial {
                sleep_until(at).await;
            }
            if let Some(why) = self.backoff.lock().take_report() {
                tracing::info!(
                    node = self.node.0,
                    addr = %canonical(self.quic.remote_address()),
                    why,
                    "TCP to a node of this region does not work: using QUIC, which takes more \
                     processor time. The node may have an older version, or a firewall may block \
                     its TCP port"
                );
            }
            match timeout(self.tcp.dial_deadline, self.dial(ticket)).await {
                Ok(Ok(tls)) => return tls,
                Ok(Err(error)) => self.failed(&error),
                Err(_) => self.failed(&"no answer in time"),
            }
        }
    }

    async fn dial(&self, ticket: Ticket) -> io::Result<Tls> {
        let socket = TcpStream::connect(canonical(self.quic.remote_address())).await?;
        let name = ServerName::try_from(NODE_SERVER_NAME).map_err(io::Error::other)?;
        let handshake = self.tcp.connector.connect(name, self.tcp.prepare(socket)?);
        let mut tls = Tls::from(handshake.await?);
        if presented_key(tls.get_ref().1)? != self.key {
            return Err(io::Error::other("another node answered"));
        }
        tls.write_all(&ticket).await?;
        tls.flush().await?;
        match tls.read_u8().await? {
            ACCEPTED => Ok(tls),
            _ => Err(io::Error::other("the peer did not answer like a node")),
        }
    }

    /// Records that a dial has failed or a TCP connection has broken, which delays the next dial.
    fn failed(&self, why: &dyn std::fmt::Display) {
        self.backoff.lock().failed(Instant::now(), why.to_string());
    }
}

/// A guard that removes a stream from `NodeTcp::expected` when it is dropped.
struct ExpectedGuard(Arc<NodeTcp>, Ticket);

impl Drop for ExpectedGuard {
    fn drop(&mut self) {
        self.0.forget(&self.1);
    }
}
