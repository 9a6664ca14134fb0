//! Measures the load of the node, and limits the rate at which one seat may send.

use std::time::{Duration, Instant};

/// The minimum size that an [`Allowance`] charges for a packet, since small ones cause as much
/// work.
pub const LEAST_BYTES: usize = 200;

/// The level of load: how much is in use of the bandwidth for calls, or of a thread's CPU core.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Load {
    Light,
    /// From 70 %: new video streams get their smallest layer, and no stream gets a larger one.
    High,
    /// From 85 %: no new video streams are sent, but the present ones continue.
    VoicesOnly,
    /// From 95 %: no new devices can join, and video streams drop to smaller layers.
    Full,
}

impl Load {
    pub fn of(used: u64, capacity: u64) -> Self {
        match used.saturating_mul(100) / capacity.max(1) {
            0..70 => Self::Light,
            70..85 => Self::High,
            85..95 => Self::VoicesOnly,
            _ => Self::Full,
        }
    }
}

/// Measures how fast a counter grows.
#[derive(Debug)]
pub struct Meter {
    read_at: Instant,
    count: u64,
    rate: u64,
}

impl Meter {
    pub fn new(now: Instant) -> Self {
        Self::starting_at(0, now)
    }

    pub fn starting_at(count: u64, now: Instant) -> Self {
        Self {
            read_at: now,
            count,
            rate: 0,
        }
    }

    /// Returns the counter's growth per second. Calls `read` at most once a second.
    pub fn rate(&mut self, now: Instant, read: impl FnOnce() -> u64) -> u64 {
        let time = now.saturating_duration_since(self.read_at);
        if time >= Duration::from_secs(1) {
            let count = read();
            self.rate = (count.saturating_sub(self.count) as f64 / time.as_secs_f64()) as u64;
            (self.read_at, self.count) = (now, count);
        }
        self.rate
    }
}

/// A rate limiter: lets `bits` pass per second, with bursts of the same amount.
#[derive(Debug)]
pub struct Allowance {
    bits: u64,
    /// When everything that has passed would have been sent at exactly the allowed rate.
    paid_at: Instant,
}

impl Allowance {
    pub fn new(bits: u64, now: Instant) -> Self {
        Self { bits, paid_at: now }
    }

    fn paid_with(&self, bytes: usize, now: Instant) -> Instant {
        self.paid_at.max(now) + Duration::from_nanos(bytes as u64 * 8_000_000_000 / self.bits)
    }

    /// Counts bytes that have passed already.
    pub fn charge(&mut self, bytes: usize, now: Instant) {
        self.paid_at = self.paid_with(bytes, now);
    }

    /// How long to wait until more bytes may pass.
    pub fn debt(&self, now: Instant) -> Duration {
        self.paid_at
            .saturating_duration_since(now + Duration::from_secs(1))
    }

    /// Counts `bytes` and returns true if they are within the limit. Otherwise it counts nothing.
    pub fn take(&mut self, bytes: usize, now: Instant) -> bool {
        let paid_at = self.paid_with(bytes, now);
        let passes = paid_at - now <= Duration::from_secs(1);
        if passes {
            self.paid_at = paid_at;
        }
        passes
    }
}

#[cfg(test)]
mod tests;
