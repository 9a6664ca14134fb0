//! Limits how many requests an application or a webhook may send to a node.

use std::time::Duration;

use folkmoot_wire::limits;
use folkmoot_wire::rate_limit::{Keys, RateLimiter};
use parking_lot::Mutex;
use tokio::time::Instant;

/// Counts the requests of each sender.
pub(crate) struct RateLimits<Sender>(Mutex<RateLimiter<Sender, Instant>>);

impl RateLimits<String> {
    /// An application can send 200 requests in a second, and 1,000 at once.
    pub(crate) fn of_applications() -> Self {
        Self::new(Duration::from_millis(5), 1_000)
    }
}

impl<Sender: Ord> RateLimits<Sender> {
    /// Creates a limiter that allows each sender a burst of `at_once` requests, and one more per
    /// interval `each`.
    pub(crate) fn new(each: Duration, at_once: u32) -> Self {
        let keys = Keys::ForgetBeyond(limits::RATE_LIMIT_KEYS);
        let limiter = RateLimiter::new(at_once.into(), each * at_once, keys);
        Self(Mutex::new(limiter))
    }

    /// Counts a request, or returns how long to wait.
    pub(crate) fn take(&self, sender: Sender, now: Instant) -> Result<(), Duration> {
        self.0.lock().take(sender, 1, now)
    }
}

#[cfg(test)]
mod tests;
