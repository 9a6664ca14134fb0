//! The shape of the cluster under test.

use super::lab::{PER_REGION, REGIONS};

/// How many nodes run in how many regions, and with which settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Layout {
    /// Number of regions.
    pub regions: usize,
    /// Number of nodes in each region.
    pub per_region: usize,
    /// Whether the nodes get only their names and addresses. Otherwise they have short timers and
    /// high rate limits, and each follows all groups.
    pub default_settings: bool,
}

impl Layout {
    /// Three nodes in each of three regions.
    pub const NINE_NODES: Self = Self {
        regions: REGIONS,
        per_region: PER_REGION,
        default_settings: false,
    };

    /// The smallest cluster that survives a lost disk: three nodes with default settings, in one
    /// region or in three.
    #[must_use]
    pub fn three_nodes(regions: usize) -> Self {
        Self {
            regions,
            per_region: 3 / regions,
            default_settings: true,
        }
    }

    /// Number of all nodes.
    #[must_use]
    pub fn nodes(self) -> usize {
        self.regions * self.per_region
    }
}
