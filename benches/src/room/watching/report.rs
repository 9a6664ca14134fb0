//! The results of a run with watchers, and the counts at which it fails.

#[cfg(test)]
mod tests;

use serde::Serialize;

use crate::machine::{Machine, Usage};
use crate::table::{NOISE, align, mib, thousands, titled};

/// How far the number of viewers may be off, in percent.
const VIEWERS_OFF: u64 = 2;
/// Signals may be lost, but a run that loses more would not measure their cost.
const LEAST_SHARE: f64 = 0.95;

const TITLES: [&str; 11] = [
    "phase",
    "seconds",
    "% of a core: nodes / generator",
    "node µs",
    "frames: mean / most",
    "requests",
    "connections",
    "messages / entries / commits",
    "viewers shown",
    "taps that arrived",
    "memory: nodes / generator",
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Phase {
    /// All watchers connect, and read the newest messages.
    Arrive,
    /// Nothing happens, and the watchers learn their number.
    Count,
    /// The members chat.
    Chat,
    /// The members chat, and each watcher taps a heart once a second.
    Tap,
}

impl Phase {
    pub(super) const ALL: [Self; 4] = [Self::Arrive, Self::Count, Self::Chat, Self::Tap];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Arrive => "arrive",
            Self::Count => "count",
            Self::Chat => "chat",
            Self::Tap => "tap",
        }
    }
}

/// The whole report.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    pub(super) machine: Machine,
    pub(super) version: String,
    pub(super) watchers: usize,
    pub(super) regions: usize,
    pub(super) rows: Vec<Row>,
    /// Why the run fails.
    pub(super) problems: Vec<String>,
}

/// One phase.
#[derive(Debug, Serialize)]
pub(super) struct Row {
    pub(super) phase: Phase,
    #[serde(flatten)]
    pub(super) window: Window,
    pub(super) messages: u64,
    /// The growth of the group's log.
    pub(super) entries: u64,
    pub(super) commits: u64,
    pub(super) taps: u64,
    pub(super) hearts: Option<Hearts>,
    pub(super) dropped_frames: u64,
    /// At the end, in bytes.
    pub(super) node_memory: u64,
    pub(super) generator_memory: u64,
}

/// The measured part of a phase. Processor time, frames and requests are for one watcher and one
/// second, or for one arrival.
#[derive(Debug, Serialize)]
pub(super) struct Window {
    pub(super) seconds: f64,
    pub(super) usage: Usage,
    /// Of all nodes together.
    pub(super) node_micros: f64,
    /// Pushes and answers.
    pub(super) frames: f64,
    /// Of the watcher that got the most.
    pub(super) most_frames: f64,
    pub(super) requests: f64,
    /// New ones, of all watchers together.
    pub(super) connections: u64,
    pub(super) viewers: Viewers,
}

/// The extremes of the number of viewers that the watchers show.
#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct Viewers {
    pub(super) fewest: u64,
    pub(super) most: u64,
}

/// The taps that reached the watchers.
#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct Hearts {
    /// The mean of all watchers, from 0 to 1.
    pub(super) share: f64,
    pub(super) fewest: u64,
    pub(super) most: u64,
}

impl Row {
    /// The counts that miss their targets. Times never do.
    pub(super) fn misses(&self, watchers: usize, max_frames: u32) -> Vec<String> {
        let (messages, entries, commits) = (self.messages, self.entries, self.commits);
        let frames = self.window.most_frames;
        let (Viewers { fewest, most }, watchers) = (self.window.viewers, watchers as u64);
        let off = fewest.abs_diff(watchers).max(most.abs_diff(watchers));
        let has_arrived = self.phase != Phase::Arrive;
        let mut misses = Vec::new();
        if entries != messages || commits > messages {
            misses.push(format!(
                "{messages} messages, but {entries} entries and {commits} commits"
            ));
        }
        if has_arrived && frames > f64::from(max_frames) {
            misses.push(format!(
                "a watcher got {frames:.2} frames a second, and may get {max_frames}"
            ));
        }
        if has_arrived && off * 100 > watchers * VIEWERS_OFF {
            misses.push(format!(
                "{watchers} watchers show {fewest} to {most} viewers"
            ));
        }
        if let Some(hearts) = self.hearts
            && (hearts.share < LEAST_SHARE || hearts.most > self.taps)
        {
            misses.push(format!(
                "the watchers got {} to {} of {} taps, and the nodes dropped {} frames",
                hearts.fewest, hearts.most, self.taps, self.dropped_frames
            ));
        }
        let named = |miss: &String| format!("{}: {miss}", self.phase.name());
        misses.iter().map(named).collect()
    }

    fn cells(&self) -> [String; 11] {
        let window = &self.window;
        let share = |hearts: Hearts| format!("{:.2} %", hearts.share * 100.0);
        [
            self.phase.name().to_owned(),
            format!("{:.1}", window.seconds),
            format!("{:.0} / {:.0}", window.usage.server, window.usage.generator),
            format!("{:.1}", window.node_micros),
            format!("{:.2} / {:.2}", window.frames, window.most_frames),
            format!("{:.2}", window.requests),
            thousands(window.connections as f64),
            format!("{} / {} / {}", self.messages, self.entries, self.commits),
            format!("{} to {}", window.viewers.fewest, window.viewers.most),
            self.hearts.map_or_else(String::new, share),
            format!("{} / {}", mib(self.node_memory), mib(self.generator_memory)),
        ]
    }
}

/// Prints the whole report, except its problems.
pub(super) fn print(report: &Report) {
    let machine = &report.machine;
    println!(
        "{}, {} cores, Linux {}; folkmoot {}, WebSocket over TLS; visitors: {}, regions: {}",
        machine.cpu, machine.cores, machine.kernel, report.version, report.watchers, report.regions
    );
    let mut table = titled(&TITLES);
    for row in &report.rows {
        table.add_row(row.cells());
    }
    align(&mut table);
    println!("{table}");
    println!("Node µs, frames and requests: for each arrival, or for each watcher and second.");
    if report
        .rows
        .iter()
        .any(|row| row.window.usage.others > NOISE)
    {
        println!("Other programs used these cores: the figures are doubtful.");
    }
    if report.problems.is_empty() {
        println!("Every watcher received every message once and in order.");
    }
}
