use super::*;

#[test]
fn only_lists_that_now_count_withdraw_a_waiting_report() {
    let action_of = |name: &str| match name {
        "counts" => Some(Action::Count),
        "reports" => Some(Action::Report),
        _ => None,
    };
    for (lists, by_check, expected) in [
        (&["counts"][..], false, true),
        (&["removed"], false, false),
        (&["counts", "reports"], false, false),
        (&["counts"], true, false),
        (&[], true, false),
    ] {
        let report = RuleReport {
            lists: lists.iter().map(ToString::to_string).collect(),
            by_check,
            ..RuleReport::default()
        };
        assert_eq!(is_withdrawn(&report, action_of), expected, "{lists:?}");
    }
}
