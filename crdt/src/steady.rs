//! A wall clock that does not jump when the system clock is set.
//!
//! It runs at the pace of a monotonic clock. A small difference to the system clock is a
//! correction by time synchronisation, which this clock follows at once. A larger
//! difference means that the system clock was set; then the caller decides which clock is
//! right.

/// Maximum correction by time synchronisation between two reads.
pub const SLEW_MS: u64 = 50;
/// A step forward that is larger than this may be a mistake that is soon corrected. Following it
/// would delete expiring messages early, and cannot be undone.
pub const LARGE_STEP_MS: u64 = 60_000;
/// How long such a step must last before a clock without other nodes follows it. Until then, the
/// messages after a right step, as when a virtual machine resumes, get times that are too early.
pub const STEP_LASTS_MS: u64 = 300_000;

/// The clock. All times are in milliseconds. `mono_ms` counts from any fixed start and
/// never runs backwards.
#[derive(Debug, Clone)]
pub struct SteadyClock {
    wall_ms: u64,
    at_ms: u64,
    /// Whether it runs at half speed.
    lingers: bool,
    /// A large step forward of the system clock that has not lasted yet.
    step: Option<Step>,
}

#[derive(Debug, Clone, Copy)]
struct Step {
    size_ms: u64,
    /// When it was first seen, by the monotonic clock.
    since_ms: u64,
}

/// Which clock is right after the system clock was set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Belief {
    /// This clock, because other nodes confirm it or can be asked.
    Steady,
    /// The system clock, because no other node knows better. This clock follows a small
    /// step forward at once, and a large one after [`STEP_LASTS_MS`]. After a step back it
    /// runs at half speed until the system clock has caught up, because timestamps never
    /// run backwards.
    System,
}

impl SteadyClock {
    /// A clock that shows `wall_ms` now.
    #[must_use]
    pub const fn new(wall_ms: u64, mono_ms: u64) -> Self {
        Self {
            wall_ms,
            at_ms: mono_ms,
            lingers: false,
            step: None,
        }
    }

    /// The time, if the system clock shows `system_ms`.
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

    /// Whether the last read has found a large step forward that has not lasted yet.
    #[must_use]
    pub const fn doubts_step(&self) -> bool {
        self.step.is_some()
    }

    /// The step that puts the system clock `size_ms` ahead. A second large step has to last too.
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

    fn set_half_speed(&mut self, lingers: bool, mono_ms: u64) {
        if self.lingers != lingers {
            *self = Self {
                lingers,
                ..Self::new(self.at(mono_ms), mono_ms)
            };
        }
    }

    const fn at(&self, mono_ms: u64) -> u64 {
        let since = mono_ms.saturating_sub(self.at_ms);
        let since = if self.lingers { since / 2 } else { since };
        self.wall_ms.saturating_add(since)
    }
}

#[cfg(test)]
mod tests;
