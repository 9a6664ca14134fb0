//! Finds free ports for the nodes.
//!
//! The ports are below the range that systems use for outgoing connections. A port is
//! therefore still free when its node starts again.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};

use anyhow::bail;

const FIRST: u16 = 20_000;
const PORTS: u16 = 12_000;

/// Finds free ports and returns each one only once.
#[derive(Debug)]
pub struct Ports {
    next: u16,
    left: u16,
}

impl Ports {
    /// Starts the search at a port that depends on `seed`, so that two demos rarely try the
    /// same ports.
    #[must_use]
    pub fn new(seed: u32) -> Self {
        Self {
            next: (seed.wrapping_mul(61) % u32::from(PORTS)) as u16,
            left: PORTS,
        }
    }

    /// Returns a loopback address whose port is free for UDP and TCP.
    ///
    /// # Errors
    /// When no port is free.
    pub fn free(&mut self) -> anyhow::Result<SocketAddr> {
        while self.left > 0 {
            let port = FIRST + self.next;
            self.next = (self.next + 1) % PORTS;
            self.left -= 1;
            let addr = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
            if UdpSocket::bind(addr).is_ok() && TcpListener::bind(addr).is_ok() {
                return Ok(addr);
            }
        }
        bail!("no port from {FIRST} to {} is free", FIRST + PORTS - 1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_port_is_free_and_returned_once() {
        let mut ports = Ports::new(std::process::id());
        let a = ports.free().expect("a port");
        let b = ports.free().expect("another");
        assert_ne!(a, b);
        assert!(TcpListener::bind(a).is_ok());
    }

    #[test]
    fn a_port_in_use_is_skipped() {
        let mut ports = Ports::new(7);
        let taken = ports.free().expect("a port");
        let _holder = UdpSocket::bind(taken).expect("it was free");
        let mut again = Ports::new(7);
        assert_ne!(again.free().expect("the next"), taken);
    }
}
