//! All runs together, for the table and for JSON.

#[cfg(test)]
pub(super) mod tests;

use serde::Serialize;

use super::cells::{Cell, Figure, Measured, Shape};
use crate::load::payload::PAYLOAD;
use crate::machine::{Machine, Usage};
use crate::peer::Peer;
use crate::stats::Spread;

/// The name of the build that is compared with all other systems.
pub(super) const OURS: &str = "folkmoot";

/// The beginning of the names of other builds.
pub(super) const BASELINE: &str = "baseline ";

/// From this usage on, a core counts as full, in percent.
const SATURATED: f64 = 90.0;

/// The whole report.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    pub(super) machine: Machine,
    pub(super) runs: usize,
    pub(super) seconds: f64,
    /// Of the measurements that include flushes and compactions.
    pub(super) long_seconds: f64,
    pub(super) payload_bytes: usize,
    pub(super) publishers: usize,
    pub(super) rows: Vec<Row>,
    pub(super) ratios: Vec<Ratio>,
}

/// One system, or one build of Folkmoot, with a number of replicas.
#[derive(Debug, Serialize)]
pub(super) struct Row {
    pub(super) peer: String,
    pub(super) version: String,
    pub(super) replicas: usize,
    pub(super) durability: String,
    pub(super) cells: Vec<Column>,
}

/// One measurement of this system.
#[derive(Debug, Serialize)]
pub(super) struct Column {
    #[serde(flatten)]
    pub(super) cell: Cell,
    pub(super) figures: Vec<Value>,
    /// Usage of the servers' core by the servers, in percent.
    pub(super) server_cpu: Option<Spread>,
    /// Usage of the generator's core by the generator, in percent.
    pub(super) generator_cpu: Option<Spread>,
    /// Usage of these two cores by other programs, in percent of one core.
    pub(super) other_cpu: Option<Spread>,
    pub(super) limit: Option<Limit>,
    #[serde(skip)]
    runs: Vec<Measured>,
}

/// One figure over all runs.
#[derive(Debug, Serialize)]
pub(super) struct Value {
    pub(super) figure: Figure,
    #[serde(flatten)]
    pub(super) spread: Spread,
}

/// The core that was full, by the medians.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Limit {
    Server,
    /// The figure shows what the generator can do, not the servers.
    Generator,
    Both,
    /// Neither core: the servers wait for the disk, or the window is too small.
    Waiting,
}

impl Limit {
    fn of(server: &Spread, generator: &Spread) -> Self {
        match (server.median >= SATURATED, generator.median >= SATURATED) {
            (true, true) => Self::Both,
            (true, false) => Self::Server,
            (false, true) => Self::Generator,
            (false, false) => Self::Waiting,
        }
    }
}

/// Folkmoot beside another system or build with as many replicas.
#[derive(Debug, PartialEq, Serialize)]
pub(super) struct Ratio {
    pub(super) to: String,
    pub(super) replicas: usize,
    #[serde(flatten)]
    pub(super) cell: Cell,
    pub(super) figure: Figure,
    /// Folkmoot's figure divided by the other's of the same run, so that a slow minute of the
    /// machine affects both.
    #[serde(flatten)]
    pub(super) spread: Spread,
}

impl Row {
    pub(super) fn new(
        name: &str,
        peer: &dyn Peer,
        replicas: usize,
        version: &str,
        cells: &[Cell],
    ) -> Self {
        let column = |cell: &Cell| Column {
            cell: *cell,
            figures: Vec::new(),
            server_cpu: None,
            generator_cpu: None,
            other_cpu: None,
            limit: None,
            runs: Vec::new(),
        };
        Self {
            peer: name.to_owned(),
            version: version.to_owned(),
            replicas,
            durability: peer.durability(replicas),
            cells: cells.iter().map(column).collect(),
        }
    }

    /// `jetstream x3`.
    pub(super) fn label(&self) -> String {
        format!("{} x{}", self.peer, self.replicas)
    }

    /// Adds the results of one run.
    pub(super) fn take(&mut self, run: Vec<(Cell, Measured)>) {
        for (cell, measured) in run {
            if let Some(column) = self.cells.iter_mut().find(|column| column.cell == cell) {
                column.runs.push(measured);
            }
        }
    }

    pub(super) fn column(&self, cell: Cell) -> Option<&Column> {
        self.cells.iter().find(|column| column.cell == cell)
    }
}

impl Column {
    fn sum_up(&mut self) {
        let usage = |part: fn(&Usage) -> f64| {
            let runs: Vec<f64> = self.runs.iter().map(|run| part(&run.usage)).collect();
            Spread::of(&runs)
        };
        self.server_cpu = usage(|usage| usage.server);
        self.generator_cpu = usage(|usage| usage.generator);
        self.other_cpu = usage(|usage| usage.others);
        self.limit = (self.server_cpu.as_ref())
            .zip(self.generator_cpu.as_ref())
            .map(|(server, generator)| Limit::of(server, generator));
        let kinds = self.runs.first().map(|run| run.figures.clone());
        for (figure, _) in kinds.unwrap_or_default() {
            let runs: Vec<f64> = self
                .runs
                .iter()
                .filter_map(|run| run.figure(figure))
                .collect();
            let spread = Spread::of(&runs);
            self.figures
                .extend(spread.map(|spread| Value { figure, spread }));
        }
    }

    /// One figure.
    pub(super) fn spread(&self, figure: Figure) -> Option<&Spread> {
        let value = self.figures.iter().find(|value| value.figure == figure)?;
        Some(&value.spread)
    }
}

impl Measured {
    fn figure(&self, figure: Figure) -> Option<f64> {
        let found = self.figures.iter().find(|(kind, _)| *kind == figure)?;
        Some(found.1)
    }
}

impl Report {
    pub(super) fn new(machine: Machine, shape: &Shape, mut rows: Vec<Row>) -> Self {
        for column in rows.iter_mut().flat_map(|row| &mut row.cells) {
            column.sum_up();
        }
        Self {
            machine,
            runs: shape.runs,
            seconds: shape.time.as_secs_f64(),
            long_seconds: shape.long.as_secs_f64(),
            payload_bytes: PAYLOAD,
            publishers: super::PUBLISHERS,
            ratios: ratios(&rows),
            rows,
        }
    }
}

impl Report {
    /// All measurements of one kind.
    pub(super) fn columns(
        &self,
        wanted: impl Fn(&Cell) -> bool,
    ) -> impl Iterator<Item = (&Row, &Column)> {
        let all =
            (self.rows.iter()).flat_map(|row| row.cells.iter().map(move |column| (row, column)));
        all.filter(move |(_, column)| wanted(&column.cell))
    }
}

fn ratios(rows: &[Row]) -> Vec<Ratio> {
    let mut all = Vec::new();
    for ours in rows.iter().filter(|row| row.peer == OURS) {
        let beside = |row: &&Row| row.peer != OURS && row.replicas == ours.replicas;
        for theirs in rows.iter().filter(beside) {
            for column in &ours.cells {
                let figures = column.figures.iter().map(|value| value.figure);
                let figures = figures.filter(|figure| *figure != Figure::LateP99);
                all.extend(figures.filter_map(|figure| ratio(column, theirs, figure)));
            }
        }
    }
    all
}

fn ratio(ours: &Column, theirs: &Row, figure: Figure) -> Option<Ratio> {
    let divisor = theirs.column(ours.cell)?.spread(figure)?;
    Some(Ratio {
        to: theirs.peer.clone(),
        replicas: theirs.replicas,
        cell: ours.cell,
        figure,
        spread: ours.spread(figure)?.over(divisor)?,
    })
}
