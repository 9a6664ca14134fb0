//! Finds out which nodes are alive, and spreads a few values that each node publishes.
//!
//! Membership uses SWIM, implemented by foca, with small encrypted datagrams. The
//! published values travel with chitchat over the QUIC connections of the nodes. Both are
//! hints: they help with routing and placement. Consensus alone decides who may append.
//!
//! [`membership`] and [`seal`] do no I/O and read no clock. [`gossip`] connects them to
//! the network through the traits of [`port`].

pub mod addresses;
pub mod gossip;
pub mod identity;
pub mod membership;
pub mod port;
pub mod seal;
pub mod state;
pub mod stats;
pub mod swim;
pub mod udp;

pub use addresses::candidates;
pub use gossip::{Gossip, GossipConfig, GossipError, Ports, StateKind};
pub use identity::{Identity, IdentityError};
pub use membership::{Member, MemberState};
pub use port::{Datagrams, LinkError, StateLink};
pub use seal::{Keyring, Refused};
pub use state::{NodeState, StateError};
pub use stats::GossipStats;
pub use swim::SwimConfig;
pub use udp::UdpDatagrams;

#[cfg(test)]
#[path = "../tests/support/testnet.rs"]
mod testnet;
