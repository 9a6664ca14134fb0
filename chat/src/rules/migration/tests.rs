use folkmoot_storage::{ArchivedUnread, Place, inbox, log};
use folkmoot_wire::proto::{
    Append, CreateBody, CursorValue, EntryHeader, Kind, MigrateMessages, OldMessage, Outcome,
    RetentionLimits, command, outcome,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, version};

use crate::testing::{Got, Home, START_MS, append, check_laws, got, group, open_body, user};

const DAY_MS: u64 = 86_400_000;
const LONG_AGO_MS: u64 = START_MS - 100 * DAY_MS;

/// A message of user 1. The higher its key, the newer it is.
fn old(key: u64) -> OldMessage {
    OldMessage {
        key,
        said_ms: LONG_AGO_MS + key,
        append: Some(append(user(1), Kind::Message, START_MS, key)),
        ..OldMessage::default()
    }
}

fn batch(messages: impl IntoIterator<Item = OldMessage>) -> MigrateMessages {
    MigrateMessages {
        messages: Vec::from_iter(messages),
        key_name: "shop".into(),
        ..MigrateMessages::default()
    }
}

fn run(home: &mut Home, batch: MigrateMessages) -> Outcome {
    home.quiet(Some(group(1)), command::Op::MigrateMessages(batch))
}

fn seqs(home: &mut Home, batch: MigrateMessages) -> Vec<u64> {
    match run(home, batch).result {
        Some(outcome::Result::MigratedSeqs(migrated)) => migrated.seqs,
        other => panic!("not migrated: {other:?}"),
    }
}

fn header(home: &Home, seq: u64) -> EntryHeader {
    let entry = log::read_entry(&*home.store, &group(1), seq).expect("reads");
    entry.expect("an entry").decode_header().expect("a header")
}

/// A group of the users 1 and 2, with two entries.
fn in_use() -> Home {
    let mut home = Home::new();
    home.open_group(group(1), user(1), &[user(2)]);
    home
}

#[test]
fn each_message_is_added_once_whatever_the_batches_are() {
    let mut home = in_use();
    assert_eq!(seqs(&mut home, batch([2, 1].map(old))), [4, 3]);
    assert_eq!(home.say(group(1), user(2)), Got::Seq(5));
    home.ms += 30 * DAY_MS;
    // The group still knows the messages that it has deleted.
    home.prune(group(1), 4);
    assert_eq!(seqs(&mut home, batch([2, 3].map(old))), [4, 6]);
    let without_content = OldMessage {
        append: None,
        ..old(1)
    };
    assert_eq!(seqs(&mut home, batch([without_content])), [3]);
    let (last, head) = (header(&home, 6), home.head(group(1)));
    assert_eq!(last.time_ms(), LONG_AGO_MS + 3);
    assert_eq!(last.key_name, "shop");
    assert_eq!((head.seq, head.count), (6, 1));
    assert_eq!(home.group_value(group(1)).imported_messages, 3);
}

#[test]
fn replies_and_threads_find_their_messages_in_this_batch_and_in_earlier_ones() {
    let mut home = in_use();
    let reply = |key, to| OldMessage {
        reply_to: Some(to),
        thread: Some(to),
        ..old(key)
    };
    assert_eq!(seqs(&mut home, batch([reply(2, 1), old(1)])), [4, 3]);
    assert_eq!(seqs(&mut home, batch([reply(3, 2)])), [5]);
    let links = [4, 5].map(|seq| header(&home, seq));
    assert_eq!(links.map(|it| (it.reply_to, it.thread)), [(3, 3), (4, 3)]);
    check_laws(&*home.store);
}

#[test]
fn one_bad_message_is_named_and_its_batch_changes_nothing() {
    let mut home = in_use();
    assert_eq!(seqs(&mut home, batch([old(5)])), [3]);
    let orphan = OldMessage {
        thread: Some(99),
        ..old(7)
    };
    let reused_id = OldMessage { key: 5, ..old(7) };
    let before = home.head(group(1));
    for (bad, code) in [
        (orphan, Code::Invalid),
        (reused_id, Code::Conflict),
        (old(4), Code::Conflict),
    ] {
        let outcome = run(&mut home, batch([old(6), bad]));
        assert_eq!(got(&outcome), Got::No(code));
        assert!(format!("{outcome:?}").contains("messages[1]: "));
        assert_eq!(home.head(group(1)), before);
    }
    let older = MigrateMessages {
        allows_older: true,
        ..batch([old(4)])
    };
    assert_eq!(seqs(&mut home, older), [4]);
}

#[test]
fn only_members_without_unread_messages_skip_the_old_ones() {
    let mut home = in_use();
    assert_eq!(home.say(group(1), user(1)), Got::Seq(3));
    let cursor = |home: &Home, who| {
        let row = home.row(group(1), RowKey::Cursor(user(who)));
        row.and_then(|row| row.content::<CursorValue>())
    };
    let unread = cursor(&home, 2);
    let by_reader = OldMessage {
        append: Some(append(user(2), Kind::Message, START_MS, 1)),
        ..old(1)
    };
    assert_eq!(seqs(&mut home, batch([by_reader])), [4]);
    assert_eq!(cursor(&home, 2), unread);
    assert_eq!(cursor(&home, 1).map(|it| (it.seq, it.count)), Some((4, 1)));
    assert_eq!(home.head(group(1)).count, 1);
}

#[test]
fn expired_messages_are_left_out_and_timers_count_from_the_original_time() {
    let mut home = in_use();
    let with_timer = |key, keep_ms| OldMessage {
        said_ms: START_MS - DAY_MS,
        append: Some(Append {
            keep_ms,
            ..append(user(1), Kind::Message, START_MS, key)
        }),
        reply_to: Some(1),
        ..old(key)
    };
    let limited = MigrateMessages {
        limits: Some(RetentionLimits {
            keep_ms: 10 * DAY_MS,
            ..RetentionLimits::default()
        }),
        ..batch([old(1), with_timer(2, DAY_MS), with_timer(3, 2 * DAY_MS)])
    };
    assert_eq!(seqs(&mut home, limited), [0, 0, 3]);
    let kept = header(&home, 3);
    assert_eq!((kept.reply_to, kept.erase_at_ms), (0, START_MS + DAY_MS));
    let row = RowKey::LateImport(START_MS - DAY_MS, 3);
    assert!(home.row(group(1), row).is_some());
    let without_content = OldMessage {
        append: None,
        ..old(1)
    };
    assert_eq!(seqs(&mut home, batch([without_content])), [0]);
}

#[test]
fn a_migration_needs_its_apply_version() {
    let mut home = Home::at(version::APPLY_17);
    home.open_group(group(1), user(1), &[]);
    let outcome = run(&mut home, batch([old(1)]));
    assert_eq!(got(&outcome), Got::No(Code::UnknownRequest));
}

#[test]
fn migrated_replies_are_not_unread_in_a_followed_thread() {
    let mut home = Home::new();
    home.maintain_indexes();
    let body = CreateBody {
        threads_apart: true,
        ..open_body()
    };
    assert_eq!(home.create(group(1), user(1), body), Got::Seq(1));
    assert_eq!(home.join(group(1), user(2)), Got::Seq(2));
    assert_eq!(seqs(&mut home, batch([old(1)])), [3]);
    let answer = |home: &mut Home| {
        let reply = Append {
            thread: 3,
            ..home.fresh(user(2), Kind::Message)
        };
        home.one(group(1), reply)
    };
    assert_eq!(answer(&mut home), Got::Seq(4));
    let replies = (2..152).map(|key| OldMessage {
        thread: Some(1),
        ..old(key)
    });
    assert_eq!(seqs(&mut home, batch(replies)).len(), 150);
    assert_eq!(answer(&mut home), Got::Seq(155));
    let place = Place::of_origin(group(1));
    let archived = ArchivedUnread::default();
    let found = inbox(&*home.store, &place, user(1), 0, false, &archived);
    let found = found.expect("reads").expect("an inbox");
    assert_eq!(found.threads[0].unread, 2);
}
