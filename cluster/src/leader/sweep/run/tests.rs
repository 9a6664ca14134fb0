use folkmoot_wire::{GroupId, RegionId, Slot};

use super::{GroupWork, SweepValue, check_archives, last_ms};

#[test]
fn a_swept_group_waits_for_its_archive() {
    let group = GroupId::new(RegionId(1), Slot(2), [3; 11]);
    for waits_for_archive in [false, true] {
        let place = GroupWork {
            unread: Some(0),
            waits_for_archive,
            ..GroupWork::default()
        };
        assert_eq!(place.is_done(), !waits_for_archive);
        let checked = check_archives(&[(group, place)].into());
        assert_eq!(checked.is_err(), waits_for_archive);
    }
}

#[test]
fn only_an_erasure_reaches_messages_long_after_its_start() {
    for (erases, is_disabled) in [(false, false), (false, true), (true, true)] {
        let sweep = SweepValue {
            erases,
            begun_ms: 100_000,
            ..SweepValue::default()
        };
        let last = last_ms(&sweep, is_disabled);
        assert!(last >= sweep.begun_ms);
        assert_eq!(last > 110_000, erases);
    }
}
