//! `folkmoot-bench room`: what a large group costs one node if its viewers do what the web app does.
//!
//! A [`viewer`] decides what to send, according to its [`mix`], and a [`seat`] connects it to the
//! node of the [`venue`]. [`phases`] leads all viewers through a run.

mod agenda;
mod mix;
mod phases;
mod report;
mod seat;
mod timeline;
mod venue;
mod viewer;
mod writers;

use std::sync::Arc;

use anyhow::{Context, bail, ensure};
use clap::ValueEnum;

use crate::crowd::{check_open_files, gathered};
use crate::flags::Common;
use crate::machine::{Cores, Machine};
use crate::peer::{self, Peer};
use crate::progress::Progress;
use crate::run::{self, Clean};
use mix::{Mix, Script};
use phases::Room;
use report::{Phase, Report};
use venue::Venue;

/// Flags of `folkmoot-bench room`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Viewers, one WebSocket each. Each number gets a new node
    #[arg(long, value_delimiter = ',', default_value = "1000,3000,10000")]
    viewers: Vec<usize>,
    /// The client that the viewers imitate
    #[arg(long, value_enum, default_value_t = Mix::App)]
    mix: Mix,
    /// Seconds of each chat
    #[arg(long, default_value_t = 10)]
    seconds: u32,
    /// How often the announcement is rewritten
    #[arg(long, default_value_t = 10)]
    rewrites: u32,
    /// Percent of the viewers that read nothing during a chat, and catch up after it
    #[arg(long, default_value_t = 0)]
    slow: usize,
    /// At one message a second, hold the next one back until all viewers have their answers. If a
    /// node cannot keep up, viewers otherwise ask once for several messages
    #[arg(long)]
    patient: bool,
    /// End after this phase
    #[arg(long, value_enum, default_value_t = Phase::Restart)]
    last: Phase,
    #[command(flatten)]
    common: Common,
}

impl Options {
    fn check(&self) -> anyhow::Result<()> {
        for viewers in &self.viewers {
            ensure!(
                (200..=20_000).contains(viewers),
                "--viewers must be between 200 and 20000: in smaller groups, apps send other requests"
            );
            check_open_files(*viewers)?;
        }
        ensure!(
            (1..=60).contains(&self.seconds),
            "--seconds must be between 1 and 60"
        );
        ensure!(
            (1..=1_000).contains(&self.rewrites),
            "--rewrites must be between 1 and 1000"
        );
        ensure!(self.slow <= 90, "--slow must be at most 90 percent");
        Ok(())
    }

    fn phases(&self) -> Vec<Phase> {
        let all = Phase::value_variants().iter().copied();
        all.filter(|phase| *phase <= self.last).collect()
    }
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    let measure = async |cores| measure(options, cores).await;
    let report = run::printed(options.common.json, measure, report::print)?;
    match report.problem {
        Some(problem) => bail!("{problem}"),
        None => Ok(()),
    }
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    options.check()?;
    let script = Arc::new(Script::of(options.mix)?);
    let mut product = peer::Folkmoot::new(options.common.folkmoot.clone())?;
    let version = product.prepare().await?;
    let folder = run::folder(options.common.data.as_deref())?;
    let setup = peer::Setup::of_one(folder.path().join("server"), cores.server);
    let mut report = Report::new(Machine::here(&cores, folder.path()), version, options.mix);
    let progress = Progress::show(options.viewers.len() * options.phases().len());
    let all = async {
        for &viewers in &options.viewers {
            std::fs::create_dir(&setup.folder)?;
            let _clean = Clean(&setup.folder);
            progress.says(&format!("{viewers} users join"));
            let venue = gathered(Venue::open(&product, &setup, viewers)).await?;
            let mut room = Room::new(options, cores, venue, &script, viewers)?;
            for phase in options.phases() {
                let name = format!("{viewers} viewers, {}", phase.name());
                progress.step(&name);
                report.add(room.play(phase).await.context(name)?);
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
