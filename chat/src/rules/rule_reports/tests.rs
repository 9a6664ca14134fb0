use std::assert_matches;

use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, Kind, Reported};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{GroupId, NodeId, ObjectId, RegionId, version};

use super::*;
use crate::testing::{Got, Home, SHARD, check_laws, got, group, user};
use crate::{SWEEPS_MS, dues};

fn photo() -> ObjectId {
    ObjectId::new(NodeId(1), [1; 16])
}

fn new_home() -> Home {
    let mut home = Home::at(version::APPLY_16);
    home.open_group(group(1), user(1), &[]);
    home
}

fn send_reported(home: &mut Home, append: &Append) -> Got {
    let op = Op::Reported(Box::new(Reported {
        report: Some(RuleReport {
            files: vec![photo().to_bytes()],
            ..RuleReport::default()
        }),
        append: Some(append.clone()),
        for_application: None,
    }));
    got(&home.quiet(Some(group(1)), op))
}

fn tasks(home: &Home) -> Vec<StoredDue> {
    let all = dues(&*home.store, SHARD, (REPORTS_MS, SWEEPS_MS - 1), 100).expect("reads");
    all.into_iter().map(|due| due.task).collect()
}

fn is_awaited(home: &Home) -> bool {
    home.row(group(1), RowKey::AwaitedFile(photo())).is_some()
}

#[test]
fn the_report_is_stored_with_its_message_and_outlasts_a_recall() {
    let mut home = new_home();
    let message = home.fresh(user(1), Kind::Message);
    assert_eq!(send_reported(&mut home, &message), Got::Seq(2));
    assert_eq!(home.on(group(1), Kind::Recall, user(1), 2), Got::Seq(3));
    let [task] = &tasks(&home)[..] else {
        panic!("not one task");
    };
    let body = task.entry.as_ref().map(|entry| &entry.body);
    assert_eq!((task.seq, body), (2, Some(&message.body)));
    assert!(is_awaited(&home));

    let settle = Op::SettleFiles(SettleFiles {
        id: Some(CaseId {
            group: group(1).to_bytes(),
            seq: 2,
        }),
        files: vec![photo().to_bytes()],
        ..SettleFiles::default()
    });
    assert_eq!(got(&home.quiet(Some(group(1)), settle)), Got::Done);
    assert!(!is_awaited(&home));
    check_laws(&*home.store);
}

#[test]
fn a_repeated_message_leaves_text_and_files_to_its_first_task() {
    for files in [vec![], vec![photo().to_bytes()]] {
        let mut home = new_home();
        let command = folkmoot_wire::proto::Command {
            group: group(1).to_bytes(),
            op: Some(Op::Reported(Box::new(Reported {
                report: Some(RuleReport {
                    files: files.clone(),
                    ..RuleReport::default()
                }),
                append: Some(home.fresh(user(1), Kind::Message)),
                for_application: None,
            }))),
        };
        home.run(vec![command.clone(), command]);
        let summary = |task: StoredDue| (task.entry.is_some(), task.report.unwrap().files);
        let mut found: Vec<_> = tasks(&home).into_iter().map(summary).collect();
        found.sort();
        assert_eq!(found, [(false, vec![]), (true, files)]);
    }
}

#[test]
fn a_refused_message_is_not_reported() {
    let mut home = new_home();
    let message = home.fresh(user(2), Kind::Message);
    for _ in 0..2 {
        assert_matches!(send_reported(&mut home, &message), Got::No(_));
    }
    assert!(tasks(&home).is_empty() && !is_awaited(&home));
}

#[test]
fn reports_of_the_same_moment_do_not_replace_each_other() {
    let mut home = new_home();
    let command = |author: u8| folkmoot_wire::proto::Command {
        group: GroupId::reports(RegionId(1)).to_bytes(),
        op: Some(Op::Reported(Box::new(Reported {
            report: Some(RuleReport {
                about: user(author).self_group().to_bytes(),
                ..RuleReport::default()
            }),
            ..Reported::default()
        }))),
    };
    home.run(vec![command(1), command(2)]);
    assert_eq!(tasks(&home).len(), 2);
}
