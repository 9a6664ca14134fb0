//! `folkmoot-bench listeners` and `busy-groups`: the cost of a delivery with 100,000 listeners or
//! groups, beside the cost with 1,000 at the same number of deliveries per second.

use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::value_parser;
use serde::Serialize;

use super::load::{self, Crowd, Pace, Plan};
use super::report::{Cell, Size};
use crate::crowd::{Folkmoot, Host, Over, Product, Room, Setup, gathered};
use crate::flags::Common;
use crate::machine::{Cores, Limit, Machine};
use crate::progress::Progress;
use crate::run::{self, Clean};
use crate::table::{align, at_most, mib, thousands, titled};

/// The size to compare with.
const SMALL: u32 = 1_000;
/// The highest ratio of the two costs.
const TARGET: f64 = 2.0;
/// The longest wait of the last listener, over the server's processor time for one message.
const WAIT_TARGET: f64 = 1.5;
/// Readers of all groups together, and writers. Both sizes have the same connections.
const PAIRS: usize = 200;

/// What grows.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Many {
    Listeners,
    Groups,
}

/// Flags of both commands.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Listeners or groups, a multiple of 1000
    #[arg(long, default_value_t = 100_000, value_parser = value_parser!(u32).range(1_000..=200_000))]
    count: u32,
    /// Deliveries per second [default: 6666 to listeners, 3000 in groups]
    #[arg(long, value_parser = value_parser!(u32).range(100..=1_000_000))]
    rate: Option<u32>,
    /// Seconds of each measurement, rounded up until all have had equally many messages
    #[arg(long, default_value_t = 30, value_parser = value_parser!(u32).range(1..=600))]
    seconds: u32,
    #[command(flatten)]
    common: Common,
}

/// The whole report.
#[derive(Debug, Serialize)]
struct Report {
    machine: Machine,
    rows: Vec<Row>,
    /// The cost of a delivery in the second row, divided by that in the first.
    ratio: f64,
    /// Of the second row, for listeners.
    last_listener: Option<LastListener>,
}

/// One message to all listeners. Processor times include the heartbeats between two messages.
#[derive(Debug, Serialize)]
struct LastListener {
    /// The longest of all measured messages.
    wait_ms: f64,
    server_ms: f64,
    generator_ms: f64,
    /// `wait_ms` over `server_ms`.
    ratio: f64,
}

impl LastListener {
    fn of(cell: &Cell) -> Self {
        let server_ms = cell.cost() * cell.size.listeners as f64 / 1_000.0;
        Self {
            wait_ms: cell.delay_ms.most,
            server_ms,
            generator_ms: server_ms * cell.usage.generator / cell.usage.server,
            ratio: cell.delay_ms.most / server_ms,
        }
    }

    fn print(&self) {
        let [wait, server, generator] =
            [self.wait_ms, self.server_ms, self.generator_ms].map(thousands);
        println!(
            "The last listener waits {wait} ms. With the heartbeats until the next one, a message takes the server {server} ms of processor time, and the generator {generator} ms."
        );
        let ratio = at_most(self.ratio, WAIT_TARGET);
        println!("The wait over the server's time: {ratio}");
    }
}

#[derive(Debug, Serialize)]
struct Row {
    count: u32,
    setup_seconds: f64,
    #[serde(flatten)]
    cell: Cell,
}

/// Measures and prints. Fails if a delivery is lost.
pub(crate) fn run(many: Many, options: &Options) -> anyhow::Result<()> {
    ensure!(
        options.count.is_multiple_of(SMALL),
        "--count must be a multiple of {SMALL}"
    );
    let measure = async |cores| measure(many, options, cores).await;
    let report = run::printed(options.common.json, measure, |report| print(many, report))?;
    let lost: u64 = report.rows.iter().map(|row| row.cell.lost).sum();
    ensure!(
        lost == 0,
        "{lost} deliveries did not arrive in time; if a core was full, lower --rate"
    );
    Ok(())
}

fn print(many: Many, report: &Report) {
    let (name, unit) = match many {
        Many::Listeners => ("listeners", "delivery"),
        Many::Groups => ("groups", "message"),
    };
    let mut table = titled(&[
        name,
        "deliveries/s",
        "CPU µs",
        "p50 ms",
        "p99 ms",
        "lost",
        "memory",
        "full core",
        "setup s",
    ]);
    for row in &report.rows {
        let cell = &row.cell;
        table.add_row([
            thousands(row.count.into()),
            thousands(cell.deliveries_per_second),
            format!("{:.1}", cell.cost()),
            format!("{:.1}", cell.delay_ms.p50),
            format!("{:.1}", cell.delay_ms.p99),
            cell.lost.to_string(),
            mib(cell.memory),
            cell.limit.name().to_owned(),
            thousands(row.setup_seconds),
        ]);
    }
    align(&mut table);
    println!("{table}");
    let ratio = report.ratio;
    let mark = if ratio <= TARGET { "" } else { " ✗" };
    println!("A {unit} costs {ratio:.2} times as much{mark} (target: at most {TARGET})");
    if let Some(last) = &report.last_listener {
        last.print();
    }
    if matches!(report.rows[0].cell.limit, Limit::Server | Limit::Both) {
        println!("The first row fills the core, so this ratio means nothing: lower --rate");
    }
}

async fn measure(many: Many, options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let over = match many {
        Many::Listeners => Over::Quic,
        Many::Groups => Over::WebSocket,
    };
    let mut host = Folkmoot::new(options.common.folkmoot.clone(), over, true);
    let version = host.prepare().await?;
    let folder = run::folder(options.common.data.as_deref())?;
    let (progress, mut rows) = (Progress::show(2), Vec::new());
    for count in [SMALL, options.count] {
        progress.step(&thousands(count.into()));
        let (listeners, receivers, rate) = match many {
            Many::Listeners => (count as usize, count, 6_666),
            Many::Groups => (PAIRS, 1, 3_000),
        };
        let setup = Setup {
            listeners,
            folder: folder.path().join("server"),
            core: cores.server,
        };
        std::fs::create_dir(&setup.folder)?;
        let (_clean, start) = (Clean(&setup.folder), Instant::now());
        let opened = gathered(open(many, &host, &setup, count as usize)).await;
        let (mut room, mut crowd) = opened.context("connecting")?;
        let setup_seconds = start.elapsed().as_secs_f64();
        let plan = plan(
            count,
            receivers,
            options.rate.unwrap_or(rate),
            options.seconds,
        );
        let heard = load::run(&mut crowd, plan, room.pids(), cores).await;
        room.must_run()?;
        let cell = Cell::new(&host, &version, Size { listeners, slow: 0 }, plan, &heard?);
        progress.note(&cell.line());
        rows.push(Row {
            count,
            setup_seconds,
            cell,
        });
    }
    Ok(Report {
        machine: Machine::here(&cores, folder.path()),
        ratio: rows[1].cell.cost() / rows[0].cell.cost(),
        last_listener: matches!(many, Many::Listeners).then(|| LastListener::of(&rows[1].cell)),
        rows,
    })
}

/// Warms up and measures in whole rounds. In a round, each listener or group gets one message.
fn plan(count: u32, receivers: u32, rate: u32, seconds: u32) -> Plan {
    let round = f64::from(count) / f64::from(rate);
    let rounds = |seconds: f64| Duration::from_secs_f64((seconds / round).ceil() * round);
    Plan {
        pace: Pace::Rate(f64::from(rate) / f64::from(receivers)),
        warmup: rounds(f64::from(seconds) / 5.0),
        time: rounds(seconds.into()),
    }
}

async fn open(
    many: Many,
    host: &Folkmoot,
    setup: &Setup,
    count: usize,
) -> anyhow::Result<(Box<dyn Room>, Crowd)> {
    let ((room, speaker, listeners), receivers) = match many {
        Many::Groups => (host.busy_groups(setup, count).await?, 1),
        Many::Listeners => {
            let mut room = host.open(setup).await?;
            let listeners = room.listeners().await?;
            let speaker = room.speaker().await?;
            ((room, speaker, listeners), count)
        }
    };
    Ok((
        room,
        Crowd {
            listeners,
            speaker,
            receivers,
            next: 0,
        },
    ))
}
