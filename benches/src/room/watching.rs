//! `folkmoot-bench room --watchers`: visitors with the Rust SDK watch a group, and tap hearts.
//!
//! They are visitors, whose token names the group and no user. A user would cost commits at the
//! first connection, with or without watching.

mod crowd;
mod report;
mod stage;

use std::time::Duration;

use anyhow::{Context, ensure};
use folkmoot_demo::regions;
use folkmoot_demo::supervisor::{Plan, Supervisor};
use folkmoot_demo::wan::Wan;
use tokio::time::{Instant, sleep};

use super::timeline::FIRST_PAGE;
use crate::crowd::check_open_files;
use crate::flags::Common;
use crate::machine::{Cores, Machine, Memory, Meter};
use crate::peer::{self, Peer};
use crate::progress::Progress;
use crate::run;
use crowd::Crowd;
use report::{Phase, Report, Row, Window};
use stage::{MESSAGE_EVERY_SECONDS, Stage};

/// The nodes call nothing outside this machine, and stop at once.
const FLAGS: [&str; 4] = [
    "--log=warn",
    "--acme=off",
    "--calls=off",
    "--leave-seconds=0",
];
/// After the last arrival, the number of viewers has this time to become right.
const COUNTED_WITHIN: Duration = Duration::from_secs(10);
/// The load begins earlier than its measurement, because the first signals take a moment.
const WARM_UP_SECONDS: u32 = 2;

/// Flags of a run with watchers.
#[derive(Debug, Clone, Copy, clap::Args)]
pub(super) struct Audience {
    /// Instead of viewers: this many visitors watch the group with the Rust SDK, and each taps a
    /// heart once a second. Each takes about 1 MB of memory
    #[arg(long, conflicts_with_all = ["viewers", "phases", "targets", "rewrites", "slow", "patient"])]
    pub(super) watchers: Option<usize>,
    /// Regions of the watchers, with one node each and wide-area delays between them
    #[arg(long, default_value_t = 1, requires = "watchers")]
    regions: usize,
    /// The run fails if a watcher gets more frames in a second. All count: signals, messages, and
    /// the answers to its heartbeats
    #[arg(long, default_value_t = 5, requires = "watchers")]
    max_frames: u32,
}

/// Measures and prints. Each chat takes `seconds`.
pub(super) fn run(audience: Audience, seconds: u32, common: &Common) -> anyhow::Result<()> {
    folkmoot_ops::open_files::raise()?;
    let report = run::until_interrupted(measure(audience, seconds, common))?;
    match common.json {
        true => println!("{}", serde_json::to_string_pretty(&report)?),
        false => report::print(&report),
    }
    let problems = report.problems.join("; ");
    ensure!(problems.is_empty(), "{problems}");
    Ok(())
}

async fn measure(audience: Audience, seconds: u32, common: &Common) -> anyhow::Result<Report> {
    let (watchers, most_regions) = (audience.watchers.unwrap_or(0), regions::NAMES.len());
    ensure!(
        (1..=20_000).contains(&watchers),
        "--watchers must be between 1 and 20000"
    );
    ensure!(
        (1..=most_regions).contains(&audience.regions),
        "--regions must be between 1 and {most_regions}"
    );
    check_open_files(watchers)?;
    let mut product = peer::Folkmoot::new(common.folkmoot.clone())?;
    let version = product.prepare().await?;
    let folder = run::folder(common.data.as_deref())?;
    let cores = Cores::choose()?;
    // The nodes, the watchers and the delays between the regions share all cores.
    let unpinned = Cores {
        server: None,
        generator: None,
        ..cores
    };
    let mut report = Report {
        machine: Machine::here(&unpinned, folder.path()),
        version,
        watchers,
        regions: audience.regions,
        rows: Vec::new(),
        problems: Vec::new(),
    };
    let plan = Plan {
        program: product.program().to_owned(),
        regions: audience.regions,
        per_region: 1,
        shards: 1,
        folder: folder.path().to_owned(),
        flags: Vec::from(FLAGS.map(str::to_owned)),
    };
    let wan = Wan::new(audience.regions, 1.0);
    let (mut supervisor, cluster) = Supervisor::start(&plan, &wan).await?;
    let pids = supervisor.pids();
    let all = async {
        let progress = Progress::show(Phase::ALL.len());
        let mut show = Show {
            stage: Stage::open(cluster).await.context("preparing the group")?,
            crowd: Crowd::new(watchers)?,
            pids,
            cores,
            seconds,
            said: FIRST_PAGE as usize,
        };
        for phase in Phase::ALL {
            progress.step(phase.name());
            let row = show.play(phase).await.context(phase.name())?;
            let misses = row.misses(watchers, audience.max_frames);
            report.problems.extend(misses);
            report.rows.push(row);
        }
        anyhow::Ok(())
    };
    let failure = tokio::select! {
        biased;
        error = supervisor.watch() => Some(error),
        played = all => played.err(),
    };
    // Print the figures of the phases before a failure all the same.
    for error in [failure, supervisor.stop().await.err()]
        .into_iter()
        .flatten()
    {
        report.problems.push(format!("{error:#}"));
    }
    Ok(report)
}

/// The group and its watchers.
struct Show {
    stage: Stage,
    crowd: Crowd,
    pids: Vec<u32>,
    cores: Cores,
    seconds: u32,
    /// The messages so far.
    said: usize,
}

impl Show {
    /// Measures a phase. Fails unless all watchers get each message once and in order.
    async fn play(&mut self, phase: Phase) -> anyhow::Result<Row> {
        let span = WARM_UP_SECONDS + self.seconds;
        let chat = span.div_ceil(MESSAGE_EVERY_SECONDS) as usize;
        let (messages, taps_each) = match phase {
            Phase::Arrive | Phase::Count => (0, 0),
            Phase::Chat => (chat, 0),
            Phase::Tap => (chat, span),
        };
        let numbers = self.said..self.said + messages;
        self.said = numbers.end;
        let before = self.stage.totals().await?;
        let window = match phase {
            Phase::Arrive => {
                let arrival = self.crowd.arrive(&self.stage.entrances, self.said);
                self.metered(phase, arrival).await?
            }
            Phase::Count => self.metered(phase, wait(COUNTED_WITHIN)).await?,
            Phase::Chat | Phase::Tap => {
                let steady = async {
                    sleep(Duration::from_secs(WARM_UP_SECONDS.into())).await;
                    let time = Duration::from_secs(self.seconds.into());
                    self.metered(phase, wait(time)).await
                };
                let (chat, taps) = (self.stage.chat(numbers), self.crowd.tap(taps_each));
                tokio::try_join!(steady, chat, taps)?.0
            }
        };
        self.crowd.until_read(self.said).await?;
        let taps = u64::from(taps_each) * self.crowd.len() as u64;
        let hearts = match taps {
            0 => None,
            _ => Some(self.crowd.hearts_of(taps).await),
        };
        let after = self.stage.totals().await?;
        Ok(Row {
            phase,
            window,
            messages: messages as u64,
            entries: after.entries.abs_diff(before.entries),
            commits: after.commits.abs_diff(before.commits),
            taps,
            hearts,
            dropped_frames: after.dropped_frames.abs_diff(before.dropped_frames),
            node_memory: Memory::of(&self.pids)?.server,
            generator_memory: Memory::of(&[std::process::id()])?.server,
        })
    }

    /// Measures the processor time and the frames during `work`.
    async fn metered(
        &self,
        phase: Phase,
        work: impl Future<Output = anyhow::Result<()>>,
    ) -> anyhow::Result<Window> {
        let (began, before) = (Instant::now(), self.crowd.traffic());
        let meter = Meter::start(self.pids.clone(), self.cores)?;
        work.await?;
        let usage = meter.stop()?;
        let (seconds, after) = (began.elapsed().as_secs_f64(), self.crowd.traffic());
        let (mut received, mut most_received, mut sent, mut connections) = (0, 0, 0, 0);
        for (after, before) in after.iter().zip(&before) {
            let frames = after.received.saturating_sub(before.received);
            received += frames;
            most_received = frames.max(most_received);
            sent += after.sent.saturating_sub(before.sent);
            connections += after.connections.saturating_sub(before.connections);
        }
        let each = match phase {
            Phase::Arrive => 1.0,
            _ => seconds,
        };
        let all = each * self.crowd.len() as f64;
        Ok(Window {
            seconds,
            usage,
            node_micros: usage.server / 100.0 * seconds * 1e6 / all,
            frames: received as f64 / all,
            most_frames: most_received as f64 / each,
            requests: sent as f64 / all,
            connections,
            viewers: self.crowd.viewers(),
        })
    }
}

async fn wait(time: Duration) -> anyhow::Result<()> {
    sleep(time).await;
    Ok(())
}
