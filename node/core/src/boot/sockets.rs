//! Binds the node's sockets, and determines the addresses at which others reach them. This happens
//! first, so that a port in use is reported before anything is written, and so that the cluster
//! learns the actual port if port 0 is configured.

use std::fmt;
use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::time::Duration;

use anyhow::{Context, bail};
use async_trait::async_trait;
use folkmoot_gossip::{Datagrams, UdpDatagrams};
use tokio::net::TcpSocket;
use tokio::time::sleep;

use crate::config::Config;
use folkmoot_cluster::join::Names;

/// Connections that may wait to be accepted. The usual 128 are too few when all clients return after
/// a restart: the system drops the others, which then wait seconds to try again.
const BACKLOG: u32 = 4_096;

/// Number of attempts to find a port that is free for UDP and for TCP, if port 0 is configured.
const TRIES: usize = 16;
/// Number of attempts to resolve a name.
const LOOKUPS: usize = 5;
/// Pause between these attempts. While a cluster starts, its names may not exist yet.
const LOOKUP_PAUSE: Duration = Duration::from_secs(1);
/// Ports to try for `local_http`, unless it is configured. Browsers keep data for each port, so
/// nodes that start in the same order should get the same ones.
const LOCAL_PORTS: u16 = 16;

/// The bound sockets.
pub(super) struct Sockets {
    /// The UDP socket of `listen`.
    pub(super) quic: UdpSocket,
    pub(super) gossip: UdpDatagrams,
    /// The HTTP sockets, which the caller that starts the node must serve.
    pub(super) http: HttpSockets,
    /// The sockets of `dns`.
    pub(super) dns: Option<(tokio::net::UdpSocket, tokio::net::TcpListener)>,
    pub(super) at: Addresses,
}

/// The sockets for HTTP.
pub struct HttpSockets {
    /// The TCP socket of `listen`.
    pub https: TcpListener,
    /// The socket of `admin`.
    pub admin: TcpListener,
    /// The socket of `metrics`.
    pub metrics: Option<TcpListener>,
    /// The socket of `local_http`.
    pub local: Option<TcpListener>,
}

/// The addresses of a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Addresses {
    /// The local address of `listen`.
    pub listen: SocketAddr,
    /// Where others reach `listen`.
    pub advertise: Advertised,
    /// Where others reach gossip.
    pub gossip: Advertised,
    /// The address of the admin API.
    pub admin: SocketAddr,
    /// The address of `metrics`, if it is set.
    pub metrics: Option<SocketAddr>,
    /// The address of `local_http`; `None` if it is off.
    pub local_http: Option<SocketAddr>,
}

/// Where others reach this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Advertised {
    /// The address, as this machine knows it.
    pub addr: SocketAddr,
    /// The configured host name with its port, which the other nodes resolve themselves. Empty if
    /// an address is configured.
    pub name: String,
    /// Whether the name had an address when this node started.
    is_resolved: bool,
}

impl fmt::Display for Advertised {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.name.as_str() {
            "" => self.addr.fmt(f),
            name => name.fmt(f),
        }
    }
}

impl Advertised {
    /// The host without its port: a name or an address.
    pub fn host(&self) -> String {
        let host = self.name.rsplit_once(':').map(|(host, _)| host.to_owned());
        host.unwrap_or_else(|| self.addr.ip().to_string())
    }

    /// Falls back to `last`, the address from an earlier start, if the name did not resolve at this
    /// start.
    pub(super) fn recall(&mut self, last: Option<&str>) {
        if let Some(last) = last.and_then(|last| last.parse().ok())
            && !self.is_resolved
        {
            self.addr = last;
        }
    }
}

impl Addresses {
    /// The sockets on which this node serves HTTP.
    pub(super) fn http_sockets(&self) -> impl Iterator<Item = SocketAddr> {
        let always = [self.listen, self.advertise.addr, self.admin];
        always
            .into_iter()
            .chain(self.local_http)
            .chain(self.metrics)
    }

    /// Warns if other machines cannot reach this node.
    pub(super) fn warn(&self) {
        for (key, at) in [
            ("advertise", &self.advertise),
            ("advertise_gossip", &self.gossip),
        ] {
            let ip = at.addr.ip();
            if ip.is_unspecified() {
                tracing::warn!("other nodes cannot reach this node at {at}: set `{key}`");
            } else if ip.is_loopback() && !self.listen.ip().is_loopback() {
                tracing::warn!(
                    "`{key}`: on this machine, {at} is the loopback address {ip}. Other machines cannot \
                     reach this node there. If a line in /etc/hosts is the reason, remove it"
                );
            }
        }
    }
}

impl Sockets {
    /// Binds all sockets. `is_new`: the node has no data folder yet.
    ///
    /// # Errors
    /// If an address is in use or does not belong to this machine, or a new node advertises a name
    /// that does not resolve.
    pub(super) async fn bind(
        config: &Config,
        names: &dyn Names,
        is_new: bool,
    ) -> anyhow::Result<Self> {
        let (https, quic) = bind_tcp_and_udp(config.addr("listen")?)?;
        let gossip = UdpDatagrams::bind(config.addr("gossip")?).await?;
        let admin = tcp("the admin API", config.addr("admin")?)?;
        let dns = config.optional_addr("dns")?.map(dns).transpose()?;
        let metrics = config.optional_addr("metrics")?;
        let metrics = metrics.map(|addr| tcp("`metrics`", addr)).transpose()?;
        let local = local_http(config)?;
        let listen = https.local_addr()?;
        let public = config.optional("advertise");
        let public_gossip = config.optional("advertise_gossip").map(str::to_owned);
        let public_gossip = public_gossip.or_else(|| same_host(public?, gossip.local()));
        let advertised = async |key: &str, text: Option<&str>, bound: SocketAddr| {
            let advertised = advertised(names, text, bound, is_new).await;
            advertised.with_context(|| match config.url() {
                Ok(Some(url)) if text.is_some_and(|text| text.starts_with(url.host())) => format!(
                    "`{key}`, the host of `url`: point the name at this machine, or use an IP address"
                ),
                _ => format!("`{key}`"),
            })
        };
        let at = Addresses {
            listen,
            advertise: advertised("advertise", public, listen).await?,
            gossip: advertised("advertise_gossip", public_gossip.as_deref(), gossip.local())
                .await?,
            admin: admin.local_addr()?,
            metrics: metrics.as_ref().map(TcpListener::local_addr).transpose()?,
            local_http: local.as_ref().map(TcpListener::local_addr).transpose()?,
        };
        Ok(Self {
            quic,
            gossip,
            http: HttpSockets {
                https,
                admin,
                metrics,
                local,
            },
            dns,
            at,
        })
    }
}

/// Binds TCP and UDP to the same port number, so that operators publish a single address.
fn bind_tcp_and_udp(addr: SocketAddr) -> anyhow::Result<(TcpListener, UdpSocket)> {
    let mut tries = if addr.port() == 0 { TRIES } else { 1 };
    loop {
        let https = tcp("HTTPS", addr)?;
        let bound = https.local_addr()?;
        match UdpSocket::bind(bound) {
            Ok(quic) => return Ok((https, quic)),
            Err(error) => {
                tries -= 1;
                if tries == 0 {
                    bail!("QUIC cannot listen on {bound}/udp: {error}");
                }
            }
        }
    }
}

/// Binds the socket of `local_http`. If the default port is in use, tries others, so that the node
/// still starts.
fn local_http(config: &Config) -> anyhow::Result<Option<TcpListener>> {
    let Some(addr) = config.local_http()? else {
        return Ok(None);
    };
    if config.is_set("local_http") {
        return tcp("`local_http`", addr).map(Some);
    }
    let ports = (addr.port()..addr.port() + LOCAL_PORTS).chain([0]);
    let mut found = ports.map(|port| tcp("`local_http`", SocketAddr::new(addr.ip(), port)));
    let listener = found.find_map(Result::ok);
    if listener.is_none() {
        tracing::warn!("no port of {} is free: `local_http` is off", addr.ip());
    }
    Ok(listener)
}

fn dns(addr: SocketAddr) -> anyhow::Result<(tokio::net::UdpSocket, tokio::net::TcpListener)> {
    let tcp = tcp("DNS", addr)?;
    let bound = tcp.local_addr()?;
    let udp = UdpSocket::bind(bound)
        .map_err(|error| anyhow::anyhow!("DNS cannot listen on {bound}/udp: {error}"))?;
    udp.set_nonblocking(true)?;
    Ok((
        tokio::net::UdpSocket::from_std(udp)?,
        tokio::net::TcpListener::from_std(tcp)?,
    ))
}

fn tcp(what: &str, addr: SocketAddr) -> anyhow::Result<TcpListener> {
    let listen = || {
        let socket = match addr {
            SocketAddr::V4(_) => TcpSocket::new_v4()?,
            SocketAddr::V6(_) => TcpSocket::new_v6()?,
        };
        socket.set_reuseaddr(true)?;
        socket.bind(addr)?;
        socket.listen(BACKLOG)?.into_std()
    };
    listen().map_err(|error| anyhow::anyhow!("{what} cannot listen on {addr}/tcp: {error}"))
}

/// Resolves names with the resolver of this machine.
pub(super) struct SystemNames;

#[async_trait]
impl Names for SystemNames {
    async fn resolve(&self, name: &str) -> anyhow::Result<Vec<SocketAddr>> {
        let found: Vec<_> = tokio::net::lookup_host(name)
            .await
            .with_context(|| format!("cannot resolve {name}"))?
            .collect();
        if found.is_empty() {
            bail!("{name} has no address");
        }
        Ok(found)
    }
}

/// Combines the host of `advertised` with the port of `bound`, if `bound` listens on all addresses.
/// Used when only the node's other socket has an advertised address.
fn same_host(advertised: &str, bound: SocketAddr) -> Option<String> {
    let (host, _) = advertised.rsplit_once(':')?;
    let is_everywhere = bound.ip().is_unspecified();
    is_everywhere.then(|| format!("{host}:{}", bound.port()))
}

/// Resolves `name`, the address that is configured for a socket. Without a name, returns `bound`,
/// the socket's own address. A name that does not resolve is an error only for a new node
/// (`is_new`). Other nodes get `bound`, which [`Advertised::recall`] can then replace.
async fn advertised(
    names: &dyn Names,
    name: Option<&str>,
    bound: SocketAddr,
    is_new: bool,
) -> anyhow::Result<Advertised> {
    let host_name = name.filter(|name| name.parse::<SocketAddr>().is_err());
    let mut at = Advertised {
        addr: bound,
        name: host_name.unwrap_or_default().to_owned(),
        is_resolved: true,
    };
    let Some(name) = name else {
        return Ok(at);
    };
    let mut found = names.resolve(name).await;
    for _ in 1..LOOKUPS {
        if found.is_err() {
            sleep(LOOKUP_PAUSE).await;
            found = names.resolve(name).await;
        }
    }
    match found {
        Ok(found) => at.addr = most_reachable(&found, bound),
        Err(error) if is_new => return Err(error),
        Err(error) => {
            tracing::warn!(
                error = format!("{error:#}"),
                "this machine cannot resolve its own name now: using the last known address. \
                 The other nodes resolve the name themselves"
            );
            at.is_resolved = false;
        }
    }
    Ok(at)
}

/// Chooses the address in `found` that others most probably reach. It prefers a loopback address if
/// `bound` is one, and a non-loopback address otherwise. Next, it prefers the IP family of `bound`.
fn most_reachable(found: &[SocketAddr], bound: SocketAddr) -> SocketAddr {
    let is_local = bound.ip().is_loopback();
    let rank = |addr: &&SocketAddr| {
        let is_other_family = bound.is_ipv4() != addr.is_ipv4();
        (addr.ip().is_loopback() != is_local, is_other_family)
    };
    found.iter().min_by_key(rank).copied().unwrap_or(bound)
}

#[cfg(test)]
mod tests;
