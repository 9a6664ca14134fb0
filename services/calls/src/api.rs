//! What the rest of the node says to the forwarder, and hears from it.

use std::net::SocketAddr;

use folkmoot_wire::UserId;
pub use folkmoot_wire::calls::{CallId, Roster};

/// The settings of a forwarder.
#[derive(Debug, Clone)]
pub struct Options {
    /// Where clients reach the UDP port: the ICE candidates. At least one.
    pub addresses: Vec<SocketAddr>,
    /// The most that all calls may send, in Mbit/s.
    pub mbit: u32,
    /// Threads that forward; 0 counts as 1. A call stays on one.
    pub threads: usize,
}

/// What a seat may do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rights {
    /// Otherwise it only listens.
    pub may_send: bool,
    /// The member's `Role`. An admin acts only against a lower one.
    pub rank: i32,
    /// It may mute and remove others, and end the call.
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
    /// The device's SDP.
    pub offer: String,
    /// 0 for a new seat, or this user's seat whose connection broke.
    pub seat: u64,
    /// What the seat may do.
    pub rights: Rights,
}

/// Numbers for the metrics.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Stats {
    /// Calls now, also empty ones.
    pub calls: u64,
    /// Seats at this node now.
    pub seats: u64,
    /// Packets sent to devices since the start.
    pub packets_out: u64,
    /// Their bytes, without the headers of IP and UDP.
    pub bytes_out: u64,
    /// Bytes for other nodes, in addition.
    pub bytes_to_nodes: u64,
    /// Packets since the start that belonged to no seat, exceeded a limit or met a full queue.
    pub packets_dropped: u64,
}
