//! The smaller limits of new people.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_ports::moderation::ModerationService;
use folkmoot_wire::limits::words::{NEW_USER_GROUPS, NEW_USER_MESSAGES};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Append, Kind, OpenDirect, Outcome};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::time::sleep;

use super::client::{Client, error, text};
use super::receipts::raise_apply_version;
use super::world::World;
use crate::EdgeOptions;

const NEW_FOR: Duration = Duration::from_secs(10);

#[derive(Debug)]
struct OnlyLimits;

#[async_trait]
impl ModerationService for OnlyLimits {
    fn is_on(&self) -> bool {
        true
    }

    fn new_user_ms(&self) -> u64 {
        NEW_FOR.as_millis() as u64
    }

    fn has_dropped_rules_of(&self, _: &folkmoot_wire::proto::RuleReport) -> bool {
        false
    }

    fn must_review(&self, _: GroupId, _: &[Op]) -> bool {
        false
    }

    async fn propose_many(
        &self,
        _: GroupId,
        _: &str,
        _: Vec<Op>,
        _: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        panic!("no command needs a review")
    }

    async fn admit_scheduled(&self, _: GroupId, _: &str, _: &Append) -> Result<(), Fault> {
        Ok(())
    }

    async fn admit_texts(&self, _: UserId, _: Option<GroupId>, _: &[&str]) -> Result<(), Fault> {
        Ok(())
    }
}

#[tokio::test(start_paused = true)]
async fn the_limits_hold_in_all_sessions_and_end_by_themselves() {
    let world = World::with(EdgeOptions {
        moderation: Some(Arc::new(OnlyLimits)),
        ..EdgeOptions::default()
    });
    let ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let mut eve = Client::connect(&world, "eve").await;
    let group = eve.create("offers", |_| {}).await;
    for _ in 1..NEW_USER_GROUPS {
        eve.create("more offers", |_| {}).await;
    }
    for _ in 0..NEW_USER_MESSAGES {
        eve.say(group, "buy").await;
    }
    let mut add = eve.entry(group, Kind::Join, Bytes::new());
    add.subject = ann.user();
    let direct = OpenDirect {
        peer: ann.user(),
        client_msg_id: eve.new_id(),
        ..OpenDirect::default()
    };
    let limited = [
        (
            Request::Send(eve.entry(group, Kind::Message, text("buy"))),
            Code::TooManyRequests,
        ),
        (Request::OpenDirect(direct), Code::TooManyRequests),
        (Request::Send(add), Code::Forbidden),
    ];
    let mut phone = Client::connect(&world, "eve").await;
    for (request, expected) in limited.clone() {
        let (code, error) = error(phone.call(request).await);
        assert_eq!(code, expected);
        assert!(error.message.contains("new accounts"), "{error:?}");
    }
    sleep(NEW_FOR + Duration::from_secs(1)).await;
    for _ in 0..NEW_USER_MESSAGES {
        eve.say(group, "hello").await;
    }
    for (request, _) in limited {
        let answer = phone.call(request).await;
        assert!(!matches!(answer, Body::Error(_)), "{answer:?}");
    }
}
