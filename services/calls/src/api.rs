//! The types that the rest of the node exchanges with the forwarder (SFU).

use std::net::SocketAddr;

use folkmoot_wire::UserId;
pub use folkmoot_wire::calls::{CallId, Roster};

/// The settings of a forwarder.
#[derive(Debug, Clone)]
pub struct Options {
    /// Where clients reach the UDP port: the ICE candidates. At least one.
    pub addresses: Vec<SocketAddr>,
    /// Maximum bandwidth that all calls together may send, in Mbit/s.
    pub mbit: u32,
    /// Number of forwarding threads; 0 counts as 1. Each call stays on one thread.
    pub threads: usize,
}

/// What a seat, which is one device in a call, may do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rights {
    /// Whether the seat may send audio and video. Otherwise it only listens.
    pub may_send: bool,
    /// The member's `Role` as a number. An admin can act only against seats of a lower rank.
    pub rank: i32,
    /// Whether the seat may mute and remove others, and end the call.
    pub is_admin: bool,
}

/// A device that connects to a call.
#[derive(Debug, Clone)]
pub struct Joining {
    /// The call.
    pub call: CallId,
    /// The user of the device.
    pub user: UserId,
    /// The name that the others see.
    pub name: String,
    /// The device's SDP offer.
    pub offer: String,
    /// 0 for a new seat. To reconnect, the number of this user's seat whose connection broke.
    pub seat: u64,
    /// What the seat may do.
    pub rights: Rights,
}

/// Numbers for the metrics.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Stats {
    /// Current number of calls, including empty ones.
    pub calls: u64,
    /// Seats at this node now.
    pub seats: u64,
    /// Packets sent to devices since the start.
    pub packets_out: u64,
    /// Bytes sent to devices since the start, without the IP and UDP headers.
    pub bytes_out: u64,
    /// Bytes sent to other nodes, which `bytes_out` does not include.
    pub bytes_to_nodes: u64,
    /// Packets since the start that belonged to no seat, exceeded a limit or met a full queue.
    pub packets_dropped: u64,
}
