use super::{Limit, Report, Row};
use crate::machine::{Machine, Usage};
use crate::path::cells::{Cell, Figure, Measured, Shape, cpu_per_message};
use crate::peer::Redis;

const SHAPE: Shape = Shape::FULL;
const RATE: Cell = Cell::Rate {
    window: 256,
    targets: 1,
};

fn measured(figures: &[(Figure, f64)], server: f64, generator: f64) -> Measured {
    Measured {
        figures: figures.to_vec(),
        usage: Usage {
            server,
            generator,
            others: 1.0,
        },
    }
}

fn empty_row(peer: &str, replicas: usize, cells: &[Cell]) -> Row {
    Row::new(peer, &Redis::new(None), replicas, "1", cells)
}

/// Three replicas with one measurement, and the runs of each figure.
pub(in crate::path) fn row_of(peer: &str, cell: Cell, figures: &[(Figure, &[f64])]) -> Row {
    let mut row = empty_row(peer, 3, &[cell]);
    for run in 0..figures[0].1.len() {
        let of_run = Vec::from_iter(figures.iter().map(|(figure, runs)| (*figure, runs[run])));
        row.take(vec![(cell, measured(&of_run, 99.0, 50.0))]);
    }
    row
}

fn row(peer: &'static str, replicas: usize, rates: &[f64], p99: f64, cpu: (f64, f64)) -> Row {
    let mut row = empty_row(peer, replicas, &[Cell::Latency, RATE]);
    row.durability = "synced".to_owned();
    for rate in rates {
        let delays = [(Figure::CommitP99, p99), (Figure::LateP99, 0.1)];
        let mut busy = measured(&[(Figure::PerSecond, *rate)], cpu.0, cpu.1);
        busy.figures.extend(cpu_per_message(&busy.usage, *rate));
        row.take(vec![
            (Cell::Latency, measured(&delays, 5.0, 5.0)),
            (RATE, busy),
        ]);
    }
    row
}

pub(in crate::path) fn report_of(rows: Vec<Row>) -> Report {
    let machine = Machine {
        cpu: "a core".to_owned(),
        cores: 2,
        kernel: "6".to_owned(),
        server_core: Some(0),
        generator_core: Some(1),
        on_disk: true,
    };
    Report::new(machine, &SHAPE, rows)
}

pub(in crate::path) fn report() -> Report {
    report_of(vec![
        row("folkmoot", 1, &[100.0, 300.0, 200.0], 2.0, (99.0, 50.0)),
        row("folkmoot", 3, &[80.0, 90.0, 120.0], 2.0, (99.0, 95.0)),
        row("jetstream", 3, &[40.0, 20.0, 30.0], 4.0, (50.0, 97.0)),
        row("redis", 1, &[400.0, 400.0, 400.0], 1.0, (40.0, 30.0)),
    ])
}

#[test]
fn medians_and_the_full_core_are_reported() {
    let report = report();
    let column = |row: usize| &report.rows[row].cells[1];
    let spread = column(0).spread(Figure::PerSecond).expect("measured");
    assert_eq!(
        (spread.median, spread.min, spread.max),
        (200.0, 100.0, 300.0)
    );
    let limits: Vec<_> = (0..4).map(|row| column(row).limit).collect();
    let wanted = [Limit::Server, Limit::Both, Limit::Generator, Limit::Waiting];
    assert_eq!(limits, wanted.map(Some));
}

#[test]
fn ratios_compare_equal_replicas_run_by_run() {
    let report = report();
    let found: Vec<_> = (report.ratios.iter())
        .filter(|r| r.figure != Figure::CpuMicros)
        .map(|r| (r.to.as_str(), r.replicas, r.figure, r.spread.median))
        .collect();
    assert_eq!(
        found,
        [
            ("redis", 1, Figure::CommitP99, 2.0),
            ("redis", 1, Figure::PerSecond, 0.5),
            ("jetstream", 3, Figure::CommitP99, 0.5),
            // The median of 2, 4.5 and 4. The ratio of the medians is 3.
            ("jetstream", 3, Figure::PerSecond, 4.0),
        ]
    );
}

#[test]
fn the_json_names_every_figure_with_all_its_runs() {
    let json = serde_json::to_value(report()).expect("JSON");
    let column = &json["rows"][2]["cells"][1];
    assert_eq!(column["kind"], "rate");
    assert_eq!(column["window"], 256);
    assert_eq!(column["limit"], "generator");
    let figure = &column["figures"][0];
    assert_eq!(figure["figure"], "per_second");
    assert_eq!(figure["median"], 30.0);
    assert_eq!(figure["runs"], serde_json::json!([40.0, 20.0, 30.0]));
    assert_eq!(json["ratios"][1]["to"], "redis");
}

#[test]
fn a_shape_has_one_measurement_of_each_kind() {
    let names: Vec<_> = SHAPE.cells().iter().map(Cell::name).collect();
    assert_eq!(
        names,
        [
            "idle servers",
            "latency at 1000/s, 1 group",
            "rate at window 1, 1 group",
            "rate at window 256, 1 group",
            "rate at window 1, 1000 groups",
            "rate at window 256, 1000 groups",
        ]
    );
    assert_eq!(SHAPE.targets(&SHAPE.cells()), 1_000);
    assert_eq!(SHAPE.targets(&SHAPE.cells()[..4]), 1);
}
