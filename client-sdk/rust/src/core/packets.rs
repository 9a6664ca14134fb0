//! Red packets (gifts of money), with the shares that members have taken.

use folkmoot_wire::proto::{self, PacketState, PacketValue};

/// The red packet of a message.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RedPacket {
    /// The greeting of the sender. May be empty.
    pub greeting: String,
    /// The total amount in the packet.
    pub cents: u64,
    /// The number of shares.
    pub shares: u32,
    /// Whether all shares are the same. Otherwise they are random.
    pub equal: bool,
    /// Whether members can take shares.
    pub state: PacketState,
    /// The number of members who took a share.
    pub taken: u32,
    /// The sum of all shares taken so far.
    pub taken_cents: u64,
    /// When the packet expires, in milliseconds since 1970. After that, nobody can take a share,
    /// and the sender gets the rest back.
    pub ends_at_ms: u64,
    /// The share that this user took, if any.
    pub own_cents: Option<u64>,
}

impl RedPacket {
    /// Creates the packet from a message's content, without any information on taken shares.
    pub(super) fn of(packet: &proto::Packet) -> Self {
        Self {
            greeting: packet.greeting.clone(),
            cents: packet.cents,
            shares: packet.shares,
            equal: packet.equal,
            ..Self::default()
        }
    }

    /// Sets what was taken, and the share of this user.
    pub(super) fn update(&mut self, value: &PacketValue, own_cents: u64) {
        // Nobody can take a share in a state that this version does not know.
        self.state = PacketState::try_from(value.state).unwrap_or(PacketState::Ended);
        (self.taken, self.taken_cents) = (value.taken, value.taken_cents);
        self.ends_at_ms = value.rules.as_ref().map_or(0, |rules| rules.ends_at_ms);
        self.own_cents = Some(own_cents).filter(|cents| *cents > 0);
    }
}
