use super::*;

#[test]
fn the_later_of_two_calls_in_one_millisecond_counts() {
    let log = CallLog::default();
    log.note("a", 5, None);
    log.note("a", 5, Some("refused"));
    log.note("b", 5, Some(&"é".repeat(ERROR_MAX)));
    log.note("b", 5, None);
    let [(_, a), (_, b)] = &log.range(..)[..] else {
        panic!("two systems");
    };
    assert!(a.error_ms > a.success_ms && b.success_ms > b.error_ms);
    assert_eq!((a.error.as_str(), b.error.len()), ("refused", ERROR_MAX));
}

#[test]
fn the_log_is_bounded() {
    let log = CallLog::default();
    (0..=SYSTEMS_MAX).for_each(|system| log.note(system, 1, None));
    assert_eq!(log.range(..).len(), SYSTEMS_MAX);
}
