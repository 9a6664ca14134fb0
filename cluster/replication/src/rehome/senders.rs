//! Chooses the best home for a group: the region of most of its recent senders.

use std::collections::BTreeMap;

use folkmoot_wire::{RegionId, UserId};

/// Minimum number of recent senders. Fewer are not enough evidence for a move.
const SENDERS_MIN: usize = 4;

/// Recent senders, and the region of each one's last message.
#[derive(Debug, Default)]
pub struct Senders(BTreeMap<UserId, RegionId>);

impl Senders {
    /// Adds a message from a region. Add the newest message first, because only
    /// the newest one of each user counts.
    pub fn add(&mut self, user: UserId, region: RegionId) {
        self.0.entry(user).or_insert(region);
    }

    /// The region with more than half of the senders, unless it is already the
    /// home.
    #[must_use]
    pub fn better_home(&self, home: RegionId) -> Option<RegionId> {
        if self.0.len() < SENDERS_MIN {
            return None;
        }
        let mut counts: BTreeMap<RegionId, usize> = BTreeMap::new();
        for region in self.0.values() {
            *counts.entry(*region).or_default() += 1;
        }
        let (region, count) = counts.into_iter().max_by_key(|(_, count)| *count)?;
        (region != home && count * 2 > self.0.len()).then_some(region)
    }
}

#[cfg(test)]
mod tests;
