//! A connection through a node of a third region. Each stream of the tunnel is a stream to that
//! node, which forwards it.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_transport::{
    Carrier, Connection, ConnectionStats, FrameRecv, FrameSend, FramedStream, PeerKind, Result,
    TransportError,
};
use folkmoot_wire::proto::{TunnelAnswer, Via, stream_open};
use folkmoot_wire::{Fault, NodeId};
use parking_lot::Mutex;
use prost::Message;
use tokio_util::sync::CancellationToken;

use crate::peers::dialer::open_on;
use crate::peers::tunnel_stats::{OpenTunnel, TunnelStats};

/// The shared signal that ends all streams of a tunnel, with the reason.
#[derive(Default)]
struct End {
    over: CancellationToken,
    why: OnceLock<TransportError>,
}

impl End {
    fn end(&self, why: TransportError) {
        self.why.get_or_init(|| why);
        self.over.cancel();
    }

    async fn ended(&self) -> TransportError {
        self.over.cancelled().await;
        self.why
            .get()
            .cloned()
            .unwrap_or(TransportError::ClosedHere)
    }
}

/// A connection to a node through an intermediate node. It ends when the connection to the
/// intermediate node ends, or when that node or the destination ends any of its streams: that is
/// the only sign that the intermediate node has lost the destination.
pub struct Tunnel {
    to: NodeId,
    peer: PeerKind,
    /// The connection to the intermediate node.
    below: Arc<dyn Connection>,
    /// The stream that proved that the tunnel works. The first caller of `open` gets it.
    first: Mutex<Option<FramedStream>>,
    end: Arc<End>,
    _opened: OpenTunnel,
}

impl Tunnel {
    /// Opens a tunnel to the node `to` in `region`, over the connection `below` to the node
    /// `through`. Returns as soon as the node `to` has answered.
    ///
    /// # Errors
    /// Why the tunnel does not work.
    pub async fn open(
        (to, region): (NodeId, String),
        (through, below): (NodeId, Arc<dyn Connection>),
        counts: &Arc<TunnelStats>,
    ) -> Result<Self> {
        let mut first = ask(&*below, to).await?;
        check(first.rx.recv().await?, to)?;
        Ok(Self {
            to,
            peer: PeerKind::Node { node: to, region },
            below,
            first: Mutex::new(Some(first)),
            end: Arc::default(),
            _opened: counts.opened(to, through),
        })
    }

    /// Wraps a stream so that it ends with the tunnel. `answered` says whether its first frame, the
    /// `TunnelAnswer`, has been read already.
    fn framed(&self, stream: FramedStream, answered: bool) -> FramedStream {
        FramedStream {
            tx: Box::new(TunnelSend {
                tx: stream.tx,
                end: Arc::clone(&self.end),
            }),
            rx: Box::new(TunnelRecv {
                rx: stream.rx,
                unanswered: (!answered).then_some(self.to),
                end: Arc::clone(&self.end),
            }),
        }
    }
}

/// Opens a stream to the intermediate node, and asks that node to forward it to `to`.
async fn ask(below: &dyn Connection, to: NodeId) -> Result<FramedStream> {
    let what = stream_open::What::Via(Via { to: to.0 });
    open_on(below, what, false, false).await
}

/// Checks that the first frame of a stream is a `TunnelAnswer` in which the node `to` accepts it.
fn check(answer: Option<Bytes>, to: NodeId) -> Result<()> {
    let refused = |reason: String| TransportError::Protocol { reason };
    let answer = answer.ok_or_else(|| refused("a tunnel ended without an answer".into()))?;
    let answer = TunnelAnswer::decode(answer).map_err(|error| refused(error.to_string()))?;
    match answer.error {
        Some(error) => Err(TransportError::Closed {
            code: error.code,
            reason: format!("node {}: {}", answer.node, Fault::from(&error)),
        }),
        None if answer.node != to.0 => Err(refused(format!(
            "a tunnel to node {to} ended at node {}",
            answer.node
        ))),
        None => Ok(()),
    }
}

impl std::fmt::Debug for Tunnel {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "tunnel to node {} over {:?}", self.to, self.below)
    }
}

#[async_trait]
impl Connection for Tunnel {
    fn peer(&self) -> &PeerKind {
        &self.peer
    }

    /// The address of the intermediate node.
    fn remote(&self) -> SocketAddr {
        self.below.remote()
    }

    fn kind(&self) -> Carrier {
        self.below.kind()
    }

    /// Opens a stream through the tunnel, without waiting for the destination's answer. The first
    /// `recv` reads that answer.
    async fn open(&self) -> Result<FramedStream> {
        if self.end.over.is_cancelled() {
            return Err(self.end.ended().await);
        }
        let first = self.first.lock().take();
        if let Some(first) = first {
            return Ok(self.framed(first, true));
        }
        match ask(&*self.below, self.to).await {
            Ok(stream) => Ok(self.framed(stream, false)),
            Err(error) => {
                self.end.end(error.clone());
                Err(error)
            }
        }
    }

    /// Waits until the tunnel closes, and returns `None`. The other end never opens a stream on a
    /// tunnel: it uses its own path to this node.
    async fn accept(&self) -> Result<Option<FramedStream>> {
        self.closed().await;
        Ok(None)
    }

    fn close(&self, _: u32, _: &str) {
        self.end.end(TransportError::ClosedHere);
    }

    async fn closed(&self) -> TransportError {
        tokio::select! {
            biased;
            why = self.end.ended() => why,
            why = self.below.closed() => {
                self.end.end(why.clone());
                why
            }
        }
    }

    /// Always zero: the underlying connection already counts this traffic.
    fn stats(&self) -> ConnectionStats {
        ConnectionStats::default()
    }
}

impl Drop for Tunnel {
    fn drop(&mut self) {
        self.end.end(TransportError::ClosedHere);
    }
}

struct TunnelSend {
    tx: Box<dyn FrameSend>,
    end: Arc<End>,
}

impl TunnelSend {
    /// Returns `sent`, and ends the whole tunnel on any error except a frame that is too large.
    fn checked(&self, sent: Result<()>) -> Result<()> {
        sent.inspect_err(|error| {
            if !matches!(error, TransportError::FrameTooLarge { .. }) {
                self.end.end(error.clone());
            }
        })
    }
}

#[async_trait]
impl FrameSend for TunnelSend {
    async fn send(&mut self, frame: Bytes) -> Result<()> {
        let sent = tokio::select! {
            biased;
            why = self.end.ended() => Err(why),
            sent = self.tx.send(frame) => sent,
        };
        self.checked(sent)
    }

    async fn send_many(&mut self, frames: &[Bytes]) -> Result<()> {
        let sent = tokio::select! {
            biased;
            why = self.end.ended() => Err(why),
            sent = self.tx.send_many(frames) => sent,
        };
        self.checked(sent)
    }

    async fn finish(&mut self) -> Result<()> {
        self.tx.finish().await
    }
}

struct TunnelRecv {
    rx: Box<dyn FrameRecv>,
    /// The destination node, until its `TunnelAnswer` (the first frame of the stream) has been
    /// read.
    unanswered: Option<NodeId>,
    end: Arc<End>,
}

impl TunnelRecv {
    async fn next(&mut self) -> Result<Option<Bytes>> {
        if let Some(to) = self.unanswered {
            check(self.rx.recv().await?, to)?;
            self.unanswered = None;
        }
        self.rx.recv().await
    }
}

#[async_trait]
impl FrameRecv for TunnelRecv {
    async fn recv(&mut self) -> Result<Option<Bytes>> {
        let end = Arc::clone(&self.end);
        let received = tokio::select! {
            biased;
            why = end.ended() => return Err(why),
            received = self.next() => received,
        };
        match &received {
            Ok(Some(_)) => {}
            Ok(None) => end.end(TransportError::Lost {
                reason: "the other end, or the node between, ended a stream".into(),
            }),
            Err(error) => end.end(error.clone()),
        }
        received
    }
}
