//! The names of users, and the names in the list of groups.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    FindUser, GetPeople, GroupSummary, Hello, ListGroups, MemberSelf, OpenDirect, SetCard,
    UpdateSelf,
};
use folkmoot_wire::{Code, GroupId, limits};

use super::client::{Client, error, hello};
use super::fixtures::token_with_name;
use super::receipts::raise_apply_version;
use super::world::World;
use crate::EdgeOptions;

async fn ann_and_bob(options: EdgeOptions) -> (Arc<World>, Client, Client) {
    let world = World::with(options);
    let ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let bob = Client::connect(&world, "bob").await;
    (world, ann, bob)
}

async fn name(client: &mut Client, name: &str, unlisted: bool) -> Body {
    let card = SetCard {
        name: name.into(),
        unlisted: Some(unlisted),
        ..SetCard::default()
    };
    client.call(Request::SetCard(card)).await
}

async fn find(client: &mut Client, subject: &str) -> Vec<String> {
    let subject = subject.into();
    match client.call(Request::FindUser(FindUser { subject })).await {
        Body::People(found) => found.people.into_iter().map(|one| one.name).collect(),
        other => panic!("no people: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn users_find_each_other_by_the_ids_of_the_application() {
    let (_world, mut ann, mut bob) = ann_and_bob(EdgeOptions::default()).await;
    assert_matches!(name(&mut bob, " Bo B. ", false).await, Body::Ok(_));
    assert_eq!(find(&mut ann, "bob").await, ["Bo B."]);
    assert!(find(&mut ann, "nobody").await.is_empty());
    let users = vec![bob.user(), ann.user()];
    match ann.call(Request::GetPeople(GetPeople { users })).await {
        Body::People(found) => assert_eq!(found.people.len(), 2),
        other => panic!("no people: {other:?}"),
    }
    name(&mut bob, "Bo B.", true).await;
    assert!(find(&mut ann, "bob").await.is_empty());
    let renamed = SetCard {
        name: "Bob".into(),
        ..SetCard::default()
    };
    bob.call(Request::SetCard(renamed)).await;
    assert!(find(&mut ann, "bob").await.is_empty());
    assert_eq!(find(&mut bob, "bob").await, ["Bob"]);
    let long = "x".repeat(limits::NICK_MAX + 1);
    for wrong in [&long[..], "two\nlines"] {
        assert_eq!(error(name(&mut bob, wrong, false).await).0, Code::Invalid);
    }
}

#[tokio::test(start_paused = true)]
async fn name_and_sub_of_a_new_user_share_a_proposal_and_a_later_session_needs_none() {
    let (world, mut ann, _bob) = ann_and_bob(EdgeOptions::default()).await;
    let several_retries = Duration::from_secs(2);
    tokio::time::sleep(several_retries).await;
    let mut sessions = Vec::new();
    for (name, commands) in [("Cid", vec![2_usize]), ("Cid", vec![]), ("Sid", vec![1])] {
        world.calls.lock().clear();
        let named = Hello {
            token: token_with_name("cid", name),
            ..hello("cid")
        };
        sessions.push(Client::hello(&world, named).await);
        tokio::time::sleep(several_retries).await;
        assert_eq!(*world.calls.lock(), commands, "commands in each proposal");
        assert_eq!(find(&mut ann, "cid").await, [name]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_device_with_an_earlier_token_does_not_bring_the_former_name_back() {
    let (world, mut ann, _bob) = ann_and_bob(EdgeOptions::default()).await;
    let tokens = ["Cid", "Sid"].map(|name| token_with_name("cid", name));
    let mut sessions = Vec::new();
    for (device, stored) in [(0, "Cid"), (1, "Sid"), (0, "Sid")] {
        let named = Hello {
            token: tokens[device].clone(),
            ..hello("cid")
        };
        sessions.push(Client::hello(&world, named).await);
        tokio::time::sleep(Duration::from_secs(2)).await;
        assert_eq!(find(&mut ann, "cid").await, [stored]);
    }
}

#[tokio::test(start_paused = true)]
async fn look_ups_are_limited_and_can_be_off() {
    let (_world, mut ann, _bob) = ann_and_bob(EdgeOptions::default()).await;
    let subject = || FindUser {
        subject: "bob".into(),
    };
    let mut found = 0;
    let refused = loop {
        match ann.call(Request::FindUser(subject())).await {
            Body::People(_) => found += 1,
            other => break error(other),
        }
    };
    assert_eq!(refused.0, Code::TooManyRequests);
    assert!((30..=32).contains(&found), "{found}");
    tokio::time::sleep(Duration::from_millis(refused.1.retry_after_ms)).await;
    assert_eq!(find(&mut ann, "bob").await.len(), 1);

    let off = EdgeOptions {
        find_users: false,
        ..EdgeOptions::default()
    };
    let (_world, mut ann, _bob) = ann_and_bob(off).await;
    assert!(find(&mut ann, "bob").await.is_empty());
}

async fn listed(client: &mut Client, group: GroupId) -> GroupSummary {
    let list = ListGroups {
        last_messages: true,
        groups: vec![group.to_bytes()],
        ..ListGroups::default()
    };
    match client.call(Request::ListGroups(list)).await {
        Body::Groups(mut groups) => groups.groups.remove(0),
        other => panic!("no groups: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn direct_groups_have_the_name_of_the_other_user() {
    let (_world, mut ann, mut bob) = ann_and_bob(EdgeOptions::default()).await;
    name(&mut ann, "Ann", false).await;
    name(&mut bob, "Bob", false).await;
    let open = OpenDirect {
        threads_apart: false,
        encrypted: false,
        peer: bob.user(),
        client_msg_id: ann.new_id(),
    };
    let group = match ann.call(Request::OpenDirect(open)).await {
        Body::GroupCreated(created) => GroupId::from_slice(&created.group).unwrap(),
        other => panic!("not created: {other:?}"),
    };
    ann.say(group, "hi").await;
    assert_eq!(listed(&mut ann, group).await.name, "Bob");
    let for_bob = listed(&mut bob, group).await;
    assert_eq!(for_bob.name, "Ann");
    assert_eq!(
        for_bob.last.unwrap().nick,
        "Ann",
        "direct groups have no nicks"
    );
}

#[tokio::test(start_paused = true)]
async fn the_list_has_the_settings_of_the_user() {
    let (_world, mut ann, _bob) = ann_and_bob(EdgeOptions::default()).await;
    let group = ann.create("tea", |_| {}).await;
    let before = listed(&mut ann, group).await;
    assert_eq!((before.name.as_str(), before.pinned), ("tea", false));
    assert_eq!(before.members, 1);
    let own = MemberSelf {
        pinned: true,
        muted: true,
        ..MemberSelf::default()
    };
    let update = UpdateSelf {
        group: group.to_bytes(),
        self_: Some(own),
    };
    assert_matches!(ann.call(Request::UpdateSelf(update)).await, Body::Ok(_));
    let after = listed(&mut ann, group).await;
    assert_eq!(
        (after.pinned, after.muted, after.hidden),
        (true, true, false)
    );
}
