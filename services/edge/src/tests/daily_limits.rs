//! What a user may do in a day, and which requests count as messages.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    CreateGroup, EndPoll, EnterMeeting, FindUser, Kind, OpenDirect, ReactTo, SetCard,
    UpdateContact, VoteIn,
};
use folkmoot_wire::{Code, GroupId};
use tokio::time::sleep;

use super::client::{Client, error, text};
use super::receipts::raise_apply_version;
use super::world::World;
use crate::{DailyLimits, EdgeOptions, UserLimits};

async fn limited(limit: impl FnOnce(&mut UserLimits)) -> (Arc<World>, Client, Client) {
    let mut options = EdgeOptions::default();
    limit(&mut options.user_limits);
    let world = World::with(options);
    let ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let eve = Client::connect(&world, "eve").await;
    (world, ann, eve)
}

fn refusal(body: Body) -> Option<Code> {
    matches!(body, Body::Error(_)).then(|| error(body).0)
}

async fn add(adder: &mut Client, group: GroupId, user: &Client) -> Option<Code> {
    let mut add = adder.entry(group, Kind::Join, Bytes::new());
    add.subject = user.user();
    refusal(adder.call(Request::Send(add)).await)
}

async fn add_to_new_group(adder: &mut Client, user: &Client) -> Option<Code> {
    let group = adder.create("buy now", |_| {}).await;
    add(adder, group, user).await
}

#[tokio::test(start_paused = true)]
async fn all_strangers_together_add_a_user_only_a_few_times() {
    let (world, mut ann, mut eve) = limited(|limits| limits.daily.added = 2).await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = bob.create("tea", |_| {}).await;
    // Neither refusals nor repetitions count.
    for _ in 0..3 {
        assert_eq!(add(&mut eve, group, &ann).await, Some(Code::NotFound));
        assert_eq!(add(&mut bob, group, &ann).await, None);
    }
    assert_eq!(add_to_new_group(&mut eve, &ann).await, None);
    assert_eq!(
        add_to_new_group(&mut eve, &ann).await,
        Some(Code::Forbidden)
    );
    assert_eq!(
        add_to_new_group(&mut bob, &ann).await,
        Some(Code::Forbidden)
    );
    let befriend = |other: Bytes| {
        Request::UpdateContact(UpdateContact {
            user: other,
            friend: Some(true),
            ..UpdateContact::default()
        })
    };
    ann.call(befriend(bob.user())).await;
    bob.call(befriend(ann.user())).await;
    assert_eq!(add_to_new_group(&mut bob, &ann).await, None);
}

#[tokio::test(start_paused = true)]
async fn a_user_adds_only_a_limited_number_of_strangers() {
    let (world, ann, mut eve) = limited(|limits| limits.daily.adds = 1).await;
    let bob = Client::connect(&world, "bob").await;
    assert_eq!(add_to_new_group(&mut eve, &ann).await, None);
    assert_eq!(
        add_to_new_group(&mut eve, &bob).await,
        Some(Code::Forbidden)
    );
}

#[tokio::test(start_paused = true)]
async fn only_new_groups_count() {
    let (world, ann, mut eve) = limited(|limits| limits.daily.groups = 2).await;
    let open = |eve: &mut Client, peer: &Client| {
        Request::OpenDirect(OpenDirect {
            threads_apart: false,
            encrypted: false,
            peer: peer.user(),
            client_msg_id: eve.new_id(),
        })
    };
    let create = |eve: &mut Client| {
        Request::CreateGroup(CreateGroup {
            client_msg_id: eve.new_id(),
            ..CreateGroup::default()
        })
    };
    let (first, second) = (create(&mut eve), create(&mut eve));
    let (direct, again) = (open(&mut eve, &ann), open(&mut eve, &ann));
    for request in [first.clone(), first.clone(), direct, again, first] {
        assert_eq!(refusal(eve.call(request).await), None);
    }
    let other = open(&mut eve, &Client::connect(&world, "bob").await);
    for request in [second, other] {
        let refused = refusal(eve.call(request).await);
        assert_eq!(refused, Some(Code::TooManyRequests));
    }
}

#[tokio::test(start_paused = true)]
async fn the_bytes_of_a_user_are_limited_in_all_sessions() {
    let (world, mut ann, mut eve) = limited(|limits| limits.daily.bytes = 1_000_000).await;
    let group = eve.create("full", |_| {}).await;
    let large = "x".repeat(60_000);
    for _ in 0..16 {
        eve.say(group, &large).await;
    }
    let send = Request::Send(eve.entry(group, Kind::Message, text(&large)));
    drop(eve);
    let mut eve = Client::connect(&world, "eve").await;
    assert_eq!(refusal(eve.call(send).await), Some(Code::TooManyRequests));
    // A later message does not overtake the refused one.
    let small = Request::Send(eve.entry(group, Kind::Message, text("small")));
    assert_eq!(refusal(eve.call(small).await), Some(Code::TooManyRequests));
    ann.join(group, "ann").await;
}

#[tokio::test(start_paused = true)]
async fn waiting_a_minute_does_not_renew_the_look_ups_of_a_day() {
    let daily = DailyLimits {
        lookups: 3,
        ..DailyLimits::default()
    };
    let (_world, _ann, mut eve) = limited(|limits| limits.daily = daily).await;
    for expected in [None, None, None, Some(Code::TooManyRequests)] {
        let subject = "ann".into();
        let found = eve.call(Request::FindUser(FindUser { subject })).await;
        assert_eq!(refusal(found), expected);
        sleep(Duration::from_secs(61)).await;
    }
}

#[tokio::test(start_paused = true)]
async fn requests_that_commit_without_an_entry_count_as_messages() {
    for request in [
        Request::ReactTo(ReactTo::default()),
        Request::VoteIn(VoteIn::default()),
        Request::EndPoll(EndPoll::default()),
        Request::SetCard(SetCard::default()),
        Request::EnterMeeting(EnterMeeting::default()),
    ] {
        let (_world, _ann, mut eve) = limited(|limits| limits.sends = (1, 1)).await;
        let too_many = Some(Code::TooManyRequests);
        assert_ne!(refusal(eve.call(request.clone()).await), too_many);
        assert_eq!(refusal(eve.call(request).await), too_many);
    }
}
