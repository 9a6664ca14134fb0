use super::*;

#[test]
fn the_oldest_hold_counts_until_it_is_dropped_or_a_day_old() {
    let (mut holds, start) = (Holds::default(), Instant::now());
    let later = start + SHARED;
    let (first, shared) = (holds.hold(start), holds.hold(start + SHARED / 2));
    let _second = holds.hold(later);
    drop(first);
    assert_eq!(holds.oldest(later), Some(start));
    drop(shared);
    assert_eq!(holds.oldest(later), Some(later));
    assert_eq!(holds.oldest(later + KEEP), None);
}

#[test]
fn holds_that_end_at_once_do_not_pile_up() {
    let (mut holds, start) = (Holds::default(), Instant::now());
    let _old = holds.hold(start);
    for _ in 0..10 {
        drop(holds.hold(start + SHARED));
    }
    assert_eq!(holds.0.len(), 2);
}

#[test]
fn news_are_finished_when_no_user_has_their_ticket() {
    let (mut tickets, now) = (Tickets::default(), Instant::now());
    assert_eq!(tickets.ask(7, now), None);
    let (ticket, _other) = (tickets.add(7, now), tickets.add(8, now));
    let later = now + ABANDONED;
    assert_eq!(tickets.ask(7, later), Some(false));
    tickets.forget_abandoned(later);
    drop(ticket);
    assert_eq!(tickets.ask(7, later), Some(true));
    assert!(tickets.0.is_empty());
}

#[test]
fn news_that_a_former_leader_gave_up_does_not_count_as_finished() {
    let (mut tickets, now) = (Tickets::default(), Instant::now());
    let (given_up, done) = (tickets.add(7, now), tickets.add(8, now));
    tickets.cancel(&[given_up]);
    drop(done);
    assert_eq!(tickets.ask(7, now), None);
    assert_eq!(tickets.ask(8, now), Some(true));
}
