//! Delays storing the positions that a consumer has reached. A consumer may accept an event before
//! it has finished with it, so a position is stored only after all earlier events are finished.

use std::collections::VecDeque;

use folkmoot_chat::events::Position;
use tokio::time::Instant;

/// Maximum number of positions that are held back. A further one replaces the newest.
const POSITIONS_MAX: usize = 64;

/// The positions that a consumer has reached and that are not stored yet, each with its time.
#[derive(Debug, Default)]
pub(super) struct Reached(VecDeque<(Instant, Position)>);

impl Reached {
    pub(super) fn add(&mut self, position: Position, now: Instant) {
        self.0.truncate(POSITIONS_MAX - 1);
        self.0.push_back((now, position));
    }

    /// Removes the positions that were reached before `unfinished_since`, and returns the last of
    /// them. `unfinished_since` is when the consumer accepted its oldest unfinished event. With
    /// `None`, all positions are removed.
    pub(super) fn take_before(&mut self, unfinished_since: Option<Instant>) -> Option<Position> {
        let is_finished = |at: Instant| unfinished_since.is_none_or(|since| at < since);
        let finished = self.0.partition_point(|(at, _)| is_finished(*at));
        let (_, position) = self.0.drain(..finished).next_back()?;
        Some(position)
    }
}

#[cfg(test)]
mod tests;
