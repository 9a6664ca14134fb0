//! The measurements of each system.

use std::time::Duration;

use anyhow::{Context, bail};
use hdrhistogram::Histogram;
use serde::Serialize;
use tokio::time::sleep;

use super::PUBLISHERS;
use crate::load::payload::PAYLOAD;
use crate::load::{lone, mixed, open, window};
use crate::machine::{Cores, Meter, Usage};
use crate::peer::{Servers, Tag};

/// Messages per second of the open loop.
const RATE: u32 = 1_000;
/// Outstanding messages per publisher.
const WINDOWS: [usize; 2] = [1, WIDE_WINDOW];
/// The larger window, at which the systems reach their highest rates.
const WIDE_WINDOW: usize = 256;
/// Servers without clients are measured this many times as long as others, because some of
/// their work comes only every few seconds.
const IDLE_TIMES: u32 = 4;
/// New servers settle for this many times the length of a measurement.
const SETTLE_TIMES: u32 = 2;

/// Sizes that all measurements share.
#[derive(Debug, Clone, Copy)]
pub(super) struct Shape {
    pub(super) runs: usize,
    /// Groups, subjects or streams in the measurements with many.
    pub(super) many: usize,
    /// Listeners of the fan-out.
    pub(super) listeners: usize,
    pub(super) time: Duration,
    /// The time of the measurements that include flushes and compactions.
    pub(super) long: Duration,
}

impl Shape {
    /// The default, which the targets are about.
    pub(super) const FULL: Self = Self {
        runs: 5,
        many: 1_000,
        listeners: 1_000,
        time: Duration::from_secs(5),
        long: Duration::from_secs(60),
    };

    pub(super) const QUICK: Self = Self {
        runs: 1,
        many: 50,
        listeners: 50,
        time: Duration::from_secs(1),
        long: Duration::from_secs(2),
    };

    /// The warm-up, which does not count.
    fn warmup(&self) -> Duration {
        self.time / 5
    }

    /// The measurements that only Folkmoot has. Each gets new servers.
    pub(super) fn own_cells(&self) -> [Cell; 5] {
        let (targets, listeners) = (self.many, self.listeners);
        [
            Cell::Sustained { targets },
            Cell::Mixed { targets },
            Cell::Lone { targets },
            Cell::Largest { targets },
            Cell::Fanout { listeners },
        ]
    }

    pub(super) fn all_cells(&self) -> Vec<Cell> {
        self.cells().into_iter().chain(self.own_cells()).collect()
    }

    /// The measurements of all systems, in their order.
    pub(super) fn cells(&self) -> Vec<Cell> {
        let mut cells = vec![Cell::Idle, Cell::Latency];
        for targets in [1, self.many] {
            for window in WINDOWS {
                let cell = Cell::Rate { window, targets };
                if !cells.contains(&cell) {
                    cells.push(cell);
                }
            }
        }
        cells
    }

    /// The number of targets that these measurements need.
    pub(super) fn targets(&self, cells: &[Cell]) -> usize {
        cells.iter().map(Cell::targets).max().unwrap_or(1)
    }
}

/// One measurement.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub(super) enum Cell {
    /// Processor time of servers without clients.
    Idle,
    /// Delays of an open loop to one target.
    Latency,
    /// The highest rate with closed windows.
    Rate { window: usize, targets: usize },
    /// The highest rate with the wide window, sustained for the long measuring time.
    Sustained { targets: usize },
    /// The highest rate with listeners, search, and all that people do besides plain messages.
    Mixed { targets: usize },
    /// The waits of a client with a window of 1, while the others send at full speed.
    Lone { targets: usize },
    /// The waits of a client that sends messages of the largest size with a window of 1, while the
    /// others send at full speed.
    Largest { targets: usize },
    /// Processor time of the deliveries of a busy group, on one node.
    Fanout { listeners: usize },
}

impl Cell {
    /// The name in flags: `window256-many`.
    pub(super) fn id(&self) -> String {
        match self {
            Self::Idle => "idle".to_owned(),
            Self::Latency => "latency".to_owned(),
            Self::Rate { window, targets: 1 } => format!("window{window}"),
            Self::Rate { window, .. } => format!("window{window}-many"),
            Self::Sustained { .. } => "sustained".to_owned(),
            Self::Mixed { .. } => "mixed".to_owned(),
            Self::Lone { .. } => "lone".to_owned(),
            Self::Largest { .. } => "largest".to_owned(),
            Self::Fanout { .. } => "fanout".to_owned(),
        }
    }

    /// The name in tables.
    pub(super) fn name(&self) -> String {
        let groups = match self.targets() {
            1 => "1 group".to_owned(),
            targets => format!("{targets} groups"),
        };
        match self {
            Self::Idle => "idle servers".to_owned(),
            Self::Latency => format!("latency at {RATE}/s, {groups}"),
            Self::Rate { window, .. } => format!("rate at window {window}, {groups}"),
            Self::Sustained { .. } => format!("sustained, {groups}"),
            Self::Mixed { .. } => format!("mixed with search, {groups}"),
            Self::Lone { .. } => format!("lone client, {groups}"),
            Self::Largest { .. } => format!("lone client with the largest messages, {groups}"),
            Self::Fanout { listeners } => format!("fan-out to {listeners} listeners"),
        }
    }

    /// Whether the publishers send as fast as the servers answer.
    pub(super) fn is_full_speed(&self) -> bool {
        !matches!(self, Self::Idle | Self::Latency | Self::Fanout { .. })
    }

    fn targets(&self) -> usize {
        match self {
            Self::Idle | Self::Latency | Self::Fanout { .. } => 1,
            Self::Rate { targets, .. }
            | Self::Sustained { targets }
            | Self::Mixed { targets }
            | Self::Lone { targets }
            | Self::Largest { targets } => *targets,
        }
    }

    /// Measures; also returns how many message numbers, from `first` on, are used up.
    pub(super) async fn measure(
        &self,
        servers: &mut dyn Servers,
        shape: &Shape,
        cores: Cores,
        first: Tag,
    ) -> anyhow::Result<(Measured, u64)> {
        let closed = |window, time| window::Plan {
            window,
            targets: self.targets(),
            warmup: shape.warmup(),
            time,
            first,
        };
        let long = closed(WIDE_WINDOW, shape.long);
        match *self {
            Self::Idle => {
                sleep(shape.time * SETTLE_TIMES).await;
                let meter = Meter::start(servers.pids(), cores)?;
                sleep(shape.time * IDLE_TIMES).await;
                let usage = meter.stop()?;
                let figures = vec![(Figure::IdlePercent, usage.server)];
                Ok((Measured { figures, usage }, 0))
            }
            Self::Latency => {
                let plan = open::Plan {
                    rate: RATE,
                    warmup: shape.warmup(),
                    time: shape.time,
                    first,
                };
                let publishers = servers.publishers(self.targets()).await?;
                let subscriber = servers.subscriber().await?;
                let pids = servers.pids();
                let delays = open::run(publishers, subscriber, plan, pids, cores).await?;
                Ok((Measured::of_delays(&delays), plan.total()))
            }
            Self::Rate { window, .. } => rate(servers, closed(window, shape.time), cores).await,
            Self::Sustained { .. } => rate(servers, long, cores).await,
            Self::Mixed { .. } => Ok((mixed(servers, shape, cores).await?, 0)),
            Self::Lone { .. } => lone(servers, PAYLOAD, long, cores).await,
            Self::Largest { .. } => lone(servers, lone::LARGEST, long, cores).await,
            Self::Fanout { .. } => bail!("a fan-out starts its own server"),
        }
    }
}

async fn rate(
    servers: &mut dyn Servers,
    plan: window::Plan,
    cores: Cores,
) -> anyhow::Result<(Measured, u64)> {
    let publishers = servers.publishers(plan.targets).await?;
    let rate = window::run(publishers, plan, servers.pids(), cores).await?;
    Ok((Measured::of_rate(&rate), rate.numbers))
}

async fn mixed(servers: &mut dyn Servers, shape: &Shape, cores: Cores) -> anyhow::Result<Measured> {
    let mut users = Vec::new();
    for number in 0..PUBLISHERS {
        users.push(servers.user(number).await?);
    }
    let plan = mixed::Plan {
        window: WIDE_WINDOW,
        warmup: shape.warmup(),
        time: shape.long,
    };
    let cost = mixed::run(users, plan, servers.pids(), cores).await?;
    Ok(Measured {
        figures: vec![
            (Figure::PerSecond, cost.per_second),
            (Figure::CpuMicros, cost.cpu_micros),
        ],
        usage: cost.usage,
    })
}

/// The user of the last publisher is the lone client.
async fn lone(
    servers: &mut dyn Servers,
    bytes: usize,
    plan: window::Plan,
    cores: Cores,
) -> anyhow::Result<(Measured, u64)> {
    let mut others = servers.publishers(plan.targets).await?;
    others.pop().context("no publishers")?.close().await;
    let user = servers.user(others.len()).await?;
    let (waits, rate) = lone::run(user, bytes, others, plan, servers.pids(), cores).await?;
    let mut measured = Measured::of_rate(&rate);
    measured.figures.extend([
        (Figure::CommitP50, ms(&waits, 0.5)),
        (Figure::CommitP99, ms(&waits, 0.99)),
    ]);
    Ok((measured, rate.numbers))
}

/// The meaning of a figure.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Figure {
    /// Processor time of all servers together, in percent of one core.
    IdlePercent,
    /// Committed messages per second.
    PerSecond,
    /// Processor time of all servers together for one message, in microseconds.
    CpuMicros,
    /// Processor time of all servers together for one delivery to one listener, in microseconds.
    DeliveryMicros,
    /// Milliseconds from when a message was due to its acknowledgement.
    CommitP50,
    CommitP99,
    CommitP999,
    /// Milliseconds from when a message was due to its delivery.
    DeliverP50,
    DeliverP99,
    DeliverP999,
    /// Milliseconds from when a message was due to its sending: the generator's part of
    /// the other delays.
    LateP99,
}

/// The result of one measurement in one run.
#[derive(Debug, Clone)]
pub(super) struct Measured {
    pub(super) figures: Vec<(Figure, f64)>,
    pub(super) usage: Usage,
}

impl Measured {
    pub(super) fn of_fanout(delivery_micros: f64, usage: Usage) -> Self {
        let figures = vec![(Figure::DeliveryMicros, delivery_micros)];
        Self { figures, usage }
    }

    fn of_rate(rate: &window::Rate) -> Self {
        let mut figures = vec![(Figure::PerSecond, rate.per_second)];
        figures.extend(cpu_per_message(&rate.usage, rate.per_second));
        Self {
            figures,
            usage: rate.usage,
        }
    }

    fn of_delays(delays: &open::Delays) -> Self {
        let (commit, deliver) = (&delays.commit, &delays.deliver);
        let mut figures = vec![
            (Figure::CommitP50, ms(commit, 0.5)),
            (Figure::CommitP99, ms(commit, 0.99)),
            (Figure::CommitP999, ms(commit, 0.999)),
            (Figure::DeliverP50, ms(deliver, 0.5)),
            (Figure::DeliverP99, ms(deliver, 0.99)),
            (Figure::DeliverP999, ms(deliver, 0.999)),
            (Figure::LateP99, ms(&delays.late, 0.99)),
        ];
        figures.extend(cpu_per_message(&delays.usage, f64::from(RATE)));
        Self {
            figures,
            usage: delays.usage,
        }
    }
}

fn ms(micros: &Histogram<u64>, quantile: f64) -> f64 {
    micros.value_at_quantile(quantile) as f64 / 1_000.0
}

/// `None` if no message was committed.
pub(super) fn cpu_per_message(usage: &Usage, per_second: f64) -> Option<(Figure, f64)> {
    let micros_per_second = usage.server / 100.0 * 1e6;
    (per_second > 0.0).then(|| (Figure::CpuMicros, micros_per_second / per_second))
}
