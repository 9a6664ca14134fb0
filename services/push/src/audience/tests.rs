use folkmoot_wire::proto::{FollowedThread, MemberAuthority};
use folkmoot_wire::{RegionId, Slot, limits};
use serde_json::Value;

use super::*;

fn user(unique: u8) -> UserId {
    UserId::new(RegionId(1), Slot(1), [unique; 11])
}

/// Three messages of user 1: to everybody, to user 2, and with a mention of all.
fn messages() -> Vec<Message> {
    let message = |seq, mentions, mentions_all| Message {
        seq,
        sender: Some(user(1)),
        mentions,
        mentions_all,
        ..Message::default()
    };
    vec![
        message(5, Vec::new(), false),
        message(6, vec![user(2)], false),
        message(7, Vec::new(), true),
    ]
}

fn wanted_with(members: u32, who: u8, own: MemberSelf, visible_from: u64) -> Vec<usize> {
    let group = GroupValue {
        member_count: members,
        ..GroupValue::default()
    };
    let member = MemberValue {
        authority: Some(MemberAuthority {
            visible_from,
            ..MemberAuthority::default()
        }),
        self_: Some(own),
    };
    wanted(&group, &user(who), (&member, None), &messages())
}

#[test]
fn a_recall_reaches_a_member_who_has_silenced_the_group_since() {
    let silent = MemberValue {
        authority: None,
        self_: Some(MemberSelf {
            muted: true,
            notify: NotifyAbout::Nothing as i32,
            ..MemberSelf::default()
        }),
    };
    let told = |member_count| {
        let group = GroupValue {
            member_count,
            ..GroupValue::default()
        };
        possibly_shown(&group, &user(3), (&silent, None), &messages())
    };
    assert_eq!(told(limits::LARGE_GROUP), [0, 1, 2]);
    assert_eq!(told(limits::LARGE_GROUP + 1), [2]);
}

#[test]
fn a_new_member_learns_nothing_of_earlier_messages() {
    assert_eq!(wanted_with(3, 3, MemberSelf::default(), 0), [0, 1, 2]);
    assert_eq!(wanted_with(3, 3, MemberSelf::default(), 7), [2]);
}

#[test]
fn in_the_largest_groups_a_mention_notifies_no_other_member() {
    let own = MemberSelf {
        notify: NotifyAbout::All as i32,
        ..MemberSelf::default()
    };
    assert_eq!(wanted_with(limits::LARGE_GROUP + 1, 3, own, 0), [2]);
}

/// Whether a case notifies, after the home of the group and that of the user have decided.
fn notifies(case: &Value, usual: &Value, is_timed_mute: bool) -> bool {
    let field = |name: &str| case.get(name).unwrap_or(&usual[name]);
    let text = |name: &str| field(name).as_str().expect("a text");
    let is_muted = field("muted").as_bool().expect("true or false");
    let notify = match text("notify") {
        "default" => NotifyAbout::Default,
        "all" => NotifyAbout::All,
        "mentions" => NotifyAbout::Mentions,
        "nothing" => NotifyAbout::Nothing,
        other => panic!("notify: {other}"),
    };
    let (sender, blocks_sender) = match text("sender") {
        "user" => (user(2), false),
        "member" => (user(1), false),
        "blocked" => (user(1), true),
        other => panic!("sender: {other}"),
    };
    let (mentions, mentions_all) = match text("mentions") {
        "nobody" => (Vec::new(), false),
        "user" => (vec![user(2)], false),
        "all" => (Vec::new(), true),
        other => panic!("mentions: {other}"),
    };
    let group = GroupValue {
        member_count: field("members").as_u64().expect("a number") as u32,
        ..GroupValue::default()
    };
    let member = MemberValue {
        authority: None,
        self_: Some(MemberSelf {
            muted: is_muted && !is_timed_mute,
            notify: notify as i32,
            ..MemberSelf::default()
        }),
    };
    let (thread, follows) = match text("thread") {
        "none" => (0, false),
        "followed" => (1, true),
        "other" => (1, false),
        other => panic!("thread: {other}"),
    };
    let followed = FollowedValue {
        threads: Vec::from_iter(follows.then(|| FollowedThread {
            root: thread,
            ..FollowedThread::default()
        })),
        ..FollowedValue::default()
    };
    let in_thread = thread > 0;
    let content = NewMessage {
        in_thread,
        mentions: mentions.iter().map(|user| user.to_bytes()).collect(),
        ..NewMessage::default()
    };
    let message = Message {
        seq: 2,
        thread,
        in_thread,
        sender: Some(sender),
        mentions,
        mentions_all,
        ..Message::default()
    };
    let choices = PrivateSettings {
        is_muted: is_muted && is_timed_mute,
        blocks_sender,
    };
    let messages = [message];
    let is_wanted = |followed| wanted(&group, &user(2), (&member, followed), &messages) == [0];
    (is_wanted(None) || is_wanted(Some(&followed))) && choices.allow(&user(2), &content)
}

#[test]
fn the_server_notifies_as_the_web_client_does() {
    let vectors = include_str!("../../../../client-sdk/web/test/notify_vectors.json");
    let vectors: Value = serde_json::from_str(vectors).expect("JSON");
    let cases = vectors["cases"].as_array().expect("a list");
    assert!(!cases.is_empty());
    for case in cases {
        for is_timed_mute in [false, true] {
            let notifies = notifies(case, &vectors["usual"], is_timed_mute);
            assert_eq!(case["notifies"], notifies, "{}", case["name"]);
        }
    }
}

#[test]
fn a_follower_learns_nothing_of_a_reply_that_they_have_read_or_unfollowed() {
    let reply = [Message {
        seq: 9,
        thread: 4,
        in_thread: true,
        ..Message::default()
    }];
    let notifies = |read, off| {
        let followed = FollowedValue {
            threads: vec![FollowedThread {
                root: 4,
                read,
                off,
                ..FollowedThread::default()
            }],
            ..FollowedValue::default()
        };
        let member = (&MemberValue::default(), Some(&followed));
        !wanted(&GroupValue::default(), &user(2), member, &reply).is_empty()
    };
    assert_eq!(
        [notifies(8, false), notifies(9, false), notifies(8, true)],
        [true, false, false]
    );
}
