//! Simulates the network between regions on one machine.
//!
//! Each UDP socket of a node has a proxy, and the node advertises the address of the proxy.
//! The proxy receives the packets of other nodes, delays them by half a round trip between
//! the two regions, and forwards them. It uses a separate socket for each sender, so that
//! answers take the same path back. Packets of one sender stay in order. The proxy knows
//! senders by their address. It does not delay or count packets between nodes of the same
//! region, or packets of unknown senders.
//!
//! Nodes use TCP only within a region, so the proxy forwards it without a delay and never cuts it.

mod line;
mod tcp;
#[cfg(test)]
mod tests;

use std::collections::{BTreeSet, HashMap};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use bytes::{Bytes, BytesMut};
use parking_lot::Mutex;
use tokio::net::UdpSocket;
use tokio_util::task::AbortOnDropHandle;

use super::regions;
use line::{LineIn, LineOut, line};

/// Maximum number of senders per proxy. The proxy drops and counts the packets of further senders.
const FLOWS_MAX: usize = 256;
/// The largest UDP payload.
const PACKET_MAX: usize = 65_535;
/// Size of the buffers that received packets share.
const BUFFER: usize = 256 * 1024;

/// The kind of traffic that a proxy forwards.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Carried {
    /// Requests between nodes, and the replication of logs.
    Quic,
    /// Gossip about which nodes are alive.
    Gossip,
}

/// Counts the bytes of UDP payload between regions.
#[derive(Debug)]
pub struct Traffic {
    regions: usize,
    quic: Vec<AtomicU64>,
    gossip: Vec<AtomicU64>,
    /// Packets dropped because a queue was full.
    dropped: AtomicU64,
}

/// The counts of [`Traffic`] at one moment: bytes from region to region, `[from][to]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sample {
    pub quic: Vec<Vec<u64>>,
    pub gossip: Vec<Vec<u64>>,
    pub dropped: u64,
}

impl Traffic {
    fn new(regions: usize) -> Self {
        let zeros = || (0..regions * regions).map(|_| AtomicU64::new(0)).collect();
        Self {
            regions,
            quic: zeros(),
            gossip: zeros(),
            dropped: AtomicU64::new(0),
        }
    }

    fn count(&self, carried: Carried, from: usize, to: usize, bytes: usize) {
        if from != to {
            let cells = match carried {
                Carried::Quic => &self.quic,
                Carried::Gossip => &self.gossip,
            };
            cells[from * self.regions + to].fetch_add(bytes as u64, Ordering::Relaxed);
        }
    }

    /// The counts so far.
    #[must_use]
    pub fn sample(&self) -> Sample {
        let table = |cells: &[AtomicU64]| {
            let row = |row: &[AtomicU64]| row.iter().map(|c| c.load(Ordering::Relaxed)).collect();
            cells.chunks(self.regions).map(row).collect()
        };
        Sample {
            quic: table(&self.quic),
            gossip: table(&self.gossip),
            dropped: self.dropped.load(Ordering::Relaxed),
        }
    }
}

/// The simulated network between the regions.
#[derive(Debug)]
pub struct Wan {
    scale: f64,
    /// The bandwidth limit from a node to a node in another region, in bytes per second.
    rate: Option<f64>,
    /// Region of each socket from which nodes send.
    senders: Mutex<HashMap<SocketAddr, usize>>,
    /// Whether each region is cut off from all others.
    cut: Vec<AtomicBool>,
    /// Pairs of regions that cannot reach each other.
    apart: Mutex<BTreeSet<(usize, usize)>>,
    traffic: Traffic,
}

impl Wan {
    /// A network with the delays of [`regions`], multiplied by `scale`.
    #[must_use]
    pub fn new(regions: usize, scale: f64) -> Arc<Self> {
        Self::with_rate(regions, scale, None)
    }

    /// Like [`Wan::new`], but limits each link between nodes of different regions to `rate` bytes
    /// per second.
    #[must_use]
    pub fn with_rate(regions: usize, scale: f64, rate: Option<f64>) -> Arc<Self> {
        Arc::new(Self {
            scale,
            rate,
            senders: Mutex::default(),
            cut: (0..regions).map(|_| AtomicBool::new(false)).collect(),
            apart: Mutex::default(),
            traffic: Traffic::new(regions),
        })
    }

    /// Tells the network that the socket `addr` is in `region`.
    pub fn place(&self, addr: SocketAddr, region: usize) {
        self.senders.lock().insert(addr, region);
    }

    /// Cuts a region off from all others, or reconnects it. Returns false if there is no such
    /// region.
    pub fn set_cut(&self, region: usize, cut: bool) -> bool {
        let place = self.cut.get(region);
        if let Some(place) = place {
            place.store(cut, Ordering::Relaxed);
        }
        place.is_some()
    }

    /// Whether a region is cut off.
    #[must_use]
    pub fn is_cut(&self, region: usize) -> bool {
        let place = self.cut.get(region);
        place.is_some_and(|cut| cut.load(Ordering::Relaxed))
    }

    /// Breaks or restores the path between two regions. Both still reach all others.
    pub fn set_apart(&self, a: usize, b: usize, apart: bool) {
        let pair = (a.min(b), a.max(b));
        let mut pairs = self.apart.lock();
        match apart {
            true => pairs.insert(pair),
            false => pairs.remove(&pair),
        };
    }

    /// Whether packets from one region reach another.
    fn passes(&self, from: usize, to: usize) -> bool {
        let pair = (from.min(to), from.max(to));
        from == to || !(self.is_cut(from) || self.is_cut(to) || self.apart.lock().contains(&pair))
    }

    /// The traffic between regions.
    #[must_use]
    pub fn traffic(&self) -> &Traffic {
        &self.traffic
    }

    /// Starts a proxy for `target`, a socket of a node in `region`.
    ///
    /// # Errors
    /// When the proxy cannot bind a socket.
    pub async fn proxy(
        self: &Arc<Self>,
        carried: Carried,
        region: usize,
        target: SocketAddr,
    ) -> io::Result<Proxy> {
        let (socket, listener) = tcp::bind_both(target.ip()).await?;
        let socket = Arc::new(socket);
        let addr = socket.local_addr()?;
        let ingress = Ingress {
            wan: Arc::clone(self),
            carried,
            region,
            target,
            socket,
            flows: HashMap::new(),
        };
        let task = match carried {
            Carried::Quic => tokio::spawn(async move {
                tokio::join!(ingress.run(), tcp::forward(listener, target));
            }),
            Carried::Gossip => tokio::spawn(ingress.run()),
        };
        Ok(Proxy {
            addr,
            _task: AbortOnDropHandle::new(task),
        })
    }
}

/// A running proxy. Dropping this stops it.
#[derive(Debug)]
pub struct Proxy {
    addr: SocketAddr,
    _task: AbortOnDropHandle<()>,
}

impl Proxy {
    /// The address of the proxy, which the node must advertise.
    #[must_use]
    pub fn addr(&self) -> SocketAddr {
        self.addr
    }
}

struct Ingress {
    wan: Arc<Wan>,
    carried: Carried,
    region: usize,
    target: SocketAddr,
    socket: Arc<UdpSocket>,
    flows: HashMap<SocketAddr, Flow>,
}

/// The packets of one sender.
struct Flow {
    link: Link,
    _tasks: [AbortOnDropHandle<()>; 3],
}

/// One direction of a flow.
struct Link {
    wan: Arc<Wan>,
    carried: Carried,
    /// The source and destination regions, or `None` if the sender is unknown.
    regions: Option<(usize, usize)>,
    line: LineIn,
}

impl Link {
    /// Queues and counts a packet, unless the regions cannot reach each other.
    fn carry(&self, packet: Bytes) {
        if self
            .regions
            .is_some_and(|(from, to)| !self.wan.passes(from, to))
        {
            return;
        }
        let (traffic, bytes) = (&self.wan.traffic, packet.len());
        if !self.line.push(packet) {
            traffic.dropped.fetch_add(1, Ordering::Relaxed);
        } else if let Some((from, to)) = self.regions {
            traffic.count(self.carried, from, to, bytes);
        }
    }

    /// Carries the packets that the node sends back to one sender.
    async fn carry_answers(self, inner: Arc<UdpSocket>) {
        let mut buffer = BytesMut::new();
        loop {
            // An error means that the node is down. Keep receiving, because it may start again on
            // the same port.
            if let Ok((packet, _)) = receive(&inner, &mut buffer).await {
                self.carry(packet);
            }
        }
    }
}

impl Ingress {
    async fn run(mut self) {
        let mut buffer = BytesMut::new();
        loop {
            // The error belongs to an earlier packet. The socket still works.
            let Ok((packet, from)) = receive(&self.socket, &mut buffer).await else {
                continue;
            };
            if !self.flows.contains_key(&from) {
                match self.flow(from).await {
                    Some(flow) => drop(self.flows.insert(from, flow)),
                    None => {
                        self.wan.traffic.dropped.fetch_add(1, Ordering::Relaxed);
                        continue;
                    }
                }
            }
            if let Some(flow) = self.flows.get(&from) {
                flow.link.carry(packet);
            }
        }
    }

    async fn flow(&self, sender: SocketAddr) -> Option<Flow> {
        if self.flows.len() >= FLOWS_MAX {
            return None;
        }
        let inner = UdpSocket::bind((self.target.ip(), 0)).await.ok()?;
        inner.connect(self.target).await.ok()?;
        let inner = Arc::new(inner);
        let from = self.wan.senders.lock().get(&sender).copied();
        let delay = from.map_or_else(Default::default, |from| {
            regions::one_way(from, self.region, self.wan.scale)
        });
        let rate = self
            .wan
            .rate
            .filter(|_| from.is_some_and(|from| from != self.region));
        let (line_in, there) = line(delay);
        let (back_in, back) = line(delay);
        let link = |regions, line: LineIn| Link {
            wan: Arc::clone(&self.wan),
            carried: self.carried,
            regions,
            line: line.limited(rate),
        };
        let answers = link(from.map(|to| (self.region, to)), back_in);
        let tasks = [
            tokio::spawn(forward(there, Arc::clone(&inner), None)),
            tokio::spawn(forward(back, Arc::clone(&self.socket), Some(sender))),
            tokio::spawn(answers.carry_answers(inner)),
        ];
        Some(Flow {
            link: link(from.map(|from| (from, self.region)), line_in),
            _tasks: tasks.map(AbortOnDropHandle::new),
        })
    }
}

async fn receive(socket: &UdpSocket, buffer: &mut BytesMut) -> io::Result<(Bytes, SocketAddr)> {
    if buffer.capacity() < PACKET_MAX {
        *buffer = BytesMut::with_capacity(BUFFER);
    }
    let (len, from) = socket.recv_buf_from(buffer).await?;
    Ok((buffer.split_to(len).freeze(), from))
}

/// Sends each packet when it is due. A packet that cannot be sent is lost, as in a real
/// network.
async fn forward(mut line: LineOut, socket: Arc<UdpSocket>, to: Option<SocketAddr>) {
    while let Some(packet) = line.next().await {
        let _ = match to {
            Some(to) => socket.send_to(&packet, to).await,
            None => socket.send(&packet).await,
        };
    }
}
