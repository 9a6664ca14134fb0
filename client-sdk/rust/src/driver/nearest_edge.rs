//! Finds the nearest edge if the application named only the cluster. Each edge recommends edges
//! to its clients. Where the nodes do not know the client's network well, the client measures the
//! round trips and reports them.

use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::proto::{EdgeInfo, Edges, RoundTrip};
use folkmoot_wire::{Code, Fault, NodeId};
use futures_util::future::{BoxFuture, join_all};
use rand::RngExt;
use tokio::time::{Instant, sleep};
use tracing::info;

use super::dial::{Dialed, Dialers};
use super::{Dialing, Run, State};
use crate::error::{ClientError, Result};

/// Maximum random delay before a client measures round trips or changes its edge, so that clients
/// do not all do so at once after an outage.
const JITTER: Duration = Duration::from_secs(5);
/// Number of round trip measurements for each edge. The shortest counts, because a busy device
/// inflates the others.
const MEASUREMENTS: usize = 3;
/// How long the client ignores further recommendations after it has moved to a recommended edge.
const MIN_STAY: Duration = Duration::from_secs(600);

/// The state of the client's search for a nearer edge.
#[derive(Default)]
pub(super) struct NearestEdge {
    /// The running measurement or connection attempt.
    pub(super) work: Option<BoxFuture<'static, Found>>,
    /// Whether round trips were already measured or reported since the last periodic check.
    has_measured: bool,
    /// The last measured round trips, for the next edge that asks, and when they become outdated.
    round_trips: Option<(Vec<RoundTrip>, Instant)>,
    /// Until this time, the client follows no recommendation.
    stays_until: Option<Instant>,
    /// When to ask the edge for its recommendation again.
    recheck_at: Option<Instant>,
    /// The local IP address from which this device reaches the edge.
    source: Option<IpAddr>,
}

pub(super) enum Found {
    RoundTrips(Vec<RoundTrip>),
    Edge(Result<(Dialed, String)>),
}

impl NearestEdge {
    /// Resets the state that belongs to the ended session.
    pub(super) fn disconnected(&mut self) {
        self.work = None;
        self.has_measured = false;
        self.recheck_at = None;
        self.source = None;
    }
}

impl Run {
    /// Handles the list of edges that the current edge recommends: stores it, and may measure round
    /// trips or move to the first edge.
    pub(super) async fn edges_recommended(&mut self, edges: Edges) {
        if !self.driver.edges.follows {
            return;
        }
        let addresses: Vec<String> = edges.edges.iter().map(|e| e.address.clone()).collect();
        if !addresses.is_empty() {
            self.driver.store.remember_edges(&addresses).await;
        }
        self.driver.edges.recommend(addresses);
        let Some(node) = self.driver.engine.greeting().map(|greeting| greeting.node) else {
            return; // the edge sends the client away
        };
        if let State::Connected(connection) = &self.state {
            self.nearest.source = source(connection.remote());
        }
        let rng = self.driver.engine.rng();
        let delay = rng.random_range(Duration::ZERO..JITTER);
        let now = Instant::now();
        self.nearest.recheck_at = Some(now + MIN_STAY + delay);
        if edges.measure && !self.nearest.has_measured {
            self.nearest.has_measured = true;
            self.report_round_trips(edges.edges, node, delay);
        } else if let Some(first) = edges.edges.first().filter(|first| first.node != node.0)
            && self.nearest.stays_until.is_none_or(|until| until <= now)
        {
            self.nearest.stays_until = Some(now + MIN_STAY);
            let dialing = self.dialing(None, vec![first.address.clone()]);
            self.nearest.work = Some(Box::pin(move_later(dialing, delay)));
        }
    }

    /// Reports the round trip times to `edges`. Measures them first unless recent measurements
    /// exist.
    fn report_round_trips(&mut self, edges: Vec<EdgeInfo>, here: NodeId, delay: Duration) {
        if let Some((known, until)) = &self.nearest.round_trips
            && *until > Instant::now()
        {
            let (known, now) = (known.clone(), self.now());
            return self.driver.engine.find_edges(known, now);
        }
        let others = edges.into_iter().filter(|edge| edge.node != here.0);
        let dialers = Arc::clone(&self.driver.dialers);
        self.nearest.work = Some(Box::pin(measure(dialers, others.collect(), delay)));
    }

    /// Handles a finished measurement, or a finished attempt to connect to a nearer edge.
    pub(super) fn nearest_found(&mut self, found: Found) {
        self.nearest.work = None;
        let (dialed, token) = match found {
            Found::RoundTrips(mut round_trips) => {
                round_trips.extend(self.own_round_trip());
                self.nearest.round_trips = Some((round_trips.clone(), Instant::now() + MIN_STAY));
                let now = self.now();
                return self.driver.engine.find_edges(round_trips, now);
            }
            Found::Edge(Ok(found)) => found,
            // The client stays where it is.
            Found::Edge(Err(reason)) => return info!(%reason, "a nearer edge is not reachable"),
        };
        info!(from = self.edge(), to = %dialed.edge, "moved to a nearer edge");
        if let State::Connected(connection) = &self.state {
            connection.close(0, "goodbye");
        }
        let nearer = Fault::new(Code::Draining, "another edge is nearer");
        self.switch(dialed, token, ClientError::Fault(nearer));
    }

    /// Asks for the nearest edges again, periodically and when this device has changed networks. A
    /// QUIC connection survives such a change.
    pub(super) fn check_network(&mut self) {
        let (State::Connected(connection), Some(before)) = (&self.state, self.nearest.source)
        else {
            return;
        };
        let source = source(connection.remote());
        let has_moved = source.is_some_and(|now| now != before);
        if has_moved {
            self.nearest = NearestEdge {
                source,
                ..NearestEdge::default()
            };
        }
        let now = Instant::now();
        if has_moved || self.nearest.recheck_at.is_some_and(|at| at <= now) {
            self.nearest.recheck_at = Some(now + MIN_STAY);
            self.nearest.has_measured = false;
            let now = self.now();
            self.driver.engine.find_edges(Vec::new(), now);
        }
    }

    /// The round trip time to the current edge. `None` without a session.
    fn own_round_trip(&self) -> Option<RoundTrip> {
        let State::Connected(connection) = &self.state else {
            return None;
        };
        let node = self.driver.engine.greeting()?.node.0;
        Some(round_trip(node, connection.round_trip()))
    }
}

async fn move_later(dialing: Dialing, delay: Duration) -> Found {
    sleep(delay).await;
    Found::Edge(dialing.await)
}

/// Measures the round trip to each edge by connecting and disconnecting again. Omits edges that do
/// not answer.
async fn measure(dialers: Arc<Dialers>, edges: Vec<EdgeInfo>, delay: Duration) -> Found {
    sleep(delay).await;
    let attempts = edges.into_iter().map(|edge| {
        let dialers = Arc::clone(&dialers);
        async move {
            let mut shortest = Duration::MAX;
            for _ in 0..MEASUREMENTS {
                let dialed = dialers
                    .dial(std::slice::from_ref(&edge.address))
                    .await
                    .ok()?;
                dialed.connection.close(0, "measured the round trip");
                shortest = shortest.min(dialed.round_trip);
            }
            Some(round_trip(edge.node, shortest))
        }
    });
    Found::RoundTrips(join_all(attempts).await.into_iter().flatten().collect())
}

fn round_trip(node: u32, time: Duration) -> RoundTrip {
    let ms = u32::try_from(time.as_millis()).unwrap_or(u32::MAX);
    RoundTrip {
        node,
        ms: ms.max(1),
    }
}

/// Returns the local IP address that this device would use to reach `to`, or `None` without a
/// network. Sends no packets.
fn source(to: SocketAddr) -> Option<IpAddr> {
    let any = match to {
        SocketAddr::V4(_) => "0.0.0.0:0",
        SocketAddr::V6(_) => "[::]:0",
    };
    let socket = UdpSocket::bind(any).ok()?;
    socket.connect(to).ok()?;
    Some(socket.local_addr().ok()?.ip())
}
