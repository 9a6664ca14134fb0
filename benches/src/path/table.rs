//! Prints the report as a table.

use comfy_table::{Cell as TableCell, CellAlignment, Color, Table};

use super::cells::{Cell, Figure};
use super::report::{Column, Limit, Report};
use super::targets::{Bound, Source, Verdict, Verdicts};
use crate::stats::Spread;
use crate::table::{NOISE, titled};

/// Prints the whole report. `with_ratios`: also the ratios that no target is about.
pub(super) fn print(report: &Report, verdicts: &Verdicts, with_ratios: bool) {
    println!("{}", head(report));
    let has = |wanted: fn(&Cell) -> bool| report.columns(wanted).next().is_some();
    if has(is_idle) {
        println!(
            "\nProcessor time of idle servers, in percent of one core\n{}",
            idle(report)
        );
    }
    if has(is_latency) {
        let name = Cell::Latency.name();
        println!("\nDelays in ms, of {name}\n{}", delays(report));
    }
    if has(Cell::is_full_speed) {
        println!("\nHighest committed rate\n{}", rates(report));
    }
    if has(is_lone) {
        println!("\nWaits of the lone client, in ms\n{}", waits(report));
    }
    if has(is_fanout) {
        println!("\nProcessor time of a delivery\n{}", fanouts(report));
    }
    if with_ratios && !report.ratios.is_empty() {
        println!(
            "\nFolkmoot's figure divided by the other's of the same run, with as many replicas\n{}",
            ratios(report)
        );
    }
    let mut all = verdicts.targets.iter().chain(&verdicts.goals);
    if all.any(|verdict| verdict.value.is_some()) {
        println!("\n{}", judged(verdicts));
    }
    println!("\n{}", notes(report));
}

fn is_idle(cell: &Cell) -> bool {
    *cell == Cell::Idle
}

fn is_latency(cell: &Cell) -> bool {
    *cell == Cell::Latency
}

fn is_lone(cell: &Cell) -> bool {
    matches!(cell, Cell::Lone { .. } | Cell::Largest { .. })
}

fn is_fanout(cell: &Cell) -> bool {
    matches!(cell, Cell::Fanout { .. })
}

fn idle(report: &Report) -> Table {
    let mut table = titled(&["peer", "all servers"]);
    for (row, column) in report.columns(is_idle) {
        table.add_row(vec![
            TableCell::new(row.label()),
            number(column.spread(Figure::IdlePercent), 2),
        ]);
    }
    table
}

fn head(report: &Report) -> String {
    let machine = &report.machine;
    let pinned = match (machine.server_core, machine.generator_core) {
        (Some(server), Some(generator)) => {
            format!("all servers on core {server}, generator on core {generator}")
        }
        _ => "NOT PINNED: there is only one core".to_owned(),
    };
    format!(
        "{}, {} cores, Linux {}; {pinned}\n{} runs in turns, {} s each (long ones: {} s), {} publishers, \
         {} bytes; medians, least to most in parentheses",
        machine.cpu,
        machine.cores,
        machine.kernel,
        report.runs,
        report.seconds,
        report.long_seconds,
        report.publishers,
        report.payload_bytes
    )
}

/// Delays, counted from the time when a message was due.
const WAYS: [(&str, [Figure; 3]); 2] = [
    (
        "send to commit",
        [Figure::CommitP50, Figure::CommitP99, Figure::CommitP999],
    ),
    (
        "send to deliver",
        [Figure::DeliverP50, Figure::DeliverP99, Figure::DeliverP999],
    ),
];

fn delays(report: &Report) -> Table {
    let mut table = titled(&[
        "peer",
        "measured",
        "p50",
        "p99",
        "p99.9",
        "late p99",
        "CPU µs",
        "server",
        "generator",
        "others",
    ]);
    for (row, column) in report.columns(is_latency) {
        for (way, figures) in WAYS {
            let mut cells = vec![TableCell::new(row.label()), TableCell::new(way)];
            let figures = figures.into_iter().chain([Figure::LateP99]);
            cells.extend(figures.map(|figure| number(column.spread(figure), 2)));
            cells.push(number(column.spread(Figure::CpuMicros), 0));
            cells.extend(cpu(column));
            table.add_row(cells);
        }
    }
    table
}

fn rates(report: &Report) -> Table {
    let mut table = titled(&[
        "peer",
        "measured",
        "committed/s",
        "CPU µs",
        "server",
        "generator",
        "others",
        "limit",
    ]);
    for (row, column) in report.columns(Cell::is_full_speed) {
        let mut cells = vec![
            TableCell::new(row.label()),
            TableCell::new(column.cell.name()),
            number(column.spread(Figure::PerSecond), 0),
            number(column.spread(Figure::CpuMicros), 1),
        ];
        cells.extend(cpu(column));
        cells.push(limit(column.limit));
        table.add_row(cells);
    }
    table
}

fn waits(report: &Report) -> Table {
    let mut table = titled(&["peer", "measured", "p50", "p99"]);
    for (row, column) in report.columns(is_lone) {
        table.add_row(vec![
            TableCell::new(row.label()),
            TableCell::new(column.cell.name()),
            number(column.spread(Figure::CommitP50), 1),
            number(column.spread(Figure::CommitP99), 1),
        ]);
    }
    table
}

fn fanouts(report: &Report) -> Table {
    let mut table = titled(&[
        "peer",
        "measured",
        "CPU µs",
        "server",
        "generator",
        "others",
    ]);
    for (row, column) in report.columns(is_fanout) {
        let mut cells = vec![
            TableCell::new(row.label()),
            TableCell::new(column.cell.name()),
            number(column.spread(Figure::DeliveryMicros), 2),
        ];
        cells.extend(cpu(column));
        table.add_row(cells);
    }
    table
}

fn ratios(report: &Report) -> Table {
    let mut table = titled(&["beside", "measured", "figure", "ratio"]);
    for ratio in &report.ratios {
        table.add_row(vec![
            TableCell::new(format!("{} x{}", ratio.to, ratio.replicas)),
            TableCell::new(ratio.cell.name()),
            TableCell::new(figure_name(ratio.figure)),
            number(Some(&ratio.spread), 2),
        ]);
    }
    table
}

/// The targets and the goals, and how they were judged.
fn judged(verdicts: &Verdicts) -> String {
    let title = "three voters, fsync before each answer";
    let mut parts = vec![
        targets(title, "must hold", &verdicts.targets).to_string(),
        targets("the goals behind them", "goal", &verdicts.goals).to_string(),
        "Beside JetStream and Redis: the best run over the best run. Otherwise the median over the \
         median; OLD is the first --baseline."
            .to_owned(),
    ];
    if !verdicts.deviations.is_empty() {
        let deviations = verdicts.deviations.join(", ");
        parts.push(format!(
            "NOT JUDGED, because these runs differ from the default: {deviations}."
        ));
    }
    parts.join("\n\n")
}

fn targets(title: &str, bound: &str, verdicts: &[Verdict]) -> Table {
    let mut table = titled(&[title, bound, "measured", "single runs", "", "limit"]);
    for verdict in verdicts {
        let wanted = match verdict.target.wanted {
            Bound::Least(least) => format!("at least {least}"),
            Bound::Most(most) => format!("at most {most}"),
        };
        let value = verdict.value.map(|value| format!("{value:.3}"));
        let runs = verdict.measured.as_ref();
        let runs = runs.map(|runs| format!("{:.2}-{:.2}", runs.min, runs.max));
        table.add_row(vec![
            TableCell::new(verdict.target.what),
            TableCell::new(wanted),
            TableCell::new(value.unwrap_or_default()).set_alignment(CellAlignment::Right),
            TableCell::new(runs.unwrap_or_default()),
            outcome(verdict),
            limit(verdict.limit),
        ]);
    }
    table
}

fn outcome(verdict: &Verdict) -> TableCell {
    match (verdict.target.source, verdict.value, verdict.met) {
        (Source::Elsewhere { command }, ..) => TableCell::new(format!("see `{command}`")),
        (_, None, _) => TableCell::new("not measured"),
        (_, _, None) => TableCell::new("not judged"),
        (_, _, Some(true)) => TableCell::new("met").fg(Color::Green),
        (_, _, Some(false)) => TableCell::new("✗ missed").fg(Color::Red),
    }
}

fn figure_name(figure: Figure) -> &'static str {
    match figure {
        Figure::IdlePercent => "idle processor time",
        Figure::PerSecond => "committed/s",
        Figure::CpuMicros => "CPU per message",
        Figure::DeliveryMicros => "CPU per delivery",
        Figure::CommitP50 => "send to commit p50",
        Figure::CommitP99 => "send to commit p99",
        Figure::CommitP999 => "send to commit p99.9",
        Figure::DeliverP50 => "send to deliver p50",
        Figure::DeliverP99 => "send to deliver p99",
        Figure::DeliverP999 => "send to deliver p99.9",
        Figure::LateP99 => "generator late p99",
    }
}

/// `4.2 (4.0-5.1)`.
fn number(spread: Option<&Spread>, digits: usize) -> TableCell {
    let text = spread.map_or_else(String::new, |spread| {
        let Spread {
            median, min, max, ..
        } = spread;
        format!("{median:.digits$} ({min:.digits$}-{max:.digits$})")
    });
    TableCell::new(text).set_alignment(CellAlignment::Right)
}

fn cpu(column: &Column) -> Vec<TableCell> {
    let percent = |spread: &Option<Spread>| spread.as_ref().map_or(0.0, |spread| spread.median);
    let cell = |value: f64, color| {
        TableCell::new(format!("{value:.0} %"))
            .set_alignment(CellAlignment::Right)
            .fg(color)
    };
    let others = percent(&column.other_cpu);
    let noisy = if others > NOISE {
        Color::Yellow
    } else {
        Color::Reset
    };
    vec![
        cell(percent(&column.server_cpu), Color::Reset),
        cell(percent(&column.generator_cpu), Color::Reset),
        cell(others, noisy),
    ]
}

fn limit(limit: Option<Limit>) -> TableCell {
    match limit {
        Some(Limit::Server) => TableCell::new("server"),
        Some(Limit::Both) => TableCell::new("server and generator"),
        Some(Limit::Generator) => TableCell::new("generator").fg(Color::Yellow),
        Some(Limit::Waiting) => TableCell::new("waiting"),
        None => TableCell::new(""),
    }
}

fn notes(report: &Report) -> String {
    let mut lines: Vec<String> = report
        .rows
        .iter()
        .map(|row| {
            let servers = if row.replicas == 1 {
                "process"
            } else {
                "processes"
            };
            format!(
                "{} {}: {} {servers}; {}",
                row.label(),
                row.version,
                row.replicas,
                row.durability
            )
        })
        .collect();
    lines.push(
        "A delay counts from when the message was due. CPU µs: of all servers, for one message. \
         Server, generator: percent of their core. Others: what else used these two cores."
            .to_owned(),
    );
    if !report.machine.on_disk {
        lines.push(
            "THE DATA IS NOT ON A DISK: nothing was durable. Name a folder on a disk with --data."
                .to_owned(),
        );
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests;
