use super::{PersonValue, kinds, waits_for_owner};

#[test]
fn only_an_enabled_applicant_whose_time_has_ended_waits_for_an_owner() {
    for (kind, until_ms, disabled, waits) in [
        (kinds::APPLICANT, 5, false, true),
        (kinds::APPLICANT, 5, true, false),
        (kinds::APPLICANT, 0, false, false),
        (kinds::APPLICANT, 11, false, false),
        (kinds::GUEST, 5, false, false),
    ] {
        let person = PersonValue {
            kind: kind.to_owned(),
            until_ms,
            disabled,
            ..PersonValue::default()
        };
        assert_eq!(waits_for_owner(&person, 10), waits, "{person:?}");
    }
}
