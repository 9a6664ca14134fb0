//! `folkmoot-bench calls`: what a forwarded packet costs, how long a viewer waits for the first
//! picture, and how much full calls delay the chat.

mod audience;

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, ensure};
use folkmoot_client::Group;
use hdrhistogram::Histogram;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use crate::flags::Common;
use crate::machine::{Cores, Machine, Meter, pin_this_thread};
use crate::peer::{self, Cluster, Peer};
use crate::progress::Progress;
use crate::run::{self, Clean};
use crate::stats::{Percentiles, Spread};
use audience::{Audience, Members, PICTURE_BITS, PICTURE_PACKETS};

/// The estimates of bandwidth, and the node's measure of its load, settle within this time.
const WARM_UP: Duration = Duration::from_secs(5);
/// The pause between two measured messages.
const PAUSE: Duration = Duration::from_millis(5);
/// The default of `calls_mbit`.
const NODE_MBIT: usize = 200;

/// Flags of `folkmoot-bench calls`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// People who watch
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u16).range(1..=490))]
    viewers: u16,
    /// Runs of each measurement
    #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u16).range(1..=100))]
    runs: u16,
    /// Seconds of each run
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=600))]
    seconds: u64,
    #[command(flatten)]
    common: Common,
}

/// The whole report.
#[derive(Debug, Serialize)]
struct Report {
    machine: Machine,
    viewers: u16,
    /// From the request for a seat to the first packet of a picture, for each viewer. Each comes at
    /// the worst moment: right after a key frame, which a camera sends at most twice a second.
    first_picture_ms: Spread,
    picture: Cost,
    picture_and_voice: Cost,
    commits: Commits,
}

#[derive(Debug, Serialize)]
struct Cost {
    /// The processor time of the whole node, for each packet that has reached a viewer.
    cpu_micros: Spread,
    /// The packets of the largest layer that have arrived, as a share of those that were sent.
    delivered: Spread,
}

/// Runs without and with pictures, in turns.
#[derive(Debug, Serialize)]
struct Commits {
    quiet_p99_ms: Spread,
    busy_p99_ms: Spread,
    ratio: Spread,
    /// What calls sent in the busy runs.
    mbit: Spread,
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    let cores = Cores::choose()?;
    folkmoot_ops::open_files::raise()?;
    let report = run::until_interrupted(Box::pin(measure(options, cores)))?;
    match options.common.json {
        true => println!("{}", serde_json::to_string_pretty(&report)?),
        false => print(&report),
    }
    Ok(())
}

fn print(report: &Report) {
    let line = |name: &str,
                Spread {
                    median, min, max, ..
                }: &Spread| {
        println!("{name:<44}{median:>8.2}  ({min:.2} to {max:.2})");
    };
    println!("{} viewers; medians, with their range", report.viewers);
    line("first picture, ms", &report.first_picture_ms);
    for (name, cost) in [
        ("a picture", &report.picture),
        ("with a voice", &report.picture_and_voice),
    ] {
        line(
            &format!("{name}: µs of CPU for each packet"),
            &cost.cpu_micros,
        );
        line(&format!("{name}: share delivered"), &cost.delivered);
    }
    let commits = &report.commits;
    line(
        "p99 of a commit without pictures, ms",
        &commits.quiet_p99_ms,
    );
    line(
        "p99 of a commit beside full calls, ms",
        &commits.busy_p99_ms,
    );
    line("their ratio", &commits.ratio);
    line(
        &format!("Mbit/s of these calls, of {NODE_MBIT}"),
        &commits.mbit,
    );
    if commits.mbit.median < 0.7 * NODE_MBIT as f64 {
        println!("the calls stayed below `calls_mbit`: they had too few viewers, or a full core");
    }
}

fn spread(runs: &[f64]) -> anyhow::Result<Spread> {
    Spread::of(runs).context("no run")
}

/// A new node in that folder, with its users.
async fn start_node(
    options: &Options,
    folder: &Path,
    core: Option<usize>,
) -> anyhow::Result<(Cluster, Members)> {
    let mut product = peer::Folkmoot::new(options.common.folkmoot.clone())?.with_shards(1);
    product.prepare().await?;
    std::fs::create_dir_all(folder)?;
    let setup = peer::Setup::of_one(folder.to_owned(), core);
    let cluster = Cluster::start(&product, &setup, Vec::new()).await?;
    let members = Members::connect(&cluster.nodes[0], options.viewers.into()).await?;
    Ok((cluster, members))
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let folder = run::folder(options.common.data.as_deref())?;
    let data = folder.path().join("servers");
    let _clean = Clean(&data);
    let progress = Progress::show(3);

    // This node is not pinned, because it gives calls half of its cores.
    progress.step("commits beside full calls");
    let (cluster, members) = start_node(options, &data.join("commits"), None).await?;
    let commits = commits(options, &members).await?;
    drop(members);
    cluster.stop().await?;

    cores.generator.map(pin_this_thread).transpose()?;
    let (cluster, members) = start_node(options, &data.join("packets"), cores.server).await?;
    let mut costs = Vec::new();
    let mut waits = Vec::new();
    for has_voice in [false, true] {
        progress.step("the cost of a packet");
        let mut audience = Audience::start(&members, 1, has_voice).await?;
        for _ in 0..options.viewers {
            waits.push(audience.add_viewer().await?.as_secs_f64() * 1_000.0);
        }
        costs.push(cost(options, &audience, &cluster, cores).await?);
    }
    cluster.stop().await?;
    Ok(Report {
        machine: Machine::here(&cores, folder.path()),
        viewers: options.viewers,
        first_picture_ms: spread(&waits)?,
        picture_and_voice: costs.pop().context("no run")?,
        picture: costs.pop().context("no run")?,
        commits,
    })
}

async fn cost(
    options: &Options,
    audience: &Audience<'_>,
    cluster: &Cluster,
    cores: Cores,
) -> anyhow::Result<Cost> {
    sleep(WARM_UP).await;
    let (mut micros, mut delivered) = (Vec::new(), Vec::new());
    for _ in 0..options.runs {
        let meter = Meter::start(cluster.pids(), cores)?;
        let (before, start) = (audience.received(), Instant::now());
        sleep(Duration::from_secs(options.seconds)).await;
        let (after, seconds) = (audience.received(), start.elapsed().as_secs_f64());
        let cpu_seconds = meter.stop()?.server / 100.0 * seconds;
        let packets = (after.packets - before.packets) as f64;
        ensure!(packets > 0.0, "no packet has arrived");
        micros.push(cpu_seconds * 1e6 / packets);
        let large = (after.large_packets - before.large_packets) as f64;
        delivered.push(large / (seconds * f64::from(options.viewers) * PICTURE_PACKETS));
    }
    Ok(Cost {
        cpu_micros: spread(&micros)?,
        delivered: spread(&delivered)?,
    })
}

/// The viewers want more pictures than the node may send, or all eight cameras.
async fn commits(options: &Options, members: &Members) -> anyhow::Result<Commits> {
    let viewers = usize::from(options.viewers);
    let cameras = (NODE_MBIT * 1_000_000).div_ceil(viewers * PICTURE_BITS);
    let mut audience = Audience::start(members, cameras.min(audience::CAMERAS), false).await?;
    for _ in 0..viewers {
        audience.add_idle_viewer().await?;
    }
    let chat = members.new_group().await?;
    let time = Duration::from_secs(options.seconds);
    let (mut quiet, mut busy, mut mbit) = (Vec::new(), Vec::new(), Vec::new());
    for _ in 0..options.runs {
        audience.switch_cameras(false);
        sleep(WARM_UP / 2).await;
        quiet.push(p99_of_commits(&chat, time).await?);
        audience.switch_cameras(true);
        sleep(WARM_UP).await;
        let (before, start) = (audience.received().discarded_bytes, Instant::now());
        busy.push(p99_of_commits(&chat, time).await?);
        let bytes = audience.received().discarded_bytes - before;
        mbit.push(bytes as f64 * 8e-6 / start.elapsed().as_secs_f64());
    }
    let (quiet_p99_ms, busy_p99_ms) = (spread(&quiet)?, spread(&busy)?);
    Ok(Commits {
        ratio: busy_p99_ms.over(&quiet_p99_ms).context("no run")?,
        quiet_p99_ms,
        busy_p99_ms,
        mbit: spread(&mbit)?,
    })
}

async fn p99_of_commits(group: &Group, time: Duration) -> anyhow::Result<f64> {
    let (mut micros, end) = (Histogram::<u64>::new(3)?, Instant::now() + time);
    while Instant::now() < end {
        let start = Instant::now();
        group.send("beside a call").await?;
        micros.record(u64::try_from(start.elapsed().as_micros())?)?;
        sleep(PAUSE).await;
    }
    Ok(Percentiles::of(&micros).p99)
}
