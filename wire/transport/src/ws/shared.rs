//! What a WebSocket connection shares with its stream.

use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use futures_util::{FutureExt, Sink, SinkExt, Stream, StreamExt};
use tokio::runtime::Handle;
use tokio::sync::{Mutex, Notify};

use crate::counters::{Counters, Measured, Meter};
use crate::error::{Result, TransportError};
use crate::port::{ConnectionStats, PeerKind};

/// Deadline for sending a close frame and receiving the peer's answer.
pub(super) const CLOSE_WAIT: Duration = Duration::from_secs(2);

/// A message to the peer.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Out {
    Frame(Bytes),
    Ping,
    Close(u16, String),
}

/// A message from the peer.
pub(super) enum In {
    Frame(Bytes),
    Text,
    /// A ping or pong, which the WebSocket library answers.
    Control,
    Close(Option<(u16, String)>),
}

pub(super) type OutSink = Pin<Box<dyn Sink<Out, Error = TransportError> + Send>>;
pub(super) type InStream = Pin<Box<dyn Stream<Item = Result<In>> + Send>>;

pub(super) struct Shared {
    pub(super) peer: PeerKind,
    pub(super) remote: SocketAddr,
    pub(super) max: usize,
    /// Whether this side opened the connection. If so, it masks what it sends (RFC 6455, section
    /// 5.3).
    pub(super) dialled: bool,
    pub(super) meter: Meter,
    pub(super) counters: Arc<Counters>,
    /// The number under which `counters` has registered the connection.
    pub(super) counted: OnceLock<u64>,
    /// Why the connection ended. Only the first reason is kept.
    pub(super) ended: OnceLock<TransportError>,
    /// Wakes the tasks that wait for `ended` to be set.
    pub(super) over: Notify,
    pub(super) stream_taken: AtomicBool,
    /// Whether the receiving half of the stream has been handed out and is not dropped yet.
    pub(super) reading: AtomicBool,
    /// Whether reading stopped inside a message that was too large.
    pub(super) unread: AtomicBool,
    pub(super) sink: Mutex<OutSink>,
    pub(super) stream: Mutex<InStream>,
}

impl Shared {
    /// Size of a frame's WebSocket header (RFC 6455, section 5.2).
    pub(super) fn header(len: usize, masked: bool) -> usize {
        let length = match len {
            0..126 => 0,
            126..65_536 => 2,
            _ => 8,
        };
        2 + length + if masked { 4 } else { 0 }
    }

    /// Records why the connection has ended, and wakes those who wait for that. Returns false if it
    /// had already ended.
    pub(super) fn end(&self, why: TransportError) -> bool {
        let first = self.ended.set(why).is_ok();
        if first {
            self.over.notify_waiters();
        }
        first
    }

    pub(super) async fn ended(&self) -> TransportError {
        loop {
            // Register first, so that no end is missed between the check and the wait.
            let over = self.over.notified();
            if let Some(why) = self.ended.get() {
                return why.clone();
            }
            over.await;
        }
    }

    /// Pings the peer, so that proxies do not end a quiet connection.
    pub(super) fn ping(&self) {
        // If the lock is taken, a write is in progress, so no ping is needed.
        if let Ok(mut sink) = self.sink.try_lock() {
            // If the socket's buffer is full, the ping is sent before the next frame. Errors are
            // left to the reader to detect.
            let _ = sink.send(Out::Ping).now_or_never();
        }
    }

    /// Spawns a task that writes the rest of a direct write once the socket has room. If the task
    /// times out, the next ping or frame writes the rest. Errors are left to the next writer to
    /// detect.
    pub(super) fn flush_later(self: &Arc<Self>) {
        let shared = self.clone();
        tokio::spawn(tokio::time::timeout(super::PING_AFTER, async move {
            tokio::select! {
                biased;
                _ = shared.ended() => {}
                _ = async { shared.sink.lock().await.flush().await } => {}
            }
        }));
    }

    /// Sends a close frame with the code and reason in `goodbye` in the background; with `None`,
    /// only flushes. Then, unless the connection is open and still has a reader, discards what
    /// arrives: closing a TCP socket with unread data would reset it, and the close frame could be
    /// lost.
    pub(super) fn wind_down(self: &Arc<Self>, goodbye: Option<(u16, String)>) {
        let shared = self.clone();
        let Ok(runtime) = Handle::try_current() else {
            return;
        };
        runtime.spawn(async move {
            let _ = tokio::time::timeout(CLOSE_WAIT, async {
                {
                    let mut sink = shared.sink.lock().await;
                    if let Some((code, reason)) = goodbye {
                        let _ = sink.send(Out::Close(code, reason)).await;
                    } else {
                        let _ = sink.flush().await;
                    }
                }
                let over = || shared.ended.get().is_some() || !shared.reading.load(SeqCst);
                if over() {
                    let mut stream = shared.stream.lock().await;
                    while let Some(Ok(_)) = stream.next().await {}
                    if shared.unread.load(SeqCst) {
                        // The rest of the message cannot be read. Keep the socket open
                        // long enough for the peer to receive the close frame.
                        std::future::pending::<()>().await;
                    }
                }
            })
            .await;
        });
    }
}

impl Measured for Shared {
    fn measure(&self) -> ConnectionStats {
        self.meter.read()
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        if let Some(id) = self.counted.get() {
            self.counters.retire(*id, &self.measure());
        }
    }
}
