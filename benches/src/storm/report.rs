//! The results, for the table and for JSON.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_demo::regions;
use folkmoot_demo::replay::Quantiles;
use folkmoot_demo::report::{GroupReport, HeadReport};
use serde::Serialize;

use super::{Options, Played};
use crate::machine::Machine;
use crate::stats::Percentiles;

/// From this usage on, the generator's only thread counts as full, in percent.
const FULL: f64 = 90.0;

/// The whole report.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    pub(super) machine: Machine,
    pub(super) version: String,
    /// Whether all regions have the same log with all sent messages, and all listeners
    /// received each entry of it once.
    pub(super) ok: bool,
    pub(super) problems: Vec<String>,
    pub(super) lines: usize,
    /// Speed, as a multiple of the original.
    pub(super) speed: f64,
    /// The length of the replayed channel in seconds, without the nights.
    pub(super) channel_seconds: f64,
    /// From the first message until all listeners had the last one.
    pub(super) seconds: f64,
    /// Entries by kind. The group is large, so joins made none.
    pub(super) kinds: BTreeMap<String, u64>,
    pub(super) speakers: usize,
    pub(super) listeners: usize,
    /// Entries delivered to listeners.
    pub(super) deliveries: u64,
    pub(super) deliveries_per_second: f64,
    /// CPU of all nodes, for everything that they do.
    pub(super) cpu_seconds_per_million: f64,
    /// Shares of one core.
    pub(super) nodes_percent: f64,
    pub(super) generator_percent: f64,
    pub(super) others_percent: f64,
    /// Whether the generator's thread was full: then the delays include its own.
    pub(super) generator_is_the_limit: bool,
    /// Memory of all nodes at the end, in bytes.
    pub(super) memory: u64,
    /// From the time when a message was due to its commit.
    pub(super) due_to_commit: Vec<Quantiles>,
    /// From the time when a message was due to its delivery to an SDK client, in each region.
    pub(super) due_to_deliver: Vec<Quantiles>,
    pub(super) regions: Vec<Region>,
    /// The logs in the folders of the stopped nodes.
    pub(super) heads: BTreeMap<String, HeadReport>,
}

/// The deliveries to the listeners of a region.
#[derive(Debug, Serialize)]
pub(super) struct Region {
    pub(super) region: &'static str,
    pub(super) listeners: usize,
    pub(super) deliveries: u64,
    /// From the time when the home ordered an entry.
    pub(super) sequenced_to_delivered_ms: Percentiles,
    /// How often the edge reported a gap to a listener that was too slow.
    pub(super) gaps: u64,
    /// Deliveries that a listener had to fetch.
    pub(super) fetched: u64,
}

impl Report {
    pub(super) fn new(
        options: &Options,
        machine: Machine,
        version: String,
        played: &Played,
        held: GroupReport,
    ) -> Self {
        let Played {
            replay,
            people,
            usage,
            ..
        } = played;
        let tallies = people.hall.regions.iter().zip(&people.of_region);
        let regions: Vec<Region> = regions::NAMES
            .iter()
            .zip(tallies)
            .map(|(region, (tally, listeners))| {
                let tally = tally.lock();
                Region {
                    region,
                    listeners: *listeners,
                    deliveries: tally.deliveries,
                    sequenced_to_delivered_ms: Percentiles::of(&tally.delay),
                    gaps: tally.gaps,
                    fetched: tally.fetched,
                }
            })
            .collect();
        let deliveries: u64 = regions.iter().map(|region| region.deliveries).sum();
        let seconds = played.time.as_secs_f64();
        let channel = replay.groups.first().and_then(|group| group.due.last());
        let speakers = replay.groups.iter().map(|group| group.script.users.len());
        Self {
            machine,
            version,
            ok: played.problems.is_empty(),
            problems: played.problems.clone(),
            lines: held.lines,
            speed: options.speed,
            channel_seconds: channel.map_or(0.0, Duration::as_secs_f64),
            seconds,
            kinds: held.kinds,
            speakers: speakers.sum(),
            listeners: people.users.len(),
            deliveries,
            deliveries_per_second: deliveries as f64 / seconds,
            cpu_seconds_per_million: usage.server / 100.0 * seconds / (deliveries as f64 / 1e6),
            nodes_percent: usage.server,
            generator_percent: usage.generator,
            others_percent: usage.others,
            generator_is_the_limit: usage.generator >= FULL,
            memory: played.memory,
            due_to_commit: replay.send_to_commit(),
            due_to_deliver: replay.send_to_deliver(),
            regions,
            heads: held.heads,
        }
    }
}
