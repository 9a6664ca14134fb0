use super::*;

#[test]
fn each_key_has_a_burst_and_then_a_rate_that_can_change() {
    let (limits, start) = (KeyLimits::new(200), Instant::now());
    let send = |name: &str, at| {
        (0..6_000)
            .filter(|_| limits.take(name.into(), at).is_ok())
            .count()
    };
    assert_eq!(send("shop", start), 1_000);
    limits.set_rate(200);
    assert_eq!(send("shop", start), 0);
    assert_eq!(send("shop", start + Duration::from_secs(1)), 200);
    assert_eq!(send("forum", start), 1_000);
    limits.set_rate(1_000);
    assert_eq!(send("forum", start), 5_000);
    assert_eq!(send("forum", start + Duration::from_secs(1)), 1_000);
}
