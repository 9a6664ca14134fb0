//! Checks that a listener receives every committed entry once, and in order.

#[cfg(test)]
mod tests;

use std::collections::HashMap;

use anyhow::ensure;

/// The first and the last seq that senders were answered, by the number of the group.
#[derive(Debug, Default)]
pub(super) struct Committed(HashMap<usize, (u64, u64)>);

impl Committed {
    pub(super) fn add(&mut self, group: usize, seq: u64) {
        let (first, last) = self.0.entry(group).or_insert((seq, seq));
        (*first, *last) = (seq.min(*first), seq.max(*last));
    }

    pub(super) fn merge(&mut self, other: &Self) {
        for (&group, &(first, last)) in &other.0 {
            self.add(group, first);
            self.add(group, last);
        }
    }
}

/// The first and the last seq that a listener has received, by the number of the group.
#[derive(Debug, Default)]
pub(super) struct Received(HashMap<usize, (u64, u64)>);

impl Received {
    /// Fails unless the entry directly follows the last one of its group.
    pub(super) fn add(&mut self, group: usize, seq: u64) -> anyhow::Result<()> {
        let (_, last) = self.0.entry(group).or_insert((seq, seq.saturating_sub(1)));
        ensure!(
            seq == *last + 1,
            "a listener of group {group} received entry {seq} after entry {last}"
        );
        *last = seq;
        Ok(())
    }

    /// Whether all committed entries of the group have arrived. Fails if the first ones are lost.
    pub(super) fn has_all(&self, group: usize, committed: &Committed) -> anyhow::Result<bool> {
        match (committed.0.get(&group), self.0.get(&group)) {
            (None, _) => Ok(true),
            (Some(_), None) => Ok(false),
            (Some((first_committed, last_committed)), Some((first, last))) => {
                ensure!(
                    first <= first_committed,
                    "a listener of group {group} began with entry {first} instead of {first_committed}"
                );
                Ok(last >= last_committed)
            }
        }
    }
}
