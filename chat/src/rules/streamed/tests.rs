//! Streamed messages: who moves them to which state, and when.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_storage::log;
use folkmoot_wire::entry::{APPEND_POLL, APPEND_SETTINGS};
use folkmoot_wire::proto::Streaming::{Finished, Interrupted, Stopped, Writing};
use folkmoot_wire::proto::{
    BanBody, Freeze, GroupRules, MuteBody, ProfileBody, SettingsChange, SlowBody, command,
};
use folkmoot_wire::{UserId, expiry, version};
use prost::Message;

use super::*;
use crate::dues;
use crate::testing::{Got, Home, SHARD, check_laws, group, user};

const OWNER: u8 = 1;
const BOT: u8 = 2;
const ASKER: u8 = 3;
const OTHER: u8 = 4;
const QUESTION: u64 = 5;
const ANSWER: u64 = 6;
const HOUR_MS: u64 = 3_600_000;

fn asked(apply_version: u32) -> Home {
    let mut home = Home::at(apply_version);
    home.open_group(group(1), user(OWNER), &[BOT, ASKER, OTHER].map(user));
    assert_eq!(home.say(group(1), user(ASKER)), Got::Seq(QUESTION));
    home
}

fn placeholder(home: &mut Home, kind: i32) -> Append {
    Append {
        kind: Writing.append_kind(kind),
        streaming: Writing as i32,
        reply_to: QUESTION,
        ..home.fresh(user(BOT), Kind::Message)
    }
}

fn answering() -> Home {
    let mut home = asked(version::APPLY_17);
    let answer = placeholder(&mut home, Kind::Message as i32);
    assert_eq!(home.one(group(1), answer), Got::Seq(ANSWER));
    home
}

fn edit_of(home: &mut Home, state: Streaming, based_on: u64) -> Append {
    Append {
        kind: state.append_kind(Kind::Edit as i32),
        streaming: state as i32,
        target: ANSWER,
        based_on,
        ..home.fresh(user(BOT), Kind::Edit)
    }
}

fn write(home: &mut Home, state: Streaming, based_on: u64) -> Got {
    let append = edit_of(home, state, based_on);
    home.one(group(1), append)
}

fn stop(home: &mut Home, by: UserId, based_on: u64) -> Got {
    let append = Append {
        subject: by.to_bytes(),
        ..edit_of(home, Stopped, based_on)
    };
    home.one(group(1), append)
}

fn header(home: &Home, seq: u64) -> EntryHeader {
    let entry = log::read_entry(&*home.store, &group(1), seq).unwrap();
    entry.unwrap().decode_header().unwrap()
}

/// The times of the tasks that would interrupt the answer.
fn interruptions(home: &Home) -> Vec<u64> {
    let all = dues(&*home.store, SHARD, (0, u64::MAX / 2), 10).unwrap();
    let own = all.iter().filter(|due| due.task.interrupts);
    own.map(|due| due.ms).collect()
}

#[test]
fn a_shard_with_older_rules_refuses_the_mark_and_ignores_the_field() {
    let mut home = asked(version::APPLY_17 - 1);
    let marked = placeholder(&mut home, Kind::Message as i32);
    assert_eq!(home.one(group(1), marked.clone()), Got::No(Code::Invalid));
    let unmarked = Append {
        kind: Kind::Message as i32,
        ..marked
    };
    assert_eq!(home.one(group(1), unmarked), Got::Seq(ANSWER));
    assert_eq!(header(&home, ANSWER).streaming(), Streaming::None);
    assert!(interruptions(&home).is_empty());
}

#[test]
fn only_a_message_is_streamed_and_only_by_its_writer() {
    let mut home = answering();
    for kind in [Kind::Action as i32, Kind::Notice as i32, APPEND_POLL] {
        let other = placeholder(&mut home, kind);
        assert_eq!(home.one(group(1), other), Got::No(Code::Invalid));
    }
    for (sender, target, code) in [
        (OWNER, ANSWER, Code::Forbidden),
        (ASKER, QUESTION, Code::Invalid),
        (BOT, 99, Code::TargetNotFound),
    ] {
        let append = Append {
            sender: user(sender).to_bytes(),
            target,
            ..edit_of(&mut home, Finished, 0)
        };
        assert_eq!(home.one(group(1), append), Got::No(code));
    }
}

#[test]
fn a_late_edit_of_a_node_overwrites_nothing() {
    let mut home = answering();
    let save = edit_of(&mut home, Writing, ANSWER);
    assert_eq!(home.one(group(1), save.clone()), Got::Seq(7));
    assert_eq!(home.one(group(1), save), Got::Again(7));
    for state in [Writing, Interrupted] {
        assert_eq!(write(&mut home, state, ANSWER), Got::No(Code::Conflict));
    }
    assert_eq!(write(&mut home, Finished, 0), Got::Seq(8));
    for state in [Writing, Interrupted, Finished] {
        assert_eq!(write(&mut home, state, 8), Got::No(Code::Conflict));
    }
    assert_eq!(stop(&mut home, user(ASKER), ANSWER), Got::Done);
    assert_eq!(home.head(group(1)).seq, 8);
    check_laws(&*home.store);
}

#[test]
fn the_writer_the_asker_and_admins_stop_it_for_good() {
    for by in [BOT, ASKER, OWNER] {
        let mut home = answering();
        assert_eq!(
            stop(&mut home, user(OTHER), ANSWER),
            Got::No(Code::Forbidden)
        );
        assert_eq!(stop(&mut home, user(9), ANSWER), Got::No(Code::NotFound));
        // A stop does not replace the text of a save that it has not seen.
        write(&mut home, Writing, ANSWER);
        assert_eq!(stop(&mut home, user(by), ANSWER), Got::No(Code::Conflict));
        assert_eq!(stop(&mut home, user(by), 7), Got::Seq(8));
        let stopped = header(&home, 8);
        assert_eq!(stopped.streaming(), Stopped);
        assert_eq!(stopped.sender, user(BOT).to_bytes());
        assert_eq!(write(&mut home, Finished, 0), Got::No(Code::Conflict));
    }
}

#[test]
fn an_interrupted_message_goes_on_and_one_task_waits_for_its_writer() {
    let mut home = answering();
    assert_eq!(interruptions(&home), [home.ms + ABANDONED_MS]);
    assert_eq!(write(&mut home, Interrupted, ANSWER), Got::Seq(7));
    assert_eq!(write(&mut home, Interrupted, 7), Got::Done);
    assert!(interruptions(&home).is_empty());
    for seq in [8, 9] {
        assert_eq!(write(&mut home, Writing, seq - 1), Got::Seq(seq));
        assert_eq!(interruptions(&home), [home.ms + ABANDONED_MS]);
    }
    assert_eq!(write(&mut home, Finished, 0), Got::Seq(10));
    assert!(interruptions(&home).is_empty());
    let follows = [7, 8, 9, 10].map(|seq| header(&home, seq).follows_interruption);
    assert_eq!(follows, [false, true, true, true]);
}

#[test]
fn an_ordinary_edit_waits_for_the_end_and_is_final() {
    let mut home = answering();
    assert_eq!(
        write(&mut home, Streaming::None, 0),
        Got::No(Code::Forbidden)
    );
    write(&mut home, Interrupted, ANSWER);
    assert_eq!(write(&mut home, Streaming::None, 7), Got::Seq(8));
    assert_eq!(write(&mut home, Finished, 0), Got::No(Code::Conflict));
}

#[test]
fn a_writer_who_may_no_longer_post_is_only_interrupted() {
    for code in [Code::Banned, Code::Muted, Code::Forbidden] {
        let mut home = answering();
        let (id, owner, bot) = (group(1), user(OWNER), user(BOT));
        if code == Code::Banned {
            home.act(id, Kind::Ban, owner, bot, &BanBody::default());
        } else if code == Code::Muted {
            let mute = MuteBody {
                until_ms: home.ms + HOUR_MS,
                ..MuteBody::default()
            };
            home.act(id, Kind::Mute, owner, bot, &mute);
        } else {
            let (frozen, hlc) = (true, 1);
            home.quiet(Some(id), command::Op::Freeze(Freeze { frozen, hlc }));
        }
        for state in [Writing, Finished] {
            assert_eq!(write(&mut home, state, ANSWER), Got::No(code));
        }
        let next = home.head(id).seq + 1;
        assert_eq!(write(&mut home, Interrupted, ANSWER), Got::Seq(next));
    }
}

#[test]
fn nothing_follows_a_recall_or_the_end_of_the_group() {
    for (kind, code) in [
        (Kind::Recall, Code::TargetNotFound),
        (Kind::Dissolve, Code::Dissolved),
    ] {
        let mut home = answering();
        assert_eq!(home.on(group(1), kind, user(OWNER), ANSWER), Got::Seq(7));
        for state in [Writing, Finished, Stopped, Interrupted] {
            assert_matches!(write(&mut home, state, ANSWER), Got::No(_));
        }
        assert_eq!(write(&mut home, Interrupted, ANSWER), Got::No(code));
    }
}

#[test]
fn slow_mode_and_the_time_for_edits_break_no_stream() {
    let mut home = answering();
    let settings = Some(SettingsChange {
        rules: Some(GroupRules {
            edit_within_ms: HOUR_MS,
            ..GroupRules::default()
        }),
        ..SettingsChange::default()
    });
    let changes = Vec::new();
    let rules = Append {
        kind: APPEND_SETTINGS,
        body: Bytes::from(ProfileBody { changes, settings }.encode_to_vec()),
        ..home.fresh(user(OWNER), Kind::Profile)
    };
    assert_eq!(home.one(group(1), rules), Got::Seq(7));
    let slow = SlowBody {
        interval_ms: 60_000,
        ..SlowBody::default()
    };
    home.act(group(1), Kind::Slow, user(OWNER), user(OWNER), &slow);
    home.ms += 2 * HOUR_MS;
    assert_eq!(write(&mut home, Writing, ANSWER), Got::Seq(9));
    assert_eq!(write(&mut home, Interrupted, 9), Got::Seq(10));
    assert_eq!(write(&mut home, Writing, 10), Got::Seq(11));
    assert_eq!(write(&mut home, Interrupted, 11), Got::Seq(12));
    home.ms += 2 * HOUR_MS;
    assert_eq!(write(&mut home, Finished, 0), Got::No(Code::Forbidden));
}

#[test]
fn the_edits_have_the_timer_of_their_message() {
    let mut home = asked(version::APPLY_17);
    let kind = expiry::kind_with_timer(Kind::Message as i32, HOUR_MS);
    let answer = Append {
        keep_ms: HOUR_MS,
        ..placeholder(&mut home, kind)
    };
    assert_eq!(home.one(group(1), answer), Got::Seq(ANSWER));
    let ends_ms = home.ms + HOUR_MS;
    write(&mut home, Interrupted, ANSWER);
    assert_eq!(header(&home, 7).erase_at_ms, ends_ms);
}
