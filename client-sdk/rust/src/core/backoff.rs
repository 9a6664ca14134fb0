//! Exponential backoff with full jitter: each delay is a random time between
//! zero and the exponential limit. This spreads clients best that failed at the
//! same time. See Marc Brooker, "Exponential Backoff And Jitter", AWS
//! Architecture Blog, 2015.

#[cfg(test)]
mod tests;

use std::time::Duration;

use rand::{Rng, RngExt};

/// The limits of a backoff.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Backoff {
    /// The limit for the first delay.
    pub base: Duration,
    /// The highest limit for any delay.
    pub cap: Duration,
}

impl Default for Backoff {
    fn default() -> Self {
        Self {
            base: Duration::from_millis(100),
            cap: Duration::from_secs(20),
        }
    }
}

impl Backoff {
    /// The maximum delay after `failures` failures in a row.
    #[must_use]
    pub fn bound(&self, failures: u32) -> Duration {
        let doublings = failures.saturating_sub(1).min(31);
        self.base.saturating_mul(1 << doublings).min(self.cap)
    }

    /// Returns a random delay after `failures` consecutive failures, counted from 1. `at_least` is
    /// the delay that the server asked for. The jitter is added to it, so that clients with the
    /// same answer do not return at the same time.
    pub fn delay(&self, failures: u32, at_least: Duration, rng: &mut dyn Rng) -> Duration {
        let bound = u64::try_from(self.bound(failures).as_micros()).unwrap_or(u64::MAX);
        at_least.saturating_add(Duration::from_micros(rng.random_range(0..=bound)))
    }
}
