//! Encrypted conversations, for sessions that support them. Nodes run no MLS, so any bytes will do.

use std::assert_matches;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::keys::WAITING;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Cipher, CreateGroup, DevicesValue, EncryptionMode, GetDevices, GetGroupKeys, GetKeyCopies,
    GetOwnKeys, GroupPush, GroupSummary, Hello, History, KeyCopy, KeyDevice, Kind, Leaf,
    ListGroups, OpenDirect, PollRules, ProfileBody, ReactTo, Rekey, RekeyBody, ReportUnreadable,
    Send, SetDevices, TellMember, UnreadableReason, VoteIn,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, limits, version};
use prost::Message;

use super::client::{Client, error, hello, text};
use super::receipts::raise_apply_version;
use super::world::World;
use crate::EdgeOptions;

pub(super) fn hello_with_keys(subject: &str) -> Hello {
    let mut hello = hello(subject);
    hello.features.push(version::ENCRYPTED.into());
    hello
}

async fn connect(world: &Arc<World>, subject: &str) -> Client {
    Client::hello(world, hello_with_keys(subject)).await.0
}

/// Ann's group has key 1. Bob is no member.
pub(super) async fn with_group(options: EdgeOptions) -> (Arc<World>, Client, Client, GroupId) {
    let world = World::with(options);
    let mut ann = connect(&world, "ann").await;
    raise_apply_version(&world, &ann).await;
    let bob = connect(&world, "bob").await;
    let group = ann.create("tea", |new| new.encrypted = true).await;
    assert!(group.is_encrypted());
    ann.rekey(group, 1, None).await;
    (world, ann, bob, group)
}

impl Client {
    /// A new tree with this user and the other one. The check of each key is its number.
    fn new_tree(&mut self, group: GroupId, number: u64, other: Option<&Self>) -> Rekey {
        let users = [Some(self.user()), other.map(Self::user)]
            .into_iter()
            .flatten();
        let leaves = users.clone().map(|user| Leaf { user, device: 1 });
        let copies = users.map(|user| KeyCopy {
            copy: user.clone(),
            user,
            history: 1,
        });
        Rekey {
            group: group.to_bytes(),
            client_msg_id: self.new_id(),
            body: Some(RekeyBody {
                number,
                check: number,
                restart: true,
                added: leaves.collect(),
                ..RekeyBody::default()
            }),
            info: "info".into(),
            tree: "tree".into(),
            copies: copies.collect(),
        }
    }

    pub(super) async fn rekey(&mut self, group: GroupId, number: u64, other: Option<&Self>) -> u64 {
        let rekey = self.new_tree(group, number, other);
        match self.call(Request::Rekey(rekey)).await {
            Body::Sent(sent) => sent.seq,
            other => panic!("no rekey: {other:?}"),
        }
    }

    pub(super) fn encrypted(&mut self, group: GroupId, key: u64) -> Send {
        with_key(
            &self.entry(group, Kind::Message, vec![0xff; 160].into()),
            key,
        )
    }

    async fn refused_send(&mut self, send: Send) -> Code {
        error(self.call(Request::Send(send)).await).0
    }

    async fn keys_changed(&mut self) -> Bytes {
        let group = |push| match push {
            Body::KeysChanged(changed) => Some(changed.group),
            _ => None,
        };
        self.push_of(group).await
    }

    async fn only_summary(&mut self) -> GroupSummary {
        let list = ListGroups {
            last_messages: true,
            ..ListGroups::default()
        };
        match self.call(Request::ListGroups(list)).await {
            Body::Groups(mut list) => list.groups.remove(0),
            other => panic!("no list: {other:?}"),
        }
    }
}

fn with_key(send: &Send, key: u64) -> Send {
    Send {
        cipher: Cipher::Mls as i32,
        key,
        key_check: key,
        ..send.clone()
    }
}

#[tokio::test(start_paused = true)]
async fn a_member_sees_nothing_until_a_rekey_lets_them_in() {
    let (_world, mut ann, mut bob, group) = with_group(EdgeOptions::default()).await;
    let keys = Request::GetGroupKeys(GetGroupKeys {
        group: group.to_bytes(),
        with_tree: true,
    });
    assert_eq!(error(bob.call(keys.clone()).await).0, Code::NotFound);
    let joined = bob.join(group, "bob").await;
    assert_matches!(bob.call(keys).await, Body::GroupKeys(_));
    assert_eq!(
        bob.activate(group, 0, Bytes::new()).await.visible_from,
        WAITING
    );
    let early = ann.encrypted(group, 1);
    let early = ann.send(early).await.seq;
    assert!(bob.delivered(joined + 1, early).await.is_empty());
    let history = History {
        group: group.to_bytes(),
        ..History::default()
    };
    let page = bob.call(Request::History(history)).await;
    assert_matches!(page, Body::Log(page) if page.entries.is_empty());
    assert!(bob.only_summary().await.waits);

    let rekey = ann.rekey(group, 2, Some(&bob)).await;
    assert_eq!(bob.delivered(rekey, rekey).await[0].kind(), Kind::Rekey);
    assert_eq!(bob.keys_changed().await, group.to_bytes());
    assert!(!bob.only_summary().await.waits);
    let wanted = GetKeyCopies {
        group: group.to_bytes(),
        from: 1,
        to: u64::MAX,
    };
    let Body::KeyCopies(found) = bob.call(Request::GetKeyCopies(wanted)).await else {
        panic!("no copies")
    };
    let copies = found.copies.into_iter().map(|own| (own.number, own.copy));
    assert_eq!(copies.collect::<Vec<_>>(), [(2, bob.user())]);
}

#[tokio::test(start_paused = true)]
async fn nobody_is_let_in_before_their_list_has_the_group() {
    let (world, mut ann, mut bob, group) = with_group(EdgeOptions::default()).await;
    bob.join(group, "bob").await;
    world.not_yet_at_home.lock().insert(RowKey::Listed(group));
    let early = Request::Rekey(ann.new_tree(group, 2, Some(&bob)));
    assert_eq!(error(ann.call(early).await).0, Code::Unavailable);
    ann.rekey(group, 2, None).await;
    world.not_yet_at_home.lock().clear();
    ann.rekey(group, 3, Some(&bob)).await;
}

#[tokio::test(start_paused = true)]
async fn a_session_that_missed_its_rekey_or_only_the_rows_gets_later_messages() {
    let_in_with_loss(Vec::clear).await;
    let_in_with_loss(|pushes| pushes.iter_mut().for_each(|push| push.rows.clear())).await;
}

async fn let_in_with_loss(lose: fn(&mut Vec<GroupPush>)) {
    let (world, mut ann, mut bob, group) = with_group(EdgeOptions::default()).await;
    bob.join(group, "bob").await;
    bob.activate(group, 0, Bytes::new()).await;
    world.hold_pushes.store(true, Ordering::SeqCst);
    ann.rekey(group, 2, Some(&bob)).await;
    lose(&mut world.held_pushes.lock());
    let (first, second) = (ann.encrypted(group, 2), ann.encrypted(group, 2));
    ann.send(first).await;
    world.release_pushes();
    bob.gap().await;
    let seq = ann.send(second).await.seq;
    assert_eq!(bob.delivered(seq, seq).await.len(), 1);
}

#[tokio::test(start_paused = true)]
async fn messages_keep_their_order_around_a_rekey_and_hold_nothing_else_back() {
    let (world, mut ann, mut bob, group) = with_group(EdgeOptions::default()).await;
    bob.join(group, "bob").await;
    ann.rekey(group, 2, Some(&bob)).await;
    ann.ban(group, bob.user()).await;
    *world.latency.lock() = Duration::from_millis(10);
    let (first, second) = (ann.encrypted(group, 2), ann.encrypted(group, 2));
    let under_way = ann.ask(Request::Send(first.clone())).await;
    tokio::time::sleep(Duration::from_millis(1)).await;
    let behind = ann.ask(Request::Send(second.clone())).await;
    let mut unban = ann.entry(group, Kind::Unban, Bytes::new());
    unban.subject = bob.user();
    assert!(ann.send(unban).await.seq > 0);
    for id in [under_way, behind] {
        assert_eq!(error(ann.answer(id).await).0, Code::RekeyFirst);
    }
    let rekey = ann.rekey(group, 3, None).await;
    assert_eq!(
        ann.refused_send(with_key(&second, 3)).await,
        Code::RekeyFirst
    );
    assert_eq!(ann.refused_send(first.clone()).await, Code::OldKey);
    assert_eq!(ann.refused_send(with_key(&second, 3)).await, Code::OldKey);
    assert_eq!(ann.send(with_key(&first, 3)).await.seq, rekey + 1);
    assert_eq!(ann.send(with_key(&second, 3)).await.seq, rekey + 2);
}

#[tokio::test(start_paused = true)]
async fn plain_texts_and_bad_forms_do_not_reach_the_home() {
    let (world, mut ann, _, group) = with_group(EdgeOptions::default()).await;
    let normal = ann.create("open", |_| {}).await;
    let good = ann.encrypted(group, 1);
    let with_files = |count| Send {
        files: vec![Bytes::from("no id"); count],
        ..good.clone()
    };
    let profile = ProfileBody {
        changes: vec!["secret".into()],
        settings: None,
    };
    let cases = [
        (
            ann.entry(group, Kind::Profile, profile.encode_to_vec().into()),
            Code::Forbidden,
        ),
        (
            ann.entry(group, Kind::Message, text("secret")),
            Code::Forbidden,
        ),
        (
            ann.entry(group, Kind::Notice, text("secret")),
            Code::Forbidden,
        ),
        (ann.entry(group, Kind::Rekey, Bytes::new()), Code::Invalid),
        (ann.encrypted(normal, 1), Code::Invalid),
        (with_files(1), Code::Invalid),
        (with_files(limits::keys::FILES + 1), Code::TooLarge),
        (
            Send {
                poll: Some(PollRules {
                    options: u32::MAX,
                    ..PollRules::default()
                }),
                ..good.clone()
            },
            Code::Invalid,
        ),
    ];
    // The session stores the name and the `sub` of its user first.
    tokio::time::sleep(limits::SESSION_IDLE / 2).await;
    world.calls.lock().clear();
    for (send, code) in cases {
        assert_eq!(ann.refused_send(send).await, code);
    }
    let empty = Rekey {
        body: None,
        ..ann.new_tree(group, 2, None)
    };
    for rekey in [empty, ann.new_tree(normal, 1, None)] {
        assert_eq!(
            error(ann.call(Request::Rekey(rekey)).await).0,
            Code::Invalid
        );
    }
    let notice = TellMember {
        group: group.to_bytes(),
        client_msg_id: ann.new_id(),
        user: ann.user(),
        text: "secret".into(),
    };
    assert_eq!(
        error(ann.call(Request::TellMember(notice)).await).0,
        Code::Forbidden
    );
    assert!(world.calls.lock().is_empty());
}

#[tokio::test(start_paused = true)]
async fn members_vote_and_react_without_a_readable_word() {
    let (_world, mut ann, _, group) = with_group(EdgeOptions::default()).await;
    let mut poll = ann.encrypted(group, 1);
    poll.poll = Some(PollRules {
        options: 2,
        ..PollRules::default()
    });
    let seq = ann.send(poll).await.seq;
    let vote = VoteIn {
        group: group.to_bytes(),
        seq,
        choices: vec![1],
    };
    assert_matches!(ann.call(Request::VoteIn(vote)).await, Body::Ok(_));
    let react = |emoji| {
        Request::ReactTo(ReactTo {
            group: group.to_bytes(),
            seq,
            emoji,
            remove: false,
        })
    };
    assert_matches!(ann.call(react("A".repeat(123))).await, Body::Ok(_));
    assert_eq!(error(ann.call(react("👍".into())).await).0, Code::Invalid);
}

#[tokio::test(start_paused = true)]
async fn a_list_has_the_last_message_with_its_edit_or_neither() {
    let (_world, mut ann, _, group) = with_group(EdgeOptions::default()).await;
    let message = ann.encrypted(group, 1);
    let target = ann.send(message.clone()).await.seq;
    let last = ann.only_summary().await.last.unwrap();
    assert_eq!(
        (last.entry.unwrap().body, last.change),
        (message.body, None)
    );
    for (bytes, fits) in [(100, true), (limits::keys::LAST_MESSAGE_MAX, false)] {
        let edit = Send {
            target,
            ..ann.entry(group, Kind::Edit, vec![0xff; bytes].into())
        };
        ann.send(with_key(&edit, 1)).await;
        let last = ann.only_summary().await.last.unwrap();
        assert_eq!((last.entry.is_some(), last.change.is_some()), (fits, fits));
    }
}

#[tokio::test(start_paused = true)]
async fn devices_reach_the_own_sessions_and_others_ask_for_them_by_page() {
    let (world, mut ann, mut bob, _) = with_group(EdgeOptions::default()).await;
    let mut phone = connect(&world, "ann").await;
    let devices = DevicesValue {
        signed: vec![1; 40_000].into(),
        devices: vec![KeyDevice {
            device: 2,
            session: 9,
            ..KeyDevice::default()
        }],
        ..DevicesValue::default()
    };
    let set = SetDevices {
        replaces: 0,
        devices: Some(devices),
        own_keys: "own".into(),
    };
    let stored = ann.call(Request::SetDevices(set)).await;
    assert_matches!(stored, Body::OwnKeys(own) if own.own_keys == "own");
    assert_eq!(
        phone.keys_changed().await,
        ann.user.unwrap().self_group().to_bytes()
    );
    // The list of groups would be as old as this copy.
    world.only_at_home.lock().insert(RowKey::Devices);
    let own = phone.call(Request::GetOwnKeys(GetOwnKeys {})).await;
    assert_eq!(error(own).0, Code::Unavailable);
    let users = [vec![bob.user()], vec![ann.user(); 9]].concat();
    let Body::Devices(found) = bob.call(Request::GetDevices(GetDevices { users })).await else {
        panic!("no devices")
    };
    assert_eq!((found.users.len(), found.omitted.len()), (7, 3));
    assert_eq!(found.users[0].value, None);
    assert_eq!(found.users[1].value.as_ref().unwrap().devices[0].session, 0);
}

#[tokio::test(start_paused = true)]
async fn a_welcome_has_the_own_keys_unless_they_are_large_or_late() {
    let (world, mut ann, _, _) = with_group(EdgeOptions::default()).await;
    let set = |replaces, bytes| {
        let devices = DevicesValue {
            signed: vec![1; bytes].into(),
            devices: vec![KeyDevice {
                device: 2,
                ..KeyDevice::default()
            }],
            ..DevicesValue::default()
        };
        Request::SetDevices(SetDevices {
            replaces,
            devices: Some(devices),
            own_keys: "own".into(),
        })
    };
    let plain = |subject: &str| Hello {
        keys: true,
        ..hello_with_keys(subject)
    };
    let mut inflating = plain("ann");
    inflating.features.push(version::DEFLATE.into());
    // This client could not read a compressed Welcome.
    let stored = ann.call(set(0, limits::DEFLATE_ABOVE)).await;
    let (mut phone, welcome) = Client::hello(&world, inflating).await;
    let keys = *welcome.keys.unwrap();
    let change = keys.devices.as_ref().unwrap().change;
    assert_eq!(stored, Body::OwnKeys(keys));

    let (_, of_bob) = Client::hello(&world, plain("bob")).await;
    assert_eq!(of_bob.keys.unwrap().devices, None);
    world.only_at_home.lock().insert(RowKey::Devices);
    assert_eq!(Client::hello(&world, plain("ann")).await.1.keys, None);
    world.only_at_home.lock().clear();

    ann.call(set(change, limits::room::WELCOME_OWN_BYTES)).await;
    let own = ann.user.unwrap().self_group();
    assert_eq!(phone.keys_changed().await, own.to_bytes());
    assert_eq!(Client::hello(&world, plain("ann")).await.1.keys, None);
}

#[tokio::test(start_paused = true)]
async fn no_conversation_begins_with_encryption_off() {
    let world = World::with(EdgeOptions {
        encryption: EncryptionMode::Off,
        ..EdgeOptions::default()
    });
    let bob = connect(&world, "bob").await;
    raise_apply_version(&world, &bob).await;
    let (mut ann, welcome) = Client::hello(&world, hello_with_keys("ann")).await;
    assert_eq!(welcome.encryption(), EncryptionMode::Off);
    let group = CreateGroup {
        client_msg_id: ann.new_id(),
        encrypted: true,
        ..CreateGroup::default()
    };
    let chat = OpenDirect {
        client_msg_id: ann.new_id(),
        peer: bob.user(),
        encrypted: true,
        ..OpenDirect::default()
    };
    for request in [Request::CreateGroup(group), Request::OpenDirect(chat)] {
        assert_eq!(error(ann.call(request).await).0, Code::Forbidden);
    }
}

#[tokio::test(start_paused = true)]
async fn the_daily_amount_counts_the_entry_of_a_rekey_and_not_its_tree() {
    let mut options = EdgeOptions::default();
    options.user_limits.daily.bytes = 50_000;
    let (_world, mut ann, _, group) = with_group(options).await;
    for (number, is_accepted) in [(2, true), (3, true), (4, false)] {
        let mut rekey = ann.new_tree(group, number, None);
        rekey.tree = vec![1; 100_000].into();
        rekey.body.as_mut().unwrap().commit = vec![1; 20_000].into();
        match ann.call(Request::Rekey(rekey)).await {
            Body::Sent(_) => assert!(is_accepted),
            other => assert_eq!(
                (error(other).0, is_accepted),
                (Code::TooManyRequests, false)
            ),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn unreadable_messages_are_counted_within_a_limit() {
    let world = World::new();
    let mut ann = connect(&world, "ann").await;
    for (reason, count) in [(UnreadableReason::Signature as i32, u32::MAX), (-5, 2)] {
        ann.call(Request::ReportUnreadable(ReportUnreadable {
            reason,
            count,
        }))
        .await;
    }
    assert_eq!(world.edge().stats().unreadable_messages, [2, 0, 0, 1_000]);
}
