//! Formats durations for human-readable messages.

use std::time::Duration;

/// Formats a duration, rounded to the largest unit that fits at least twice, such as "90 s",
/// "3 min" or "16 h".
#[must_use]
pub fn rounded(duration: Duration) -> String {
    let seconds = duration.as_secs();
    let units = [(86_400, "days"), (3_600, "h"), (60, "min")];
    let fitting = units.into_iter().find(|(length, _)| seconds >= 2 * length);
    let (length, unit) = fitting.unwrap_or((1, "s"));
    format!("{} {unit}", seconds.saturating_add(length / 2) / length)
}

#[cfg(test)]
mod tests;
