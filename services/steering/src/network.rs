//! The network of a client: the prefix of its IP address, without the bits that identify a person.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// Bits of an IPv4 address that name a network.
const BITS_V4: u8 = 24;
/// Bits of an IPv6 address that name a network.
const BITS_V6: u8 = 48;
/// The bit that is set in the number of an IPv6 network, and not in that of an IPv4 network.
const V6: u64 = 1 << 63;

/// A network: /24 of IPv4 or /48 of IPv6.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Network(u64);

impl Network {
    /// The network of an address.
    #[must_use]
    pub fn of(address: IpAddr) -> Self {
        match address.to_canonical() {
            IpAddr::V4(v4) => Self(u64::from(v4.to_bits() >> (32 - BITS_V4))),
            IpAddr::V6(v6) => Self((v6.to_bits() >> (128 - BITS_V6)) as u64 | V6),
        }
    }

    /// The network with this number, as another node sent it; `None` if there is no such network.
    #[must_use]
    pub fn from_number(number: u64) -> Option<Self> {
        let bits = if number & V6 == 0 { BITS_V4 } else { BITS_V6 };
        ((number & !V6) >> bits == 0).then_some(Self(number))
    }

    /// The number of this network, for other nodes.
    #[must_use]
    pub fn number(self) -> u64 {
        self.0
    }

    /// The first address of the network.
    #[must_use]
    pub fn address(self) -> IpAddr {
        if self.0 & V6 == 0 {
            Ipv4Addr::from_bits((self.0 as u32) << (32 - BITS_V4)).into()
        } else {
            Ipv6Addr::from_bits(u128::from(self.0 & !V6) << (128 - BITS_V6)).into()
        }
    }

    /// Number of bits that all addresses of the network share.
    #[must_use]
    pub fn prefix_length(self) -> u8 {
        if self.0 & V6 == 0 { BITS_V4 } else { BITS_V6 }
    }
}

#[cfg(test)]
mod tests;
