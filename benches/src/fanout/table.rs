//! Prints the report as a table.

use comfy_table::{Cell as TableCell, Color, Table};

use super::load::Pace;
use super::report::{Cell, Failed, Report, Size};
use crate::crowd::Kind;
use crate::table::{NOISE, align, at_most, mib, thousands, titled};

/// The host and the load that have a target, and their highest cost over the floor with TLS.
const TARGET_HOST: &str = "folkmoot websocket";
const TARGET_SIZE: Size = Size {
    listeners: 1_000,
    slow: 0,
};
const TARGET_RATE: f64 = 10.0;
const TARGET: f64 = 1.4;

const TITLES: [&str; 13] = [
    "host",
    "deliveries/s",
    "CPU s/million",
    "to best peer",
    "to its floor",
    "to floor, tls",
    "p50 ms",
    "p99 ms",
    "server",
    "generator",
    "memory",
    "others",
    "limit",
];

/// Prints the whole report.
pub(crate) fn print(report: &Report) {
    let machine = &report.machine;
    println!(
        "{}, {} cores, Linux {}; {} s each, {} bytes",
        machine.cpu, machine.cores, machine.kernel, report.seconds, report.payload_bytes
    );
    for load in loads(report) {
        let pace = load.rate.map_or(Pace::Most, Pace::Rate).name();
        println!("\n{}, {pace}\n{}", load.size, table(report, load));
        if let Some(ratio) = ratio_with_target(report, load) {
            println!(
                "WebSocket to the floor with TLS: {}",
                at_most(ratio, TARGET)
            );
        }
    }
    println!();
    for Failed { host, size, error } in &report.failed {
        println!("{host} with {size} failed: {error}");
    }
    let mut named = Vec::new();
    for cell in &report.cells {
        if !named.contains(&&cell.host) {
            named.push(&cell.host);
            println!("{} {}: {}", cell.host, cell.version, cell.notes);
        }
    }
}

fn ratio_with_target(report: &Report, load: &Cell) -> Option<f64> {
    if load.size != TARGET_SIZE || load.rate != Some(TARGET_RATE) {
        return None;
    }
    let mut cells = report.cells.iter().filter(|cell| cell.is_beside(load));
    let ours = cells.find(|cell| cell.host == TARGET_HOST)?;
    report.over_tls_floor(ours)
}

/// One cell of each load.
fn loads(report: &Report) -> Vec<&Cell> {
    let mut loads: Vec<&Cell> = Vec::new();
    for cell in &report.cells {
        if !loads.iter().any(|load| load.is_beside(cell)) {
            loads.push(cell);
        }
    }
    loads
}

fn table(report: &Report, load: &Cell) -> Table {
    let mut table = titled(&TITLES);
    for cell in report.cells.iter().filter(|cell| cell.is_beside(load)) {
        table.add_row(row(report, cell));
    }
    align(&mut table);
    table
}

fn row(report: &Report, cell: &Cell) -> Vec<TableCell> {
    let ours = cell.kind == Kind::Ours;
    let ratio = |other: Option<&Cell>| match other {
        Some(other) if ours => format!("{:.2}", cell.cost() / other.cost()),
        _ => String::new(),
    };
    let floor = report.floor(cell);
    let over_tls = report.over_tls_floor(cell);
    let name = TableCell::new(&cell.host);
    let mut row = vec![
        if ours { name.fg(Color::Green) } else { name },
        TableCell::new(thousands(cell.deliveries_per_second)),
        TableCell::new(format!("{:.2}", cell.cpu_seconds_per_million)),
        TableCell::new(ratio(report.best_peer(cell))),
        TableCell::new(ratio(floor)),
        TableCell::new(over_tls.map_or_else(String::new, |ratio| format!("{ratio:.2}"))),
        TableCell::new(format!("{:.1}", cell.delay_ms.p50)),
        TableCell::new(format!("{:.1}", cell.delay_ms.p99)),
        TableCell::new(format!("{:.0} %", cell.usage.server)),
        TableCell::new(format!("{:.0} %", cell.usage.generator)),
        TableCell::new(mib(cell.memory)),
    ];
    let others = TableCell::new(format!("{:.0} %", cell.usage.others));
    row.push(match cell.usage.others > NOISE {
        true => others.fg(Color::Red),
        false => others,
    });
    let limit = cell.limit.name();
    let lost = match cell.lost {
        0 => limit.to_owned(),
        lost => format!("{limit} LOST {lost}").trim().to_owned(),
    };
    row.push(TableCell::new(lost));
    row
}
