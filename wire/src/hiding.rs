//! The entries of a group that a user has deleted for themselves, as sorted ranges that neither
//! overlap nor touch.

use crate::proto::HiddenRange;

impl HiddenRange {
    /// The seq of the last entry.
    #[must_use]
    pub fn to(&self) -> u64 {
        self.from.saturating_add(self.more)
    }

    /// The `count` in the header of the last entry.
    fn count(&self) -> u64 {
        self.before.saturating_add(self.counted)
    }

    fn touches(&self, other: &Self) -> bool {
        self.from <= other.to().saturating_add(1) && other.from <= self.to().saturating_add(1)
    }

    /// Returns the smallest range that contains both ranges.
    fn with(&self, other: &Self) -> Self {
        let (from, before) = (self.from, self.before).min((other.from, other.before));
        let (to, count) = (self.to(), self.count()).max((other.to(), other.count()));
        Self {
            from,
            more: to - from,
            before,
            counted: count.saturating_sub(before),
        }
    }
}

/// Adds a range to `hidden`, and merges it with the ranges that it overlaps or touches.
pub fn hide(hidden: &mut Vec<HiddenRange>, mut range: HiddenRange) {
    hidden.retain(|held| {
        let touches = held.touches(&range);
        if touches {
            range = range.with(held);
        }
        !touches
    });
    let place = hidden.partition_point(|held| held.from < range.from);
    hidden.insert(place, range);
}

/// Whether the user has deleted the entry with this seq.
#[must_use]
pub fn is_hidden(hidden: &[HiddenRange], seq: u64) -> bool {
    let place = hidden.partition_point(|held| held.to() < seq);
    hidden.get(place).is_some_and(|held| held.from <= seq)
}

/// The seq up to which the user has deleted all entries; 0 if the first entry is not deleted.
#[must_use]
pub fn cleared_to(hidden: &[HiddenRange]) -> u64 {
    let first = hidden.first().filter(|first| first.from <= 1);
    first.map_or(0, HiddenRange::to)
}

/// Counts the deleted entries that are unread for a user whose read cursor has the running count
/// `read`.
#[must_use]
pub fn unread(hidden: &[HiddenRange], read: u64) -> u64 {
    let after = |held: &HiddenRange| held.count().saturating_sub(held.before.max(read));
    hidden.iter().map(after).sum()
}

#[cfg(test)]
mod tests;
