//! Groups made face to face.

use std::assert_matches;
use std::time::Duration;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{EnterMeeting, LeaveMeeting, Meet, Place};
use folkmoot_wire::{Code, Fault, GroupId, limits};

use super::client::{Client, error};
use super::receipts::raise_apply_version;
use super::world::World;

/// A place this many metres north of the others.
fn place(north: f64) -> Option<Place> {
    Some(Place {
        latitude: 31.2 + north / 111_195.0,
        longitude: 121.5,
        accuracy: 5.0,
    })
}

async fn meet(client: &mut Client, digits: &str, place: Option<Place>) -> Body {
    let digits = digits.into();
    client.call(Request::Meet(Meet { digits, place })).await
}

/// The number of other people whom the user sees.
async fn others(client: &mut Client, place: Option<Place>) -> usize {
    match meet(client, "4711", place).await {
        Body::Meeting(meeting) => meeting.people.len(),
        other => panic!("no meeting: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn people_nearby_see_each_other_until_they_leave() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let mut carl = Client::connect(&world, "carl").await;
    assert_eq!(others(&mut ann, place(0.0)).await, 0);
    assert_eq!(others(&mut bob, place(30.0)).await, 1);
    assert_eq!(others(&mut carl, place(200.0)).await, 0);
    assert_eq!(others(&mut ann, place(0.0)).await, 1);
    let leave = LeaveMeeting {
        digits: "4711".into(),
        place: place(30.0),
    };
    let left = bob.call(Request::LeaveMeeting(leave)).await;
    assert_matches!(left, Body::Ok(_));
    assert_eq!(others(&mut ann, place(0.0)).await, 0);
    let unreachable = Fault::from(Code::Unavailable);
    *world.homes_unreachable.lock() = Some(unreachable);
    let refused = meet(&mut ann, "4711", place(0.0)).await;
    assert_eq!(error(refused).0, Code::Unavailable);
}

#[tokio::test(start_paused = true)]
async fn nobody_can_try_all_digits_or_places() {
    let world = World::new();
    let mut eve = Client::connect(&world, "eve").await;
    for _ in 0..20 {
        // To stay is no new try.
        assert_eq!(others(&mut eve, place(0.0)).await, 0);
    }
    assert_eq!(others(&mut eve, place(1_000.0)).await, 0);
    for n in 2..limits::MEETINGS_PER_MINUTE {
        let tried = meet(&mut eve, &format!("{n:04}"), place(0.0)).await;
        assert_matches!(tried, Body::Meeting(_));
    }
    let (code, refusal) = error(meet(&mut eve, "1234", place(0.0)).await);
    assert_eq!(code, Code::TooManyRequests);
    tokio::time::sleep(Duration::from_millis(refusal.retry_after_ms)).await;
    let tried = meet(&mut eve, "1234", place(0.0)).await;
    assert_matches!(tried, Body::Meeting(_));
    let wrong = [
        ("12345", place(0.0)),
        ("1234", place(f64::NAN)),
        ("1234", None),
    ];
    for (digits, place) in wrong {
        let refused = meet(&mut eve, digits, place).await;
        assert_eq!(error(refused).0, Code::Invalid);
    }
}

async fn enter(client: &mut Client, north: f64) -> GroupId {
    let enter = EnterMeeting {
        digits: "4711".into(),
        place: place(north),
    };
    match client.call(Request::EnterMeeting(enter)).await {
        Body::GroupCreated(made) => GroupId::from_slice(&made.group).unwrap(),
        other => panic!("no group: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn people_enter_one_group_for_three_minutes() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let group = enter(&mut ann, 0.0).await;
    assert_eq!(enter(&mut ann, 0.0).await, group);
    tokio::time::sleep(limits::MEETING_OPEN - Duration::from_secs(1)).await;
    let mut bob = Client::connect(&world, "bob").await;
    assert_eq!(enter(&mut bob, 10.0).await, group);
    bob.say(group, "hello").await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    let mut carl = Client::connect(&world, "carl").await;
    assert_ne!(enter(&mut carl, 20.0).await, group);
}
