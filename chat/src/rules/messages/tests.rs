//! Messages, edits, recalls and notices: who may send them.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_storage::log;
use folkmoot_wire::proto::{Append, Kind, MemberStatus, MuteBody, Role, RoleBody};
use folkmoot_wire::{Code, GroupId, limits, version};

use crate::testing::{Got, Home, check_laws, group, user};

fn chatting() -> Home {
    let mut home = Home::new();
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    home
}

#[test]
fn messages_change_the_counts_and_the_cursor_of_the_sender() {
    let mut home = chatting();
    home.say(group(1), user(2));
    home.on(group(1), Kind::Recall, user(2), 4);
    let all = Append {
        mentions_all: true,
        ..home.fresh(user(1), Kind::Message)
    };
    home.one(group(1), all);
    let head = home.head(group(1));
    assert_eq!((head.seq, head.count, head.at_all), (6, 2, 1));
    check_laws(&*home.store);
}

#[test]
fn only_messages_of_admins_mention_all_members() {
    let mut home = chatting();
    home.say(group(1), user(2));
    let all = Append {
        mentions_all: true,
        ..home.fresh(user(2), Kind::Message)
    };
    assert_eq!(home.one(group(1), all), Got::No(Code::Forbidden));
    for kind in [
        Kind::Edit,
        Kind::Recall,
        Kind::Leave,
        Kind::Join,
        Kind::Rename,
    ] {
        let sneaky = Append {
            mentions_all: true,
            target: 4,
            ..home.fresh(user(2), kind)
        };
        let answer = home.one(group(1), sneaky);
        assert_eq!(answer, Got::No(Code::Invalid), "{kind:?}");
    }
    assert_eq!(home.head(group(1)).at_all, 0);
}

#[test]
fn an_edit_of_the_text_does_not_undo_a_later_edit_of_the_whole() {
    let mut home = chatting();
    assert_eq!(home.say(group(1), user(2)), Got::Seq(4));
    let [first, second, overtaken] = [4, 4, 6].map(|based_on| Append {
        target: 4,
        based_on,
        ..home.fresh(user(2), Kind::Edit)
    });
    assert_eq!(home.one(group(1), first), Got::Seq(5));
    assert_eq!(home.one(group(1), second), Got::Seq(6));
    assert_eq!(home.on(group(1), Kind::Edit, user(2), 4), Got::Seq(7));
    let read_again = Append {
        based_on: 7,
        ..overtaken.clone()
    };
    assert_eq!(home.one(group(1), overtaken), Got::No(Code::Conflict));
    assert_eq!(home.one(group(1), read_again), Got::Seq(8));
    check_laws(&*home.store);
}

#[test]
fn members_only_edit_their_own_messages() {
    let mut home = chatting();
    assert_eq!(home.say(group(1), user(2)), Got::Seq(4));
    assert_eq!(home.on(group(1), Kind::Edit, user(2), 4), Got::Seq(5));
    assert_eq!(
        home.on(group(1), Kind::Edit, user(1), 4),
        Got::No(Code::Forbidden)
    );
    // An edit, a join and missing entries are not messages.
    for target in [5, 2, 99, 0, u64::MAX] {
        let answer = home.on(group(1), Kind::Edit, user(2), target);
        assert_eq!(answer, Got::No(Code::TargetNotFound), "{target}");
    }
    assert_eq!(home.head(group(1)).count, 1);
}

#[test]
fn the_sender_and_admins_recall_a_message() {
    let mut home = chatting();
    home.say(group(1), user(2));
    assert_eq!(
        home.on(group(1), Kind::Recall, user(3), 4),
        Got::No(Code::Forbidden)
    );
    assert_eq!(home.on(group(1), Kind::Recall, user(2), 4), Got::Seq(5));
    assert_eq!(home.on(group(1), Kind::Recall, user(1), 4), Got::Seq(6));
}

#[test]
fn only_admins_send_notices() {
    let mut home = chatting();
    let by_member = home.fresh(user(2), Kind::Notice);
    assert_eq!(home.one(group(1), by_member), Got::No(Code::Forbidden));
    let role = RoleBody {
        role: Role::Admin as u32,
    };
    home.act(group(1), Kind::Role, user(1), user(2), &role);
    let by_admin = home.fresh(user(2), Kind::Notice);
    assert_matches!(home.one(group(1), by_admin), Got::Seq(_));
    assert_eq!(home.head(group(1)).count, 0);
}

#[test]
fn invalid_appends_are_refused() {
    let mut home = chatting();
    let fresh = |home: &mut Home| home.fresh(user(2), Kind::Message);
    let many = vec![user(1).to_bytes(); limits::MENTIONS_MAX + 1];
    let cases = [
        (
            Append {
                id: Bytes::new(),
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                sender: Bytes::from_static(b"x"),
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                salt: Bytes::new(),
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                client_msg_id: Bytes::new(),
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                client_msg_id: Bytes::from_static(b"x"),
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                subject: Bytes::from_static(b"x"),
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                mentions: vec![Bytes::new()],
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                mentions: many,
                ..fresh(&mut home)
            },
            Code::TooLarge,
        ),
        (
            Append {
                kind: 99,
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                kind: Kind::Listed as i32,
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                kind: 0,
                ..fresh(&mut home)
            },
            Code::Invalid,
        ),
        (
            Append {
                body: vec![0; limits::BODY_MAX + 1].into(),
                ..fresh(&mut home)
            },
            Code::TooLarge,
        ),
    ];
    for (n, (append, code)) in cases.into_iter().enumerate() {
        assert_eq!(home.one(group(1), append), Got::No(code), "case {n}");
    }
    assert_eq!(home.head(group(1)).seq, 3);
}

#[test]
fn a_user_posts_in_the_self_group_and_cannot_dissolve_it() {
    let mut home = Home::new();
    let own: GroupId = user(1).self_group();
    home.open_group(group(1), user(1), &[]);
    let waiting = crate::pending(&*home.store, crate::testing::SHARD, 0, 10).expect("reads");
    home.run(waiting.into_iter().map(|p| p.command).collect());
    let head = home.head(own);
    assert_eq!(home.say(own, user(1)), Got::Seq(head.seq + 1));
    assert_eq!(home.say(own, user(2)), Got::No(Code::NotFound));
    let end = home.fresh(user(1), Kind::Dissolve);
    assert_eq!(home.one(own, end), Got::No(Code::Forbidden));
    let status = home
        .member(own, user(1))
        .authority
        .expect("authority")
        .status();
    assert_eq!(status, MemberStatus::Member);
}

#[test]
fn a_muted_admin_cannot_send_notices() {
    let mut home = chatting();
    let role = RoleBody {
        role: Role::Admin as u32,
    };
    home.act(group(1), Kind::Role, user(1), user(2), &role);
    let until_ms = home.ms + 60_000;
    let mute = MuteBody {
        until_ms,
        reason: String::new(),
    };
    home.act(group(1), Kind::Mute, user(1), user(2), &mute);
    let notice = home.fresh(user(2), Kind::Notice);
    assert_eq!(home.one(group(1), notice), Got::No(Code::Muted));
}

#[test]
fn entries_say_what_they_hold_once_all_nodes_know_this() {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[]);
    for (version, holds) in [(version::APPLY_12, 0), (version::APPLY_14, 3)] {
        home.raise(version);
        let append = Append {
            holds: 3,
            ..home.fresh(user(1), Kind::Message)
        };
        home.one(group(1), append);
        let last = home.head(group(1)).seq;
        let entry = log::read_entry(&*home.store, &group(1), last);
        let header = entry.expect("reads").expect("is there").decode_header();
        assert_eq!(header.expect("a header").holds, holds);
    }
}
