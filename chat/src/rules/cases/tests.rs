use std::assert_matches;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::limits::reports::CASE_KEEP_MS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{
    CaseNotice, CaseVerdict, Command, CutLog, DropCase, EraseEvidence, ImportCase, KeepEvidence,
    OutboxAck, ReportReason, RetentionLimits, SettleFiles, row,
};
use folkmoot_wire::{NodeId, ObjectId, RegionId, Slot, version};

use super::*;
use crate::cut_plan::{Plan, Planner};
use crate::pending;
use crate::testing::{Got, Home, SHARD, check_laws, dump, got, group, user};

const EVIDENCE: &[u8] = b"the copied insult";

fn record() -> GroupId {
    GroupId::reports(RegionId(1))
}

fn new_home() -> Home {
    Home::at(version::APPLY_16)
}

fn id(seq: u64) -> CaseId {
    let group = group(1).to_bytes();
    CaseId { group, seq }
}

/// A report about something of user 1.
fn report_of(seq: u64, reporter: Option<UserId>) -> FileReport {
    FileReport {
        id: Some(id(seq)),
        report: Some(CaseReport {
            reporter: reporter.map(|user| user.to_bytes()).unwrap_or_default(),
            reason: ReportReason::Spam as i32,
            ..CaseReport::default()
        }),
        evidence: Bytes::from_static(EVIDENCE),
        author: user(1).to_bytes(),
        ..FileReport::default()
    }
}

fn photo(number: u8) -> ObjectId {
    ObjectId::new(NodeId(1), [number; 16])
}

fn with_photo(seq: u64, edit: u64, number: u8) -> FileReport {
    FileReport {
        edit,
        files: vec![photo(number).to_bytes()],
        ..report_of(seq, Some(user(2)))
    }
}

fn copied(seq: u64, number: u8) -> Op {
    Op::SettleFiles(SettleFiles {
        id: Some(id(seq)),
        files: vec![photo(number).to_bytes()],
        evidence: Bytes::from_static(EVIDENCE),
    })
}

/// Applies a command to the record, and delivers its notices.
fn run(home: &mut Home, op: Op) -> Got {
    let outcome = home.quiet(Some(record()), op);
    let waiting = pending(&*home.store, SHARD, 0, 10_000).unwrap();
    if let Some(up_to) = waiting.last().map(|last| last.number) {
        home.run(waiting.into_iter().map(|one| one.command).collect());
        home.quiet(None, Op::OutboxAck(OutboxAck { up_to }));
    }
    got(&outcome)
}

fn file(home: &mut Home, seq: u64, reporter: u8) -> Got {
    run(home, Op::FileReport(report_of(seq, Some(user(reporter)))))
}

fn file_all(home: &mut Home, reports: impl Iterator<Item = FileReport>) {
    let command = |report| Command {
        group: record().to_bytes(),
        op: Some(Op::FileReport(report)),
    };
    home.run(reports.map(command).collect());
}

fn case(home: &Home, seq: u64) -> CaseValue {
    match home.row(record(), RowKey::Case(group(1), seq)) {
        Some(row::Value::Case(case)) => case,
        other => panic!("no case: {other:?}"),
    }
}

fn open_cases(home: &Home) -> u32 {
    match home.row(record(), RowKey::CaseCount) {
        Some(row::Value::CaseCount(count)) => count.open,
        _ => 0,
    }
}

fn verdict(home: &Home, seq: u64, decision: CaseDecision) -> Op {
    Op::DecideCase(DecideCase {
        id: Some(id(seq)),
        verdict: Some(CaseVerdict {
            id: Hlc::from_parts(home.ms, 0).as_u64(),
            decision: decision as i32,
            ..CaseVerdict::default()
        }),
        news_ms: case(home, seq).news_ms,
        tells_author: true,
    })
}

fn judge(home: &mut Home, seq: u64, decision: CaseDecision) {
    let op = verdict(home, seq, decision);
    assert_eq!(run(home, op), Got::Done);
}

fn object(home: &mut Home, seq: u64, by: u8, text: &str) -> Got {
    let (id, user, text) = (Some(id(seq)), user(by).to_bytes(), text.into());
    run(home, Op::AnswerCase(AnswerCase { id, user, text }))
}

fn told(home: &Home, number: u8) -> Vec<CaseDecision> {
    let own = user(number).self_group();
    let Some(row::Value::Own(own)) = home.row(own, RowKey::Own(own)) else {
        return Vec::new();
    };
    let notices = own
        .notices
        .iter()
        .filter_map(|notice| notice.about.as_ref());
    notices.map(CaseNotice::decision).collect()
}

#[test]
fn five_hundred_reports_are_one_case_and_one_copy() {
    assert_eq!(
        file(&mut Home::at(version::APPLY_12), 7, 2),
        Got::No(Code::UnknownRequest)
    );
    let mut home = new_home();
    let crowd =
        (0..500).map(|slot| report_of(7, Some(UserId::new(RegionId(1), Slot(slot), [0; 11]))));
    file_all(&mut home, crowd.clone().chain(crowd));
    assert_eq!((home.head(record()).seq, open_cases(&home)), (1, 1));
    assert_eq!(case(&home, 7).by_reason, [0, 500]);

    let mut with_text = report_of(7, Some(user(2)));
    with_text.report.as_mut().unwrap().text = "a fake shop".into();
    run(&mut home, Op::FileReport(with_text));
    let reports = case(&home, 7).reports;
    assert_eq!(reports.len(), CASE_REPORTS);
    assert_eq!(reports[CASE_REPORTS - 1].text, "a fake shop");
    check_laws(&*home.store);
}

#[test]
fn rules_fill_half_of_the_queue_and_a_full_one_opens_no_case() {
    let (mut home, most) = (new_home(), u64::from(OPEN_CASES));
    file_all(
        &mut home,
        (1..=most / 2 + 1).map(|seq| report_of(seq, None)),
    );
    assert_eq!(open_cases(&home), OPEN_CASES / 2);
    file_all(
        &mut home,
        (most / 2 + 1..=most).map(|seq| report_of(seq, Some(user(2)))),
    );
    assert_eq!(file(&mut home, most + 1, 3), Got::No(Code::Busy));
    assert_eq!(file(&mut home, 1, 3), Got::Done);
    judge(&mut home, 1, CaseDecision::Dismiss);
    assert_eq!(file(&mut home, most + 1, 3), Got::Seq(most + 1));
}

#[test]
fn an_edit_opens_a_dismissed_case_again_and_further_reports_do_not() {
    let mut home = new_home();
    file(&mut home, 7, 2);
    judge(&mut home, 7, CaseDecision::Dismiss);
    assert_eq!((file(&mut home, 7, 3), open_cases(&home)), (Got::Done, 0));
    assert_eq!(told(&home, 1), []);
    assert_eq!(
        [told(&home, 2), told(&home, 3)],
        [[CaseDecision::Dismiss]; 2]
    );

    let edited = |edit| {
        Op::FileReport(FileReport {
            edit,
            ..report_of(7, Some(user(2)))
        })
    };
    assert_eq!(
        (run(&mut home, edited(9)), open_cases(&home)),
        (Got::Seq(2), 1)
    );
    // The moderator has not seen the second edit.
    let overtaken = verdict(&home, 7, CaseDecision::Dismiss);
    run(&mut home, edited(10));
    run(&mut home, overtaken);
    assert_eq!(open_cases(&home), 1);
    judge(&mut home, 7, CaseDecision::Remove);
    assert_eq!(
        (told(&home, 2), open_cases(&home)),
        (vec![CaseDecision::Acted], 0)
    );
}

#[test]
fn a_group_that_was_cleared_once_can_be_reported_again() {
    let mut home = new_home();
    file(&mut home, 0, 2);
    judge(&mut home, 0, CaseDecision::Dismiss);
    assert_eq!(file(&mut home, 0, 2), Got::Done);
    assert_eq!(file(&mut home, 0, 3), Got::Seq(2));
    judge(&mut home, 0, CaseDecision::Dismiss);
    home.ms += DAY_MS;
    assert_eq!(file(&mut home, 0, 2), Got::Seq(3));
}

#[test]
fn only_the_author_answers_and_only_once() {
    let mut home = new_home();
    file(&mut home, 7, 2);
    assert_eq!(object(&mut home, 7, 1, "early"), Got::No(Code::Forbidden));
    let ban = verdict(&home, 7, CaseDecision::Ban);
    run(&mut home, ban.clone());
    assert_eq!(object(&mut home, 7, 2, "more"), Got::No(Code::Invalid));
    assert_eq!(object(&mut home, 7, 1, "a joke"), Got::Done);
    run(&mut home, ban);
    assert_eq!((open_cases(&home), case(&home, 7).verdicts.len()), (1, 1));

    judge(&mut home, 7, CaseDecision::Dismiss);
    assert_eq!(told(&home, 1), [CaseDecision::Dismiss]);
    assert_eq!(object(&mut home, 7, 1, "a joke"), Got::Done);
    assert_eq!(object(&mut home, 7, 1, "please"), Got::No(Code::Forbidden));
    assert_eq!(open_cases(&home), 0);
    file(&mut home, 7, 3);
    assert_eq!([told(&home, 2), told(&home, 3)], [[CaseDecision::Acted]; 2]);
}

#[test]
fn answers_to_their_own_reports_do_not_push_out_the_ban_of_a_user() {
    let mut home = new_home();
    file(&mut home, 7, 2);
    judge(&mut home, 7, CaseDecision::Ban);
    for seq in 10..30 {
        file(&mut home, seq, 1);
        judge(&mut home, seq, CaseDecision::Dismiss);
    }
    let notices = told(&home, 1);
    assert_eq!((notices[0], notices.len()), (CaseDecision::Ban, 10));
}

/// Cuts as a leader does whose operator keeps messages for a second.
fn cut_all(home: &mut Home) {
    let limits = RetentionLimits {
        keep_ms: 1_000,
        ..RetentionLimits::default()
    };
    for _ in 0..10 {
        let head = home.head(record());
        let planner = Planner::new(&*home.store, record(), &head, limits, home.ms).unwrap();
        let Plan::Cut(step) = planner.plan(|| Ok(None)).unwrap() else {
            return check_laws(&*home.store);
        };
        let cut = CutLog {
            limits: Some(limits),
            step: Some(step),
            ..CutLog::default()
        };
        assert_eq!(run(home, Op::CutLog(cut)), Got::Done);
    }
    panic!("the cuts do not end");
}

#[test]
fn cases_go_with_their_evidence_after_180_days() {
    let mut home = new_home();
    file(&mut home, 1, 2);
    file(&mut home, 2, 2);
    judge(&mut home, 2, CaseDecision::Remove);
    home.ms += CASE_KEEP_MS - DAY_MS;
    file(&mut home, 3, 2);
    cut_all(&mut home);
    let early = CutLog {
        step: Some(Step::Floor(1)),
        ..CutLog::default()
    };
    assert_eq!(run(&mut home, Op::CutLog(early)), Got::No(Code::Invalid));
    assert_eq!((home.head(record()).floor_seq(), open_cases(&home)), (0, 2));

    home.ms += DAY_MS;
    cut_all(&mut home);
    assert_eq!((home.head(record()).floor_seq(), open_cases(&home)), (2, 1));
    assert!(case(&home, 3).open);
    home.ms += CASE_KEEP_MS;
    cut_all(&mut home);
    assert_eq!((home.head(record()).rows_count, open_cases(&home)), (1, 0));
    let has_evidence = |value: &Bytes| value.windows(EVIDENCE.len()).any(|part| part == EVIDENCE);
    assert!(!dump(&*home.store).values().any(has_evidence));
}

#[test]
fn a_file_is_awaited_until_each_of_its_cases_has_a_copy() {
    let mut home = new_home();
    let is_awaited = |home: &Home| home.row(record(), RowKey::AwaitedFile(photo(1))).is_some();
    for seq in [7, 8] {
        run(&mut home, Op::FileReport(with_photo(seq, 0, 1)));
    }
    judge(&mut home, 7, CaseDecision::Remove);
    assert_matches!(run(&mut home, copied(7, 1)), Got::Seq(_));
    assert_eq!(run(&mut home, copied(7, 1)), Got::Done);
    assert_eq!((open_cases(&home), case(&home, 7).copies.len()), (1, 2));
    assert!(is_awaited(&home));
    run(&mut home, copied(8, 1));
    assert!(!is_awaited(&home));
    check_laws(&*home.store);
}

#[test]
fn a_case_keeps_its_first_and_its_latest_files() {
    let mut home = new_home();
    let mut entries = Vec::new();
    for number in 1..=LATE_COPIES as u8 + 9 {
        run(
            &mut home,
            Op::FileReport(with_photo(7, number.into(), number)),
        );
        run(&mut home, copied(7, number));
        entries.push(home.head(record()).seq);
    }
    let copies = case(&home, 7).copies;
    assert_eq!(copies.len(), LATE_COPIES + CASE_COPIES);
    for kept in [1, entries[0], entries[entries.len() - 1]] {
        assert!(copies.contains(&kept), "{kept}");
    }
}

#[test]
fn a_rule_adds_a_text_that_the_case_lacks_but_not_every_edit() {
    let mut home = new_home();
    // A person reports the message after its recall, while the report of the rule still waits.
    file(&mut home, 7, 2);
    let is_copied = |seq| {
        let judged = Op::FileReport(FileReport {
            judged: seq,
            texts: vec![seq],
            ..report_of(7, None)
        });
        matches!(run(&mut home, judged), Got::Seq(_))
    };
    let copied = [8, 8, 9, 10, 11, 12, 13, 7, 7].map(is_copied);
    assert_eq!(
        copied,
        [true, false, true, true, true, true, false, true, false]
    );
}

#[test]
fn each_new_text_that_a_rule_finds_reaches_the_case_of_its_person() {
    let mut home = new_home();
    let find = |home: &mut Home, text: &str| {
        let mut found = report_of(0, None);
        found.report.get_or_insert_default().text = text.into();
        run(home, Op::FileReport(found));
        (open_cases(home), case(home, 0).reports.len())
    };
    let counts = ["pills", "pills", "more pills"].map(|text| find(&mut home, text));
    assert_eq!(counts, [(1, 1), (1, 1), (1, 2)]);
    judge(&mut home, 0, CaseDecision::Dismiss);
    let counts = ["pills", "cheap pills"].map(|text| find(&mut home, text));
    assert_eq!(counts, [(0, 2), (1, 3)]);
}

#[test]
fn each_of_the_first_reporters_of_an_encrypted_message_leaves_a_quote() {
    let mut home = new_home();
    let group = GroupId::new_encrypted(RegionId(1), Slot(1), [1; 11]).to_bytes();
    for (earlier, reporter) in (2..9).enumerate() {
        let id = Some(CaseId {
            group: group.clone(),
            seq: 7,
        });
        let report = Op::FileReport(FileReport {
            id,
            ..report_of(7, Some(user(reporter)))
        });
        let is_copied = matches!(run(&mut home, report.clone()), Got::Seq(_));
        assert_eq!(is_copied, earlier < CASE_COPIES);
        assert_eq!(run(&mut home, report), Got::Done);
    }
    assert_eq!(open_cases(&home), 1);
}

/// Stores new evidence for a case of another record, and imports the case.
fn import(home: &mut Home, value: &CaseValue, files: &[Bytes]) -> Got {
    let keep = |_| {
        let evidence = Bytes::from_static(EVIDENCE);
        run(home, Op::KeepEvidence(KeepEvidence { evidence }));
        home.head(record()).seq
    };
    let import = ImportCase {
        id: Some(id(7)),
        value: Some(Box::new(value.clone())),
        region: 2,
        copies: value.copies.iter().map(keep).collect(),
        files: files.to_vec(),
    };
    run(home, Op::ImportCase(import))
}

#[test]
fn an_imported_case_joins_the_one_at_home_once_and_its_reporters_are_told() {
    let (mut abroad, mut home) = (Home::at(version::APPLY_18), Home::at(version::APPLY_18));
    file(&mut home, 7, 2);
    file(&mut abroad, 7, 3);
    let (first, files) = (case(&abroad, 7), [photo(1).to_bytes()]);
    let too_new = import(&mut new_home(), &first, &files);
    assert_eq!(too_new, Got::No(Code::UnknownRequest));
    // The second attempt follows a crash, and the third one a further report.
    file(&mut abroad, 7, 4);
    for value in [&first, &first, &case(&abroad, 7), &first] {
        assert_eq!(import(&mut home, value, &files), Got::Done);
    }
    let merged = case(&home, 7);
    assert_eq!(merged.copies, [1, 4]);
    assert_eq!(merged.by_reason[ReportReason::Spam as usize], 3);
    assert_eq!((merged.reports.len(), open_cases(&home)), (3, 1));
    assert!(home.row(record(), RowKey::AwaitedFile(photo(1))).is_some());

    judge(&mut home, 7, CaseDecision::Remove);
    assert_eq!(open_cases(&home), 0);
    for reporter in [2, 3, 4] {
        assert_eq!(told(&home, reporter), [CaseDecision::Acted]);
    }
    check_laws(&*home.store);
}

#[test]
fn a_decision_during_the_move_arrives_and_the_author_can_answer_it() {
    let (mut abroad, mut home) = (Home::at(version::APPLY_18), Home::at(version::APPLY_18));
    file(&mut abroad, 7, 2);
    import(&mut home, &case(&abroad, 7), &[]);
    judge(&mut abroad, 7, CaseDecision::Remove);
    import(&mut home, &case(&abroad, 7), &[]);
    assert_eq!(case(&home, 7).verdicts, case(&abroad, 7).verdicts);
    assert_eq!((open_cases(&home), told(&home, 2).len()), (0, 0));
    assert!(home.row(record(), RowKey::AuthorCases(user(1))).is_some());
    assert_eq!(object(&mut home, 7, 1, "it was a joke"), Got::Done);
    assert_eq!(open_cases(&home), 1);
    check_laws(&*home.store);
}

#[test]
fn a_case_is_dropped_only_as_it_was_imported_and_its_evidence_only_after_it() {
    let mut home = Home::at(version::APPLY_18);
    home.maintain_indexes();
    run(&mut home, Op::FileReport(with_photo(7, 0, 1)));
    let drop_as_now = |home: &Home| {
        Op::DropCase(DropCase {
            id: Some(id(7)),
            changed: case(home, 7).changed,
            files: vec![photo(1).to_bytes()],
        })
    };
    let erase = Op::EraseEvidence(EraseEvidence {
        group: group(1).to_bytes(),
        seqs: vec![1],
    });
    let outdated = drop_as_now(&home);
    file(&mut home, 7, 3);
    for op in [outdated, erase.clone()] {
        assert_eq!(run(&mut home, op), Got::No(Code::Busy));
    }
    let dropped = drop_as_now(&home);
    for op in [dropped.clone(), dropped, erase] {
        assert_eq!(run(&mut home, op), Got::Done);
    }
    assert_eq!((home.head(record()).rows_count, open_cases(&home)), (1, 0));
    let has_evidence = |value: &Bytes| value.windows(EVIDENCE.len()).any(|part| part == EVIDENCE);
    assert!(!dump(&*home.store).values().any(has_evidence));
    check_laws(&*home.store);
}
