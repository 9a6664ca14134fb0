use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::{Door, Place, Visit, VisitKind, Visited};
use folkmoot_wire::{Code, limits};

use super::{Meetings, check};

const METRE: f64 = 1.0 / 111_195.0;

fn at(north: f64) -> Place {
    Place {
        latitude: 52.5 + north * METRE,
        longitude: 13.4,
        accuracy: 0.0,
    }
}

fn visit(user: &str, place: Place) -> Visit {
    Visit {
        issuer: "app".into(),
        digits: "4711".into(),
        place: Some(place),
        user: Bytes::copy_from_slice(user.as_bytes()),
        name: user.to_uppercase(),
        door: Some(Door {
            group: Bytes::copy_from_slice(user.as_bytes()),
            secret: Bytes::from_static(b"secret"),
        }),
        ..Visit::default()
    }
}

fn names(seen: &Visited) -> Vec<&str> {
    let people = &seen.meeting.as_ref().unwrap().people;
    people.iter().map(|one| one.name.as_str()).collect()
}

fn group(seen: &Visited) -> &[u8] {
    &seen.door.as_ref().unwrap().group
}

#[test]
fn people_meet_who_are_close_and_type_the_same() {
    let (mut meetings, now) = (Meetings::default(), Duration::ZERO);
    let mut go = |visit| meetings.visit(visit, now).unwrap();
    assert!(names(&go(visit("ann", at(0.0)))).is_empty());
    let bob = go(visit("bob", at(49.0)));
    assert_eq!((names(&bob), group(&bob)), (vec!["ANN"], &b"ann"[..]));
    // The meeting is where Ann is, and does not reach further with each person.
    assert!(names(&go(visit("carl", at(-51.0)))).is_empty());
    assert!(names(&go(visit("dora", at(200.0)))).is_empty());
    let other_digits = Visit {
        digits: "4712".into(),
        ..visit("eve", at(0.0))
    };
    assert!(names(&go(other_digits)).is_empty());
    let other_issuer = Visit {
        issuer: "other".into(),
        ..visit("finn", at(0.0))
    };
    assert!(names(&go(other_issuer)).is_empty());
    // Carl's meeting is nearer, but Ann stays in her own.
    let ann = go(visit("ann", at(-30.0)));
    assert_eq!((names(&ann), group(&ann)), (vec!["BOB"], &b"ann"[..]));
    assert_eq!(ann.meeting.unwrap().count, 2);
}

#[test]
fn the_inaccuracy_of_positions_counts_up_to_fifty_metres() {
    let with = |north, accuracy| Place {
        accuracy,
        ..at(north)
    };
    let meet = |one, other| {
        let mut meetings = Meetings::default();
        meetings.visit(visit("ann", one), Duration::ZERO).unwrap();
        let seen = meetings.visit(visit("bob", other), Duration::ZERO);
        names(&seen.unwrap()) == ["ANN"]
    };
    assert!(meet(with(0.0, 15.0), with(79.0, 15.0)));
    assert!(!meet(with(0.0, 15.0), with(81.0, 15.0)));
    assert!(meet(with(0.0, 900.0), with(99.0, 900.0)));
    assert!(!meet(with(0.0, 900.0), with(101.0, 900.0)));
    // The date line, and the poles.
    let place = |latitude, longitude| Place {
        latitude,
        longitude,
        accuracy: 0.0,
    };
    assert!(meet(place(-17.0, 180.0), place(-17.0, -179.9998)));
    assert!(meet(place(90.0, 10.0), place(89.9999, -120.0)));
    assert!(!meet(place(-17.0, 180.0), place(-17.0, -179.999)));
}

#[test]
fn people_who_go_disappear_and_members_of_the_group_stay() {
    let mut meetings = Meetings::default();
    let mut go = |kind: VisitKind, user, after| {
        let visit = Visit {
            kind: kind as i32,
            ..visit(user, at(0.0))
        };
        meetings.visit(visit, Duration::from_secs(after)).unwrap()
    };
    go(VisitKind::Stay, "ann", 0);
    go(VisitKind::Stay, "bob", 0);
    go(VisitKind::Leave, "ann", 1);
    assert!(names(&go(VisitKind::Stay, "bob", 1)).is_empty());
    let entered = go(VisitKind::Enter, "bob", 2);
    assert_eq!(group(&entered), b"ann");
    // Bob does not ask any more.
    go(VisitKind::Leave, "bob", 3);
    let carl = go(VisitKind::Stay, "carl", 100);
    assert_eq!((names(&carl), group(&carl)), (vec!["BOB"], &b"ann"[..]));
    assert!(carl.meeting.unwrap().people[0].entered);
    assert_eq!(names(&go(VisitKind::Stay, "dora", 111)), ["BOB"]);
    // After three minutes the group is closed, and the digits are free.
    let eve = go(VisitKind::Stay, "eve", 182);
    assert_eq!((names(&eve), group(&eve)), (vec![], &b"eve"[..]));
    assert!(meetings.tidy_all(Duration::from_secs(190)));
    assert!(!meetings.tidy_all(Duration::from_secs(193)));
    assert_eq!(meetings.people, 0);
}

#[test]
fn a_full_meeting_admits_nobody_else() {
    let (mut meetings, now) = (Meetings::default(), Duration::ZERO);
    let mut go = |n: u32| meetings.visit(visit(&n.to_string(), at(0.0)), now);
    for n in 0..limits::MEETING_PEOPLE {
        go(n).unwrap();
    }
    assert_eq!(
        go(limits::MEETING_PEOPLE).unwrap_err().code,
        Code::GroupFull
    );
    let seen = go(7).unwrap().meeting.unwrap();
    assert_eq!(seen.count, limits::MEETING_PEOPLE);
    assert_eq!(seen.people.len(), limits::MEETING_SHOWN);
}

#[test]
fn wrong_digits_and_places_are_refused() {
    for digits in ["", "471", "47111", "47 1", "４711", "abcd"] {
        assert_eq!(
            check(digits, Some(&at(0.0))).unwrap_err().code,
            Code::Invalid
        );
    }
    let place = |latitude, longitude, accuracy| Place {
        latitude,
        longitude,
        accuracy,
    };
    let wrong = [
        place(f64::NAN, 0.0, 0.0),
        place(0.0, f64::INFINITY, 0.0),
        place(91.0, 0.0, 0.0),
        place(0.0, -181.0, 0.0),
        place(0.0, 0.0, f64::NAN),
        place(0.0, 0.0, -1.0),
        place(0.0, 0.0, 10_000.0),
    ];
    for place in wrong {
        assert_eq!(check("4711", Some(&place)).unwrap_err().code, Code::Invalid);
    }
    assert!(check("4711", None).is_err());
    assert!(check("0000", Some(&at(0.0))).is_ok());
}
