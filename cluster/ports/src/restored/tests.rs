use folkmoot_wire::proto::Setting;

use super::*;

/// Whether a cluster with these settings was restored after the times 4 and 6.
fn is_restored(settings: &[(&str, &str)]) -> [bool; 2] {
    let settings = settings.iter().map(|&(key, value)| Setting {
        key: key.to_owned(),
        value: value.to_owned(),
    });
    let state = MetaState {
        settings: settings.collect(),
        ..MetaState::default()
    };
    [4, 6].map(|time_ms| is_restored_after(&state, time_ms))
}

#[test]
fn a_restore_without_a_time_can_have_been_at_any_time_before_the_upgrade() {
    let (restored, upgraded) = ((FIRST_NEW_NODE, "2"), (UPGRADED_TO_18, "5"));
    assert_eq!(is_restored(&[]), [false, false]);
    assert_eq!(is_restored(&[upgraded]), [false, false]);
    assert_eq!(is_restored(&[restored]), [true, true]);
    assert_eq!(is_restored(&[restored, upgraded]), [true, false]);
    assert_eq!(is_restored(&[restored, (RESTORED_AT, "5")]), [true, false]);
    let restored_again = [restored, upgraded, (RESTORED_AT, "7")];
    assert_eq!(is_restored(&restored_again), [true, true]);
}
