//! The code that both sides of a WebSocket share.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, OnceLock, Weak};

use async_trait::async_trait;
use bytes::Bytes;
use tokio::sync::{Mutex, Notify};

use super::close;
use super::direct::{self, DirectWriter, WriteNow, Written};
use super::shared::{InStream, OutSink, Shared};
use super::stream::{WsRecv, WsSend};
use crate::counters::{Counters, Label, Measured, Meter};
use crate::error::{Result, TransportError};
use crate::port::{Carrier, Connection, ConnectionStats, FramedStream, PeerKind};

pub(super) struct WsConnection {
    shared: Arc<Shared>,
    /// The TLS or TCP stream below the WebSocket, to which frames are written directly.
    direct: Option<Arc<dyn WriteNow>>,
}

impl std::fmt::Debug for WsConnection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "websocket {}", self.shared.remote)
    }
}

impl WsConnection {
    pub(super) fn new(
        peer: PeerKind,
        remote: SocketAddr,
        max: usize,
        counters: Arc<Counters>,
        (sink, stream): (OutSink, InStream),
    ) -> Self {
        let label = Label::new(&peer, Carrier::WebSocket);
        let shared = Arc::new(Shared {
            dialled: peer == PeerKind::Edge,
            peer,
            remote,
            max,
            meter: Meter::default(),
            counters,
            counted: OnceLock::new(),
            ended: OnceLock::new(),
            over: Notify::new(),
            stream_taken: AtomicBool::new(false),
            reading: AtomicBool::new(false),
            unread: AtomicBool::new(false),
            sink: Mutex::new(sink),
            stream: Mutex::new(stream),
        });
        let source: Weak<Shared> = Arc::downgrade(&shared);
        let _ = shared.counted.set(shared.counters.register(label, source));
        Self {
            shared,
            direct: None,
        }
    }

    pub(super) fn with_direct(mut self, writer: Option<DirectWriter>) -> Self {
        self.direct = writer.and_then(|writer| writer.0.upgrade());
        self
    }

    fn take_stream(&self) -> Option<FramedStream> {
        if self.shared.stream_taken.swap(true, SeqCst) {
            return None;
        }
        self.shared.reading.store(true, SeqCst);
        Some(FramedStream {
            tx: Box::new(WsSend::new(self.shared.clone(), self.direct.clone())),
            rx: Box::new(WsRecv::new(self.shared.clone())),
        })
    }
}

impl Drop for WsConnection {
    fn drop(&mut self) {
        // No stream was taken, so no stream will close the connection.
        if !self.shared.stream_taken.load(SeqCst) && self.shared.ended.get().is_none() {
            self.shared.wind_down(Some((close::NORMAL, String::new())));
        }
    }
}

#[async_trait]
impl Connection for WsConnection {
    fn peer(&self) -> &PeerKind {
        &self.shared.peer
    }

    fn remote(&self) -> SocketAddr {
        self.shared.remote
    }

    fn kind(&self) -> Carrier {
        Carrier::WebSocket
    }

    async fn open(&self) -> Result<FramedStream> {
        let refused = TransportError::Unsupported(
            "a WebSocket has one stream, which the dialling side opens once",
        );
        if !self.shared.dialled {
            return Err(refused);
        }
        self.take_stream().ok_or(refused)
    }

    async fn accept(&self) -> Result<Option<FramedStream>> {
        if !self.shared.dialled
            && let Some(stream) = self.take_stream()
        {
            return Ok(Some(stream));
        }
        self.shared.ended().await;
        Ok(None)
    }

    fn try_send(&self, frames: &[Bytes]) -> bool {
        let shared = &self.shared;
        let Some(stream) = &self.direct else {
            return false;
        };
        if shared.ended.get().is_some() || frames.iter().any(|frame| frame.len() > shared.max) {
            return false;
        }
        match stream.write_now(&direct::messages(frames)) {
            Written::Nothing => return false,
            Written::Part => shared.flush_later(),
            Written::All => {}
        }
        for frame in frames {
            let header = Shared::header(frame.len(), false);
            shared.meter.sent(frame.len(), header);
        }
        true
    }

    fn close(&self, code: u32, reason: &str) {
        if self.shared.end(TransportError::ClosedHere) {
            self.shared.wind_down(Some(close::encode(code, reason)));
        }
    }

    async fn closed(&self) -> TransportError {
        self.shared.ended().await
    }

    fn stats(&self) -> ConnectionStats {
        self.shared.measure()
    }
}
