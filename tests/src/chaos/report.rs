//! The report: the injected faults, the measured times, and the violations.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::Serialize;

use super::faults::KINDS;
use super::ledger::{Ledger, Outcome};
use super::recovery::{Past, STEPS, Spans, histogram, of_kind, percentile, spans};

/// The report.
#[derive(Debug, Serialize)]
pub struct Report {
    /// Whether there were no violations.
    pub ok: bool,
    /// The seed of the run.
    pub seed: u64,
    /// The command that repeats it.
    pub again: String,
    /// Seconds during which faults were injected.
    pub seconds: f64,
    /// Seconds of the whole run.
    pub wall_seconds: f64,
    /// The version of the node, and the one after the rolling restart.
    pub versions: [String; 2],
    /// Number of nodes.
    pub nodes: usize,
    /// Number of regions.
    pub regions: usize,
    /// Multiplier for the delays between regions.
    pub wan: f64,
    /// The faults by kind.
    pub faults: Vec<KindReport>,
    /// Each single fault.
    pub events: Vec<EventReport>,
    /// All recovery times.
    pub histogram: Vec<Step>,
    /// The publishers' messages.
    pub messages: Messages,
    /// Number of acknowledged uploads. Each was downloaded from each node.
    pub files: usize,
    /// The replayed logs.
    pub replay: Replayed,
    /// Number of clients that read.
    pub listeners: usize,
    /// Entries that they received.
    pub entries_read: u64,
    /// The violations.
    pub violations: Vec<String>,
    /// The folder with the nodes' logs; `None`: it was removed.
    pub evidence: Option<String>,
}

/// One kind of fault.
#[derive(Debug, Serialize)]
pub struct KindReport {
    /// Its name.
    pub kind: String,
    /// Number of faults.
    pub count: usize,
    /// Until messages were committed again.
    #[serde(flatten)]
    pub spans: Spans<Times>,
    /// From the end of a fault until every node was ready and saw all others.
    pub whole: Times,
}

/// Percentiles, in milliseconds.
#[derive(Debug, Default, Serialize)]
pub struct Times {
    /// Median.
    pub p50: Option<u64>,
    /// 90th percentile.
    pub p90: Option<u64>,
    /// Maximum.
    pub max: Option<u64>,
}

/// One fault.
#[derive(Debug, Serialize)]
pub struct EventReport {
    /// Its number.
    pub number: usize,
    /// Its kind.
    pub kind: String,
    /// The affected nodes.
    pub whom: String,
    /// Its length, in milliseconds.
    pub lasted_ms: u64,
    /// From its start until every group had a commit.
    pub groups_from_injection_ms: Option<u64>,
    /// From its end until every publisher had a commit in every group.
    pub all_from_healing_ms: Option<u64>,
    /// From its end until every node was ready and saw all others.
    pub whole_ms: Option<u64>,
    /// The result.
    pub note: String,
}

/// A step of the histogram.
#[derive(Debug, Serialize)]
pub struct Step {
    /// Upper limit in milliseconds; `None`: no limit.
    pub up_to_ms: Option<u64>,
    /// Number of faults with a recovery in this step.
    #[serde(flatten)]
    pub spans: Spans<usize>,
}

/// The outcomes of the publishers' messages.
#[derive(Debug, Default, Serialize)]
pub struct Messages {
    /// All messages.
    pub sent: usize,
    /// Committed.
    pub acknowledged: usize,
    /// Refused, by reason.
    pub refused: BTreeMap<String, usize>,
    /// Possibly committed, by reason.
    pub unknown: BTreeMap<String, usize>,
    /// Without an outcome.
    pub open: usize,
}

/// The replayed logs.
#[derive(Debug, Default, Serialize)]
pub struct Replayed {
    /// Completed acts.
    pub acts: usize,
    /// Number of logs, each in its own group.
    pub logs: usize,
    /// Their lines.
    pub lines: usize,
    /// Their entries.
    pub entries: u64,
    /// Clients over QUIC and over WebSocket.
    pub clients: [u64; 2],
}

impl Messages {
    /// The messages in a ledger.
    #[must_use]
    pub fn of(ledger: &Ledger) -> Self {
        let mut all = Self::default();
        for message in ledger.messages() {
            all.sent += 1;
            match message.outcome {
                Outcome::Open => all.open += 1,
                Outcome::Acknowledged { .. } => all.acknowledged += 1,
                Outcome::Refused(why) => *all.refused.entry(why).or_default() += 1,
                Outcome::Unknown(why) => *all.unknown.entry(why).or_default() += 1,
            }
        }
        all
    }
}

fn ms(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

impl Times {
    fn of(times: &[Duration]) -> Self {
        let at = |percent| percentile(times, percent).map(ms);
        Self {
            p50: at(50),
            p90: at(90),
            max: at(100),
        }
    }
}

/// One line for each kind of fault that occurred.
#[must_use]
pub fn by_kind(pasts: &[Past]) -> Vec<KindReport> {
    let mut reports = Vec::new();
    for (kind, name) in KINDS {
        let count = of_kind(pasts, kind).count();
        if count > 0 {
            let whole = of_kind(pasts, kind).filter_map(|past| past.recovery.whole);
            reports.push(KindReport {
                kind: name.to_owned(),
                count,
                spans: spans(of_kind(pasts, kind)).each(|times| Times::of(times)),
                whole: Times::of(&whole.collect::<Vec<_>>()),
            });
        }
    }
    reports
}

/// Each single fault.
#[must_use]
pub fn events(pasts: &[Past]) -> Vec<EventReport> {
    let event = |past: &Past| EventReport {
        number: past.fault.number,
        kind: past.fault.kind.to_string(),
        whom: past.whom.clone(),
        lasted_ms: ms(past.struck.healed.duration_since(past.struck.injected)),
        groups_from_injection_ms: past.recovery.spans.groups_from_injection.map(ms),
        all_from_healing_ms: past.recovery.spans.all_from_healing.map(ms),
        whole_ms: past.recovery.whole.map(ms),
        note: past.struck.note.clone(),
    };
    pasts.iter().map(event).collect()
}

/// The histogram of the recovery times.
#[must_use]
pub fn steps(pasts: &[Past]) -> Vec<Step> {
    let counts = spans(pasts.iter()).each(|times| histogram(times));
    let bounds = STEPS.iter().copied().map(Some).chain([None]);
    (bounds.enumerate())
        .map(|(at, up_to_ms)| Step {
            up_to_ms,
            spans: counts.each(|counts| counts[at]),
        })
        .collect()
}
