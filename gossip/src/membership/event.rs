//! The inputs and outputs of the state machine.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::NodeId;

use crate::identity::Identity;
use crate::seal::{Keyring, Refused};

/// A timer of SWIM. The driver passes it back as [`Event::Timer`] when it is due.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Timer(pub(super) foca::Timer<Identity>);

/// An input of the state machine.
#[derive(Debug)]
pub enum Event {
    /// A datagram arrived.
    Packet {
        /// The sender's address according to the network.
        from: SocketAddr,
        /// The encrypted content.
        bytes: Bytes,
    },
    /// A scheduled timer is due. The driver must pass back every timer.
    Timer(Timer),
    /// A clock tick, which the driver must send about once a second.
    Tick,
    /// Replaces the seeds with these addresses and contacts them now.
    Announce(Vec<SocketAddr>),
    /// Replaces the addresses to which the host names of nodes resolve. Messages to these nodes go
    /// to all of their addresses.
    Resolved(BTreeMap<NodeId, Vec<SocketAddr>>),
    /// Tells the other nodes that this node accepts no new work.
    Drain,
    /// Tells the other nodes that this node leaves. Repeat this event, because datagrams can be
    /// lost. All other events except `Keys` are ignored afterwards.
    Leave,
    /// Replaces the gossip keys.
    Keys(Keyring),
}

/// An action that the driver must take.
#[derive(Debug, PartialEq, Eq)]
pub enum Action {
    /// Send this datagram.
    Send {
        /// The receiver.
        to: SocketAddr,
        /// The encrypted content.
        packet: Bytes,
    },
    /// Deliver [`Event::Timer`] after this time.
    Schedule {
        /// The time from now.
        after: Duration,
        /// The timer to pass back in the event.
        timer: Timer,
    },
    /// The members, or what is known of them, have changed.
    Changed,
    /// Log that a packet was rejected. This action occurs only for the first packet of each source
    /// and reason; the counters include all rejected packets.
    Warn {
        /// The source.
        from: SocketAddr,
        /// The reason.
        reason: Refused,
    },
}
