//! Limits how many requests an application or a webhook may send to a node, and their batches.

use std::time::Duration;

use folkmoot_wire::rate_limit::{Keys, RateLimiter};
use folkmoot_wire::{Code, limits};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::answer::Failure;

/// An API key can send a burst of as many requests as its rate allows in this time.
const KEY_BURST: Duration = Duration::from_secs(5);

/// Counts the requests of each sender.
pub(crate) struct RateLimits<Sender>(Mutex<RateLimiter<Sender, Instant>>);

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

/// The maximum sizes of the batches in one request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BatchLimits {
    /// The number of users that are created or updated.
    pub users: usize,
    /// The number of messages that are migrated.
    pub messages: usize,
}

impl Default for BatchLimits {
    fn default() -> Self {
        Self {
            users: 100,
            messages: limits::migration::MESSAGES,
        }
    }
}

/// Limits the requests of each API key. The limits can change while the node runs.
pub struct KeyLimits {
    rate: Mutex<(u32, RateLimiter<String, Instant>)>,
    batches: Mutex<BatchLimits>,
}

impl KeyLimits {
    /// Allows each key this many requests in a second, and those of five seconds at once.
    #[must_use]
    pub fn new(per_second: u32) -> Self {
        Self {
            rate: Mutex::new((per_second, limiter_of_keys(per_second))),
            batches: Mutex::default(),
        }
    }

    /// Sets the maximum sizes of batches.
    pub fn set_batches(&self, batches: BatchLimits) {
        *self.batches.lock() = batches;
    }

    pub(crate) fn batches(&self) -> BatchLimits {
        *self.batches.lock()
    }

    /// Sets the rate. If it differs from the former one, the counts begin again.
    pub fn set_rate(&self, per_second: u32) {
        let mut held = self.rate.lock();
        if held.0 != per_second {
            *held = (per_second, limiter_of_keys(per_second));
        }
    }

    /// Counts a request of the key with this name, or refuses it.
    pub(crate) fn take(&self, key: String, now: Instant) -> Result<(), Failure> {
        let (per_second, limiter) = &mut *self.rate.lock();
        limiter.take(key, 1, now).map_err(|wait| {
            let message = format!(
                "a key can send {per_second} requests a second to this node: wait as long as Retry-After says, or raise the setting `api_requests_per_second`"
            );
            Failure::new(Code::TooManyRequests, message).retry_after(wait)
        })
    }
}

fn limiter_of_keys(per_second: u32) -> RateLimiter<String, Instant> {
    let burst = u64::from(per_second) * KEY_BURST.as_secs();
    let keys = Keys::ForgetBeyond(limits::RATE_LIMIT_KEYS);
    RateLimiter::new(burst, KEY_BURST, keys)
}

#[cfg(test)]
mod tests;
