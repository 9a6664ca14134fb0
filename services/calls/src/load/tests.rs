use super::*;

#[test]
fn an_allowance_passes_its_rate_and_no_more() {
    let now = Instant::now();
    let mut allowance = Allowance::new(80_000, now);
    let mut passed = |at| (0..100).filter(|_| allowance.take(1_000, at)).count();
    assert_eq!(
        [0, 500, 60_000].map(|ms| passed(now + Duration::from_millis(ms))),
        [10, 5, 10]
    );
}

#[test]
fn the_load_follows_the_counter() {
    let now = Instant::now();
    let mut meter = Meter::new(now);
    let loads =
        [(1, 69), (2, 139), (2, 999), (3, 224), (4, 500), (60, 600)].map(|(seconds, count)| {
            Load::of(
                meter.rate(now + Duration::from_secs(seconds), || count),
                100,
            )
        });
    assert_eq!(
        loads,
        [
            Load::Light,
            Load::High,
            Load::High,
            Load::VoicesOnly,
            Load::Full,
            Load::Light
        ]
    );
}
