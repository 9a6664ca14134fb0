//! The regions of the demo and the round trips between them.

use std::time::Duration;

/// Names of the regions. A demo with N regions uses the first N.
pub const NAMES: [&str; 8] = ["eu", "us", "ap", "sa", "af", "in", "au", "me"];

/// Typical round-trip times between data centres in the regions of [`NAMES`], in milliseconds. Row
/// `i` has the times from region `i` to the regions before it.
const ROUND_TRIPS: [&[u64]; 8] = [
    &[],
    &[75],
    &[210, 140],
    &[185, 115, 255],
    &[150, 220, 290, 320],
    &[125, 200, 90, 300, 240],
    &[260, 195, 105, 290, 330, 150],
    &[95, 165, 150, 260, 190, 40, 220],
];

/// Round trip between two regions, in milliseconds.
#[must_use]
pub fn round_trip_ms(a: usize, b: usize) -> u64 {
    let (far, near) = (a.max(b), a.min(b));
    let row = ROUND_TRIPS.get(far).copied().unwrap_or_default();
    row.get(near).copied().unwrap_or(0)
}

/// Time that a packet takes from one region to another, multiplied by `scale`.
#[must_use]
pub fn one_way(from: usize, to: usize, scale: f64) -> Duration {
    Duration::from_secs_f64(round_trip_ms(from, to) as f64 / 2_000.0 * scale)
}

#[cfg(test)]
mod tests;
