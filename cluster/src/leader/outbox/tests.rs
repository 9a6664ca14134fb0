//! Deliveries to an unreachable region do not delay deliveries to others, and deliveries share
//! their acknowledgements.

use std::collections::BTreeSet;

use folkmoot_wire::{GroupId, RegionId, Slot};
use tokio::time::Instant;

use super::{ACKNOWLEDGE_AFTER, Acknowledged, Part, Progress, ROUND, part_of};

const GONE: Part = (RegionId(2), 0);

#[test]
fn only_complete_deliveries_are_acknowledged() {
    let gone = || BTreeSet::from([GONE]);
    let mut progress = Progress::default();
    assert_eq!(progress.record_page(10, BTreeSet::new()), []);
    assert_eq!((progress.read(), progress.delivered()), (10, 10));
    assert_eq!(progress.record_page(20, gone()), [GONE]);
    assert_eq!(progress.record_page(30, BTreeSet::new()), []);
    assert_eq!((progress.read(), progress.delivered()), (30, 10));
    // The part continues where it stopped, even if it refuses more meanwhile.
    assert_eq!(progress.record_page(40, gone()), []);
    assert_eq!(progress.behind(GONE), Some(10));
    progress.catch_up(GONE, 25);
    assert_eq!(
        (progress.behind(GONE), progress.delivered()),
        (Some(25), 25)
    );
    progress.catch_up(GONE, 40);
    assert_eq!((progress.behind(GONE), progress.delivered()), (None, 40));
}

/// A round skips a part that is behind. If the part catches up during the round, the skipped
/// deliveries still count as open.
#[test]
fn a_part_that_catches_up_during_a_round_misses_no_delivery() {
    let mut progress = Progress::default();
    progress.record_page(10, BTreeSet::from([GONE]));
    progress.catch_up(GONE, 10);
    assert_eq!(progress.behind(GONE), None);
    assert_eq!(progress.record_page(20, BTreeSet::from([GONE])), [GONE]);
    assert_eq!(
        (progress.behind(GONE), progress.delivered()),
        (Some(10), 10)
    );
}

#[test]
fn a_shard_that_is_gone_holds_up_its_own_slots_alone() {
    let part = |slot| part_of(&GroupId::new(RegionId(2), Slot(slot), [1; 11]));
    let mut progress = Progress::default();
    assert_eq!(
        progress.record_page(10, BTreeSet::from([part(0x0fff)])),
        [GONE]
    );
    assert_eq!(progress.behind(part(0)), Some(0));
    assert_eq!(progress.behind(part(0x1000)), None);
}

#[test]
fn the_deliveries_of_a_second_share_one_acknowledgement() {
    let (start, mut acknowledged) = (Instant::now(), Acknowledged::default());
    let mut sent = Vec::new();
    // Ten deliveries a second.
    for number in 1..=30_u32 {
        let now = start + ACKNOWLEDGE_AFTER / 10 * number;
        if acknowledged.is_due(number.into(), now) {
            acknowledged.advance(number.into());
            sent.push(number);
        }
    }
    assert_eq!(sent, [11, 22]);
    let due = acknowledged.due.expect("the last deliveries still wait");
    assert!(acknowledged.is_due(30, due));
    acknowledged.advance(30);
    assert!(!acknowledged.is_due(30, due + ACKNOWLEDGE_AFTER));
    assert_eq!(acknowledged.due, None, "an idle outbox sets no timer");
}

#[test]
fn a_full_round_and_an_awaited_delivery_are_acknowledged_at_once() {
    let (mut acknowledged, full) = (Acknowledged::default(), ROUND as u64);
    assert!(!acknowledged.is_due(full - 1, Instant::now()));
    assert!(acknowledged.is_due(full, Instant::now()));
    acknowledged.advance(full);
    assert!(!acknowledged.is_due(full + 1, Instant::now()));
    acknowledged.hurry();
    assert!(acknowledged.is_due(full + 1, Instant::now()));
}
