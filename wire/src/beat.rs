//! Aligns the periodic timers of all nodes to common times.
//!
//! Waking an idle process costs more than most of its work. Timers therefore count from a full
//! second of the wall clock: they wake a node together, their messages share packets, and the
//! messages of other nodes arrive while it is awake. A wrong clock loses only the last of these
//! benefits.

use std::ops::{Add, Sub};
use std::time::Duration;

/// The base interval of timers, which divides a second. Periodic intervals should be multiples of
/// it.
pub const BEAT: Duration = Duration::from_millis(125);

/// The first multiple of `interval` since `origin` that is later than `after`. `T` is the instant of
/// any clock.
#[must_use]
pub fn next_beat<T>(origin: T, after: T, interval: Duration) -> T
where
    T: Copy + Ord + Sub<Output = Duration> + Add<Duration, Output = T>,
{
    let micros = interval.as_micros().max(1);
    let beats = (after.max(origin) - origin).as_micros() / micros + 1;
    origin + Duration::from_micros(u64::try_from(beats * micros).unwrap_or(u64::MAX))
}

#[cfg(test)]
#[test]
fn the_next_beat_is_later_also_at_a_beat() {
    let ms = Duration::from_millis;
    for (after, next) in [(0, 135), (10, 135), (134, 135), (135, 260), (1_011, 1_135)] {
        assert_eq!(next_beat(ms(10), ms(after), BEAT), ms(next));
    }
}
