//! Purges the log of a replica: automatically for entries far enough behind its last snapshot, and
//! further on request. A new replica that would need purged entries receives a snapshot.
//!
//! Both kinds of purge are explicit requests to the engine, which never lowers its purge bound for
//! a request. The engine's own policy would lower the bound while a purge waits for entries that
//! are being sent.

use crate::RaftOptions;

/// Decides what is purged without a request.
pub(crate) struct PurgePolicy {
    /// Number of entries up to the last snapshot that are kept.
    keep: u64,
    /// Minimum number of entries in one purge, so that not every entry needs its own range
    /// deletion.
    batch: u64,
    /// The first entry that stays after all requested purges.
    first: u64,
}

impl PurgePolicy {
    pub(crate) fn of(options: &RaftOptions) -> Self {
        Self {
            keep: options.keep_entries,
            batch: (options.snapshot_every / 8).max(1),
            first: 0,
        }
    }

    /// The entry up to which to purge now, if the last snapshot ends at the index `marked` and
    /// everything up to `purged` is deleted. `None`: no purge is due. Never returns the same entry
    /// twice.
    pub(crate) fn due(&mut self, marked: Option<u64>, purged: Option<u64>) -> Option<u64> {
        self.first = self.first.max(purged.map_or(0, |purged| purged + 1));
        let end = (marked? + 1).saturating_sub(self.keep);
        if self.first + self.batch > end {
            return None;
        }
        self.first = end;
        Some(end - 1)
    }
}

#[cfg(test)]
mod tests;
