//! What all threads of a forwarder share: the socket, the demultiplexer and the counters.

use std::net::{IpAddr, UdpSocket};
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::time::Instant;

use folkmoot_wire::NodeId;
use folkmoot_wire::proto::CallTraffic;
use parking_lot::Mutex;
use prost::Message;
use quinn_udp::{Transmit, UdpSocketState};
use tokio::sync::mpsc;

use crate::api::{CallId, Options, Stats};
use crate::batch::Batch;
use crate::demux::{Demux, ReplyPath};
use crate::load::{Load, Meter};
use crate::users::Users;

/// Maximum number of batches queued for other nodes. Further ones are dropped.
const BATCHES: usize = 4_096;

/// A batch of a call's traffic, with its destination node.
pub type Traffic = (CallId, NodeId, CallTraffic);

/// The socket, queues and counters that all threads of a forwarder share.
#[derive(Debug)]
pub struct Shared {
    pub demux: Demux,
    /// The number of seats on each thread.
    pub seats: Vec<AtomicUsize>,
    pub users: Users,
    /// Returns the CPU time of the calling thread, in nanoseconds.
    pub cpu_time: fn() -> u64,
    pub traffic: tokio::sync::Mutex<mpsc::Receiver<Traffic>>,
    to_nodes: mpsc::Sender<Traffic>,
    socket: UdpSocket,
    sender: UdpSocketState,
    is_ipv6: bool,
    /// Maximum bytes a second that all calls together may send.
    most_bytes: u64,
    sent: Mutex<Meter>,
    packets_out: AtomicU64,
    bytes_out: AtomicU64,
    bytes_to_nodes: AtomicU64,
    packets_dropped: AtomicU64,
}

impl Shared {
    pub fn new(
        options: &Options,
        socket: UdpSocket,
        cpu_time: fn() -> u64,
    ) -> std::io::Result<Self> {
        let (to_nodes, traffic) = mpsc::channel(BATCHES);
        Ok(Self {
            traffic: traffic.into(),
            to_nodes,
            demux: Demux::default(),
            seats: (0..options.threads.max(1))
                .map(|_| AtomicUsize::new(0))
                .collect(),
            users: Users::default(),
            cpu_time,
            // This sets the same socket options that quinn has already set with the same call.
            sender: UdpSocketState::new((&socket).into())?,
            is_ipv6: socket.local_addr()?.is_ipv6(),
            socket,
            most_bytes: u64::from(options.mbit) * 1_000_000 / 8,
            sent: Mutex::new(Meter::new(Instant::now())),
            packets_out: AtomicU64::new(0),
            bytes_out: AtomicU64::new(0),
            bytes_to_nodes: AtomicU64::new(0),
            packets_dropped: AtomicU64::new(0),
        })
    }

    /// Sends a batch to a client. Never blocks: if the buffer is full, the packets are dropped.
    pub fn send(&self, reply_path: &ReplyPath, batch: &Batch) {
        let (mut to, size) = (batch.theirs, batch.packet_bytes);
        if let (IpAddr::V4(ip), true) = (to.ip(), self.is_ipv6) {
            to.set_ip(ip.to_ipv6_mapped().into());
        }
        let at_once = match reply_path {
            // This becomes 1 after an error that suggests a network card without GSO.
            ReplyPath::Udp(_) => self.sender.max_gso_segments(),
            ReplyPath::Relay(_) => 1,
        };
        for bytes in batch.bytes.chunks(size * at_once) {
            let is_sent = match reply_path {
                ReplyPath::Udp(source) => {
                    let transmit = Transmit {
                        destination: to,
                        ecn: None,
                        contents: bytes,
                        segment_size: (bytes.len() > size).then_some(size),
                        src_ip: *source,
                    };
                    self.sender
                        .try_send((&self.socket).into(), &transmit)
                        .is_ok()
                }
                ReplyPath::Relay(relay) => relay.try_send((batch.ours, bytes.to_vec())).is_ok(),
            };
            let packets = bytes.len().div_ceil(size) as u64;
            if is_sent {
                self.packets_out.fetch_add(packets, Relaxed);
                self.bytes_out.fetch_add(bytes.len() as u64, Relaxed);
            } else {
                self.packets_dropped.fetch_add(packets, Relaxed);
            }
        }
    }

    /// Queues `batches` for other nodes. Never blocks: if the queue is full, they are dropped.
    pub fn send_traffic(&self, call: CallId, batches: &mut Vec<(NodeId, CallTraffic)>) {
        for (node, batch) in batches.drain(..) {
            let bytes = batch.encoded_len() as u64;
            match self.to_nodes.try_send((call, node, batch)) {
                Ok(()) => _ = self.bytes_to_nodes.fetch_add(bytes, Relaxed),
                Err(_) => self.count_drop(),
            }
        }
    }

    pub fn count_drop(&self) {
        self.packets_dropped.fetch_add(1, Relaxed);
    }

    pub fn all_seats(&self) -> usize {
        self.seats.iter().map(|seats| seats.load(Relaxed)).sum()
    }

    /// Returns the level of load, by the share of the bandwidth for calls that is in use.
    pub fn load(&self, now: Instant) -> Load {
        let sent = || self.bytes_out.load(Relaxed) + self.bytes_to_nodes.load(Relaxed);
        Load::of(self.sent.lock().rate(now, sent), self.most_bytes)
    }

    pub fn stats(&self, calls: usize) -> Stats {
        Stats {
            calls: calls as u64,
            seats: self.all_seats() as u64,
            packets_out: self.packets_out.load(Relaxed),
            bytes_out: self.bytes_out.load(Relaxed),
            bytes_to_nodes: self.bytes_to_nodes.load(Relaxed),
            packets_dropped: self.packets_dropped.load(Relaxed),
        }
    }
}
