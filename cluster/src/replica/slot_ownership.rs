//! The slots that a replica has: those of the state that it has applied. During a split, a replica
//! that is behind the placement still has the slots that move to the new shard. Until it has
//! applied the split, no other replica on this node may have them. Each group's id contains a
//! *slot* number, and a shard owns a range of slots.

#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};

use folkmoot_storage::keys::slots::Slots;
use folkmoot_wire::Slot;

use crate::view::ClusterView;

/// The slots of a replica and whether groups may have moved: what a read needs to check that a
/// group belongs to the replica.
#[derive(Debug, Clone, Copy)]
pub struct OwnedSlots {
    /// The slots of the replica.
    pub slots: Slots,
    /// Whether the replica may have records of groups that moved.
    pub moves: bool,
}

impl OwnedSlots {
    /// Describes a replica with these slots, and assumes that it may have records of moved groups.
    #[must_use]
    pub fn all_of(slots: Slots) -> Self {
        Self { slots, moves: true }
    }
}

/// The slots of one replica. They change with its state.
pub struct SlotOwnership {
    slots: AtomicU32,
    /// Whether the replica has state, and so can answer reads.
    whole: AtomicBool,
    /// Whether the replica may have records of groups that moved.
    moves: AtomicBool,
    view: Arc<ClusterView>,
}

/// Packs the first and the last slot into one number, so that both change atomically.
fn packed((first, last): Slots) -> u32 {
    u32::from(first.0) << 16 | u32::from(last.0)
}

impl SlotOwnership {
    /// Records that a replica has `slots`. `whole`: the replica already has state.
    pub fn new(slots: Slots, whole: bool, view: Arc<ClusterView>) -> Self {
        Self {
            slots: AtomicU32::new(packed(slots)),
            whole: AtomicBool::new(whole),
            moves: AtomicBool::new(true),
            view,
        }
    }

    /// Whether the replica has state. A replica that is new, or that receives a snapshot, may
    /// vote but cannot answer reads.
    #[must_use]
    pub fn is_whole(&self) -> bool {
        self.whole.load(Ordering::Acquire)
    }

    /// A snapshot of the slots, and of whether groups may have moved.
    #[must_use]
    pub fn kept(&self) -> OwnedSlots {
        OwnedSlots {
            slots: self.slots(),
            moves: self.moves.load(Ordering::Acquire),
        }
    }

    /// Sets whether there may be records of moved groups. It must be set to true before the records
    /// become visible, so that a reader that sees false has read a state without them.
    pub fn set_may_have_moves(&self, moves: bool) {
        self.moves.store(moves, Ordering::Release);
    }

    /// Marks the replica as having no state, until [`SlotOwnership::fill`].
    pub fn clear(&self) {
        self.whole.store(false, Ordering::Release);
    }

    /// Marks the replica as having state.
    pub fn fill(&self) {
        self.whole.store(true, Ordering::Release);
    }

    /// The current slots.
    #[must_use]
    pub fn slots(&self) -> Slots {
        let packed = self.slots.load(Ordering::Acquire);
        (Slot((packed >> 16) as u16), Slot(packed as u16))
    }

    /// Changes the slots. Returns true, and wakes the tasks that watch the view, when the slots
    /// are different.
    pub fn set(&self, slots: Slots) -> bool {
        let others = self.slots.swap(packed(slots), Ordering::AcqRel) != packed(slots);
        if others {
            self.view.notify();
        }
        others
    }
}

/// Whether some slot is in both ranges.
pub(crate) fn overlap(a: Slots, b: Slots) -> bool {
    a.0 <= b.1 && b.0 <= a.1
}
