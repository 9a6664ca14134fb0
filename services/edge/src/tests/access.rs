//! Users whom the application disables, and sessions that it ends.

use std::assert_matches;
use std::sync::Arc;

use folkmoot_ports::{ClockPort, PlacementPort, ReadPort, WritePort};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::Code;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    ChangeInvite, CreateWebhook, MetaState, SetAccess, Setting, command, row,
};
use folkmoot_wire::row::RowKey;

use super::client::{Client, error, hello};
use super::fixtures::{EPOCH_MS, SECRET, token_from_admin_api, with_creator_as};
use super::receipts::raise_apply_version;
use super::world::World;
use crate::{Auth, Grant, SigningKey, issue};

async fn set(world: &Arc<World>, ann: &Client, disabled: Option<bool>, end_sessions: bool) {
    let set = command::Op::SetAccess(SetAccess {
        disabled,
        end_sessions,
        ..SetAccess::default()
    });
    let own = ann.user.unwrap().self_group();
    world.propose(own, set).await.unwrap();
}

/// The reason with which the edge ends the session.
async fn end(client: &mut Client) -> Code {
    loop {
        if let Body::Closing(closing) = client.push().await {
            return Code::from_u32(closing.code).unwrap();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_session_stores_the_sub_of_its_token() {
    let world = World::new();
    let ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    tokio::time::sleep(std::time::Duration::from_secs(5)).await;
    let row = world.row(ann.user.unwrap().self_group(), RowKey::Person);
    let value = row.await.unwrap().and_then(|row| row.value);
    assert_matches!(value, Some(row::Value::Person(person)) if person.sub == "ann");
}

#[tokio::test(start_paused = true)]
async fn a_disabled_user_loses_its_sessions_and_gets_no_new_ones() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let mut quiet = hello("ann");
    quiet.features.clear();
    let (mut other, _) = Client::hello(&world, quiet).await;
    set(&world, &ann, Some(true), false).await;
    assert_eq!(end(&mut ann).await, Code::UserDisabled);
    assert_eq!(end(&mut other).await, Code::UserDisabled);
    let refused = Client::try_hello(&world, hello("ann")).await.err();
    assert_eq!(refused.unwrap().code, Code::UserDisabled as u32);
    set(&world, &ann, Some(false), false).await;
    Client::connect(&world, "ann").await;
}

#[tokio::test(start_paused = true)]
async fn tokens_from_before_the_end_of_the_sessions_are_refused() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    tokio::time::sleep(std::time::Duration::from_secs(60)).await;
    set(&world, &ann, None, true).await;
    assert_eq!(end(&mut ann).await, Code::TokenExpired);
    for (issued_ms, accepted) in [
        (Some(EPOCH_MS + 1_000), false),
        (None, false),
        (Some(world.wall_ms()), true),
    ] {
        let grant = Grant {
            subject: "ann",
            issuer: "app",
            audience: "folkmoot",
            issued_ms,
            expires_ms: EPOCH_MS + 3_600_000,
            ..Grant::default()
        };
        let mut hello = hello("ann");
        hello.token = issue(&SigningKey::Hs256(SECRET.to_vec()), "k", &grant).unwrap();
        let answer = Client::try_hello(&world, hello).await;
        assert_eq!(answer.is_ok(), accepted);
    }
}

#[tokio::test(start_paused = true)]
async fn a_disabling_that_the_home_has_missed_ends_open_sessions() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let state = MetaState {
        disabling: vec![ann.user.unwrap().to_bytes()],
        ..MetaState::clone(world.placement().state())
    };
    *world.placement.lock() = Arc::new(Placement::new(Arc::new(state)));
    assert_eq!(end(&mut ann).await, Code::UserDisabled);
}

#[tokio::test(start_paused = true)]
async fn a_token_from_the_admin_api_ends_with_the_role_of_its_creator() {
    let world = World::new();
    let mut from_admin_api = hello("ann");
    from_admin_api.token = token_from_admin_api("ann");
    *world.placement.lock() = with_creator_as("owner");
    let (mut ann, _) = Client::hello(&world, from_admin_api.clone()).await;
    *world.placement.lock() = with_creator_as("operator");
    let refused = Client::try_hello(&world, from_admin_api).await.err();
    assert_eq!(refused.unwrap().code, Code::TokenExpired as u32);
    assert_eq!(end(&mut ann).await, Code::TokenExpired);
    // The application signs its tokens itself.
    Client::connect(&world, "ann").await;
}

#[tokio::test(start_paused = true)]
async fn a_token_from_the_admin_api_creates_neither_webhooks_nor_links() {
    let world = World::new();
    let mut from_admin_api = hello("ann");
    from_admin_api.token = token_from_admin_api("ann");
    *world.placement.lock() = with_creator_as("owner");
    let (mut ann, _) = Client::hello(&world, from_admin_api).await;
    let link = ChangeInvite {
        secret: vec![7; folkmoot_wire::limits::SECRET_LEN].into(),
        ..ChangeInvite::default()
    };
    let webhook = Request::CreateWebhook(CreateWebhook::default());
    for request in [webhook, Request::ChangeInvite(link)] {
        let (code, error) = error(ann.call(request).await);
        assert_eq!(code, Code::Forbidden, "{error:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_token_that_an_earlier_release_has_signed_ends_once_an_owner_has_left() {
    let world = World::new();
    let grant = Grant {
        subject: "ann",
        issuer: "app",
        audience: "folkmoot",
        expires_ms: 2 * EPOCH_MS,
        issued_ms: Some(EPOCH_MS - 5_000),
        ..Grant::default()
    };
    let mut old = hello("ann");
    old.token = issue(&SigningKey::Hs256(SECRET.to_vec()), "cluster", &grant).unwrap();
    let (mut ann, _) = Client::hello(&world, old.clone()).await;
    let mut state = MetaState::clone(world.placement().state());
    let times = ["upgraded_to_18", "owner_left"].map(|key| Setting {
        key: key.into(),
        value: EPOCH_MS.to_string(),
    });
    state.settings.extend(times);
    *world.placement.lock() = Arc::new(Placement::new(Arc::new(state)));
    let refused = Client::try_hello(&world, old).await.err();
    assert_eq!(refused.unwrap().code, Code::TokenExpired as u32);
    assert_eq!(end(&mut ann).await, Code::TokenExpired);
    Client::connect(&world, "ann").await;
}

#[tokio::test(start_paused = true)]
async fn a_connection_lasts_through_a_rotation_and_ends_with_its_key() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let new = || Auth::new("app", "folkmoot").with_hs256("k", &[6; 32]);
    world.edge().set_auth(new().with_hs256("old", &SECRET));
    ann.create("tea", |create| create.open = true).await;
    world.edge().set_auth(new());
    assert_eq!(end(&mut ann).await, Code::TokenExpired);
    let refused = Client::try_hello(&world, hello("ann")).await.err();
    assert_eq!(refused.unwrap().code, Code::TokenSignature as u32);
}
