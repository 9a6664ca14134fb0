//! Length-delimited frames on a QUIC stream.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::{Bytes, BytesMut};
use folkmoot_wire::{Code, frame::PREFIX};
use quinn::{ReadError, RecvStream, SendStream, VarInt, WriteError};

use super::shared::{Inner, lost};
use crate::deframe::Deframer;
use crate::error::{Result, TransportError};
use crate::port::{FrameRecv, FrameSend};

/// How long `finish` waits for the peer's acknowledgement.
pub(super) const FINISH_WAIT: Duration = Duration::from_secs(5);
/// Maximum number of bytes that are taken from a stream at once.
const CHUNK: usize = 256 * 1024;
/// Frames up to this size, in bytes, are copied into one chunk with the adjacent frames.
const COPIED: usize = 1_024;

pub(super) struct QuicSend {
    pub(super) stream: SendStream,
    pub(super) inner: Arc<Inner>,
    pub(super) max: usize,
    /// Whether a send has begun and is not complete.
    pub(super) is_mid_frame: bool,
}

impl QuicSend {
    /// Fails if these frames cannot be sent.
    pub(super) fn check(&self, frames: &[Bytes]) -> Result<()> {
        if self.is_mid_frame {
            return Err(TransportError::Interrupted);
        }
        for frame in frames {
            if frame.len() > self.max {
                return Err(TransportError::FrameTooLarge {
                    len: frame.len(),
                    max: self.max,
                });
            }
        }
        Ok(())
    }

    pub(super) async fn write_chunks(&mut self, chunks: &mut [Bytes]) -> Result<()> {
        self.is_mid_frame = true;
        let written = self.stream.write_all_chunks(chunks).await;
        self.is_mid_frame = false;
        written.map_err(|error| write_error(&self.inner, error))
    }

    async fn write(&mut self, frames: &[Bytes]) -> Result<()> {
        self.check(frames)?;
        self.write_chunks(&mut chunks(frames)).await?;
        for frame in frames {
            self.inner.meter.sent(frame.len(), PREFIX);
        }
        Ok(())
    }
}

/// Converts frames to chunks for writing, with a length prefix before each frame. Large frames are
/// not copied. Small ones are copied into one chunk, because an extra chunk costs the stream more
/// than the copy.
pub(super) fn chunks(frames: &[Bytes]) -> Vec<Bytes> {
    let small = |frame: &Bytes| frame.len() <= COPIED;
    let copied: usize = frames
        .iter()
        .map(|frame| PREFIX + if small(frame) { frame.len() } else { 0 })
        .sum();
    let (mut buffer, mut chunks) = (BytesMut::with_capacity(copied), Vec::new());
    for frame in frames {
        buffer.extend_from_slice(&(frame.len() as u32).to_be_bytes());
        if small(frame) {
            buffer.extend_from_slice(frame);
        } else {
            chunks.push(buffer.split().freeze());
            chunks.push(frame.clone());
        }
    }
    if !buffer.is_empty() {
        chunks.push(buffer.freeze());
    }
    chunks
}

#[async_trait]
impl FrameSend for QuicSend {
    async fn send(&mut self, frame: Bytes) -> Result<()> {
        self.write(std::slice::from_ref(&frame)).await
    }

    async fn send_many(&mut self, frames: &[Bytes]) -> Result<()> {
        self.write(frames).await
    }

    async fn finish(&mut self) -> Result<()> {
        if self.is_mid_frame {
            return Err(TransportError::Interrupted);
        }
        self.stream
            .finish()
            .map_err(|_| TransportError::StreamFinished)?;
        match tokio::time::timeout(FINISH_WAIT, self.stream.stopped()).await {
            // The peer has acknowledged the stream, or no longer reads it.
            Ok(Ok(_)) => Ok(()),
            Ok(Err(_)) => Err(self.inner.why()),
            Err(_) => Err(TransportError::Deadline {
                what: "the peer's acknowledgement of a finished stream",
                after: FINISH_WAIT,
            }),
        }
    }
}

impl Drop for QuicSend {
    fn drop(&mut self) {
        // Reset the stream after an interrupted send, so that the peer does not mistake it for a
        // normal end.
        if self.is_mid_frame {
            let code = VarInt::from_u32(Code::Internal as u32);
            let _ = self.stream.reset(code);
        }
    }
}

pub(super) struct QuicRecv {
    pub(super) stream: RecvStream,
    pub(super) inner: Arc<Inner>,
    pub(super) deframer: Deframer,
}

impl QuicRecv {
    /// As [`FrameRecv::recv`], but does not stop the stream after an error.
    pub(super) async fn next(&mut self) -> Result<Option<Bytes>> {
        loop {
            if let Some(frame) = self.deframer.next()? {
                self.inner.meter.received(frame.len(), PREFIX);
                return Ok(Some(frame));
            }
            match self.stream.read_chunk(CHUNK, true).await {
                Ok(Some(chunk)) => self.deframer.push(chunk.bytes),
                Ok(None) if self.deframer.between_frames() => return Ok(None),
                Ok(None) => return Err(TransportError::Truncated),
                Err(error) => return Err(read_error(&self.inner, error)),
            }
        }
    }
}

#[async_trait]
impl FrameRecv for QuicRecv {
    async fn recv(&mut self) -> Result<Option<Bytes>> {
        let next = self.next().await;
        if let Err(error @ TransportError::FrameTooLarge { .. }) = &next {
            let _ = self.stream.stop(VarInt::from_u32(error.code() as u32));
        }
        next
    }
}

pub(super) fn stream_reset(code: VarInt) -> TransportError {
    TransportError::StreamReset {
        code: u32::try_from(code.into_inner()).unwrap_or(u32::MAX),
    }
}

fn write_error(inner: &Inner, error: WriteError) -> TransportError {
    match error {
        WriteError::Stopped(code) => stream_reset(code),
        WriteError::ConnectionLost(error) => lost(error),
        WriteError::ClosedStream => TransportError::StreamFinished,
        WriteError::ZeroRttRejected => inner.why(),
    }
}

pub(super) fn read_error(inner: &Inner, error: ReadError) -> TransportError {
    match error {
        ReadError::Reset(code) => stream_reset(code),
        ReadError::ConnectionLost(error) => lost(error),
        ReadError::ClosedStream | ReadError::IllegalOrderedRead => TransportError::StreamFinished,
        ReadError::ZeroRttRejected => inner.why(),
    }
}
