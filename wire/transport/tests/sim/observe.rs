//! Reports what a simulated network delivers.

use std::net::SocketAddr;

use tokio::time::Instant;

use super::Net;

/// The kind of a delivery.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Delivered {
    /// A connection attempt reached the listener's host.
    Dial,
    /// A frame of a stream was received.
    Frame,
    /// A datagram was received.
    Packet,
}

/// One delivery.
#[derive(Debug)]
pub struct Delivery<'a> {
    /// The virtual time.
    pub at: Instant,
    /// The sender. The port is 0 for a connection attempt, because it is not known yet.
    pub from: SocketAddr,
    /// The receiver.
    pub to: SocketAddr,
    /// The kind of delivery.
    pub what: Delivered,
    /// The content; empty for a connection attempt.
    pub bytes: &'a [u8],
}

/// Called at every delivery.
pub type Observe = Box<dyn Fn(&Delivery<'_>) + Send + Sync>;

impl Net {
    pub(super) fn delivered(
        &self,
        what: Delivered,
        from: SocketAddr,
        to: SocketAddr,
        bytes: &[u8],
    ) {
        if let Some(observe) = &self.observe {
            observe(&Delivery {
                at: Instant::now(),
                from,
                to,
                what,
                bytes,
            });
        }
    }
}
