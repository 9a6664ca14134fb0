//! Splits the chunks of a stream into frames. A frame within one chunk is a slice of it.
//! A frame that spans several chunks is copied once.

use bytes::{Buf, Bytes, BytesMut};
use folkmoot_wire::frame::PREFIX;

use crate::error::{Result, TransportError};

/// Maximum initial size of a frame's buffer, whatever length the peer announced. When the buffer is
/// full, it grows to the size of the whole frame, so that it is reallocated only once.
const FIRST_RESERVE: usize = 64 * 1024;

pub(crate) struct Deframer {
    max: usize,
    /// Received bytes that are not processed yet.
    chunk: Bytes,
    /// The received part of the current frame's length.
    prefix: [u8; PREFIX],
    prefix_len: usize,
    /// The received part of the current frame.
    body: BytesMut,
    failed: Option<TransportError>,
}

impl Deframer {
    pub(crate) fn new(max: usize) -> Self {
        Self {
            max,
            chunk: Bytes::new(),
            prefix: [0; PREFIX],
            prefix_len: 0,
            body: BytesMut::new(),
            failed: None,
        }
    }

    /// Adds the next bytes of the stream. Call it only after `next` has returned `None`.
    pub(crate) fn push(&mut self, chunk: Bytes) {
        debug_assert!(self.chunk.is_empty());
        self.chunk = chunk;
    }

    /// Whether no frame is incomplete, so that the stream may end here.
    pub(crate) fn between_frames(&self) -> bool {
        self.chunk.is_empty() && self.prefix_len == 0
    }

    /// Returns the next complete frame; `None` if it needs more bytes. After a frame that is too
    /// large, every call returns that error.
    pub(crate) fn next(&mut self) -> Result<Option<Bytes>> {
        if let Some(error) = &self.failed {
            return Err(error.clone());
        }
        while self.prefix_len < PREFIX {
            if self.chunk.is_empty() {
                return Ok(None);
            }
            self.prefix[self.prefix_len] = self.chunk.get_u8();
            self.prefix_len += 1;
        }
        let len = u32::from_be_bytes(self.prefix) as usize;
        if len > self.max {
            let error = TransportError::FrameTooLarge { len, max: self.max };
            self.failed = Some(error.clone());
            return Err(error);
        }
        let missing = len - self.body.len();
        if self.body.is_empty() && self.chunk.len() >= missing {
            self.prefix_len = 0;
            return Ok(Some(self.chunk.split_to(len)));
        }
        if self.body.is_empty() {
            self.body.reserve(len.min(FIRST_RESERVE));
        }
        let part = self.chunk.split_to(missing.min(self.chunk.len()));
        if self.body.len() + part.len() > self.body.capacity() {
            self.body.reserve(missing);
        }
        self.body.extend_from_slice(&part);
        if self.body.len() < len {
            return Ok(None);
        }
        self.prefix_len = 0;
        Ok(Some(std::mem::take(&mut self.body).freeze()))
    }
}

#[cfg(test)]
mod tests;
