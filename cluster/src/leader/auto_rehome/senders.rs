//! Chooses the best home for a group: the region of most of its recent senders.

use std::collections::BTreeMap;

use folkmoot_wire::{RegionId, UserId};

/// Minimum number of recent senders. Fewer are enough evidence for a move only if they are most of
/// the members.
const SENDERS_MIN: usize = 4;

/// Recent senders, and the region of each one's last message.
#[derive(Debug, Default)]
pub(super) struct Senders(BTreeMap<UserId, RegionId>);

impl Senders {
    /// Adds a message from a region. Add the newest message first, because only
    /// the newest one of each user counts.
    pub(super) fn add(&mut self, user: UserId, region: RegionId) {
        self.0.entry(user).or_insert(region);
    }

    /// The region with more than half of the senders, unless it is already the
    /// home. `members` is the size of the group.
    pub(super) fn better_home(&self, home: RegionId, members: usize) -> Option<RegionId> {
        let mut counts: BTreeMap<RegionId, usize> = BTreeMap::new();
        for region in self.0.values() {
            *counts.entry(*region).or_default() += 1;
        }
        let (region, count) = counts.into_iter().max_by_key(|(_, count)| *count)?;
        // One person alone moves no group, because others may be about to join it.
        let is_enough = self.0.len() >= SENDERS_MIN || (count > 1 && count * 2 > members);
        (region != home && count * 2 > self.0.len() && is_enough).then_some(region)
    }
}

#[cfg(test)]
mod tests;
