use folkmoot_wire::proto::Person;
use folkmoot_wire::{RegionId, Slot, UserId};
use futures_util::FutureExt;
use tokio::sync::broadcast;

use super::{FACE_AGE, FACES_MAX, Faces};
use crate::event::Events;

fn user(number: usize) -> UserId {
    let mut unique = [0; 11];
    unique[..8].copy_from_slice(&(number as u64).to_be_bytes());
    UserId::new(RegionId(1), Slot(1), unique)
}

fn person(number: usize, name: &str) -> Person {
    Person {
        user: user(number).to_bytes(),
        name: name.into(),
        ..Person::default()
    }
}

#[tokio::test(start_paused = true)]
async fn only_recent_faces_answer_lookups() {
    let faces = Faces::default();
    faces.take((0..=FACES_MAX).map(|n| person(n, "Ann")).collect());
    let (known, others) = faces.find(&[user(0), user(FACES_MAX)]);
    assert_eq!(known[&user(FACES_MAX)].name, "Ann");
    assert_eq!(others, [user(0)]);
    tokio::time::advance(FACE_AGE).await;
    assert!(faces.find(&[user(FACES_MAX)]).0.is_empty());
}

#[tokio::test]
async fn a_reader_learns_of_each_change_once() {
    let faces = Faces::default();
    faces.take(vec![person(1, "Ann"), person(2, "Bob")]);
    let (client, events) = broadcast::channel(1);
    let mut changes = faces.changes(Events::new(events));
    faces.take(vec![person(1, "Ann"), person(2, "Robert")]);
    let changed = changes.next().await.expect("a change");
    assert_eq!(changed.len(), 1);
    assert_eq!(changed[&user(2)].name, "Robert");
    faces.take(vec![person(2, "Robert")]);
    assert!(changes.next().now_or_never().is_none());
    drop(client);
    assert!(changes.next().await.is_none());
}
