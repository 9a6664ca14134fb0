//! Lets writes to different shards update the indexes at the same time.
//!
//! A write that changes an index first reads the old rows and counts of its groups, so nobody
//! else may write to these groups meanwhile. Each lock guards a range of slots, in all regions.

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};

use crate::{Batch, Op, Table, keys};

/// A set of locks: one bit for each.
type Locks = u64;
const COUNT: usize = Locks::BITS as usize;

pub(super) struct SlotLocks([Mutex<()>; COUNT]);

impl Default for SlotLocks {
    fn default() -> Self {
        Self([const { Mutex::new(()) }; COUNT])
    }
}

impl SlotLocks {
    /// Locks the groups of a batch, in the order of their slots.
    pub(super) fn lock(&self, batch: &Batch) -> Vec<MutexGuard<'_, ()>> {
        let needed = batch.iter().fold(0, |locks, op| locks | locks_of(op));
        let mut guards = Vec::with_capacity(needed.count_ones() as usize);
        let numbers = (0..COUNT).filter(|number| needed >> number & 1 == 1);
        guards.extend(numbers.map(|number| self.0[number].lock()));
        guards
    }
}

/// The locks that a change needs: those of the slots that its keys may belong to.
fn locks_of(op: &Op) -> Locks {
    let (table, first, last) = match op {
        Op::Put { table, key, .. } | Op::Delete { table, key } => (*table, key, key),
        Op::DeleteRange { table, from, to } => (*table, from, to),
    };
    if !table.is_derived() && !keys::slots::TABLES.contains(&table) {
        // Writes to groups also add notes about the texts that must leave the files, so a direct
        // change of these notes takes all locks.
        let has_notes = |(from, to): (Bytes, Bytes)| *first < to && from <= *last;
        let notes = || [keys::node::all_cut(), keys::node::all_erased()];
        return match table == Table::Node && notes().into_iter().any(has_notes) {
            true => Locks::MAX,
            false => 0,
        };
    }
    // These keys begin with two bytes for the region, and two for the slot.
    let (Some(first), Some(last)) = (first.first_chunk::<3>(), last.first_chunk::<3>()) else {
        return Locks::MAX;
    };
    if first[..2] != last[..2] {
        return Locks::MAX;
    }
    let [first, last] = [first[2], last[2]].map(|slots| usize::from(slots) * COUNT / 256);
    (Locks::MAX << first) & (Locks::MAX >> (COUNT - 1 - last))
}

#[cfg(test)]
mod tests;
