//! The results, for the table and for JSON.

use std::collections::BTreeMap;
use std::time::Duration;

use clap::ValueEnum;
use serde::Serialize;

use super::mix::Ask;
use super::viewer::Tally;
use crate::machine::{Limit, Machine, Usage};
use crate::table::{NOISE, align, at_most, mib, thousands, titled};

/// The numbers of viewers that have targets: for the cost of an arrival, its bytes, and all else.
pub(super) const TARGET_VIEWERS: [usize; 3] = [1_000, 3_000, 10_000];

const TITLES: [&str; 11] = [
    "viewers, phase",
    "seconds",
    "CPU s of node / generator",
    "node µs",
    "ratio",
    "bytes down / up",
    "requests",
    "by kind",
    "errors of all",
    "node memory",
    "full core",
];

/// The parts of a run, in their order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, ValueEnum, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Phase {
    /// All viewers connect at once, and open the group
    Arrive,
    /// One message a second, each from a new sender; the viewers only listen
    Listen,
    /// The same, and the viewers send their mix
    Chat,
    /// All come back at once to a rewritten announcement of the largest size
    Return,
    /// The chat with this announcement
    Announcement,
    /// Twenty messages a second
    FastChat,
    /// All react to a message within three seconds
    React,
    /// The same with a poll
    Vote,
    /// The same with a red packet
    Packet,
    /// The announcement is rewritten while all have the group open
    Rewrite,
    /// All arrive on new devices, and the rewrites are in their first page
    LateArrive,
    /// The node restarts during the chat, and all come back at once
    Restart,
}

impl Phase {
    pub(super) fn name(self) -> String {
        let value = self.to_possible_value();
        value.map_or_else(String::new, |value| value.get_name().to_owned())
    }

    /// The phase that must have run before this one, apart from the arrival.
    pub(super) fn needs(self) -> Option<Self> {
        match self {
            Self::Announcement => Some(Self::Return),
            Self::LateArrive => Some(Self::Rewrite),
            _ => None,
        }
    }

    pub(super) fn is_chat(self) -> bool {
        matches!(
            self,
            Self::Listen | Self::Chat | Self::Announcement | Self::FastChat
        )
    }
}

/// The whole report.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    machine: Machine,
    version: String,
    rows: Vec<Row>,
    /// Why the run ended early.
    pub(super) problem: Option<String>,
}

/// One phase. Processor time, bytes and requests are for one delivery in a chat, otherwise for one
/// viewer.
#[derive(Debug, Serialize)]
pub(super) struct Row {
    viewers: usize,
    phase: Phase,
    messages: usize,
    /// Until all viewers had all messages and answers. Those of a restart include the node's stop.
    seconds: f64,
    /// Processor time for the whole phase.
    node_seconds: f64,
    generator_seconds: f64,
    pub(super) node_micros: f64,
    /// `node_micros` of a chat over those of listening; of another phase, over those of the same
    /// phase with the first number of viewers.
    ratio: Option<f64>,
    bytes_down: f64,
    bytes_up: f64,
    requests: BTreeMap<Ask, f64>,
    /// Of all viewers together.
    errors: BTreeMap<String, usize>,
    /// Of the node at the end, in bytes.
    memory: u64,
    usage: Usage,
    limit: Limit,
}

impl Row {
    pub(super) fn new(
        phase: Phase,
        (viewers, messages): (usize, usize),
        time: Duration,
        metered: Duration,
        usage: Usage,
        tally: Tally,
        memory: u64,
    ) -> Self {
        let units = match phase.is_chat() {
            true => (viewers * messages) as f64,
            false => viewers as f64,
        };
        let each = |sum: usize| sum as f64 / units;
        let requests = tally.requests.into_iter();
        let used = |percent: f64| metered.as_secs_f64() * percent / 100.0;
        Self {
            viewers,
            phase,
            messages,
            seconds: time.as_secs_f64(),
            node_seconds: used(usage.server),
            generator_seconds: used(usage.generator),
            node_micros: used(usage.server) * 1e6 / units,
            ratio: None,
            bytes_down: each(tally.bytes_down),
            bytes_up: each(tally.bytes_up),
            requests: requests.map(|(ask, sum)| (ask, each(sum))).collect(),
            errors: tally.errors,
            memory,
            usage,
            limit: Limit::of(&usage),
        }
    }

    /// The filled cells with their titles, for the time before the table.
    pub(super) fn line(&self) -> String {
        let [name, figures @ ..] = self.cells();
        let filled = TITLES.into_iter().skip(1).zip(figures);
        let filled = filled.filter(|(_, figure)| !figure.is_empty());
        let filled = filled.map(|(title, figure)| format!("{title}: {figure}"));
        format!("{name}; {}", Vec::from_iter(filled).join("; "))
    }

    fn cells(&self) -> [String; 11] {
        // Without those of a few viewers, such as the messages themselves.
        let kinds = self.requests.iter().filter(|(_, each)| **each >= 0.005);
        let kinds = kinds.map(|(ask, each)| format!("{ask:?} {each:.2}"));
        let errors = self.errors.iter();
        let errors = errors.map(|(error, count)| format!("{error} {count}"));
        [
            format!("{} {}", thousands(self.viewers as f64), self.phase.name()),
            format!("{:.1}", self.seconds),
            format!("{:.1} / {:.1}", self.node_seconds, self.generator_seconds),
            format!("{:.1}", self.node_micros),
            self.ratio
                .map_or_else(String::new, |ratio| format!("{ratio:.2}")),
            format!(
                "{} / {}",
                thousands(self.bytes_down),
                thousands(self.bytes_up)
            ),
            format!("{:.2}", self.requests.values().sum::<f64>()),
            Vec::from_iter(kinds).join(", "),
            Vec::from_iter(errors).join(", "),
            mib(self.memory),
            self.limit.name().to_owned(),
        ]
    }
}

impl Report {
    pub(super) fn new(machine: Machine, version: String) -> Self {
        Self {
            machine,
            version,
            rows: Vec::new(),
            problem: None,
        }
    }

    /// Computes the ratio of a row, and keeps the row. Returns its line.
    pub(super) fn add(&mut self, mut row: Row) -> String {
        let base = match row.phase {
            Phase::Listen => None,
            phase if phase.is_chat() => self.row(row.viewers, Phase::Listen),
            phase => self.rows.iter().find(|other| other.phase == phase),
        };
        row.ratio = base.map(|base| row.node_micros / base.node_micros);
        let line = row.line();
        self.rows.push(row);
        line
    }

    fn row(&self, viewers: usize, phase: Phase) -> Option<&Row> {
        let mut rows = self.rows.iter();
        rows.rfind(|row| row.viewers == viewers && row.phase == phase)
    }

    /// Prints the measured figures that have a target.
    fn print_targets(&self) {
        let [few, some, many] = TARGET_VIEWERS;
        let [arrive, chat, back, announced, restart] = [
            Phase::Arrive,
            Phase::Chat,
            Phase::Return,
            Phase::Announcement,
            Phase::Restart,
        ]
        .map(|phase| self.row(many, phase));
        let requests = |row: &Row| row.requests.values().sum::<f64>();
        let marks = |row: &Row| row.requests.get(&Ask::MarkRead).copied().unwrap_or(0.0);
        let others = |row: &Row| {
            let kinds = row.requests.iter();
            let kinds = kinds.filter(|(ask, _)| !matches!(ask, Ask::MarkRead | Ask::Send));
            kinds.fold(0.0, |sum: f64, (_, each)| sum + *each)
        };
        let bytes = self.row(some, Phase::Arrive).map(|row| row.bytes_down);
        let growth = arrive.zip(self.row(few, Phase::Arrive));
        let growth = growth.map(|(large, small)| large.node_micros / small.node_micros);
        for (what, figure, target) in [
            (
                "Requests for a message, without read marks",
                chat.map(others),
                0.0,
            ),
            ("Read marks for a message", chat.map(marks), 0.2),
            ("Requests at an arrival", arrive.map(requests), 8.0),
            ("Requests at a return", back.map(requests), 4.0),
            ("Bytes down at an arrival among 3,000", bytes, 15_000.0),
            (
                "A delivery over listening",
                chat.and_then(|row| row.ratio),
                2.5,
            ),
            (
                "The same with an announcement",
                announced.and_then(|row| row.ratio),
                2.5,
            ),
            ("An arrival over one among 1,000", growth, 1.3),
            ("Seconds of a restart", restart.map(|row| row.seconds), 30.0),
        ] {
            if let Some(figure) = figure {
                println!("{what}: {}", at_most(figure, target));
            }
        }
    }
}

/// Prints the whole report.
pub(super) fn print(report: &Report) {
    let machine = &report.machine;
    println!(
        "{}, {} cores, Linux {}; folkmoot {}, WebSocket over TLS",
        machine.cpu, machine.cores, machine.kernel, report.version
    );
    let mut table = titled(&TITLES);
    for row in &report.rows {
        table.add_row(row.cells());
    }
    align(&mut table);
    println!("{table}");
    println!("Chats: for each delivery, with the ratio to listening.");
    println!("Other phases: for each viewer, with the ratio to the first number of viewers.");
    report.print_targets();
    if report.rows.iter().any(|row| row.usage.others > NOISE) {
        println!("Other programs used these cores: the figures are doubtful.");
    }
    if report.problem.is_none() {
        println!("Every viewer received every message once and in order.");
    }
}
