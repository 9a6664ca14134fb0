//! Rate limits: a counter of used tokens, and a limiter with one counter for each key, such as a
//! user or a network.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr};
use std::ops::Sub;
use std::time::Duration;

/// Interval at which counters at zero are removed.
const SWEEP: Duration = Duration::from_secs(10);

/// The maximum number of keys that a limiter tracks, and what happens to a further key.
#[derive(Debug, Clone, Copy)]
pub enum Keys {
    /// The new key waits. Nobody exceeds the rate, but a crowd of keys locks others out.
    RefuseBeyond(usize),
    /// The counters at or below the median usage are reset to zero. Nobody is locked out.
    ForgetBeyond(usize),
}

/// The rate of a token bucket: how fast used tokens are refilled, and how many can be in use at
/// once.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rate {
    amount: u64,
    period_ns: u64,
    burst: u64,
}

impl Rate {
    /// `amount` tokens return within each `period`. An `amount` or a `burst` of 0 counts as 1.
    #[must_use]
    pub fn new(amount: u64, period: Duration, burst: u64) -> Self {
        Self {
            amount: amount.max(1),
            period_ns: u64::try_from(period.as_nanos()).unwrap_or(u64::MAX).max(1),
            burst: burst.max(1),
        }
    }

    /// How many tokens can be in use at once.
    #[must_use]
    pub fn burst(self) -> u64 {
        self.burst
    }

    /// Converts tokens to the unit of `Counter::level`.
    fn level_of(self, tokens: u64) -> u128 {
        u128::from(tokens) * u128::from(self.period_ns)
    }
}

/// A token bucket, which counts the tokens that are in use.
///
/// The caller passes the `Time`: an instant, or the duration since any start.
#[derive(Debug)]
pub struct Counter<Time> {
    /// The used tokens, multiplied by the period in nanoseconds so that nothing is rounded.
    level: u128,
    at: Time,
}

impl<Time: Copy + Ord + Sub<Output = Duration>> Counter<Time> {
    /// A counter at zero.
    #[must_use]
    pub fn new(now: Time) -> Self {
        Self { level: 0, at: now }
    }

    /// How long it takes until `cost` tokens are free.
    #[must_use]
    pub fn wait(&self, rate: Rate, cost: u64, now: Time) -> Duration {
        self.wait_for_room(rate, rate.level_of(cost), now)
    }

    /// How long it takes until one of `parts` equal parts of the burst is free.
    #[must_use]
    pub fn wait_for_part(&self, rate: Rate, parts: u32, now: Time) -> Duration {
        let part = rate.level_of(rate.burst) / u128::from(parts.max(1));
        self.wait_for_room(rate, part, now)
    }

    /// Counts `cost` tokens as used.
    pub fn count(&mut self, rate: Rate, cost: u64, now: Time) {
        self.level = self.level_at(rate, now) + rate.level_of(cost);
        self.at = self.at.max(now);
    }

    /// Refunds `cost` tokens that were counted for something that did not happen.
    pub fn give_back(&mut self, rate: Rate, cost: u64) {
        self.level = self.level.saturating_sub(rate.level_of(cost));
    }

    /// Sets this counter's usage to that of `old`, capped at the burst. Both rates must have the
    /// same period.
    pub fn carry_over(&mut self, rate: Rate, old: &Self, old_rate: Rate) {
        let used = old.level_at(old_rate, self.at);
        self.level = used.min(rate.level_of(rate.burst));
    }

    fn wait_for_room(&self, rate: Rate, room: u128, now: Time) -> Duration {
        let excess = (self.level_at(rate, now) + room).saturating_sub(rate.level_of(rate.burst));
        let wait_ns = excess.div_ceil(u128::from(rate.amount));
        Duration::from_nanos(u64::try_from(wait_ns).unwrap_or(u64::MAX))
    }

    fn level_at(&self, rate: Rate, now: Time) -> u128 {
        // Threads read the clock before they get the lock, so `now` can be earlier than `at`.
        let passed = now.max(self.at) - self.at;
        let returned = passed.as_nanos().saturating_mul(u128::from(rate.amount));
        self.level.saturating_sub(returned)
    }
}

/// A token bucket for each key: a key can use the whole amount at once, which is refilled steadily
/// over a period.
pub struct RateLimiter<Key, Time> {
    rate: Rate,
    keys: Keys,
    counters: BTreeMap<Key, Counter<Time>>,
    /// When the counters at zero were last removed.
    swept: Option<Time>,
}

impl<Key: Ord, Time: Copy + Ord + Sub<Output = Duration>> RateLimiter<Key, Time> {
    /// A limiter at which no key has used anything. An `amount` of 0 counts as 1.
    #[must_use]
    pub fn new(amount: u64, period: Duration, keys: Keys) -> Self {
        Self {
            rate: Rate::new(amount, period, amount),
            keys,
            counters: BTreeMap::new(),
            swept: None,
        }
    }

    /// How long [`Self::take`] would make the key wait. Zero: it would succeed.
    pub fn wait(&mut self, key: &Key, cost: u64, now: Time) -> Duration {
        if self.swept.is_none_or(|at| now.max(at) - at >= SWEEP) {
            self.forget_up_to(0, now);
            self.swept = Some(now);
        }
        if matches!(self.keys, Keys::RefuseBeyond(max) if self.lacks_room(key, max)) {
            return SWEEP;
        }
        let unused = Counter::new(now);
        let counter = self.counters.get(key).unwrap_or(&unused);
        let period = Duration::from_nanos(self.rate.period_ns);
        counter.wait(self.rate, cost, now).min(period)
    }

    /// Counts `cost` for the key.
    ///
    /// # Errors
    /// How long to wait; nothing is counted then. A cost above the amount never succeeds.
    pub fn take(&mut self, key: Key, cost: u64, now: Time) -> Result<(), Duration> {
        let wait = self.wait(&key, cost, now);
        if !wait.is_zero() {
            return Err(wait);
        }
        if matches!(self.keys, Keys::ForgetBeyond(max) if self.lacks_room(&key, max)) {
            self.forget_up_to(self.median_level(now), now);
        }
        let new = Counter::new(now);
        let counter = self.counters.entry(key).or_insert(new);
        counter.count(self.rate, cost, now);
        Ok(())
    }

    /// Refunds `cost` to the key, for something that should not count after all.
    pub fn give_back(&mut self, key: &Key, cost: u64) {
        if let Some(counter) = self.counters.get_mut(key) {
            counter.give_back(self.rate, cost);
        }
    }

    /// How much of its amount the key is using, rounded up.
    #[must_use]
    pub fn used(&self, key: &Key, now: Time) -> u64 {
        self.level(key, now).div_ceil(self.rate.level_of(1)) as u64
    }

    fn level(&self, key: &Key, now: Time) -> u128 {
        let counter = self.counters.get(key);
        counter.map_or(0, |counter| counter.level_at(self.rate, now))
    }

    fn lacks_room(&self, key: &Key, max: usize) -> bool {
        self.counters.len() >= max && !self.counters.contains_key(key)
    }

    fn median_level(&self, now: Time) -> u128 {
        let counters = self.counters.values();
        let mut levels: Vec<u128> = counters.map(|it| it.level_at(self.rate, now)).collect();
        levels.sort_unstable();
        levels.get(levels.len() / 2).copied().unwrap_or_default()
    }

    /// Removes the counters whose usage is at most `level`.
    fn forget_up_to(&mut self, level: u128, now: Time) {
        self.counters
            .retain(|_, counter| counter.level_at(self.rate, now) > level);
    }
}

/// The rate limit key for a client's address. An IPv6 address counts as its /64, which belongs to
/// one subscriber.
#[must_use]
pub fn subscriber(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(v6) => Ipv6Addr::from_bits(v6.to_bits() >> 64 << 64).into(),
        v4 @ IpAddr::V4(_) => v4,
    }
}

#[cfg(test)]
mod tests;
