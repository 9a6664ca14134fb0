//! Decides when a node dials TCP again after a failure, and when it tells the operator.

#[cfg(test)]
mod tests;

use std::time::Duration;

use folkmoot_wire::limits;
use tokio::time::Instant;

/// The pause before the next dial after the first failure.
const FIRST_PAUSE: Duration = Duration::from_secs(2);
/// The factor by which each further failure multiplies the pause.
const GROWTH: u32 = 4;
/// The maximum pause between two dials.
const LONGEST_PAUSE: Duration = Duration::from_secs(300);
/// The backoff is reset if this much time has passed without a failure since the last pause ended.
const FORGET_AFTER: Duration = Duration::from_secs(600);

/// The exponential backoff for TCP connections to one node.
#[derive(Default)]
pub(super) struct Backoff {
    pause: Duration,
    next_dial: Option<Instant>,
    why: String,
    is_reported: bool,
}

impl Backoff {
    /// The earliest time for the next dial; `None` if nothing has failed.
    pub(super) fn next_dial(&self) -> Option<Instant> {
        self.next_dial
    }

    /// Records a failure and begins a pause. Failures during a pause are ignored, because several
    /// streams usually break at the same time.
    pub(super) fn failed(&mut self, now: Instant, why: String) {
        match self.next_dial {
            Some(at) if now < at => return,
            Some(at) if now > at + FORGET_AFTER => *self = Self::default(),
            _ => {}
        }
        self.pause = (self.pause * GROWTH).clamp(FIRST_PAUSE, LONGEST_PAUSE);
        self.next_dial = Some(now + self.pause);
        self.why = why;
    }

    /// Returns the reason of the failure if it should be logged; call this after a pause. The
    /// reason is returned only once, and only after a pause longer than QUIC's idle timeout: by
    /// then the node is known to be alive, so only TCP has failed.
    pub(super) fn take_report(&mut self) -> Option<String> {
        let is_due = self.pause > limits::NODE_IDLE && !self.is_reported;
        self.is_reported |= is_due;
        is_due.then(|| self.why.clone())
    }
}
