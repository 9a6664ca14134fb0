//! Prints the report as a table.

use comfy_table::presets::UTF8_HORIZONTAL_ONLY;
use comfy_table::{Attribute, Cell, CellAlignment, Color, ContentArrangement, Table};

use super::report::{Report, Row, Times};

/// Prints the whole report.
pub(super) fn print(report: &Report) {
    let machine = &report.machine;
    println!(
        "{}, {} cores, Linux {}; three servers on one core, generator on another",
        machine.cpu, machine.cores, machine.kernel
    );
    println!(
        "{} messages of {} bytes per second from {} publishers on all servers; a signal to the leader, then a restart\n",
        report.rate, report.payload_bytes, report.publishers
    );
    println!("{}\n", table(report));
    for row in &report.rows {
        println!("{} {}: {}", row.peer, row.version, row.durability);
    }
    if !machine.on_disk {
        println!(
            "THE DATA IS NOT ON A DISK: nothing was durable. Name a folder on a disk with --data."
        );
    }
}

fn table(report: &Report) -> Table {
    let mut table = Table::new();
    table
        .load_style(UTF8_HORIZONTAL_ONLY)
        .set_content_arrangement(ContentArrangement::Disabled)
        .set_header(
            [
                "peer",
                "signal",
                "times",
                "in ms",
                "min",
                "p50",
                "p90",
                "p99",
                "max",
                "acknowledged",
                "lost",
                "doubled",
            ]
            .map(|name| Cell::new(name).add_attribute(Attribute::Bold)),
        );
    for row in &report.rows {
        let mut lines = Vec::new();
        if row.kills > 0 {
            let signal = Some(("SIGKILL", row.kills));
            lines.extend([
                line(
                    signal,
                    "to the first new commit",
                    &row.first_commit_ms,
                    row.met,
                ),
                line(
                    None,
                    "to a new commit of every publisher",
                    &row.all_publishers_ms,
                    None,
                ),
                line(None, "(restart to caught up)", &row.caught_up_ms, None),
            ]);
        }
        if let Some(clean) = &row.clean_stops {
            let (signal, met) = (Some(("SIGTERM", clean.stops)), Some(clean.met));
            lines.extend([
                line(
                    signal,
                    "longest pause of the group",
                    &clean.group_pause_ms,
                    met,
                ),
                line(
                    None,
                    "longest pause of a publisher",
                    &clean.publisher_pause_ms,
                    None,
                ),
            ]);
        }
        for (at, mut cells) in lines.into_iter().enumerate() {
            cells.insert(0, Cell::new(if at == 0 { row.peer } else { "" }));
            if at == 0 {
                cells.extend(message_counts(row));
            }
            table.add_row(cells);
        }
    }
    table
}

fn line(signal: Option<(&str, usize)>, what: &str, times: &Times, met: Option<bool>) -> Vec<Cell> {
    let number = |value: f64| Cell::new(format!("{value:.0}")).set_alignment(CellAlignment::Right);
    let met = match met {
        Some(true) => Color::Green,
        Some(false) => Color::Red,
        None => Color::Reset,
    };
    let mut cells = match signal {
        Some((name, times)) => vec![Cell::new(name), count(times, Color::Reset)],
        None => vec![Cell::new(""), Cell::new("")],
    };
    cells.extend([
        Cell::new(what),
        number(times.min),
        number(times.p50),
        number(times.p90),
        number(times.p99).fg(met),
        number(times.max),
    ]);
    cells
}

fn message_counts(row: &Row) -> [Cell; 3] {
    let bad = |n: usize| if n == 0 { Color::Green } else { Color::Red };
    [
        count(row.acknowledged, Color::Reset),
        count(row.lost, bad(row.lost)),
        count(row.doubled, bad(row.doubled)),
    ]
}

fn count(value: usize, color: Color) -> Cell {
    Cell::new(value.to_string())
        .set_alignment(CellAlignment::Right)
        .fg(color)
}
