//! Compresses streams between regions. Each frame is compressed with everything that the stream
//! has sent before, so repeated names, ids and counters cost almost nothing.
//!
//! Each direction is one endless zstd stream, flushed after every send and cut into frames of
//! the transport. Inside, the length of each frame precedes the frame. A hostile peer gains
//! nothing: a frame that is too long is refused by its length, no more than the requested frame
//! is decompressed, and the window is bounded.

#[cfg(test)]
mod tests;

use async_trait::async_trait;
use bytes::{Buf, Bytes, BytesMut};
use folkmoot_transport::{FrameRecv, FrameSend, FramedStream, Result, TransportError};
use folkmoot_wire::limits;
use zstd_safe::zstd_sys::ZSTD_EndDirective::ZSTD_e_flush;
use zstd_safe::{CCtx, CParameter, DCtx, DParameter, InBuffer, OutBuffer};

/// The zstd level: the lowest one that compares two matches and takes the better. On the pushes of
/// a real channel, the result is a ninth smaller than with level 3, at the same speed.
const LEVEL: i32 = 6;
/// Size of the match tables, as a power of two. With this size a sender needs 850 KB.
const TABLE_LOG: u32 = 16;
/// Minimum length of a match, in bytes. It is low because repeated parts are short: a nick, the
/// start of an id, a tag with a length.
const MATCH_MIN: u32 = 4;
/// Bytes decompressed in one step.
const STEP: usize = 16 * 1024;
/// Maximum size of a frame's length prefix, a varint, in bytes.
const LENGTH_MAX: usize = 5;

/// Builds the protocol error for a compressed stream that cannot be decoded.
fn broken(what: &str) -> TransportError {
    TransportError::Protocol {
        reason: format!("a compressed stream: {what}"),
    }
}

fn zstd(code: usize) -> TransportError {
    broken(zstd_safe::get_error_name(code))
}

/// The sending half of a compressed stream, without I/O.
struct Compressor(CCtx<'static>);

impl Compressor {
    fn new() -> Result<Self> {
        let mut context = CCtx::create();
        for parameter in [
            CParameter::CompressionLevel(LEVEL),
            CParameter::WindowLog(limits::PACK_WINDOW_LOG),
            CParameter::HashLog(TABLE_LOG),
            CParameter::ChainLog(TABLE_LOG),
            CParameter::MinMatch(MATCH_MIN),
            CParameter::ContentSizeFlag(false),
            CParameter::ChecksumFlag(false),
        ] {
            context.set_parameter(parameter).map_err(zstd)?;
        }
        Ok(Self(context))
    }

    /// Compresses whole frames, in order.
    fn pack(&mut self, frames: &[Bytes]) -> Result<Bytes> {
        let mut plain = Vec::with_capacity(frames.iter().map(|f| f.len() + LENGTH_MAX).sum());
        for frame in frames {
            prost::encode_length_delimiter(frame.len(), &mut plain)
                .map_err(|_| broken("the length of a frame does not fit"))?;
            plain.extend_from_slice(frame);
        }
        let mut packed = Vec::with_capacity(zstd_safe::compress_bound(plain.len()));
        let mut input = InBuffer::around(&plain);
        loop {
            let at = packed.len();
            packed.reserve(STEP / 16);
            let mut output = OutBuffer::around_pos(&mut packed, at);
            let left = self
                .0
                .compress_stream2(&mut output, &mut input, ZSTD_e_flush)
                .map_err(zstd)?;
            if left == 0 && input.pos() == plain.len() {
                return Ok(packed.into());
            }
        }
    }
}

/// The receiving half, without I/O.
struct Decompressor {
    context: DCtx<'static>,
    /// Received, but not decompressed yet.
    packed: Bytes,
    /// Decompressed, but not cut into frames yet.
    plain: BytesMut,
    /// Whether the last step filled its buffer, so that the decoder may have more output without
    /// new input.
    full: bool,
    /// Maximum size of a decompressed frame, in bytes.
    max: usize,
}

impl Decompressor {
    fn new(max: usize) -> Result<Self> {
        let mut context = DCtx::create();
        context
            .set_parameter(DParameter::WindowLogMax(limits::PACK_WINDOW_LOG))
            .map_err(zstd)?;
        Ok(Self {
            context,
            packed: Bytes::new(),
            plain: BytesMut::new(),
            full: false,
            max,
        })
    }

    /// Adds received bytes. Call it only after `next` has returned `None`.
    fn push(&mut self, packed: Bytes) {
        debug_assert!(self.packed.is_empty());
        self.packed = packed;
    }

    fn between_frames(&self) -> bool {
        self.plain.is_empty() && self.packed.is_empty()
    }

    /// Returns the next complete frame.
    fn next(&mut self) -> Result<Option<Bytes>> {
        loop {
            if let Some(frame) = self.cut()? {
                return Ok(Some(frame));
            }
            if !self.unpack()? {
                return Ok(None);
            }
        }
    }

    /// Takes the first frame off the decompressed bytes. `None` if that frame is not complete yet.
    fn cut(&mut self) -> Result<Option<Bytes>> {
        let ends = |bytes: &BytesMut| bytes.iter().take(LENGTH_MAX).any(|byte| byte & 0x80 == 0);
        if !ends(&self.plain) {
            return match self.plain.len() < LENGTH_MAX {
                true => Ok(None),
                false => Err(broken("the length of a frame does not end")),
            };
        }
        let mut rest = &self.plain[..];
        let len = prost::decode_length_delimiter(&mut rest)
            .map_err(|_| broken("the length of a frame is invalid"))?;
        if len > self.max {
            return Err(TransportError::FrameTooLarge { len, max: self.max });
        }
        if rest.len() < len {
            return Ok(None);
        }
        let prefix = self.plain.len() - rest.len();
        self.plain.advance(prefix);
        Ok(Some(self.plain.split_to(len).freeze()))
    }

    /// Decompresses one step. Returns false when there was nothing to decompress.
    fn unpack(&mut self) -> Result<bool> {
        // zstd reports an error after repeated calls without input.
        if self.packed.is_empty() && !self.full {
            return Ok(false);
        }
        let mut step = [0; STEP];
        let mut input = InBuffer::around(&self.packed);
        let mut output = OutBuffer::around(&mut step[..]);
        self.context
            .decompress_stream(&mut output, &mut input)
            .map_err(zstd)?;
        let (read, written) = (input.pos(), output.pos());
        self.full = written == STEP;
        self.plain.extend_from_slice(&step[..written]);
        let stuck = read == 0 && written == 0;
        if stuck && !self.packed.is_empty() {
            return Err(broken("the decoder makes no progress"));
        }
        self.packed.advance(read);
        Ok(!stuck)
    }
}

struct PackedSend {
    to: Box<dyn FrameSend>,
    compressor: Compressor,
}

#[async_trait]
impl FrameSend for PackedSend {
    async fn send(&mut self, frame: Bytes) -> Result<()> {
        self.send_many(std::slice::from_ref(&frame)).await
    }

    async fn send_many(&mut self, frames: &[Bytes]) -> Result<()> {
        let max = limits::NODE_FRAME_MAX;
        if let Some(len) = frames.iter().map(Bytes::len).find(|len| *len > max) {
            return Err(TransportError::FrameTooLarge { len, max });
        }
        let mut packed = self.compressor.pack(frames)?;
        let mut pieces = Vec::with_capacity(1);
        while packed.len() > max {
            pieces.push(packed.split_to(max));
        }
        pieces.push(packed);
        // These bytes must be sent: the receiver cannot decode anything after a gap.
        self.to.send_many(&pieces).await
    }

    async fn finish(&mut self) -> Result<()> {
        self.to.finish().await
    }
}

struct PackedRecv {
    from: Box<dyn FrameRecv>,
    decompressor: Decompressor,
}

#[async_trait]
impl FrameRecv for PackedRecv {
    async fn recv(&mut self) -> Result<Option<Bytes>> {
        loop {
            if let Some(frame) = self.decompressor.next()? {
                return Ok(Some(frame));
            }
            match self.from.recv().await? {
                Some(piece) => self.decompressor.push(piece),
                None if self.decompressor.between_frames() => return Ok(None),
                None => return Err(TransportError::Truncated),
            }
        }
    }
}

/// Compresses a stream in both directions from here on.
///
/// # Errors
/// When there is not enough memory.
pub fn packed(stream: FramedStream) -> Result<FramedStream> {
    Ok(FramedStream {
        tx: Box::new(PackedSend {
            to: stream.tx,
            compressor: Compressor::new()?,
        }),
        rx: Box::new(PackedRecv {
            from: stream.rx,
            decompressor: Decompressor::new(limits::NODE_FRAME_MAX)?,
        }),
    })
}
