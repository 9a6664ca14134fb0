//! Limits the CPU time that the requests of a user take.
//!
//! The cost of a request is known only after it has run. So a user may overdraw, and the
//! next request waits until the debt is paid.

use std::time::Duration;

use tokio::time::Instant;

/// A bucket of CPU time.
#[derive(Debug)]
pub(super) struct WorkTime {
    /// Seconds of CPU time that are added each second.
    share: f64,
    /// Maximum seconds that the bucket holds.
    capacity: f64,
    /// Seconds left; negative: debt.
    left: f64,
    updated: Instant,
}

impl WorkTime {
    /// Creates a full bucket. It gains `per_second` of CPU time each second, and holds at most the
    /// gain of `saved` seconds.
    pub(super) fn new(per_second: Duration, saved: f64, now: Instant) -> Self {
        let share = per_second.as_secs_f64();
        Self {
            share,
            capacity: share * saved,
            left: share * saved,
            updated: now,
        }
    }

    fn refill(&mut self, now: Instant) {
        let since = now.saturating_duration_since(self.updated).as_secs_f64();
        self.left = (self.left + since * self.share).min(self.capacity);
        self.updated = now;
    }

    pub(super) fn is_full(&mut self, now: Instant) -> bool {
        self.refill(now);
        self.left >= self.capacity
    }

    /// Charges the time that a request took.
    pub(super) fn charge(&mut self, time: Duration) {
        self.left -= time.as_secs_f64();
    }

    /// Charges the time unless there is a debt, and otherwise returns how long to wait.
    pub(super) fn take(&mut self, time: Duration, now: Instant) -> Result<(), Duration> {
        self.debt(now).map_or(Ok(()), Err)?;
        self.charge(time);
        Ok(())
    }

    /// How long the next request has to wait, if there is a debt.
    pub(super) fn debt(&mut self, now: Instant) -> Option<Duration> {
        self.refill(now);
        let wait = -self.left / self.share;
        (wait > 0.0).then(|| Duration::from_secs_f64(wait))
    }
}

#[cfg(test)]
mod tests;
