//! Limits how many requests an application or a webhook may send to a node.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

/// Number of senders from which on those are forgotten that have spent nothing in advance.
const SENDERS: usize = 1_000;

/// Counts the requests of each sender.
pub(crate) struct RateLimits<Sender> {
    /// The time that each request costs.
    each: Duration,
    /// The time that a sender can spend in advance.
    burst: Duration,
    paid: Mutex<Paid<Sender>>,
}

struct Paid<Sender> {
    /// For each sender, the time until which its requests have been paid.
    until: BTreeMap<Sender, Instant>,
    /// Number of senders at which to look for those that can be forgotten.
    sweep_at: usize,
}

impl RateLimits<String> {
    /// An application can send 200 requests in a second, and 1,000 at once.
    pub(crate) fn of_applications() -> Self {
        Self::new(Duration::from_millis(5), 1_000)
    }
}

impl<Sender: Ord> RateLimits<Sender> {
    pub(crate) fn new(each: Duration, at_once: u32) -> Self {
        Self {
            each,
            burst: each * at_once,
            paid: Mutex::new(Paid {
                until: BTreeMap::new(),
                sweep_at: SENDERS,
            }),
        }
    }

    /// Counts a request, or returns how long to wait.
    pub(crate) fn take(&self, sender: Sender, now: Instant) -> Result<(), Duration> {
        let mut paid = self.paid.lock();
        if paid.until.len() >= paid.sweep_at {
            paid.until.retain(|_, until| *until > now);
            paid.sweep_at = SENDERS.max(2 * paid.until.len());
        }
        let until = paid.until.get(&sender).map_or(now, |until| now.max(*until)) + self.each;
        match (until - now).checked_sub(self.burst) {
            Some(wait) if !wait.is_zero() => Err(wait),
            _ => {
                paid.until.insert(sender, until);
                Ok(())
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_application_has_a_burst_and_then_a_rate() {
        let (limits, start) = (RateLimits::of_applications(), Instant::now());
        let send = |name: &str, at| {
            (0..5_000)
                .filter(|_| limits.take(name.into(), at).is_ok())
                .count()
        };
        assert_eq!(send("shop", start), 1_000);
        assert_eq!(
            limits.take("shop".into(), start),
            Err(Duration::from_millis(5))
        );
        assert_eq!(send("shop", start + Duration::from_secs(1)), 200);
        assert_eq!(send("forum", start), 1_000);
    }
}
