//! `folkmoot-bench path`: the delays and rates of commits, beside other systems at
//! equal durability, in alternating runs.

mod cells;
mod report;
mod runs;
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
use crate::load::payload::Texts;
use crate::machine::{Cores, Machine};
use crate::peer::{Folkmoot, JetStream, Redis};
use crate::run;
use cells::{Cell, Shape};
use report::{BASELINE, OURS, Report, Row};
use runs::System;
use targets::Verdicts;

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
    /// Seconds of each measurement, after a fifth of that for the warm-up [default: 5; 60 for
    /// sustained, mixed, lone and largest]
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
    /// Folkmoot's setting `window_ms`; with 0, an edge delivers each entry at once [default: the
    /// node's]
    #[arg(long, value_name = "MS", value_parser = clap::value_parser!(u16).range(..=1_000))]
    window_ms: Option<u16>,
    /// Give the measured build a word list of this length. With the same program as --baseline,
    /// which gets none, this shows what the list costs
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u16).range(1..=20_000))]
    words: Option<u16>,
    /// What Folkmoot's publishers write. `chat` serves profile-guided optimisation: the other
    /// systems, and the size in the report, stay those of `fixed`
    #[arg(long, value_enum, default_value = "fixed")]
    texts: Texts,
    /// Measure only these
    #[arg(long, value_delimiter = ',', value_name = "PEERS")]
    only: Vec<Which>,
    /// Measure only these numbers of replicas
    #[arg(long, value_delimiter = ',', value_name = "NUMBERS")]
    replicas: Vec<usize>,
    /// Only these measurements: idle (otherwise only of three Folkmoot nodes), latency, window1,
    /// window256, window1-many, window256-many, and some that are not measured otherwise: quiet
    /// (deliveries to 1,000 listeners of a quiet group, beside NATS), and for builds of Folkmoot
    /// sustained (window256-many for a minute), mixed (with listeners, search, mentions, replies,
    /// reactions, edits and read marks), lone (the waits of a client with a window of 1 on full
    /// nodes), largest (the same with messages of 64 KiB), fanout (a busy group of 1,000 listeners)
    #[arg(long, value_delimiter = ',', value_name = "NAMES")]
    cells: Vec<String>,
    /// Measure only what the table of targets needs: about 10 minutes, or 40 with the --baseline
    /// that most targets compare with
    #[arg(long, conflicts_with = "cells")]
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
        let mut shape = if self.quick {
            Shape::QUICK
        } else {
            Shape::FULL
        };
        if let Some(seconds) = self.seconds {
            if !(0.1..=3_600.0).contains(&seconds) {
                bail!("--seconds must be between 0.1 and 3600");
            }
            shape.time = Duration::from_secs_f64(seconds);
            shape.long = shape.time;
        }
        shape.many = self.groups.unwrap_or(shape.many);
        if !(1..=10_000).contains(&shape.many) {
            bail!("--groups must be between 1 and 10000");
        }
        shape.runs = self.runs.unwrap_or(shape.runs).max(1);
        Ok(shape)
    }

    fn systems(&self) -> anyhow::Result<Vec<System>> {
        let mut systems = Vec::new();
        let wanted = |which| self.only.is_empty() || self.only.contains(&which);
        if wanted(Which::Folkmoot) {
            let build = self.build(self.common.folkmoot.clone())?;
            systems.push(System::of_build(
                OURS.to_owned(),
                build.with_words(self.words),
            ));
        }
        for program in &self.baseline {
            let name = format!("{BASELINE}{}", program.display());
            systems.push(System::of_build(name, self.build(Some(program.clone()))?));
        }
        if wanted(Which::Jetstream) {
            let program = self.nats.nats_server.clone();
            systems.push(System::of_peer(JetStream::new(program)));
        }
        if wanted(Which::Redis) {
            let program = self.redis.redis_server.clone();
            systems.push(System::of_peer(Redis::new(program)));
        }
        Ok(systems)
    }

    fn build(&self, program: Option<PathBuf>) -> anyhow::Result<Folkmoot> {
        let folkmoot = Folkmoot::new(program)?
            .with_search(self.search)
            .with_texts(self.texts)
            .with_window_ms(self.window_ms);
        Ok(match self.shards {
            Some(shards) => folkmoot.with_shards(shards),
            None => folkmoot,
        })
    }

    /// The given flags that change Folkmoot's settings.
    fn settings(&self) -> Vec<&'static str> {
        let flags = [
            self.search.then_some("--search"),
            self.words.map(|_| "--words"),
            (self.texts != Texts::Fixed).then_some("--texts"),
            self.shards.map(|_| "--shards"),
            self.window_ms.map(|_| "--window-ms"),
        ];
        flags.into_iter().flatten().collect()
    }

    fn wants_replicas(&self, replicas: usize) -> bool {
        self.replicas.is_empty() || self.replicas.contains(&replicas)
    }

    fn cells(&self, shape: &Shape) -> anyhow::Result<Vec<Cell>> {
        let mut cells = shape.all_cells();
        if self.cells.is_empty() {
            return Ok(if self.targets_only {
                cells
            } else {
                shape.cells()
            });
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
    fn wants_cell(&self, system: &System, replicas: usize, cell: Cell, shape: &Shape) -> bool {
        let is_build = system.build.is_some();
        match cell {
            _ if self.targets_only => {
                targets::need(&system.name, replicas, cell, !self.baseline.is_empty())
            }
            Cell::Idle if self.cells.is_empty() => is_build && replicas == 3,
            Cell::Fanout { .. } => is_build && replicas == 1,
            _ => is_build || shape.cells().contains(&cell),
        }
    }
}

/// The results of one call.
#[derive(Debug, Serialize)]
struct Results {
    #[serde(flatten)]
    path: Report,
    #[serde(flatten)]
    verdicts: Verdicts,
    #[serde(skip_serializing_if = "Option::is_none")]
    quiet: Option<fanout::Report>,
}

/// Measures and prints.
pub(crate) fn run(options: Options) -> anyhow::Result<()> {
    run::printed(
        options.common.json,
        async |cores| measure_all(&options, cores).await,
        |results| {
            table::print(&results.path, &results.verdicts, !options.targets_only);
            if let Some(quiet) = &results.quiet {
                println!();
                fanout::print(quiet);
            }
        },
    )?;
    Ok(())
}

async fn measure_all(options: &Options, cores: Cores) -> anyhow::Result<Results> {
    let shape = options.shape()?;
    let path = measure(options, &shape, cores).await?;
    let quiet = match options.cells.iter().any(|name| name == QUIET) {
        true => Some(fanout::quiet(shape.time, &options.common, &options.nats, cores).await?),
        false => None,
    };
    Ok(Results {
        verdicts: targets::judge(&path, &shape, &options.settings()),
        path,
        quiet,
    })
}

async fn measure(options: &Options, shape: &Shape, cores: Cores) -> anyhow::Result<Report> {
    let cells = options.cells(shape)?;
    let mut systems = options.systems()?;
    let mut rows = Vec::new();
    for (at, system) in systems.iter_mut().enumerate() {
        for &replicas in system.peer.replicas() {
            let mut cells = cells.clone();
            cells.retain(|cell| options.wants_cell(system, replicas, *cell, shape));
            if !cells.is_empty() && options.wants_replicas(replicas) {
                let System { name, peer, .. } = system;
                let version = peer.prepare().await.with_context(|| name.clone())?;
                rows.push((at, Row::new(name, &**peer, replicas, &version, &cells)));
            }
        }
    }
    if rows.is_empty() && !options.cells.iter().any(|name| name == QUIET) {
        bail!("none of these systems has these measurements with this number of replicas");
    }
    // Systems that are compared run right after each other.
    rows.sort_by_key(|(_, row)| row.replicas);
    let folder = run::folder(options.common.data.as_deref())?;
    runs::measure(&systems, &mut rows, shape, folder.path(), cores).await?;
    let machine = Machine::here(&cores, folder.path());
    let rows = rows.into_iter().map(|(_, row)| row).collect();
    Ok(Report::new(machine, shape, rows))
}
