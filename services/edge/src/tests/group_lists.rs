//! The user's list of groups: changes since the last session, and unread counts.

use std::assert_matches;
use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::EdgePort;
use folkmoot_ports::presence::{Nudge, States};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{GetUnread, Kind, LastMessage, ListGroups, MarkRead, Send};
use folkmoot_wire::{Code, GroupId, UserId};
use tokio::time::Instant;

use super::client::{Client, error, hello, text};
use super::world::World;

#[tokio::test(start_paused = true)]
async fn a_client_gets_the_changes_since_its_last_session() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let quiet = ann.create("quiet", |_| {}).await;
    let busy = ann.create("busy", |_| {}).await;
    let (mut ann, welcome) = Client::hello(&world, hello("ann")).await;
    let first = welcome.changed.unwrap();
    assert_eq!(first.groups.len(), 2);
    ann.say(busy, "news").await;
    let mut back = hello("ann");
    back.changed_since = first.changed_since.clone();
    let (_, welcome) = Client::hello(&world, back.clone()).await;
    let changed = welcome.changed.unwrap();
    let groups: Vec<_> = changed.groups.iter().map(|g| g.group.clone()).collect();
    assert_eq!(groups, [busy.to_bytes()]);
    // With an invalid token, or one of another user, all groups count as changed.
    for forged in [Bytes::from_static(b"?"), Bytes::from(vec![1; 61])] {
        back.changed_since = forged;
        let (_, welcome) = Client::hello(&world, back.clone()).await;
        assert_eq!(welcome.changed.unwrap().groups.len(), 2);
    }
    let ask = ListGroups {
        limit: 1,
        ..ListGroups::default()
    };
    match ann.call(Request::ListGroups(ask)).await {
        Body::Groups(page) => {
            assert_eq!(page.groups.len(), 1);
            let rest = ListGroups {
                page: page.next,
                limit: 5,
                ..ListGroups::default()
            };
            match ann.call(Request::ListGroups(rest)).await {
                Body::Groups(rest) => {
                    assert_eq!(rest.groups.len(), 1);
                    let both = [&page.groups[0].group, &rest.groups[0].group];
                    assert!(both.contains(&&quiet.to_bytes()) && both.contains(&&busy.to_bytes()));
                }
                other => panic!("no groups: {other:?}"),
            }
        }
        other => panic!("no groups: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn one_reply_contains_all_unread_counts() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let mut groups = Vec::new();
    for i in 0..30_u64 {
        let group = ann.create("tea", |_| {}).await;
        bob.join(group, "bob").await;
        let mut last = 0;
        for _ in 0..i % 3 {
            last = ann.say(group, "news").await;
        }
        groups.push((group, i % 3, last));
    }
    let unread = |body| match body {
        Body::Unread(unread) => {
            assert!(unread.unknown.is_empty() && unread.next.is_empty());
            let counts = unread.groups.into_iter();
            counts
                .map(|c| (c.group, c.unread))
                .collect::<BTreeMap<_, _>>()
        }
        other => panic!("no counts: {other:?}"),
    };
    let ask = || Request::GetUnread(GetUnread::default());
    let due: BTreeMap<_, _> = groups
        .iter()
        .filter(|(_, said, _)| *said > 0)
        .map(|(group, said, _)| (group.to_bytes(), *said))
        .collect();
    assert_eq!(unread(bob.call(ask()).await), due);
    // Sending a message moves the sender's cursor.
    assert_eq!(unread(ann.call(ask()).await), BTreeMap::new());
    for (group, _, last) in groups.iter().filter(|(_, said, _)| *said == 2) {
        let (group, seq) = (group.to_bytes(), last - 1);
        assert_matches!(
            bob.call(Request::MarkRead(MarkRead {
                group,
                seq,
                mentions_to: None
            }))
            .await,
            Body::Ok(_)
        );
    }
    let one = unread(bob.call(ask()).await);
    assert!(one.len() == 20 && one.values().all(|count| *count == 1));
    let forged = GetUnread {
        page: "?".into(),
        ..GetUnread::default()
    };
    let (code, _) = error(bob.call(Request::GetUnread(forged)).await);
    assert_eq!(code, Code::Invalid);
}

/// The number of unread entries, of mentions of all, and of mentions of the user. Checks that
/// `GetUnread` and `ListGroups` agree.
async fn counts(client: &mut Client) -> (u64, u64, u64) {
    let counted = match client.call(Request::GetUnread(GetUnread::default())).await {
        Body::Unread(unread) => unread.groups.into_iter().next().unwrap_or_default(),
        other => panic!("no counts: {other:?}"),
    };
    let listed = match client
        .call(Request::ListGroups(ListGroups::default()))
        .await
    {
        Body::Groups(mut groups) => groups.groups.remove(0),
        other => panic!("no groups: {other:?}"),
    };
    let counts = (counted.unread, counted.at_all, counted.mentions);
    assert_eq!((listed.unread, listed.at_all, listed.mentions), counts);
    counts
}

/// The group of the next bump, and whether the user is mentioned.
async fn bump(client: &mut Client) -> (Bytes, bool) {
    let bump = client.push_of(|push| match push {
        Body::Bump(bump) => Some((bump.group, bump.mentioned)),
        _ => None,
    });
    bump.await
}

#[tokio::test(start_paused = true)]
async fn a_mention_in_a_passive_group_comes_first_and_once() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let mut groups = Vec::new();
    for _ in 0..8 {
        let group = ann.create("tea", |_| {}).await;
        bob.join(group, "bob").await;
        groups.push(group);
    }
    for to_all in [false, true] {
        // All groups are in the list from the start.
        let mut bob = Client::connect(&world, "bob").await;
        for group in &groups {
            ann.say(*group, "news").await;
        }
        let mention = Send {
            mentions: if to_all { Vec::new() } else { vec![bob.user()] },
            mentions_all: to_all,
            ..ann.entry(groups[5], Kind::Message, text("bob: look"))
        };
        ann.send(mention).await;
        assert_eq!(bump(&mut bob).await, (groups[5].to_bytes(), true));
        let mut others = BTreeMap::new();
        for _ in 1..groups.len() {
            let (group, mentioned) = bump(&mut bob).await;
            others.insert(group, mentioned);
        }
        assert_eq!(others.len(), groups.len() - 1, "a group got two bumps");
        assert!(!others.contains_key(&groups[5].to_bytes()));
        assert!(others.values().all(|mentioned| !mentioned));
    }
}

#[tokio::test(start_paused = true)]
async fn a_slow_home_does_not_delay_the_bumps_of_other_groups() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let tea = ann.create("tea", |_| {}).await;
    let far = ann.create("far", |_| {}).await;
    for group in [tea, far] {
        bob.join(group, "bob").await;
    }
    let mut bob = Client::connect(&world, "bob").await;
    // The head of the other group has to be looked up.
    *world.latency.lock() = Duration::from_secs(10);
    world.edge().replaced(&|group| *group == far);
    tokio::time::sleep(Duration::from_millis(1_500)).await;
    *world.latency.lock() = Duration::ZERO;
    ann.say(tea, "news").await;
    let start = Instant::now();
    let news = |push| match push {
        Body::Bump(bump) if bump.unread > 0 => Some(bump.group),
        _ => None,
    };
    assert_eq!(bob.push_of(news).await, tea.to_bytes());
    assert!(start.elapsed() < Duration::from_secs(3));
}

#[tokio::test(start_paused = true)]
async fn mentions_have_their_own_counts() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    let both = vec![
        bob.user.unwrap().to_bytes(),
        ann.user.unwrap().to_bytes(),
        bob.user.unwrap().to_bytes(),
    ];
    let mut seqs = Vec::new();
    for (kind, named, all) in [
        (Kind::Message, true, false),
        (Kind::Message, false, true),
        (Kind::Action, true, true),
        (Kind::Notice, true, false),
        (Kind::Message, false, false),
    ] {
        let send = Send {
            mentions: if named { both.clone() } else { Vec::new() },
            mentions_all: all,
            ..ann.entry(group, kind, text("bob: look"))
        };
        seqs.push(ann.send(send).await.seq);
    }
    // An entry that does not count as unread can mention all, but no single user.
    assert_eq!(counts(&mut bob).await, (4, 2, 2));
    // Sending a message moves the sender's cursor.
    assert_eq!(counts(&mut ann).await, (0, 0, 0));
    let recall = Send {
        target: seqs[0],
        ..ann.entry(group, Kind::Recall, Bytes::new())
    };
    ann.send(recall).await;
    assert_eq!(counts(&mut bob).await, (4, 2, 1));
    let read = |seq| {
        Request::MarkRead(MarkRead {
            group: group.to_bytes(),
            seq,
            mentions_to: None,
        })
    };
    assert_matches!(bob.call(read(seqs[1])).await, Body::Ok(_));
    assert_eq!(counts(&mut bob).await, (2, 1, 1));
    assert_matches!(bob.call(read(seqs[2])).await, Body::Ok(_));
    assert_eq!(counts(&mut bob).await, (1, 0, 0));
}

#[tokio::test(start_paused = true)]
async fn lists_have_the_newest_message_as_users_see_it() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let [tea, quiet] = [
        ann.create("tea", |_| {}).await,
        ann.create("quiet", |_| {}).await,
    ];
    ann.join(tea, "ann").await;
    let first = ann.say(tea, "helo").await;
    async fn last(client: &mut Client, groups: &[GroupId]) -> Vec<Option<LastMessage>> {
        let ask = ListGroups {
            last_messages: true,
            groups: groups.iter().map(GroupId::to_bytes).collect(),
            ..ListGroups::default()
        };
        match client.call(Request::ListGroups(ask)).await {
            Body::Groups(groups) => groups.groups.into_iter().map(|one| one.last).collect(),
            other => panic!("no groups: {other:?}"),
        }
    }
    let only = |last: Vec<Option<LastMessage>>| last[0].clone().expect("a message");
    let said = only(last(&mut ann, &[tea]).await);
    assert_eq!((said.seq, said.text.as_str()), (first, "helo"));
    assert_eq!(last(&mut ann, &[quiet]).await, [None]);
    assert_eq!(last(&mut ann, &[]).await.len(), 2);
    assert_eq!(last(&mut bob, &[tea]).await, [], "he is no member");
    let edit = Send {
        target: first,
        ..ann.entry(tea, Kind::Edit, text(&"é".repeat(150)))
    };
    ann.send(edit).await;
    bob.join(tea, "bob").await;
    let edited = only(last(&mut ann, &[tea]).await);
    assert_eq!((edited.seq, edited.text), (first, "é".repeat(100)));
    let recall = Send {
        target: first,
        ..ann.entry(tea, Kind::Recall, Bytes::new())
    };
    ann.send(recall).await;
    let recalled = only(last(&mut bob, &[tea]).await);
    assert!(recalled.recalled && recalled.text.is_empty());
    let many = vec![tea; 51];
    let ask = ListGroups {
        groups: many.iter().map(GroupId::to_bytes).collect(),
        ..ListGroups::default()
    };
    let (code, _) = error(bob.call(Request::ListGroups(ask)).await);
    assert_eq!(code, Code::TooLarge);
}

#[tokio::test(start_paused = true)]
async fn what_another_device_has_read_is_not_unread_again_in_the_list() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut bob = Client::connect(&world, "bob").await;
    let group = ann.create("tea", |_| {}).await;
    bob.join(group, "bob").await;
    ann.say(group, "news").await;
    let bump = |push| match push {
        Body::Bump(bump) => Some(bump),
        _ => None,
    };
    let news = loop {
        let bump = bob.push_of(bump).await;
        if bump.unread == 1 {
            break bump.head.expect("it names the last entry");
        }
    };
    // The other edge of this user tells this one before the home has the cursor.
    world.edge().presence(&States {
        nudges: vec![Nudge {
            user: UserId::from_slice(&bob.user()).expect("a user"),
            group,
            count: Some(news.count),
        }],
        ..States::default()
    });
    assert_eq!(bob.push_of(bump).await.unread, 0);
    let ask = ListGroups {
        groups: vec![group.to_bytes()],
        ..ListGroups::default()
    };
    match bob.call(Request::ListGroups(ask)).await {
        Body::Groups(answer) => assert_eq!(answer.groups[0].unread, 0),
        other => panic!("no groups: {other:?}"),
    }
    match bob.call(Request::GetUnread(GetUnread::default())).await {
        Body::Unread(unread) => assert_eq!(unread.groups, []),
        other => panic!("no counts: {other:?}"),
    }
}
