//! The order in which to read the streams of an edge.
//!
//! Busy groups have their own streams, so that packet loss in one group does
//! not delay the others. Barriers on the first stream keep related frames in
//! order. A stream may be read when all barriers that its header counts have
//! passed. A barrier that names a stream passes when that stream ends. The
//! client does not read a stream that must wait, so it needs no memory for it
//! beyond the buffers of the carrier.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use folkmoot_wire::limits;
use folkmoot_wire::proto::StreamHeader;

/// The streams of one session, except the first.
#[derive(Debug, Default)]
pub struct Streams {
    /// The number of barriers that have passed.
    passed: u32,
    /// The stream that must end before the first stream can continue.
    waits: Option<u32>,
    /// Streams that have started and not ended.
    open: BTreeSet<u32>,
    /// Streams that ended before their barrier arrived.
    ended: BTreeSet<u32>,
}

/// A protocol violation by the edge, which leaves no valid order in which to read its streams.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum Disorder {
    /// The number of a stream is invalid.
    #[error(
        "invalid stream number {0}: 0 is reserved for the first stream, and each number can be used only once"
    )]
    Number(u32),
    /// Two streams wait for each other.
    #[error("the first stream and stream {0} wait for each other")]
    Circle(u32),
    /// The edge opened too many streams.
    #[error(
        "the edge opened more than {} streams at once",
        limits::GROUP_STREAMS_TAKEN
    )]
    TooMany,
    /// Too many streams ended before their barriers arrived.
    #[error("{} streams ended without a barrier", limits::GROUP_STREAMS_AHEAD)]
    Unnamed,
}

impl Streams {
    /// Whether the first stream may be read now.
    #[must_use]
    pub fn first_goes_on(&self) -> bool {
        self.waits.is_none()
    }

    /// Whether a stream with this header may be read now.
    #[must_use]
    pub fn goes_on(&self, header: &StreamHeader) -> bool {
        header.barriers <= self.passed
    }

    /// Handles a barrier on the first stream. It passes when `stream` has ended, or at once if
    /// `stream` is 0.
    pub fn barrier(&mut self, stream: u32) {
        if stream == 0 || self.ended.remove(&stream) {
            self.passed = self.passed.saturating_add(1);
        } else {
            self.waits = Some(stream);
        }
    }

    /// Handles the header of a new stream.
    ///
    /// # Errors
    /// When the header is not valid at this point.
    pub fn began(&mut self, header: &StreamHeader) -> Result<(), Disorder> {
        let number = header.stream;
        if number == 0 || self.ended.contains(&number) || !self.open.insert(number) {
            return Err(Disorder::Number(number));
        }
        if self.open.len() > limits::GROUP_STREAMS_TAKEN {
            return Err(Disorder::TooMany);
        }
        // Allow some ended streams without a barrier: later streams can arrive before the barriers
        // that report those ends.
        if self.ended.len() >= limits::GROUP_STREAMS_AHEAD {
            return Err(Disorder::Unnamed);
        }
        if self.waits == Some(number) && !self.goes_on(header) {
            return Err(Disorder::Circle(number));
        }
        Ok(())
    }

    /// Handles the end of a stream.
    pub fn ended(&mut self, stream: u32) {
        self.open.remove(&stream);
        if self.waits == Some(stream) {
            self.waits = None;
            self.passed = self.passed.saturating_add(1);
        } else {
            self.ended.insert(stream);
        }
    }
}
