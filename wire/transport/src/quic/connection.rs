//! One QUIC connection.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::Mutex;
use quinn::{ConnectionError, VarInt};
use tokio::sync::watch;

use super::early::EarlyRecv;
use super::shared::{Inner, canonical, certificate, lost};
use super::stream::{QuicRecv, QuicSend};
use super::tcp::{NodeTcp, TcpPeer};
use crate::counters::{Counters, Label, Measured, Meter};
use crate::deframe::Deframer;
use crate::error::{Result, TransportError};
use crate::pki::Fingerprint;
use crate::port::{
    Carrier, Connection, ConnectionStats, FrameRecv, FrameSend, FramedStream, PeerKind,
};

pub(super) struct QuicConnection {
    inner: Arc<Inner>,
    /// Moves busy streams to TCP. `None` unless the peer is a node of this region.
    tcp: Option<Arc<TcpPeer>>,
    /// Holds a stream that arrived during the handshake, until `accept` returns it.
    early: Mutex<Option<FramedStream>>,
}

impl std::fmt::Debug for QuicConnection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "quic {} {:?}", self.remote(), self.inner.peer)
    }
}

impl QuicConnection {
    pub(super) fn new(
        quic: quinn::Connection,
        peer: PeerKind,
        max: usize,
        counters: Arc<Counters>,
        tcp: Option<&Arc<NodeTcp>>,
    ) -> Self {
        let tcp = tcp.and_then(|tcp| tcp.peer(&quic, &peer));
        let label = Label::new(&peer, Carrier::Quic);
        let inner = Arc::new(Inner {
            quic,
            peer,
            max,
            meter: Meter::default(),
            tcp_meter: Meter::default(),
            counters,
            counted: OnceLock::new(),
        });
        let source: Weak<Inner> = Arc::downgrade(&inner);
        let _ = inner.counted.set(inner.counters.register(label, source));
        Self {
            inner,
            tcp,
            early: Mutex::default(),
        }
    }

    /// Stores a stream that arrived during the handshake, for the next call of `accept`.
    pub(super) fn add_early(
        &self,
        (tx, rx): (quinn::SendStream, quinn::RecvStream),
        is_established: watch::Receiver<bool>,
    ) {
        *self.early.lock() = Some(FramedStream {
            tx: Box::new(self.send(tx)),
            rx: Box::new(EarlyRecv::new(Box::new(self.recv(rx)), is_established)),
        });
    }

    fn stream(&self, tx: quinn::SendStream, rx: quinn::RecvStream) -> FramedStream {
        FramedStream {
            tx: Box::new(self.send(tx)),
            rx: Box::new(self.recv(rx)),
        }
    }

    fn send(&self, stream: quinn::SendStream) -> QuicSend {
        QuicSend {
            stream,
            inner: self.inner.clone(),
            max: self.inner.max,
            is_mid_frame: false,
        }
    }

    fn recv(&self, stream: quinn::RecvStream) -> QuicRecv {
        QuicRecv {
            stream,
            inner: self.inner.clone(),
            deframer: Deframer::new(self.inner.max),
        }
    }
}

#[async_trait]
impl Connection for QuicConnection {
    fn peer(&self) -> &PeerKind {
        &self.inner.peer
    }

    fn peer_key(&self) -> Option<Fingerprint> {
        Fingerprint::of_key(&certificate(&self.inner.quic)?).ok()
    }

    fn remote(&self) -> SocketAddr {
        canonical(self.inner.quic.remote_address())
    }

    fn kind(&self) -> Carrier {
        Carrier::Quic
    }

    async fn open(&self) -> Result<FramedStream> {
        let (tx, rx) = self.inner.quic.open_bi().await.map_err(lost)?;
        Ok(self.stream(tx, rx))
    }

    async fn open_busy(&self) -> Result<FramedStream> {
        let Some(tcp) = &self.tcp else {
            return self.open().await;
        };
        let (tx, rx) = self.inner.quic.open_bi().await.map_err(lost)?;
        tcp.opened(self.send(tx), self.recv(rx))
    }

    async fn accept(&self) -> Result<Option<FramedStream>> {
        let early = self.early.lock().take();
        if early.is_some() {
            return Ok(early);
        }
        let Some((tx, rx)) = accepted_stream(self.inner.quic.accept_bi().await)? else {
            return Ok(None);
        };
        match &self.tcp {
            Some(tcp) => tcp.accepted(self.send(tx), self.recv(rx)).map(Some),
            None => Ok(Some(self.stream(tx, rx))),
        }
    }

    async fn open_one_way(&self) -> Result<Box<dyn FrameSend>> {
        let stream = self.inner.quic.open_uni().await.map_err(lost)?;
        Ok(Box::new(self.send(stream)))
    }

    async fn accept_one_way(&self) -> Result<Option<Box<dyn FrameRecv>>> {
        let accepted = accepted_stream(self.inner.quic.accept_uni().await)?;
        Ok(accepted.map(|stream| Box::new(self.recv(stream)) as Box<dyn FrameRecv>))
    }

    fn close(&self, code: u32, reason: &str) {
        let code = VarInt::from_u32(code);
        self.inner.quic.close(code, reason.as_bytes());
    }

    async fn closed(&self) -> TransportError {
        lost(self.inner.quic.closed().await)
    }

    fn stats(&self) -> ConnectionStats {
        self.inner.measure()
    }

    fn round_trip(&self) -> Option<Duration> {
        Some(self.inner.quic.rtt())
    }
}

/// Converts the result of accepting a stream; `None` after the connection has ended.
fn accepted_stream<T>(accepted: std::result::Result<T, ConnectionError>) -> Result<Option<T>> {
    match accepted {
        Ok(stream) => Ok(Some(stream)),
        Err(ConnectionError::TransportError(error)) => Err(TransportError::protocol(error)),
        Err(_) => Ok(None),
    }
}
