//! Compressed answers.

use std::assert_matches;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{History, ServerFrame};
use folkmoot_wire::{GroupId, deflate, version};
use prost::Message;

use super::client::{Client, hello};
use super::world::World;

async fn newest(client: &mut Client, group: GroupId, limit: u32) -> Body {
    let history = History {
        group: group.to_bytes(),
        limit,
        backward: true,
        ..History::default()
    };
    client.call(Request::History(history)).await
}

#[tokio::test(start_paused = true)]
async fn only_large_answers_to_clients_with_the_feature_are_compressed() {
    let world = World::new();
    let mut older = Client::connect(&world, "ann").await;
    let group = older.create("tea", |_| {}).await;
    for _ in 0..20 {
        older.say(group, "Who would like some more tea?").await;
    }
    let mut asking = hello("ann");
    asking.features.push(version::DEFLATE.into());
    let (mut newer, welcome) = Client::hello(&world, asking).await;
    assert!(welcome.features.iter().any(|f| f == version::DEFLATE));

    let plain = newest(&mut older, group, 20).await;
    assert_matches!(plain, Body::Log(_));
    let body = Some(newest(&mut newer, group, 20).await);
    assert_matches!(body, Some(Body::Deflated(_)));
    let envelope = ServerFrame { id: 1, body }.encode_to_vec();
    let inflated = deflate::inflate(envelope.into()).unwrap();
    assert_eq!(ServerFrame::decode(inflated).unwrap().body, Some(plain));
    assert_matches!(newest(&mut newer, group, 1).await, Body::Log(_));
}
