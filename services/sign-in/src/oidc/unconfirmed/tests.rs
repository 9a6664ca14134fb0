use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn failures_count_only_while_the_provider_confirms_others() {
    let (all, user) = (
        Unconfirmed::default(),
        UserId::new(RegionId(1), Slot(1), [1; 11]),
    );
    let fail =
        |confirmed_ms, now_ms| all.note_failure(("dex", user), confirmed_ms, now_ms, now_ms + 5);
    assert!((10..100).all(|now_ms| !fail(9, now_ms)), "an outage");
    assert!(!fail(100, 101) && !fail(100, 102));
    assert_eq!(all.people(102)["dex"], [user]);
    assert!(fail(103, 104));

    all.forget("dex", user);
    assert!(!fail(105, 106) && !fail(107, 108));
    assert!(all.people(113).is_empty());
}
