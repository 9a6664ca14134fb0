//! What `Welcome` and `Activated` bring, so that a client need not ask for it.

use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use folkmoot_wire::limits::room::{OPENING_WAIT, OPENINGS};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activate, Activated, GetContacts, GetGroup, GetMembers, GetOpening, GetOwn, GetSettings, Hello,
    Member, MemberSelf, Resume, SettingsChange, UpdateOwn, UpdateSelf,
};
use folkmoot_wire::{GroupId, limits, version};

use super::client::{Client, hello};
use super::responses::{chatting, react};
use super::settings::set;
use super::world::World;

fn resume(group: GroupId, profile_version: Bytes) -> Resume {
    Resume {
        group: group.to_bytes(),
        opening: Some(GetOpening {
            profile_version,
            responses: 50,
            inbox: true,
        }),
        ..Resume::default()
    }
}

async fn open(client: &mut Client, group: GroupId, profile_version: Bytes) -> Activated {
    let groups = vec![resume(group, profile_version)];
    let id = client.ask(Request::Activate(Activate { groups })).await;
    client.activated(id).await
}

#[tokio::test(start_paused = true)]
async fn an_opening_has_the_answers_of_the_single_requests() {
    let (_world, mut ann, mut bob, group, seq) = chatting().await;
    let topic = SettingsChange {
        topic: Some("Oolong".into()),
        ..SettingsChange::default()
    };
    set(&mut ann, group, topic).await;
    react(&mut bob, group, seq, "👍", false).await;
    let opening = open(&mut bob, group, Bytes::new()).await.opening.unwrap();

    let id = group.to_bytes();
    let info = bob.call(Request::GetGroup(GetGroup { group: id.clone() }));
    assert_eq!(info.await, Body::Group(opening.info.unwrap()));
    let settings = bob.call(Request::GetSettings(GetSettings { group: id }));
    assert_matches!(settings.await, Body::Settings(read) if read.profile == opening.profile);
    let reacted = &opening.responses.unwrap().messages[0];
    assert_eq!((opening.responses_from, reacted.seq), (1, seq));
    assert_eq!(reacted.own.as_ref().unwrap().emoji, ["👍"]);
    assert!(opening.inbox.is_some() && opening.admins.is_empty() && !opening.has_scheduled);

    let again = open(&mut bob, group, opening.profile.unwrap().version).await;
    assert_eq!(again.opening.unwrap().profile, None);
}

#[tokio::test(start_paused = true)]
async fn an_opening_is_only_for_members_and_shows_no_hidden_history() {
    let (world, mut ann, _, _, _) = chatting().await;
    let group = ann.create("late", |new| new.history_from_join = true).await;
    let secret = ann.say(group, "secret").await;
    react(&mut ann, group, secret, "👍", false).await;
    let mut eve = Client::connect(&world, "eve").await;
    let refused = open(&mut eve, group, Bytes::new()).await;
    assert!(refused.error.is_some() && refused.opening.is_none());
    eve.join(group, "eve").await;
    let opening = open(&mut eve, group, Bytes::new()).await.opening.unwrap();
    assert_eq!(opening.responses.unwrap().messages, []);
}

#[tokio::test(start_paused = true)]
async fn openings_are_few_and_a_slow_one_does_not_hold_the_group_back() {
    let (world, _, mut bob, group, _) = chatting().await;
    let many = Hello {
        active: vec![resume(group, Bytes::new()); OPENINGS + 1],
        ..hello("bob")
    };
    let (_, welcome) = Client::hello(&world, many).await;
    let opened = welcome.active.iter().filter(|one| one.opening.is_some());
    assert_eq!(opened.count(), OPENINGS);

    *world.row_latency.lock() = OPENING_WAIT / 3;
    let slow = open(&mut bob, group, Bytes::new()).await;
    assert!(slow.error.is_none() && slow.opening.is_none());
}

#[tokio::test(start_paused = true)]
async fn a_welcome_with_a_draft_is_not_compressed_and_later_changes_are_pushed() {
    let (world, _, mut bob, group, _) = chatting().await;
    let draft = |text: &str, after| {
        Request::UpdateOwn(UpdateOwn {
            group: group.to_bytes(),
            draft: Some(text.repeat(1_000)),
            after,
            ..UpdateOwn::default()
        })
    };
    bob.call(draft("tea", 0)).await;
    let asking = Hello {
        features: vec![
            "bumps".into(),
            version::CHAT.into(),
            version::DEFLATE.into(),
        ],
        own: Some(GetOwn::default()),
        contacts: Some(GetContacts::default()),
        me: true,
        ..hello("bob")
    };
    let (mut phone, welcome) = Client::hello(&world, asking).await;
    assert_eq!(welcome.me.unwrap().user, bob.user());
    let contacts = bob.call(Request::GetContacts(GetContacts::default())).await;
    assert_eq!(contacts, Body::Contacts(*welcome.contacts.unwrap()));
    let own = welcome.own.unwrap().groups.remove(0).value.unwrap();
    assert_eq!(own.draft, "tea".repeat(1_000));
    bob.call(draft("pot", own.drafted)).await;
    let changed = phone.push_of(|push| match push {
        Body::OwnChanged(mut own) => own.groups.remove(0).value,
        _ => None,
    });
    assert_eq!(changed.await.draft, "pot".repeat(1_000));
}

/// Ann owns it, and Bob is one of more than 200 members.
async fn crowded() -> (Arc<World>, Client, Client, GroupId) {
    let (world, mut ann, mut bob, _, _) = chatting().await;
    let group = ann.create("square", |new| new.member_cap = 500).await;
    bob.join(group, "bob").await;
    for n in 0..limits::SMALL_GROUP {
        let mut member = Client::connect(&world, &format!("user{n}")).await;
        member.join(group, "member").await;
    }
    (world, ann, bob, group)
}

async fn members(client: &mut Client, group: GroupId) -> Result<Vec<Member>, Box<Body>> {
    let request = GetMembers {
        group: group.to_bytes(),
        ..GetMembers::default()
    };
    match client.call(Request::GetMembers(request)).await {
        Body::Members(page) => Ok(page.members),
        other => Err(Box::new(other)),
    }
}

#[tokio::test(start_paused = true)]
async fn a_shared_page_of_members_shows_no_settings_of_others_and_ends_with_a_ban() {
    let (world, mut ann, mut bob, group) = crowded().await;
    let muted = UpdateSelf {
        group: group.to_bytes(),
        self_: Some(MemberSelf {
            muted: true,
            ..MemberSelf::default()
        }),
    };
    ann.call(Request::UpdateSelf(muted)).await;
    let has_muted = |members: &[Member]| {
        let mut own = members
            .iter()
            .filter_map(|one| one.value.as_ref()?.self_.as_ref());
        own.any(|own| own.muted)
    };
    for (client, sees_it) in [(&mut ann, true), (&mut bob, false)] {
        let admins = open(client, group, Bytes::new())
            .await
            .opening
            .unwrap()
            .admins;
        assert_eq!((admins.len(), has_muted(&admins)), (1, sees_it));
    }
    let all = members(&mut ann, group).await.unwrap();
    assert!(has_muted(&all));
    // Bob's page needs no read.
    world.refuses_rows.store(true, Ordering::Relaxed);
    let shared = members(&mut bob, group).await.unwrap();
    assert_eq!((shared.len(), has_muted(&shared)), (all.len(), false));
    world.refuses_rows.store(false, Ordering::Relaxed);

    ann.ban(group, bob.user()).await;
    assert!(members(&mut bob, group).await.is_err());
    assert_eq!(members(&mut ann, group).await.unwrap().len(), all.len() - 1);
}
