use super::*;

#[test]
fn allows_the_burst_and_then_the_rate() {
    let start = Instant::now();
    let mut rate = TokenBucket::new((10, 16), start);
    let taken = (0..100).filter(|_| rate.take(1, start).is_ok()).count();
    assert_eq!(taken, 16);
    // Blocked until two tokens are available, which is exactly what it then gives.
    assert!(rate.take(1, start + Duration::from_millis(150)).is_err());
    let later = start + Duration::from_millis(200);
    let taken = (0..100).filter(|_| rate.take(1, later).is_ok()).count();
    assert_eq!(taken, 2);
}

#[test]
fn a_daily_amount_returns_within_a_day() {
    let start = Instant::now();
    let mut groups = TokenBucket::daily(24, start);
    let mut taken = |now| (0..100).filter(|_| groups.take(1, now).is_ok()).count();
    assert_eq!(taken(start), 24);
    assert_eq!(taken(start + Duration::from_mins(150)), 2);
    assert_eq!(taken(start + Duration::from_hours(72)), 24);
}

#[test]
fn used_tokens_stay_used_when_the_limit_changes() {
    let now = Instant::now();
    for (amount, left) in [(30, 20), (5, 0)] {
        let mut groups = TokenBucket::daily(24, now);
        assert_eq!(groups.take(10, now), Ok(()));
        groups.change_to(TokenBucket::daily(amount, now));
        let taken = (0..100).filter(|_| groups.take(1, now).is_ok()).count();
        assert_eq!(taken, left);
        assert!(groups.is_full(now + Duration::from_hours(24)));
    }
}

#[test]
fn large_messages_take_more_tokens() {
    let start = Instant::now();
    let mut rate = TokenBucket::new((10, 16), start);
    assert_eq!(rate.take(12, start), Ok(()));
    assert_eq!(rate.take(12, start), Err(Duration::from_millis(800)));
    let later = start + Duration::from_millis(800);
    assert_eq!(rate.take(12, later), Ok(()));
    // A full bucket allows even a message that costs more than the burst.
    let full = later + Duration::from_secs(2);
    assert_eq!(rate.take(1_000, full), Ok(()));
}
