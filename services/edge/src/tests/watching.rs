//! Users who read a group without joining it.

use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_ports::{EdgePort, ReadPort};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activate, Activated, CreateGroup, GetCursors, GetGroup, GetMembers, GetMessages, GetOpening,
    GetReactors, GetReceipts, History, Kind, MarkRead, NoteValue, Ping, PreviewGroup, Resume,
    SettingsChange, Typing, WatchPresence, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, RegionId, Slot};
use tokio::time::sleep;

use super::client::{Client, error, hello, said, text};
use super::responses::{chatting, react, responses};
use super::settings::set;
use super::team::{give_kind, turn_on};
use super::world::World;

pub(super) fn watchable(is_on: bool) -> SettingsChange {
    SettingsChange {
        watchable: Some(is_on),
        ..SettingsChange::default()
    }
}

/// A watchable group of Ann. Its entry 2 is a message from before it became so.
pub(super) async fn room(change: fn(&mut CreateGroup)) -> (Arc<World>, Client, GroupId) {
    let (world, mut ann, ..) = chatting().await;
    let group = ann.create("stage", change).await;
    ann.say(group, "early").await;
    let sent = set(&mut ann, group, watchable(true)).await;
    assert_matches!(sent, Body::Sent(sent) if sent.seq == 3);
    (world, ann, group)
}

pub(super) fn watch_request(group: GroupId) -> Request {
    let resume = Resume {
        group: group.to_bytes(),
        watch: true,
        opening: Some(GetOpening {
            responses: 50,
            inbox: true,
            ..GetOpening::default()
        }),
        ..Resume::default()
    };
    Request::Activate(Activate {
        groups: vec![resume],
    })
}

pub(super) async fn watch(client: &mut Client, group: GroupId) -> Activated {
    let id = client.ask(watch_request(group)).await;
    client.activated(id).await
}

pub(super) async fn refusal(client: &mut Client, group: GroupId) -> Code {
    Code::from_u32(watch(client, group).await.error.unwrap().code).unwrap()
}

async fn watcher(world: &Arc<World>, subject: &str, group: GroupId) -> Client {
    let mut greeting = hello(subject);
    greeting.features.push("chat".into());
    let (mut client, _) = Client::hello(world, greeting).await;
    assert!(watch(&mut client, group).await.watching);
    client
}

fn newest(group: GroupId) -> Request {
    Request::History(History {
        group: group.to_bytes(),
        backward: true,
        ..History::default()
    })
}

/// The texts of the newest messages.
pub(super) async fn history(client: &mut Client, group: GroupId) -> Result<Vec<String>, Code> {
    match client.call(newest(group)).await {
        Body::Log(log) => {
            let messages = log.entries.iter().filter(|one| one.kind() == Kind::Message);
            Ok(messages.map(said).collect())
        }
        other => Err(error(other).0),
    }
}

/// All pushes that the edge has for the client.
async fn pushes(client: &mut Client) -> Vec<Body> {
    sleep(Duration::from_secs(2)).await;
    client.call(Request::Ping(Ping {})).await;
    client.pushes.drain(..).collect()
}

/// The delivered texts, and the reason why the access has ended.
pub(super) async fn end_of(client: &mut Client) -> (Vec<String>, Option<Code>) {
    let (mut texts, mut code) = (Vec::new(), None);
    for push in pushes(client).await {
        match push {
            Body::Deliver(deliver) => {
                let entries = deliver.entries.iter();
                texts.extend(entries.filter(|one| one.kind() == Kind::Message).map(said));
            }
            Body::AccessLost(lost) => code = Code::from_u32(lost.code),
            _ => {}
        }
    }
    (texts, code)
}

#[tokio::test(start_paused = true)]
async fn a_watcher_reads_and_gets_deliveries_without_a_row() {
    let (world, mut ann, group) = room(|_| {}).await;
    react(&mut ann, group, 2, "👍", false).await;
    let mut eve = Client::connect(&world, "eve").await;
    let preview = Request::PreviewGroup(PreviewGroup {
        group: group.to_bytes(),
        ..PreviewGroup::default()
    });
    assert_matches!(eve.call(preview).await, Body::GroupPreview(it) if it.watchable);
    let before = world.head(group).await.unwrap();

    // A read need not wait for the answer to the activation.
    *world.row_latency.lock() = Duration::from_millis(1);
    let id = eve.ask(watch_request(group)).await;
    assert_eq!(history(&mut eve, group).await.unwrap(), ["early"]);
    let activated = eve.activated(id).await;
    assert!(activated.watching && activated.cursor.is_none());
    assert_eq!((activated.visible_from, activated.live_from), (1, 3));
    let opening = activated.opening.unwrap();
    assert!(opening.inbox.is_none() && opening.info.unwrap().me.is_none());
    assert_eq!(responses(&mut eve, group, 1, 3).await.messages.len(), 1);
    assert_eq!(world.head(group).await.unwrap(), before);
    let own = world.row(group, RowKey::Member(eve.user.unwrap())).await;
    assert_eq!(own, Ok(None));

    ann.say(group, "live").await;
    assert_eq!(said(&eve.delivered(4, 4).await[0]), "live");
    eve.join(group, "eve").await;
    let again = watch(&mut eve, group).await;
    assert!(again.error.is_none() && !again.watching);
}

#[tokio::test(start_paused = true)]
async fn a_bump_tells_a_watcher_that_its_user_has_joined_elsewhere() {
    let (world, mut ann, group) = room(|_| {}).await;
    let mut eve = watcher(&world, "eve", group).await;
    let is_bumped = async |client: &mut Client| {
        sleep(Duration::from_secs(2)).await;
        let pushes = pushes(client).await;
        (pushes.iter()).any(|push| matches!(push, Body::Bump(_) | Body::Bumps(_)))
    };
    ann.say(group, "before").await;
    assert!(!is_bumped(&mut eve).await);
    let mut greeting = hello("eve");
    greeting.device = 2;
    let (mut phone, _) = Client::hello(&world, greeting).await;
    phone.join(group, "eve").await;
    assert!(is_bumped(&mut eve).await);
    assert!(!watch(&mut eve, group).await.watching);
    ann.say(group, "after").await;
    assert!(!is_bumped(&mut eve).await);
}

#[tokio::test(start_paused = true)]
async fn a_new_member_is_no_watcher_although_the_copy_here_lacks_the_row() {
    let (world, _ann, group) = room(|_| {}).await;
    let mut eve = watcher(&world, "eve", group).await;
    let mut fay = Client::connect(&world, "fay").await;
    for (client, nick, is_list_late) in [(&mut fay, "fay", false), (&mut eve, "eve", true)] {
        world.hold_pushes.store(is_list_late, Ordering::SeqCst);
        client.join(group, nick).await;
        let row = RowKey::Member(client.user.unwrap());
        world.only_at_home.lock().insert(row);
        let activated = watch(client, group).await;
        assert!(!activated.watching);
        assert!(activated.opening.unwrap().info.unwrap().me.is_some());
    }
}

#[tokio::test(start_paused = true)]
async fn only_a_confirmed_leader_says_that_a_group_admits_no_watchers() {
    let (world, _ann, group) = room(|_| {}).await;
    let mut eve = Client::connect(&world, "eve").await;
    world.only_at_leader.lock().insert(RowKey::Group);
    assert_eq!(refusal(&mut eve, group).await, Code::NotHere);
    world.only_at_leader.lock().clear();
    world.confirmed_rows.store(0, Ordering::SeqCst);
    assert!(watch(&mut eve, group).await.watching);
    assert_eq!(world.confirmed_rows.load(Ordering::SeqCst), 0);
}

#[tokio::test(start_paused = true)]
async fn a_watcher_gets_no_page_that_is_ahead_of_the_copy_here() {
    let (world, mut ann, group) = room(|_| {}).await;
    let mut eve = watcher(&world, "eve", group).await;
    let old = world.head(group).await.unwrap();
    ann.say(group, "late").await;
    *world.head_here.lock() = old;
    assert_eq!(history(&mut eve, group).await, Err(Code::NotHere));
    *world.head_here.lock() = None;
    assert_eq!(history(&mut eve, group).await.unwrap(), ["early", "late"]);
}

#[tokio::test(start_paused = true)]
async fn nobody_watches_without_the_setting_in_an_open_group_or_without_asking() {
    let (world, mut ann, group) = room(|_| {}).await;
    let plain = ann.create("plain", |_| {}).await;
    let closed = ann.create("closed", |create| create.open = false).await;
    set(&mut ann, closed, watchable(true)).await;
    let missing = GroupId::new(RegionId(1), Slot(9), [9; 11]);
    let mut eve = Client::connect(&world, "eve").await;
    let unknown = watch(&mut eve, missing).await.error.unwrap();
    assert_eq!(unknown.code, Code::NotFound as u32);
    for other in [plain, closed] {
        assert_eq!(watch(&mut eve, other).await.error.unwrap(), unknown);
        assert!(!world.wanted.lock().contains_key(&other));
        let own = watch(&mut ann, other).await;
        assert!(own.error.is_none() && !own.watching);
    }
    let activated = eve.activate(group, 0, Bytes::new()).await;
    assert_eq!(activated.error.unwrap(), unknown);
    assert_eq!(history(&mut eve, group).await, Err(Code::NotFound));
}

#[tokio::test(start_paused = true)]
async fn a_watcher_gets_nothing_that_is_only_for_members() {
    let (world, mut ann, id) = room(|_| {}).await;
    let mut eve = watcher(&world, "eve", id).await;
    let mut bob = Client::connect(&world, "bob").await;
    let seq = bob.join(id, "bob").await;
    let group = || id.to_bytes();
    ann.call(Request::MarkRead(MarkRead {
        group: group(),
        seq,
        mentions_to: None,
    }))
    .await;
    super::notes::write(&mut ann, id, NoteValue::default(), "plans").await;
    let mut group_rows = 0;
    for push in pushes(&mut eve).await {
        assert!(!matches!(push, Body::NotesChanged(_)));
        if let Body::RowsChanged(changed) = push {
            for one in changed.rows {
                assert_matches!(one.value, Some(row::Value::Group(_)), "{one:?}");
                group_rows += 1;
            }
        }
    }
    assert!(group_rows > 0);

    let message = eve.entry(id, Kind::Message, text("hello"));
    for request in [
        Request::Send(message),
        Request::MarkRead(MarkRead {
            group: group(),
            seq,
            mentions_to: None,
        }),
        Request::GetMembers(GetMembers {
            group: group(),
            ..GetMembers::default()
        }),
        Request::GetCursors(GetCursors {
            group: group(),
            ..GetCursors::default()
        }),
        Request::GetReceipts(GetReceipts {
            group: group(),
            seqs: vec![2],
        }),
        Request::GetReactors(GetReactors {
            group: group(),
            seq: 2,
            ..GetReactors::default()
        }),
    ] {
        assert_eq!(error(eve.call(request).await).0, Code::NotFound);
    }
    for request in [
        Request::Typing(Typing {
            group: group(),
            stopped: false,
        }),
        Request::WatchPresence(WatchPresence {
            group: group(),
            users: vec![bob.user()],
        }),
    ] {
        assert_eq!(error(eve.call(request).await).0, Code::Invalid);
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
enum Ending {
    TurnedOff,
    Closed,
    Dissolved,
    Banned,
}

/// How the edge learns of a change.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Arrival {
    InOnePush,
    WithoutRows,
    Missed,
}

async fn end_watching(ending: Ending, arrival: Arrival) {
    let (world, mut ann, group) = room(|_| {}).await;
    let mut eve = watcher(&world, "eve", group).await;
    let mut fay = watcher(&world, "fay", group).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.say(group, "before").await;
    match ending {
        Ending::TurnedOff => {
            set(&mut ann, group, watchable(false)).await;
        }
        Ending::Closed => {
            let closed = SettingsChange {
                open: Some(false),
                ..SettingsChange::default()
            };
            set(&mut ann, group, closed).await;
        }
        Ending::Dissolved => {
            let dissolve = ann.entry(group, Kind::Dissolve, Bytes::new());
            ann.send(dissolve).await;
        }
        Ending::Banned => {
            ann.ban(group, eve.user()).await;
        }
    }
    if ending != Ending::Dissolved {
        ann.say(group, "after").await;
    }
    match arrival {
        Arrival::InOnePush => {}
        Arrival::WithoutRows => {
            for push in world.held_pushes.lock().iter_mut() {
                push.rows.clear();
            }
        }
        Arrival::Missed => world.held_pushes.lock().clear(),
    }
    world.release_pushes();
    let mut delivered = vec!["before".to_owned()];
    if arrival == Arrival::Missed {
        world.edge().reauthorize(&|of| *of == group);
        delivered.clear();
    }
    let code = match ending {
        Ending::Banned => Code::Banned,
        _ => Code::NotFound,
    };
    let case = (ending, arrival);
    assert_eq!(end_of(&mut eve).await, (delivered, Some(code)), "{case:?}");
    assert_eq!(history(&mut eve, group).await, Err(code), "{case:?}");
    assert_eq!(refusal(&mut eve, group).await, code, "{case:?}");
    let others = end_of(&mut fay).await.1;
    assert_eq!(others.is_none(), ending == Ending::Banned, "{case:?}");
    if ending == Ending::Banned {
        ann.say(group, "and on").await;
        assert_eq!(end_of(&mut fay).await.0, ["and on"], "{case:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn deliveries_and_reads_end_with_the_right_to_watch() {
    for ending in [
        Ending::TurnedOff,
        Ending::Closed,
        Ending::Dissolved,
        Ending::Banned,
    ] {
        for arrival in [Arrival::InOnePush, Arrival::WithoutRows, Arrival::Missed] {
            end_watching(ending, arrival).await;
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_late_push_of_an_earlier_closing_or_membership_ends_nothing() {
    let (world, mut ann, group) = room(|_| {}).await;
    let mut eve = Client::connect(&world, "eve").await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    eve.join(group, "eve").await;
    let leave = eve.entry(group, Kind::Leave, Bytes::new());
    eve.send(leave).await;
    set(&mut ann, group, watchable(false)).await;
    set(&mut ann, group, watchable(true)).await;
    assert!(watch(&mut eve, group).await.watching);
    world.release_pushes();
    ann.say(group, "live").await;
    assert_eq!(end_of(&mut eve).await, (vec!["live".to_owned()], None));
}

#[tokio::test(start_paused = true)]
async fn a_watcher_sees_no_history_that_the_group_hides_from_new_members() {
    let (world, mut ann, group) = room(|create| create.history_from_join = true).await;
    let mut eve = watcher(&world, "eve", group).await;
    assert!(history(&mut eve, group).await.unwrap().is_empty());
    let seq = ann.say(group, "live").await;
    assert_eq!(history(&mut eve, group).await.unwrap(), ["live"]);
    let both = Request::GetMessages(GetMessages {
        group: group.to_bytes(),
        seqs: vec![2, seq],
        ..GetMessages::default()
    });
    assert_matches!(eve.call(both).await, Body::Messages(found) if found.entries.len() == 1);
    assert_eq!(watch(&mut eve, group).await.visible_from, seq + 1);
}

#[tokio::test(start_paused = true)]
async fn a_user_who_cannot_join_cannot_watch() {
    let (world, _ann, group) = room(|_| {}).await;
    turn_on(&world, &[]);
    let mut gus = watcher(&world, "gus", group).await;
    give_kind(&world, "gus", "guest", 0).await;
    assert_eq!(end_of(&mut gus).await.1, Some(Code::Forbidden));
    assert_eq!(refusal(&mut gus, group).await, Code::Forbidden);
    let read = Request::GetGroup(GetGroup {
        group: group.to_bytes(),
    });
    assert_eq!(error(gus.call(read).await).0, Code::NotFound);
}
