use super::*;

#[test]
fn all_forms_of_a_time_name_the_same_second() {
    let ms = 1_772_333_970_000;
    assert_eq!(format_rfc3339(ms + 999), "2026-03-01T02:59:30Z");
    for text in [
        "2026-03-01T02:59:30Z",
        "2026-03-01 02:59:30",
        "2026-03-01T03:59:30+01:00",
        "2026-02-28T21:29:30-05:30",
        "@1772333970",
    ] {
        assert_eq!(parse_time(text), Ok(ms), "{text}");
    }
    assert_eq!(parse_time("2026-03-01T02:59:30.25Z"), Ok(ms + 250));
    assert_eq!(parse_time("@1772333970.25"), Ok(ms + 250));
    assert_eq!(parse_day("2026-02-23"), Some(monday_of(ms)));
    assert_eq!(day(monday_of(ms)), "2026-02-23");
    assert_eq!(monday_of(monday_of(ms)), monday_of(ms));
}

#[test]
fn an_incomplete_or_impossible_time_is_refused() {
    for text in [
        "",
        "yesterday",
        "2026-03-01",
        "2026-03-01T02:59",
        "2026-02-30T02:59:30Z",
        "2026-03-01T24:00:00Z",
        "2026-03-01T02:59:30Zulu",
        "1969-12-31T23:59:59Z",
        "@-1",
        "@1772333970000",
        "@1.é",
    ] {
        assert!(parse_time(text).is_err(), "{text}");
    }
}
