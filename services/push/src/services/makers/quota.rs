//! Remembers that a maker's daily quota is used up, because vivo lowers the quota of an app that
//! keeps sending requests.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

const DAY_MS: u64 = 86_400_000;
/// The offset from UTC of the day that quotas use. They reset at midnight in China, 8 hours ahead
/// of UTC. Here the day begins 5 minutes later, because otherwise a clock that is a little fast
/// would take yesterday's refusal for today's.
const AHEAD_MS: u64 = (8 * 60 - 5) * 60_000;

#[derive(Default)]
pub(super) struct Quota {
    /// The last day on which the quota was used up, in days since 1970.
    used_up_on: AtomicU64,
}

fn day(now_ms: u64) -> u64 {
    (now_ms + AHEAD_MS) / DAY_MS
}

impl Quota {
    pub fn use_up(&self, now_ms: u64) {
        self.used_up_on.store(day(now_ms), Ordering::Relaxed);
    }

    /// The time until the quota resets, or `None` if today's quota is not used up.
    pub fn wait(&self, now_ms: u64) -> Option<Duration> {
        let rest = Duration::from_millis(DAY_MS - (now_ms + AHEAD_MS) % DAY_MS);
        (self.used_up_on.load(Ordering::Relaxed) == day(now_ms)).then_some(rest)
    }
}
