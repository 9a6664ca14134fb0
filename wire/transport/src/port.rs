//! The traits of a connection, its streams and its endpoints.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::{NodeId, limits};

use crate::error::{Result, TransportError};
use crate::pki::Fingerprint;

/// Who the peer of a connection is, as far as the transport has authenticated it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PeerKind {
    /// A client. Its token identifies the user.
    Client,
    /// A node, identified by a certificate of this cluster.
    Node {
        /// The id of the node.
        node: NodeId,
        /// The name of the node's region.
        region: String,
    },
    /// A joining node, which has no certificate yet.
    Joiner,
    /// The edge to which a client has connected. Occurs only on the client's side.
    Edge,
}

/// The transport protocol of a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Carrier {
    /// QUIC over UDP.
    Quic,
    /// WebSocket over TCP.
    WebSocket,
    /// The simulated network.
    Sim,
}

impl Carrier {
    /// A stable name for metrics.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Quic => "quic",
            Self::WebSocket => "websocket",
            Self::Sim => "sim",
        }
    }
}

/// Maximum size of sent and received frames, in bytes, by kind of peer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FrameLimits {
    /// The limit if the peer is a client, an edge or a joining node.
    pub client: usize,
    /// The limit if the peer is a node.
    pub node: usize,
}

impl Default for FrameLimits {
    fn default() -> Self {
        Self {
            client: limits::CLIENT_FRAME_MAX,
            node: limits::NODE_FRAME_MAX,
        }
    }
}

impl FrameLimits {
    /// The limit for `peer`. A joining node is not authenticated, so it gets the limit of a client.
    #[must_use]
    pub fn of(&self, peer: &PeerKind) -> usize {
        match peer {
            PeerKind::Node { .. } => self.node,
            PeerKind::Client | PeerKind::Joiner | PeerKind::Edge => self.client,
        }
    }
}

/// The sending half of a stream of frames.
///
/// Dropping it ends the stream for the peer, after everything that was sent.
#[async_trait]
pub trait FrameSend: Send {
    /// Sends one frame. Waits while the peer does not read (backpressure).
    ///
    /// Dropping the future before it completes may leave a partial frame on the stream.
    /// Later sends then fail with [`TransportError::Interrupted`].
    ///
    /// # Errors
    /// [`TransportError::FrameTooLarge`] if the frame exceeds the limit of this side;
    /// then nothing is sent. Otherwise the stream or the connection has ended.
    async fn send(&mut self, frame: Bytes) -> Result<()>;

    /// Sends several frames in order, in one flush.
    ///
    /// # Errors
    /// As for [`FrameSend::send`]. If one frame exceeds the limit, none is sent.
    async fn send_many(&mut self, frames: &[Bytes]) -> Result<()>;

    /// Ends this direction. Returns once the peer's transport has received everything, or
    /// after a limited time. Use [`finish_and_close`] if the last frames matter. On a
    /// WebSocket this ends both directions.
    ///
    /// # Errors
    /// If the connection had already ended.
    async fn finish(&mut self) -> Result<()>;
}

/// The receiving half of a stream of frames. `recv` is cancel-safe.
#[async_trait]
pub trait FrameRecv: Send {
    /// The next frame; `None` if the peer has ended the stream.
    ///
    /// # Errors
    /// [`TransportError::FrameTooLarge`] as soon as the announced length exceeds the
    /// limit; [`TransportError::Closed`] with the peer's code if the peer closed the
    /// connection; and others.
    async fn recv(&mut self) -> Result<Option<Bytes>>;
}

/// A bidirectional stream of frames.
pub struct FramedStream {
    /// Sends to the peer.
    pub tx: Box<dyn FrameSend>,
    /// Receives from the peer.
    pub rx: Box<dyn FrameRecv>,
}

impl std::fmt::Debug for FramedStream {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("FramedStream")
    }
}

/// A connection to one peer. It ends when it is closed, or when the connection and all of
/// its streams are dropped.
#[async_trait]
pub trait Connection: Send + Sync + std::fmt::Debug {
    /// The peer.
    fn peer(&self) -> &PeerKind;
    /// The fingerprint of the public key with which the peer has authenticated, if the carrier uses
    /// keys.
    fn peer_key(&self) -> Option<Fingerprint> {
        None
    }
    /// The peer's address.
    fn remote(&self) -> SocketAddr;
    /// The carrier.
    fn kind(&self) -> Carrier;
    /// Opens a stream. The peer sees it when the first frame arrives. Waits while the
    /// peer's limit of streams is reached. A WebSocket has exactly one stream, which the
    /// dialling side opens once.
    ///
    /// # Errors
    /// If the connection has ended or cannot open another stream.
    async fn open(&self) -> Result<FramedStream>;
    /// Like [`Connection::open`], but for a long-lived stream that carries many frames. Between
    /// nodes of one region, the stream moves from QUIC to TCP in the background. It can then break
    /// although the connection stays open, for example if the buffers are full and the peer reads
    /// nothing for a second. The caller then opens another stream.
    ///
    /// # Errors
    /// As for [`Connection::open`].
    async fn open_busy(&self) -> Result<FramedStream> {
        self.open().await
    }
    /// The next stream that the peer opened; `None` after the connection has ended.
    /// [`Connection::closed`] returns the reason.
    ///
    /// # Errors
    /// If the peer violates the protocol of the carrier.
    async fn accept(&self) -> Result<Option<FramedStream>>;
    /// Opens a stream on which only this side sends. Otherwise like [`Connection::open`].
    ///
    /// # Errors
    /// If the connection has ended, or its carrier has no such streams.
    async fn open_one_way(&self) -> Result<Box<dyn FrameSend>> {
        Err(TransportError::Unsupported(
            "this carrier has no one-way streams",
        ))
    }
    /// The next stream on which only the peer sends, like [`Connection::accept`]. Waits
    /// forever if the carrier has no such streams.
    ///
    /// # Errors
    /// If the peer violates the protocol of the carrier.
    async fn accept_one_way(&self) -> Result<Option<Box<dyn FrameRecv>>> {
        std::future::pending().await
    }
    /// Tries to send small frames on the only stream of a WebSocket, without waiting. No other send
    /// may be in progress. Returns false if no frame was sent; the caller then sends them through
    /// the stream.
    fn try_send(&self, _frames: &[Bytes]) -> bool {
        false
    }
    /// Closes the connection and all streams at once. The peer receives the code and the
    /// reason. Frames of unfinished streams may be lost.
    fn close(&self, code: u32, reason: &str);
    /// Waits until the connection has ended, and returns the reason. On a WebSocket this
    /// is only detected while a task receives or sends.
    async fn closed(&self) -> TransportError;
    /// Returns the traffic counters of this connection. The call is cheap.
    fn stats(&self) -> ConnectionStats;
    /// The round-trip time, if the carrier measures it.
    fn round_trip(&self) -> Option<Duration> {
        None
    }
}

/// Closes a connection after everything that was sent has arrived, for example the error that
/// explains the close. The wait has a timeout.
pub async fn finish_and_close(
    connection: &dyn Connection,
    mut tx: Box<dyn FrameSend>,
    code: u32,
    reason: &str,
) {
    // A WebSocket delivers everything in order, including the close frame. Finishing the
    // stream would already close it.
    if connection.kind() != Carrier::WebSocket {
        let _ = tx.finish().await;
    }
    connection.close(code, reason);
}

/// Accepts connections.
#[async_trait]
pub trait Listener: Send + Sync {
    /// The next connection with a completed handshake; `None` once the listener is closed.
    async fn accept(&self) -> Option<Arc<dyn Connection>>;
    /// The local address.
    fn local(&self) -> SocketAddr;
    /// Stops listening, and closes all connections with the code `draining`.
    async fn close(&self);
}

/// Opens connections. Each attempt has a deadline.
#[async_trait]
pub trait Dial: Send + Sync {
    /// Connects to the node `node` at `addr`. Both sides prove their identity. `Ok` means
    /// that the node has accepted the certificate of this one.
    ///
    /// # Errors
    /// [`TransportError::WrongPeer`] if another node answers.
    async fn dial_node(&self, node: NodeId, addr: SocketAddr) -> Result<Arc<dyn Connection>>;

    /// Connects as a client. `server_name` is the name in the edge's certificate, or an
    /// IP address as text.
    ///
    /// # Errors
    /// If the edge is unreachable or its certificate is not trusted.
    async fn dial_client(&self, addr: SocketAddr, server_name: &str)
    -> Result<Arc<dyn Connection>>;

    /// Reconnects to an edge with the TLS ticket of an earlier connection, without waiting for a
    /// response (0-RTT). The first frame of the first stream travels with the handshake, and must
    /// do no harm if it arrives late. If the edge has forgotten the ticket, that stream fails, and
    /// the caller opens another. If the edge does not respond within `patience`, the connection
    /// ends.
    ///
    /// # Errors
    /// If there is no ticket. Use [`Dial::dial_client`] then.
    async fn dial_early(
        &self,
        _addr: SocketAddr,
        _server_name: &str,
        _patience: Duration,
    ) -> Result<Arc<dyn Connection>> {
        Err(TransportError::Unsupported("this carrier has no tickets"))
    }

    /// Connects as a joining node, which has no certificate. Accepts any node of the cluster whose
    /// CA certificate has the fingerprint `ca`.
    ///
    /// # Errors
    /// If the peer is not a node of that cluster.
    async fn dial_join(&self, addr: SocketAddr, ca: Fingerprint) -> Result<Arc<dyn Connection>>;
}

/// The traffic of one or several connections.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ConnectionStats {
    /// Sent frames.
    pub frames_sent: u64,
    /// Received frames.
    pub frames_received: u64,
    /// Bytes of sent frames, without framing.
    pub payload_sent: u64,
    /// Bytes of received frames, without framing.
    pub payload_received: u64,
    /// Bytes sent on the wire. QUIC: all UDP payloads, including handshakes,
    /// acknowledgements and retransmissions; for streams that have moved to TCP, frames with
    /// their lengths. WebSocket: frames with their WebSocket headers, without TLS and TCP.
    /// Sim: frames with their lengths.
    pub wire_sent: u64,
    /// Bytes received on the wire, counted like `wire_sent`.
    pub wire_received: u64,
}

impl ConnectionStats {
    pub(crate) fn add(&mut self, other: &Self) {
        self.frames_sent += other.frames_sent;
        self.frames_received += other.frames_received;
        self.payload_sent += other.payload_sent;
        self.payload_received += other.payload_received;
        self.wire_sent += other.wire_sent;
        self.wire_received += other.wire_received;
    }
}
