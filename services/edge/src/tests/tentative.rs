//! Tentative entries, which are in no log yet, and their outcomes.

use bytes::Bytes;
use folkmoot_ports::EdgePort;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Activate, EntryHeader, Hello, Resume, SealedEntry, Settled, Tentative};
use folkmoot_wire::{GroupId, limits};
use prost::Message;

use super::client::{Client, hello};
use super::world::World;

async fn with_tentatives(world: &std::sync::Arc<World>, subject: &str) -> Client {
    let mut hello: Hello = hello(subject);
    hello.features.push("tentative".into());
    Client::hello(world, hello).await.0
}

/// The next push with tentative entries or outcomes.
async fn next(client: &mut Client) -> Tentative {
    let pushed = client.push_of(|push| match push {
        Body::Tentative(tentative) => Some(tentative),
        _ => None,
    });
    pushed.await
}

fn settled(of: &Client) -> Settled {
    Settled {
        sender: of.user(),
        device: 1,
        client_msg_id: Bytes::from_static(&[7; 16]),
        seq: 9,
        ..Settled::default()
    }
}

fn entry(of: &Client) -> SealedEntry {
    let header = EntryHeader {
        sender: of.user(),
        ..EntryHeader::default()
    };
    SealedEntry {
        header: header.encode_to_vec().into(),
        ..SealedEntry::default()
    }
}

#[tokio::test(start_paused = true)]
async fn active_sessions_get_the_entries_and_the_sender_gets_the_outcome() {
    let world = World::new();
    let mut ann = with_tentatives(&world, "ann").await;
    let mut bob = with_tentatives(&world, "bob").await;
    let mut cat = with_tentatives(&world, "cat").await;
    let group: GroupId = ann.create("tea", |_| {}).await;
    ann.activate(group, 0, Bytes::new()).await;
    // Cat does not have the group active.
    world.edge().tentative(group, vec![entry(&cat)], Vec::new());
    world
        .edge()
        .tentative(group, Vec::new(), vec![settled(&cat)]);
    assert_eq!(next(&mut ann).await.entries, [entry(&cat)]);
    assert_eq!(next(&mut ann).await.settled, [settled(&cat)]);
    let received = next(&mut cat).await;
    assert_eq!(received.group, group.to_bytes());
    assert_eq!(
        (received.entries.len(), received.settled),
        (0, vec![settled(&cat)])
    );
    // Ann gets her outcome once, and bob gets only his own.
    world
        .edge()
        .tentative(group, Vec::new(), vec![settled(&ann)]);
    world
        .edge()
        .tentative(group, vec![entry(&bob)], vec![settled(&bob)]);
    assert_eq!(next(&mut ann).await.settled, [settled(&ann)]);
    assert_eq!(next(&mut ann).await.settled, [settled(&bob)]);
    let received = next(&mut bob).await;
    assert_eq!(
        (received.entries.len(), received.settled),
        (0, vec![settled(&bob)])
    );
}

/// The entries do not wait for room, and a request may name a group several times.
#[tokio::test(start_paused = true)]
async fn an_activation_sends_a_limited_number_of_entries_once() {
    let world = World::new();
    let mut ann = with_tentatives(&world, "ann").await;
    let group: GroupId = ann.create("tea", |_| {}).await;
    let long = |n: u8| SealedEntry {
        salt: Bytes::from(vec![n; 16]),
        body: Bytes::from(vec![n; 50_000]),
        ..entry(&ann)
    };
    let waiting: Vec<SealedEntry> = (0..80).map(long).collect();
    world.tentative.lock().insert(group, waiting.clone());
    let resume = Resume {
        group: group.to_bytes(),
        ..Resume::default()
    };
    let groups = vec![resume; 3];
    let asked = ann.ask(Request::Activate(Activate { groups })).await;
    ann.activated(asked).await;
    world
        .edge()
        .tentative(group, Vec::new(), vec![settled(&ann)]);
    let mut shown = Vec::new();
    loop {
        let pushed = next(&mut ann).await;
        shown.extend(pushed.entries);
        if !pushed.settled.is_empty() {
            break;
        }
    }
    assert_eq!(shown, waiting[..shown.len()]);
    let bytes = shown.len() * 50_000;
    assert!(bytes > 100_000 && bytes <= limits::SESSION_QUEUE_BYTES / 4);
}
