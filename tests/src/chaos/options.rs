//! The options of a run.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, bail};
use clap::Parser;

use super::faults::{KINDS, Kind};
use super::layout::Layout;

/// The usual number of messages in a second.
const RATE: u32 = 36;

/// Breaks a cluster of nine real nodes in every way, while real clients use it, and
/// reports whether messages were lost, duplicated or reordered
#[derive(Debug, Clone, Parser)]
#[command(name = "folkmoot-chaos")]
pub struct Options {
    /// Seconds during which faults are injected
    #[arg(long, default_value_t = 600)]
    pub seconds: u64,
    /// Seed for the faults [default: a new one each time]
    #[arg(long)]
    pub seed: Option<u64>,
    /// Print the report as JSON
    #[arg(long)]
    pub json: bool,
    /// Keep the report, the nodes' logs and the groups' logs in this folder
    #[arg(long, value_name = "DIR")]
    pub report: Option<PathBuf>,
    /// Inject only these faults
    #[arg(long, value_delimiter = ',', value_name = "KINDS")]
    pub faults: Vec<Kind>,
    /// The node to test [default: the one built beside this]
    #[arg(long, value_name = "PATH")]
    pub node: Option<PathBuf>,
    /// A newer build of the node, to which the first rolling restart upgrades the cluster
    /// [default: a copy that reports another version, and back]
    #[arg(long, value_name = "PATH")]
    pub next: Option<PathBuf>,
    /// Logs to replay: a file, or a folder of *.txt
    #[arg(long, value_name = "PATH")]
    pub logs: Option<PathBuf>,
    /// Check that a webhook, NATS and Kafka receive all events, although they are stopped and cut
    /// off too. Replays no logs
    #[arg(long)]
    pub events: bool,
    /// Run three nodes with default settings instead, in this many regions: 1 or 3. Replays no
    /// logs, because the default rate limits would hold them up
    #[arg(long, value_name = "REGIONS")]
    pub defaults: Option<usize>,
    /// Messages that all publishers together send in a second
    #[arg(long, default_value_t = RATE)]
    pub rate: u32,
    /// Multiplies the delays between regions
    #[arg(long, default_value_t = 0.2)]
    pub wan: f64,
}

impl Options {
    /// Checks the options.
    ///
    /// # Errors
    /// If an option is out of range.
    pub fn check(&self) -> anyhow::Result<()> {
        if !(0.0..=20.0).contains(&self.wan) {
            bail!("--wan must be a number from 0 to 20");
        }
        if !(1..=10_000).contains(&self.rate) {
            bail!("--rate must be between 1 and 10000");
        }
        if !(1..=86_400).contains(&self.seconds) {
            bail!("--seconds must be between 1 and 86400");
        }
        if self
            .defaults
            .is_some_and(|regions| regions != 1 && regions != 3)
        {
            bail!("--defaults must be 1 or 3");
        }
        if self.kinds().is_empty() {
            bail!("these faults need several regions");
        }
        Ok(())
    }

    /// The nodes of the run.
    #[must_use]
    pub fn layout(&self) -> Layout {
        self.defaults
            .map_or(Layout::NINE_NODES, Layout::three_nodes)
    }

    /// The time during which faults are injected.
    #[must_use]
    pub fn time(&self) -> Duration {
        Duration::from_secs(self.seconds)
    }

    /// The command that repeats the run with this seed.
    #[must_use]
    pub fn again(&self, seed: u64) -> String {
        let mut words = format!(
            "--seed {seed} --seconds {} --wan {}",
            self.seconds, self.wan
        );
        if self.events {
            words.push_str(" --events");
        }
        if let Some(regions) = self.defaults {
            words.push_str(&format!(" --defaults {regions}"));
        }
        if self.rate != RATE {
            words.push_str(&format!(" --rate {}", self.rate));
        }
        if !self.faults.is_empty() {
            let names: Vec<String> = self.faults.iter().map(Kind::to_string).collect();
            words.push_str(&format!(" --faults {}", names.join(",")));
        }
        let paths = [
            ("--node", &self.node),
            ("--next", &self.next),
            ("--logs", &self.logs),
        ];
        for (flag, path) in paths {
            if let Some(path) = path {
                words.push_str(&format!(" {flag} {}", path.display()));
            }
        }
        format!("make chaos CHAOS='{words}'")
    }

    /// The kinds of faults that were chosen, and that the layout allows.
    #[must_use]
    pub fn kinds(&self) -> Vec<Kind> {
        let mut kinds = match self.faults.is_empty() {
            true => KINDS.iter().map(|(kind, _)| *kind).collect(),
            false => self.faults.clone(),
        };
        kinds.retain(|kind| self.layout().regions > 1 || !kind.needs_regions());
        kinds
    }

    /// The binary of the node.
    ///
    /// # Errors
    /// If it is missing.
    pub fn binary(&self) -> anyhow::Result<PathBuf> {
        let path = match &self.node {
            Some(path) => path.clone(),
            None => std::env::current_exe()?.with_file_name("folkmoot-under-test"),
        };
        let path = std::path::absolute(&path)?;
        if !path.is_file() {
            bail!(
                "there is no node at {}: build it, or name one with --node",
                path.display()
            );
        }
        Ok(path)
    }

    /// The folder with the logs.
    ///
    /// # Errors
    /// If it is missing.
    pub fn library(&self) -> anyhow::Result<PathBuf> {
        let path = self.logs.clone().unwrap_or_else(bundled);
        std::fs::canonicalize(&path).with_context(|| path.display().to_string())
    }
}

/// The logs of the repository: in the package that cargo runs, else in the current
/// folder. Not the folder of the build, because several checkouts may share one build.
fn bundled() -> PathBuf {
    match std::env::var_os("CARGO_MANIFEST_DIR") {
        Some(package) => PathBuf::from(package).join("../demo/irc"),
        None => PathBuf::from("demo/irc"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_for_a_repetition_gives_the_same_run() {
        let asked = Options::parse_from([
            "folkmoot-chaos",
            "--seconds=30",
            "--wan=1.5",
            "--faults=kill,deaf",
            "--events",
            "--defaults=3",
            "--rate=200",
            "--logs=some/logs",
            "--next=other/folkmoot",
        ]);
        let again = asked.again(7);
        let words = again.strip_prefix("make chaos CHAOS='");
        let words = words.and_then(|words| words.strip_suffix('\''));
        let words = words.expect("a command of make").split(' ');
        let then = Options::parse_from(["folkmoot-chaos"].into_iter().chain(words));
        let expected = Options {
            seed: Some(7),
            ..asked
        };
        assert_eq!(format!("{then:?}"), format!("{expected:?}"));
    }
}
