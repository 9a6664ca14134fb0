use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::log;
use folkmoot_wire::proto::{
    Append, CreateBody, CutLog, Kind, ProfileBody, RetentionLimits, SettingsChange, command,
    cut_log, row,
};
use prost::Message;

use super::*;
use crate::testing::{Got, Home, check_laws, got, group, open_body, user};

/// User 1 owns a group with the users 2 to 4, and has written the message `ROOT`.
fn home_with(threads_apart: bool) -> Home {
    let mut home = Home::new();
    home.raise(version::APPLY_THREADS);
    let body = CreateBody {
        threads_apart,
        ..open_body()
    };
    home.create(group(1), user(1), body);
    for member in 2..=4 {
        home.join(group(1), user(member));
    }
    assert_eq!(home.say(group(1), user(1)), Got::Seq(ROOT));
    home
}

const ROOT: u64 = 5;

fn send(home: &mut Home, by: u8, change: impl FnOnce(&mut Append)) -> EntryHeader {
    let mut append = home.fresh(user(by), Kind::Message);
    change(&mut append);
    let seq = match home.one(group(1), append) {
        Got::Seq(seq) => seq,
        other => panic!("{other:?}"),
    };
    let entry = log::read_entry(&*home.store, &group(1), seq).unwrap();
    entry.unwrap().decode_header().unwrap()
}

fn reply(home: &mut Home, by: u8, root: u64) -> EntryHeader {
    send(home, by, |append| append.thread = root)
}

fn mention(home: &mut Home, by: u8, root: u64, whom: u8) -> EntryHeader {
    send(home, by, |append| {
        (append.thread, append.mentions) = (root, vec![user(whom).to_bytes()]);
    })
}

fn followed(home: &Home, who: u8) -> FollowedValue {
    match home.row(group(1), RowKey::Followed(user(who))) {
        Some(row::Value::Followed(row)) => row,
        _ => FollowedValue::default(),
    }
}

/// Of each thread: the root, the position, the last mention, and whether it is off.
fn threads(home: &Home, who: u8) -> Vec<(u64, u64, u64, bool)> {
    let threads = followed(home, who).threads.into_iter();
    threads.map(|t| (t.root, t.read, t.named, t.off)).collect()
}

fn followers(home: &Home) -> Option<Vec<Bytes>> {
    match home.row(group(1), RowKey::Followers(ROOT))? {
        row::Value::Followers(row) => Some(row.users),
        other => panic!("{other:?}"),
    }
}

fn mark_at(home: &mut Home, ms: u64, who: u8, (root, read): (u64, u64), on: Option<bool>) -> Got {
    let mark = SetThread {
        user: user(who).to_bytes(),
        root,
        read,
        follow: on,
        hlc: Hlc::from_parts(ms, 0).as_u64(),
    };
    got(&home.quiet(Some(group(1)), command::Op::SetThread(mark)))
}

fn read(home: &mut Home, who: u8, root: u64, seq: u64) -> Got {
    mark_at(home, home.ms, who, (root, seq), None)
}

fn follow(home: &mut Home, who: u8, root: u64, on: bool) -> Got {
    mark_at(home, home.ms, who, (root, 0), Some(on))
}

#[test]
fn a_reply_counts_for_those_whom_it_concerns_and_not_for_the_group() {
    let mut home = home_with(true);
    let cursor = home.row(group(1), RowKey::Cursor(user(2)));
    let first = mention(&mut home, 2, ROOT, 3);
    assert!(first.in_thread && !first.countable && first.answers.is_empty());
    assert_eq!(home.row(group(1), RowKey::Cursor(user(2))), cursor);
    assert_eq!(threads(&home, 1), [(ROOT, 5, 0, false)]);
    assert_eq!(threads(&home, 2), [(ROOT, 6, 0, false)]);
    assert_eq!(threads(&home, 3), [(ROOT, 5, 6, false)]);
    assert_eq!(threads(&home, 4), []);
    let users = [2, 3, 1].map(|who| user(who).to_bytes());
    assert_eq!(followers(&home), Some(users.into()));

    mention(&mut home, 2, ROOT, 9);
    assert_eq!(threads(&home, 9), [], "no member");
    let loud = send(&mut home, 4, |append| {
        (append.thread, append.also_in_group) = (ROOT, true);
    });
    assert!(loud.countable && loud.also_in_group && !loud.in_thread);
    let to_all = send(&mut home, 1, |append| {
        (append.thread, append.mentions_all) = (ROOT, true);
    });
    assert!(to_all.countable);
    assert!(reply(&mut home, 2, 2).countable, "a join begins no thread");
    check_laws(&*home.store);
}

#[test]
fn an_answer_names_the_author_in_every_group() {
    let mut home = home_with(false);
    let ann = user(1).to_bytes();
    let answer = send(&mut home, 2, |append| append.reply_to = ROOT);
    assert_eq!(answer.answers, ann);
    let in_thread = reply(&mut home, 2, ROOT);
    assert!(in_thread.countable && in_thread.answers.is_empty());
    assert_eq!(threads(&home, 1), []);
    let own = send(&mut home, 1, |append| append.reply_to = ROOT);
    assert!(own.answers.is_empty());
    assert_eq!(follow(&mut home, 2, ROOT, true), Got::No(Code::Invalid));
}

#[test]
fn a_plain_reply_writes_one_row_however_many_follow() {
    let mut home = home_with(true);
    for who in 5..=255 {
        home.join(group(1), user(who));
        assert_eq!(follow(&mut home, who, ROOT, true), Got::Done);
    }
    reply(&mut home, 2, ROOT);
    reply(&mut home, 2, ROOT);
    let keys = home.pushes.iter().flat_map(|push| &push.rows);
    let keys: Vec<_> = keys.map(|row| row.key.clone()).collect();
    assert_eq!(keys, [RowKey::Followed(user(2)).to_bytes()]);
}

#[test]
fn marks_of_two_devices_add_up_and_never_go_back() {
    let mut home = home_with(true);
    let other = send(&mut home, 1, |_| {}).seq;
    let (first, second) = (reply(&mut home, 2, ROOT), reply(&mut home, 2, other));
    assert_eq!(read(&mut home, 1, other, second.seq), Got::Done);
    assert_eq!(threads(&home, 1)[0], (ROOT, first.seq - 1, 0, false));
    read(&mut home, 1, ROOT, first.seq);
    read(&mut home, 1, other, 1);
    let both = [(ROOT, first.seq, 0, false), (other, second.seq, 0, false)];
    assert_eq!(threads(&home, 1), both);

    assert_eq!(read(&mut home, 1, ROOT, 99), Got::No(Code::CursorAhead));
    assert_eq!(read(&mut home, 9, ROOT, 1), Got::No(Code::NotFound));
    assert_eq!(read(&mut home, 4, ROOT, first.seq), Got::Done);
    assert_eq!(threads(&home, 4), [], "reading does not follow");
    let last = reply(&mut home, 2, ROOT).seq;
    read(&mut home, 1, 0, last);
    assert!(threads(&home, 1).iter().all(|thread| thread.1 == last));
    for root in [2, first.seq, 99] {
        let refused = Got::No(Code::TargetNotFound);
        assert_eq!(follow(&mut home, 4, root, true), refused, "{root}");
    }
}

#[test]
fn unfollowing_holds_until_the_member_is_named() {
    let mut home = home_with(true);
    let earlier_ms = home.ms;
    reply(&mut home, 2, ROOT);
    follow(&mut home, 1, ROOT, false);
    mark_at(&mut home, earlier_ms, 1, (ROOT, 0), Some(true));
    reply(&mut home, 2, ROOT);
    assert!(threads(&home, 1)[0].3);
    assert_eq!(followers(&home), Some(vec![user(2).to_bytes()]));
    let named = mention(&mut home, 2, ROOT, 1).seq;
    assert_eq!(threads(&home, 1), [(ROOT, named - 1, named, false)]);
}

#[test]
fn a_full_row_drops_the_oldest_thread_but_keeps_an_unread_mention() {
    let mut home = home_with(true);
    mention(&mut home, 2, ROOT, 1);
    let mut roots = Vec::new();
    for _ in 0..2 * FOLLOWED {
        let root = send(&mut home, 1, |_| {}).seq;
        reply(&mut home, 2, root);
        roots.push(root);
    }
    let kept: Vec<u64> = threads(&home, 1).iter().map(|thread| thread.0).collect();
    assert_eq!(kept, [&[ROOT], &roots[FOLLOWED + 1..]].concat());
}

#[test]
fn an_edit_mentions_only_those_whom_the_message_did_not() {
    let mut home = home_with(true);
    let edit = |home: &mut Home, target, whom: u8| {
        send(home, 1, |append| {
            (append.kind, append.target) = (Kind::Edit as i32, target);
            append.mentions = vec![user(whom).to_bytes()];
        })
    };
    assert!(edit(&mut home, ROOT, 2).adds_mentions);
    assert_eq!(followed(&home, 2).edit_mentions, [ROOT]);
    let in_thread = mention(&mut home, 1, ROOT, 3).seq;
    assert!(!edit(&mut home, in_thread, 3).adds_mentions);
    assert!(!edit(&mut home, in_thread, 9).adds_mentions);
    assert!(edit(&mut home, in_thread, 4).adds_mentions);
    assert_eq!(threads(&home, 4), [(ROOT, 6, in_thread, false)]);
    follow(&mut home, 4, ROOT, false);
    assert!(!edit(&mut home, in_thread, 4).adds_mentions);
    assert!(threads(&home, 4)[0].3);
}

#[test]
fn the_rows_end_with_the_root_and_with_the_member() {
    let mut home = home_with(true);
    let first = reply(&mut home, 2, ROOT).seq;
    home.act(group(1), Kind::Leave, user(2), user(2), &());
    let collect = home.collectable(group(1));
    home.run(vec![collect]);
    assert_eq!(home.row(group(1), RowKey::Followed(user(2))), None);

    home.ms += 10_000;
    let cut = CutLog {
        meta_version: 1,
        limits: Some(RetentionLimits {
            keep_ms: 1_000,
            ..RetentionLimits::default()
        }),
        step: Some(cut_log::Step::Floor(ROOT)),
    };
    let outcome = home.quiet(Some(group(1)), command::Op::CutLog(cut));
    assert_eq!((got(&outcome), followers(&home)), (Got::Done, None));
    assert_eq!(read(&mut home, 1, ROOT, first), Got::Done);
    assert_eq!(threads(&home, 1), [(ROOT, first, 0, false)]);
    assert!(reply(&mut home, 3, ROOT).countable, "nobody could find it");
    check_laws(&*home.store);
}

fn set(home: &mut Home, by: u8, change: SettingsChange) -> Got {
    let kind = change.append_kind();
    let body = ProfileBody {
        settings: Some(change),
        ..ProfileBody::default()
    };
    let append = Append {
        kind,
        body: body.encode_to_vec().into(),
        ..home.fresh(user(by), Kind::Profile)
    };
    home.one(group(1), append)
}

#[test]
fn nothing_is_new_before_all_nodes_are() {
    let mut home = Home::new();
    home.raise(version::APPLY_THREADS - 1);
    let body = CreateBody {
        threads_apart: true,
        ..open_body()
    };
    home.create(group(1), user(1), body);
    home.join(group(1), user(2));
    let root = send(&mut home, 1, |_| {}).seq;
    let old = send(&mut home, 2, |append| {
        (append.thread, append.reply_to, append.also_in_group) = (root, root, true);
    });
    assert!(old.countable && old.answers.is_empty() && !old.also_in_group);
    let change = SettingsChange {
        threads_apart: true,
        members_pin: Some(true),
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut home, 1, change.clone()), Got::No(Code::Invalid));
    assert!(!home.group_value(group(1)).threads_apart);

    home.raise(version::APPLY_THREADS);
    let pin = SettingsChange {
        pin: root,
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut home, 2, pin.clone()), Got::No(Code::Forbidden));
    assert_eq!(set(&mut home, 2, change.clone()), Got::No(Code::Forbidden));
    assert!(matches!(set(&mut home, 1, change), Got::Seq(_)));
    assert!(matches!(set(&mut home, 2, pin), Got::Seq(_)));
    assert!(reply(&mut home, 2, root).in_thread);
}
