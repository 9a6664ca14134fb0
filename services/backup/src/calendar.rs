//! Times as operators read and type them. All are in UTC, and in milliseconds since 1970.

use time::{Date, Month, OffsetDateTime};

pub const DAY_MS: u64 = 86_400_000;
pub const WEEK_MS: u64 = 7 * DAY_MS;
/// 1970 began on a Thursday.
const FIRST_MONDAY_MS: u64 = 4 * DAY_MS;

/// The beginning of the Monday in the week of this time.
#[must_use]
pub fn monday_of(ms: u64) -> u64 {
    ms - ms.saturating_sub(FIRST_MONDAY_MS) % WEEK_MS
}

/// The second in which a time is, such as `2026-03-01T02:59:30Z`.
#[must_use]
pub fn second(ms: u64) -> String {
    let (hour, minute, second) = date_time(ms).to_hms();
    format!("{}T{hour:02}:{minute:02}:{second:02}Z", day(ms))
}

/// The day of a time, such as `2026-03-01`.
pub(crate) fn day(ms: u64) -> String {
    date_time(ms).date().to_string()
}

fn date_time(ms: u64) -> OffsetDateTime {
    OffsetDateTime::from_unix_timestamp((ms / 1_000) as i64).unwrap_or(OffsetDateTime::UNIX_EPOCH)
}

/// Reads what [`day`] writes.
pub(crate) fn parse_day(text: &str) -> Option<u64> {
    let [year, month, day] = numbers(text, '-')?;
    let month = Month::try_from(u8::try_from(month).ok()?).ok()?;
    let date = Date::from_calendar_date(year.into(), month, u8::try_from(day).ok()?).ok()?;
    let seconds = date.midnight().assume_utc().unix_timestamp();
    Some(u64::try_from(seconds).ok()? * 1_000)
}

/// Reads a time with seconds and an optional zone, or `@` and the seconds since 1970.
///
/// # Errors
/// With the forms that it understands.
pub fn parse_time(text: &str) -> Result<u64, String> {
    let parsed = match text.strip_prefix('@') {
        Some(seconds) => seconds_ms(seconds),
        None => date_and_time(text),
    };
    parsed.ok_or_else(|| {
        "use a time such as 2026-03-01T02:59:30Z or 2026-03-01T03:59:30+01:00; without a zone it is in UTC".to_owned()
    })
}

fn date_and_time(text: &str) -> Option<u64> {
    let (date, time) = text.split_once(['T', ' '])?;
    let (clock, zone) = time.split_at(time.find(['Z', '+', '-']).unwrap_or(time.len()));
    let (minutes, seconds) = clock.rsplit_once(':')?;
    let seconds = seconds_ms(seconds).filter(|ms| *ms < 60_000)?;
    let local = parse_day(date)? + minutes_ms(minutes)? + seconds;
    match zone.split_at_checked(1) {
        None | Some(("Z", "")) => Some(local),
        Some(("+", offset)) => local.checked_sub(minutes_ms(offset)?),
        Some(("-", offset)) => Some(local + minutes_ms(offset)?),
        Some(_) => None,
    }
}

/// Reads hours and minutes.
fn minutes_ms(text: &str) -> Option<u64> {
    let [hours, minutes] = numbers(text, ':')?;
    (hours < 24 && minutes < 60).then(|| u64::from(hours * 60 + minutes) * 60_000)
}

/// Reads seconds with an optional fraction.
fn seconds_ms(text: &str) -> Option<u64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let thousandths: u64 = format!("{fraction}000").get(..3)?.parse().ok()?;
    Some(u64::from(whole.parse::<u32>().ok()?) * 1_000 + thousandths)
}

fn numbers<const N: usize>(text: &str, separator: char) -> Option<[u16; N]> {
    let parts = text.split(separator).map(|part| part.parse().ok());
    parts.collect::<Option<Vec<u16>>>()?.try_into().ok()
}

#[cfg(test)]
mod tests;
