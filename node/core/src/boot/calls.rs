//! Starts the forwarder (the media server for calls), and connects it to the edge and to the QUIC
//! socket.

use std::fmt;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::num::NonZero;
use std::sync::Arc;

use anyhow::Context;
use async_trait::async_trait;
use folkmoot_calls::{Forwarder, Options, Rights};
use folkmoot_ports::calls::{self as port, CallId, Joining, Roster, SeatRights};
use folkmoot_transport::OtherDatagrams;
use folkmoot_wire::proto::{CallSeat, CallTraffic, Role, SeatEnd};
use folkmoot_wire::{Fault, NodeId, UserId};

use super::sockets::Addresses;
use crate::config::Config;

/// A port on which nothing listens. It only gives the forwarder an address inside its own TURN
/// relay.
const RELAY_ONLY_PORT: u16 = u16::MAX;

/// The forwarder of this node.
pub struct NodeForwarder {
    pub forwarder: Arc<Forwarder>,
    /// The URL of the TURN relay, through which browsers reach the forwarder without UDP.
    relay_url: String,
}

impl fmt::Debug for NodeForwarder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NodeForwarder").finish_non_exhaustive()
    }
}

/// Starts the forwarder. Returns `None` if calls are off.
pub(super) fn start(
    config: &Config,
    at: &Addresses,
    quic: &UdpSocket,
) -> anyhow::Result<Option<Arc<NodeForwarder>>> {
    if config.text("calls") == "off" {
        return Ok(None);
    }
    let mut addresses = config.calls_addresses()?;
    if addresses.is_empty() {
        addresses.push(at.advertise.addr);
    }
    add_addresses_for_chromium(&mut addresses);
    let cores = std::thread::available_parallelism().map_or(1, NonZero::get);
    let options = Options {
        addresses,
        mbit: config.number("calls_mbit")?,
        threads: (cores / 2).max(1),
    };
    let socket = quic.try_clone()?;
    socket.set_nonblocking(true)?;
    let forwarder = match Forwarder::start(options, socket) {
        // The advertised address is unusable for calls but works for chat, so start the node
        // without calls.
        Err(error)
            if error.kind() == ErrorKind::InvalidInput && !config.is_set("calls_address") =>
        {
            tracing::info!(%error, "calls are off: set `calls_address`");
            return Ok(None);
        }
        started => started.context("cannot start the forwarder of calls")?,
    };
    let advertised = at.advertise.to_string();
    let relay = config.calls_relay()?.unwrap_or(&advertised);
    Ok(Some(Arc::new(NodeForwarder {
        forwarder,
        relay_url: format!("turns:{relay}?transport=tcp"),
    })))
}

/// Whether Chromium ignores this address for calls. It ignores ports below 1024, except for 80 and
/// 443 at a public address.
fn is_ignored_by_chromium(address: SocketAddr) -> bool {
    let is_private = match address.ip().to_canonical() {
        IpAddr::V4(ip) => {
            let is_shared = matches!(ip.octets(), [100, 64..=127, ..]);
            ip.is_private() || ip.is_loopback() || ip.is_link_local() || is_shared
        }
        IpAddr::V6(ip) => ip.is_unique_local() || ip.is_loopback() || ip.is_unicast_link_local(),
    };
    address.port() < 1_024 && (is_private || !matches!(address.port(), 80 | 443))
}

/// If Chromium would ignore all addresses, adds each again with `RELAY_ONLY_PORT`. Without an
/// address that it accepts, Chromium does not even try the relay.
fn add_addresses_for_chromium(addresses: &mut Vec<SocketAddr>) {
    if !addresses.iter().copied().all(is_ignored_by_chromium) {
        return;
    }
    tracing::info!(
        ?addresses,
        "Chromium sends no UDP to this port, so its calls pass through HTTPS: a port from 1024 on avoids that"
    );
    for mut address in addresses.clone() {
        address.set_port(RELAY_ONLY_PORT);
        addresses.push(address);
    }
}

fn rights_of(rights: SeatRights) -> Rights {
    Rights {
        may_send: rights.may_send,
        rank: rights.role,
        is_admin: rights.role >= Role::Admin as i32,
    }
}

impl OtherDatagrams for NodeForwarder {
    fn receive(&self, from: SocketAddr, to: Option<IpAddr>, datagram: &[u8]) {
        self.forwarder.receive(from, to, datagram);
    }
}

#[async_trait]
impl port::Forwarder for NodeForwarder {
    async fn join(&self, call: CallId, joining: Joining) -> Result<CallSeat, Fault> {
        let joining = folkmoot_calls::Joining {
            call,
            user: joining.user,
            name: joining.name,
            offer: joining.offer,
            seat: joining.seat,
            rights: rights_of(joining.rights),
        };
        Ok(CallSeat {
            relay_url: self.relay_url.clone(),
            ..self.forwarder.join(joining).await?
        })
    }

    fn leave(&self, call: CallId, user: UserId, seat: u64) {
        self.forwarder.leave(call, user, seat);
    }

    fn set_rights(&self, call: CallId, seat: u64, rights: SeatRights) {
        (self.forwarder).set_rights(call, seat, rights_of(rights));
    }

    fn remove(&self, call: CallId, seat: u64) {
        self.forwarder.remove(call, seat);
    }

    fn end(&self, call: CallId, why: SeatEnd) {
        self.forwarder.end(call, why);
    }

    async fn roster(&self, call: CallId) -> Option<Roster> {
        self.forwarder.roster(call).await
    }

    fn link(&self, call: CallId, node: NodeId) {
        self.forwarder.link(call, node);
    }

    fn receive_traffic(&self, call: CallId, traffic: CallTraffic) {
        self.forwarder.receive_traffic(call, traffic);
    }

    async fn next_traffic(&self) -> Option<(CallId, NodeId, CallTraffic)> {
        self.forwarder.next_traffic().await
    }
}

#[cfg(test)]
mod tests;
