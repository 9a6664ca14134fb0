//! A rate limiter with one counter for each key, such as a user or a network.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv6Addr};
use std::ops::Sub;
use std::time::Duration;

/// How often counters at zero are removed.
const SWEEP: Duration = Duration::from_secs(10);

/// The most keys that a limiter counts, and what happens to one more.
#[derive(Debug, Clone, Copy)]
pub enum Keys {
    /// The new key waits. Nobody exceeds the rate, but a crowd of keys locks others out.
    RefuseBeyond(usize),
    /// The keys that have used no more than the median begin at zero again. Nobody is locked out.
    ForgetBeyond(usize),
}

/// Lets each key use an amount at once, which returns steadily within a period.
///
/// The caller passes the `Time`: an instant, or the duration since any start.
pub struct RateLimiter<Key, Time> {
    amount: u128,
    period_ns: u128,
    keys: Keys,
    counters: BTreeMap<Key, Counter<Time>>,
    swept: Option<Time>,
}

struct Counter<Time> {
    /// What the key has used, times the nanoseconds of the period: so nothing is rounded.
    level: u128,
    at: Time,
}

impl<Time: Copy + Ord + Sub<Output = Duration>> Counter<Time> {
    fn level_at(&self, now: Time, amount: u128) -> u128 {
        // Threads read the clock before they take their turns, so the time can go back.
        let passed = now.max(self.at) - self.at;
        let returned = passed.as_nanos().saturating_mul(amount);
        self.level.saturating_sub(returned)
    }
}

impl<Key: Ord, Time: Copy + Ord + Sub<Output = Duration>> RateLimiter<Key, Time> {
    /// A limiter at which no key has used anything. An `amount` of 0 counts as 1.
    #[must_use]
    pub fn new(amount: u64, period: Duration, keys: Keys) -> Self {
        Self {
            amount: amount.max(1).into(),
            period_ns: period.as_nanos().max(1),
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
        let level = self.level(key, now) + u128::from(cost) * self.period_ns;
        let excess = level.saturating_sub(self.amount * self.period_ns);
        Duration::from_nanos(excess.div_ceil(self.amount).min(self.period_ns) as u64)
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
        let new = Counter { level: 0, at: now };
        let counter = self.counters.entry(key).or_insert(new);
        counter.level = counter.level_at(now, self.amount) + u128::from(cost) * self.period_ns;
        counter.at = counter.at.max(now);
        Ok(())
    }

    /// Returns what was taken for something that does not count after all.
    pub fn give_back(&mut self, key: &Key, cost: u64) {
        if let Some(Counter { level, .. }) = self.counters.get_mut(key) {
            *level = level.saturating_sub(u128::from(cost) * self.period_ns);
        }
    }

    /// How much of its amount the key is using, rounded up.
    #[must_use]
    pub fn used(&self, key: &Key, now: Time) -> u64 {
        self.level(key, now).div_ceil(self.period_ns) as u64
    }

    fn level(&self, key: &Key, now: Time) -> u128 {
        let counter = self.counters.get(key);
        counter.map_or(0, |counter| counter.level_at(now, self.amount))
    }

    fn lacks_room(&self, key: &Key, max: usize) -> bool {
        self.counters.len() >= max && !self.counters.contains_key(key)
    }

    fn median_level(&self, now: Time) -> u128 {
        let counters = self.counters.values();
        let mut levels: Vec<u128> = counters.map(|it| it.level_at(now, self.amount)).collect();
        levels.sort_unstable();
        levels.get(levels.len() / 2).copied().unwrap_or_default()
    }

    fn forget_up_to(&mut self, level: u128, now: Time) {
        self.counters
            .retain(|_, counter| counter.level_at(now, self.amount) > level);
    }
}

/// The key for the address of a client. One subscriber has a whole /64 of IPv6.
#[must_use]
pub fn subscriber(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(v6) => Ipv6Addr::from_bits(v6.to_bits() >> 64 << 64).into(),
        v4 @ IpAddr::V4(_) => v4,
    }
}

#[cfg(test)]
mod tests;
