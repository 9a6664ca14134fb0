use super::{delays, head, judged, notes, rates, ratios, targets};
use crate::path::cells::Shape;
use crate::path::report::tests::report;
use crate::path::targets::judge;

#[test]
fn every_row_has_its_figures_and_the_full_core() {
    let report = report();
    let text = rates(&report).to_string();
    let line = text
        .lines()
        .find(|line| line.contains("jetstream x3"))
        .expect("a line");
    assert!(line.contains("30 (20-40)"), "{line}");
    assert!(line.contains("generator"), "{line}");
    let text = delays(&report).to_string();
    assert!(text.contains("2.00 (2.00-2.00)"), "{text}");
    let text = ratios(&report).to_string();
    assert!(text.contains("4.00 (2.00-4.50)"), "{text}");
}

/// The line of the targets with this text, at a width at which no line wraps.
fn line(shape: &Shape, wanted: &str) -> String {
    let verdicts = judge(&report(), shape, &[]);
    let mut tables = [&verdicts.targets, &verdicts.goals].map(|it| targets("", "", it));
    let text = tables.each_mut().map(|it| it.set_width(300).to_string());
    let mut lines = text.iter().flat_map(|text| text.lines());
    let line = lines.find(|line| line.contains(wanted));
    line.expect("a line").to_owned()
}

#[test]
fn every_target_has_a_line_with_its_verdict() {
    for (wanted, verdict) in [
        ("at least 1.7", " met "),
        ("at least 1.7", "3.000"),
        ("at least 1.1", "not measured"),
        ("at most 60", "cargo test --test allocations -- --nocapture"),
        ("one voter, one group", " met "),
    ] {
        let line = line(&Shape::FULL, wanted);
        assert!(line.contains(verdict), "{line}");
    }
}

#[test]
fn a_missed_goal_is_marked() {
    let mut verdicts = judge(&report(), &Shape::FULL, &[]);
    assert!(!judged(&verdicts).contains('✗'));
    verdicts.goals[1].met = Some(false);
    assert!(judged(&verdicts).contains('✗'));
}

#[test]
fn a_quick_run_shows_its_figures_but_meets_nothing() {
    let line = line(&Shape::QUICK, "at least 1.7");
    assert!(
        line.contains("3.000") && line.contains("not judged"),
        "{line}"
    );
    let text = judged(&judge(&report(), &Shape::QUICK, &[]));
    assert!(text.contains("NOT JUDGED") && text.contains("fewer runs"));
}

#[test]
fn the_table_explains_durability_and_warns_without_a_disk() {
    let mut report = report();
    assert!(head(&report).contains("256 bytes"));
    assert!(notes(&report).contains("redis x1 1: 1 process; synced"));
    assert!(!notes(&report).contains("NOT ON A DISK"));
    report.machine.on_disk = false;
    report.machine.server_core = None;
    assert!(notes(&report).contains("NOT ON A DISK"));
    assert!(head(&report).contains("NOT PINNED"));
}
