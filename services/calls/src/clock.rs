//! Translates a sender's clock into ours, so that its sound and picture stay together although
//! they take different times to arrive.

use std::time::{Duration, Instant, SystemTime};

/// A packet that seems to be later than this shows that the sender's clock has jumped.
const JUMP: Duration = Duration::from_secs(1);
/// Added for each packet, so that a slow clock or a longer way does not pile up.
const CREEP: Duration = Duration::from_micros(20);

/// The clock of one seat.
#[derive(Debug, Default)]
pub struct Clock {
    /// Both times of the fastest packet.
    fastest: Option<(SystemTime, Instant)>,
}

impl Clock {
    /// When a packet would have arrived without any delay. Never after `now`.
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
