//! WebSocket: a connection with exactly one stream. Each binary message is one frame,
//! without a length prefix. The dialling side opens the stream, the server accepts it.
//!
//! A connection that is closed with a code of Folkmoot ends with the WebSocket close code
//! 4000 + code and the reason `<code> <reason>`. A connection that is only finished ends
//! with 1000.

mod alive;
mod byte_stream;
mod client;
mod close;
mod connection;
mod direct;
mod server;
mod shared;
mod stream;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::limits;

use crate::counters::Counters;
use crate::port::FrameLimits;

pub use alive::{keep_alive, keep_dialled_alive};
pub use byte_stream::{PING, accept_bytes, frame};
pub use client::WsDialer;
pub use direct::{DirectAcceptor, DirectWriter, SharedStream};
pub use server::{accept, accept_direct, configure};

/// Number of bytes that are collected before they are written.
const WRITE_BUFFER: usize = 16 * 1024;

/// Time without data from a client after which an edge pings its WebSocket. A hidden browser tab
/// sends a frame only once a minute, and many proxies end a connection that is quiet for as long.
const PING_AFTER: Duration = Duration::from_secs(45);

/// Settings of WebSocket connections.
#[derive(Debug, Clone)]
pub struct WsOptions {
    /// Maximum size of frames. WebSocket uses only the limit for clients.
    pub frames: FrameLimits,
    /// Deadline for opening a connection.
    pub dial_deadline: Duration,
    /// Time without data from the edge after which a client sends a TCP keepalive probe.
    pub keep_alive: Duration,
    /// Collects the statistics of the connections.
    pub counters: Arc<Counters>,
}

impl Default for WsOptions {
    fn default() -> Self {
        Self {
            frames: FrameLimits::default(),
            dial_deadline: Duration::from_secs(5),
            keep_alive: limits::CLIENT_KEEP_ALIVE,
            counters: Counters::new(),
        }
    }
}
