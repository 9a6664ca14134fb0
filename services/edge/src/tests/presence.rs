//! Which members are online or typing.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::kinds;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Hello, Kind, MuteBody, OpenDirect, Ping, Presences, SetAway, Typing, UpdateContact,
    UserPresence, WatchPresence,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, UserId, limits};
use prost::Message;
use tokio::time::{sleep, timeout};

use super::client::{Client, error, hello};
use super::receipts::raise_apply_version;
use super::responses::chatting;
use super::team::{give_kind, name, turn_on};
use super::world::World;

/// After this time, the answer of a home has arrived at all clients.
const SOON: Duration = Duration::from_secs(3);

async fn ask_to_watch(client: &mut Client, group: GroupId, users: &[Bytes]) -> Body {
    let (group, users) = (group.to_bytes(), users.to_vec());
    let request = Request::WatchPresence(WatchPresence { group, users });
    client.call(request).await
}

/// Watches users. Returns those that the reply reports as online.
async fn watch(client: &mut Client, group: GroupId, users: &[Bytes]) -> Vec<Bytes> {
    match ask_to_watch(client, group, users).await {
        Body::Presences(Presences { users, .. }) => users
            .into_iter()
            .filter(|user| user.online)
            .map(|user| user.user)
            .collect(),
        other => panic!("no presences: {other:?}"),
    }
}

async fn types(client: &mut Client, group: GroupId, stopped: bool) -> Body {
    let group = group.to_bytes();
    client
        .call(Request::Typing(Typing { group, stopped }))
        .await
}

/// The next pushed change, which has to concern a single user.
async fn next_change(client: &mut Client) -> UserPresence {
    let changes = client.push_of(|push| match push {
        Body::PresenceChanged(changed) => Some(changed.users),
        _ => None,
    });
    let mut users = changes.await;
    assert_eq!(users.len(), 1, "{users:?}");
    users.remove(0)
}

async fn no_change_follows(client: &mut Client, within: Duration) {
    assert!(timeout(within, next_change(client)).await.is_err());
}

/// Two members who have the same group active.
async fn two(world: &Arc<World>) -> (GroupId, Client, Client) {
    let mut ann = Client::connect(world, "ann").await;
    let group = ann.create("tea", |create| create.open = true).await;
    let mut bob = Client::connect(world, "bob").await;
    bob.join(group, "bob").await;
    for client in [&mut ann, &mut bob] {
        client.activate(group, 0, Bytes::new()).await;
    }
    (group, ann, bob)
}

#[tokio::test(start_paused = true)]
async fn watching_clients_see_a_user_connect_and_disconnect() {
    let world = World::new();
    let (group, mut ann, bob) = two(&world).await;
    let users = [bob.user()];
    assert!(watch(&mut ann, group, &users).await.is_empty());
    let is = timeout(SOON, next_change(&mut ann))
        .await
        .expect("a push arrives soon");
    assert!(is.online && is.user == users[0]);
    // The edge already knows this when the next client asks.
    assert_eq!(watch(&mut ann, group, &users).await, users);
    drop(bob);
    // Not at once, because bob may reconnect, possibly to another edge.
    no_change_follows(&mut ann, limits::PRESENCE_GRACE - SOON).await;
    let is = timeout(limits::PRESENCE_LEASE, next_change(&mut ann)).await;
    assert!(!is.expect("a push arrives in time").online);
    // A client that watches no user gets no pushes.
    watch(&mut ann, group, &[]).await;
    let _bob = Client::connect(&world, "bob").await;
    no_change_follows(&mut ann, limits::PRESENCE_LEASE).await;
}

#[tokio::test(start_paused = true)]
async fn watching_clients_see_a_user_type_and_stop() {
    let world = World::new();
    let (group, mut ann, mut bob) = two(&world).await;
    watch(&mut ann, group, &[bob.user()]).await;
    assert!(next_change(&mut ann).await.online);
    assert_matches!(types(&mut bob, group, false).await, Body::Ok(_));
    let is = timeout(SOON, next_change(&mut ann))
        .await
        .expect("a push arrives soon");
    assert!(is.online && is.typing);
    assert_matches!(types(&mut bob, group, true).await, Body::Ok(_));
    let is = timeout(SOON, next_change(&mut ann))
        .await
        .expect("a push arrives soon");
    assert!(is.online && !is.typing);
}

#[tokio::test(start_paused = true)]
async fn presence_is_hidden_from_users_without_a_common_group() {
    let world = World::new();
    let (group, mut ann, bob) = two(&world).await;
    let eve = Client::connect(&world, "eve").await;
    watch(&mut ann, group, &[eve.user()]).await;
    no_change_follows(&mut ann, limits::PRESENCE_LEASE).await;
    let mut mallory = Client::connect(&world, "mallory").await;
    let asked = ask_to_watch(&mut mallory, group, &[bob.user()]).await;
    assert_eq!(error(asked).0, Code::Invalid, "the group is not active");
    let many = vec![bob.user(); limits::WATCHED_USERS + 1];
    let asked = ask_to_watch(&mut ann, group, &many).await;
    assert_eq!(error(asked).0, Code::Invalid);
    let asked = ask_to_watch(&mut ann, group, &[Bytes::from_static(b"no id")]).await;
    assert_eq!(error(asked).0, Code::Invalid);
}

/// Ann has opened a direct group with bob, and both have it active.
async fn written_to(world: &Arc<World>) -> (GroupId, Client, Client) {
    let mut ann = Client::connect(world, "ann").await;
    let mut bob = Client::connect(world, "bob").await;
    raise_apply_version(world, &ann).await;
    let open = OpenDirect {
        threads_apart: false,
        encrypted: false,
        peer: bob.user(),
        client_msg_id: ann.new_id(),
    };
    let Body::GroupCreated(opened) = ann.call(Request::OpenDirect(open)).await else {
        panic!("not opened")
    };
    let group = GroupId::from_slice(&opened.group).unwrap();
    for client in [&mut ann, &mut bob] {
        client.activate(group, 0, Bytes::new()).await;
    }
    (group, ann, bob)
}

#[tokio::test(start_paused = true)]
async fn a_user_who_was_only_messaged_is_visible_after_replying() {
    let world = World::new();
    let (group, mut ann, mut bob) = written_to(&world).await;
    watch(&mut ann, group, &[bob.user()]).await;
    no_change_follows(&mut ann, limits::PRESENCE_LEASE).await;
    assert!(watch(&mut ann, group, &[bob.user()]).await.is_empty());
    // Ann is visible, because she opened the group.
    watch(&mut bob, group, &[ann.user()]).await;
    let is = timeout(SOON, next_change(&mut bob))
        .await
        .expect("a push arrives soon");
    assert!(is.online && is.user == ann.user());
    bob.say(group, "who are you?").await;
    let is = timeout(SOON, next_change(&mut ann))
        .await
        .expect("a push arrives soon");
    assert!(is.online && is.user == bob.user());
    assert_eq!(watch(&mut ann, group, &[bob.user()]).await, [bob.user()]);
}

#[tokio::test(start_paused = true)]
async fn a_user_who_replies_during_the_look_up_is_visible() {
    let world = World::new();
    let (group, mut ann, mut bob) = written_to(&world).await;
    *world.row_latency.lock() = SOON;
    let watch = Request::WatchPresence(WatchPresence {
        group: group.to_bytes(),
        users: vec![bob.user()],
    });
    let asked = ann.ask(watch).await;
    // The member row was read by now.
    tokio::time::sleep(Duration::from_millis(10)).await;
    *world.row_latency.lock() = Duration::ZERO;
    bob.say(group, "who are you?").await;
    assert_matches!(ann.answer(asked).await, Body::Presences(_));
    let is = timeout(SOON, next_change(&mut ann))
        .await
        .expect("a push arrives soon");
    assert!(is.online && is.user == bob.user());
}

#[tokio::test(start_paused = true)]
async fn a_reply_includes_changes_pushed_while_it_was_created() {
    let world = World::new();
    let (group, ann, mut bob) = written_to(&world).await;
    // Bob is hidden, so his row is read again. Meanwhile the edge learns that ann is online.
    *world.row_latency.lock() = SOON;
    *world.contact_latency.lock() = Some(Duration::ZERO);
    let users = [ann.user(), bob.user()];
    assert_eq!(watch(&mut bob, group, &users).await, [ann.user()]);
}

#[tokio::test(start_paused = true)]
async fn a_banned_user_is_hidden_and_sees_no_presence() {
    let world = World::new();
    let (group, mut ann, mut bob) = two(&world).await;
    let mut cid = Client::connect(&world, "cid").await;
    cid.join(group, "cid").await;
    watch(&mut ann, group, &[bob.user()]).await;
    watch(&mut bob, group, &[cid.user()]).await;
    assert!(next_change(&mut ann).await.online && next_change(&mut bob).await.online);
    types(&mut bob, group, false).await;
    assert!(next_change(&mut ann).await.typing);
    ann.ban(group, bob.user()).await;
    let last = timeout(SOON, next_change(&mut ann)).await.expect("a push");
    assert!(!last.online && !last.typing);
    drop(cid);
    no_change_follows(&mut bob, limits::PRESENCE_LEASE).await;
    assert_matches!(ann.call(Request::Ping(Ping {})).await, Body::Pong(_));
    drop(bob);
    no_change_follows(&mut ann, limits::PRESENCE_LEASE).await;
}

#[tokio::test(start_paused = true)]
async fn typing_requires_a_small_group_and_an_unmuted_user() {
    let world = World::new();
    let (group, mut ann, mut bob) = two(&world).await;
    let mut mute = ann.entry(
        group,
        Kind::Mute,
        MuteBody {
            until_ms: u64::MAX,
            reason: String::new(),
        }
        .encode_to_vec()
        .into(),
    );
    mute.subject = bob.user();
    ann.send(mute).await;
    assert_eq!(error(types(&mut bob, group, false).await).0, Code::Muted);
    for n in 0..limits::SMALL_GROUP {
        let mut guest = Client::connect(&world, &format!("guest {n}")).await;
        guest.join(group, "guest").await;
    }
    let (code, refused) = error(types(&mut ann, group, false).await);
    assert_eq!(code, Code::Invalid);
    assert!(refused.message.contains("200"), "{}", refused.message);
}

#[tokio::test(start_paused = true)]
async fn a_home_gets_all_reports_after_it_was_unreachable() {
    let world = World::new();
    *world.homes_unreachable.lock() = Some(Code::Unavailable.into());
    let (group, mut ann, bob) = two(&world).await;
    watch(&mut ann, group, &[bob.user()]).await;
    no_change_follows(&mut ann, Duration::from_secs(20)).await;
    *world.homes_unreachable.lock() = None;
    let is = timeout(limits::PRESENCE_RENEW, next_change(&mut ann)).await;
    assert!(is.expect("a push arrives in time").online);
}

/// What the home knows after the edge's next report: whether the client's user has a session in
/// use, and how many users are online.
async fn at_home(world: &World, client: &Client) -> (Option<bool>, usize) {
    sleep(SOON).await;
    let user = UserId::from_slice(&client.user()).unwrap();
    let mut home = world.home.lock();
    (home.is_in_use(&user, world.start.elapsed()), home.online())
}

#[tokio::test(start_paused = true)]
async fn the_home_learns_whether_a_session_is_in_use() {
    let world = World::new();
    let begins_away = Hello {
        away: true,
        ..hello("ann")
    };
    let (mut ann, _) = Client::hello(&world, begins_away).await;
    assert_eq!(at_home(&world, &ann).await, (Some(false), 1));
    for away in [false, true] {
        // The later of two requests counts.
        ann.ask(Request::SetAway(SetAway { away: !away })).await;
        let answer = ann.call(Request::SetAway(SetAway { away })).await;
        assert_matches!(answer, Body::Ok(_));
        assert_eq!(at_home(&world, &ann).await, (Some(!away), 1));
    }
}

#[tokio::test(start_paused = true)]
async fn a_visit_has_neither_presence_nor_bumps() {
    let world = World::new();
    let visit = Hello {
        visit: true,
        ..hello("ann")
    };
    let (mut visitor, welcome) = Client::hello(&world, visit).await;
    assert_eq!(welcome.features, ["rows"]);
    visitor
        .call(Request::SetAway(SetAway { away: false }))
        .await;
    assert_eq!(at_home(&world, &visitor).await, (Some(false), 0));

    // Its end does not end the user's other session.
    let ann = Client::connect(&world, "ann").await;
    drop(visitor);
    sleep(limits::PRESENCE_GRACE).await;
    assert_eq!(at_home(&world, &ann).await, (Some(true), 1));
}

#[tokio::test(start_paused = true)]
async fn a_watched_member_is_checked_again_only_after_leaving() {
    let (world, mut ann, bob, group, _) = chatting().await;
    ann.activate(group, 0, Bytes::new()).await;
    let watched = [bob.user()];
    watch(&mut ann, group, &watched).await;
    sleep(SOON).await;
    // A read of this row would find no member.
    let row = RowKey::Member(bob.user.unwrap());
    world.only_at_home.lock().insert(row);
    assert_eq!(watch(&mut ann, group, &watched).await, watched);
    world.only_at_home.lock().clear();
    ann.ban(group, bob.user()).await;
    sleep(SOON).await;
    assert!(watch(&mut ann, group, &watched).await.is_empty());
}

/// Keeps both sessions alive until the watches were checked. Returns what the first was told.
async fn after_a_check(watcher: &mut Client, other: &mut Client) -> Vec<bool> {
    watcher.pushes.clear();
    for _ in 0..=limits::room::WATCH_CHECK.as_secs() / SOON.as_secs() {
        sleep(SOON).await;
        watcher.call(Request::Ping(Ping {})).await;
        other.call(Request::Ping(Ping {})).await;
    }
    let mut online = Vec::new();
    for push in watcher.pushes.drain(..) {
        if let Body::PresenceChanged(changed) = push {
            online.extend(changed.users.iter().map(|user| user.online));
        }
    }
    online
}

#[tokio::test(start_paused = true)]
async fn a_user_who_becomes_a_guest_stops_seeing_colleagues() {
    let world = World::new();
    let (group, mut ann, mut bob) = written_to(&world).await;
    name(&world, "ann").await;
    name(&world, "bob").await;
    turn_on(&world, &[]);
    let watched = [bob.user()];
    for group in [group, ann.user.unwrap().self_group()] {
        watch(&mut ann, group, &watched).await;
        sleep(SOON).await;
        assert_eq!(watch(&mut ann, group, &watched).await, watched);
    }
    give_kind(&world, "ann", kinds::GUEST, 0).await;
    assert_eq!(after_a_check(&mut ann, &mut bob).await, [false, false]);
    assert!(watch(&mut ann, group, &watched).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_member_is_hidden_while_a_check_finds_no_row() {
    let world = World::new();
    let (group, mut ann, mut bob) = two(&world).await;
    watch(&mut ann, group, &[bob.user()]).await;
    assert!(next_change(&mut ann).await.online);
    let row = RowKey::Member(bob.user.unwrap());
    world.only_at_home.lock().insert(row);
    assert_eq!(after_a_check(&mut ann, &mut bob).await, [false]);
    world.only_at_home.lock().clear();
    assert_eq!(after_a_check(&mut ann, &mut bob).await, [true]);
}

async fn change_contact(client: &mut Client, update: UpdateContact) {
    let answer = client.call(Request::UpdateContact(update)).await;
    assert_matches!(answer, Body::Contacts(_));
}

#[tokio::test(start_paused = true)]
async fn a_colleague_stays_online_after_a_remark_and_a_request_but_not_after_a_block() {
    let world = World::new();
    let (_, mut ann, mut bob) = written_to(&world).await;
    name(&world, "ann").await;
    name(&world, "bob").await;
    turn_on(&world, &[]);
    let own = ann.user.unwrap().self_group();
    watch(&mut ann, own, &[bob.user()]).await;
    assert!(next_change(&mut ann).await.online);
    let about = |other: &Client| UpdateContact {
        user: other.user(),
        ..UpdateContact::default()
    };

    let remark = UpdateContact {
        remark: Some("Bo".into()),
        ..about(&bob)
    };
    change_contact(&mut ann, remark).await;
    no_change_follows(&mut ann, SOON).await;
    let request = UpdateContact {
        friend: Some(true),
        ..about(&ann)
    };
    change_contact(&mut bob, request).await;
    no_change_follows(&mut ann, SOON).await;
    let consent = UpdateContact {
        friend: Some(true),
        ..about(&bob)
    };
    change_contact(&mut ann, consent).await;

    let block = UpdateContact {
        blocked: Some(true),
        ..about(&ann)
    };
    change_contact(&mut bob, block).await;
    let last = timeout(SOON, next_change(&mut ann)).await.expect("a push");
    assert!(!last.online);
}
