//! Joins the packets of one connection, so that the system sends them in one call (GSO). That call
//! is the largest cost of a packet.

use std::cell::Cell;
use std::net::SocketAddr;

/// Packets in one batch. They have at most 1,500 bytes, and a batch may have 64 KiB.
pub const MOST_PACKETS: usize = 32;

thread_local! {
    /// The buffer of the last batch. Unlike a new one, it is in the processor's cache.
    static SPARE: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

/// Packets between the same addresses. All but the last have `packet_bytes`, and it has no more.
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

    /// False if the packet cannot follow the others.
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
