//! A released client, while its user has an encrypted conversation on another device.

use std::assert_matches;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    ChangeInvite, GetContacts, GetOwn, GetUnread, Hello, JoinBy, ListGroups, Ping, UpdateOwn,
};
use folkmoot_wire::{Code, GroupId, version};
use tokio::time::sleep;

use super::client::{Client, error, hello};
use super::encrypted::{hello_with_keys, with_group};
use crate::EdgeOptions;

fn names(body: &Body, group: GroupId) -> bool {
    let mut bytes = Vec::new();
    body.encode(&mut bytes);
    bytes
        .windows(GroupId::LEN)
        .any(|part| part == group.as_bytes())
}

/// Each request also goes to a session with the feature, which proves that it would find the id.
#[tokio::test(start_paused = true)]
async fn no_answer_and_no_push_has_the_id() {
    let (world, mut ann, mut bob, group) = with_group(EdgeOptions::default()).await;
    let own = bob.user.unwrap().self_group();
    let mut sessions = Vec::new();
    for (mut hello, gets_it) in [(hello("bob"), false), (hello_with_keys("bob"), true)] {
        hello
            .features
            .extend([version::CHAT.into(), version::THREADS.into()]);
        let mut client = Client::hello(&world, hello).await.0;
        assert_eq!(client.activate(own, 0, Bytes::new()).await.error, None);
        sessions.push((client, gets_it));
    }
    let invite = ChangeInvite {
        group: group.to_bytes(),
        user: bob.user(),
        ..ChangeInvite::default()
    };
    ann.call(Request::ChangeInvite(invite)).await;
    for (client, gets_it) in &mut sessions {
        let contacts = client
            .call(Request::GetContacts(GetContacts::default()))
            .await;
        assert_eq!(names(&contacts, group), *gets_it, "{contacts:?}");
    }
    bob.join(group, "bob").await;
    ann.rekey(group, 2, Some(&bob)).await;
    let mut message = ann.encrypted(group, 2);
    message.mentions.push(bob.user());
    ann.send(message).await;
    let draft = UpdateOwn {
        group: group.to_bytes(),
        draft: Some("A".repeat(6_000)),
        ..UpdateOwn::default()
    };
    bob.call(Request::UpdateOwn(draft)).await;
    sleep(Duration::from_secs(3)).await;
    for request in [
        Request::ListGroups(ListGroups {
            last_messages: true,
            ..ListGroups::default()
        }),
        Request::GetUnread(GetUnread::default()),
        Request::GetOwn(GetOwn::default()),
    ] {
        for (client, gets_it) in &mut sessions {
            let answer = client.call(request.clone()).await;
            assert!(!matches!(answer, Body::Error(_)), "{answer:?}");
            assert_eq!(names(&answer, group), *gets_it, "{answer:?}");
        }
    }
    for (mut hello, gets_it) in [(hello("bob"), false), (hello_with_keys("bob"), true)] {
        hello.own = Some(GetOwn::default());
        let own = Client::hello(&world, hello).await.1.own.unwrap();
        assert_eq!(names(&Body::Own(*own), group), gets_it);
    }
    ann.ban(group, bob.user()).await;
    sleep(Duration::from_secs(2)).await;
    for (client, gets_it) in &mut sessions {
        client.call(Request::Ping(Ping {})).await;
        let push = client.pushes.iter().find(|push| names(push, group));
        assert_eq!(push.is_some(), *gets_it, "{push:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_list_counts_what_it_withholds_and_an_updated_client_gets_it() {
    let (world, _ann, _, group) = with_group(EdgeOptions::default()).await;
    let mut changed_since = Bytes::new();
    for _ in 0..2 {
        let (mut old, welcome) = Client::hello(
            &world,
            Hello {
                changed_since,
                ..hello("ann")
            },
        )
        .await;
        let list = welcome.changed.unwrap();
        assert_eq!((list.groups.len(), list.withheld), (0, 1));
        changed_since = list.changed_since;
        let page = old.call(Request::ListGroups(ListGroups::default())).await;
        assert_matches!(page, Body::Groups(page) if page.withheld == 1);
    }
    let (_, welcome) = Client::hello(
        &world,
        Hello {
            changed_since,
            ..hello_with_keys("ann")
        },
    )
    .await;
    let list = welcome.changed.unwrap();
    assert_eq!(list.groups[0].group, group.to_bytes());
    assert_eq!((list.withheld, list.whole), (0, true));
}

#[tokio::test(start_paused = true)]
async fn a_client_without_the_feature_can_neither_open_nor_join_it() {
    let (world, _ann, _, group) = with_group(EdgeOptions::default()).await;
    let mut ann = Client::connect(&world, "ann").await;
    let refusal = ann.activate(group, 0, Bytes::new()).await.error.unwrap();
    assert_eq!(refusal.code, Code::Forbidden as u32);
    let mut bob = Client::connect(&world, "bob").await;
    let join = JoinBy {
        group: group.to_bytes(),
        nick: "bob".into(),
        ..JoinBy::default()
    };
    assert_eq!(
        error(bob.call(Request::JoinBy(join)).await).0,
        Code::Forbidden
    );
}
