//! A node as this node sees it.

use std::net::SocketAddr;

use foca::State;
use folkmoot_wire::NodeId;

use crate::identity::Identity;

/// The state of a member as seen from this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MemberState {
    /// The node answers.
    Alive,
    /// The node does not answer. It is still a member and has a few seconds to respond.
    Suspect,
    /// The node did not respond in time.
    Dead,
    /// The node has left the cluster.
    Left,
    /// The node answers and accepts no new work.
    Draining,
}

impl MemberState {
    /// Whether the node is a member: neither dead nor left.
    #[must_use]
    pub fn is_active(self) -> bool {
        matches!(self, Self::Alive | Self::Suspect | Self::Draining)
    }

    /// A short, stable name for metrics and reports.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Alive => "alive",
            Self::Suspect => "suspect",
            Self::Dead => "dead",
            Self::Left => "left",
            Self::Draining => "draining",
        }
    }
}

/// A node of the cluster as seen from this node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    /// The node.
    pub node: NodeId,
    /// The name of its region.
    pub region: String,
    /// The address of its gossip socket.
    pub addr: SocketAddr,
    /// The address of its QUIC endpoint.
    pub quic: SocketAddr,
    /// Its incarnation number, which is higher after each restart.
    pub incarnation: u64,
    /// Its state.
    pub state: MemberState,
}

impl Member {
    pub(super) fn seen(identity: &Identity, state: MemberState) -> Self {
        Self {
            node: identity.node(),
            region: identity.region().to_owned(),
            addr: identity.gossip_addr(),
            quic: identity.quic_addr(),
            incarnation: identity.incarnation(),
            state,
        }
    }
}

/// The state of this node.
pub(super) fn own_state(me: &Identity, left: bool) -> MemberState {
    if left {
        MemberState::Left
    } else if me.draining() {
        MemberState::Draining
    } else {
        MemberState::Alive
    }
}

/// Converts SWIM's state of another node.
pub(super) fn state_of(member: &foca::Member<Identity>) -> MemberState {
    match member.state() {
        State::Down if member.id().leaving() => MemberState::Left,
        State::Down => MemberState::Dead,
        State::Suspect => MemberState::Suspect,
        // A node that is about to leave accepts no new work either.
        State::Alive if member.id().draining() || member.id().leaving() => MemberState::Draining,
        State::Alive => MemberState::Alive,
    }
}
