//! After a pause, a client reconnects to its last edge in one round trip: it needs no DNS lookup,
//! and sends its `Hello` with the TLS handshake. If that fails, it connects as usual.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_transport::{Connection, TransportError};

use super::dial::{Dialed, Dialers};

/// The timeout for the last edge's answer is the head start of QUIC plus this many round trips, as
/// last measured. It is short because the new network may drop UDP.
const ROUND_TRIPS: u32 = 2;

/// The edge of an earlier session.
#[derive(Clone)]
pub(super) struct LastEdge {
    pub(super) edge: String,
    pub(super) host: String,
    pub(super) address: SocketAddr,
    pub(super) round_trip: Duration,
    /// A connection whose early `Hello` failed. It is still usable if the edge has only forgotten
    /// the TLS session ticket.
    pub(super) connection: Option<Arc<dyn Connection>>,
}

impl LastEdge {
    pub(super) async fn dial(self, dialers: &Dialers) -> Result<Dialed, TransportError> {
        let is_early = self.connection.is_none();
        let connection = match self.connection {
            Some(connection) => connection,
            None => {
                let patience = dialers.head_start + self.round_trip * ROUND_TRIPS;
                let dialing = dialers.first.dial_early(self.address, &self.host, patience);
                dialing.await?
            }
        };
        Ok(Dialed {
            edge: self.edge,
            host: self.host,
            is_early,
            stream: connection.open().await?,
            connection,
            round_trip: self.round_trip,
        })
    }
}
