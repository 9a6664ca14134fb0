use super::*;

#[test]
fn a_debt_delays_the_next_request() {
    let start = Instant::now();
    let mut work = WorkTime::new(Duration::from_millis(200), 2.0, start);
    work.charge(Duration::from_millis(400));
    assert_eq!(work.debt(start), None);
    work.charge(Duration::from_millis(100));
    let wait = work.debt(start).expect("in debt");
    assert_eq!(wait.as_millis(), 500);
    assert_eq!(work.debt(start + wait + Duration::from_millis(1)), None);
    assert!(!work.is_full(start + wait));
    assert!(work.is_full(start + Duration::from_secs(3)));
}
