use super::{PersonValue, has_access};

#[test]
fn access_ends_with_a_disabling_or_with_its_time() {
    let has = |disabled, until_ms| {
        let person = PersonValue {
            disabled,
            until_ms,
            ..PersonValue::default()
        };
        has_access(&person, 1_000)
    };
    assert!(has(false, 0) && has(false, 1_001));
    assert!(!has(false, 1_000) && !has(true, 0));
}
