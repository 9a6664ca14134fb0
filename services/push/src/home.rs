//! The home shard of some users, as it was when notifications were addressed to them.

use folkmoot_ports::ClusterPort;
use folkmoot_wire::{RegionId, ShardId, Slot, UserId};

/// A shard with the slots that it had (each user's id contains a slot number). A later split moves
/// some of their users to another shard, so queued notifications are for the users of these slots,
/// wherever they are by then.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Home {
    pub shard: ShardId,
    region: RegionId,
    /// The first and the last slot.
    slots: (Slot, Slot),
}

impl Home {
    /// The current home of the users in a slot.
    pub fn of_slot(cluster_port: &dyn ClusterPort, region: RegionId, slot: Slot) -> Option<Self> {
        let placement = cluster_port.placement();
        let shard = placement.shard_of_slot(region, slot)?;
        Some(Self {
            shard: shard.id,
            region,
            slots: shard.slots,
        })
    }

    /// Whether the shard still has exactly these slots.
    pub fn is_current(self, cluster_port: &dyn ClusterPort) -> bool {
        Self::of_slot(cluster_port, self.region, self.slots.0) == Some(self)
    }

    /// Whether this was the user's home.
    pub fn had(self, user: &UserId) -> bool {
        user.region() == self.region && (self.slots.0..=self.slots.1).contains(&user.slot())
    }
}

#[cfg(test)]
mod tests;
