//! Batches the packets of one connection, so that they are sent in one system call (GSO). The
//! system call is the largest cost of a packet.

use std::cell::Cell;
use std::net::SocketAddr;

/// Maximum number of packets in one batch. A packet has at most 1,500 bytes, and a batch may have
/// 64 KiB.
pub const MOST_PACKETS: usize = 32;

thread_local! {
    /// The buffer of the last batch, kept for reuse. Unlike a new one, it is in the processor's
    /// cache.
    static SPARE: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

/// Packets between the same two addresses. Each is `packet_bytes` long, except that the last one
/// may be shorter.
#[derive(Debug, PartialEq, Eq)]
pub struct Batch {
    pub ours: SocketAddr,
    pub theirs: SocketAddr,
    pub bytes: Vec<u8>,
    pub packet_bytes: usize,
}

impl Batch {
    pub fn of(ours: SocketAddr, theirs: SocketAddr, packet: &[u8]) -> Self {
        let mut bytes = SPARE.take();
        packet.clone_into(&mut bytes);
        Self {
            ours,
            theirs,
            packet_bytes: packet.len().max(1),
            bytes,
        }
    }

    /// Appends the packet. Returns false if it cannot be part of this batch.
    pub fn append(&mut self, ours: SocketAddr, theirs: SocketAddr, packet: &[u8]) -> bool {
        let fits = (ours, theirs) == (self.ours, self.theirs)
            && packet.len() <= self.packet_bytes
            && self.bytes.len().is_multiple_of(self.packet_bytes)
            && self.bytes.len() < MOST_PACKETS * self.packet_bytes;
        if fits {
            self.bytes.extend_from_slice(packet);
        }
        fits
    }
}

impl Drop for Batch {
    fn drop(&mut self) {
        SPARE.set(std::mem::take(&mut self.bytes));
    }
}

#[cfg(test)]
mod tests;
