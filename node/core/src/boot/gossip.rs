//! The socket, keys and seeds with which gossip starts.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_cluster::deps::GossipParts;
use folkmoot_gossip::{Keyring, StateKind, SwimConfig, UdpDatagrams};
use folkmoot_ops::Identity;
use folkmoot_wire::proto::{MetaState, NodeRecord};

use super::sockets::Addresses;
use crate::config::Config;

pub(super) fn parts(
    config: &Config,
    identity: &Identity,
    meta: &MetaState,
    socket: UdpDatagrams,
    at: &Addresses,
) -> anyhow::Result<GossipParts> {
    // Skip a loopback address to which another machine resolved its own host name, because that
    // machine is not reachable there. This node resolves the name itself.
    let is_there = |node: &NodeRecord, addr: &SocketAddr| {
        node.gossip_name.is_empty() || !addr.ip().is_loopback()
    };
    let others = meta.nodes.iter();
    let seeds = others
        .filter(|node| node.id != identity.node && !node.left)
        .filter_map(|node| {
            let addr = node.gossip_addr.parse().ok()?;
            is_there(node, &addr).then_some(addr)
        })
        .collect();
    let swim = match config.text("swim") {
        "lan" => SwimConfig {
            suspect_for: Duration::from_secs(2),
            ..SwimConfig::default()
        },
        _ => SwimConfig::default(),
    };
    Ok(GossipParts {
        datagrams: Arc::new(socket),
        addr: at.gossip.addr,
        quic: at.advertise.addr,
        keyring: keyring(identity)?,
        seeds,
        swim,
        state: StateKind::Chitchat,
    })
}

fn keyring(identity: &Identity) -> anyhow::Result<Keyring> {
    let keys = identity.gossip_keys()?;
    let seals = keys.first().map_or(0, |(id, _)| *id);
    Ok(Keyring::new(seals, keys)?)
}
