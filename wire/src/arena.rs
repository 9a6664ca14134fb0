//! An arena, which allocates many small, short-lived values from one buffer.

use bytes::{Bytes, BytesMut};
use prost::Message;

/// The size of one allocation, in bytes.
const CHUNK: usize = 16 * 1024;

/// Makes `Bytes` that share their memory with others. Each of them keeps up to 16 KiB alive, so
/// copy a value before it goes into a cache.
#[derive(Default)]
pub struct Arena {
    /// The unused end of the newest allocation.
    free: BytesMut,
    /// A reusable buffer for writing a value whose length is not known yet.
    draft: Vec<u8>,
}

impl Arena {
    /// A copy of `bytes`.
    pub fn copy(&mut self, bytes: &[u8]) -> Bytes {
        if bytes.len() > CHUNK / 4 {
            return Bytes::copy_from_slice(bytes);
        }
        if self.free.capacity() < bytes.len() {
            self.free = BytesMut::with_capacity(CHUNK);
        }
        self.free.extend_from_slice(bytes);
        self.free.split().freeze()
    }

    /// Returns the bytes that the callback `write` appends to an empty vector.
    pub fn write(&mut self, write: impl FnOnce(&mut Vec<u8>)) -> Bytes {
        let mut draft = std::mem::take(&mut self.draft);
        write(&mut draft);
        if draft.len() > CHUNK / 4 {
            return draft.into();
        }
        let bytes = self.copy(&draft);
        draft.clear();
        self.draft = draft;
        bytes
    }

    /// Encodes a Protobuf message into the arena.
    pub fn encode(&mut self, message: &impl Message) -> Bytes {
        self.write(|bytes| message.encode_raw(bytes))
    }
}

#[cfg(test)]
mod tests;
