//! The times at which the regular timers of a node fire.

use std::time::Duration;

use tokio::time::Instant;

/// The first multiple of `interval` since `started` that is later than `after`. All timers of a
/// node count from the same time, so that they wake the node together, and their messages share
/// packets.
#[must_use]
pub fn next_beat(started: Instant, after: Instant, interval: Duration) -> Instant {
    let micros = interval.as_micros().max(1);
    let beats = after.saturating_duration_since(started).as_micros() / micros + 1;
    started + Duration::from_micros(u64::try_from(beats * micros).unwrap_or(u64::MAX))
}
