//! Friends, friend requests and blocked users.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::{DirectoryPort, ReadPort};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Contact, ContactState, Contacts, GetContacts, GetDetails, GetInbox, GetUnread, JoinBody, Kind,
    OpenDirect, SetCard, UpdateContact, UpdateDetails, WatchPresence,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, RegionId, Slot, UserId, limits};
use prost::Message;

use super::client::{Client, error, hello, text};
use super::receipts::raise_apply_version;
use super::world::World;

pub(super) async fn chatting(world: &Arc<World>, name: &str) -> Client {
    let mut hello = hello(name);
    hello.features.push("chat".into());
    Client::hello(world, hello).await.0
}

pub(super) async fn ann_and_bob() -> (Arc<World>, Client, Client) {
    let world = World::new();
    let ann = chatting(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let bob = chatting(&world, "bob").await;
    (world, ann, bob)
}

fn friend(user: Bytes, friend: bool) -> UpdateContact {
    UpdateContact {
        user,
        friend: Some(friend),
        ..UpdateContact::default()
    }
}

fn blocked(user: Bytes, blocked: bool) -> UpdateContact {
    UpdateContact {
        user,
        blocked: Some(blocked),
        ..UpdateContact::default()
    }
}

/// Changes a contact. Returns its new state.
async fn update(client: &mut Client, update: UpdateContact) -> Contact {
    match client.call(Request::UpdateContact(update)).await {
        Body::Contacts(mut contacts) => contacts.contacts.remove(0),
        other => panic!("not changed: {other:?}"),
    }
}

async fn refused(client: &mut Client, update: UpdateContact) -> Code {
    error(client.call(Request::UpdateContact(update)).await).0
}

/// The next pushed contact.
pub(super) async fn told(client: &mut Client) -> Contact {
    let changed = client.push_of(|push| match push {
        Body::ContactsChanged(contacts) => Some(contacts.contacts),
        _ => None,
    });
    changed.await.remove(0)
}

async fn contacts(client: &mut Client, since: u64) -> Contacts {
    let page = Bytes::new();
    let get = Request::GetContacts(GetContacts { since, page });
    match client.call(get).await {
        Body::Contacts(contacts) => contacts,
        other => panic!("no contacts: {other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn a_request_makes_friends_who_see_each_other() {
    let (_world, mut ann, mut bob) = ann_and_bob().await;
    let friends = WatchPresence {
        group: ann.user.unwrap().self_group().to_bytes(),
        users: vec![bob.user()],
    };
    let watch = Request::WatchPresence(friends);
    match ann.call(watch.clone()).await {
        Body::Presences(found) => assert!(found.users.is_empty(), "a stranger"),
        other => panic!("no presence: {other:?}"),
    }
    let ask = UpdateContact {
        text: " I am Ann ".into(),
        ..friend(bob.user(), true)
    };
    assert_eq!(update(&mut ann, ask).await.state(), ContactState::Asked);
    let asks = told(&mut bob).await;
    assert_eq!(
        (asks.state(), &asks.text[..]),
        (ContactState::Asks, "I am Ann")
    );
    assert_eq!(asks.user, ann.user());
    let accepted = update(&mut bob, friend(ann.user(), true)).await;
    assert_eq!(accepted.state(), ContactState::Friend);
    let remark = UpdateContact {
        user: bob.user(),
        remark: Some("Bo".into()),
        ..UpdateContact::default()
    };
    let known = update(&mut ann, remark).await;
    assert_eq!(
        (known.state(), &known.remark[..]),
        (ContactState::Friend, "Bo")
    );

    let all = contacts(&mut ann, 0).await;
    assert_eq!(all.contacts, [known]);
    let mut seen = match ann.call(watch).await {
        Body::Presences(found) => found.users,
        other => panic!("no presence: {other:?}"),
    };
    while !seen.iter().any(|one| one.online) {
        let change = |push| match push {
            Body::PresenceChanged(changed) => Some(changed.users),
            _ => None,
        };
        seen = ann.push_of(change).await;
    }
    assert_eq!(seen[0].user, bob.user());

    // Only what has changed since then.
    assert!(contacts(&mut bob, u64::MAX).await.contacts.is_empty());
    update(&mut bob, friend(ann.user(), false)).await;
    let ended = contacts(&mut ann, all.since).await;
    assert_eq!(ended.contacts[0].state(), ContactState::None);
}

#[tokio::test(start_paused = true)]
async fn blocked_users_and_strangers_are_kept_away() {
    let (_world, mut ann, mut bob) = ann_and_bob().await;
    let group = bob.create("tea", |_| {}).await;
    let mut add = bob.entry(
        group,
        Kind::Join,
        JoinBody::default().encode_to_vec().into(),
    );
    add.subject = ann.user();
    let open = |bob: &mut Client, peer: Bytes| {
        let client_msg_id = bob.new_id();
        Request::OpenDirect(OpenDirect {
            threads_apart: false,
            encrypted: false,
            peer,
            client_msg_id,
        })
    };
    let only_friends = SetCard {
        friends_only: Some(true),
        ..SetCard::default()
    };
    ann.call(Request::SetCard(only_friends)).await;
    assert_eq!(
        contacts(&mut ann, 0).await.card.unwrap().friends_only,
        Some(true)
    );
    let request = open(&mut bob, ann.user());
    assert_eq!(error(bob.call(request).await).0, Code::Forbidden);
    assert_eq!(
        error(bob.call(Request::Send(add.clone())).await).0,
        Code::Forbidden
    );
    update(&mut ann, friend(bob.user(), true)).await;
    update(&mut bob, friend(ann.user(), true)).await;
    let request = open(&mut bob, ann.user());
    assert_matches!(bob.call(request).await, Body::GroupCreated(_));

    // After a block, neither the requests nor the invitations of the user arrive.
    assert!(update(&mut ann, blocked(bob.user(), true)).await.blocked);
    assert_eq!(
        refused(&mut ann, friend(bob.user(), true)).await,
        Code::Forbidden
    );
    update(&mut bob, friend(ann.user(), true)).await;
    let seen = contacts(&mut ann, 0).await.contacts.remove(0);
    assert_eq!((seen.state(), seen.blocked), (ContactState::None, true));
    add.client_msg_id = bob.new_id();
    assert_eq!(error(bob.call(Request::Send(add)).await).0, Code::Forbidden);
    // The direct group stays readable.
    let request = open(&mut bob, ann.user());
    assert_matches!(bob.call(request).await, Body::GroupCreated(_));
}

/// The id of a hook's `block` event contains the timestamp in this row.
#[tokio::test(start_paused = true)]
async fn a_repeated_block_or_unblock_leaves_the_row_as_it_is() {
    let (world, mut ann, bob) = ann_and_bob().await;
    let own = UserId::from_slice(&ann.user()).unwrap().self_group();
    let other = UserId::from_slice(&bob.user()).unwrap();
    for is_blocked in [false, true, false] {
        let mut rows = Vec::new();
        for _ in 0..2 {
            let answer = update(&mut ann, blocked(bob.user(), is_blocked)).await;
            assert_eq!(answer.blocked, is_blocked);
            let row = ReadPort::row_at_home(&*world, own, RowKey::Contact(other)).await;
            rows.push(row.unwrap());
        }
        assert_eq!(rows[0], rows[1]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_block_holds_while_the_home_of_its_user_is_silent() {
    let (world, mut ann, mut bob) = ann_and_bob().await;
    let group = bob.create("tea", |_| {}).await;
    update(&mut ann, blocked(bob.user(), true)).await;
    let anns = UserId::from_slice(&ann.user()).unwrap();
    world.silent_groups.lock().insert(anns.self_group());
    let body = JoinBody::default().encode_to_vec();
    let mut add = bob.entry(group, Kind::Join, body.into());
    add.subject = ann.user();

    // Only the home of the group could tell that this is no repetition.
    world.silent_at_home.lock().insert(RowKey::Member(anns));
    let waits = bob.call(Request::Send(add.clone())).await;
    assert_eq!(error(waits).0, Code::Unavailable);
    world.silent_at_home.lock().clear();
    assert_eq!(error(bob.call(Request::Send(add)).await).0, Code::Forbidden);
    assert_eq!(bob.say(group, "alone").await, 2);
}

#[tokio::test(start_paused = true)]
async fn an_addition_outlasts_an_election_at_the_home_of_its_user() {
    let (world, ann, mut bob) = ann_and_bob().await;
    let group = bob.create("tea", |_| {}).await;
    let anns = UserId::from_slice(&ann.user()).unwrap();
    world.silent_groups.lock().insert(anns.self_group());
    let body = JoinBody::default().encode_to_vec();
    let mut add = bob.entry(group, Kind::Join, body.into());
    add.subject = ann.user();
    let election = async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        world.silent_groups.lock().clear();
    };
    let (added, ()) = tokio::join!(bob.call(Request::Send(add)), election);
    assert_matches!(added, Body::Sent(_));
}

#[tokio::test(start_paused = true)]
async fn the_additions_of_a_batch_wait_only_once_for_a_silent_home() {
    let world = World::with(super::limits::talkative());
    let ann = chatting(&world, "ann").await;
    let mut bob = chatting(&world, "bob").await;
    let group = bob.create("tea", |_| {}).await;
    // The additions gather behind this message.
    *world.latency.lock() = Duration::from_millis(100);
    let first = bob.entry(group, Kind::Message, text("welcome"));
    bob.ask(Request::Send(first)).await;
    tokio::time::sleep(Duration::from_millis(10)).await;
    // More than the edge asks for at once. Ann, whose home answers, has her turn after the wait.
    let away = (0..40).map(|number| UserId::new(RegionId(1), Slot(0), [number; 11]));
    let away: Vec<UserId> = away.collect();
    (world.silent_groups.lock()).extend(away.iter().map(UserId::self_group));
    let mut asked = Vec::new();
    for user in away.iter().map(UserId::to_bytes).chain([ann.user()]) {
        let mut add = bob.entry(
            group,
            Kind::Join,
            JoinBody::default().encode_to_vec().into(),
        );
        add.subject = user;
        asked.push(bob.ask(Request::Send(add)).await);
    }
    // A second wait would still run now.
    tokio::time::sleep(Duration::from_secs(5)).await;
    world.silent_groups.lock().clear();
    let added = bob.answer(asked.pop().unwrap()).await;
    assert_matches!(added, Body::Sent(_));
    for id in asked {
        let (_, refusal) = error(bob.answer(id).await);
        assert!(refusal.message.contains("does not answer"), "{refusal:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn wrong_requests_are_refused() {
    let (world, mut ann, bob) = ann_and_bob().await;
    let me = ann.user();
    assert_eq!(refused(&mut ann, friend(me, true)).await, Code::Invalid);
    let nobody = UserId::new(RegionId(1), Slot(9), [9; 11]).to_bytes();
    assert_eq!(
        refused(&mut ann, friend(nobody, true)).await,
        Code::NotFound
    );
    let nowhere = UserId::new(RegionId(7), Slot(9), [9; 11]).to_bytes();
    assert_eq!(
        refused(&mut ann, blocked(nowhere, true)).await,
        Code::NotFound
    );
    let long = UpdateContact {
        text: "x".repeat(limits::GREETING_MAX + 1),
        ..friend(bob.user(), true)
    };
    assert_eq!(refused(&mut ann, long).await, Code::TooLarge);
    let lines = UpdateContact {
        remark: Some("two\nlines".into()),
        ..friend(bob.user(), true)
    };
    assert_eq!(refused(&mut ann, lines).await, Code::Invalid);

    for n in 0..=limits::FRIEND_REQUESTS {
        let user = world
            .resolve_user("app", &format!("user {n}"))
            .await
            .unwrap();
        let answer = loop {
            let ask = Request::UpdateContact(friend(user.to_bytes(), true));
            match ann.call(ask).await {
                // A user asks only so many others in a minute.
                Body::Error(wait) if wait.code == Code::TooManyRequests as u32 => {
                    tokio::time::sleep(Duration::from_millis(wait.retry_after_ms)).await;
                }
                answer => break answer,
            }
        };
        match n < limits::FRIEND_REQUESTS {
            true => assert_matches!(answer, Body::Contacts(_)),
            false => assert_eq!(error(answer).0, Code::TooLarge),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_block_hides_mentions_from_one_user_and_status_and_presence_from_the_other() {
    let (world, mut ann, mut bob) = ann_and_bob().await;
    let group = ann.create("tea", |new| new.open = true).await;
    bob.join(group, "bob").await;
    bob.activate(group, 0, Bytes::new()).await;
    let mut mention = bob.entry(group, Kind::Message, text("@ann"));
    mention.mentions.push(ann.user());
    bob.send(mention).await;
    let status = UpdateDetails {
        status: Some("at home".into()),
        ..UpdateDetails::default()
    };
    ann.call(Request::UpdateDetails(status)).await;
    for (is_blocked, seconds) in [(false, 0), (true, 0), (true, 2), (false, 0)] {
        update(&mut ann, blocked(bob.user(), is_blocked)).await;
        tokio::time::sleep(Duration::from_secs(3)).await;
        *world.contact_latency.lock() = Some(Duration::from_secs(seconds));
        let groups = vec![group.to_bytes()];
        let Body::Inbox(inbox) = ann.call(Request::GetInbox(GetInbox { groups })).await else {
            panic!("no inbox");
        };
        let Body::Unread(unread) = ann.call(Request::GetUnread(GetUnread::default())).await else {
            panic!("no counts");
        };
        let users = vec![ann.user()];
        let Body::People(found) = bob.call(Request::GetDetails(GetDetails { users })).await else {
            panic!("no details");
        };
        let (group, users) = (group.to_bytes(), vec![ann.user()]);
        let watch = Request::WatchPresence(WatchPresence { group, users });
        // The first reply comes before the edge has asked Ann's home.
        bob.call(watch.clone()).await;
        tokio::time::sleep(Duration::from_secs(3)).await;
        let Body::Presences(seen) = bob.call(watch).await else {
            panic!("no presences");
        };
        let shown = [
            inbox.groups[0].unread_mentions == 1,
            unread.groups.iter().any(|count| count.mentions == 1),
            found.people[0].status == "at home",
            seen.users.iter().any(|user| user.online),
        ];
        assert_eq!(shown, [!is_blocked; 4]);
        *world.contact_latency.lock() = None;
        // A watch that stays is checked only after a pause.
        let (group, users) = (inbox.groups[0].group.clone(), Vec::new());
        bob.call(Request::WatchPresence(WatchPresence { group, users }))
            .await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_welcome_hides_the_mentions_of_a_blocked_user_in_every_group() {
    let (world, mut ann, mut bob) = ann_and_bob().await;
    // The group that changes first has the lower version, so its head is read twice.
    for name in ["tea", "coffee"] {
        let group = ann.create(name, |new| new.open = true).await;
        bob.join(group, "bob").await;
        let mut mention = bob.entry(group, Kind::Message, text("@ann"));
        mention.mentions.push(ann.user());
        bob.send(mention).await;
    }
    for (is_blocked, expected) in [(false, 2), (true, 0)] {
        update(&mut ann, blocked(bob.user(), is_blocked)).await;
        let (_, welcome) = Client::hello(&world, hello("ann")).await;
        let groups = welcome.changed.unwrap().groups;
        let mentions: u64 = groups.iter().map(|group| group.mentions).sum();
        assert_eq!(mentions, expected);
    }
}
