//! The costs of requests in the quota of a user.

use std::assert_matches;
use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::Code;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activate, ClientFrame, GetMessages, GetReactors, GetResponses, Kind, Ping, Resume,
};
use prost::Message;
use prost::encoding::{WireType, encode_key, encode_varint};
use tokio::time::Instant;

use super::client::{Client, error};
use super::world::World;
use crate::requests::table;
use crate::session::CONCURRENT_LARGE;
use crate::{EdgeOptions, UserLimits};

#[tokio::test(start_paused = true)]
async fn both_ways_to_change_a_profile_cost_the_same() {
    let world = World::with(EdgeOptions {
        user_limits: UserLimits {
            sends: (100, 100),
            ..UserLimits::default()
        },
        ..EdgeOptions::default()
    });
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    // Creating a group costs as much as several messages.
    tokio::time::advance(Duration::from_secs(2)).await;
    for fits in [true, true, false] {
        let change = ann.entry(group, Kind::Profile, Bytes::new());
        let answer = ann.call(Request::Send(change)).await;
        let too_many = |code| code == Code::TooManyRequests as u32;
        let refused = matches!(&answer, Body::Error(error) if too_many(error.code));
        assert_eq!(refused, !fits, "{answer:?}");
    }
}

/// An empty resume point takes two bytes in a frame, but many more after decoding.
#[tokio::test(start_paused = true)]
async fn a_long_list_counts_with_its_size_in_memory() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let start = Instant::now();
    *world.homes_unreachable.lock() = Some(Code::Unavailable.into());
    let waits = ann.ask_to_activate(group, u64::MAX, Bytes::new()).await;
    let groups = vec![Resume::default(); 100_000];
    let long = ann.ask(Request::Activate(Activate { groups })).await;
    let pong = ann.call(Request::Ping(Ping {})).await;
    assert_matches!(pong, Body::Pong(_));
    assert!(
        start.elapsed() > Duration::from_secs(1),
        "more is read while there is no room for the list"
    );
    let waited = ann
        .activated(waits)
        .await
        .error
        .expect("there is no such entry");
    assert_eq!(waited.code, Code::NotHere as u32);
    assert_eq!(error(ann.answer(long).await).0, Code::Invalid);
}

/// The request with this number, in which `field` occurs `times` times with an empty value.
fn with_repeated(number: u32, field: u32, kind: WireType, times: usize) -> Option<Request> {
    let mut item = Vec::new();
    encode_key(field, kind, &mut item);
    item.push(0);
    let mut frame = Vec::new();
    encode_key(number, WireType::LengthDelimited, &mut frame);
    encode_varint((item.len() * times) as u64, &mut frame);
    frame.extend(item.repeat(times));
    ClientFrame::decode(&frame[..]).ok()?.request
}

/// Tries all fields of all requests, so that it also finds the lists of future requests.
#[test]
fn every_list_of_a_request_counts_as_memory() {
    const ITEMS: usize = 100;
    let (mut lists, mut uncounted) = (0, Vec::new());
    for (number, field) in (2..256).flat_map(|number| (1..32).map(move |field| (number, field))) {
        for kind in [WireType::Varint, WireType::LengthDelimited] {
            let request = with_repeated(number, field, kind, ITEMS);
            // A field that is no list keeps only its last value.
            let Some(request) = request.filter(|request| request.encoded_len() >= ITEMS) else {
                continue;
            };
            lists += 1;
            if table::needs(&request).list_bytes < ITEMS * size_of::<u32>() {
                uncounted.push((number, field));
            }
        }
    }
    assert!(lists >= 15, "the test has found only {lists} lists");
    assert_eq!(uncounted, [], "the numbers of the request and its field");
}

#[tokio::test(start_paused = true)]
async fn a_session_makes_few_pages_of_messages_and_reactions_at_once() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let seq = ann.say(group, "hello").await;
    let group = group.to_bytes();
    *world.row_latency.lock() = Duration::from_secs(1);
    let requests = [
        Request::GetMessages(GetMessages {
            group: group.clone(),
            seqs: vec![seq],
            ..GetMessages::default()
        }),
        Request::GetResponses(GetResponses {
            group: group.clone(),
            from: seq,
            to: seq,
        }),
        Request::GetReactors(GetReactors {
            group,
            seq,
            ..GetReactors::default()
        }),
    ];
    for request in requests {
        let mut ids = Vec::new();
        for _ in 0..=CONCURRENT_LARGE {
            ids.push(ann.ask(request.clone()).await);
        }
        // The clock of this test stands still while anything can run.
        let mut rounds = BTreeSet::new();
        for id in ids {
            assert!(!matches!(ann.answer(id).await, Body::Error(_)));
            rounds.insert(Instant::now());
        }
        assert_eq!(rounds.len(), 2, "{request:?}");
    }
}
