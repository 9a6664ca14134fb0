//! The settings of QUIC for clients, edges and nodes: windows, stream limits and timeouts.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::limits;
use quinn::{AckFrequencyConfig, EndpointConfig, IdleTimeout, TransportConfig, VarInt};
use quinn_proto::HashedConnectionIdGenerator;
use ring::hmac;

use super::demux::OtherDatagrams;
use crate::counters::Counters;
use crate::port::FrameLimits;

/// Receive window for a connection with a client: the maximum number of unread bytes in all of its
/// streams.
const CLIENT_WINDOW: u32 = 512 * 1024;
/// Receive window for a connection with a node, in bytes. A transfer with a round trip of 200 ms
/// can still reach 80 MB/s.
const NODE_WINDOW: u32 = 16 * 1024 * 1024;
/// Receive window for one stream, in bytes. The connection's window limits it further.
const STREAM_WINDOW: u32 = 4 * 1024 * 1024;
/// A client's receive window for its connection with an edge, in bytes.
const EDGE_WINDOW: u32 = 1024 * 1024;
/// A client's receive window for one stream, in bytes. It is smaller than `EDGE_WINDOW`, so that an
/// unread stream leaves room for others.
const EDGE_STREAM_WINDOW: u32 = 512 * 1024;
/// Maximum number of bytes that are sent to a client and not yet acknowledged.
const CLIENT_SEND_WINDOW: u64 = 512 * 1024;
/// Maximum number of bytes that are sent to a node and not yet acknowledged.
const NODE_SEND_WINDOW: u64 = 16 * 1024 * 1024;
/// How long a peer may delay its acknowledgements, up to one round trip (RFC
/// draft-ietf-quic-ack-frequency). Over long distances most of them then travel with
/// data. Losses are still detected at once, because a gap is acknowledged without delay.
const ACK_DELAY: Duration = Duration::from_millis(100);
/// The number of packets after which a peer acknowledges without delay.
const ACK_PACKETS: u32 = 10;
/// Maximum number of concurrent bidirectional streams that a client lets its peer open.
const CLIENT_STREAMS: u32 = 16;
/// Maximum number of concurrent bidirectional streams that a server lets a client open. QUIC
/// reserves memory for each, and three fit into its smallest table.
const SERVED_STREAMS: u32 = 3;
/// Maximum number of concurrent bidirectional streams that a node may open on a connection.
const NODE_STREAMS: u32 = 1_024;
/// Maximum number of one-way streams that a client may open. Browsers need them for HTTP/3.
const HTTP3_STREAMS: u32 = 3;
/// Size of the receive buffer for QUIC datagrams, in bytes. No client sends any, but browsers use
/// WebTransport only with servers that accept datagrams.
const DATAGRAMS: usize = 4 * 1024;
/// The UDP payload size that every network path must support for QUIC, in bytes.
const SMALLEST_MTU: u16 = 1_200;
/// The default of [`QuicOptions::tcp_stall`]. TCP retransmits a lost packet twice within this time.
pub const TCP_STALL: Duration = Duration::from_secs(1);

/// Settings of a QUIC endpoint.
#[derive(Debug, Clone)]
pub struct QuicOptions {
    /// Maximum size of frames.
    pub frames: FrameLimits,
    /// Maximum number of concurrent handshakes; further ones are rejected. Above half of this
    /// number, addresses are validated first (QUIC Retry), so that forged addresses take no
    /// resources.
    pub handshakes: usize,
    /// Maximum number of connections; further ones are rejected.
    pub connections: usize,
    /// Number of UDP sockets on the port, at most [`limits::QUIC_SOCKETS_MAX`]. Only a node on Linux
    /// uses more than one.
    pub sockets: usize,
    /// Deadline for the handshake of an incoming connection.
    pub handshake_deadline: Duration,
    /// Deadline for opening a connection.
    pub dial_deadline: Duration,
    /// Time after which a stream on TCP breaks if the peer accepts none of its data.
    pub tcp_stall: Duration,
    /// Whether to send many packets in one system call, if the system supports this.
    /// Switch it off for broken network drivers.
    pub segmentation_offload: bool,
    /// Time between two keepalive packets on a connection to an edge.
    pub keep_alive: Duration,
    /// Whether the endpoint runs on one user's device, and should save bytes and round trips. If
    /// so, it resumes TLS sessions, and neither side probes for larger packets (MTU discovery),
    /// which would cost 5 kB in each direction of each connection.
    pub is_device: bool,
    /// Receives the datagrams that are not QUIC. Set it only on a node: other endpoints let their
    /// peers clear QUIC's fixed bit, which tells the protocols apart.
    pub other_datagrams: Option<Arc<dyn OtherDatagrams>>,
    /// Collects the statistics of the endpoint's connections.
    pub counters: Arc<Counters>,
}

impl Default for QuicOptions {
    fn default() -> Self {
        Self {
            frames: FrameLimits::default(),
            handshakes: 512,
            connections: limits::SESSIONS_MAX + limits::OTHER_CONNECTIONS,
            sockets: 1,
            handshake_deadline: Duration::from_secs(10),
            dial_deadline: Duration::from_secs(5),
            tcp_stall: TCP_STALL,
            segmentation_offload: true,
            keep_alive: limits::CLIENT_KEEP_ALIVE,
            is_device: false,
            other_datagrams: None,
            counters: Counters::new(),
        }
    }
}

/// Minimum time between two stateless resets of a socket. After a restart, the node answers each
/// packet of an earlier connection with one, and it may have had thousands of
/// connections.
const RESET_EVERY: Duration = Duration::from_millis(1);

/// Returns quinn's settings for the endpoint as a whole. `secret` is the key for stateless resets
/// (RFC 9000, section 10.3). It survives a restart, so peers learn from the response to their next
/// packet that their connection is gone, and need not wait for a timeout.
pub(super) fn endpoint(secret: Option<&[u8; 32]>, options: &QuicOptions) -> EndpointConfig {
    let Some(secret) = secret else {
        let mut config = EndpointConfig::default();
        if options.is_device {
            // Fails only for sizes that QUIC does not allow.
            let _ = config.max_udp_payload_size(SMALLEST_MTU);
        }
        return config;
    };
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
    let ids = id_key(secret);
    let mut config = EndpointConfig::new(Arc::new(key));
    config
        .cid_generator(move || Box::new(HashedConnectionIdGenerator::from_key(ids)))
        .min_reset_interval(RESET_EVERY)
        // Voice and video calls share the socket, and the fixed bit tells their datagrams from
        // QUIC.
        .grease_quic_bit(false);
    config
}

/// Derives the key for the hash in connection ids from `secret`. A restarted node recognizes
/// packets of earlier connections by this hash, so the key must survive a restart too.
pub(super) fn id_key(secret: &[u8; 32]) -> u64 {
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
    let tag = hmac::sign(&key, b"connection ids");
    let mut number = [0; 8];
    number.copy_from_slice(&tag.as_ref()[..8]);
    u64::from_le_bytes(number)
}

fn idle(after: Duration) -> Option<IdleTimeout> {
    IdleTimeout::try_from(after).ok()
}

/// The settings that all kinds of connections start from. They let the peer open no streams.
fn base(options: &QuicOptions) -> TransportConfig {
    let mut acks = AckFrequencyConfig::default();
    acks.ack_eliciting_threshold(VarInt::from_u32(ACK_PACKETS))
        .max_ack_delay(Some(ACK_DELAY));
    let mut transport = TransportConfig::default();
    transport
        .ack_frequency_config(Some(acks))
        .stream_receive_window(VarInt::from_u32(STREAM_WINDOW))
        .receive_window(VarInt::from_u32(CLIENT_WINDOW))
        .send_window(CLIENT_SEND_WINDOW)
        .max_concurrent_bidi_streams(VarInt::from_u32(0))
        .max_concurrent_uni_streams(VarInt::from_u32(0))
        .datagram_receive_buffer_size(None)
        .keep_alive_interval(None)
        .enable_segmentation_offload(options.segmentation_offload);
    transport
}

/// Returns the settings for incoming connections. Each has the limits of a client until the peer
/// has proven to be a node; see [`raise_to_node`]. Only the dialling side sends keepalive packets,
/// so an edge never wakes a phone.
pub(super) fn server(options: &QuicOptions) -> TransportConfig {
    let mut transport = base(options);
    transport
        .max_concurrent_bidi_streams(VarInt::from_u32(SERVED_STREAMS))
        .max_concurrent_uni_streams(VarInt::from_u32(HTTP3_STREAMS))
        .datagram_receive_buffer_size(Some(DATAGRAMS))
        .max_idle_timeout(idle(limits::EDGE_IDLE));
    transport
}

/// Returns the settings for connections that a client or a joining node opens. One-way streams
/// carry the groups of a client, and tell a joining node that it is accepted.
pub(super) fn client_dial(options: &QuicOptions) -> TransportConfig {
    let mut transport = base(options);
    transport
        .receive_window(VarInt::from_u32(EDGE_WINDOW))
        .stream_receive_window(VarInt::from_u32(EDGE_STREAM_WINDOW))
        .max_concurrent_bidi_streams(VarInt::from_u32(CLIENT_STREAMS))
        .max_concurrent_uni_streams(VarInt::from_u32(limits::GROUP_STREAMS_TAKEN as u32))
        .keep_alive_interval(Some(options.keep_alive))
        .max_idle_timeout(idle(options.keep_alive + limits::KEEP_ALIVE_ANSWER));
    if options.is_device {
        transport.mtu_discovery_config(None);
    }
    transport
}

/// Returns the settings for connections that a node opens to another node.
pub(super) fn node_dial(options: &QuicOptions) -> TransportConfig {
    let mut transport = base(options);
    transport
        .receive_window(VarInt::from_u32(NODE_WINDOW))
        .send_window(NODE_SEND_WINDOW)
        .max_concurrent_bidi_streams(VarInt::from_u32(NODE_STREAMS))
        .max_concurrent_uni_streams(VarInt::from_u32(1))
        .keep_alive_interval(Some(limits::NODE_KEEP_ALIVE))
        .max_idle_timeout(idle(limits::NODE_IDLE));
    transport
}

/// Raises the windows and the stream limit of an incoming connection whose peer has proven to be a
/// node.
pub(super) fn raise_to_node(connection: &quinn::Connection) {
    connection.set_receive_window(VarInt::from_u32(NODE_WINDOW));
    connection.set_send_window(NODE_SEND_WINDOW);
    connection.set_max_concurrent_bi_streams(VarInt::from_u32(NODE_STREAMS));
}
