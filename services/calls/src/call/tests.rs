use folkmoot_wire::limits::calls::{SEAT_KEPT, VIEWED};
use folkmoot_wire::proto::OwnSignals;
use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::seat::SentView;

/// A seat without a connection, of which 500 would take seconds.
fn add(call: &mut Call, user: usize, now: Instant) -> Result<u64, Code> {
    let mut unique = [0; 11];
    unique[..2].copy_from_slice(&(user as u16).to_be_bytes());
    let rights = Rights {
        may_send: true,
        rank: 2,
        is_admin: false,
    };
    let index = call.add_seat(UserId::new(RegionId(1), Slot(1), unique), rights, true, now);
    index
        .map(|index| call.seats[index].number)
        .map_err(|fault| fault.code)
}

#[test]
fn a_call_and_a_user_have_only_so_many_seats() {
    let now = Instant::now();
    let mut call = Call::new(Users::default(), now);
    let users = [0; SEATS_OF_USER].into_iter().chain(1..).take(SEATS);
    let seats: Vec<_> = users
        .map(|user| add(&mut call, user, now).unwrap())
        .collect();
    assert_eq!(add(&mut call, SEATS, now), Err(Code::GroupFull));
    add(&mut call, 0, now).unwrap();
    assert_eq!(
        (
            call.seats(),
            call.index_of(seats[0]),
            call.index_of(seats[1])
        ),
        (SEATS, None, Some(0))
    );
}

#[test]
fn a_large_call_shows_the_own_seat_and_raised_hands_in_their_order() {
    let now = Instant::now();
    let mut call = Call::new(Users::default(), now);
    let seats: Vec<_> = (0..200)
        .map(|user| add(&mut call, user, now).unwrap())
        .collect();
    call.seats[199].set_signals(OwnSignals {
        hand: true,
        ..OwnSignals::default()
    });
    call.send_views(now);
    let state = SentView {
        version: 0,
        own: [false; 5],
        may_send: true,
        is_admin: false,
        muted: 0,
    };
    let view = call.view_of(150, state, now);
    let shown: Vec<_> = view.people.iter().map(|person| person.seat).collect();
    assert_eq!(
        shown,
        [&seats[..VIEWED - 2], &[seats[150], seats[199]]].concat()
    );
    assert_eq!(view.seats, 200);
}

#[test]
fn a_silent_seat_becomes_free_and_the_empty_call_sleeps() {
    let now = Instant::now();
    let mut call = Call::new(Users::default(), now);
    add(&mut call, 1, now).unwrap();
    call.run(Load::Light, now + SEAT_KEPT - PLAN_EVERY);
    assert!(call.roster(now).people[0].reconnecting && call.wake.is_some());
    call.run(Load::Light, now + SEAT_KEPT);
    assert_eq!((call.seats(), call.wake), (0, None));
}

#[test]
fn a_user_has_only_so_many_seats_in_all_calls() {
    let (now, users) = (Instant::now(), Users::default());
    let mut calls = [(); NODE_SEATS_OF_USER].map(|()| Call::new(users.clone(), now));
    for seat in 0..NODE_SEATS_OF_USER {
        add(&mut calls[seat / SEATS_OF_USER], 1, now).unwrap();
    }
    let [first, .., last] = &mut calls;
    // This one replaces a seat.
    add(first, 1, now).unwrap();
    assert_eq!(add(last, 1, now), Err(Code::TooManyRequests));
    add(last, 2, now).unwrap();
    first.run(Load::Light, now + SEAT_KEPT);
    add(last, 1, now).unwrap();
}
