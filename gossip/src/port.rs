//! The traits through which the driver uses the network. The simulator has its own
//! implementations; [`crate::UdpDatagrams`] is the real socket.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::NodeId;

/// Maximum size of a datagram, in bytes and including the encryption
/// overhead. Every link for IPv6 carries 1,280 bytes, of which 48 are headers, so no
/// WireGuard or other tunnel fragments these datagrams.
pub const DATAGRAM_MAX: usize = 1_232;

/// An unreliable datagram socket.
#[async_trait]
pub trait Datagrams: Send + Sync {
    /// Sends one datagram. It may be lost without an error.
    ///
    /// # Errors
    /// If the packet could not be handed to the network.
    async fn send(&self, to: SocketAddr, packet: &[u8]) -> io::Result<()>;

    /// Receives the next datagram. Must be cancel-safe: dropping the future loses no
    /// datagram.
    ///
    /// # Errors
    /// If the socket itself failed. Errors about a single peer are not reported.
    async fn recv(&self) -> io::Result<(SocketAddr, Bytes)>;

    /// The address the socket is bound to.
    fn local(&self) -> SocketAddr;
}

/// Why a payload could not be sent to a node.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LinkError {
    /// There is no connection to the node, and none could be opened.
    #[error("node {0} is unreachable")]
    Unreachable(NodeId),
    /// The connections were closed.
    #[error("the connections between the nodes are closed")]
    Closed,
}

/// Carries the messages with which nodes exchange their published values, over the authenticated
/// connections between them. Payloads have at most [`crate::state::MESSAGE_MAX`] bytes.
#[async_trait]
pub trait StateLink: Send + Sync {
    /// Sends one message. It may be lost.
    ///
    /// # Errors
    /// If the node is unreachable now.
    async fn send(&self, to: NodeId, payload: Bytes) -> Result<(), LinkError>;

    /// The next message, or `None` once the connections are closed. Must be cancel-safe:
    /// dropping the future loses no message.
    async fn recv(&self) -> Option<(NodeId, Bytes)>;
}

/// Deadline for sending a state message. A late one is dropped, because the next round
/// sends a newer one.
pub const STATE_SEND_DEADLINE: Duration = Duration::from_secs(5);
/// Maximum number of state messages in flight. Further ones are dropped and counted.
pub const STATE_SENDS_MAX: usize = 32;
