//! Accepts connections: limits the handshakes, then identifies the peer.

use std::any::Any;
use std::sync::Arc;

use folkmoot_wire::Code;
use folkmoot_wire::version::{ALPN_CLIENT, ALPN_JOIN, ALPN_NODE, ALPN_WEB};
use futures_util::future::OptionFuture;
use quinn::crypto::rustls::HandshakeData;
use quinn::{Connecting, ConnectionError, Incoming, VarInt, ZeroRttAccepted};
use tokio::sync::{Semaphore, mpsc, watch};
use tokio::task::AbortHandle;
use tokio::time::{Instant, timeout_at};

use super::connection::QuicConnection;
use super::options::{QuicOptions, raise_to_node};
use super::shared::{ACCEPTED, certificate};
use super::sockets::Endpoints;
use super::tcp::NodeTcp;
use super::web_transport;
use crate::origin::Origins;
use crate::pki::{NodeName, PkiError};
use crate::port::{Connection, PeerKind};

/// Starts a task that accepts connections for each endpoint. The limits on connections and
/// handshakes are shared by all endpoints.
pub(super) fn start(
    endpoints: &Arc<Endpoints>,
    options: &QuicOptions,
    tcp: Option<&Arc<NodeTcp>>,
    accepted: &mpsc::Sender<Arc<dyn Connection>>,
) -> Vec<AbortHandle> {
    let handshakes = Arc::new(Semaphore::new(options.handshakes));
    let origins = Arc::new(Origins::default());
    let start = |endpoint: &quinn::Endpoint| {
        let task = run(
            endpoint.clone(),
            endpoints.clone(),
            handshakes.clone(),
            origins.clone(),
            options.clone(),
            tcp.cloned(),
            accepted.clone(),
        );
        tokio::spawn(task).abort_handle()
    };
    endpoints.all().iter().map(start).collect()
}

async fn run(
    endpoint: quinn::Endpoint,
    endpoints: Arc<Endpoints>,
    handshakes: Arc<Semaphore>,
    origins: Arc<Origins>,
    options: QuicOptions,
    tcp: Option<Arc<NodeTcp>>,
    accepted: mpsc::Sender<Arc<dyn Connection>>,
) {
    while let Some(incoming) = endpoint.accept().await {
        if endpoints.open_connections() >= options.connections {
            incoming.refuse();
            continue;
        }
        let Ok(permit) = handshakes.clone().try_acquire_owned() else {
            incoming.refuse();
            continue;
        };
        let crowded = handshakes.available_permits() < options.handshakes / 2;
        if crowded && incoming.may_retry() && !incoming.remote_address_validated() {
            let _ = incoming.retry();
            continue;
        }
        // Limit the handshakes of each address. Under load, the address has been validated above,
        // before it is counted. So a peer that stalls its handshakes blocks neither nodes nor other
        // clients.
        let most = origins.most(options.handshakes, crowded);
        let Some(coming) = origins.enter(incoming.remote_address().ip(), most) else {
            incoming.refuse();
            continue;
        };
        let (options, tcp, accepted) = (options.clone(), tcp.clone(), accepted.clone());
        tokio::spawn(async move {
            let remote = incoming.remote_address();
            let deadline = Instant::now() + options.handshake_deadline;
            let handshake = handshake(incoming, &options, tcp.as_ref());
            match timeout_at(deadline, handshake).await {
                // The permit is held until the queue has taken the connection, so new connections
                // are refused while the receiver is slow.
                Ok(Ok((connection, unfinished))) => {
                    let queued = accepted.send(connection);
                    let finished = OptionFuture::from(unfinished.map(|it| it.finish(deadline)));
                    let _ = tokio::join!(queued, finished);
                }
                Ok(Err(error)) => tracing::debug!(%remote, error, "a handshake failed"),
                Err(_) => tracing::debug!(%remote, "a handshake took too long"),
            }
            drop((permit, coming));
        });
    }
}

/// The unfinished handshake of a client that has sent early data (0-RTT).
struct Unfinished {
    quic: quinn::Connection,
    ended: ZeroRttAccepted,
    is_established: watch::Sender<bool>,
}

impl Unfinished {
    /// Waits for the handshake, and sets `is_established` if it succeeds. Closes the connection if
    /// it is still unfinished at `deadline`.
    async fn finish(self, deadline: Instant) {
        if timeout_at(deadline, self.ended).await.is_err() {
            let code = Code::HelloTimeout;
            let number = VarInt::from_u32(code as u32);
            self.quic.close(number, code.name().as_bytes());
        } else if self.quic.close_reason().is_none() {
            self.is_established.send_replace(true);
        }
    }
}

/// A new connection, with its handshake if that is unfinished because of early data.
type Accepted = (Arc<dyn Connection>, Option<Unfinished>);

async fn handshake(
    incoming: Incoming,
    options: &QuicOptions,
    tcp: Option<&Arc<NodeTcp>>,
) -> Result<Accepted, String> {
    let text = |error: ConnectionError| error.to_string();
    let mut connecting = incoming.accept().map_err(text)?;
    let protocol = protocol_in(connecting.handshake_data().await.map_err(text)?);
    if protocol == ALPN_CLIENT {
        return client_handshake(connecting, options).await;
    }
    let quic = connecting.await.map_err(text)?;
    Ok((identify(quic, options, tcp).await?, None))
}

/// Waits until the handshake completes or early data arrives. Only a client with a TLS ticket can
/// send early data, so forged packets never reach the edge.
async fn client_handshake(
    connecting: Connecting,
    options: &QuicOptions,
) -> Result<Accepted, String> {
    let Ok((quic, mut ended)) = connecting.into_0rtt() else {
        return Err("QUIC refused to accept early data".into());
    };
    let early = tokio::select! {
        biased;
        _ = &mut ended => None,
        stream = quic.accept_bi() => stream.ok(),
    };
    match quic.close_reason() {
        // A client may close the connection right after its handshake.
        None | Some(ConnectionError::ApplicationClosed(_)) => {}
        Some(error) => return Err(error.to_string()),
    }
    let (max, counters) = (options.frames.client, options.counters.clone());
    let connection = QuicConnection::new(quic.clone(), PeerKind::Client, max, counters, None);
    let unfinished = early.map(|stream| {
        let is_established = watch::Sender::new(false);
        connection.add_early(stream, is_established.subscribe());
        Unfinished {
            quic,
            ended,
            is_established,
        }
    });
    Ok((Arc::new(connection), unfinished))
}

/// Identifies a peer whose handshake is complete, and creates its connection. Sends `ACCEPTED` to a
/// node or a joining node.
async fn identify(
    quic: quinn::Connection,
    options: &QuicOptions,
    tcp: Option<&Arc<NodeTcp>>,
) -> Result<Arc<dyn Connection>, String> {
    let text = |error: &dyn std::fmt::Display| error.to_string();
    if protocol(&quic) == ALPN_WEB {
        return web_transport::accept(quic, options).await;
    }
    let peer = match peer_kind(&quic) {
        Ok(peer) => peer,
        Err(reason) => {
            quic.close(
                VarInt::from_u32(Code::WrongCluster as u32),
                reason.as_bytes(),
            );
            return Err(reason);
        }
    };
    if let PeerKind::Node { .. } = peer {
        raise_to_node(&quic);
    }
    if matches!(peer, PeerKind::Node { .. } | PeerKind::Joiner) {
        let mut word = quic.open_uni().await.map_err(|error| text(&error))?;
        word.write_all(&[ACCEPTED])
            .await
            .map_err(|error| text(&error))?;
        word.finish().map_err(|error| text(&error))?;
    }
    let max = options.frames.of(&peer);
    let counters = options.counters.clone();
    let connection = QuicConnection::new(quic, peer, max, counters, tcp);
    Ok(Arc::new(connection))
}

/// Identifies the peer: by its protocol, and for a node by its certificate, which TLS has
/// already checked against the CA.
fn peer_kind(quic: &quinn::Connection) -> Result<PeerKind, String> {
    match protocol(quic).as_slice() {
        // A client gets here only after a `HelloRetryRequest`, when its protocol was not known in
        // time for early data.
        ALPN_CLIENT => Ok(PeerKind::Client),
        ALPN_JOIN => Ok(PeerKind::Joiner),
        ALPN_NODE => match certificate_name(quic) {
            Some(Ok(NodeName { node, region, .. })) => Ok(PeerKind::Node { node, region }),
            Some(Err(error)) => Err(error.to_string()),
            None => Err("a node must present a certificate".into()),
        },
        _ => Err("unknown protocol (ALPN)".into()),
    }
}

/// The protocol (ALPN) of the connection.
fn protocol(quic: &quinn::Connection) -> Vec<u8> {
    quic.handshake_data().map(protocol_in).unwrap_or_default()
}

fn protocol_in(handshake_data: Box<dyn Any>) -> Vec<u8> {
    let data = handshake_data.downcast::<HandshakeData>().ok();
    data.and_then(|data| data.protocol).unwrap_or_default()
}

/// The name in the peer's certificate, if it presented one.
pub(super) fn certificate_name(quic: &quinn::Connection) -> Option<Result<NodeName, PkiError>> {
    certificate(quic).as_ref().map(NodeName::of)
}
