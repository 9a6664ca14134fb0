use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::Slot;

use super::*;

const REGION: RegionId = RegionId(1);

fn group(n: u8) -> GroupId {
    GroupId::new(REGION, Slot(u16::from(n)), [n; 11])
}

fn at(index: u64) -> Position {
    Position {
        index,
        generation: 1,
        term: 1,
        hlc: Hlc::from_parts(index, 0),
    }
}

fn news(index: u64, groups: &[(u8, u64)]) -> NewEntries {
    let one = |&(n, seq)| (group(n), (seq, seq));
    NewEntries {
        at: at(index),
        changes_heads: !groups.is_empty(),
        groups: groups.iter().map(one).collect(),
        rows: Vec::new(),
        arrived: Vec::new(),
    }
}

/// A consumer that has everything up to position 10.
fn caught_up() -> Backlog {
    let mut backlog = Backlog::new(REGION, Start::After(at(10)));
    backlog.scanned(None);
    backlog
}

#[test]
fn a_position_waits_for_all_entries_before_it() {
    let (mut backlog, now) = (caught_up(), Instant::now());
    for index in 11..=14 {
        backlog.add(&news(index, &[(1, index), (2, index)]));
    }
    let first = backlog.next(now).expect("a group");
    assert_eq!(first, (group(1), (11, 14)));
    assert_eq!(backlog.next(now), Some((group(2), (11, 14))));
    assert_eq!(backlog.next(now), None, "one delivery for each group");
    backlog.delivered(group(1), 15, now);
    assert_eq!(backlog.position_to_store(), None);
    backlog.delivered(group(2), 13, now);
    assert_eq!(backlog.position_to_store(), Some(at(12)));
    assert_eq!(backlog.status(), (2, 12));
    assert_eq!(backlog.next(now), Some((group(2), (13, 14))));
    backlog.delivered(group(2), 15, now);
    assert_eq!(backlog.position_to_store(), Some(at(14)));
    // The batch that keeps the position has no entries, and changes nothing.
    backlog.add(&news(15, &[]));
    assert_eq!(backlog.position_to_store(), None);
    assert_eq!(backlog.status(), (0, 0));
}

#[test]
fn a_postponed_group_holds_back_the_position_and_no_other_group() {
    let (mut backlog, now) = (caught_up(), Instant::now());
    let later = now + Duration::from_secs(600);
    backlog.add(&news(11, &[(1, 5)]));
    assert_eq!(backlog.next(now), Some((group(1), (5, 5))));
    backlog.passed(group(1), 5);
    backlog.postpone(group(1), later);
    backlog.add(&news(12, &[(1, 6), (2, 1)]));
    assert_eq!(backlog.next(now), Some((group(2), (1, 1))));
    backlog.delivered(group(2), 2, now);
    assert_eq!(backlog.next(now), None);
    assert_eq!(backlog.wakes_at(), Some(later));
    assert_eq!(backlog.position_to_store(), None);
    assert_eq!(backlog.next(later), Some((group(1), (5, 6))));
    backlog.delivered(group(1), 7, later);
    assert_eq!(backlog.position_to_store(), Some(at(12)));
}

#[test]
fn the_position_follows_a_head_that_changes_without_an_entry() {
    let mut backlog = caught_up();
    backlog.add(&NewEntries {
        changes_heads: true,
        ..news(11, &[])
    });
    assert_eq!(backlog.position_to_store(), Some(at(11)));
    assert_eq!(backlog.position_to_store(), None);
}

#[test]
fn a_scan_finds_what_the_news_did_not_say() {
    let (mut backlog, now) = (caught_up(), Instant::now());
    backlog.add(&news(11, &[(1, 5)]));
    backlog.record_lost_news();
    // An earlier entry of the group may be among the lost news.
    backlog.add(&news(13, &[(2, 8)]));
    assert_eq!(backlog.next(now), Some((group(1), (5, 5))));
    backlog.delivered(group(1), 6, now);
    assert_eq!(backlog.next(now), None);
    assert_eq!(backlog.position_to_store(), Some(at(11)));
    let scan = backlog.scan().expect("is necessary");
    assert_eq!(scan.start, Start::After(at(11)));
    backlog.found(group(2), (7, 8));
    backlog.scanned(None);
    assert_eq!(backlog.next(now), Some((group(2), (7, 8))));
    backlog.delivered(group(2), 9, now);
    assert_eq!(backlog.position_to_store(), Some(at(13)));
}

#[test]
fn during_a_scan_only_groups_behind_it_use_the_news() {
    let (mut backlog, now) = (Backlog::new(REGION, Start::After(at(10))), Instant::now());
    backlog.found(group(1), (3, 4));
    let reached = Place {
        region: REGION,
        group: group(1),
    };
    backlog.scanned(Some(folkmoot_storage::keys::successor(&reached.key())));
    backlog.add(&news(11, &[(1, 5), (2, 9)]));
    assert_eq!(backlog.next(now), Some((group(1), (3, 5))));
    assert_eq!(backlog.next(now), None);
    backlog.delivered(group(1), 6, now);
    assert_eq!(backlog.position_to_store(), None, "the scan has not ended");
    backlog.found(group(2), (8, 9));
    backlog.scanned(None);
    assert_eq!(backlog.next(now), Some((group(2), (8, 9))));
}

fn first_event(group: GroupId) -> EventPlace {
    EventPlace {
        group: group.to_bytes(),
        seq: 1,
        hlc: 7,
    }
}

fn refusal(group: GroupId, asked: Duration) -> Failure {
    Failure {
        event: Some(first_event(group)),
        error: "refused".into(),
        asked,
    }
}

/// The first of two events of each of these groups has failed once.
fn with_stuck_groups(groups: u8, now: Instant, asked: Duration) -> Backlog {
    let mut backlog = caught_up();
    for n in 1..=groups {
        backlog.add(&news(10 + u64::from(n), &[(n, 1), (n, 2)]));
        assert_eq!(backlog.next(now), Some((group(n), (1, 2))), "at once");
        backlog.failed(group(n), 1, now, refusal(group(n), asked), 0);
    }
    backlog
}

#[test]
fn a_dead_consumer_gets_few_repetitions_and_all_events_when_it_is_back() {
    let mut now = Instant::now();
    let mut backlog = with_stuck_groups(5, now, Duration::ZERO);
    for _ in 0..40 {
        assert_eq!(backlog.next(now), None);
        now = backlog.wakes_at().expect("tries again");
        let (group, _) = backlog.next(now).expect("one group tries");
        assert_eq!((backlog.next(now), backlog.wakes_at()), (None, None));
        backlog.failed(group, 1, now, refusal(group, Duration::ZERO), 0);
    }
    now = backlog.wakes_at().expect("tries again");
    let (back, _) = backlog.next(now).expect("one group tries");
    backlog.delivered(back, 3, now);
    let others = std::iter::from_fn(|| backlog.next(now)).count();
    assert_eq!(others, 4, "all others follow at once");
    assert!(
        backlog.position_to_store() < Some(at(12)),
        "they are not delivered"
    );
}

#[test]
fn repetitions_that_hang_delay_no_healthy_group() {
    let start = Instant::now();
    let mut backlog = with_stuck_groups(40, start, Duration::ZERO);
    let now = start + PAUSE_MAX;
    for (seq, hanging) in [(1, 1), (2, RETRIES_AT_ONCE - 1), (3, 0)] {
        assert_eq!(std::iter::from_fn(|| backlog.next(now)).count(), hanging);
        backlog.add(&news(50 + seq, &[(99, seq)]));
        assert_eq!(backlog.next(now), Some((group(99), (seq, seq))));
        backlog.delivered(group(99), seq + 1, now);
    }
}

#[test]
fn a_consumer_that_asks_several_groups_to_wait_gets_no_call_meanwhile() {
    let (now, asked) = (Instant::now(), Duration::from_secs(30));
    let mut backlog = with_stuck_groups(3, now, asked);
    backlog.add(&news(14, &[(4, 1)]));
    assert_eq!(backlog.next(now), None);
    assert_eq!(backlog.wakes_at(), Some(now + asked));
    let mut tried = std::iter::from_fn(|| backlog.next(now + asked));
    assert!(tried.any(|(one, _)| one == group(4)));
}

#[test]
fn a_skipped_event_ends_the_pause_of_its_group_only() {
    let now = Instant::now();
    let mut backlog = with_stuck_groups(150, now, Duration::ZERO);
    let (listed, all) = backlog.stuck();
    assert_eq!((listed.len(), all), (limits::HOOK_STUCK_LISTED, 150));
    assert_eq!((listed[0].attempts, listed[0].waiting), (1, 2));
    let event = first_event(group(2));
    backlog.skipped(&EventPlace {
        hlc: 6,
        ..event.clone()
    });
    assert_eq!(backlog.next(now), None, "that one was lost in a restore");
    backlog.skipped(&event);
    assert_eq!(backlog.next(now), Some((group(2), (1, 2))));
    backlog.skipped(&event);
    assert_eq!((backlog.next(now), backlog.stuck().1), (None, 149));
}

#[test]
fn a_skip_ends_the_wait_that_the_consumer_asked_for() {
    let now = Instant::now();
    let mut backlog = with_stuck_groups(3, now, Duration::from_hours(1));
    backlog.skipped(&first_event(group(2)));
    assert_eq!(backlog.next(now), Some((group(2), (1, 2))));
}

#[test]
fn unwanted_entries_do_not_show_that_a_consumer_is_back() {
    let now = Instant::now();
    let mut backlog = with_stuck_groups(3, now, Duration::ZERO);
    backlog.add(&news(14, &[(4, 1)]));
    assert_eq!(backlog.next(now), Some((group(4), (1, 1))));
    backlog.passed(group(4), 2);
    let repeated = std::iter::from_fn(|| backlog.next(now + PAUSE_MAX));
    assert_eq!(repeated.count(), 1);
}

#[test]
fn a_new_consumer_gets_a_position_although_nothing_happens() {
    let mut backlog = Backlog::new(REGION, Start::Since(1));
    assert_eq!(backlog.position_to_store(), None, "the scan has not ended");
    backlog.scanned(None);
    assert_eq!(backlog.position_to_store(), Some(Position::default()));
    backlog.add(&news(11, &[]));
    assert_eq!(backlog.position_to_store(), Some(at(11)));
    assert_eq!(backlog.position_to_store(), None);
}

#[test]
fn groups_that_fail_together_repeat_apart_and_not_before_the_consumer_wants() {
    let (mut backlog, now) = (caught_up(), Instant::now());
    let asked = Duration::from_secs(30);
    backlog.add(&news(11, &[(1, 1), (2, 1)]));
    for random in [700, 100] {
        let (group, _) = backlog.next(now).expect("a group");
        backlog.failed(group, 1, now, refusal(group, asked), random);
    }
    let first = backlog.wakes_at().expect("tries again");
    assert!(first >= now + asked);
    assert_eq!(backlog.next(first), Some((group(2), (1, 1))));
    assert_eq!(backlog.next(first), None);
}
