//! The errors of connections.

use std::net::SocketAddr;
use std::time::Duration;

use folkmoot_wire::{Code, NodeId};

use crate::pki::PkiError;

/// Result of a transport operation.
pub type Result<T> = std::result::Result<T, TransportError>;

/// Why a transport operation failed. Cheap to clone, because all waiting tasks of a
/// connection receive the same error.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TransportError {
    /// A frame exceeds the limit. When receiving, the stream cannot be read any further:
    /// answer with `frame_too_large` and close it. When sending, the frame was not sent
    /// and the stream is still usable.
    #[error("a frame of {len} bytes exceeds the limit of {max} bytes")]
    FrameTooLarge {
        /// The announced size of the frame in bytes.
        len: usize,
        /// The limit in bytes.
        max: usize,
    },
    /// The peer closed the connection.
    #[error("the peer closed the connection with code {code}: {reason}")]
    Closed {
        /// The close code; a [`Code`] if the peer uses this protocol.
        code: u32,
        /// The reason as text.
        reason: String,
    },
    /// This side closed the connection.
    #[error("this side closed the connection")]
    ClosedHere,
    /// The connection was lost: a timeout, a reset or a network failure.
    #[error("the connection was lost: {reason}")]
    Lost {
        /// The cause.
        reason: String,
    },
    /// The peer cancelled this stream. The connection may still work.
    #[error("the peer cancelled the stream with code {code}")]
    StreamReset {
        /// The peer's code.
        code: u32,
    },
    /// This side has finished the stream, or the peer no longer reads it.
    #[error("the stream is finished")]
    StreamFinished,
    /// The stream ended inside a frame.
    #[error("the stream ended inside a frame")]
    Truncated,
    /// A WebSocket text message arrived instead of a binary one.
    #[error("received a text message, but frames must be binary messages")]
    NotBinary,
    /// The peer violated the protocol of the carrier.
    #[error("the peer violated the protocol: {reason}")]
    Protocol {
        /// The violation.
        reason: String,
    },
    /// An earlier send was cancelled before it was complete, so the stream contains a
    /// partial frame.
    #[error("an earlier send was cancelled before it was complete: open another stream")]
    Interrupted,
    /// The operation took too long.
    #[error("{what} took longer than {after:?}")]
    Deadline {
        /// The operation.
        what: &'static str,
        /// The deadline.
        after: Duration,
    },
    /// The address is unreachable, or nothing listens there.
    #[error("cannot reach {addr}: {reason}")]
    Unreachable {
        /// The address.
        addr: SocketAddr,
        /// The cause.
        reason: String,
    },
    /// One side rejected the certificate of the other.
    #[error("TLS with {addr} failed: {reason}")]
    Tls {
        /// The peer's address.
        addr: SocketAddr,
        /// The message of TLS.
        reason: String,
    },
    /// Another node than the requested one answered.
    #[error(
        "tried to connect to node {expected}, but node {got} answered: the address of node {expected} has changed"
    )]
    WrongPeer {
        /// The requested node.
        expected: NodeId,
        /// The node that answered.
        got: NodeId,
    },
    /// A key or certificate of this side is unusable.
    #[error(transparent)]
    Pki(#[from] PkiError),
    /// The local address cannot be bound.
    #[error("cannot listen on {addr}: {reason}")]
    Bind {
        /// The address.
        addr: SocketAddr,
        /// The message of the system.
        reason: String,
    },
    /// The carrier or the configuration of this endpoint does not support the operation.
    #[error("{0}")]
    Unsupported(&'static str),
}

impl TransportError {
    /// The code with which to answer or to close the connection after this error.
    #[must_use]
    pub fn code(&self) -> Code {
        match self {
            Self::FrameTooLarge { .. } => Code::FrameTooLarge,
            Self::Truncated | Self::NotBinary | Self::Protocol { .. } => Code::MalformedFrame,
            Self::Closed { code, .. } => Code::from_u32(*code).unwrap_or(Code::Unavailable),
            Self::Deadline { .. } => Code::Deadline,
            Self::WrongPeer { .. } | Self::Tls { .. } => Code::WrongCluster,
            Self::Pki(_) | Self::Bind { .. } | Self::Unsupported(_) | Self::Interrupted => {
                Code::Internal
            }
            Self::ClosedHere
            | Self::Lost { .. }
            | Self::StreamReset { .. }
            | Self::StreamFinished
            | Self::Unreachable { .. } => Code::Unavailable,
        }
    }

    pub(crate) fn unreachable(addr: SocketAddr, reason: impl ToString) -> Self {
        let reason = reason.to_string();
        Self::Unreachable { addr, reason }
    }

    pub(crate) fn protocol(reason: impl ToString) -> Self {
        let reason = reason.to_string();
        Self::Protocol { reason }
    }

    pub(crate) fn lost(reason: impl ToString) -> Self {
        Self::Lost {
            reason: reason.to_string(),
        }
    }
}

/// Runs the operation `what`, and fails with [`TransportError::Deadline`] if it takes too long.
pub(crate) async fn within<T>(
    after: Duration,
    what: &'static str,
    operation: impl Future<Output = Result<T>>,
) -> Result<T> {
    let finished = tokio::time::timeout(after, operation).await;
    finished.unwrap_or(Err(TransportError::Deadline { what, after }))
}
