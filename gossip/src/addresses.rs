//! Which addresses of a node to try.

use std::net::SocketAddr;

/// Maximum number of addresses of one node.
pub const ADDRESSES_MAX: usize = 4;

/// Lists the addresses at which a node may answer, the most probable one first: the `known` address
/// that the node announced, then those to which its name `resolved` here. Loopback addresses are
/// left out unless there are no others: a machine often resolves its own name to one, which is
/// useless from another machine.
#[must_use]
pub fn candidates(known: Option<SocketAddr>, resolved: &[SocketAddr]) -> Vec<SocketAddr> {
    let mut all: Vec<SocketAddr> = Vec::new();
    for addr in known.iter().chain(resolved) {
        if !all.contains(addr) {
            all.push(*addr);
        }
    }
    if all.iter().any(|addr| !addr.ip().is_loopback()) {
        all.retain(|addr| !addr.ip().is_loopback());
    }
    all.truncate(ADDRESSES_MAX);
    all
}

#[cfg(test)]
mod tests;
