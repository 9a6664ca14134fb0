//! Limits how many connections a single address can open at the same time, so that others
//! still find room.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;

use parking_lot::Mutex;

/// When several addresses compete for handshake slots, each gets at most `1 / SHARES` of them.
const SHARES: usize = 8;

/// Counts the handshakes in progress for each remote address.
#[derive(Debug, Default)]
pub struct Origins {
    pending: Mutex<HashMap<IpAddr, usize>>,
}

/// A guard for a connection whose handshake is in progress. Dropping it decrements the count of its
/// address.
#[derive(Debug)]
pub struct PendingHandshake {
    origins: Arc<Origins>,
    from: IpAddr,
}

impl Origins {
    /// Counts a handshake from this address. Returns `None` if the address already has `most` in
    /// progress. Loopback addresses have no limit.
    #[must_use]
    pub fn enter(self: &Arc<Self>, from: IpAddr, most: usize) -> Option<PendingHandshake> {
        let from = network(from);
        let mut pending = self.pending.lock();
        let count = pending.entry(from).or_default();
        if *count >= most && !from.is_loopback() {
            return None;
        }
        *count += 1;
        Some(PendingHandshake {
            origins: Arc::clone(self),
            from,
        })
    }

    /// Returns how many of the `places` handshake slots one address may use. That is one share
    /// (`1 / SHARES`) if slots are scarce (`crowded`) and several addresses have handshakes.
    /// Otherwise it is all but one share, which stays free for the next address, because a
    /// connection that finds no slot is never counted here.
    #[must_use]
    pub fn most(&self, places: usize, crowded: bool) -> usize {
        let part = places / SHARES;
        match crowded && self.pending.lock().len() > 1 {
            true => part,
            false => places - part,
        }
    }
}

impl Drop for PendingHandshake {
    fn drop(&mut self) {
        let mut pending = self.origins.pending.lock();
        if let Some(count) = pending.get_mut(&self.from) {
            *count -= 1;
            if *count == 0 {
                pending.remove(&self.from);
            }
        }
    }
}

/// The network of an address. A user of IPv6 usually has 2⁶⁴ addresses, which count as one.
fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(v6) if !v6.is_loopback() => {
            let network = u128::from(v6) >> 64 << 64;
            IpAddr::V6(Ipv6Addr::from(network))
        }
        address => address,
    }
}

#[cfg(test)]
mod tests;
