//! All measurements together, for the table and for JSON.

#[cfg(test)]
mod tests;

use std::fmt;
use std::time::Duration;

use serde::Serialize;

use super::load::{Heard, Pace, Plan};
use crate::crowd::{Floor, Host, Kind};
use crate::load::payload::PAYLOAD;
use crate::machine::{Limit, Machine, Usage};
use crate::stats::Percentiles;

impl Pace {
    pub(super) fn name(self) -> String {
        match self {
            Self::Rate(rate) => format!("{rate} messages/s"),
            Self::Most => "as fast as it goes".to_owned(),
        }
    }
}

/// The whole report.
#[derive(Debug, Serialize)]
pub(crate) struct Report {
    pub(super) machine: Machine,
    pub(super) seconds: f64,
    pub(super) payload_bytes: usize,
    pub(super) cells: Vec<Cell>,
    pub(super) failed: Vec<Failed>,
}

/// A host whose measurement failed.
#[derive(Debug, Serialize)]
pub(super) struct Failed {
    pub(super) host: String,
    #[serde(flatten)]
    pub(super) size: Size,
    pub(super) error: String,
}

/// The listeners.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(super) struct Size {
    pub(super) listeners: usize,
    /// Listeners that read nothing; their deliveries do not count.
    pub(super) slow: usize,
}

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} listeners", self.listeners)?;
        match self.slow {
            0 => Ok(()),
            slow => write!(f, ", {slow} of which read nothing"),
        }
    }
}

/// One host under one load.
#[derive(Debug, Clone, Serialize)]
pub(super) struct Cell {
    pub(super) host: String,
    pub(super) kind: Kind,
    /// The bare loop that writes the same frames.
    pub(super) floor: Option<&'static str>,
    pub(super) version: String,
    pub(super) notes: String,
    #[serde(flatten)]
    pub(super) size: Size,
    /// Messages per second; `None`: full speed.
    pub(super) rate: Option<f64>,
    pub(super) deliveries_per_second: f64,
    /// CPU seconds of the server per million deliveries.
    pub(super) cpu_seconds_per_million: f64,
    pub(super) delay_ms: Percentiles,
    /// The generator's own delay: from due to sent.
    pub(super) late_ms: Percentiles,
    pub(super) lost: u64,
    /// Memory of the server at the end of the measured time, in bytes.
    pub(super) memory: u64,
    pub(super) usage: Usage,
    /// The core that was full.
    pub(super) limit: Limit,
}

impl Cell {
    pub(super) fn new(
        host: &dyn Host,
        version: &str,
        size: Size,
        plan: Plan,
        heard: &Heard,
    ) -> Self {
        let seconds = plan.time.as_secs_f64();
        let millions = heard.deliveries as f64 / 1e6;
        Self {
            host: host.name(),
            kind: host.kind(),
            floor: host.floor().map(Floor::title),
            version: version.to_owned(),
            notes: host.notes(),
            size,
            rate: match plan.pace {
                Pace::Rate(rate) => Some(rate),
                Pace::Most => None,
            },
            deliveries_per_second: heard.deliveries as f64 / seconds,
            cpu_seconds_per_million: heard.usage.server / 100.0 * seconds / millions,
            delay_ms: Percentiles::of(&heard.delay),
            late_ms: Percentiles::of(&heard.late),
            lost: heard.lost,
            memory: heard.memory,
            usage: heard.usage,
            limit: Limit::of(&heard.usage),
        }
    }

    /// The figure to compare.
    pub(super) fn cost(&self) -> f64 {
        self.cpu_seconds_per_million
    }

    /// The main figures, for the time before the table.
    pub(super) fn line(&self) -> String {
        format!(
            "{}, {}, {:.0} deliveries/s: {:.2} µs each, p99 {:.1} ms, the last after {:.1} ms, {} lost",
            self.host,
            self.size,
            self.deliveries_per_second,
            self.cost(),
            self.delay_ms.p99,
            self.delay_ms.most,
            self.lost
        )
    }

    /// Whether both cells have the same load.
    pub(super) fn is_beside(&self, other: &Self) -> bool {
        self.size == other.size && self.rate == other.rate
    }
}

impl Report {
    pub(super) fn new(machine: Machine, time: Duration) -> Self {
        Self {
            machine,
            seconds: time.as_secs_f64(),
            payload_bytes: PAYLOAD,
            cells: Vec::new(),
            failed: Vec::new(),
        }
    }

    pub(super) fn add(&mut self, cell: Cell) {
        self.cells.push(cell);
    }

    /// The peer with the lowest cost under the same load.
    pub(super) fn best_peer(&self, of: &Cell) -> Option<&Cell> {
        let peers = self.beside(of).filter(|cell| cell.kind == Kind::Peer);
        peers.min_by(|a, b| a.cost().total_cmp(&b.cost()))
    }

    /// The bare loop that writes the same frames under the same load.
    pub(super) fn floor(&self, of: &Cell) -> Option<&Cell> {
        let floor = of.floor?;
        self.beside(of).find(|cell| cell.host == floor)
    }

    /// The cost over that of the bare loop with TLS under the same load.
    pub(super) fn over_tls_floor(&self, of: &Cell) -> Option<f64> {
        let mut cells = self.beside(of);
        let floor = cells.find(|cell| cell.host == Floor::Tls.title())?;
        Some(of.cost() / floor.cost())
    }

    fn beside(&self, of: &Cell) -> impl Iterator<Item = &Cell> {
        self.cells.iter().filter(|cell| cell.is_beside(of))
    }
}
