//! Invitations into groups, and users who ask to join.

use std::assert_matches;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_ports::WritePort;
use folkmoot_replication::meta::creators::OLD_TOKEN_USERS;
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    AnswerApplicant, ChangeInvite, GetInvites, GroupPreview, Invites, JoinBody, JoinBy, Joined,
    Kind, MetaState, PreviewGroup, SetAccess, SetCard, Setting, UpdateContact, command,
};
use folkmoot_wire::{Code, GroupId, limits, version};
use prost::Message;

use super::client::{Client, error, hello};
use super::contacts::{ann_and_bob, chatting, told};
use super::fixtures::{self, EPOCH_MS, token_from_admin_api, with_creator_as};
use super::world::World;
use crate::{Grant, SigningKey, issue};

const SECRET: Bytes = Bytes::from_static(&[7; 16]);

/// Ann, the owner of a closed group, and Bob, who is not in it.
async fn closed() -> (Arc<World>, Client, Client, GroupId) {
    let (world, mut ann, bob) = ann_and_bob().await;
    let group = ann.create("tea", |create| create.open = false).await;
    (world, ann, bob, group)
}

fn link(group: GroupId) -> ChangeInvite {
    ChangeInvite {
        group: group.to_bytes(),
        secret: SECRET,
        ..ChangeInvite::default()
    }
}

async fn change(client: &mut Client, change: ChangeInvite) -> Result<(), Code> {
    match client.call(Request::ChangeInvite(change)).await {
        Body::Invites(_) => Ok(()),
        refused => Err(error(refused).0),
    }
}

async fn preview(client: &mut Client, group: GroupId, secret: Bytes) -> Result<GroupPreview, Code> {
    let group = group.to_bytes();
    match client
        .call(Request::PreviewGroup(PreviewGroup { group, secret }))
        .await
    {
        Body::GroupPreview(preview) => Ok(preview),
        refused => Err(error(refused).0),
    }
}

async fn join(
    client: &mut Client,
    group: GroupId,
    secret: Bytes,
    reason: &str,
) -> Result<Joined, Code> {
    let join = JoinBy {
        group: group.to_bytes(),
        secret,
        nick: String::new(),
        reason: reason.into(),
    };
    match client.call(Request::JoinBy(join)).await {
        Body::Joined(joined) => Ok(joined),
        refused => Err(error(refused).0),
    }
}

async fn invites(client: &mut Client, group: GroupId) -> Invites {
    let (group, page) = (group.to_bytes(), Bytes::new());
    match client
        .call(Request::GetInvites(GetInvites { group, page }))
        .await
    {
        Body::Invites(invites) => invites,
        other => panic!("no invitations: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn a_link_shows_the_group_and_lets_its_users_join() {
    let (_world, mut ann, mut bob, group) = closed().await;
    assert_eq!(change(&mut ann, link(group)).await, Ok(()));
    for wrong in [Bytes::new(), Bytes::from_static(&[8; 16])] {
        let seen = preview(&mut bob, group, wrong.clone()).await;
        assert_eq!(seen, Err(Code::NotFound));
        assert_eq!(join(&mut bob, group, wrong, "").await, Err(Code::NotFound));
    }
    let seen = preview(&mut bob, group, SECRET).await.unwrap();
    assert_eq!((&seen.name[..], seen.members), ("tea", 1));
    assert!(!seen.approval && !seen.member);

    let joined = join(&mut bob, group, SECRET, "").await.unwrap();
    assert_eq!((joined.seq, joined.asked), (2, false));
    assert_eq!(join(&mut bob, group, SECRET, "").await.unwrap().seq, 0);
    assert!(preview(&mut bob, group, SECRET).await.unwrap().member);
    assert_eq!(invites(&mut ann, group).await.invites[0].used, 1);
    assert!(invites(&mut bob, group).await.invites.is_empty());

    let withdraw = ChangeInvite {
        withdraw: true,
        ..link(group)
    };
    assert_eq!(change(&mut ann, withdraw).await, Ok(()));
    assert!(invites(&mut ann, group).await.invites.is_empty());
    ann.ban(group, bob.user()).await;
    change(&mut ann, link(group)).await.unwrap();
    assert_eq!(preview(&mut bob, group, SECRET).await, Err(Code::Banned));
}

#[tokio::test(start_paused = true)]
async fn an_admin_answers_users_who_ask() {
    let (world, mut ann, mut bob, group) = closed().await;
    let approval = ChangeInvite {
        approval: true,
        ..link(group)
    };
    change(&mut ann, approval).await.unwrap();
    // Only friends may add Bob, but he asks for it himself.
    let only_friends = SetCard {
        friends_only: Some(true),
        ..SetCard::default()
    };
    bob.call(Request::SetCard(only_friends)).await;
    let mut cleo = chatting(&world, "cleo").await;
    for client in [&mut bob, &mut cleo] {
        let asked = join(client, group, SECRET, " I like tea ").await.unwrap();
        assert!(asked.asked);
        assert!(preview(client, group, Bytes::new()).await.unwrap().asked);
    }
    let waiting = invites(&mut ann, group).await.applicants;
    assert_eq!(waiting.len(), 2);
    assert_eq!(waiting[0].reason, "I like tea");

    for (user, add) in [(bob.user(), true), (cleo.user(), false)] {
        let answer = AnswerApplicant {
            group: group.to_bytes(),
            user,
            add,
        };
        for _ in 0..2 {
            let request = Request::AnswerApplicant(answer.clone());
            assert_matches!(ann.call(request).await, Body::Ok(_));
        }
    }
    assert!(preview(&mut bob, group, SECRET).await.unwrap().member);
    assert!(!preview(&mut cleo, group, SECRET).await.unwrap().asked);
    assert!(invites(&mut ann, group).await.applicants.is_empty());
    let answer = Request::AnswerApplicant(AnswerApplicant {
        group: group.to_bytes(),
        user: cleo.user(),
        add: true,
    });
    assert_eq!(error(bob.call(answer).await).0, Code::Forbidden);
}

#[tokio::test(start_paused = true)]
async fn an_invited_user_can_decline_and_join() {
    let (_world, mut ann, mut bob, group) = closed().await;
    let invite = ChangeInvite {
        group: group.to_bytes(),
        user: bob.user(),
        ..ChangeInvite::default()
    };
    change(&mut ann, invite.clone()).await.unwrap();
    let seen = told(&mut bob).await;
    assert_eq!(seen.user, ann.user());
    assert_eq!(seen.invitations[0].name, "tea");
    let decline = Request::UpdateContact(UpdateContact {
        user: ann.user(),
        decline: group.to_bytes(),
        ..UpdateContact::default()
    });
    match bob.call(decline).await {
        Body::Contacts(contacts) => assert!(contacts.contacts[0].invitations.is_empty()),
        other => panic!("not declined: {other:?}"),
    }
    change(&mut ann, invite).await.unwrap();
    assert_eq!(
        join(&mut bob, group, Bytes::new(), "").await.unwrap().seq,
        2
    );
}

#[tokio::test(start_paused = true)]
async fn nobody_joins_while_the_home_is_unreachable() {
    let (world, mut ann, mut bob, group) = closed().await;
    change(&mut ann, link(group)).await.unwrap();
    *world.fail.lock() = Some(Code::Unavailable.into());
    assert_eq!(
        join(&mut bob, group, SECRET, "").await,
        Err(Code::Unavailable)
    );
    assert_eq!(join(&mut bob, group, SECRET, "").await.unwrap().seq, 2);
}

#[tokio::test(start_paused = true)]
async fn wrong_invitations_are_refused() {
    let (_world, mut ann, mut bob, group) = closed().await;
    let wrong = [
        ChangeInvite {
            secret: Bytes::from_static(b"short"),
            ..link(group)
        },
        ChangeInvite {
            valid_ms: limits::INVITE_MAX_MS + 1,
            ..link(group)
        },
        ChangeInvite {
            secret: Bytes::new(),
            ..link(group)
        },
    ];
    for wrong in wrong {
        assert_eq!(change(&mut ann, wrong).await, Err(Code::Invalid));
    }
    assert_eq!(change(&mut bob, link(group)).await, Err(Code::NotFound));
    let long = "x".repeat(limits::GREETING_MAX + 1);
    assert_eq!(
        join(&mut bob, group, SECRET, &long).await,
        Err(Code::TooLarge)
    );
}

#[tokio::test(start_paused = true)]
async fn the_invitations_of_a_disabled_user_admit_nobody_and_never_return() {
    let (world, mut ann, mut bob, group) = closed().await;
    let personal = ChangeInvite {
        group: group.to_bytes(),
        user: bob.user.unwrap().to_bytes(),
        ..ChangeInvite::default()
    };
    change(&mut ann, link(group)).await.unwrap();
    change(&mut ann, personal).await.unwrap();
    assert!(preview(&mut bob, group, SECRET).await.is_ok());
    for disabled in [true, false] {
        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
        let set = command::Op::SetAccess(SetAccess {
            disabled: Some(disabled),
            ..SetAccess::default()
        });
        world
            .propose(ann.user.unwrap().self_group(), set)
            .await
            .unwrap();
        for secret in [SECRET, Bytes::new()] {
            assert_eq!(join(&mut bob, group, secret, "").await, Err(Code::NotFound));
        }
        let body = JoinBody {
            nick: "bob".into(),
            role: 0,
        };
        let send = bob.entry(group, Kind::Join, body.encode_to_vec().into());
        assert_eq!(error(bob.call(Request::Send(send)).await).0, Code::NotFound);
    }
    let mut ann = chatting(&world, "ann").await;
    assert_eq!(invites(&mut ann, group).await.invites, []);
    let secret = Bytes::from_static(&[8; 16]);
    let new = ChangeInvite {
        secret: secret.clone(),
        ..link(group)
    };
    change(&mut ann, new).await.unwrap();
    assert!(join(&mut bob, group, secret, "").await.is_ok());
}

#[tokio::test(start_paused = true)]
async fn a_token_from_the_admin_api_lists_no_links_nor_does_an_old_one_after_the_upgrade() {
    let (world, mut ann, _bob, group) = closed().await;
    change(&mut ann, link(group)).await.unwrap();
    let grant = Grant {
        subject: "ann",
        issuer: "app",
        audience: "folkmoot",
        expires_ms: 2 * EPOCH_MS,
        ..Grant::default()
    };
    let key = SigningKey::Hs256(fixtures::SECRET.to_vec());
    let of_earlier_release = issue(&key, "cluster", &grant).unwrap();
    let mut state = MetaState::clone(with_creator_as("owner").state());
    for (apply_version, token, links) in [
        (version::APPLY_17, of_earlier_release.clone(), 1),
        (version::APPLY_18, of_earlier_release, 0),
        (version::APPLY_18, token_from_admin_api("ann"), 0),
        (version::APPLY_18, fixtures::token("ann"), 1),
    ] {
        state.apply_version = apply_version;
        *world.placement.lock() = Arc::new(Placement::new(Arc::new(state.clone())));
        let mut hello = hello("ann");
        hello.token = token;
        let (mut client, _) = Client::hello(&world, hello).await;
        assert_eq!(invites(&mut client, group).await.invites.len(), links);
    }
}

#[tokio::test(start_paused = true)]
async fn a_link_that_an_old_token_may_have_created_admits_nobody_once_an_owner_has_left() {
    let (world, mut ann, mut bob, group) = closed().await;
    change(&mut ann, link(group)).await.unwrap();
    let mut state = MetaState::clone(fixtures::placement().state());
    let later = (2 * EPOCH_MS).to_string();
    for (key, value, expected) in [
        ("upgraded_to_18", later.clone(), None),
        (OLD_TOKEN_USERS, ann.user.unwrap().to_string(), None),
        ("owner_left", later, Some(Code::NotFound)),
    ] {
        let key = key.to_owned();
        state.settings.push(Setting { key, value });
        *world.placement.lock() = Arc::new(Placement::new(Arc::new(state.clone())));
        assert_eq!(preview(&mut bob, group, SECRET).await.err(), expected);
    }
    assert_eq!(join(&mut bob, group, SECRET, "").await, Err(Code::NotFound));
}
