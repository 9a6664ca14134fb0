use std::assert_matches;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::log;
use folkmoot_wire::limits::threads::{FOLLOWED, FOLLOWED_MAX, IDLE_MS};
use folkmoot_wire::proto::{
    Append, CreateBody, CutLog, Kind, ProfileBody, RetentionLimits, SettingsChange, command,
    cut_log, row,
};
use folkmoot_wire::{RegionId, Slot, version};
use prost::Message;

use super::*;
use crate::testing::{Got, Home, check_laws, got, group, open_body, user};

/// User 1 owns a group with the users 2 to 4, and has written the message `ROOT`.
fn home_with(threads_apart: bool) -> Home {
    let mut home = Home::at(version::APPLY_16);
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
    followers_of(home, ROOT)
}

fn followers_of(home: &Home, root: u64) -> Option<Vec<Bytes>> {
    match home.row(group(1), RowKey::Followers(root))? {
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
        keeps_mentions: false,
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
fn a_plain_reply_writes_one_row_although_400_follow() {
    let mut home = Home::at(version::APPLY_16);
    let body = CreateBody {
        threads_apart: true,
        member_cap: 100_000,
        ..open_body()
    };
    home.create(group(1), user(1), body);
    home.join(group(1), user(2));
    let root = send(&mut home, 1, |_| {}).seq;
    for slot in 0..398 {
        let follower = UserId::new(RegionId(1), Slot(slot), [0; 11]);
        home.join(group(1), follower);
        let mut append = home.fresh(follower, Kind::Message);
        append.thread = root;
        assert_matches!(home.one(group(1), append), Got::Seq(_));
    }
    reply(&mut home, 2, root);
    assert_eq!(followers_of(&home, root).unwrap().len(), 400);
    let rows = |home: &Home| log::read_rows(&*home.store, &group(1), &[], &[], 10_000).unwrap();
    let before = rows(&home);
    reply(&mut home, 2, root);
    let after = rows(&home);
    let changed = after.iter().filter(|row| !before.contains(row));
    let changed: Vec<RowKey> = changed.map(|(key, _)| *key).collect();
    assert_eq!(changed, [RowKey::Followed(user(2))]);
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

/// User 1 begins threads, and user 2 replies once in each. Returns the root and the reply of each.
fn begin_threads(home: &mut Home, count: usize) -> Vec<(u64, u64)> {
    let begin = |_| {
        let root = send(home, 1, |_| {}).seq;
        (root, reply(home, 2, root).seq)
    };
    (0..count).map(begin).collect()
}

#[test]
fn three_thousand_replies_in_200_threads_all_stay_unread() {
    let mut home = home_with(true);
    let begun = begin_threads(&mut home, 200);
    let before = followed(&home, 1);
    for (root, _) in begun.iter().cycle().take(2_800) {
        reply(&mut home, 2, *root);
    }
    assert_eq!(followed(&home, 1), before);
    let unread = begun
        .iter()
        .map(|(root, first)| (*root, first - 1, 0, false));
    assert_eq!(threads(&home, 1), Vec::from_iter(unread));
    assert_eq!(threads(&home, 2).len(), 200);
}

#[test]
fn idle_threads_make_room_only_if_they_are_read() {
    let mut home = home_with(true);
    mention(&mut home, 2, ROOT, 1);
    let old = begin_threads(&mut home, FOLLOWED + 10);
    home.ms += IDLE_MS + 1_000;
    begin_threads(&mut home, 20);
    assert_eq!(threads(&home, 1).len(), FOLLOWED + 31);
    assert_eq!(threads(&home, 2).len(), FOLLOWED);
    assert_eq!(
        followers_of(&home, old[0].0),
        Some(vec![user(1).to_bytes()])
    );
}

#[test]
fn in_a_full_row_a_read_thread_goes_first_and_then_one_with_many_followers() {
    let mut home = home_with(true);
    let begun = begin_threads(&mut home, FOLLOWED_MAX);
    let (crowded, seen, continued) = (begun[200], begun[400], begun[300]);
    for follower in (10..).take(FEW_FOLLOWERS) {
        home.join(group(1), user(follower));
        reply(&mut home, follower, crowded.0);
    }
    for (root, last) in [seen, continued] {
        read(&mut home, 1, root, last);
    }
    reply(&mut home, 2, continued.0);
    for (next, _) in [seen, crowded, begun[0]] {
        let has_next = |home: &Home| threads(home, 1).iter().any(|thread| thread.0 == next);
        assert!(has_next(&home));
        begin_threads(&mut home, 1);
        assert!(!has_next(&home));
        assert_eq!(threads(&home, 1).len(), FOLLOWED_MAX);
    }
}

#[test]
fn a_full_row_keeps_an_unread_mention_and_a_thread_returns_with_all_replies() {
    let mut home = home_with(true);
    mention(&mut home, 2, ROOT, 1);
    let dropped = begin_threads(&mut home, FOLLOWED_MAX)[0].0;
    let kept = threads(&home, 1);
    assert_eq!((kept.len(), kept[0].0), (FOLLOWED_MAX, ROOT));
    assert!(kept.iter().all(|thread| thread.0 != dropped));
    reply(&mut home, 2, dropped);
    assert_eq!(threads(&home, 1)[1], (dropped, dropped, 0, false));
    assert_eq!(threads(&home, 1).len(), FOLLOWED_MAX);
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
    assert_eq!(followed(&home, 2).edit_mentions[0].message, ROOT);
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
    assert_eq!(followers(&home), Some(vec![user(1).to_bytes()]));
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
    let mut home = Home::at(version::APPLY_16 - 1);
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

    home.raise(version::APPLY_16);
    let pin = SettingsChange {
        pin: root,
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut home, 2, pin.clone()), Got::No(Code::Forbidden));
    assert_eq!(set(&mut home, 2, change.clone()), Got::No(Code::Forbidden));
    assert_matches!(set(&mut home, 1, change), Got::Seq(_));
    assert_matches!(set(&mut home, 2, pin), Got::Seq(_));
    assert!(reply(&mut home, 2, root).in_thread);
}

#[test]
fn edits_and_replies_count_the_run_before_them() {
    for (apply, counts) in [(version::APPLY_17, 0), (version::APPLY_18, 1)] {
        let mut home = Home::at(apply);
        home.create(group(1), user(1), open_body());
        let root = send(&mut home, 1, |_| {}).seq;
        // An edit, a reply, a reply that is also in the group, and a message.
        let headers = "rreeerbrme".chars().map(|sort| {
            send(&mut home, 1, |append| match sort {
                'e' => (append.kind, append.target) = (Kind::Edit as i32, root),
                'r' | 'b' => (append.thread, append.also_in_group) = (root, sort == 'b'),
                _ => {}
            })
        });
        let (all, edits): (Vec<u64>, Vec<u64>) = headers
            .map(|header| (header.skippable, header.skippable_edits))
            .unzip();
        assert_eq!(all, [0, 1, 2, 3, 4, 5, 0, 0, 0, 0].map(|run| run * counts));
        assert_eq!(
            edits,
            [0, 0, 0, 1, 2, 0, 0, 0, 0, 0].map(|run| run * counts)
        );
    }
}
