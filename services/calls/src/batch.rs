//! Joins the packets of one connection, so that the system sends them in one call (GSO). That call
//! is the largest cost of a packet.

use std::net::SocketAddr;

/// Packets in one batch. They have at most 1,500 bytes, and a batch may have 64 KiB.
pub const MOST_PACKETS: usize = 32;

/// Packets between the same addresses. All but the last have `packet_bytes`, and it has no more.
#[derive(Debug, PartialEq, Eq)]
pub struct Batch {
    pub ours: SocketAddr,
    pub theirs: SocketAddr,
    pub bytes: Vec<u8>,
    pub packet_bytes: usize,
}

impl Batch {
    pub fn of(ours: SocketAddr, theirs: SocketAddr, packet: Vec<u8>) -> Self {
        Self {
            ours,
            theirs,
            packet_bytes: packet.len().max(1),
            bytes: packet,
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

#[cfg(test)]
mod tests;
