//! What a QUIC connection shares with its streams.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};

use quinn::ConnectionError;
use rustls::pki_types::CertificateDer;

use crate::counters::{Counters, Measured, Meter};
use crate::error::TransportError;
use crate::port::{ConnectionStats, PeerKind};

/// The byte that a server sends first to a node or joining node, to confirm that it has accepted
/// the connection.
pub(super) const ACCEPTED: u8 = 1;
/// The TLS server name of every node. TLS requires one, although nodes are identified by their ids.
pub(super) const NODE_SERVER_NAME: &str = "folkmoot-node";

/// The state that a connection shares with its streams. The connection counts as open in `counters`
/// until it and all of its streams are dropped.
pub(super) struct Inner {
    pub(super) quic: quinn::Connection,
    pub(super) peer: PeerKind,
    /// Maximum size of a frame, in bytes.
    pub(super) max: usize,
    pub(super) meter: Meter,
    /// Counts the frames of streams that have moved to TCP.
    pub(super) tcp_meter: Meter,
    pub(super) counters: Arc<Counters>,
    /// The number under which `counters` has registered the connection.
    pub(super) counted: OnceLock<u64>,
}

impl Inner {
    /// Why the connection ended; `StreamFinished` if it is still open.
    pub(super) fn why(&self) -> TransportError {
        match self.quic.close_reason() {
            Some(error) => lost(error),
            None => TransportError::StreamFinished,
        }
    }
}

impl Measured for Inner {
    fn measure(&self) -> ConnectionStats {
        let quic = self.quic.stats();
        let mut total = ConnectionStats {
            wire_sent: quic.udp_tx.bytes,
            wire_received: quic.udp_rx.bytes,
            ..self.meter.read()
        };
        total.add(&self.tcp_meter.read());
        total
    }
}

impl Drop for Inner {
    fn drop(&mut self) {
        if let Some(id) = self.counted.get() {
            self.counters.retire(*id, &self.measure());
        }
    }
}

/// Converts the reason for which a QUIC connection ended, including a deliberate close.
pub(super) fn lost(error: ConnectionError) -> TransportError {
    match error {
        ConnectionError::ApplicationClosed(close) => TransportError::Closed {
            code: u32::try_from(close.error_code.into_inner()).unwrap_or(u32::MAX),
            reason: String::from_utf8_lossy(&close.reason).into_owned(),
        },
        ConnectionError::LocallyClosed => TransportError::ClosedHere,
        ConnectionError::TransportError(error) => TransportError::protocol(error),
        other => TransportError::lost(other),
    }
}

/// Converts an IPv4-mapped IPv6 address to IPv4. A socket on `[::]` reports IPv4 peers in the
/// mapped form.
pub(super) fn canonical(addr: SocketAddr) -> SocketAddr {
    SocketAddr::new(addr.ip().to_canonical(), addr.port())
}

/// The peer's certificate, if it presented one.
pub(super) fn certificate(quic: &quinn::Connection) -> Option<CertificateDer<'static>> {
    let chain = quic
        .peer_identity()?
        .downcast::<Vec<CertificateDer<'static>>>()
        .ok()?;
    chain.into_iter().next()
}
