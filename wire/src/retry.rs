//! The pause before another attempt.

use std::time::Duration;

/// Returns a random pause between half of `backoff` and all of it, so that attempts that failed
/// together are not retried together. If the other side has `asked` for a pause, the result is at
/// least that long, plus a random jitter.
#[must_use]
pub fn pause(backoff: Duration, asked: Duration, random: u64) -> Duration {
    let half = backoff / 2;
    let spread_ms = half.max(asked / 10).as_millis() as u64;
    let random_part = Duration::from_millis(random % spread_ms.max(1));
    half.max(asked).saturating_add(random_part)
}

#[cfg(test)]
mod tests;
