use folkmoot_wire::proto::Floor;

use super::*;

#[test]
fn only_a_floor_or_a_removed_group_proves_a_deletion() {
    assert_eq!(why_absent(None, false, 200), Some(LastEntry::Lost));
    for (floor, seq, is_dissolved, expected) in [
        (199, 200, false, None),
        (0, 300, true, None),
        (200, 300, false, Some(LastEntry::Deleted)),
        (299, 300, true, Some(LastEntry::Deleted)),
        // These were rolled back.
        (49, 50, false, Some(LastEntry::Lost)),
        (0, 50, true, Some(LastEntry::Lost)),
        (49, 50, true, Some(LastEntry::Deleted)),
    ] {
        let floor = Some(Floor {
            seq: floor,
            ..Floor::default()
        });
        let head = Head {
            seq,
            floor,
            ..Head::default()
        };
        assert_eq!(why_absent(Some(&head), is_dissolved, 200), expected);
    }
}
