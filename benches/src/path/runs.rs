//! Runs the measurements of all systems in turns, each time on new servers.

use std::path::Path;

use anyhow::Context;

use super::PUBLISHERS;
use super::cells::{Cell, Measured, Shape};
use super::report::Row;
use crate::fanout;
use crate::machine::Cores;
use crate::peer::{Folkmoot, Peer, Setup};
use crate::progress::Progress;
use crate::run::Clean;

/// A system, or a build of Folkmoot.
pub(super) struct System {
    /// Its name in the report.
    pub(super) name: String,
    pub(super) peer: Box<dyn Peer>,
    /// `peer` with its concrete type, if it is a build of Folkmoot.
    pub(super) build: Option<Folkmoot>,
}

impl System {
    pub(super) fn of_build(name: String, build: Folkmoot) -> Self {
        Self {
            name,
            peer: Box::new(build.clone()),
            build: Some(build),
        }
    }

    pub(super) fn of_peer(peer: impl Peer + 'static) -> Self {
        Self {
            name: peer.name().to_owned(),
            peer: Box::new(peer),
            build: None,
        }
    }

    fn build(&self) -> anyhow::Result<&Folkmoot> {
        self.build.as_ref().context("only Folkmoot has this")
    }
}

/// Makes all runs. Each row comes with the place of its system.
pub(super) async fn measure(
    systems: &[System],
    rows: &mut [(usize, Row)],
    shape: &Shape,
    folder: &Path,
    cores: Cores,
) -> anyhow::Result<()> {
    let steps: usize = rows.iter().map(|(_, row)| row.cells.len()).sum();
    let progress = Progress::show(steps * shape.runs);
    // The measurements of a stage share their servers. Systems that are compared run a stage right
    // after each other.
    let mut stages = vec![shape.cells()];
    stages.extend(shape.own_cells().map(|cell| vec![cell]));
    for run in 1..=shape.runs {
        for stage in &stages {
            for (at, row) in &mut *rows {
                let mut cells = stage.clone();
                cells.retain(|cell| row.column(*cell).is_some());
                if cells.is_empty() {
                    continue;
                }
                let setup = Setup {
                    replicas: row.replicas,
                    targets: shape.targets(&cells),
                    publishers: PUBLISHERS,
                    folder: folder.join("data"),
                    core: cores.server,
                };
                progress.says(&format!("run {run}: {} starts", row.label()));
                let measured = run_stage(&systems[*at], &setup, &cells, shape, cores, |cell| {
                    progress.step(&format!("run {run}: {}, {}", row.label(), cell.name()));
                });
                let measured = measured.await.with_context(|| row.label())?;
                row.take(measured);
            }
        }
    }
    Ok(())
}

async fn run_stage(
    system: &System,
    setup: &Setup,
    cells: &[Cell],
    shape: &Shape,
    cores: Cores,
    mut begins: impl FnMut(&Cell),
) -> anyhow::Result<Vec<(Cell, Measured)>> {
    std::fs::create_dir_all(&setup.folder)?;
    let _clean = Clean(&setup.folder);
    let mut servers = match *cells {
        [cell @ Cell::Fanout { listeners }] => {
            begins(&cell);
            let program = system.build()?.program();
            let cost = fanout::busy(program, listeners, shape.time, &setup.folder, cores).await;
            let (micros, usage) = cost.with_context(|| cell.name())?;
            return Ok(vec![(cell, Measured::of_fanout(micros, usage))]);
        }
        [Cell::Mixed { .. }] => {
            let build = system.build()?.clone().with_search(true);
            build.start(setup).await?
        }
        _ => system.peer.start(setup).await?,
    };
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
