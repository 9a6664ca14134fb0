//! The plan of the leader, together with the checks of apply.

use std::assert_matches;

use folkmoot_storage::{Batch, Store, log};
use folkmoot_wire::entry::{APPEND_PACKET, holds};
use folkmoot_wire::expiry::kind_with_timer;
use folkmoot_wire::limits::DEDUP_WINDOW_MS;
use folkmoot_wire::limits::retention::{CUT_ENTRIES, HOOK_WAIT_MS};
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{
    Append, Command, CutLog, FenceCuts, GroupValue, Kind, PacketRules, Payment, PaymentStep,
    ProfileBody, React, Reaction, RetentionLimits, SettingsChange, command::Op,
};
use folkmoot_wire::{Code, version};
use prost::Message;

use super::{CUT_BYTES, Plan, Planner};
use crate::rules::profile::tests::document;
use crate::rules::settings::tests::{managed, set};
use crate::testing::{
    Got, Home, at, check_laws, command, dump, got, group, open_body, payload, rows_of, user,
};

const HOUR_MS: u64 = 3_600_000;
const NONE: RetentionLimits = limits(0, 0, 0);

const fn limits(keep_ms: u64, at_least_ms: u64, dissolved_ms: u64) -> RetentionLimits {
    RetentionLimits {
        keep_ms,
        at_least_ms,
        dissolved_ms,
        former: None,
    }
}

/// A group with four entries. User 1 is its owner, and 2 an admin.
fn home() -> Home {
    let mut home = managed();
    home.raise(version::APPLY_15);
    home
}

fn keep(home: &mut Home, who: u8, keep_ms: u64, keep_messages: u64) -> Got {
    let change = SettingsChange {
        keep_ms: Some(keep_ms),
        keep_messages: Some(keep_messages),
        ..SettingsChange::default()
    };
    let append = Append {
        kind: change.append_kind(),
        ..home.fresh(user(who), Kind::Profile)
    };
    let body = ProfileBody {
        settings: Some(change),
        ..ProfileBody::default()
    };
    let body = body.encode_to_vec().into();
    home.one(group(1), Append { body, ..append })
}

fn timed(home: &mut Home, kind: Kind, keep_ms: u64) -> Got {
    let append = Append {
        kind: kind_with_timer(kind as i32, keep_ms),
        keep_ms,
        ..home.fresh(user(3), kind)
    };
    home.one(group(1), append)
}

fn react(seq: u64) -> Command {
    let reaction = Some(Reaction {
        emoji: "+".into(),
        ..Reaction::default()
    });
    let user = user(2).to_bytes();
    of_group(Op::React(React {
        user,
        seq,
        reaction,
    }))
}

fn of_group(op: Op) -> Command {
    Command {
        group: group(1).to_bytes(),
        op: Some(op),
    }
}

fn step(limits: RetentionLimits, step: Step) -> Command {
    of_group(Op::CutLog(CutLog {
        meta_version: 5,
        limits: Some(limits),
        step: Some(step),
    }))
}

fn run(home: &mut Home, command: Command) -> Got {
    got(&home.run(vec![command])[0])
}

/// Does what the leader would do now. `owed`: the first entry that a hook lacks.
fn cut(home: &mut Home, limits: RetentionLimits, owed: Option<u64>) -> Plan {
    let now_ms = home.ms;
    for _ in 0..10 {
        let head = home.head(group(1));
        let planner = Planner::new(&*home.store, group(1), &head, limits, now_ms).expect("reads");
        match planner.plan(|| Ok(owed)).expect("reads") {
            Plan::Cut(next) => assert_eq!(run(home, step(limits, next)), Got::Done, "{next:?}"),
            plan => {
                check_laws(&*home.store);
                return plan;
            }
        }
    }
    panic!("the cut does not end");
}

fn floor(home: &Home) -> u64 {
    home.head(group(1)).floor_seq()
}

#[test]
fn a_cut_takes_old_entries_with_their_reactions_and_pins_and_leaves_one_entry() {
    let mut home = home();
    assert_eq!(home.say(group(1), user(3)), Got::Seq(5));
    assert_eq!(run(&mut home, react(5)), Got::Done);
    let pin = SettingsChange {
        pin: 5,
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut home, 2, pin), Got::Seq(6));
    assert_eq!(keep(&mut home, 2, HOUR_MS, 0), Got::No(Code::Forbidden));
    assert_eq!(keep(&mut home, 1, 999, 0), Got::No(Code::Invalid));
    assert_eq!(keep(&mut home, 1, HOUR_MS, 0), Got::Seq(7));
    assert!(home.apply.take_deadlines().contains(&group(1)));
    let rows = home.head(group(1)).rows_count;
    home.ms += HOUR_MS;
    assert_eq!(home.say(group(1), user(3)), Got::Seq(8));
    let expires_ms = home.ms + HOUR_MS;
    assert_eq!(cut(&mut home, NONE, None), Plan::Wait(expires_ms));
    assert_eq!((floor(&home), document(&home).pins()), (7, vec![]));
    assert_eq!(home.head(group(1)).rows_count, rows - 2);
    assert_eq!(run(&mut home, react(5)), Got::No(Code::TargetNotFound));

    home.ms += HOUR_MS;
    cut(&mut home, NONE, None);
    let left = log::read_entries(&*home.store, &group(1), 0, 0, 9, usize::MAX).expect("reads");
    let left: Vec<_> = left
        .iter()
        .map(|(seq, entry)| (*seq, entry.kind()))
        .collect();
    assert_eq!(left, [(9, Kind::Recall)]);
}

#[test]
fn apply_refuses_every_step_that_would_delete_too_much() {
    let mut home = home();
    let hour = limits(HOUR_MS, 0, HOUR_MS);
    home.say(group(1), user(3));
    let early = [Step::Floor(1), Step::Newest(5), Step::Rows(9)];
    for early in early {
        assert_eq!(run(&mut home, step(hour, early)), Got::No(Code::Invalid));
    }
    home.ms += 2 * HOUR_MS;
    let wrong = [
        (NONE, Step::Floor(1)),
        (limits(HOUR_MS, 3 * HOUR_MS, 0), Step::Floor(1)),
        (hour, Step::Floor(5)),
        (hour, Step::Newest(4)),
        (hour, Step::Rows(9)),
    ];
    for (limits, wrong) in wrong {
        assert_eq!(run(&mut home, step(limits, wrong)), Got::No(Code::Invalid));
    }
    // A hold has arrived, which the leader does not know yet.
    home.quiet(None, Op::FenceCuts(FenceCuts { meta_version: 6 }));
    assert_eq!(
        run(&mut home, step(hour, Step::Floor(4))),
        Got::No(Code::Busy)
    );
    assert_eq!((floor(&home), home.head(group(1)).seq), (0, 5));
}

#[test]
fn a_cut_waits_for_an_open_red_packet_and_a_week_for_a_hook() {
    let mut home = home();
    let hour = limits(HOUR_MS, 0, 0);
    let id = bytes::Bytes::from(vec![7; 16]);
    let packet = Append {
        kind: APPEND_PACKET,
        holds: holds::PACKET,
        payment: Some(Payment {
            step: PaymentStep::Hold as i32,
            id: id.clone(),
            packet: id.clone(),
            cents: 9,
            user: user(2).to_bytes(),
            ..Payment::default()
        }),
        packet: Some(PacketRules {
            id,
            cents: 9,
            shares: 1,
            equal: true,
            ends_at_ms: home.ms + HOUR_MS,
        }),
        ..home.fresh(user(2), Kind::Message)
    };
    assert_eq!(home.one(group(1), packet), Got::Seq(5));
    home.say(group(1), user(3));
    home.ms += 2 * HOUR_MS;
    assert_matches!(cut(&mut home, hour, Some(4)), Plan::Blocked(_));
    assert_eq!(floor(&home), 2);
    home.ms += HOOK_WAIT_MS;
    let head = home.head(group(1));
    let planner = Planner::new(&*home.store, group(1), &head, hour, home.ms).expect("reads");
    let held = planner.held_for_hook(true).plan(|| Ok(Some(4)));
    assert_matches!(held, Ok(Plan::Blocked(_)), "a paused hook");
    assert_matches!(cut(&mut home, hour, Some(4)), Plan::Blocked(_));
    assert_eq!(floor(&home), 4);
    assert_eq!(
        run(&mut home, step(hour, Step::Floor(5))),
        Got::No(Code::Busy)
    );
}

#[test]
fn a_group_keeps_a_number_of_messages_however_long_its_log_is() {
    let mut home = home();
    let many = (0..CUT_ENTRIES + 10).map(|_| command(group(1), home.fresh(user(3), Kind::Message)));
    let many = many.collect();
    home.run(many);
    keep(&mut home, 1, 0, 3);
    cut(&mut home, limits(0, HOUR_MS, 0), None);
    assert_eq!(floor(&home), 0, "the operator keeps records");
    cut(&mut home, NONE, None);
    let head = home.head(group(1));
    assert_eq!(head.count - head.floor.expect("a floor").count, 3);
}

#[test]
fn a_step_ends_where_apply_would_read_too_much() {
    let mut home = home();
    for _ in 0..100 {
        let append = Append {
            body: vec![b'x'; 60_000].into(),
            ..home.fresh(user(3), Kind::Message)
        };
        home.one(group(1), append);
    }
    let shorten = |home: &Home, last| {
        let head = home.head(group(1));
        super::shorten(&*home.store, &group(1), &head, Step::Floor(last)).expect("reads")
    };
    let (step, bytes) = shorten(&home, 100);
    assert_eq!(step, Step::Floor(4 + 69));
    assert!((69 * 60_000..=CUT_BYTES).contains(&bytes), "{bytes}");
    assert_eq!(shorten(&home, 10).0, Step::Floor(10));

    home.ms += 2 * DEDUP_WINDOW_MS;
    home.say(group(1), user(3));
    assert_eq!(shorten(&home, 100), (Step::Floor(100), 0), "none is recent");
}

#[test]
fn a_timer_ends_with_a_recall_and_edits_have_the_same_timer() {
    let mut old = managed();
    assert_eq!(
        timed(&mut old, Kind::Message, 5_000),
        Got::No(Code::Invalid)
    );
    assert_eq!(keep(&mut old, 1, HOUR_MS, 0), Got::No(Code::Invalid));

    let mut home = home();
    assert_eq!(timed(&mut home, Kind::Message, 999), Got::No(Code::Invalid));
    assert_eq!(timed(&mut home, Kind::Leave, 5_000), Got::No(Code::Invalid));
    assert_eq!(timed(&mut home, Kind::Message, 5_000), Got::Seq(5));
    let ends_ms = home.ms + 5_000;
    assert_eq!(home.on(group(1), Kind::Edit, user(3), 5), Got::Seq(6));
    let entry = |home: &Home, seq| log::read_entry(&*home.store, &group(1), seq).expect("reads");
    assert_eq!(
        entry(&home, 6).expect("the edit").erase_at_ms(),
        Some(ends_ms)
    );
    assert_eq!(cut(&mut home, NONE, None), Plan::Wait(ends_ms));
    run(&mut home, step(NONE, Step::Timers(9)));
    assert_eq!(entry(&home, 7), None, "it is too early");
    home.ms = ends_ms;
    let records = limits(0, HOUR_MS, 0);
    assert_eq!(cut(&mut home, records, None), Plan::Wait(ends_ms + HOUR_MS));
    assert_eq!(cut(&mut home, NONE, None), Plan::Rest);
    let recall = entry(&home, 7)
        .expect("a recall")
        .decode_header()
        .expect("a header");
    assert_eq!((recall.kind(), recall.target), (Kind::Recall, 5));
}

#[test]
fn a_dissolved_group_leaves_only_a_blank_row_and_never_comes_back() {
    let mut home = home();
    let month = limits(0, 0, 720 * HOUR_MS);
    home.say(group(1), user(3));
    assert_eq!(cut(&mut home, month, None), Plan::Rest);
    assert_eq!(home.on(group(1), Kind::Dissolve, user(1), 0), Got::Seq(6));
    let ends_ms = home.ms + month.dissolved_ms;
    assert_eq!(cut(&mut home, month, None), Plan::Wait(ends_ms));
    home.ms = ends_ms;
    assert_eq!(cut(&mut home, month, None), Plan::Rest);
    let GroupValue {
        name,
        dissolved,
        member_count,
        ..
    } = home.group_value(group(1));
    assert_eq!((&name[..], dissolved, member_count), ("", true, 0));
    assert_eq!(
        (floor(&home), rows_of(&*home.store, group(1)).len()),
        (5, 1)
    );
    assert_eq!(home.say(group(1), user(3)), Got::No(Code::NotFound));
    assert_eq!(
        home.create(group(1), user(3), open_body()),
        Got::No(Code::AlreadyExists)
    );
}

/// Apply can run several batches ahead of the store.
#[test]
fn a_voter_whose_store_is_behind_writes_the_same() {
    let state = |is_behind: bool| {
        let mut home = home();
        home.say(group(1), user(3));
        home.say(group(1), user(3));
        let mut batch = Batch::new();
        let commands = [step(limits(HOUR_MS, 0, 0), Step::Floor(5)), react(5)];
        for (index, command) in (home.index + 1..).zip(commands) {
            let payload = payload(home.ms + HOUR_MS, vec![command]);
            home.apply
                .apply(at(index), &payload, &mut batch)
                .expect("applies");
            if !is_behind {
                home.store
                    .write(std::mem::take(&mut batch))
                    .expect("writes");
                home.apply.settled();
            }
        }
        home.store.write(batch).expect("writes");
        assert_eq!(floor(&home), 5);
        dump(&*home.store)
    };
    assert_eq!(state(true), state(false));
}
