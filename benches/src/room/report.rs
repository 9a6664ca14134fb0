//! The results, for the table and for JSON.

use std::collections::BTreeMap;
use std::time::Duration;

use clap::ValueEnum;
use serde::Serialize;

use super::mix::{Ask, Mix};
use super::viewer::Tally;
use crate::machine::{Limit, Machine, Usage};
use crate::table::{NOISE, align, mib, thousands, titled};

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
    /// The node restarts during the chat, and all come back at once
    Restart,
}

impl Phase {
    pub(super) fn name(self) -> String {
        let value = self.to_possible_value();
        value.map_or_else(String::new, |value| value.get_name().to_owned())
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
    mix: Mix,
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
    node_micros: f64,
    /// `node_micros` of a chat over those of listening; of another phase, over those of the same
    /// phase with the first number of viewers.
    ratio: f64,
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
        node_time: Duration,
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
        Self {
            viewers,
            phase,
            messages,
            seconds: time.as_secs_f64(),
            node_micros: node_time.as_secs_f64() * 1e6 / units,
            ratio: 1.0,
            bytes_down: each(tally.bytes_down),
            bytes_up: each(tally.bytes_up),
            requests: requests.map(|(ask, sum)| (ask, each(sum))).collect(),
            errors: tally.errors,
            memory,
            usage,
            limit: Limit::of(&usage),
        }
    }

    fn cells(&self) -> [String; 10] {
        // Without those of a few viewers, such as the messages themselves.
        let kinds = self.requests.iter().filter(|(_, each)| **each >= 0.005);
        let kinds = kinds.map(|(ask, each)| format!("{ask:?} {each:.2}"));
        let errors = self.errors.iter();
        let errors = errors.map(|(error, count)| format!("{error} {count}"));
        [
            format!("{} {}", thousands(self.viewers as f64), self.phase.name()),
            format!("{:.1}", self.seconds),
            thousands(self.node_micros),
            format!("{:.2}", self.ratio),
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
    pub(super) fn new(machine: Machine, version: String, mix: Mix) -> Self {
        Self {
            machine,
            version,
            mix,
            rows: Vec::new(),
            problem: None,
        }
    }

    pub(super) fn add(&mut self, mut row: Row) {
        let mut rows = self.rows.iter();
        let base = match row.phase {
            Phase::Listen => None,
            phase if phase.is_chat() => rows.rfind(|other| other.phase == Phase::Listen),
            phase => rows.find(|other| other.phase == phase),
        };
        if let Some(base) = base {
            row.ratio = row.node_micros / base.node_micros;
        }
        self.rows.push(row);
    }
}

/// Prints the whole report.
pub(super) fn print(report: &Report) {
    let machine = &report.machine;
    println!(
        "{}, {} cores, Linux {}; folkmoot {}, WebSocket over TLS",
        machine.cpu, machine.cores, machine.kernel, report.version
    );
    let mut table = titled(&[
        "viewers, phase",
        "seconds",
        "node µs",
        "ratio",
        "bytes down / up",
        "requests",
        "by kind",
        "errors of all",
        "node memory",
        "full core",
    ]);
    for row in &report.rows {
        table.add_row(row.cells());
    }
    align(&mut table);
    println!("{table}");
    println!("Chats: for each delivery, with the ratio to listening.");
    println!("Other phases: for each viewer, with the ratio to the first number of viewers.");
    if report.rows.iter().any(|row| row.usage.others > NOISE) {
        println!("Other programs used these cores: the figures are doubtful.");
    }
    if report.problem.is_none() {
        println!("Every viewer received every message once and in order.");
    }
}
