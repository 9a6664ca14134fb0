//! `folkmoot-bench room`: what a large group costs one node if its viewers do what the web app does.
//!
//! A [`viewer`] decides what to send, according to its [`mix`], and a [`seat`] connects it to the
//! node of the [`venue`]. [`phases`] leads all viewers through a run. [`costs`] measures the same
//! viewers for the plan of a cluster. [`watching`] measures visitors instead, who tap hearts.

mod agenda;
pub(crate) mod costs;
mod mix;
mod phases;
mod report;
mod seat;
mod timeline;
mod venue;
mod viewer;
mod watching;
mod writers;

use anyhow::{Context, bail, ensure};
use clap::ValueEnum;

use crate::crowd::{check_open_files, gathered};
use crate::flags::Common;
use crate::machine::{Cores, Machine};
use crate::peer::{self, Peer};
use crate::progress::Progress;
use crate::run::{self, Clean};
use phases::{Room, Shape};
use report::{Phase, Report, TARGET_VIEWERS};
use venue::Venue;
use watching::Audience;

/// Flags of `folkmoot-bench room`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Viewers, one WebSocket each. Each number gets a new node
    #[arg(long, value_delimiter = ',', default_value = "1000,3000,10000")]
    viewers: Vec<usize>,
    /// Only these phases, after the arrival and after those that they need [default: all]
    #[arg(long, value_enum, value_delimiter = ',')]
    phases: Vec<Phase>,
    /// Only what has a target, except the restart: arrivals of 1000, 3000 and 10000, and the chats
    /// and the return of 10000
    #[arg(long, conflicts_with_all = ["viewers", "phases"])]
    targets: bool,
    #[command(flatten)]
    shape: Shape,
    #[command(flatten)]
    audience: Audience,
    #[command(flatten)]
    common: Common,
}

impl Options {
    fn check(&self) -> anyhow::Result<()> {
        for (viewers, _) in &self.runs() {
            ensure!(
                (200..=20_000).contains(viewers),
                "--viewers must be between 200 and 20000: in smaller groups, apps send other requests"
            );
            check_open_files(*viewers)?;
        }
        ensure!(
            self.shape.rewrites <= 1_000,
            "--rewrites must be at most 1000"
        );
        ensure!(self.shape.slow <= 90, "--slow must be at most 90 percent");
        Ok(())
    }

    /// Each number of viewers with its phases.
    fn runs(&self) -> Vec<(usize, Vec<Phase>)> {
        if self.targets {
            let [few, some, many] = TARGET_VIEWERS;
            let chats = [Phase::Listen, Phase::Chat, Phase::Announcement];
            return vec![
                (few, with_needed(&[])),
                (some, with_needed(&[])),
                (many, with_needed(&chats)),
            ];
        }
        let phases = match self.phases.is_empty() {
            true => Phase::value_variants().to_vec(),
            false => with_needed(&self.phases),
        };
        let viewers = self.viewers.iter();
        viewers.map(|viewers| (*viewers, phases.clone())).collect()
    }
}

/// These phases and those that they need, in their order.
fn with_needed(wanted: &[Phase]) -> Vec<Phase> {
    let is_needed = |phase: Phase| wanted.iter().any(|one| one.needs() == Some(phase));
    let all = Phase::value_variants().iter().copied();
    all.filter(|phase| *phase == Phase::Arrive || wanted.contains(phase) || is_needed(*phase))
        .collect()
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    let seconds = options.shape.seconds;
    ensure!(
        (1..=60).contains(&seconds),
        "--seconds must be between 1 and 60"
    );
    if options.audience.watchers.is_some() {
        return watching::run(options.audience, seconds, &options.common);
    }
    let measure = async |cores| measure(options, cores).await;
    let report = run::printed(options.common.json, measure, report::print)?;
    match report.problem {
        Some(problem) => bail!("{problem}"),
        None => Ok(()),
    }
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    options.check()?;
    let runs = options.runs();
    let mut product = peer::Folkmoot::new(options.common.folkmoot.clone())?;
    let version = product.prepare().await?;
    let folder = run::folder(options.common.data.as_deref())?;
    let setup = peer::Setup::of_one(folder.path().join("server"), cores.server);
    let mut report = Report::new(Machine::here(&cores, folder.path()), version);
    let progress = Progress::show(runs.iter().map(|(_, phases)| phases.len()).sum());
    let all = async {
        for (viewers, phases) in runs {
            std::fs::create_dir(&setup.folder)?;
            let _clean = Clean(&setup.folder);
            progress.says(&format!("{viewers} users join"));
            let venue = gathered(Venue::open(&product, &setup, viewers, 1)).await?;
            let mut room = Room::new(options.shape, cores, venue, viewers)?;
            for phase in phases {
                let name = format!("{viewers} viewers, {}", phase.name());
                progress.step(&name);
                let row = room.play(phase).await.context(name)?;
                progress.note(&report.add(row));
            }
            room.close().await?;
        }
        anyhow::Ok(())
    };
    // The phases before a failure took minutes: print their figures all the same.
    let failure = all.await.err();
    report.problem = failure.map(|error| format!("{error:#}"));
    Ok(report)
}
