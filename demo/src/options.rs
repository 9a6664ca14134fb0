//! The flags of `folkmoot demo`.

use std::collections::HashSet;
use std::path::PathBuf;

use anyhow::{Context, bail};
use clap::builder::RangedU64ValueParser;
use clap::{ArgAction, ArgMatches, Args, Command, FromArgMatches, value_parser};
use folkmoot_wire::limits;

use super::replay::Log;
use super::{irc, regions};

/// Largest number of nodes per region.
const PER_REGION_MAX: u64 = 8;

/// Describes the command `folkmoot demo`.
#[must_use]
pub fn command() -> Command {
    Options::augment_args(Command::new("demo"))
}

/// Start several regions on this machine, replay a chat log in them, and show a web page
#[derive(Debug, Args)]
#[group(skip)]
#[command(
    long_about = "Starts several regions as real processes on this machine, with the network \
    delays of real regions between them, and replays logs of a real chat channel. Each log becomes \
    a group, and each speaker becomes a user in one region; half of the users connect over QUIC \
    and half over WebSocket. Prints the address of a web page with one pane per region. If you \
    kill a node, the demo starts it again. Ctrl-C stops everything and deletes all temporary \
    files."
)]
pub(super) struct Options {
    /// Do not serve the web page
    #[arg(long)]
    pub(super) headless: bool,
    /// Number of regions
    #[arg(long, value_name = "N", default_value = "3")]
    #[arg(value_parser = count_up_to(regions::NAMES.len() as u64))]
    pub(super) regions: usize,
    /// Number of nodes in each region
    #[arg(long = "nodes-per-region", value_name = "M", default_value = "1")]
    #[arg(value_parser = count_up_to(PER_REGION_MAX))]
    pub(super) per_region: usize,
    /// Logs to replay, each as a group [default: a built-in log]
    #[arg(long = "replay", value_name = "FILE", num_args = 1.., action = ArgAction::Set)]
    pub(super) files: Vec<PathBuf>,
    #[arg(long, value_name = "DIR", requires = "exit")]
    #[arg(help = "With --exit: write the log of each group in each region to \
        DIR/<region>/<group>.jsonl, and a report to DIR/report.json")]
    pub(super) export: Option<PathBuf>,
    /// Stop after the replay and check the logs of all regions. The exit code is 0 only if they are
    /// complete and equal
    #[arg(long)]
    pub(super) exit: bool,
    /// Let speakers send at the same time instead of line by line
    #[arg(long)]
    pub(super) pipelined: bool,
    /// Factor for the delays between regions; 0: no delays
    #[arg(long, value_name = "SCALE", default_value = "1")]
    pub(super) wan: f64,
    /// Folder for the data and the logs of the nodes, which the demo then keeps [default: a
    /// temporary folder]
    #[arg(long, value_name = "DIR")]
    pub(super) data: Option<PathBuf>,
    /// Port of the web page; 0: any free port
    #[arg(long, default_value = "0")]
    pub(super) port: u16,
    /// Number of shards in each region
    #[arg(long, value_name = "N", default_value = "1")]
    #[arg(value_parser = value_parser!(u32).range(1..=64))]
    pub(super) shards: u32,
    /// Also create a group with this many members, some of whom chat [default: no such group]
    #[arg(long, value_name = "N")]
    #[arg(value_parser = value_parser!(u32).range(1..=i64::from(limits::MEMBER_CAP_MAX)))]
    pub(super) members: Option<u32>,
    /// Internal: run as a node of the demo whose process id is PID
    #[arg(long, value_name = "PID", hide = true)]
    pub(super) as_node: Option<u32>,
    #[arg(value_name = None, last = true, num_args = 0.., hide = true)]
    pub(super) node: Vec<String>,
}

fn count_up_to(most: u64) -> RangedU64ValueParser<usize> {
    RangedU64ValueParser::new().range(1..=most)
}

impl Options {
    pub(super) fn of(args: &ArgMatches) -> anyhow::Result<Self> {
        let options = Self::from_arg_matches(args)?;
        if !(0.0..=20.0).contains(&options.wan) {
            bail!("--wan must be a number from 0 to 20");
        }
        Ok(options)
    }

    /// Messages for the large group, from the built-in log.
    pub(super) fn lines() -> Vec<String> {
        let said = irc::events(irc::BUILT_IN).filter_map(|event| match event {
            irc::Event::Message { text, .. } if !text.is_empty() => Some(text),
            _ => None,
        });
        said.collect()
    }

    /// Reads the logs to replay.
    pub(super) fn logs(&self) -> anyhow::Result<Vec<Log>> {
        if self.files.is_empty() {
            return Ok(vec![Log::of(irc::BUILT_IN_NAME.to_owned(), irc::BUILT_IN)]);
        }
        let mut names = HashSet::new();
        let mut logs = Vec::new();
        for file in &self.files {
            let bytes =
                std::fs::read(file).with_context(|| format!("reading {}", file.display()))?;
            let stem = file.file_stem().unwrap_or(file.as_os_str());
            let stem = stem.to_string_lossy().into_owned();
            let mut name = stem.clone();
            for number in 2.. {
                if names.insert(name.clone()) {
                    break;
                }
                name = format!("{stem}-{number}");
            }
            logs.push(Log::of(name, &bytes));
        }
        Ok(logs)
    }
}

#[cfg(test)]
mod tests;
