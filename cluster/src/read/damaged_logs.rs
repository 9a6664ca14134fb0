//! Remembers the local logs that have corrupt entries, until they are repaired.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use folkmoot_storage::Place;
use folkmoot_wire::limits;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;

/// The schedule of the next attempt to repair a damaged log.
struct Attempt {
    at: Instant,
    /// The backoff before this attempt, or zero for the first attempt.
    pause: Duration,
}

/// The local logs with corrupt entries that await repair, and statistics about them.
#[derive(Default)]
pub struct DamagedLogs {
    /// The logs that await repair, each with its next attempt.
    copies: Mutex<BTreeMap<Place, Attempt>>,
    pub(crate) added: Notify,
    found: AtomicU64,
    pub(crate) repaired: AtomicU64,
}

impl DamagedLogs {
    /// Queues a log for repair because its entry `seq` does not match the hash chain. If the queue
    /// is full, the report is dropped: the next read finds the damage again.
    pub fn add(&self, place: Place, seq: u64) {
        let mut copies = self.copies.lock();
        if copies.len() < limits::SUSPECTS && !copies.contains_key(&place) {
            let (at, pause) = (Instant::now(), Duration::ZERO);
            copies.insert(place, Attempt { at, pause });
            tracing::error!(
                group = %place.group, seq,
                "corrupt log entry: fetching a correct copy from another node. Check the disk and memory of this machine"
            );
            self.found.fetch_add(1, Ordering::Relaxed);
            self.added.notify_one();
        }
    }

    /// Number of damaged logs found, and number of entries repaired.
    #[must_use]
    pub fn counts(&self) -> (u64, u64) {
        let read = |count: &AtomicU64| count.load(Ordering::Relaxed);
        (read(&self.found), read(&self.repaired))
    }

    /// Number of damaged logs whose last repair attempt has failed.
    #[must_use]
    pub fn unrepaired(&self) -> usize {
        let copies = self.copies.lock();
        copies.values().filter(|next| !next.pause.is_zero()).count()
    }

    /// The time of the next repair attempt, and the log to repair.
    pub(crate) fn next_repair(&self) -> Option<(Instant, Place)> {
        let copies = self.copies.lock();
        copies.iter().map(|(place, next)| (next.at, *place)).min()
    }

    pub(crate) fn note_repair(&self, place: &Place) {
        self.copies.lock().remove(place);
    }

    /// Records a failed repair, and delays the next attempt with exponential backoff. Returns
    /// whether this was the first failure.
    pub(crate) fn note_failure(&self, place: &Place) -> bool {
        let mut copies = self.copies.lock();
        let Some(next) = copies.get_mut(place) else {
            return false;
        };
        let is_first = next.pause.is_zero();
        next.pause = (next.pause * 2).clamp(limits::MEND_AGAIN, limits::MEND_AGAIN_MAX);
        next.at = Instant::now() + next.pause;
        is_first
    }

    #[cfg(test)]
    pub(crate) fn all(&self) -> Vec<Place> {
        self.copies.lock().keys().copied().collect()
    }
}
