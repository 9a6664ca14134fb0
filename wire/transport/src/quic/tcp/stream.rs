//! A stream that begins on QUIC and continues on TCP.
//!
//! Each direction moves independently: the sender writes [`MOVED`] on QUIC, and its next frames on
//! TCP. The QUIC stream stays open, and tells each side at once when the other has given up. If TCP
//! fails, frames may be lost, so the stream never moves back to QUIC: it breaks, and its owner
//! opens another.

use std::io::{self, IoSlice};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::{Code, frame::PREFIX};
use futures_util::future::{BoxFuture, FutureExt, join};
use quinn::{StoppedError, VarInt};
use tokio::io::{AsyncReadExt, AsyncWriteExt, ReadHalf, WriteHalf};
use tokio::sync::oneshot;
use tokio::task::unconstrained;
use tokio::time::timeout;

use super::{TcpPeer, Tls};
use crate::deframe::Deframer;
use crate::error::{Result, TransportError, within};
use crate::port::{FrameRecv, FrameSend, FramedStream};
use crate::quic::shared::lost;
use crate::quic::stream::{FINISH_WAIT, QuicRecv, QuicSend, chunks, read_error, stream_reset};

/// A marker that is sent in place of a frame's length. It means that the next frames come over TCP.
const MOVED: u32 = u32::MAX;
/// Maximum number of payload bytes in one TLS record.
const RECORD: usize = 16 * 1024;

/// Makes a stream that moves to the connection which `connect` returns. `connect` runs in a task
/// until the stream is dropped or the QUIC connection ends.
pub(super) fn movable(
    peer: Arc<TcpPeer>,
    tx: QuicSend,
    rx: QuicRecv,
    connect: impl Future<Output = Option<Tls>> + Send + 'static,
) -> FramedStream {
    let (mut offer_writer, writer) = oneshot::channel();
    let (mut offer_reader, reader) = oneshot::channel();
    let stall = peer.tcp.stall;
    tokio::spawn(async move {
        let tls = tokio::select! {
            biased;
            _ = join(offer_writer.closed(), offer_reader.closed()) => None,
            _ = peer.quic.closed() => None,
            tls = connect => tls,
        };
        if let Some(tls) = tls {
            let (read, write) = tokio::io::split(tls);
            let counted = Arc::new(OpenStreamGuard::new(peer));
            let _ = offer_writer.send((write, Arc::clone(&counted)));
            let _ = offer_reader.send((read, counted));
        }
    });
    FramedStream {
        tx: Box::new(MovableSend {
            quic: tx,
            offered: writer,
            tcp: None,
        }),
        rx: Box::new(MovableRecv {
            quic: rx,
            offered: reader,
            stall,
            tcp: None,
            end: None,
        }),
    }
}

/// A guard that counts a TCP connection in `NodeTcp::streams` until both of its halves are dropped.
struct OpenStreamGuard {
    peer: Arc<TcpPeer>,
}

impl OpenStreamGuard {
    fn new(peer: Arc<TcpPeer>) -> Self {
        peer.tcp.streams.fetch_add(1, Relaxed);
        Self { peer }
    }
}

impl Drop for OpenStreamGuard {
    fn drop(&mut self) {
        self.peer.tcp.streams.fetch_sub(1, Relaxed);
    }
}

fn quic_code(code: Code) -> VarInt {
    VarInt::from_u32(code as u32)
}

struct MovableSend {
    quic: QuicSend,
    /// Delivers the writing half of the TCP connection once that is established.
    offered: oneshot::Receiver<(WriteHalf<Tls>, Arc<OpenStreamGuard>)>,
    tcp: Option<TcpSend>,
}

struct TcpSend {
    half: WriteHalf<Tls>,
    counted: Arc<OpenStreamGuard>,
    /// Completes when the peer no longer reads the stream, or the QUIC connection has ended.
    stopped: BoxFuture<'static, std::result::Result<Option<VarInt>, StoppedError>>,
    /// The error that has ended sending; `None` while frames can still be sent.
    end: Option<TransportError>,
}

impl TcpSend {
    /// Fails if the stream has ended or contains a partial frame.
    fn check(&self, quic: &QuicSend) -> Result<()> {
        self.end.clone().map_or_else(|| quic.check(&[]), Err)
    }

    async fn send(&mut self, quic: &mut QuicSend, frames: &[Bytes]) -> Result<()> {
        self.check(quic)?;
        quic.check(frames)?;
        quic.is_mid_frame = true;
        let sent = tokio::select! {
            biased;
            stopped = &mut self.stopped => Err(match stopped {
                Ok(Some(code)) => stream_reset(code),
                _ => quic.inner.why(),
            }),
            written = write(&mut self.half, frames) => {
                written.map_err(|error| self.broken(quic, &error))
            }
        };
        quic.is_mid_frame = false;
        self.end = sent.clone().err();
        sent?;
        for frame in frames {
            quic.inner.tcp_meter.sent(frame.len(), PREFIX);
            self.counted.peer.tcp.meter.sent(frame.len(), PREFIX);
        }
        Ok(())
    }

    async fn finish(&mut self, quic: &mut QuicSend) -> Result<()> {
        self.check(quic)?;
        self.end = Some(TransportError::StreamFinished);
        let finish = async {
            let closed = self.half.shutdown().await;
            closed.map_err(|error| self.broken(quic, &error))?;
            // The peer stops the QUIC stream when it has read everything.
            let stopped = (&mut self.stopped).await;
            stopped.map(drop).map_err(|_| quic.inner.why())
        };
        let what = "the peer's acknowledgement of a finished stream";
        within(FINISH_WAIT, what, finish).await
    }

    /// Handles a TCP error by resetting the QUIC stream, because the peer may learn nothing from
    /// TCP itself. Also delays the next dial.
    fn broken(&self, quic: &mut QuicSend, error: &io::Error) -> TransportError {
        let _ = quic.stream.reset(quic_code(Code::Unavailable));
        self.counted.peer.failed(error);
        TransportError::lost(error)
    }
}

/// Writes frames with as few system calls as possible.
async fn write(half: &mut WriteHalf<Tls>, frames: &[Bytes]) -> io::Result<()> {
    let chunks = chunks(frames);
    let mut slices: Vec<_> = chunks.iter().map(|chunk| IoSlice::new(chunk)).collect();
    let mut left = &mut slices[..];
    while !left.is_empty() {
        match half.write_vectored(left).await? {
            0 => return Err(io::ErrorKind::WriteZero.into()),
            written => IoSlice::advance_slices(&mut left, written),
        }
    }
    half.flush().await
}

#[async_trait]
impl FrameSend for MovableSend {
    async fn send(&mut self, frame: Bytes) -> Result<()> {
        self.send_many(std::slice::from_ref(&frame)).await
    }

    async fn send_many(&mut self, frames: &[Bytes]) -> Result<()> {
        if self.tcp.is_none()
            && let Ok((half, counted)) = self.offered.try_recv()
        {
            self.quic.check(&[])?;
            let marker = Bytes::copy_from_slice(&MOVED.to_be_bytes());
            self.quic.write_chunks(&mut [marker]).await?;
            self.tcp = Some(TcpSend {
                half,
                counted,
                stopped: self.quic.stream.stopped().boxed(),
                end: None,
            });
        }
        match &mut self.tcp {
            Some(tcp) => tcp.send(&mut self.quic, frames).await,
            None => self.quic.send_many(frames).await,
        }
    }

    async fn finish(&mut self) -> Result<()> {
        match &mut self.tcp {
            Some(tcp) => tcp.finish(&mut self.quic).await,
            None => self.quic.finish().await,
        }
    }
}

impl Drop for MovableSend {
    fn drop(&mut self) {
        if let Some(tcp) = &mut self.tcp
            && tcp.check(&self.quic).is_ok()
            && let Some(Err(_)) = unconstrained(tcp.half.shutdown()).now_or_never()
        {
            let _ = self.quic.stream.reset(quic_code(Code::Unavailable));
        }
    }
}

struct MovableRecv {
    quic: QuicRecv,
    /// Delivers the reading half of the TCP connection once that is established.
    offered: oneshot::Receiver<(ReadHalf<Tls>, Arc<OpenStreamGuard>)>,
    stall: Duration,
    tcp: Option<TcpRecv>,
    /// The result with which the stream has ended; `None` while it is open.
    end: Option<Result<()>>,
}

struct TcpRecv {
    half: ReadHalf<Tls>,
    counted: Arc<OpenStreamGuard>,
    buffer: Vec<u8>,
    deframer: Deframer,
}

impl MovableRecv {
    async fn next(&mut self) -> Result<Option<Bytes>> {
        loop {
            if let Some(tcp) = &mut self.tcp {
                let next = tcp.next(&mut self.quic).await;
                return next.inspect_err(|error| tcp.counted.peer.failed(error));
            }
            // The marker `MOVED` appears as a frame that is too large. The deframer repeats that
            // error, so the marker is not lost if this call is cancelled.
            match self.quic.next().await {
                Err(TransportError::FrameTooLarge { len, .. }) if len == MOVED as usize => {}
                other => return other,
            }
            let Ok(Ok((half, counted))) = timeout(self.stall, &mut self.offered).await else {
                return Err(TransportError::lost(
                    "the peer moved the stream to a TCP connection that has failed",
                ));
            };
            self.tcp = Some(TcpRecv {
                half,
                counted,
                buffer: vec![0; RECORD],
                deframer: Deframer::new(self.quic.inner.max),
            });
        }
    }
}

impl TcpRecv {
    async fn next(&mut self, quic: &mut QuicRecv) -> Result<Option<Bytes>> {
        let tcp = &self.counted.peer.tcp;
        loop {
            if let Some(frame) = self.deframer.next()? {
                quic.inner.tcp_meter.received(frame.len(), PREFIX);
                tcp.meter.received(frame.len(), PREFIX);
                return Ok(Some(frame));
            }
            // Check QUIC first, so that a peer whose connection was closed cannot keep its stream
            // by sending on TCP without pause.
            let read = tokio::select! {
                biased;
                error = failure(quic, tcp.stall) => return Err(error),
                read = self.half.read(&mut self.buffer) => read.map_err(TransportError::lost)?,
            };
            match read {
                0 if self.deframer.between_frames() => return Ok(None),
                0 => return Err(TransportError::Truncated),
                // Copy the bytes, so that a small long-lived frame does not keep a whole buffer
                // allocated.
                _ => self
                    .deframer
                    .push(Bytes::copy_from_slice(&self.buffer[..read])),
            }
        }
    }
}

/// Waits until QUIC says that no further frame will come over TCP.
async fn failure(quic: &mut QuicRecv, stall: Duration) -> TransportError {
    match quic.stream.read_chunk(1, true).await {
        Err(error) => read_error(&quic.inner, error),
        Ok(Some(_)) => TransportError::Protocol {
            reason: "it sent data over QUIC after it had moved the stream to TCP".into(),
        },
        // The peer has dropped its sender. The last frames may still be on their way.
        Ok(None) => match timeout(stall, quic.inner.quic.closed()).await {
            Ok(error) => lost(error),
            Err(_) => TransportError::lost("the end of the stream did not arrive over TCP"),
        },
    }
}

#[async_trait]
impl FrameRecv for MovableRecv {
    async fn recv(&mut self) -> Result<Option<Bytes>> {
        if let Some(end) = &self.end {
            return end.clone().map(|()| None);
        }
        let next = self.next().await;
        let (end, code) = match &next {
            Ok(Some(_)) => return next,
            Ok(None) => (Ok(()), VarInt::from_u32(0)),
            Err(error) => (Err(error.clone()), quic_code(error.code())),
        };
        let _ = self.quic.stream.stop(code);
        self.end = Some(end);
        next
    }
}
