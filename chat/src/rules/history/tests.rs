use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::log;
use folkmoot_wire::proto::{
    AddHistory, AddPart, Append, CutLog, Kind, MemberAuthority, MemberStatus, PastEntry,
    PastMember, PastResponse, RetentionLimits, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, version};
use prost::Message;

use crate::cut_plan::{Plan, Planner};
use crate::testing::{Got, Home, START_MS, append, check_laws, got, group, open_body, user};

const LONG_AGO_MS: u64 = START_MS / 2;

fn past(append: Append, said_ms: u64) -> PastEntry {
    PastEntry {
        append: Some(append),
        said_ms,
        poll_closed: false,
    }
}

fn message(after: u64, said_ms: u64) -> AddHistory {
    AddHistory {
        after,
        entries: vec![past(append(user(9), Kind::Message, START_MS, 1), said_ms)],
        ..AddHistory::default()
    }
}

fn add(home: &mut Home, history: AddHistory) -> Got {
    got(&home.quiet(Some(group(1)), command::Op::AddHistory(history)))
}

fn imported_group() -> Home {
    let mut home = Home::at(version::APPLY_15);
    let create = Append {
        body: open_body().encode_to_vec().into(),
        ..append(user(1), Kind::Create, START_MS, 1)
    };
    let history = AddHistory {
        entries: vec![past(create, LONG_AGO_MS)],
        ..AddHistory::default()
    };
    assert_eq!(add(&mut home, history), Got::Seq(1));
    home
}

#[test]
fn a_past_message_has_its_time_is_not_unread_and_is_added_once() {
    let mut home = imported_group();
    let mut history = message(1, LONG_AGO_MS + 5);
    history.responses.push(PastResponse {
        seq: 2,
        user: user(8).to_bytes(),
        emoji: vec!["a".into(), "a".into()],
        choices: vec![0],
    });
    assert_eq!(add(&mut home, history.clone()), Got::Done);
    assert_eq!(add(&mut home, history.clone()), Got::No(Code::Conflict));
    history.entries.clear();
    assert_eq!(add(&mut home, history), Got::Done);
    let head = home.head(group(1));
    let time_ms = Hlc::from_u64(head.hlc).millis();
    assert_eq!((head.seq, head.count, time_ms), (2, 0, LONG_AGO_MS + 5));
    let Some(row::Value::Reactions(all)) = home.row(group(1), RowKey::Reactions(2)) else {
        panic!("the message has no reactions");
    };
    assert_eq!((all.counts.len(), all.counts[0].count), (1, 1));

    // A time in the future would stop the clock of the group.
    assert_eq!(add(&mut home, message(2, 2 * START_MS)), Got::Done);
    assert_eq!(Hlc::from_u64(home.head(group(1)).hlc).millis(), home.ms);
}

#[test]
fn an_import_does_not_bring_back_a_member_who_left() {
    let mut home = imported_group();
    let members = AddHistory {
        members: vec![PastMember {
            user: user(2).to_bytes(),
            nick: "Bo".into(),
            authority: Some(MemberAuthority {
                status: MemberStatus::Member as i32,
                ..MemberAuthority::default()
            }),
        }],
        ..AddHistory::default()
    };
    assert_eq!(add(&mut home, members.clone()), Got::Done);
    let leave = home.fresh(user(2), Kind::Leave);
    assert_eq!(home.one(group(1), leave), Got::Seq(2));
    assert_eq!(add(&mut home, members), Got::Done);
    let post = home.fresh(user(2), Kind::Message);
    assert_eq!(home.one(group(1), post), Got::No(Code::NotFound));
}

#[test]
fn a_group_that_a_user_created_takes_no_history() {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[]);
    let history = message(1, LONG_AGO_MS);
    let before_upgrade = add(&mut home, history.clone());
    assert_eq!(before_upgrade, Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_15);
    assert_eq!(add(&mut home, history), Got::No(Code::Forbidden));
}

#[test]
fn the_trial_of_a_limit_counts_past_messages() {
    let mut home = imported_group();
    // More than the planner reads at once.
    for after in 1..=1_010 {
        assert_eq!(
            add(&mut home, message(after, LONG_AGO_MS + after)),
            Got::Done
        );
    }
    let live = home.fresh(user(1), Kind::Message);
    assert_eq!(home.one(group(1), live), Got::Seq(1_012));
    let (head, keep_ms) = (home.head(group(1)), 86_400_000);
    let limits = RetentionLimits {
        keep_ms,
        ..RetentionLimits::default()
    };
    let messages_until = |ms: u64| {
        let planner = Planner::new(&*home.store, group(1), &head, limits, ms + keep_ms);
        planner.expect("reads").expired().expect("reads").messages
    };
    assert_eq!(messages_until(LONG_AGO_MS), 0);
    assert_eq!(messages_until(LONG_AGO_MS + 37), 37);
    assert_eq!(messages_until(2 * START_MS), 1_011);
}

#[test]
fn a_message_behind_newer_entries_is_counted_and_expires_by_its_own_time() {
    const DAY_MS: u64 = 86_400_000;
    let mut home = imported_group();
    home.raise(version::APPLY_16);
    let live = home.fresh(user(1), Kind::Message);
    assert_eq!(home.one(group(1), live), Got::Seq(2));
    let recent_ms = home.ms - DAY_MS / 2;
    assert_eq!(add(&mut home, message(2, LONG_AGO_MS)), Got::Done);
    assert_eq!(add(&mut home, message(3, recent_ms)), Got::Done);
    let Some(row::Value::Group(value)) = home.row(group(1), RowKey::Group) else {
        panic!("the group has no row");
    };
    assert_eq!(value.imported_messages, 2);

    let limits = RetentionLimits {
        keep_ms: DAY_MS,
        ..RetentionLimits::default()
    };
    // Returns how many entries and messages the trial has announced, and the plan after the cut.
    let cut = |home: &mut Home| {
        let mut announced = None;
        for _ in 0..10 {
            let head = home.head(group(1));
            let planner = Planner::new(&*home.store, group(1), &head, limits, home.ms);
            let planner = planner.expect("reads");
            let expired = *announced.get_or_insert(planner.expired().expect("reads"));
            let step = match planner.plan(|| Ok(None)).expect("reads") {
                Plan::Cut(step) => Some(step),
                plan => return (expired.entries, expired.messages, plan),
            };
            let cut = CutLog {
                meta_version: 1,
                limits: Some(limits),
                step,
            };
            let outcome = home.quiet(Some(group(1)), command::Op::CutLog(cut));
            assert_eq!(got(&outcome), Got::Done, "{step:?}");
        }
        panic!("the cut does not end");
    };
    assert_eq!(cut(&mut home), (2, 1, Plan::Wait(recent_ms + DAY_MS)));
    assert_eq!(home.head(group(1)).seq, 5);
    let last = log::read_entry(&*home.store, &group(1), 5).expect("reads");
    let last = last.expect("an entry").decode_header().expect("a header");
    assert_eq!((last.kind(), last.target), (Kind::Recall, 3));

    // A cut that takes the message takes its row too.
    home.ms += 2 * DAY_MS;
    cut(&mut home);
    assert_eq!(home.row(group(1), RowKey::LateImport(recent_ms, 4)), None);
    assert_eq!(home.head(group(1)).seq, 5);
    check_laws(&*home.store);
}

#[test]
fn the_trial_of_a_limit_counts_the_same_after_archiving() {
    let mut home = imported_group();
    home.raise(version::APPLY_16);
    // Entry 6 is live, so 7 to 11 are late. 3 and 8 are notices, and 9 is recalled.
    for seq in 2..=11 {
        if seq == 6 {
            assert_eq!(home.say(group(1), user(1)), Got::Seq(6));
            continue;
        }
        let mut history = message(seq - 1, LONG_AGO_MS + seq);
        if matches!(seq, 3 | 8) {
            history.entries[0].append = Some(append(user(9), Kind::Notice, START_MS, 1));
        }
        assert_eq!(add(&mut home, history), Got::Done);
    }
    assert_eq!(home.on(group(1), Kind::Recall, user(1), 9), Got::Seq(12));
    let limits = RetentionLimits {
        keep_ms: 86_400_000,
        ..RetentionLimits::default()
    };
    let counts = |home: &Home| {
        [2, 4, 7, 10, 11, 2 * START_MS].map(|ms| {
            let (head, now_ms) = (home.head(group(1)), LONG_AGO_MS + ms + limits.keep_ms);
            let planner = Planner::new(&*home.store, group(1), &head, limits, now_ms);
            let expired = planner.expect("reads").expired().expect("reads");
            (expired.entries, expired.messages)
        })
    };
    let expected = [(2, 1), (4, 2), (6, 4), (8, 5), (9, 6), (11, 8)];
    assert_eq!(counts(&home), expected);
    for seqs in [1..=3, 4..=7, 8..=10] {
        let entry = |seq| log::read_entry(&*home.store, &group(1), seq).expect("reads");
        let part = AddPart::of(&Vec::from_iter(seqs.filter_map(entry))).expect("headers");
        let op = command::Op::AddPart(AddPart {
            read_to: 12,
            ..part
        });
        assert_eq!(got(&home.quiet(Some(group(1)), op)), Got::Done);
        assert_eq!(counts(&home), expected);
    }
}

#[test]
fn a_later_import_adds_a_reaction_to_an_archived_message_once() {
    let mut home = imported_group();
    home.raise(version::APPLY_17);
    for after in [1, 2] {
        assert_eq!(
            add(&mut home, message(after, LONG_AGO_MS + after)),
            Got::Done
        );
    }
    let entry = |seq| log::read_entry(&*home.store, &group(1), seq).unwrap();
    let entries: Vec<_> = (1..=2).filter_map(entry).collect();
    let part = AddPart {
        read_to: 3,
        ..AddPart::of(&entries).unwrap()
    };
    let archived = home.quiet(Some(group(1)), command::Op::AddPart(part));
    assert_eq!(got(&archived), Got::Done);
    for seq in [1, 2, 2] {
        let mut history = AddHistory::default();
        history.responses.push(PastResponse {
            seq,
            user: user(8).to_bytes(),
            emoji: vec!["a".into()],
            choices: Vec::new(),
        });
        assert_eq!(add(&mut home, history), Got::Done);
    }
    assert_eq!(home.row(group(1), RowKey::Reactions(1)), None);
    let Some(row::Value::Reactions(all)) = home.row(group(1), RowKey::Reactions(2)) else {
        panic!("the message has no reactions");
    };
    assert_eq!((all.counts.len(), all.counts[0].count), (1, 1));
    check_laws(&*home.store);
}
