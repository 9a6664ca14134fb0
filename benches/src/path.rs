//! `folkmoot-bench path`: the delays and rates of commits, beside other systems at
//! equal durability, in alternating runs.

mod cells;
mod report;
mod table;
mod targets;

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, bail};
use clap::ValueEnum;
use folkmoot_wire::limits;
use serde::Serialize;

use crate::fanout;
use crate::flags::{Common, NatsAt, RedisAt};
use crate::machine::{Cores, Machine};
use crate::peer::{Folkmoot, JetStream, Peer, Redis, Setup};
use crate::progress::Progress;
use crate::run::{self, Clean};
use cells::{Cell, Measured, Shape};
use report::{OURS, Report, Row};
use targets::Verdict;

/// Publishers in every measurement.
const PUBLISHERS: usize = 16;
/// The measurement of a group with 1,000 listeners and 20 messages per second.
const QUIET: &str = "quiet";
const MOST_SHARDS: usize = limits::SHARDS_PER_REGION_MAX as usize;

/// A system.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Which {
    Folkmoot,
    Jetstream,
    Redis,
}

fn shards(given: &str) -> Result<usize, String> {
    match given.parse() {
        Ok(shards @ 1..=MOST_SHARDS) if shards.is_power_of_two() => Ok(shards),
        _ => Err(format!("a power of two, at most {MOST_SHARDS}")),
    }
}

/// Flags of `folkmoot-bench path`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// One short run, to check that it works; ignore the figures
    #[arg(long)]
    quick: bool,
    /// Runs of every measurement, alternating between the systems [default: 5]
    #[arg(long)]
    runs: Option<usize>,
    /// Seconds of each measurement, after a fifth of that for the warm-up [default: 5]
    #[arg(long)]
    seconds: Option<f64>,
    /// Groups, subjects or streams in the measurements with many [default: 1000]
    #[arg(long)]
    groups: Option<usize>,
    /// Shards for Folkmoot's groups, a power of two [default: as in a new region]
    #[arg(long, value_parser = shards)]
    shards: Option<usize>,
    /// Let Folkmoot index the messages for search, which the other systems do not
    #[arg(long)]
    search: bool,
    /// Measure only these
    #[arg(long, value_delimiter = ',', value_name = "PEERS")]
    only: Vec<Which>,
    /// Measure only these numbers of replicas
    #[arg(long, value_delimiter = ',', value_name = "NUMBERS")]
    replicas: Vec<usize>,
    /// Only these measurements: idle (otherwise only of three Folkmoot nodes), latency, window1,
    /// window256, window1-many, window256-many, and one that is not measured otherwise: quiet
    /// (deliveries to 1,000 listeners of a quiet group, beside NATS)
    #[arg(long, value_delimiter = ',', value_name = "NAMES")]
    cells: Vec<String>,
    /// Measure only what the table of targets needs
    #[arg(long, conflicts_with_all = ["cells", "baseline"])]
    targets_only: bool,
    /// Another build of Folkmoot, which runs in turns with the measured one; can be repeated
    #[arg(long, value_name = "PATH")]
    baseline: Vec<PathBuf>,
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    nats: NatsAt,
    #[command(flatten)]
    redis: RedisAt,
}

impl Options {
    fn shape(&self) -> anyhow::Result<Shape> {
        let seconds = self.seconds.unwrap_or(if self.quick { 1.0 } else { 5.0 });
        if !(0.1..=3_600.0).contains(&seconds) {
            bail!("--seconds must be between 0.1 and 3600");
        }
        let many = self.groups.unwrap_or(if self.quick { 50 } else { 1_000 });
        if !(1..=10_000).contains(&many) {
            bail!("--groups must be between 1 and 10000");
        }
        Ok(Shape {
            many,
            time: Duration::from_secs_f64(seconds),
            warmup: Duration::from_secs_f64(seconds / 5.0),
        })
    }

    fn runs(&self) -> usize {
        self.runs.unwrap_or(if self.quick { 1 } else { 5 }).max(1)
    }

    /// The systems, with their names in the report.
    fn peers(&self) -> anyhow::Result<Vec<(String, Box<dyn Peer>)>> {
        let named = |peer: Box<dyn Peer>| (peer.name().to_owned(), peer);
        let mut peers = Vec::new();
        let wanted = |which| self.only.is_empty() || self.only.contains(&which);
        if wanted(Which::Folkmoot) {
            peers.push((OURS.to_owned(), self.build(self.common.folkmoot.clone())?));
        }
        for program in &self.baseline {
            let name = format!("baseline {}", program.display());
            peers.push((name, self.build(Some(program.clone()))?));
        }
        if wanted(Which::Jetstream) {
            let program = self.nats.nats_server.clone();
            peers.push(named(Box::new(JetStream::new(program))));
        }
        if wanted(Which::Redis) {
            let program = self.redis.redis_server.clone();
            peers.push(named(Box::new(Redis::new(program))));
        }
        Ok(peers)
    }

    fn build(&self, program: Option<PathBuf>) -> anyhow::Result<Box<dyn Peer>> {
        let folkmoot = Folkmoot::new(program)?.with_search(self.search);
        Ok(Box::new(match self.shards {
            Some(shards) => folkmoot.with_shards(shards),
            None => folkmoot,
        }))
    }

    fn wants_replicas(&self, replicas: usize) -> bool {
        self.replicas.is_empty() || self.replicas.contains(&replicas)
    }

    fn cells(&self, shape: &Shape) -> anyhow::Result<Vec<Cell>> {
        let mut cells = shape.cells();
        if self.cells.is_empty() {
            return Ok(cells);
        }
        let known: Vec<String> = cells.iter().map(Cell::id).collect();
        let is_known = |name: &String| known.contains(name) || name == QUIET;
        if let Some(unknown) = self.cells.iter().find(|name| !is_known(name)) {
            bail!(
                "there is no measurement {unknown:?}; choose from {}, {QUIET}",
                known.join(", ")
            );
        }
        cells.retain(|cell| self.cells.contains(&cell.id()));
        Ok(cells)
    }

    /// Whether to make one of the selected measurements on this system.
    fn wants_cell(&self, name: &str, replicas: usize, cell: Cell) -> bool {
        let only_if_needed = self.targets_only || (cell == Cell::Idle && self.cells.is_empty());
        !only_if_needed || targets::need(name, replicas, cell)
    }
}

/// The results of one call.
#[derive(Debug, Serialize)]
struct Results {
    #[serde(flatten)]
    path: Report,
    targets: Vec<Verdict>,
    #[serde(skip_serializing_if = "Option::is_none")]
    quiet: Option<fanout::Report>,
}

/// Measures and prints.
pub(crate) fn run(options: Options) -> anyhow::Result<()> {
    run::printed(
        options.common.json,
        async |cores| measure_all(&options, cores).await,
        |results| {
            table::print(&results.path, &results.targets);
            if let Some(quiet) = &results.quiet {
                println!();
                fanout::print(quiet);
            }
        },
    )?;
    Ok(())
}

async fn measure_all(options: &Options, cores: Cores) -> anyhow::Result<Results> {
    let path = measure(options, cores).await?;
    let quiet = match options.cells.iter().any(|name| name == QUIET) {
        true => {
            let time = options.shape()?.time;
            Some(fanout::quiet(time, &options.common, &options.nats, cores).await?)
        }
        false => None,
    };
    Ok(Results {
        targets: targets::judge(&path),
        path,
        quiet,
    })
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let shape = options.shape()?;
    let cells = options.cells(&shape)?;
    let mut peers = options.peers()?;
    let mut rows = Vec::new();
    for (at, (name, peer)) in peers.iter_mut().enumerate() {
        let version = peer.prepare().await.with_context(|| name.clone())?;
        for &replicas in peer.replicas() {
            let mut cells = cells.clone();
            cells.retain(|cell| options.wants_cell(name, replicas, *cell));
            if !cells.is_empty() && options.wants_replicas(replicas) {
                rows.push((at, Row::new(name, &**peer, replicas, &version, &cells)));
            }
        }
    }
    // Systems that are compared run right after each other.
    rows.sort_by_key(|(_, row)| row.replicas);
    let folder = run::folder(options.common.data.as_deref())?;
    let runs = 1..=options.runs();
    let steps = |run| rows.iter().map(move |(_, row)| row.cells_of_run(run).len());
    let progress = Progress::show(runs.clone().flat_map(steps).sum());
    for run in runs {
        for (at, row) in &mut rows {
            let cells = row.cells_of_run(run);
            if cells.is_empty() {
                continue;
            }
            let setup = Setup {
                replicas: row.replicas,
                targets: shape.targets(&cells),
                publishers: PUBLISHERS,
                folder: folder.path().join("data"),
                core: cores.server,
            };
            progress.says(&format!("run {run}: {} starts", row.label()));
            let measured = run_once(&*peers[*at].1, &setup, &cells, &shape, cores, |cell| {
                progress.step(&format!("run {run}: {}, {}", row.label(), cell.name()));
            });
            let measured = measured.await.with_context(|| row.label())?;
            row.take(measured);
        }
    }
    drop(progress);
    let machine = Machine::here(&cores, folder.path());
    let rows = rows.into_iter().map(|(_, row)| row).collect();
    Ok(Report::new(machine, options.runs(), &shape, rows))
}

/// One run of one system, with new servers.
async fn run_once(
    peer: &dyn Peer,
    setup: &Setup,
    cells: &[Cell],
    shape: &Shape,
    cores: Cores,
    mut begins: impl FnMut(&Cell),
) -> anyhow::Result<Vec<(Cell, Measured)>> {
    std::fs::create_dir_all(&setup.folder)?;
    let _clean = Clean(&setup.folder);
    let mut servers = peer.start(setup).await?;
    let mut measured = Vec::new();
    let mut next = 1;
    for cell in cells {
        begins(cell);
        let done = cell.measure(&mut *servers, shape, cores, next).await;
        let (figures, numbers) = match done {
            Ok(done) => done,
            Err(error) => {
                servers.must_run()?;
                return Err(error.context(cell.name()));
            }
        };
        next += numbers;
        measured.push((*cell, figures));
    }
    servers.must_run()?;
    servers.stop().await?;
    Ok(measured)
}
