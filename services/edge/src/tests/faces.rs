//! The names and pictures that come with the entries of large groups, and after a change.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::WritePort;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    CreateGroup, EraseUser, GetMessages, Hello, History, OpenDirect, Person, SetCard, command,
};
use folkmoot_wire::{GroupId, limits, version};
use tokio::time::{sleep, timeout};

use super::client::{Client, hello};
use super::receipts::raise_apply_version;
use super::world::World;

/// Longer than a slow read, and than the interval between two pushes of changed faces.
const WHILE: Duration = Duration::from_millis(2_500);
const SLOW: Duration = Duration::from_secs(1);

/// A large group of Ann.
async fn square(change: fn(&mut CreateGroup)) -> (Arc<World>, Client, GroupId) {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    rename(&mut ann, "Ann").await;
    let group = ann.create("square", change).await;
    for n in 0..limits::SMALL_GROUP {
        let name = format!("guest {n}");
        let mut guest = Client::connect(&world, &name).await;
        guest.join(group, &name).await;
    }
    (world, ann, group)
}

/// Users join such a group without entries.
fn large(create: &mut CreateGroup) {
    create.member_cap = limits::MEMBER_CAP_MAX;
}

async fn rename(client: &mut Client, name: &str) {
    let card = SetCard {
        name: name.into(),
        ..SetCard::default()
    };
    let answer = client.call(Request::SetCard(card)).await;
    assert_matches!(answer, Body::Ok(_));
}

/// A member with a name, whose client lacks the feature.
async fn writer(world: &Arc<World>, group: GroupId, name: &str) -> Client {
    let mut client = Client::connect(world, name).await;
    rename(&mut client, name).await;
    client.join(group, name).await;
    client
}

async fn with_faces(world: &Arc<World>, subject: &str) -> Client {
    let hello = Hello {
        features: vec![version::FACES.into()],
        ..hello(subject)
    };
    Client::hello(world, hello).await.0
}

async fn open(client: &mut Client, group: GroupId) {
    assert_eq!(client.activate(group, 0, Bytes::new()).await.error, None);
}

/// A member with the feature, who has the group open.
async fn viewer(world: &Arc<World>, group: GroupId, subject: &str) -> Client {
    let mut client = with_faces(world, subject).await;
    client.join(group, subject).await;
    open(&mut client, group).await;
    client
}

fn name_in(face: Person) -> String {
    match face.erased {
        true => format!("erased{}", face.name),
        false => face.name,
    }
}

fn describe(push: Body) -> Option<String> {
    match push {
        Body::Faces(faces) => Some(Vec::from_iter(faces.people.into_iter().map(name_in)).join(" ")),
        Body::Deliver(_) => Some("entries".into()),
        Body::AccessLost(_) => Some("lost".into()),
        _ => None,
    }
}

/// The pushes that have arrived, one text for each frame.
async fn seen(client: &mut Client) -> Vec<String> {
    let mut all = Vec::new();
    while let Ok(push) = timeout(Duration::from_millis(1), client.push()).await {
        all.extend(describe(push));
    }
    all
}

/// The pushes that arrive before the reply.
async fn before_reply(client: &mut Client, request: Request) -> Vec<String> {
    let reply = client.call(request).await;
    assert_matches!(reply, Body::Log(_) | Body::Messages(_));
    client.pushes.drain(..).filter_map(describe).collect()
}

fn page(group: GroupId) -> Request {
    Request::History(History {
        group: group.to_bytes(),
        ..History::default()
    })
}

fn reads(world: &World, client: &Client) -> usize {
    let (own, reads) = (client.user.unwrap().self_group(), world.person_reads.lock());
    reads.iter().filter(|group| **group == own).count()
}

#[tokio::test(start_paused = true)]
async fn all_viewers_get_the_face_of_a_sender_from_one_read() {
    let (world, mut ann, group) = square(large).await;
    let mut bob = writer(&world, group, "Bob").await;
    let mut cid = writer(&world, group, "Cid").await;
    open(&mut ann, group).await;
    sleep(WHILE).await;
    world.person_reads.lock().clear();
    let first = cid.say(group, "first").await;
    assert_eq!(seen(&mut ann).await, ["entries"]);
    assert!(before_reply(&mut ann, page(group)).await.is_empty());
    assert_eq!(reads(&world, &cid), 0, "no session has the feature");

    let mut viewers = Vec::new();
    for n in 0..50 {
        viewers.push(viewer(&world, group, &format!("viewer {n}")).await);
    }
    sleep(WHILE).await;
    // Shorter than a window.
    *world.person_latency.lock() = Duration::from_millis(20);
    for _ in 0..2 {
        bob.say(group, "hello").await;
        sleep(WHILE).await;
        for viewer in &mut viewers {
            assert_eq!(seen(viewer).await, ["Bob", "entries"]);
        }
        assert_eq!(seen(&mut ann).await, ["entries"]);
    }
    assert_eq!(reads(&world, &bob), 1);

    let mut asked = Vec::new();
    for viewer in &mut viewers {
        asked.push(viewer.ask(page(group)).await);
    }
    for (viewer, id) in viewers.iter_mut().zip(asked) {
        viewer.answer(id).await;
        let [Body::Faces(faces)] = viewer.pushes.make_contiguous() else {
            panic!("not one frame before the page");
        };
        assert_eq!(faces.people.len(), 3);
        viewer.pushes.clear();
    }
    assert_eq!((reads(&world, &bob), reads(&world, &cid)), (1, 1));
    let single = Request::GetMessages(GetMessages {
        group: group.to_bytes(),
        seqs: vec![first],
        ..GetMessages::default()
    });
    assert_eq!(before_reply(&mut viewers[0], single).await, ["Cid"]);
}

#[tokio::test(start_paused = true)]
async fn a_late_face_follows_for_those_who_may_still_see_its_entry() {
    let (world, mut ann, group) = square(|create| {
        large(create);
        create.history_from_join = true;
    })
    .await;
    let mut bob = writer(&world, group, "Bob").await;
    let mut cid = writer(&world, group, "Cid").await;
    let mut stays = with_faces(&world, "stays").await;
    stays.join(group, "stays").await;
    cid.say(group, "before anybody looks").await;
    open(&mut stays, group).await;
    let mut banned = viewer(&world, group, "banned").await;
    let mut newcomer = with_faces(&world, "newcomer").await;
    sleep(WHILE).await;
    *world.person_latency.lock() = SLOW;

    bob.say(group, "from far away").await;
    sleep(SLOW / 4).await;
    assert_eq!(seen(&mut stays).await, ["entries"]);
    newcomer.join(group, "newcomer").await;
    open(&mut newcomer, group).await;
    ann.ban(group, banned.user()).await;
    sleep(WHILE).await;
    assert_eq!(seen(&mut stays).await, ["entries", "Bob", "Ann"]);
    assert_eq!(seen(&mut newcomer).await, ["entries", "Ann"]);
    assert_eq!(seen(&mut banned).await, ["entries", "entries", "lost"]);

    assert_eq!(before_reply(&mut newcomer, page(group)).await, ["Ann"]);
    assert_eq!(before_reply(&mut stays, page(group)).await, ["Ann Bob"]);
    sleep(WHILE).await;
    assert_eq!(seen(&mut stays).await, ["Cid"]);
    assert!(seen(&mut newcomer).await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn a_changed_face_reaches_each_session_once() {
    let (world, mut ann, group) = square(large).await;
    let mut bob = writer(&world, group, "Bob").await;
    let mut cid = writer(&world, group, "Cid").await;
    let tea = ann.create("tea", |_| {}).await;
    bob.join(tea, "Bob").await;
    let mut in_tea = viewer(&world, tea, "in tea").await;
    let mut in_both = viewer(&world, tea, "in both").await;
    in_both.join(group, "in both").await;
    open(&mut in_both, group).await;
    let mut in_square = viewer(&world, group, "in square").await;
    let mut in_list = with_faces(&world, "in list").await;
    in_list.join(tea, "in list").await;
    open(&mut ann, tea).await;
    let mut friend = with_faces(&world, "friend").await;
    let direct = Request::OpenDirect(OpenDirect {
        peer: cid.user(),
        client_msg_id: friend.new_id(),
        ..OpenDirect::default()
    });
    assert_matches!(friend.call(direct).await, Body::GroupCreated(_));
    let direct = GroupId::direct(&friend.user.unwrap(), &cid.user.unwrap());
    friend.say(direct, "hi").await;
    sleep(WHILE).await;
    seen(&mut in_tea).await;

    // A small group has no faces with its entries. In the large one, Cid has not written.
    bob.say(tea, "hello").await;
    bob.say(group, "hello").await;
    rename(&mut cid, "Cyd").await;
    // Neither a first name nor the same name is a change.
    rename(&mut in_tea, "Dot").await;
    rename(&mut bob, "Bob").await;
    sleep(WHILE).await;
    assert_eq!(seen(&mut in_tea).await, ["entries"]);
    assert_eq!(seen(&mut in_square).await, ["Bob", "entries"]);
    assert_eq!(seen(&mut friend).await, ["Cyd"]);
    seen(&mut in_both).await;
    seen(&mut ann).await;

    rename(&mut bob, "Bo").await;
    assert_eq!(in_tea.push_of(describe).await, "Bo");
    // A second begins with that push.
    for name in ["Rob", "Robin", "Robert"] {
        rename(&mut bob, name).await;
    }
    sleep(WHILE).await;
    let erase = command::Op::EraseUser(EraseUser { all_groups: false });
    let own = bob.user.unwrap().self_group();
    world.propose(own, erase).await.unwrap();
    sleep(WHILE).await;
    assert_eq!(seen(&mut in_tea).await, ["Robert", "erased"]);
    assert_eq!(seen(&mut in_square).await, ["Bo", "Robert", "erased"]);
    assert_eq!(seen(&mut in_both).await, ["Bo", "Robert", "erased"]);
    assert_eq!(seen(&mut in_list).await, ["Bo", "Robert", "erased"]);
    assert!(seen(&mut ann).await.is_empty());
    assert!(seen(&mut friend).await.is_empty());
}
