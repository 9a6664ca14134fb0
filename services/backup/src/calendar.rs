//! Times as operators read and type them. All are in UTC, and in milliseconds since 1970.

use chrono::{DateTime, NaiveDate, NaiveDateTime, NaiveTime, SecondsFormat, Utc};

pub const DAY_MS: u64 = 86_400_000;
pub const WEEK_MS: u64 = 7 * DAY_MS;
/// The start of the first Monday of 1970, a year that began on a Thursday.
const FIRST_MONDAY_MS: u64 = 4 * DAY_MS;

/// The beginning of the Monday in the week of this time.
#[must_use]
pub fn monday_of(ms: u64) -> u64 {
    ms - ms.saturating_sub(FIRST_MONDAY_MS) % WEEK_MS
}

/// Formats a time in whole seconds, such as `2026-03-01T02:59:30Z`.
#[must_use]
pub fn format_rfc3339(ms: u64) -> String {
    date_time(ms).to_rfc3339_opts(SecondsFormat::Secs, true)
}

/// The day of a time, such as `2026-03-01`.
pub(crate) fn day(ms: u64) -> String {
    date_time(ms).date_naive().to_string()
}

fn date_time(ms: u64) -> DateTime<Utc> {
    let time = i64::try_from(ms)
        .ok()
        .and_then(DateTime::from_timestamp_millis);
    time.unwrap_or_default()
}

/// Returns `None` for a time before 1970.
fn unix_ms(time: DateTime<Utc>) -> Option<u64> {
    u64::try_from(time.timestamp_millis()).ok()
}

/// Reads what [`day`] writes.
pub(crate) fn parse_day(text: &str) -> Option<u64> {
    let date: NaiveDate = text.parse().ok()?;
    unix_ms(date.and_time(NaiveTime::MIN).and_utc())
}

/// Parses a time with seconds and an optional zone, or `@` and the seconds since 1970.
///
/// # Errors
///
/// A message that lists the accepted forms.
pub fn parse_time(text: &str) -> Result<u64, String> {
    let parsed = match text.strip_prefix('@') {
        Some(seconds) => NaiveDateTime::parse_from_str(seconds, "%s%.f")
            .ok()
            .map(|time| time.and_utc())
            // A larger number is probably in milliseconds.
            .filter(|time| u32::try_from(time.timestamp()).is_ok()),
        None => text
            .parse::<DateTime<Utc>>()
            .or_else(|_| format!("{text}Z").parse())
            .ok(),
    };
    parsed.and_then(unix_ms).ok_or_else(|| {
        "use a time such as 2026-03-01T02:59:30Z or 2026-03-01T03:59:30+01:00; without a zone it is in UTC".to_owned()
    })
}

#[cfg(test)]
mod tests;
