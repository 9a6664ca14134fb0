//! Names the home of a user or group in responses.

use folkmoot_wire::{GroupId, RegionId};

use crate::Api;

/// The region that stores a user or group, and its jurisdiction.
pub(crate) struct Home {
    pub(crate) region: String,
    pub(crate) jurisdiction: Option<String>,
}

impl Api {
    /// Names a region. A removed region has the name of its heir.
    pub(crate) fn home_in(&self, region: RegionId) -> Home {
        let placement = self.cluster_port.placement();
        Home {
            region: placement.region_name(region).unwrap_or_default().to_owned(),
            jurisdiction: placement.jurisdiction(region).map(str::to_owned),
        }
    }

    /// The region of a group's home. Read the group at its home first: this node learns from that
    /// whether the group has moved.
    pub(crate) fn region_of(&self, group: &GroupId) -> RegionId {
        let home = self.cluster_port.home_of(group);
        home.map_or(group.region(), |shard| shard.region)
    }
}
