//! Accounts of the kind `applicant`, and the links with which they enter groups.

use std::assert_matches;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_actions::kinds;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{AnswerApplicant, ChangeInvite, JoinBy};
use folkmoot_wire::{Code, GroupId, limits, version};

use super::client::{Client, error};
use super::fixtures::EPOCH_MS;
use super::receipts::set_apply_version;
use super::team::{change_state, give_kind, name, turn_on};
use super::world::World;
use crate::EdgeOptions;

const SECRET: Bytes = Bytes::from_static(&[7; limits::SECRET_LEN]);
const GUEST_END_MS: u64 = EPOCH_MS + 3_600_000;

/// Ann has a closed group with one link, and Bob is an applicant.
struct Scene {
    world: Arc<World>,
    ann: Client,
    bob: Client,
    group: GroupId,
}

impl Scene {
    async fn new(link: ChangeInvite, member_cap: u32) -> Self {
        Self::at(version::APPLY, link, member_cap).await
    }

    /// The group's shard has `apply_version`, and the meta shard the newest one.
    async fn at(apply_version: u32, link: ChangeInvite, member_cap: u32) -> Self {
        let world = World::with(EdgeOptions {
            may_invite_accounts: |_, _| true,
            ..EdgeOptions::default()
        });
        let mut ann = Client::connect(&world, "ann").await;
        set_apply_version(&world, &ann, apply_version).await;
        name(&world, "ann").await;
        turn_on(&world, &[]);
        change_state(&world, |state| state.apply_version = version::APPLY);
        let created = ann.create("staff", |new| {
            (new.open, new.member_cap) = (false, member_cap);
        });
        let group = created.await;
        let link = Request::ChangeInvite(ChangeInvite {
            group: group.to_bytes(),
            secret: SECRET,
            ..link
        });
        assert_matches!(ann.call(link).await, Body::Invites(_));
        give_kind(&world, "bob", kinds::APPLICANT, 0).await;
        let bob = Client::connect(&world, "bob").await;
        Self {
            world,
            ann,
            bob,
            group,
        }
    }

    async fn join(&mut self) -> Body {
        let join = Request::JoinBy(JoinBy {
            group: self.group.to_bytes(),
            secret: SECRET,
            ..JoinBy::default()
        });
        self.bob.call(join).await
    }

    async fn answer(&mut self, add: bool) {
        let answer = Request::AnswerApplicant(AnswerApplicant {
            group: self.group.to_bytes(),
            user: self.bob.user(),
            add,
        });
        assert_matches!(self.ann.call(answer).await, Body::Ok(_));
    }

    async fn assert_account(&mut self, kind: &str, until_ms: u64) {
        let person = kinds::person(&*self.world, self.bob.user.unwrap()).await;
        let person = person.unwrap();
        assert_eq!((person.kind.as_str(), person.until_ms), (kind, until_ms));
    }
}

fn for_accounts(kind: &str, until_ms: u64, approval: bool) -> ChangeInvite {
    ChangeInvite {
        accounts: true,
        account_kind: kind.into(),
        account_until_ms: until_ms,
        approval,
        ..ChangeInvite::default()
    }
}

#[tokio::test(start_paused = true)]
async fn an_applicant_gets_the_account_that_a_link_gives_a_stranger() {
    for (kind, until_ms) in [("", 0), (kinds::GUEST, GUEST_END_MS)] {
        let mut scene = Scene::new(for_accounts(kind, until_ms, false), 0).await;
        assert_matches!(scene.join().await, Body::Joined(joined) if joined.seq > 0);
        scene.assert_account(kind, until_ms).await;
        let code = scene.bob.closing().await;
        assert_eq!(code, Code::Unavailable, "the next session has the rights");
    }
}

#[tokio::test(start_paused = true)]
async fn a_link_with_approval_gives_its_account_only_when_an_admin_agrees() {
    for (kind, until_ms) in [("", 0), (kinds::GUEST, GUEST_END_MS)] {
        let mut scene = Scene::new(for_accounts(kind, until_ms, true), 0).await;
        for (add, kind, until_ms) in [(false, kinds::APPLICANT, 0), (true, kind, until_ms)] {
            assert_matches!(scene.join().await, Body::Joined(joined) if joined.asked);
            scene.assert_account(kinds::APPLICANT, 0).await;
            scene.answer(add).await;
            scene.assert_account(kind, until_ms).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_applicant_whose_join_is_refused_stays_an_applicant() {
    for (link, member_cap, code) in [
        (
            for_accounts(kinds::GUEST, GUEST_END_MS, false),
            1,
            Code::GroupFull,
        ),
        (ChangeInvite::default(), 0, Code::Forbidden),
    ] {
        let mut scene = Scene::new(link, member_cap).await;
        assert_eq!(error(scene.join().await).0, code);
        scene.assert_account(kinds::APPLICANT, 0).await;
    }
}

#[tokio::test(start_paused = true)]
async fn during_an_upgrade_an_applicant_cannot_ask_to_be_a_guest() {
    for (kind, until_ms) in [(kinds::GUEST, 0), ("", GUEST_END_MS)] {
        let link = for_accounts(kind, until_ms, true);
        let mut scene = Scene::at(version::APPLY_17, link, 0).await;
        assert_eq!(error(scene.join().await).0, Code::UnknownRequest);
        scene.answer(true).await;
        scene.assert_account(kinds::APPLICANT, 0).await;
    }
}
