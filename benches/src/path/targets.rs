//! What Folkmoot must reach, the goals behind that, and whether a report reaches them.

#[cfg(test)]
mod tests;

use serde::Serialize;

use super::cells::{Cell, Figure, Shape};
use super::report::{BASELINE, Column, Limit, OURS, Report};
use crate::stats::Spread;

/// The worst figure that meets a target.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Bound {
    Least(f64),
    Most(f64),
}

/// What a figure of Folkmoot is divided by.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Over {
    Jetstream,
    Redis,
    /// The corresponding figure of the first baseline.
    Baseline,
    /// Its own median commit in the same measurement.
    MedianCommit,
}

/// A figure of Folkmoot, divided by another one.
#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct Quotient {
    replicas: usize,
    /// The id of the measurement.
    cell: &'static str,
    figure: Figure,
    over: Over,
}

/// Where the figure of a target comes from.
#[derive(Debug, Clone, Copy, Serialize)]
#[serde(untagged)]
pub(super) enum Source {
    Report(Quotient),
    /// The benchmark does not measure it; this command does.
    Elsewhere {
        command: &'static str,
    },
}

/// A figure of Folkmoot with its bound.
#[derive(Debug, Serialize)]
pub(super) struct Target {
    pub(super) what: &'static str,
    unit: &'static str,
    #[serde(flatten)]
    pub(super) source: Source,
    pub(super) wanted: Bound,
}

const fn target(what: &'static str, quotient: Quotient, wanted: Bound) -> Target {
    Target {
        what,
        unit: "×",
        source: Source::Report(quotient),
        wanted,
    }
}

const fn of(replicas: usize, cell: &'static str, figure: Figure, over: Over) -> Quotient {
    Quotient {
        replicas,
        cell,
        figure,
        over,
    }
}

static TARGETS: [Target; 10] = [
    target(
        "commits a second over JetStream's, 1,000 groups",
        of(3, "window256-many", Figure::PerSecond, Over::Jetstream),
        Bound::Least(1.1),
    ),
    target(
        "commits a second over JetStream's, one group",
        of(3, "window256", Figure::PerSecond, Over::Jetstream),
        Bound::Least(1.7),
    ),
    target(
        "processor time a message over OLD's, 1,000 groups, for 60 s",
        of(3, "sustained", Figure::CpuMicros, Over::Baseline),
        Bound::Most(0.5),
    ),
    target(
        "the same in `mixed`",
        of(3, "mixed", Figure::CpuMicros, Over::Baseline),
        Bound::Most(0.7),
    ),
    Target {
        what: "allocations a message",
        unit: "",
        source: Source::Elsewhere {
            command: "cargo test --test allocations -- --nocapture",
        },
        wanted: Bound::Most(60.0),
    },
    target(
        "at 1,000 single messages a second: median delivery over median commit",
        of(3, "latency", Figure::DeliverP50, Over::MedianCommit),
        Bound::Most(1.4),
    ),
    target(
        "there, the median of a commit over OLD's",
        of(3, "latency", Figure::CommitP50, Over::Baseline),
        Bound::Most(1.2),
    ),
    target(
        "there, the p99 of a commit over OLD's",
        of(3, "latency", Figure::CommitP99, Over::Baseline),
        Bound::Most(1.2),
    ),
    target(
        "processor time of idle nodes over OLD's",
        of(3, "idle", Figure::IdlePercent, Over::Baseline),
        Bound::Most(0.5),
    ),
    target(
        "processor time of a fan-out to 1,000 listeners over OLD's, one voter",
        of(1, "fanout", Figure::DeliveryMicros, Over::Baseline),
        Bound::Most(1.0),
    ),
];

static GOALS: [Target; 4] = [
    target(
        "goal: commits a second over JetStream's, 1,000 groups",
        of(3, "window256-many", Figure::PerSecond, Over::Jetstream),
        Bound::Least(1.7),
    ),
    target(
        "goal: commits a second over JetStream's, one group",
        of(3, "window256", Figure::PerSecond, Over::Jetstream),
        Bound::Least(1.8),
    ),
    target(
        "goal: commits a second over Redis Streams', one voter, 1,000 groups",
        of(1, "window256-many", Figure::PerSecond, Over::Redis),
        Bound::Least(0.75),
    ),
    target(
        "goal: commits a second over Redis Streams', one voter, one group",
        of(1, "window256", Figure::PerSecond, Over::Redis),
        Bound::Least(0.75),
    ),
];

/// The verdicts of a report.
#[derive(Debug, Serialize)]
pub(super) struct Verdicts {
    pub(super) targets: Vec<Verdict>,
    pub(super) goals: Vec<Verdict>,
    /// How the runs differ from those that the targets are about. With any, nothing is judged.
    pub(super) deviations: Vec<String>,
}

/// A target with its figure from a report.
#[derive(Debug, Serialize)]
pub(super) struct Verdict {
    #[serde(flatten)]
    pub(super) target: &'static Target,
    /// The figure that is judged. `None`: the report lacks it.
    pub(super) value: Option<f64>,
    /// The quotients of the single runs.
    pub(super) measured: Option<Spread>,
    /// `None`: not measured, or not judged.
    pub(super) met: Option<bool>,
    /// At full speed: the resource that kept Folkmoot from a higher rate.
    pub(super) limit: Option<Limit>,
}

/// Whether a target or a goal needs this measurement of a system.
pub(super) fn need(peer: &str, replicas: usize, cell: Cell, has_baseline: bool) -> bool {
    TARGETS.iter().chain(&GOALS).any(|target| {
        let Source::Report(quotient) = target.source else {
            return false;
        };
        let is_possible = has_baseline || quotient.over != Over::Baseline;
        let is_compared = peer == OURS || quotient.over.is(peer);
        is_possible && is_compared && quotient.replicas == replicas && quotient.cell == cell.id()
    })
}

/// The verdicts on all targets and goals. `flags`: those given that change Folkmoot's settings.
pub(super) fn judge(report: &Report, shape: &Shape, flags: &[&str]) -> Verdicts {
    let deviations = deviations(report, shape, flags);
    let verdict = |target: &'static Target| target.judge(report, deviations.is_empty());
    Verdicts {
        targets: TARGETS.iter().map(verdict).collect(),
        goals: GOALS.iter().map(verdict).collect(),
        deviations,
    }
}

fn deviations(report: &Report, shape: &Shape, flags: &[&str]) -> Vec<String> {
    let full = Shape::FULL;
    let is_short = shape.time < full.time || shape.long < full.long;
    let all = [
        (shape.runs < full.runs, "fewer runs"),
        (is_short, "shorter measurements"),
        (shape.many != full.many, "another number of groups"),
        (shape.listeners != full.listeners, "fewer listeners"),
        (!report.machine.on_disk, "no disk"),
    ];
    let found = all.into_iter().filter_map(|(is, what)| is.then_some(what));
    let found = found.chain(flags.iter().copied());
    found.map(str::to_owned).collect()
}

impl Target {
    fn judge(&'static self, report: &Report, is_judged: bool) -> Verdict {
        let mut verdict = Verdict {
            target: self,
            value: None,
            measured: None,
            met: None,
            limit: None,
        };
        let Source::Report(quotient) = self.source else {
            return verdict;
        };
        let Some((ours, theirs)) = quotient.figures(report) else {
            return verdict;
        };
        let value = quotient.over.statistic(ours) / quotient.over.statistic(theirs);
        // A zero means that nothing was counted.
        verdict.value = value.is_normal().then_some(value);
        verdict.measured = ours.over(theirs);
        let judged = verdict.value.filter(|_| is_judged);
        verdict.met = judged.map(|value| match self.wanted {
            Bound::Least(least) => value >= least,
            Bound::Most(most) => value <= most,
        });
        let column = quotient.column(report, |peer| peer == OURS);
        let at_full_speed = column.filter(|column| column.cell.is_full_speed());
        verdict.limit = at_full_speed.and_then(|column| column.limit);
        verdict
    }
}

impl Quotient {
    /// The dividend and the divisor.
    fn figures<'a>(&self, report: &'a Report) -> Option<(&'a Spread, &'a Spread)> {
        let ours = self.column(report, |peer| peer == OURS)?;
        let divisor = match self.over {
            Over::MedianCommit => ours.spread(Figure::CommitP50),
            over => self.column(report, |it| over.is(it))?.spread(self.figure),
        };
        ours.spread(self.figure).zip(divisor)
    }

    fn column<'a>(&self, report: &'a Report, is_peer: impl Fn(&str) -> bool) -> Option<&'a Column> {
        let mut rows = report.rows.iter();
        let row = rows.find(|row| is_peer(&row.peer) && row.replicas == self.replicas)?;
        row.cells.iter().find(|it| it.cell.id() == self.cell)
    }
}

impl Over {
    /// Whether the divisor is a figure of the system with this name.
    fn is(self, peer: &str) -> bool {
        match self {
            Self::Jetstream => peer == "jetstream",
            Self::Redis => peer == "redis",
            Self::Baseline => peer.starts_with(BASELINE),
            Self::MedianCommit => false,
        }
    }

    /// The one figure that stands for all runs, on both sides. The other systems wait for the disk,
    /// and their rates vary severalfold: a median would show a lead that nobody earned.
    fn statistic(self, runs: &Spread) -> f64 {
        match self {
            Self::Jetstream | Self::Redis => runs.max,
            Self::Baseline | Self::MedianCommit => runs.median,
        }
    }
}
