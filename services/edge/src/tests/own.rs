//! Drafts, deleted messages and private notices.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetOwn, GetUnread, GroupSummary, ListGroups, OwnStates, OwnValue, Schedule, ScheduledMessage,
    TellMember, UpdateOwn,
};
use folkmoot_wire::{Code, GroupId, limits};

use super::client::{Client, error, hello, text};
use super::fixtures::EPOCH_MS;
use super::receipts::raise_apply_version;
use super::world::World;

async fn chatting(world: &Arc<World>, name: &str) -> Client {
    let mut hello = hello(name);
    hello.features.push("chat".into());
    Client::hello(world, hello).await.0
}

/// Two users in a group of ann.
async fn ann_and_bob() -> (Arc<World>, Client, Client, GroupId) {
    let world = World::new();
    let mut ann = chatting(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let mut bob = chatting(&world, "bob").await;
    let group = ann.create("tea", |create| create.open = true).await;
    bob.join(group, "bob").await;
    (world, ann, bob, group)
}

fn own(states: OwnStates) -> OwnValue {
    states.groups[0].value.clone().expect("a value")
}

async fn update(client: &mut Client, group: GroupId, update: UpdateOwn) -> Body {
    let group = group.to_bytes();
    client
        .call(Request::UpdateOwn(UpdateOwn { group, ..update }))
        .await
}

async fn updated(client: &mut Client, group: GroupId, change: UpdateOwn) -> OwnValue {
    match update(client, group, change).await {
        Body::Own(states) => own(states),
        other => panic!("not changed: {other:?}"),
    }
}

/// The next pushed state.
async fn told(client: &mut Client) -> OwnValue {
    let changed = client.push_of(|push| match push {
        Body::OwnChanged(states) => Some(own(states)),
        _ => None,
    });
    changed.await
}

fn draft(text: &str, after: u64) -> UpdateOwn {
    UpdateOwn {
        draft: Some(text.into()),
        after,
        ..UpdateOwn::default()
    }
}

fn hide(seqs: &[u64]) -> UpdateOwn {
    UpdateOwn {
        hide: seqs.to_vec(),
        ..UpdateOwn::default()
    }
}

async fn listed(client: &mut Client, group: GroupId) -> GroupSummary {
    let ask = ListGroups {
        last_messages: true,
        groups: vec![group.to_bytes()],
        ..ListGroups::default()
    };
    match client.call(Request::ListGroups(ask)).await {
        Body::Groups(mut groups) => groups.groups.remove(0),
        other => panic!("no groups: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn all_devices_have_the_drafts() {
    let (world, mut ann, mut bob, group) = ann_and_bob().await;
    let mut phone = chatting(&world, "ann").await;
    let first = updated(&mut ann, group, draft("dear b", 0)).await;
    assert_eq!(told(&mut phone).await, first);
    // The phone was offline when its user wrote something else.
    let kept = updated(&mut phone, group, draft("hello", 0)).await;
    assert_eq!(kept, first);
    let both = updated(&mut phone, group, draft("dear b\nhello", first.drafted)).await;
    assert_eq!(both.draft, "dear b\nhello");

    let get = |since| {
        Request::GetOwn(GetOwn {
            since,
            page: Bytes::new(),
        })
    };
    match phone.call(get(0)).await {
        Body::Own(states) => {
            assert_eq!(states.since, both.changed);
            assert_eq!(own(states), both);
        }
        other => panic!("no states: {other:?}"),
    }
    match bob.call(get(0)).await {
        Body::Own(states) => assert_eq!(states.groups, []),
        other => panic!("no states: {other:?}"),
    }
    let long = draft(&"x".repeat(limits::DRAFT_MAX + 1), both.drafted);
    assert_eq!(error(update(&mut ann, group, long).await).0, Code::TooLarge);
    let other = bob.create("private", |_| {}).await;
    let refused = update(&mut ann, other, draft("hi", 0)).await;
    assert_eq!(error(refused).0, Code::NotFound);
}

#[tokio::test(start_paused = true)]
async fn lists_leave_out_deleted_messages() {
    let (_world, mut ann, mut bob, group) = ann_and_bob().await;
    let first = ann.say(group, "one").await;
    let second = ann.say(group, "two").await;
    let before = listed(&mut bob, group).await.unread;
    updated(&mut bob, group, hide(&[second])).await;
    let now = listed(&mut bob, group).await;
    assert_eq!((now.unread, now.last.unwrap().seq), (before - 1, first));
    // Nobody else notices.
    assert_eq!(listed(&mut ann, group).await.last.unwrap().seq, second);

    let clear = UpdateOwn {
        clear_to: second,
        ..UpdateOwn::default()
    };
    updated(&mut bob, group, clear).await;
    let now = listed(&mut bob, group).await;
    assert_eq!((now.unread, now.last), (0, None));
    let unread = Request::GetUnread(GetUnread::default());
    match bob.call(unread).await {
        Body::Unread(unread) => assert_eq!(unread.groups, []),
        other => panic!("no counts: {other:?}"),
    }
    let third = ann.say(group, "three").await;
    let now = listed(&mut bob, group).await;
    assert_eq!((now.unread, now.last.unwrap().seq), (1, third));

    for seq in [0, third + 1, third + 100] {
        let refused = update(&mut bob, group, hide(&[seq])).await;
        assert_eq!(error(refused).0, Code::TargetNotFound, "{seq}");
    }
    let many = update(&mut bob, group, hide(&[1; limits::HIDE_AT_ONCE + 1])).await;
    assert_eq!(error(many).0, Code::TooLarge);
}

#[tokio::test(start_paused = true)]
async fn admins_tell_something_to_one_member() {
    let (_world, mut ann, mut bob, group) = ann_and_bob().await;
    async fn tell(from: &mut Client, to: Bytes, group: GroupId, text: &str) -> Body {
        let tell = TellMember {
            group: group.to_bytes(),
            client_msg_id: from.new_id(),
            user: to,
            text: text.into(),
        };
        from.call(Request::TellMember(tell)).await
    }
    let (me, member) = (ann.user(), bob.user());
    tell(&mut ann, member.clone(), group, " read the rules ").await;
    let notice = told(&mut bob).await.notices.remove(0);
    assert_eq!((&notice.text[..], &notice.sender), ("read the rules", &me));
    let refused = tell(&mut bob, me, group, "no").await;
    assert_eq!(error(refused).0, Code::Forbidden);
    let refused = tell(&mut ann, member.clone(), group, " ").await;
    assert_eq!(error(refused).0, Code::Invalid);
    let mut wait = 0;
    for _ in 0..=limits::TELLS_SAVED {
        if let Body::Error(refused) = tell(&mut ann, member.clone(), group, "again").await {
            assert_eq!(refused.code, Code::TooManyRequests as u32);
            wait = refused.retry_after_ms;
        }
    }
    assert!(wait > 0, "a script can send only so many");
}

#[tokio::test(start_paused = true)]
async fn only_a_dismissal_of_a_refusal_needs_no_membership() {
    let (world, _ann, _bob, group) = ann_and_bob().await;
    let mut cid = chatting(&world, "cid").await;
    let mut dismissal = UpdateOwn {
        dismiss_join_refusal: true,
        ..UpdateOwn::default()
    };
    let unchanged = updated(&mut cid, group, dismissal.clone()).await;
    assert_eq!(unchanged, OwnValue::default());
    dismissal.draft = Some("hello".into());
    let refused = update(&mut cid, group, dismissal).await;
    assert_eq!(error(refused).0, Code::NotFound);
}

#[tokio::test(start_paused = true)]
async fn a_second_device_learns_of_a_scheduled_message() {
    let (world, mut ann, _bob, group) = ann_and_bob().await;
    let mut phone = chatting(&world, "ann").await;
    phone.activate(group, 0, Bytes::new()).await;
    let schedule = Request::Schedule(Schedule {
        group: group.to_bytes(),
        message: Some(ScheduledMessage {
            id: 7,
            at_ms: EPOCH_MS + 3_600_000,
            body: text("good morning"),
            ..ScheduledMessage::default()
        }),
    });
    std::assert_matches!(ann.call(schedule).await, Body::Ok(_));
    let changed = phone.push_of(|push| match push {
        Body::ScheduledChanged(changed) => Some(changed.group),
        _ => None,
    });
    assert_eq!(changed.await, group.to_bytes());
}
