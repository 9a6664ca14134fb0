//! Measures how long commits and deliveries take.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use folkmoot_ports::{ClusterPort, spans};
use folkmoot_wire::proto::{Outcome, SealedEntry, outcome};
use folkmoot_wire::{Fault, MessageId};

const BUCKETS: usize = Durations::BOUNDS_MS.len() + 1;
/// Upper limit for a recorded delivery time, so that a message that has waited for an unreachable
/// home does not count with hours.
const DELIVERY_MAX: Duration = Duration::from_secs(60);

/// A histogram of durations since the start.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Durations {
    /// For each bound in `BOUNDS_MS`, the number of durations up to that bound and above the
    /// previous one. The last bucket counts those above all bounds.
    pub buckets: [u64; BUCKETS],
    /// The sum of all durations, in milliseconds.
    pub sum_ms: u64,
}

impl Durations {
    /// The upper bounds of the buckets, in milliseconds.
    pub const BOUNDS_MS: [u64; 12] = [1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000];

    /// The number of durations.
    #[must_use]
    pub fn count(&self) -> u64 {
        self.buckets.iter().sum()
    }
}

#[derive(Default)]
struct Histogram {
    buckets: [AtomicU64; BUCKETS],
    sum_us: AtomicU64,
}

impl Histogram {
    /// Records `times` measurements of the same duration.
    fn add(&self, duration: Duration, times: u64) {
        let us = duration.as_micros() as u64;
        let bucket = Durations::BOUNDS_MS.partition_point(|bound_ms| bound_ms * 1_000 < us);
        self.buckets[bucket].fetch_add(times, Ordering::Relaxed);
        let sum = us.saturating_mul(times);
        self.sum_us.fetch_add(sum, Ordering::Relaxed);
    }

    fn read(&self) -> Durations {
        let buckets = self.buckets.each_ref();
        Durations {
            buckets: buckets.map(|count| count.load(Ordering::Relaxed)),
            sum_ms: self.sum_us.load(Ordering::Relaxed) / 1_000,
        }
    }
}

/// The histograms of an edge.
pub(crate) struct Timings {
    /// Used only to read the time.
    cluster_port: Arc<dyn ClusterPort>,
    commits: Histogram,
    deliveries: Histogram,
}

impl Timings {
    pub(crate) fn new(cluster_port: Arc<dyn ClusterPort>) -> Self {
        Self {
            cluster_port,
            commits: Histogram::default(),
            deliveries: Histogram::default(),
        }
    }

    /// Records `duration` as the commit time of each new entry among the results of one call.
    pub(crate) fn committed(&self, results: &[Result<Outcome, Fault>], duration: Duration) {
        let mut count = 0;
        for outcome in results.iter().flatten() {
            if let Some(outcome::Result::Committed(committed)) = &outcome.result
                && !committed.duplicate
            {
                count += 1;
                spans::answered(&committed.id);
            }
        }
        self.commits.add(duration, count);
    }

    /// Records the delivery time of one push to the clients of a group. Uses the first entry, which
    /// has waited longest. Its id says when it arrived at the sender's edge. Imported entries do
    /// not count.
    pub(crate) fn delivered(&self, entries: &[SealedEntry]) {
        spans::reached(spans::DELIVER, entries);
        let header = entries.first().and_then(|entry| entry.decode_header().ok());
        let header = header.filter(|header| header.said_ms == 0);
        if let Some(id) = header.and_then(|header| MessageId::from_slice(&header.id).ok()) {
            let ms = self.cluster_port.wall_ms().saturating_sub(id.hlc.millis());
            let duration = Duration::from_millis(ms).min(DELIVERY_MAX);
            self.deliveries.add(duration, 1);
        }
    }

    /// Returns the histograms of the commit times and of the delivery times, in this order.
    pub(crate) fn read(&self) -> (Durations, Durations) {
        (self.commits.read(), self.deliveries.read())
    }
}

#[cfg(test)]
mod tests;
