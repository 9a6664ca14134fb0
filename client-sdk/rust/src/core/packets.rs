//! Red packets with what members took out of them.

use folkmoot_wire::proto::{self, PacketState, PacketValue};

/// The red packet of a message.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RedPacket {
    /// The greeting of the sender. May be empty.
    pub greeting: String,
    /// The amount.
    pub cents: u64,
    /// The number of shares.
    pub shares: u32,
    /// Whether all shares are the same. Otherwise they are random.
    pub equal: bool,
    /// Whether members can take shares.
    pub state: PacketState,
    /// The number of members who took a share.
    pub taken: u32,
    /// What these members took together.
    pub taken_cents: u64,
    /// From when on nobody can take a share, in milliseconds since 1970. The
    /// sender then gets the rest back.
    pub ends_at_ms: u64,
    /// The share of this user.
    pub own_cents: Option<u64>,
}

impl RedPacket {
    /// The packet of a message, of which nothing is known yet.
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
    pub(super) fn update(&mut self, told: &PacketValue, own_cents: u64) {
        // Nobody can take a share in a state that this version does not know.
        self.state = PacketState::try_from(told.state).unwrap_or(PacketState::Ended);
        (self.taken, self.taken_cents) = (told.taken, told.taken_cents);
        self.ends_at_ms = told.rules.as_ref().map_or(0, |rules| rules.ends_at_ms);
        self.own_cents = Some(own_cents).filter(|cents| *cents > 0);
    }
}
