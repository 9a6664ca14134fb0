//! A wall clock that does not jump when the system clock is set.
//!
//! It runs at the pace of a monotonic clock. A small difference to the system clock is a
//! correction by time synchronisation, which this clock follows at once. A larger
//! difference means that the system clock was set; then the caller decides which clock is
//! right.

/// Maximum correction by time synchronisation between two reads.
pub const SLEW_MS: u64 = 50;
/// A forward step of the system clock above this size may be a mistake that is soon corrected.
/// Following it would delete expiring messages early, which cannot be undone.
pub const LARGE_STEP_MS: u64 = 60_000;
/// How long a forward step above [`LARGE_STEP_MS`] must persist before a clock without other nodes
/// follows it. If the step was correct, as when a virtual machine resumes, messages get too early
/// times until then.
pub const STEP_LASTS_MS: u64 = 300_000;

/// A wall clock that does not jump when the system clock is set. All times are in milliseconds. The
/// `mono_ms` arguments count from any fixed start and never run backwards.
#[derive(Debug, Clone)]
pub struct SteadyClock {
    /// The time that this clock showed at the monotonic time `at_ms`.
    wall_ms: u64,
    at_ms: u64,
    /// Whether the clock runs at half speed, so that the system clock can catch up.
    is_half_speed: bool,
    /// A large forward step of the system clock that has not yet persisted for [`STEP_LASTS_MS`].
    step: Option<Step>,
}

#[derive(Debug, Clone, Copy)]
struct Step {
    size_ms: u64,
    /// When the step was first seen, in milliseconds of the monotonic clock.
    since_ms: u64,
}

/// Which clock is right after the system clock was set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Belief {
    /// The steady clock is right, because other nodes confirm it or can be asked.
    Steady,
    /// The system clock is right, because no other node knows better. The steady clock follows a
    /// small step forward at once, and a large one after [`STEP_LASTS_MS`]. After a step back it
    /// runs at half speed until the system clock has caught up, because timestamps never run
    /// backwards.
    System,
}

impl SteadyClock {
    /// A clock that shows `wall_ms` now.
    #[must_use]
    pub const fn new(wall_ms: u64, mono_ms: u64) -> Self {
        Self {
            wall_ms,
            at_ms: mono_ms,
            is_half_speed: false,
            step: None,
        }
    }

    /// Returns the current time, given the readings of the system clock and the monotonic clock.
    /// If the system clock was set, `belief` decides which of the two clocks is right.
    pub fn read(&mut self, system_ms: u64, mono_ms: u64, belief: Belief) -> u64 {
        let now = self.at(mono_ms);
        let is_near = system_ms.abs_diff(now) <= SLEW_MS;
        let is_ahead = system_ms > now && belief == Belief::System;
        let step = is_ahead.then(|| self.step_of(system_ms - now, mono_ms));
        let is_believed = |step: Step| {
            step.size_ms <= LARGE_STEP_MS || mono_ms.saturating_sub(step.since_ms) >= STEP_LASTS_MS
        };
        if is_near || step.is_some_and(is_believed) {
            return self.follow(system_ms, mono_ms);
        }
        self.set_half_speed(belief == Belief::System && !is_ahead, mono_ms);
        self.step = step;
        now
    }

    /// Whether the last read found a large forward step that has not yet persisted for
    /// [`STEP_LASTS_MS`].
    #[must_use]
    pub const fn doubts_step(&self) -> bool {
        self.step.is_some()
    }

    /// Describes the step that puts the system clock `size_ms` ahead. It keeps the start time of
    /// the pending step, unless the size differs so much that this is a new large step.
    fn step_of(&self, size_ms: u64, mono_ms: u64) -> Step {
        let is_same = |step: &Step| step.size_ms.abs_diff(size_ms) <= LARGE_STEP_MS;
        let known = self.step.filter(is_same);
        Step {
            size_ms,
            since_ms: known.map_or(mono_ms, |step| step.since_ms),
        }
    }

    /// Sets this clock to the system clock, even if that is earlier.
    pub const fn follow(&mut self, system_ms: u64, mono_ms: u64) -> u64 {
        *self = Self::new(system_ms, mono_ms);
        system_ms
    }

    fn set_half_speed(&mut self, is_half_speed: bool, mono_ms: u64) {
        if self.is_half_speed != is_half_speed {
            *self = Self {
                is_half_speed,
                ..Self::new(self.at(mono_ms), mono_ms)
            };
        }
    }

    /// The time that this clock shows at the monotonic time `mono_ms`.
    const fn at(&self, mono_ms: u64) -> u64 {
        let since = mono_ms.saturating_sub(self.at_ms);
        let since = if self.is_half_speed { since / 2 } else { since };
        self.wall_ms.saturating_add(since)
    }
}

#[cfg(test)]
mod tests;
