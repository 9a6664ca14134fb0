//! One QUIC connection.

use std::net::SocketAddr;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use async_trait::async_trait;
use quinn::{ConnectionError, VarInt};
use rustls::pki_types::CertificateDer;

use super::shared::{Inner, lost};
use super::stream::{QuicRecv, QuicSend};
use crate::counters::{Counters, Label, Measured, Meter};
use crate::deframe::Deframer;
use crate::error::{Result, TransportError};
use crate::pki::Fingerprint;
use crate::port::{
    Carrier, Connection, ConnectionStats, FrameRecv, FrameSend, FramedStream, PeerKind,
};

pub(super) struct QuicConnection {
    inner: Arc<Inner>,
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
    ) -> Self {
        let label = Label::new(&peer, Carrier::Quic);
        let inner = Arc::new(Inner {
            quic,
            peer,
            max,
            meter: Meter::default(),
            counters,
            counted: OnceLock::new(),
        });
        let source: Weak<Inner> = Arc::downgrade(&inner);
        let _ = inner.counted.set(inner.counters.register(label, source));
        Self { inner }
    }

    fn stream(&self, tx: quinn::SendStream, rx: quinn::RecvStream) -> FramedStream {
        FramedStream {
            tx: self.send(tx),
            rx: self.recv(rx),
        }
    }

    fn send(&self, stream: quinn::SendStream) -> Box<dyn FrameSend> {
        Box::new(QuicSend {
            stream,
            inner: self.inner.clone(),
            max: self.inner.max,
            midway: false,
        })
    }

    fn recv(&self, stream: quinn::RecvStream) -> Box<dyn FrameRecv> {
        Box::new(QuicRecv {
            stream,
            inner: self.inner.clone(),
            deframer: Deframer::new(self.inner.max),
        })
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

    async fn accept(&self) -> Result<Option<FramedStream>> {
        let accepted = taken(self.inner.quic.accept_bi().await)?;
        Ok(accepted.map(|(tx, rx)| self.stream(tx, rx)))
    }

    async fn open_one_way(&self) -> Result<Box<dyn FrameSend>> {
        let stream = self.inner.quic.open_uni().await.map_err(lost)?;
        Ok(self.send(stream))
    }

    async fn accept_one_way(&self) -> Result<Option<Box<dyn FrameRecv>>> {
        let accepted = taken(self.inner.quic.accept_uni().await)?;
        Ok(accepted.map(|stream| self.recv(stream)))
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
fn taken<T>(accepted: std::result::Result<T, ConnectionError>) -> Result<Option<T>> {
    match accepted {
        Ok(stream) => Ok(Some(stream)),
        Err(ConnectionError::TransportError(error)) => Err(TransportError::Protocol {
            reason: error.to_string(),
        }),
        Err(_) => Ok(None),
    }
}

/// Converts mapped IPv4 addresses, which a socket on `[::]` reports for IPv4 peers.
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
