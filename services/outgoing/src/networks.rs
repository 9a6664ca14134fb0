//! Decides which IP addresses a call may reach.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::str::FromStr;

use reqwest::dns::{Addrs, Name, Resolve, Resolving};

use crate::CallError;

/// The text is not a list of networks.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("must be networks separated by commas, such as `10.0.0.0/8,fd00::/8`, not `{0}`")]
pub struct InvalidNetwork(String);

/// Networks that calls may reach although their addresses are not public, and the sockets of this
/// node, which they never reach.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Networks {
    allowed: Vec<(IpAddr, u32)>,
    own: Vec<SocketAddr>,
}

impl FromStr for Networks {
    type Err = InvalidNetwork;

    /// Reads networks and single addresses, separated by commas.
    fn from_str(text: &str) -> Result<Self, InvalidNetwork> {
        let parts = text.split(',').map(str::trim);
        let networks = parts.filter(|part| !part.is_empty()).map(|part| {
            let invalid = || InvalidNetwork(part.to_owned());
            let (ip, bits) = part.split_once('/').unwrap_or((part, ""));
            let ip: IpAddr = ip.parse().map_err(|_| invalid())?;
            let most = if ip.is_ipv4() { 32 } else { 128 };
            let bits = match bits {
                "" if !part.contains('/') => most,
                bits => bits.parse().map_err(|_| invalid())?,
            };
            (bits <= most).then_some((ip, bits)).ok_or_else(invalid)
        });
        Ok(Self {
            allowed: networks.collect::<Result<_, _>>()?,
            own: Vec::new(),
        })
    }
}

impl Networks {
    /// Forbids calls to `own`, the sockets on which this node listens. Such a call would come from
    /// inside, bypassing the firewall that protects the admin API.
    #[must_use]
    pub fn without(mut self, own: impl IntoIterator<Item = SocketAddr>) -> Self {
        self.own.extend(own);
        self
    }

    pub(crate) fn own_ports(&self) -> BTreeSet<u16> {
        self.own.iter().map(SocketAddr::port).collect()
    }

    /// Whether the address is in one of the listed networks.
    #[must_use]
    pub fn lists(&self, ip: IpAddr) -> bool {
        let ip = ip.to_canonical();
        self.allowed.iter().any(|network| contains(*network, ip))
    }

    fn allow(&self, ip: IpAddr) -> bool {
        is_public(ip.to_canonical()) || self.lists(ip)
    }

    /// Whether the target is a public address that is neither in a listed network nor this node's
    /// own.
    pub(crate) fn is_outside(&self, target: SocketAddr) -> bool {
        is_public(target.ip()) && !self.lists(target.ip()) && !self.is_own(target)
    }

    fn is_own(&self, target: SocketAddr) -> bool {
        let ip = target.ip().to_canonical();
        let is_reached = |own: IpAddr| {
            // The operating system routes an unspecified target, such as `0.0.0.0`, to this
            // machine.
            own == ip || ip.is_unspecified() || (own.is_unspecified() && is_this_machine(ip))
        };
        let mut own = self.own.iter();
        own.any(|own| own.port() == target.port() && is_reached(own.ip().to_canonical()))
    }

    /// Checks that a call may reach `target`, one of the addresses to which `host` resolves.
    fn check(&self, host: &str, target: SocketAddr) -> Result<(), CallError> {
        if self.is_own(target) {
            return Err(CallError::OwnSocket(host.to_owned()));
        }
        self.allow(target.ip())
            .ok_or_else(|| CallError::Refused(host.to_owned()))
    }

    /// Checks the host and the port of a URL, if the host is an IP address.
    ///
    /// # Errors
    /// When a call may not reach it.
    pub fn check_host(&self, host: &str, port: u16) -> Result<(), CallError> {
        match host.trim_start_matches('[').trim_end_matches(']').parse() {
            Ok(ip) => self.check(host, SocketAddr::new(ip, port)),
            Err(_) => Ok(()),
        }
    }

    /// Checks all IP addresses of `HOST:PORT`, for clients that resolve names themselves.
    ///
    /// # Errors
    /// When a call may not reach one of them, or when there are none.
    pub async fn check_address(&self, address: &str) -> Result<(), CallError> {
        let found = tokio::net::lookup_host(address).await;
        let mut found = found.map_err(|error| CallError::Http(error.to_string()))?;
        found.try_for_each(|target| self.check(address, target))
    }
}

/// Whether this machine has the address. Asks the system, and sends no packet.
fn is_this_machine(ip: IpAddr) -> bool {
    match UdpSocket::bind((ip, 0)) {
        // A system may let programs bind addresses that it does not own, but `connect` then finds
        // no route.
        Ok(socket) => socket
            .local_addr()
            .and_then(|own| socket.connect(own))
            .is_ok(),
        Err(error) => error.kind() != ErrorKind::AddrNotAvailable,
    }
}

fn contains((network, bits): (IpAddr, u32), ip: IpAddr) -> bool {
    let (network, ip, unused) = match (network, ip) {
        (IpAddr::V4(network), IpAddr::V4(ip)) => {
            (network.to_bits().into(), ip.to_bits().into(), 32 - bits)
        }
        (IpAddr::V6(network), IpAddr::V6(ip)) => (network.to_bits(), ip.to_bits(), 128 - bits),
        _ => return false,
    };
    let front = |bits: u128| bits.checked_shr(unused).unwrap_or(0);
    front(network) == front(ip)
}

/// Whether an address belongs to a machine on the internet: not to this machine, to a private
/// network, or to a range with another purpose.
#[must_use]
pub fn is_public(ip: IpAddr) -> bool {
    match ip.to_canonical() {
        IpAddr::V4(ip) => is_public_v4(ip),
        IpAddr::V6(ip) => is_public_v6(ip),
    }
}

fn is_public_v4(ip: Ipv4Addr) -> bool {
    let [a, b, c, _] = ip.octets();
    !(ip.is_private()
        || ip.is_loopback()
        || ip.is_link_local()
        || ip.is_documentation()
        || ip.is_multicast()
        || a == 0
        // Shared address space for carrier-grade NAT (100.64.0.0/10).
        || (a == 100 && (64..128).contains(&b))
        // IETF protocol assignments, benchmarking, and reserved addresses.
        || (a, b, c) == (192, 0, 0)
        || (a == 198 && (18..20).contains(&b))
        || a >= 240)
}

fn is_public_v6(ip: Ipv6Addr) -> bool {
    let parts = ip.segments();
    let v4 = |high: u16, low: u16| {
        let [a, b] = high.to_be_bytes();
        let [c, d] = low.to_be_bytes();
        is_public_v4(Ipv4Addr::new(a, b, c, d))
    };
    match parts {
        // Addresses that contain an IPv4 address: NAT64 and 6to4.
        [0x64, 0xff9b, 0, 0, 0, 0, high, low] | [0x2002, high, low, ..] => v4(high, low),
        // IETF protocol assignments such as Teredo, and the ranges for documentation.
        [0x2001, second, ..] if second < 0x200 || second == 0xdb8 => false,
        [0x3fff, second, ..] if second < 0x1000 => false,
        // Of the rest, only global unicast (2000::/3) is public.
        [first, ..] => first & 0xe000 == 0x2000,
    }
}

/// A DNS resolver that filters out the addresses that a call may not reach.
pub(crate) struct Resolver {
    pub(crate) allowed: Networks,
    /// The target port of all calls that use this resolver. 0 stands for any port on which this
    /// node does not listen.
    pub(crate) port: u16,
}

impl Resolve for Resolver {
    fn resolve(&self, name: Name) -> Resolving {
        let (allowed, port) = (self.allowed.clone(), self.port);
        Box::pin(async move {
            let (mut reachable, mut refusal) = (Vec::new(), None);
            for target in tokio::net::lookup_host((name.as_str(), port)).await? {
                match allowed.check(name.as_str(), target) {
                    Ok(()) => reachable.push(target),
                    Err(error) => refusal = Some(error),
                }
            }
            match refusal {
                Some(refusal) if reachable.is_empty() => Err(refusal.into()),
                _ => Ok(Box::new(reachable.into_iter()) as Addrs),
            }
        })
    }
}

#[cfg(test)]
mod tests;
