//! The times in which a user wants no notifications.

use std::time::Duration;

use chrono::{DateTime, Offset, TimeZone};
use chrono_tz::Tz;
use folkmoot_wire::proto::QuietTime;

const MINUTE_MS: i64 = 60_000;
const DAY_MS: i64 = 24 * 60 * MINUTE_MS;

/// How much of the user's quiet time is left at `now_ms`, assuming that the UTC offset does not
/// change. `None` if it is not a quiet time.
pub(crate) fn remaining(time: &QuietTime, now_ms: u64) -> Option<Duration> {
    let paused_ms = time.until_ms.saturating_sub(now_ms);
    let now_ms = i64::try_from(now_ms).ok()?;
    let local_ms = now_ms + offset_ms(time, now_ms);
    let [from, to] = [time.from_minute, time.to_minute].map(|minute| i64::from(minute) * MINUTE_MS);
    let (passed, length) = (
        (local_ms - from).rem_euclid(DAY_MS),
        (to - from).rem_euclid(DAY_MS),
    );
    let left_ms = paused_ms.max((length - passed).max(0).unsigned_abs());
    (left_ms > 0).then(|| Duration::from_millis(left_ms))
}

fn offset_ms(time: &QuietTime, now_ms: i64) -> i64 {
    match (
        time.zone.parse::<Tz>(),
        DateTime::from_timestamp_millis(now_ms),
    ) {
        (Ok(zone), Some(now)) => {
            let offset = zone.offset_from_utc_datetime(&now.naive_utc());
            i64::from(offset.fix().local_minus_utc()) * 1_000
        }
        _ => i64::from(time.utc_offset_minutes) * MINUTE_MS,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn minutes_left(time: &QuietTime, utc: &str) -> Option<u64> {
        let now = DateTime::parse_from_rfc3339(&format!("{utc}:00Z")).unwrap();
        remaining(time, now.timestamp_millis() as u64).map(|left| left.as_secs() / 60)
    }

    fn night(zone: &str) -> QuietTime {
        QuietTime {
            from_minute: 22 * 60,
            to_minute: 7 * 60,
            zone: zone.into(),
            utc_offset_minutes: 60,
            until_ms: 0,
        }
    }

    #[test]
    fn the_night_follows_the_clocks_of_its_zone() {
        let berlin = night("Europe/Berlin");
        assert_eq!(minutes_left(&berlin, "2026-01-10T20:59"), None);
        assert_eq!(minutes_left(&berlin, "2026-01-10T21:00"), Some(540));
        assert_eq!(minutes_left(&berlin, "2026-01-11T05:59"), Some(1));
        assert_eq!(minutes_left(&berlin, "2026-01-11T06:00"), None);
        assert_eq!(minutes_left(&berlin, "2026-07-10T20:00"), Some(540));
        assert_eq!(minutes_left(&berlin, "2026-07-11T05:00"), None);
        let unknown = night("Mars/Olympus");
        assert_eq!(minutes_left(&unknown, "2026-07-10T20:00"), None);
        assert_eq!(minutes_left(&unknown, "2026-07-10T21:00"), Some(540));
    }

    #[test]
    fn a_pause_ends_by_itself_and_equal_minutes_are_no_time() {
        let paused = QuietTime {
            until_ms: 120_000,
            ..QuietTime::default()
        };
        assert_eq!(remaining(&paused, 0), Some(Duration::from_secs(120)));
        assert_eq!(remaining(&paused, 120_000), None);
        let endless = QuietTime {
            until_ms: u64::MAX,
            ..QuietTime::default()
        };
        assert!(remaining(&endless, 1).is_some());
    }
}
