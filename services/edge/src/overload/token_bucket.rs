//! Limits how much a user may do in a second, or in a day.

use std::time::Duration;

use folkmoot_wire::rate_limit::{Counter, Rate};
use tokio::time::Instant;

/// A token bucket. Once it is empty, it refuses everything until a share of its burst (see `parts`)
/// is available again. So it also refuses the messages that the client had already sent after the
/// first refused one, and the order of the messages survives the retries.
#[derive(Debug)]
pub(super) struct TokenBucket {
    rate: Rate,
    used: Counter<Instant>,
    /// An empty bucket refuses everything until `1 / parts` of its burst has been refilled.
    parts: u32,
    blocked_until: Option<Instant>,
}

impl TokenBucket {
    /// Creates a full bucket. `sends` is `(tokens added per second, largest burst)`.
    pub(super) fn new(sends: (u32, u32), now: Instant) -> Self {
        let rate = Rate::new(sends.0.into(), Duration::from_secs(1), sends.1.into());
        Self::full(rate, 8, now)
    }

    /// A full bucket that holds the amount of a day, and fills again within one.
    pub(super) fn daily(amount: u64, now: Instant) -> Self {
        let rate = Rate::new(amount, Duration::from_hours(24), amount);
        Self::full(rate, 24 * 60, now)
    }

    /// A full bucket that holds the amount of a minute, and fills again within one.
    pub(super) fn per_minute(amount: u32, now: Instant) -> Self {
        let rate = Rate::new(amount.into(), Duration::from_mins(1), amount.into());
        Self::full(rate, 8, now)
    }

    fn full(rate: Rate, parts: u32, now: Instant) -> Self {
        Self {
            rate,
            used: Counter::new(now),
            parts,
            blocked_until: None,
        }
    }

    /// Switches to the rate of `new`, a bucket of the same kind. The tokens used so far stay used.
    pub(super) fn change_to(&mut self, mut new: Self) {
        if self.rate != new.rate {
            new.used.carry_over(new.rate, &self.used, self.rate);
            *self = new;
        }
    }

    /// Returns a token that was taken for something that did not happen.
    pub(super) fn give_back(&mut self) {
        self.used.give_back(self.rate, 1);
        self.blocked_until = None;
    }

    pub(super) fn is_full(&self, now: Instant) -> bool {
        self.used.wait(self.rate, self.rate.burst(), now).is_zero()
    }

    /// Takes `cost` tokens, or returns how long to wait. A cost above the burst takes the
    /// whole burst.
    pub(super) fn take(&mut self, cost: u32, now: Instant) -> Result<(), Duration> {
        self.blocked_until = self.blocked_until.filter(|until| now < *until);
        if let Some(until) = self.blocked_until {
            return Err(until - now);
        }
        let cost = u64::from(cost).min(self.rate.burst());
        let wait = self.used.wait(self.rate, cost, now);
        if wait.is_zero() {
            self.used.count(self.rate, cost, now);
            return Ok(());
        }
        let wait = wait.max(self.used.wait_for_part(self.rate, self.parts, now));
        self.blocked_until = Some(now + wait);
        Err(wait)
    }
}

#[cfg(test)]
mod tests;
