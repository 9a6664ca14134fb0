//! What a QUIC connection shares with its streams.

use std::sync::{Arc, OnceLock};

use quinn::ConnectionError;

use crate::counters::{Counters, Measured, Meter};
use crate::error::TransportError;
use crate::port::{ConnectionStats, PeerKind};

/// The state that a connection shares with its streams. The connection is counted until
/// all are dropped.
pub(super) struct Inner {
    pub(super) quic: quinn::Connection,
    pub(super) peer: PeerKind,
    pub(super) max: usize,
    pub(super) meter: Meter,
    pub(super) counters: Arc<Counters>,
    pub(super) counted: OnceLock<u64>,
}

impl Inner {
    /// Why the connection ended.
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
        ConnectionStats {
            wire_sent: quic.udp_tx.bytes,
            wire_received: quic.udp_rx.bytes,
            ..self.meter.read()
        }
    }
}

impl Drop for Inner {
    fn drop(&mut self) {
        if let Some(id) = self.counted.get() {
            self.counters.retire(*id, &self.measure());
        }
    }
}

pub(super) fn lost(error: ConnectionError) -> TransportError {
    match error {
        ConnectionError::ApplicationClosed(close) => TransportError::Closed {
            code: u32::try_from(close.error_code.into_inner()).unwrap_or(u32::MAX),
            reason: String::from_utf8_lossy(&close.reason).into_owned(),
        },
        ConnectionError::LocallyClosed => TransportError::ClosedHere,
        ConnectionError::TransportError(error) => TransportError::Protocol {
            reason: error.to_string(),
        },
        other => TransportError::lost(other),
    }
}
