use super::*;

#[test]
fn each_application_has_a_burst_and_then_a_rate() {
    let (limits, start) = (RateLimits::of_applications(), Instant::now());
    let send = |name: &str, at| {
        (0..5_000)
            .filter(|_| limits.take(name.into(), at).is_ok())
            .count()
    };
    assert_eq!(send("shop", start), 1_000);
    assert_eq!(
        limits.take("shop".into(), start),
        Err(Duration::from_millis(5))
    );
    assert_eq!(send("shop", start + Duration::from_secs(1)), 200);
    assert_eq!(send("forum", start), 1_000);
}
