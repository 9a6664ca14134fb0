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
mod tests {
    use super::*;

    #[test]
    fn values_of_any_size_keep_their_content() {
        let mut arena = Arena::default();
        let lengths = [0, 1, 300, CHUNK / 4, CHUNK / 4 + 1, 3 * CHUNK].repeat(9);
        let values = (0..).zip(lengths).map(|(byte, length)| vec![byte; length]);
        let make = |value: Vec<u8>| {
            let written = arena.write(|bytes| bytes.extend(&value));
            (written, arena.copy(&value), value)
        };
        for (written, copied, value) in values.map(make).collect::<Vec<_>>() {
            assert_eq!((&written[..], &copied[..]), (&value[..], &value[..]));
        }
    }
}
