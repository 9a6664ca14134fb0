//! Ranges by slot, in the tables whose keys begin with a group: Log, Heads, Rows, Dedup and
//! Inbox.

use bytes::Bytes;
use folkmoot_wire::{GroupId, RegionId, Slot};

/// The first and the last slot of a range.
pub type Slots = (Slot, Slot);

/// Whether the slot of a group is in the range, whatever its region.
#[must_use]
pub fn has_slot((first, last): Slots, group: &GroupId) -> bool {
    (first..=last).contains(&group.slot())
}

/// Tables whose keys begin with a group.
pub const TABLES: [crate::Table; 5] = [
    crate::Table::Log,
    crate::Table::Heads,
    crate::Table::Rows,
    crate::Table::Dedup,
    crate::Table::Inbox,
];

fn prefix(region: RegionId, slot: Slot) -> [u8; 4] {
    let [a, b] = region.0.to_be_bytes();
    let [c, d] = slot.0.to_be_bytes();
    [a, b, c, d]
}

/// Whether a group was created in slots `first..=last` of `region`.
#[must_use]
pub fn contains(region: RegionId, (first, last): (Slot, Slot), group: &GroupId) -> bool {
    group.region() == region && (first..=last).contains(&group.slot())
}

/// The keys of all groups in slots `first..=last` of `region`.
#[must_use]
pub fn range(region: RegionId, first: Slot, last: Slot) -> (Bytes, Bytes) {
    (
        Bytes::copy_from_slice(&prefix(region, first)),
        super::prefix_range(&prefix(region, last)).1,
    )
}
