use super::*;

#[test]
fn a_late_picture_gets_the_time_of_its_sound() {
    let (mut clock, start, ms) = (Clock::default(), Instant::now(), Duration::from_millis);
    let theirs = Some(SystemTime::UNIX_EPOCH + ms(5_000));
    assert_eq!(clock.translate(theirs, start), start);
    assert_eq!(clock.translate(theirs, start + ms(120)), start + CREEP);
}

#[test]
fn a_clock_that_jumps_begins_anew() {
    let (mut clock, now) = (Clock::default(), Instant::now());
    for seconds in [1_000, 4_000_000_000, 0] {
        assert_eq!(
            clock.translate(
                Some(SystemTime::UNIX_EPOCH + Duration::from_secs(seconds)),
                now
            ),
            now
        );
    }
}
