//! Limits how much a user may do in a second, or in a day.

use std::time::Duration;

use tokio::time::Instant;

const MINUTES_OF_DAY: f64 = 24.0 * 60.0;

/// A token bucket. Once it is empty, it refuses everything until a part of the burst is
/// available again. So it also refuses the messages that the client had already sent after
/// the first refused one, and the order of the messages survives the retries.
#[derive(Debug)]
pub(super) struct TokenBucket {
    per_second: f64,
    burst: f64,
    /// That part, in tokens.
    resumes_at: f64,
    tokens: f64,
    updated: Instant,
    blocked_until: Option<Instant>,
}

impl TokenBucket {
    /// A full bucket. `sends`: messages per second, and the largest burst.
    pub(super) fn new(sends: (u32, u32), now: Instant) -> Self {
        let (per_second, burst) = (f64::from(sends.0.max(1)), f64::from(sends.1.max(1)));
        Self {
            per_second,
            burst,
            resumes_at: burst / 8.0,
            tokens: burst,
            updated: now,
            blocked_until: None,
        }
    }

    /// A full bucket that holds the amount of a day, and fills again within one.
    pub(super) fn daily(amount: u64, now: Instant) -> Self {
        let burst = amount.max(1) as f64;
        Self {
            per_second: burst / MINUTES_OF_DAY / 60.0,
            burst,
            resumes_at: burst / MINUTES_OF_DAY,
            tokens: burst,
            updated: now,
            blocked_until: None,
        }
    }

    /// A full bucket that holds the amount of a minute, and fills again within one.
    pub(super) fn per_minute(amount: u32, now: Instant) -> Self {
        Self {
            per_second: f64::from(amount.max(1)) / 60.0,
            ..Self::new((1, amount), now)
        }
    }

    /// Continues with the rate and the burst of a new bucket. What is used stays used.
    pub(super) fn change_to(&mut self, mut new: Self) {
        if (self.per_second, self.burst) == (new.per_second, new.burst) {
            return;
        }
        let since = new.updated.saturating_duration_since(self.updated);
        let used = self.burst - self.tokens - since.as_secs_f64() * self.per_second;
        new.tokens -= used.clamp(0.0, new.burst);
        *self = new;
    }

    /// Returns a token that was taken for something that did not happen.
    pub(super) fn give_back(&mut self) {
        self.tokens = (self.tokens + 1.0).min(self.burst);
        self.blocked_until = None;
    }

    pub(super) fn is_full(&self, now: Instant) -> bool {
        let since = now.saturating_duration_since(self.updated).as_secs_f64();
        self.tokens + since * self.per_second >= self.burst
    }

    /// Takes `cost` tokens, or returns how long to wait. A cost above the burst takes the
    /// whole burst.
    pub(super) fn take(&mut self, cost: u32, now: Instant) -> Result<(), Duration> {
        let cost = f64::from(cost).min(self.burst);
        let since = now.saturating_duration_since(self.updated).as_secs_f64();
        self.tokens = (self.tokens + since * self.per_second).min(self.burst);
        self.updated = now;
        if let Some(until) = self.blocked_until {
            if now < until {
                return Err(until - now);
            }
            self.blocked_until = None;
        }
        if self.tokens >= cost {
            self.tokens -= cost;
            return Ok(());
        }
        let refill = self.resumes_at.max(cost) - self.tokens;
        let wait = Duration::from_secs_f64(refill / self.per_second);
        self.blocked_until = Some(now + wait);
        Err(wait)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn allows_the_burst_and_then_the_rate() {
        let start = Instant::now();
        let mut rate = TokenBucket::new((10, 16), start);
        let taken = (0..100).filter(|_| rate.take(1, start).is_ok()).count();
        assert_eq!(taken, 16);
        // Blocked until two tokens are available, which is exactly what it then gives.
        assert!(rate.take(1, start + Duration::from_millis(150)).is_err());
        let later = start + Duration::from_millis(200);
        let taken = (0..100).filter(|_| rate.take(1, later).is_ok()).count();
        assert_eq!(taken, 2);
    }

    #[test]
    fn a_daily_amount_returns_within_a_day() {
        let start = Instant::now();
        let mut groups = TokenBucket::daily(24, start);
        let mut taken = |now| (0..100).filter(|_| groups.take(1, now).is_ok()).count();
        assert_eq!(taken(start), 24);
        assert_eq!(taken(start + Duration::from_mins(150)), 2);
        assert_eq!(taken(start + Duration::from_hours(72)), 24);
    }

    #[test]
    fn large_messages_take_more_tokens() {
        let start = Instant::now();
        let mut rate = TokenBucket::new((10, 16), start);
        assert_eq!(rate.take(12, start), Ok(()));
        assert_eq!(rate.take(12, start), Err(Duration::from_millis(800)));
        let later = start + Duration::from_millis(800);
        assert_eq!(rate.take(12, later), Ok(()));
        // A full bucket allows even a message that costs more than the burst.
        let full = later + Duration::from_secs(2);
        assert_eq!(rate.take(1_000, full), Ok(()));
    }
}
