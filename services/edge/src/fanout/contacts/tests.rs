use super::*;

#[test]
fn only_a_withdrawal_or_an_erasure_ends_a_friendship() {
    let half = |wants| ContactHalf {
        wants,
        ..ContactHalf::default()
    };
    for (mine, theirs, expected) in [
        (None, None, false),
        (Some(true), None, false),
        (None, Some(true), false),
        (Some(true), Some(true), false),
        (Some(false), Some(true), true),
        (Some(true), Some(false), true),
    ] {
        let value = ContactValue {
            mine: mine.map(half),
            theirs: theirs.map(half),
            remark_hlc: 1,
            ..ContactValue::default()
        };
        assert_eq!(may_have_ended(&value), expected, "{mine:?} {theirs:?}");
    }
    let erased = ContactValue {
        changed: 1,
        ..ContactValue::default()
    };
    assert!(may_have_ended(&erased));
}
