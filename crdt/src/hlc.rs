//! The hybrid logical clock (HLC): timestamps of 48 bits of milliseconds and a 16-bit
//! counter.
//!
//! After Kulkarni, Demirbas, Madappa, Avva and Leone, "Logical Physical Clocks", 2014,
//! with both parts in one word as in section 6 of that paper. A timestamp is never less
//! than an earlier one, and close to wall time.

use std::fmt;
use std::str::FromStr;

const COUNTER_BITS: u32 = 16;
const MILLIS_MAX: u64 = (1 << 48) - 1;

/// How far the stored bound is ahead of the last timestamp, in milliseconds. The bound is
/// written once per half of this time, whatever the number of timestamps.
pub const RESERVE_MS: u64 = 1_000;

/// A timestamp. Ordered by milliseconds since 1970, then by counter. The default is the
/// smallest one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Hlc(u64);

impl Hlc {
    /// The smallest timestamp.
    pub const ZERO: Self = Self(0);
    /// The greatest timestamp.
    pub const MAX: Self = Self(u64::MAX);

    /// Creates a timestamp. Milliseconds that need more than 48 bits become the greatest
    /// value that fits.
    #[must_use]
    pub const fn from_parts(ms: u64, counter: u16) -> Self {
        let ms = if ms > MILLIS_MAX { MILLIS_MAX } else { ms };
        Self((ms << COUNTER_BITS) | counter as u64)
    }

    /// Reads the integer form. Every integer is a valid timestamp.
    #[must_use]
    pub const fn from_u64(word: u64) -> Self {
        Self(word)
    }

    /// The integer form. It sorts like the timestamps.
    #[must_use]
    pub const fn as_u64(self) -> u64 {
        self.0
    }

    /// Milliseconds since 1970.
    #[must_use]
    pub const fn millis(self) -> u64 {
        self.0 >> COUNTER_BITS
    }

    /// The counter within the millisecond.
    #[must_use]
    pub const fn counter(self) -> u16 {
        (self.0 & 0xffff) as u16
    }

    /// The next timestamp. A full counter carries into the milliseconds. [`Hlc::MAX`] is
    /// its own successor.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }
}

impl fmt::Display for Hlc {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:016x}", self.0)
    }
}

impl fmt::Debug for Hlc {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}ms+{}", self.millis(), self.counter())
    }
}

/// The text is not a timestamp.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("a timestamp must be exactly 16 lower-case hexadecimal digits, got {len} invalid bytes")]
pub struct ParseHlcError {
    /// Length of the text, in bytes.
    pub len: usize,
}

impl FromStr for Hlc {
    type Err = ParseHlcError;

    fn from_str(text: &str) -> Result<Self, ParseHlcError> {
        let bad = ParseHlcError { len: text.len() };
        // `from_str_radix` alone would also accept "+", upper case and fewer digits.
        let digits = |c: u8| c.is_ascii_digit() || (b'a'..=b'f').contains(&c);
        if text.len() != 16 || !text.bytes().all(digits) {
            return Err(bad);
        }
        u64::from_str_radix(text, 16).map(Self).map_err(|_| bad)
    }
}

/// A received timestamp is too far ahead of this node's wall clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "the timestamp of a peer is {ahead_ms} ms ahead of this node's clock, more than the {max_drift_ms} ms \
     allowed: check the clocks of both nodes (NTP)"
)]
pub struct Drift {
    /// How far the timestamp is ahead, in milliseconds.
    pub ahead_ms: u64,
    /// The allowed difference, in milliseconds.
    pub max_drift_ms: u64,
}

/// Creates strictly ascending timestamps, also across restarts.
///
/// A bound is stored on disk, and a restarted clock creates only timestamps above it. So
/// use a timestamp only once the bound on disk covers it:
///
/// ```
/// # use folkmoot_crdt::hlc::{Hlc, HlcClock};
/// # fn write_and_sync(_: Hlc) {}
/// # let mut clock = HlcClock::new(Hlc::ZERO);
/// let stamp = clock.tick(1_700_000_000_000);
/// if let Some(bound) = clock.persist_due() {
///     write_and_sync(bound);
///     clock.persisted(bound);
/// }
/// assert!(clock.is_covered(stamp)); // now use it
/// ```
#[derive(Debug, Clone)]
pub struct HlcClock {
    last: Hlc,
    /// The bound that is durable on disk.
    bound: Hlc,
}

impl HlcClock {
    /// Creates a clock whose timestamps are above `bound`, the last stored bound.
    #[must_use]
    pub const fn new(bound: Hlc) -> Self {
        Self { last: bound, bound }
    }

    /// The next timestamp: the wall time if that is ahead of all known timestamps,
    /// otherwise the successor of the greatest one. `wall_ms` may run backwards;
    /// timestamps never do.
    pub fn tick(&mut self, wall_ms: u64) -> Hlc {
        self.last = self.last.next().max(Hlc::from_parts(wall_ms, 0));
        self.last
    }

    /// Learns a timestamp of a peer, so that the next one of this clock is greater. For
    /// committed entries, which must never be rejected, pass `u64::MAX` as
    /// `max_drift_ms`.
    ///
    /// # Errors
    /// If the timestamp is more than `max_drift_ms` ahead of `wall_ms`. The clock then
    /// stays the same, so that a peer with a wrong clock does not affect other nodes.
    pub fn observe(&mut self, remote: Hlc, wall_ms: u64, max_drift_ms: u64) -> Result<(), Drift> {
        let ahead_ms = remote.millis().saturating_sub(wall_ms);
        if ahead_ms > max_drift_ms {
            return Err(Drift {
                ahead_ms,
                max_drift_ms,
            });
        }
        self.last = self.last.max(remote);
        Ok(())
    }

    /// The greatest known timestamp.
    #[must_use]
    pub const fn last(&self) -> Hlc {
        self.last
    }

    /// Returns a new bound to store, [`RESERVE_MS`] ahead, if less than half of the reserve is
    /// left. While it is being stored, only timestamps for which [`HlcClock::is_covered`] is true
    /// may be used.
    #[must_use]
    pub fn persist_due(&self) -> Option<Hlc> {
        let ahead = |ms| Hlc::from_parts(self.last.millis().saturating_add(ms), u16::MAX);
        let due = self.bound < ahead(RESERVE_MS / 2) && self.bound < Hlc::MAX;
        due.then(|| ahead(RESERVE_MS))
    }

    /// How far the clock is ahead of `wall_ms`, in milliseconds. It is ahead after a
    /// quick restart, because it continues after the bound on disk.
    #[must_use]
    pub const fn ahead_ms(&self, wall_ms: u64) -> u64 {
        self.last.millis().saturating_sub(wall_ms)
    }

    /// Notes that `bound` is durable on disk.
    pub fn persisted(&mut self, bound: Hlc) {
        self.bound = self.bound.max(bound);
    }

    /// Whether the bound on disk covers `stamp`: a clock that restarted now would create only
    /// greater timestamps.
    #[must_use]
    pub fn is_covered(&self, stamp: Hlc) -> bool {
        stamp <= self.bound
    }
}

#[cfg(test)]
mod tests;
