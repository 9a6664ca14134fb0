use std::time::Duration;

use super::{GOALS, Source, TARGETS, Verdict, judge, need};
use crate::path::cells::{Cell, Figure, Shape};
use crate::path::report::Report;
use crate::path::report::tests::{report, report_of, row_of};

const MIXED: Cell = Cell::Mixed { targets: 1_000 };

fn outcomes(verdicts: &[Verdict]) -> Vec<Option<(f64, bool)>> {
    verdicts.iter().map(|it| it.value.zip(it.met)).collect()
}

fn mixed(ours: &[f64], old: &[f64]) -> Report {
    report_of(vec![
        row_of("folkmoot", MIXED, &[(Figure::CpuMicros, ours)]),
        row_of("baseline old", MIXED, &[(Figure::CpuMicros, old)]),
        row_of("baseline other", MIXED, &[(Figure::CpuMicros, &[1.0])]),
    ])
}

#[test]
fn beside_other_systems_the_best_run_is_divided_by_the_best_run() {
    let cell = Cell::Rate {
        window: 256,
        targets: 1_000,
    };
    let rates = |peer, rates: &[f64]| row_of(peer, cell, &[(Figure::PerSecond, rates)]);
    let report = report_of(vec![
        rates("folkmoot", &[140.0, 150.0, 145.0]),
        // By the medians, Folkmoot would be 2.9 times as fast.
        rates("jetstream", &[100.0, 50.0, 25.0]),
    ]);
    let verdicts = judge(&report, &Shape::FULL, &[]);
    assert_eq!(outcomes(&verdicts.targets)[0], Some((1.5, true)));
    assert_eq!(outcomes(&verdicts.goals)[0], Some((1.5, false)));
}

#[test]
fn beside_the_first_baseline_the_median_is_divided_by_the_median() {
    let report = mixed(&[10.0, 60.0, 90.0], &[80.0, 200.0, 20.0]);
    let mut wanted = [None; 10];
    wanted[3] = Some((0.75, false));
    assert_eq!(outcomes(&judge(&report, &Shape::FULL, &[]).targets), wanted);
}

#[test]
fn a_delivery_is_compared_with_the_commit_of_the_same_build() {
    let delays = [
        (Figure::CommitP50, &[2.0, 1.0, 4.0][..]),
        (Figure::DeliverP50, &[2.5, 9.0, 2.0]),
    ];
    let report = report_of(vec![row_of("folkmoot", Cell::Latency, &delays)]);
    let mut wanted = [None; 10];
    wanted[5] = Some((1.25, true));
    assert_eq!(outcomes(&judge(&report, &Shape::FULL, &[]).targets), wanted);
}

#[test]
fn a_figure_of_zero_meets_nothing() {
    for report in [mixed(&[0.0], &[5.0]), mixed(&[5.0], &[0.0])] {
        let verdict = &judge(&report, &Shape::FULL, &[]).targets[3];
        assert_eq!((verdict.value, verdict.met), (None, None));
    }
}

#[test]
fn other_runs_than_those_of_the_targets_are_not_judged() {
    let mut report = mixed(&[1.0], &[2.0]);
    let met = |report: &Report, change: fn(&mut Shape), flags: &[&str]| {
        let mut shape = Shape::FULL;
        change(&mut shape);
        let verdict = &judge(report, &shape, flags).targets[3];
        assert_eq!(verdict.value, Some(0.5));
        verdict.met
    };
    assert_eq!(met(&report, |it| it.runs = 7, &[]), Some(true));
    assert_eq!(met(&report, |it| it.runs = 4, &[]), None);
    assert_eq!(met(&report, |it| it.many = 50, &[]), None);
    let short = |shape: &mut Shape| shape.long = Duration::from_secs(59);
    assert_eq!(met(&report, short, &[]), None);
    assert_eq!(met(&report, |_| {}, &["--window-ms"]), None);
    report.machine.on_disk = false;
    assert_eq!(met(&report, |_| {}, &[]), None);
}

#[test]
fn the_json_has_the_figure_the_bound_and_the_verdict() {
    let json = serde_json::to_value(judge(&report(), &Shape::FULL, &[])).expect("JSON");
    let one_group = &json["targets"][1];
    assert_eq!(one_group["value"], 3.0);
    assert_eq!(one_group["measured"]["median"], 4.0);
    assert_eq!(one_group["over"], "jetstream");
    assert_eq!(one_group["wanted"]["least"], 1.7);
    assert_eq!(one_group["met"], true);
    assert_eq!(one_group["limit"], "both");
    assert!(json["targets"][0]["met"].is_null());
    assert!(json["targets"][4]["command"].is_string());
}

#[test]
fn every_target_names_a_measurement() {
    let ids: Vec<String> = Shape::FULL.all_cells().iter().map(Cell::id).collect();
    for target in TARGETS.iter().chain(&GOALS) {
        if let Source::Report(quotient) = target.source {
            assert!(ids.iter().any(|id| id == quotient.cell), "{target:?}");
        }
    }
}

#[test]
fn the_targets_need_only_what_they_compare() {
    let needed = |peer, replicas, has_baseline| {
        let mut cells = Shape::FULL.all_cells();
        cells.retain(|cell| need(peer, replicas, *cell, has_baseline));
        cells.iter().map(Cell::id).collect::<Vec<_>>().join(" ")
    };
    let rates = "window256 window256-many";
    let ours = format!("idle latency {rates} sustained mixed");
    assert_eq!(needed("folkmoot", 3, true), ours);
    assert_eq!(needed("folkmoot", 3, false), format!("latency {rates}"));
    assert_eq!(needed("folkmoot", 1, true), format!("{rates} fanout"));
    let old = "idle latency sustained mixed";
    assert_eq!(needed("baseline old", 3, true), old);
    assert_eq!(needed("baseline old", 1, true), "fanout");
    assert_eq!(needed("jetstream", 3, true), rates);
    assert_eq!(needed("jetstream", 1, true), "");
    assert_eq!(needed("redis", 1, true), rates);
}
