//! The network: its addresses, the distances between regions, and the observers.

use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_gossip::Datagrams;
use folkmoot_transport::sim::{Delivery, SimDatagrams, SimNet};
use rand::RngExt;

use super::draw;
use super::lanes::Lanes;
use super::oracle::Oracle;
use super::talk::Talk;
use super::weather::Weather;

/// The ports of nodes and of gossip.
pub const PORT: u16 = 7300;
pub const GOSSIP: u16 = 7301;
/// The regions, in order.
pub const REGIONS: [&str; 3] = ["west", "east", "south"];
/// Delay between two hosts of a region, in one direction.
const NEAR: Duration = Duration::from_micros(300);
/// One of this many gossip packets is lost.
const LOSS: u32 = 100;

/// The address of a region's node.
#[must_use]
pub fn node_ip(region: usize, number: usize) -> IpAddr {
    Ipv4Addr::new(10, region as u8 + 1, 0, number as u8 + 1).into()
}

/// The addresses of all nodes, those of this region first. `nodes`: how many each region has.
#[must_use]
pub fn edges_from(region: usize, nodes: [usize; 3]) -> Vec<String> {
    let regions = (0..REGIONS.len()).map(|n| (region + n) % REGIONS.len());
    let edges = regions.flat_map(|region| {
        (0..nodes[region]).map(move |number| format!("{}:{PORT}", node_ip(region, number)))
    });
    edges.collect()
}

/// The address of a region's client.
#[must_use]
pub fn client_ip(region: usize, number: usize) -> IpAddr {
    Ipv4Addr::new(10, region as u8 + 1, 1, number as u8 + 1).into()
}

/// The address of a person's second device, which does not use the SDK.
#[must_use]
pub fn raw_ip(region: usize, number: usize) -> IpAddr {
    Ipv4Addr::new(10, region as u8 + 1, 2, number as u8 + 1).into()
}

/// The address of the device that watches the bumps at a machine.
#[must_use]
pub fn watcher_ip(region: usize, machine: usize) -> IpAddr {
    Ipv4Addr::new(10, region as u8 + 1, 3, machine as u8 + 1).into()
}

/// The address of a moderated author. Like the watchers, it is not in the book.
#[must_use]
pub fn author_ip(number: usize) -> IpAddr {
    watcher_ip(number % REGIONS.len(), 100 + number)
}

/// The first number of the people and devices of the audience.
pub const FIRST_VIEWER: usize = 150;

/// The address of a device of the audience, which is not in the book either.
#[must_use]
pub fn viewer_ip(region: usize, number: usize) -> IpAddr {
    watcher_ip(region, FIRST_VIEWER + number)
}

fn is_watcher(ip: IpAddr) -> bool {
    matches!(ip, IpAddr::V4(ip) if ip.octets()[2] == 3)
}

/// A client, by its address.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClientAt {
    pub region: usize,
    pub number: usize,
    /// Whether it is the device without the SDK.
    pub raw: bool,
}

/// The client with this address, if there is one.
#[must_use]
pub fn client_of(ip: IpAddr) -> Option<ClientAt> {
    match ip {
        IpAddr::V4(ip) => match ip.octets() {
            [10, region, kind @ (1 | 2), number] => Some(ClientAt {
                region: region as usize - 1,
                number: number as usize - 1,
                raw: kind == 2,
            }),
            _ => None,
        },
        IpAddr::V6(_) => None,
    }
}

/// The region of an address.
#[must_use]
pub fn region_of(ip: IpAddr) -> usize {
    match ip {
        IpAddr::V4(ip) => ip.octets()[1] as usize - 1,
        IpAddr::V6(_) => 0,
    }
}

/// The delay in one direction: half of 75, 140 and 210 ms.
fn latency(from: IpAddr, to: IpAddr) -> Duration {
    let (a, b) = (region_of(from), region_of(to));
    match (a.min(b), a.max(b)) {
        (a, b) if a == b => NEAR,
        (0, 1) => Duration::from_micros(37_500),
        (0, _) => Duration::from_millis(70),
        _ => Duration::from_millis(105),
    }
}

/// A network that the oracle observes.
#[must_use]
pub fn network(oracle: &Oracle, weather: Arc<Weather>) -> SimNet {
    let Oracle {
        trace,
        book,
        leases,
        secrets,
        stamps,
        ..
    } = oracle.clone();
    let talk = Talk::new(
        oracle.findings.under("clocks"),
        oracle.sometimes.clone(),
        stamps,
    );
    let lanes = Lanes::new(oracle.sometimes.clone());
    let observe = move |delivery: &Delivery<'_>| {
        trace.delivery(delivery);
        if let Some(secrets) = &secrets {
            secrets.delivery(delivery);
        }
        if is_watcher(delivery.to.ip()) || is_watcher(delivery.from.ip()) {
            return;
        }
        match (client_of(delivery.to.ip()), client_of(delivery.from.ip())) {
            (Some(client), _) => {
                book.crossed(client, delivery);
                talk.heard(delivery);
                leases.to_client(delivery);
            }
            (None, Some(_)) => talk.said(delivery),
            (None, None) => {
                leases.between_nodes(delivery);
                lanes.between_nodes(delivery);
            }
        }
    };
    let late = move |from: IpAddr, to: IpAddr| {
        latency(from, to) + weather.delay(region_of(from), region_of(to))
    };
    SimNet::observed(late, Box::new(observe))
}

/// The socket for gossip.
pub struct Packets {
    socket: SimDatagrams,
    weather: Arc<Weather>,
}

impl Packets {
    /// Binds a socket. Some packets from it are lost in any weather.
    ///
    /// # Errors
    /// If the address is in use.
    pub fn bind(
        net: &SimNet,
        weather: Arc<Weather>,
        addr: SocketAddr,
        seed: u64,
    ) -> anyhow::Result<Self> {
        let mut rng = draw::rng(seed, "loss");
        let loss = Box::new(move || rng.random_ratio(1, LOSS));
        let socket = net.datagrams(addr, loss)?;
        Ok(Self { socket, weather })
    }
}

#[async_trait]
impl Datagrams for Packets {
    async fn send(&self, to: SocketAddr, packet: &[u8]) -> io::Result<()> {
        let (here, there) = (self.socket.local().ip(), to.ip());
        if self.weather.loses(region_of(here), region_of(there)) {
            return Ok(());
        }
        self.socket.send(to, packet).await
    }

    async fn recv(&self) -> io::Result<(SocketAddr, Bytes)> {
        self.socket.recv().await
    }

    fn local(&self) -> SocketAddr {
        self.socket.local()
    }
}
