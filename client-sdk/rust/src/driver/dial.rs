//! Finds an edge and a carrier that work. The client starts with the first
//! edge, and tries the next one when it fails or does not answer within a head
//! start. In the same way, it tries the addresses of each edge ("Happy Eyeballs",
//! RFC 8305), and QUIC before WebSocket for each address.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_transport::{
    Connection, Dial, Fingerprint, FramedStream, QuicConfig, QuicEndpoint, TransportError, Trust,
};
use folkmoot_wire::NodeId;
use futures_util::stream::{FuturesUnordered, StreamExt};
use tokio::sync::Mutex;
use tokio::time::Instant;

use crate::error::{ClientError, Result};

/// Maximum number of addresses to try for each host name.
const ADDRESSES_MAX: usize = 4;
/// The head start of an address before the next one is tried too, as RFC 8305
/// recommends.
const ADDRESS_HEAD_START: Duration = Duration::from_millis(250);
/// The head start of an edge before the next one is tried too, because a dead
/// edge does not answer. It is longer than the head start of QUIC, so that
/// WebSocket has a chance in networks that drop UDP.
const EDGE_HEAD_START: Duration = Duration::from_millis(800);
/// Maximum number of edges to try at once.
const EDGES_AT_ONCE: usize = 3;

/// Round trips until a WebSocket is open: for TCP, for TLS and for the upgrade.
const WEBSOCKET_ROUND_TRIPS: u32 = 3;

/// A newly opened connection to an edge, with its first stream.
pub(crate) struct Dialed {
    pub(crate) edge: String,
    /// The edge's host name, against which TLS has checked the certificate.
    pub(crate) host: String,
    /// Whether the `Hello` is sent as early data with the handshake, before the edge has answered.
    pub(crate) is_early: bool,
    pub(crate) connection: Arc<dyn Connection>,
    pub(crate) stream: FramedStream,
    pub(crate) round_trip: Duration,
}

/// The dialers with which the client connects to edges: a preferred one and an optional fallback.
pub(crate) struct Dialers {
    pub(crate) first: Arc<dyn Dial>,
    /// Tried in parallel with the first dialer after the head start.
    pub(crate) second: Option<Arc<dyn Dial>>,
    pub(crate) head_start: Duration,
    /// The time limit for one attempt at one address, including its stream.
    pub(crate) deadline: Duration,
}

impl Dialers {
    /// Tries each of the edges once, in this order. The first edge that answers
    /// wins.
    pub(crate) async fn dial(&self, edges: &[String]) -> Result<Dialed> {
        let attempts = edges.iter().map(|edge| self.dial_edge(edge));
        race(attempts.collect(), EDGE_HEAD_START, EDGES_AT_ONCE).await
    }

    /// Whether any of these edges accepts a connection.
    pub(crate) async fn reaches(&self, edges: &[String]) -> bool {
        let dialed = self.dial(edges).await;
        dialed.is_ok_and(|dialed| {
            dialed.connection.close(0, "goodbye");
            true
        })
    }

    async fn dial_edge(&self, edge: &str) -> Result<Dialed> {
        let (host, addresses) = resolve(edge).await?;
        self.dial_addresses(edge, host, addresses).await
    }

    /// Tries the addresses of an edge. The first one that answers wins.
    async fn dial_addresses(
        &self,
        edge: &str,
        host: &str,
        addresses: Vec<SocketAddr>,
    ) -> Result<Dialed> {
        if addresses.is_empty() {
            return Err(ClientError::Resolve {
                edge: edge.to_owned(),
                reason: "the name has no address".into(),
            });
        }
        let addresses = alternate(addresses).into_iter().take(ADDRESSES_MAX);
        let attempts = addresses.map(|address| self.dial_address(edge, host, address));
        race(attempts.collect(), ADDRESS_HEAD_START, ADDRESSES_MAX).await
    }

    /// Connects to one address with the first dialer, and with the second one too if the first
    /// fails or exceeds its head start. The first success wins. In a tie the first dialer wins,
    /// which [`race`] does not guarantee.
    async fn dial_address(&self, edge: &str, host: &str, address: SocketAddr) -> Result<Dialed> {
        let first = self.attempt(&self.first, edge, host, address);
        let Some(second) = &self.second else {
            return first.await;
        };
        let second = self.attempt(second, edge, host, address);
        tokio::pin!(first, second);
        match tokio::time::timeout(self.head_start, &mut first).await {
            Ok(Ok(won)) => return Ok(won),
            Ok(Err(_)) => return second.await,
            Err(_) => {}
        }
        tokio::select! {
            biased;
            won = &mut first => match won {
                Ok(won) => Ok(won),
                Err(_) => second.await,
            },
            won = &mut second => match won {
                Ok(won) => Ok(won),
                Err(_) => first.await,
            },
        }
    }

    /// Connects to one address with one dialer and opens the first stream, within `deadline`.
    async fn attempt(
        &self,
        dial: &Arc<dyn Dial>,
        edge: &str,
        host: &str,
        address: SocketAddr,
    ) -> Result<Dialed> {
        let attempt = async {
            let start = Instant::now();
            let connection = dial.dial_client(address, host).await?;
            let stream = connection.open().await?;
            let measured = connection.round_trip();
            Ok::<_, TransportError>(Dialed {
                edge: edge.to_owned(),
                host: host.to_owned(),
                is_early: false,
                connection,
                stream,
                round_trip: measured.unwrap_or_else(|| start.elapsed() / WEBSOCKET_ROUND_TRIPS),
            })
        };
        let dialed = tokio::time::timeout(self.deadline, attempt).await;
        Ok(dialed.map_err(|_| TransportError::Deadline {
            what: "connecting",
            after: self.deadline,
        })??)
    }
}

/// Races the attempts, and returns the first success or the last error. The next attempt starts
/// when one fails, or after `head_start`, but at most `at_once` run at the same time.
async fn race<T>(
    attempts: Vec<impl Future<Output = Result<T>>>,
    head_start: Duration,
    at_once: usize,
) -> Result<T> {
    let mut left = attempts.into_iter();
    let mut last = ClientError::Config("there is no edge to connect to".into());
    let mut running = FuturesUnordered::new();
    loop {
        if running.len() < at_once {
            running.extend(left.next());
        }
        let may_go_on = left.len() > 0 && running.len() < at_once;
        tokio::select! {
            biased;
            done = running.next() => match done {
                Some(Ok(won)) => return Ok(won),
                Some(Err(error)) => last = error,
                None => return Err(last),
            },
            () = tokio::time::sleep(head_start), if may_go_on => {}
        }
    }
}

/// Interleaves IPv6 and IPv4 addresses, so that a client waits only once if one family does not
/// work. The first address stays first, because the system's resolver ranks it best.
fn alternate(addresses: Vec<SocketAddr>) -> Vec<SocketAddr> {
    let is_v6 = addresses.first().is_some_and(SocketAddr::is_ipv6);
    let (same, other): (Vec<_>, Vec<_>) = addresses
        .into_iter()
        .partition(|address| address.is_ipv6() == is_v6);
    let (mut same, mut other) = (same.into_iter(), other.into_iter());
    let mut all = Vec::new();
    while same.len() + other.len() > 0 {
        all.extend(same.next());
        all.extend(other.next());
    }
    all
}

/// The host in `host:port`, without the brackets of an IPv6 address.
pub(crate) fn host(edge: &str) -> Option<&str> {
    let (host, port) = edge.rsplit_once(':')?;
    port.parse::<u16>().ok()?;
    let host = host
        .strip_prefix('[')
        .map_or(Some(host), |inner| inner.strip_suffix(']'))?;
    (!host.is_empty()).then_some(host)
}

async fn resolve(edge: &str) -> Result<(&str, Vec<SocketAddr>)> {
    let failed = |reason: String| ClientError::Resolve {
        edge: edge.to_owned(),
        reason,
    };
    let host = host(edge).ok_or_else(|| failed("an edge must have the form host:port".into()))?;
    // An IP address needs no resolver, and the simulated network has none.
    if let Ok(address) = edge.parse() {
        return Ok((host, vec![address]));
    }
    let found = tokio::net::lookup_host(edge).await;
    let addresses = found.map_err(|error| failed(error.to_string()))?;
    Ok((host, addresses.collect()))
}

/// Connects over QUIC, each time from a new socket: iOS closes the sockets of a suspended app, and
/// a change of the network can break them too.
#[derive(Debug)]
pub(crate) struct QuicDialer {
    trust: Trust,
    keep_alive: Duration,
    /// The endpoint of the last attempt, from which the next one inherits the TLS session tickets.
    last: Mutex<Option<Arc<QuicEndpoint>>>,
}

impl QuicDialer {
    pub(crate) fn new(trust: Trust, keep_alive: Duration) -> Self {
        Self {
            trust,
            keep_alive,
            last: Mutex::default(),
        }
    }

    /// Returns an endpoint on a new socket. The socket closes when neither `last` nor a connection
    /// uses it.
    async fn endpoint(&self, to: SocketAddr) -> folkmoot_transport::Result<Arc<QuicEndpoint>> {
        let any: IpAddr = match to {
            SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
            SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
        };
        let bind = SocketAddr::new(any, 0);
        let mut last = self.last.lock().await;
        let endpoint = if let Some(last) = &*last {
            last.client_on_new_socket(bind)?
        } else {
            let mut config = QuicConfig::client(self.trust.clone(), bind);
            config.options.keep_alive = self.keep_alive;
            config.options.is_device = true;
            QuicEndpoint::bind(config)?
        };
        *last = Some(endpoint.clone());
        Ok(endpoint)
    }
}

#[async_trait]
impl Dial for QuicDialer {
    async fn dial_node(
        &self,
        _: NodeId,
        _: SocketAddr,
    ) -> folkmoot_transport::Result<Arc<dyn Connection>> {
        Err(TransportError::Unsupported("a client does not dial nodes"))
    }

    async fn dial_client(
        &self,
        addr: SocketAddr,
        server_name: &str,
    ) -> folkmoot_transport::Result<Arc<dyn Connection>> {
        self.endpoint(addr)
            .await?
            .dial_client(addr, server_name)
            .await
    }

    async fn dial_early(
        &self,
        addr: SocketAddr,
        server_name: &str,
        patience: Duration,
    ) -> folkmoot_transport::Result<Arc<dyn Connection>> {
        let endpoint = self.endpoint(addr).await?;
        endpoint.dial_early(addr, server_name, patience).await
    }

    async fn dial_join(
        &self,
        _: SocketAddr,
        _: Fingerprint,
    ) -> folkmoot_transport::Result<Arc<dyn Connection>> {
        Err(TransportError::Unsupported(
            "a client does not join a cluster",
        ))
    }
}

#[cfg(test)]
mod tests;
