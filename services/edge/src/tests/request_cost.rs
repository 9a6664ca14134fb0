//! The costs of requests in the quota of a user.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::Code;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Activate, Kind, Ping, Resume};
use tokio::time::Instant;

use super::client::{Client, error};
use super::world::World;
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
    assert!(matches!(pong, Body::Pong(_)));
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
