use std::assert_matches;

use bytes::Bytes;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, DropCopies, FenceCuts, HoldCheck, Kind};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, version};

use crate::testing::{Got, Home, got, group, user};

/// The message of user 2.
const MESSAGE: u64 = 4;
const WAITS: Got = Got::No(Code::Busy);

fn chatting(apply_version: u32) -> Home {
    let mut home = Home::at(apply_version);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    assert_eq!(home.say(group(1), user(2)), Got::Seq(MESSAGE));
    home
}

fn holding(person: u8, copied_to: u64) -> HoldCheck {
    HoldCheck {
        archived_headers: Vec::new(),
        meta_version: 7,
        whole_group: false,
        users: vec![user(person).to_bytes()],
        copied_to,
        limits: None,
    }
}

fn attempt(home: &mut Home, recall: &Append, check: HoldCheck) -> Got {
    let recall = Append {
        target: MESSAGE,
        hold_check: Some(Box::new(check)),
        ..recall.clone()
    };
    home.one(group(1), recall)
}

fn recall(home: &mut Home, sender: u8, check: HoldCheck) -> Got {
    let append = home.fresh(user(sender), Kind::Recall);
    attempt(home, &append, check)
}

fn fence(home: &mut Home, meta_version: u64) {
    home.quiet(None, Op::FenceCuts(FenceCuts { meta_version }));
}

fn leave(home: &mut Home, person: u8) {
    let leave = home.fresh(user(person), Kind::Leave);
    assert_matches!(home.one(group(1), leave), Got::Seq(_));
}

#[test]
fn a_recall_waits_for_a_copy_with_every_edit() {
    let mut home = chatting(version::APPLY_16);
    let append = home.fresh(user(2), Kind::Recall);
    assert_eq!(attempt(&mut home, &append, holding(2, 0)), WAITS);
    assert_eq!(home.on(group(1), Kind::Edit, user(2), MESSAGE), Got::Seq(5));
    assert_eq!(attempt(&mut home, &append, holding(2, MESSAGE)), WAITS);
    assert_eq!(attempt(&mut home, &append, holding(2, u64::MAX)), WAITS);
    home.say(group(1), user(3));
    assert_eq!(attempt(&mut home, &append, holding(2, 5)), Got::Seq(7));
    // Neither a repetition nor a second recall needs another copy.
    assert_eq!(attempt(&mut home, &append, holding(2, 0)), Got::Again(7));
    assert_eq!(recall(&mut home, 1, holding(2, 0)), Got::Seq(8));
}

#[test]
fn a_hold_covers_the_groups_and_the_messages_of_its_people() {
    let mut home = chatting(version::APPLY_16);
    assert_eq!(recall(&mut home, 2, holding(3, 0)), WAITS);
    leave(&mut home, 3);
    assert_eq!(recall(&mut home, 2, holding(3, 0)), WAITS);
    leave(&mut home, 2);
    home.run(vec![home.collectable(group(1))]);
    assert_eq!(home.row(group(1), RowKey::Member(user(2))), None);
    assert_eq!(recall(&mut home, 1, holding(2, 0)), WAITS);
    let named = HoldCheck {
        whole_group: true,
        ..holding(9, 0)
    };
    assert_eq!(recall(&mut home, 1, named), WAITS);
    assert_eq!(recall(&mut home, 1, holding(9, 0)), Got::Seq(7));
}

#[test]
fn nobody_copies_for_a_forbidden_recall() {
    let mut home = chatting(version::APPLY_16);
    assert_eq!(
        recall(&mut home, 3, holding(2, 0)),
        Got::No(Code::Forbidden)
    );
}

#[test]
fn a_node_that_has_missed_a_hold_neither_recalls_nor_deletes_member_rows() {
    let mut home = chatting(version::APPLY_16);
    fence(&mut home, 8);
    assert_eq!(recall(&mut home, 2, holding(9, 0)), WAITS);
    leave(&mut home, 3);
    assert_eq!(got(&home.run(vec![home.collectable(group(1))])[0]), WAITS);
}

#[test]
fn released_rules_ignore_the_check() {
    let mut home = chatting(version::APPLY_15);
    fence(&mut home, 8);
    assert_eq!(recall(&mut home, 2, holding(2, 0)), Got::Seq(5));
}

#[test]
fn only_held_copies_are_dropped_and_only_by_a_leader_that_knows_the_holds() {
    let mut home = chatting(version::APPLY_16);
    let region = group(1).region();
    let (copies, audit) = (GroupId::held_copies(region), GroupId::audit_log(region));
    for record in [copies, copies, copies, audit, audit, audit] {
        let notice = Append {
            sender: Bytes::new(),
            ..home.fresh(user(1), Kind::Notice)
        };
        home.quiet(Some(record), Op::AppendRecord(notice));
    }
    fence(&mut home, 8);
    let mut drop_in = |record, meta_version, floor| {
        let seqs = vec![1, 3, 99];
        got(&home.quiet(
            Some(record),
            Op::DropCopies(DropCopies {
                meta_version,
                seqs,
                floor,
            }),
        ))
    };
    assert_eq!(drop_in(copies, 7, 1), WAITS);
    for (record, floor) in [(audit, 1), (group(1), 1), (copies, 3)] {
        assert_eq!(drop_in(record, 8, floor), Got::No(Code::Invalid));
    }
    drop_in(copies, 8, 1);
    let head = home.head(copies);
    assert_eq!((head.floor_seq(), head.seq), (1, 4));
}
