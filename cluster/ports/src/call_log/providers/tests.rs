use super::*;

#[test]
fn outsiders_are_counted_in_a_row_and_are_no_failure_of_the_provider() {
    let log = ProviderLog::default();
    let turned_away = || log.last_groups()["company"].turned_away;
    let groups = vec!["é".repeat(GROUP_BYTES_MAX); GROUPS_MAX + 1];
    for now_ms in 1..=3 {
        log.vouched("company", now_ms, Some(&groups), false);
    }
    assert_eq!(turned_away(), 3);
    assert!(log.last_calls().is_empty());
    let kept = log.last_groups()["company"].groups.clone().unwrap();
    assert_eq!((kept.len(), kept[0].len()), (GROUPS_MAX, GROUP_BYTES_MAX));
    log.vouched("company", 9, None, true);
    log.vouched("company", 10, None, false);
    assert_eq!(turned_away(), 1);
}
