use std::assert_matches;

use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    EndCall, MoveCall, MuteBody, NewCall, ProfileBody, SettingsChange, row,
};
use folkmoot_wire::version;

use super::*;
use crate::dues;
use crate::rules::encrypted::tests::{Chat, FORBIDDEN, OLD_KEY, REKEY_FIRST, seq};
use crate::testing::{Got, Home, SHARD, check_laws, got, group, user};

/// The seq of the call in a group of three.
const CALL: u64 = 4;

fn ring(home: &mut Home, caller: UserId) -> Got {
    start(home, caller, vec![user(3).to_bytes()])
}

fn start(home: &mut Home, caller: UserId, mentions: Vec<bytes::Bytes>) -> Got {
    ring_into(home, caller, mentions, 0)
}

fn end_by(forwarder: u32) -> Change {
    Change::End(EndCall {
        forwarder,
        failed: false,
    })
}

fn ring_into(home: &mut Home, caller: UserId, mentions: Vec<bytes::Bytes>, running: u64) -> Got {
    let append = Append {
        kind: APPEND_CALL,
        mentions,
        call: Some(NewCall {
            forwarder: 1,
            camera: true,
            running,
        }),
        ..home.fresh(caller, Kind::Message)
    };
    home.one(group(1), append)
}

fn new_home(apply_version: u32) -> Home {
    let mut home = Home::at(apply_version);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    home
}

fn ringing() -> Home {
    let mut home = new_home(version::APPLY_16);
    assert_eq!(ring(&mut home, user(2)), Got::Seq(CALL));
    home
}

fn apply(home: &mut Home, change: Change) -> Got {
    let op = Op::ChangeCall(ChangeCall {
        seq: running(home).map_or(CALL, |call| call.seq),
        change: Some(change),
    });
    got(&home.quiet(Some(group(1)), op))
}

fn answer(home: &mut Home, who: u8, device: u64, accept: bool, joins: bool) -> Got {
    let answer = AnswerCall {
        user: user(who).to_bytes(),
        device,
        accept,
        joins,
        busy: false,
    };
    apply(home, Change::Answer(answer))
}

fn line(home: &Home) -> Option<CallValue> {
    match home.row(group(1), RowKey::Reactions(CALL)) {
        Some(row::Value::Reactions(all)) => all.call,
        _ => None,
    }
}

fn running(home: &Home) -> Option<RunningCall> {
    home.group_value(group(1)).call
}

/// Does the latest task at its time, as the leader would.
fn check(home: &mut Home, forwarder: u32, has_call: bool) {
    let tasks = dues(&*home.store, SHARD, (0, u64::MAX / 8), 100).expect("reads");
    let due = tasks.last().expect("a task");
    home.ms = due.ms;
    let check = CheckCall {
        forwarder,
        has_call,
        ..due.task.call.expect("a check")
    };
    assert_eq!(apply(home, Change::Check(check)), Got::Done);
}

#[test]
fn the_first_device_answers_and_each_person_counts_once() {
    let mut home = ringing();
    assert_eq!(answer(&mut home, 1, 7, true, false), Got::Done);
    let answered_ms = line(&home).unwrap().answered_ms;
    assert!(answered_ms > 0);
    assert_eq!(answer(&mut home, 1, 7, true, false), Got::Done);
    for accept in [true, false] {
        let late = answer(&mut home, 1, 8, accept, false);
        assert_eq!(late, Got::No(Code::AlreadyExists));
    }
    assert_eq!(answer(&mut home, 1, 8, true, true), Got::Done);
    assert_eq!(line(&home).unwrap().people, 2);

    home.ms += 5_000;
    assert_eq!(answer(&mut home, 3, 9, false, false), Got::Done);
    assert!(running(&home).is_some(), "only a direct call ends so");
    assert_eq!(answer(&mut home, 3, 9, true, true), Got::Done);
    let line = line(&home).unwrap();
    assert_eq!((line.people, line.answered_ms), (3, answered_ms));
    let outsider = answer(&mut home, 9, 1, true, true);
    assert_eq!(outsider, Got::No(Code::NotFound));
    check_laws(&*home.store);
}

#[test]
fn one_call_runs_at_a_time_and_only_its_forwarder_ends_it() {
    let mut home = ringing();
    assert_eq!(ring(&mut home, user(1)), Got::No(Code::AlreadyExists));
    // The second edge is late, and the third one too early.
    for (from, to) in [(1, 2), (1, 3), (2, 3)] {
        apply(&mut home, Change::MoveTo(MoveCall { from, to }));
    }
    apply(&mut home, end_by(1));
    assert_eq!(running(&home).unwrap().forwarder, 2);
    apply(&mut home, end_by(2));
    assert_eq!(running(&home), None);
    assert!(line(&home).unwrap().ended_ms > 0);
    let late = answer(&mut home, 1, 7, true, true);
    assert_eq!(late, Got::No(Code::TargetNotFound));

    assert_eq!(ring(&mut home, user(1)), Got::Seq(CALL + 1));
    let late = Op::ChangeCall(ChangeCall {
        seq: CALL,
        change: Some(end_by(1)),
    });
    home.quiet(Some(group(1)), late);
    assert!(
        running(&home).is_some(),
        "that was the end of the first call"
    );
    check_laws(&*home.store);
}

#[test]
fn a_call_without_a_forwarder_ends_at_the_second_check() {
    let mut home = ringing();
    check(&mut home, 1, false);
    apply(&mut home, Change::MoveTo(MoveCall { from: 1, to: 2 }));
    check(&mut home, 1, false);
    check(&mut home, 2, true);
    let seen_ms = home.ms;
    check(&mut home, 2, false);
    assert!(running(&home).is_some());
    check(&mut home, 2, false);
    assert_eq!(running(&home), None);
    assert!(line(&home).unwrap().ended_ms.abs_diff(seen_ms) < 100);
}

#[test]
fn a_call_outlasts_the_recall_of_its_message_which_nobody_can_edit() {
    let mut home = ringing();
    let edit = home.on(group(1), Kind::Edit, user(2), CALL);
    assert_eq!(edit, Got::No(Code::Forbidden));
    let recall = home.on(group(1), Kind::Recall, user(2), CALL);
    assert_eq!(recall, Got::Seq(CALL + 1));
    assert_eq!(answer(&mut home, 1, 7, true, true), Got::Done);
    apply(&mut home, end_by(1));
    assert_eq!((running(&home), line(&home)), (None, None));
    assert_eq!(home.row(group(1), RowKey::Reaction(CALL, user(1))), None);
    check_laws(&*home.store);
}

#[test]
fn a_muted_member_starts_no_call_and_only_listens() {
    let mut home = new_home(version::APPLY_16);
    let until_ms = home.ms + 60_000;
    let mute = Append {
        subject: user(2).to_bytes(),
        body: prost::Message::encode_to_vec(&MuteBody {
            until_ms,
            ..MuteBody::default()
        })
        .into(),
        ..home.fresh(user(1), Kind::Mute)
    };
    assert_eq!(home.one(group(1), mute), Got::Seq(CALL));
    assert_eq!(ring(&mut home, user(2)), Got::No(Code::Muted));

    let mut value = home.group_value(group(1));
    let muted = home.member(group(1), user(2)).authority.unwrap();
    assert_eq!(may_talk(&value, &muted, home.ms), Ok(false));
    assert_eq!(may_talk(&value, &muted, until_ms), Ok(true));
    value.set_kind(GroupKind::Direct);
    assert!(may_talk(&value, &muted, home.ms).is_err());
}

fn end(home: &mut Home) {
    apply(home, end_by(1));
}

#[test]
fn a_removal_outlasts_a_recall_and_a_departure_but_not_the_call() {
    let mut home = ringing();
    for _ in 0..2 {
        let removal = Change::Remove(user(2).to_bytes());
        assert_eq!(apply(&mut home, removal), Got::Done);
    }
    home.on(group(1), Kind::Recall, user(2), CALL);
    let left = home.on(group(1), Kind::Leave, user(2), 0);
    assert_matches!(left, Got::Seq(_));
    let joined = home.join(group(1), user(2));
    assert_matches!(joined, Got::Seq(_));
    let again = answer(&mut home, 2, 7, true, true);
    assert_eq!(again, Got::No(Code::Forbidden));
    end(&mut home);
    ring(&mut home, user(1));
    assert_eq!(answer(&mut home, 2, 7, true, true), Got::Done);
    check_laws(&*home.store);
}

#[test]
fn a_caller_who_rings_in_vain_waits_longer_each_time_until_somebody_answers() {
    let mut home = ringing();
    end(&mut home);
    ring(&mut home, user(2));
    for pause_ms in [FIRST_PAUSE_MS, 2 * FIRST_PAUSE_MS] {
        end(&mut home);
        home.ms += pause_ms - 1_000;
        assert_eq!(ring(&mut home, user(2)), Got::No(Code::SlowMode));
        home.ms += 1_000;
        assert_matches!(ring(&mut home, user(2)), Got::Seq(_));
    }
    end(&mut home);
    assert_matches!(start(&mut home, user(2), Vec::new()), Got::Seq(_));
    answer(&mut home, 3, 7, true, true);
    end(&mut home);
    assert_matches!(ring(&mut home, user(2)), Got::Seq(_));
    check_laws(&*home.store);
}

#[test]
fn a_message_to_the_caller_ends_the_pause() {
    for apply_version in [version::APPLY_16, version::APPLY_17] {
        let mut home = new_home(apply_version);
        for _ in 0..UNANSWERED {
            ring(&mut home, user(2));
            end(&mut home);
        }
        let write = |home: &mut Home, from: u8, to: u8| {
            let append = Append {
                mentions: vec![user(to).to_bytes()],
                ..home.fresh(user(from), Kind::Message)
            };
            seq(home.one(group(1), append));
            ring(home, user(2)) != Got::No(Code::SlowMode)
        };
        assert!(!write(&mut home, 2, 2), "the caller's own message");
        assert!(!write(&mut home, 3, 1), "a message to somebody else");
        let is_new = apply_version == version::APPLY_17;
        assert_eq!(write(&mut home, 3, 2), is_new);
        check_laws(&*home.store);
    }
}

#[test]
fn a_ring_into_a_call_begins_none_and_counts_as_unanswered() {
    let mut home = ringing();
    let invite = |home: &mut Home, call| ring_into(home, user(2), vec![user(1).to_bytes()], call);
    assert_eq!(invite(&mut home, CALL), Got::No(Code::AlreadyExists));
    home.raise(version::APPLY_17);
    assert_eq!(invite(&mut home, CALL + 9), Got::No(Code::TargetNotFound));
    assert_eq!(invite(&mut home, CALL), Got::Seq(CALL + 1));
    let call = running(&home).unwrap();
    assert_eq!((call.seq, call.rang_seq), (CALL, CALL + 1));
    assert_eq!(line(&home).unwrap().people, 1);
    assert_eq!(invite(&mut home, CALL), Got::No(Code::SlowMode));
    let edit = home.on(group(1), Kind::Edit, user(2), CALL + 1);
    assert_eq!(edit, Got::No(Code::Forbidden));
    check_laws(&*home.store);
}

fn set_callers(home: &mut Home, by: u8, callers: Callers) -> Got {
    let change = SettingsChange {
        callers: Some(callers as i32),
        ..SettingsChange::default()
    };
    let append = Append {
        kind: change.append_kind(),
        body: prost::Message::encode_to_vec(&ProfileBody {
            settings: Some(change),
            ..ProfileBody::default()
        })
        .into(),
        ..home.fresh(user(by), Kind::Profile)
    };
    home.one(group(1), append)
}

#[test]
fn the_owner_decides_who_starts_calls() {
    let mut home = new_home(version::APPLY_16);
    let by_member = set_callers(&mut home, 2, Callers::Nobody);
    assert_eq!(by_member, Got::No(Code::Forbidden));
    set_callers(&mut home, 1, Callers::Nobody);
    assert_eq!(ring(&mut home, user(1)), Got::No(Code::Forbidden));
    set_callers(&mut home, 1, Callers::Admins);
    assert_eq!(ring(&mut home, user(2)), Got::No(Code::Forbidden));
    assert_matches!(ring(&mut home, user(1)), Got::Seq(_));
    assert_eq!(answer(&mut home, 2, 7, true, true), Got::Done);

    let mut older = new_home(version::APPLY_16 - 1);
    let too_early = set_callers(&mut older, 1, Callers::Nobody);
    assert_eq!(too_early, Got::No(Code::Invalid));
}

#[test]
fn older_rules_refuse_a_call() {
    let mut home = new_home(version::APPLY_16 - 1);
    assert_eq!(ring(&mut home, user(2)), Got::No(Code::Invalid));
}

fn start_with(chat: &mut Chat, message: Append) -> Got {
    chat.send(Append {
        kind: APPEND_CALL,
        call: Some(NewCall::default()),
        ..message
    })
}

fn start_encrypted(chat: &mut Chat, by: u8, key: u64) -> Got {
    let message = chat.message(by, key);
    start_with(chat, message)
}

#[test]
fn an_encrypted_conversation_takes_a_call_only_with_a_message_of_its_current_key() {
    let mut chat = Chat::of_three();
    let plain = chat.home.fresh(user(1), Kind::Message);
    assert_eq!(start_with(&mut chat, plain), FORBIDDEN);
    seq(chat.act(Kind::Ban, 1, 3));
    assert_eq!(start_encrypted(&mut chat, 1, 1), REKEY_FIRST);
    seq(chat.rekey(2, &[], &[(3, 1)]));
    assert_eq!(start_encrypted(&mut chat, 1, 1), OLD_KEY);
    assert_eq!(chat.home.group_value(chat.id).call, None);
    let call = seq(start_encrypted(&mut chat, 1, 2));
    assert!(running_call(&chat.home.group_value(chat.id), call).is_ok());
}

#[test]
fn a_member_takes_part_in_a_call_only_after_a_rekey_has_let_them_in() {
    let mut chat = Chat::of_three();
    seq(chat.home.join(chat.id, user(4)));
    assert_eq!(start_encrypted(&mut chat, 4, 1), FORBIDDEN);
    let join = Op::ChangeCall(ChangeCall {
        seq: seq(start_encrypted(&mut chat, 1, 1)),
        change: Some(Change::Answer(AnswerCall {
            user: user(4).to_bytes(),
            device: 1,
            accept: true,
            joins: true,
            busy: false,
        })),
    });
    assert_eq!(chat.run(join.clone()), FORBIDDEN);
    seq(chat.rekey(1, &[(4, 1)], &[]));
    assert_eq!(chat.run(join), Got::Done);
}
