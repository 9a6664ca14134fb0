use folkmoot_wire::{RegionId, Slot};

use super::*;

fn group(number: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(2), [number; 11])
}

fn at(seq: u64) -> Position {
    Position::default().at_least(seq)
}

fn listed(number: u8, head: Option<u64>) -> Listed {
    Listed {
        group: group(number),
        joined: Some(1),
        head: head.map(at),
    }
}

fn turns(schedule: &mut Schedule, now: Instant) -> Vec<GroupId> {
    std::iter::from_fn(|| Some(schedule.next_fetch(now)?.group)).collect()
}

#[test]
fn a_busy_group_waits_behind_the_others() {
    let (mut schedule, now) = (Schedule::default(), Instant::now());
    for number in 0..=FETCHES as u8 {
        schedule.add(listed(number, Some(500)), now);
    }
    assert_eq!(turns(&mut schedule, now).len(), FETCHES);
    schedule.finished(group(0), at(50), 500, now);
    schedule.finished(group(1), at(500), 500, now);
    schedule.finished(group(2), at(500), 500, now);
    assert_eq!(turns(&mut schedule, now), [group(FETCHES as u8), group(0)]);
}

#[test]
fn the_groups_of_an_unreachable_region_hold_no_other_up() {
    let (mut schedule, now) = (Schedule::default(), Instant::now());
    for number in 0..100 {
        schedule.add(listed(number, None), now);
    }
    assert_eq!(turns(&mut schedule, now).len(), DOUBTFUL_FETCHES);
    assert_eq!(schedule.wake_at(), None);
    schedule.add(listed(200, Some(5)), now);
    schedule.changed(group(50), Some(at(5)));
    assert_eq!(turns(&mut schedule, now), [group(200), group(50)]);
}

#[test]
fn an_older_list_does_not_hide_a_bump() {
    let (mut schedule, now) = (Schedule::default(), Instant::now());
    schedule.add(listed(1, Some(5)), now);
    turns(&mut schedule, now);
    schedule.changed(group(1), Some(at(6)));
    schedule.add(listed(1, Some(5)), now);
    schedule.finished(group(1), at(5), 5, now);
    assert_eq!(schedule.next_fetch(now).expect("a turn").head, None);
}

#[test]
fn entries_that_come_after_their_head_are_fetched_after_a_pause() {
    let (mut schedule, now) = (Schedule::default(), Instant::now());
    schedule.add(listed(1, Some(6)), now);
    for _ in 0..2 {
        assert_eq!(turns(&mut schedule, now), [group(1)]);
        schedule.finished(group(1), at(5), 5, now);
    }
    assert_eq!(turns(&mut schedule, now), []);
    assert_eq!(turns(&mut schedule, now + RETRY.base), [group(1)]);
}

#[test]
fn a_group_that_returns_during_its_turn_gets_no_second_one_beside_it() {
    let (mut schedule, now) = (Schedule::default(), Instant::now());
    schedule.add(listed(1, Some(5)), now);
    turns(&mut schedule, now);
    schedule.remove(group(1));
    schedule.add(listed(1, Some(8)), now);
    assert_eq!(turns(&mut schedule, now), []);
    schedule.finished(group(1), at(5), 5, now);
    assert_eq!(turns(&mut schedule, now), [group(1)]);
}

#[test]
fn a_region_that_fails_with_many_due_groups_makes_room() {
    let (mut schedule, now) = (Schedule::default(), Instant::now());
    for number in 0..100 {
        schedule.add(listed(number, Some(5)), now);
    }
    let healthy = GroupId::new(RegionId(2), Slot(2), [0; 11]);
    schedule.add(
        Listed {
            group: healthy,
            ..listed(0, Some(5))
        },
        now,
    );
    for group in turns(&mut schedule, now) {
        schedule.failed(group, now);
        schedule.postpone_region_of(group);
    }
    let next = turns(&mut schedule, now);
    assert_eq!((next[0], next.len()), (healthy, FETCHES));
}

#[test]
fn groups_that_are_set_aside_hold_no_other_up_and_continue_where_they_were() {
    let (mut schedule, now) = (Schedule::default(), Instant::now());
    for number in 0..=FETCHES as u8 {
        schedule.add(listed(number, Some(5)), now);
    }
    for group in turns(&mut schedule, now) {
        schedule.set_aside(group, at(2));
    }
    schedule.changed(group(0), Some(at(6)));
    assert_eq!(turns(&mut schedule, now), [group(FETCHES as u8)]);
    schedule.resume(group(0));
    let fetch = schedule.next_fetch(now).expect("a turn");
    assert_eq!((fetch.group, fetch.position), (group(0), Some(at(2))));
}
