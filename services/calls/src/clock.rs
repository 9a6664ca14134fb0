//! Translates a sender's clock into ours, so that its sound and picture stay together although
//! they take different times to arrive.

use std::time::{Duration, Instant, SystemTime};

/// If a packet seems to be delayed by more than this, the sender's clock is assumed to have jumped.
const JUMP: Duration = Duration::from_secs(1);
/// Added to our reference time for each packet, so that the error from a slow clock or a longer
/// route does not accumulate.
const CREEP: Duration = Duration::from_micros(20);

/// The clock of one seat.
#[derive(Debug, Default)]
pub struct Clock {
    /// When the fastest packet was recorded (by the sender's clock), and when it arrived (by ours).
    fastest: Option<(SystemTime, Instant)>,
}

impl Clock {
    /// Returns when a packet would have arrived if it had been as fast as the fastest one. Never
    /// after `now`.
    pub fn translate(&mut self, recorded: Option<SystemTime>, now: Instant) -> Instant {
        let Some(recorded) = recorded else { return now };
        if let Some((theirs, ours)) = &mut self.fastest {
            *ours += CREEP;
            let at = match recorded.duration_since(*theirs) {
                Ok(later) => ours.checked_add(later),
                Err(earlier) => ours.checked_sub(earlier.duration()),
            };
            if let Some(at) = at.filter(|at| *at <= now && now - *at < JUMP) {
                return at;
            }
        }
        self.fastest = Some((recorded, now));
        now
    }
}

#[cfg(test)]
mod tests;
