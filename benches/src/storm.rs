//! `folkmoot-bench storm`: replays days of a real channel at high speed in one group
//! with thousands of listeners in several regions, with wide-area delays between these.
//! All listeners must receive one order.

mod listener;
mod order;
mod people;
mod place;
mod report;
mod table;

use std::convert::Infallible;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_demo::cluster::Cluster;
use folkmoot_demo::replay::{Log, Observers, Pace, Replay, TIME_AHEAD};
use folkmoot_demo::supervisor::{Plan, Supervisor};
use folkmoot_demo::verify::{self, Witness};
use folkmoot_demo::wan::Wan;
use folkmoot_demo::{irc, regions};
use folkmoot_wire::limits;
use tokio::time::{Instant, sleep};

use crate::flags::Common;
use crate::machine::{Cores, Machine, Memory, Meter, Usage};
use crate::peer::{self, Peer};
use crate::progress::Progress;
use crate::run;
use people::People;
use report::Report;

/// The group.
const GROUP: &str = "storm";
const SHARDS: u32 = 1;
/// Time in which all regions and listeners must have everything, after the last
/// message.
const AGREE: Duration = Duration::from_secs(120);
const LOOK: Duration = Duration::from_millis(200);

/// Flags of `folkmoot-bench storm`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Few listeners, to check that it works
    #[arg(long)]
    quick: bool,
    /// Logs, one per day, replayed one after the other [default: the built-in day]
    #[arg(long, value_name = "FILES", num_args = 1..)]
    logs: Vec<PathBuf>,
    /// Speed, as a multiple of the original
    #[arg(long, default_value_t = 1_000.0)]
    speed: f64,
    /// Listeners in all regions together [default: 5000]
    #[arg(long)]
    listeners: Option<usize>,
    #[arg(long, default_value_t = 3)]
    regions: usize,
    /// Multiplies the delays between regions; 0: no delays
    #[arg(long, default_value_t = 1.0)]
    wan: f64,
    #[command(flatten)]
    common: Common,
}

impl Options {
    fn check(&self) -> anyhow::Result<()> {
        if !(1.0..=100_000.0).contains(&self.speed) {
            bail!("--speed must be between 1 and 100000");
        }
        if !(1..=20_000).contains(&self.listeners()) {
            bail!("--listeners must be between 1 and 20000");
        }
        if !(1..=regions::NAMES.len()).contains(&self.regions) {
            bail!("--regions must be between 1 and {}", regions::NAMES.len());
        }
        if !(0.0..=20.0).contains(&self.wan) {
            bail!("--wan must be a number from 0 to 20");
        }
        Ok(())
    }

    fn listeners(&self) -> usize {
        self.listeners
            .unwrap_or(if self.quick { 200 } else { 5_000 })
    }

    fn log(&self) -> anyhow::Result<Log> {
        let read = |path: &PathBuf| {
            std::fs::read(path).with_context(|| format!("reading {}", path.display()))
        };
        let files: Vec<Vec<u8>> = self.logs.iter().map(read).collect::<Result<_, _>>()?;
        let days: Vec<&[u8]> = match files.is_empty() {
            true => vec![irc::BUILT_IN],
            false => files.iter().map(Vec::as_slice).collect(),
        };
        let mut log = Log::of_days(GROUP.to_owned(), &days);
        // The group must count as large, even with few listeners.
        log.room += self.listeners().max(limits::LARGE_GROUP as usize);
        Ok(log)
    }

    async fn plan(&self, program: PathBuf, folder: PathBuf) -> anyhow::Result<Plan> {
        let mut flags = peer::flags_without_limits(&program).await?;
        flags.push("--log=warn".to_owned());
        Ok(Plan {
            program,
            regions: self.regions,
            per_region: 1,
            shards: SHARDS,
            folder,
            flags,
        })
    }
}

/// The result of the replay, before the folders are read.
struct Played {
    replay: Arc<Replay>,
    people: People,
    /// From the first message until all listeners had the last one.
    time: Duration,
    usage: Usage,
    /// Memory of all nodes, in bytes.
    memory: u64,
    problems: Vec<String>,
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    folkmoot_ops::open_files::raise()?;
    let report = run::until_interrupted(measure(options))?;
    match options.common.json {
        true => println!("{}", serde_json::to_string_pretty(&report)?),
        false => table::print(&report),
    }
    if !report.ok {
        bail!("the regions or the listeners differ");
    }
    Ok(())
}

async fn measure(options: &Options) -> anyhow::Result<Report> {
    options.check()?;
    let log = options.log()?;
    let mut product = peer::Folkmoot::new(options.common.folkmoot.clone())?;
    let version = product.prepare().await?;
    let cores = Cores::choose()?;
    let folder = run::folder(options.common.data.as_deref())?;
    let wan = Wan::new(options.regions, options.wan);
    let plan = options
        .plan(product.program().to_owned(), folder.path().to_owned())
        .await?;
    let progress = Progress::show(log.script.steps.len());
    progress.says("starting the regions");
    let (mut supervisor, cluster) = Supervisor::start(&plan, &wan).await?;
    let pids = supervisor.pids();
    let played = tokio::select! {
        biased;
        error = supervisor.watch() => Err(error),
        played = play(options, log, cluster, (pids, cores), &progress) => played,
    };
    drop(progress);
    let stopped = supervisor.stop().await;
    let played = played?;
    stopped?;
    // Nothing is pinned: the three regions share all cores.
    let unpinned = Cores {
        server: None,
        generator: None,
        ..cores
    };
    let machine = Machine::here(&unpinned, folder.path());
    conclude(options, machine, version, played)
}

async fn play(
    options: &Options,
    log: Log,
    cluster: Cluster,
    (pids, cores): (Vec<u32>, Cores),
    progress: &Progress,
) -> anyhow::Result<Played> {
    let cluster = Arc::new(cluster);
    let replay = Replay::prepare(Arc::clone(&cluster), vec![log]).await?;
    let replay = Arc::new(replay);
    let group = replay.groups.first().context("one group")?.id;
    let observers = Observers::start(&replay).await?;
    progress.says("connecting the listeners");
    let mut people = People::come(&cluster, group, options.listeners()).await?;
    replay.guests.lock().extend(people.users.iter().copied());
    progress.says("replaying the channel");
    let said: u64 = replay.groups.iter().map(|group| group.entries() - 1).sum();
    let last = people.base + said;
    let hall = Arc::clone(&people.hall);
    let all = async {
        let begun = async {
            sleep(TIME_AHEAD).await;
            anyhow::Ok((Meter::start(pids.clone(), cores)?, Instant::now()))
        };
        let played = replay.run(&observers, Pace::Timed(options.speed));
        let (_, (meter, start)) = tokio::try_join!(played, begun)?;
        let deadline = Instant::now() + AGREE;
        while hall.all_at() < last && Instant::now() < deadline {
            sleep(LOOK).await;
        }
        anyhow::Ok((start.elapsed(), meter.stop()?))
    };
    let (time, usage) = tokio::select! {
        biased;
        failed = people.listening.next_failure() => return Err(failed),
        all = all => all?,
        never = show(progress, &replay) => match never {},
    };
    let memory = Memory::of(&pids)?.server;
    let mut problems = replay.refused.lock().clone();
    let at = hall.all_at();
    if at < last && problems.is_empty() {
        problems.push(format!(
            "at the end, a listener has only {at} of {last} entries"
        ));
    }
    if let Err(error) = verify::agree_on(&cluster, group, at, AGREE).await {
        problems.push(format!("{error:#}"));
    }
    observers.close().await;
    Ok(Played {
        replay,
        people,
        time,
        usage,
        memory,
        problems,
    })
}

async fn show(progress: &Progress, replay: &Replay) -> Infallible {
    loop {
        sleep(LOOK).await;
        progress.at(replay.progress().0);
    }
}

/// Reads the folders. All regions must have the log that the listeners received, with
/// all messages that were sent.
fn conclude(
    options: &Options,
    machine: Machine,
    version: String,
    mut played: Played,
) -> anyhow::Result<Report> {
    let cluster = &played.replay.cluster;
    let witnesses: Vec<Witness<'_>> = (0..cluster.regions)
        .map(|region| Witness {
            name: regions::NAMES[region],
            folder: &cluster.of_region(region)[0].place.folder,
        })
        .collect();
    let verified = verify::offline(&played.replay, &witnesses, None, false)?;
    let held = verified.groups.into_iter().next().context("one group")?;
    played.problems.extend(verified.problems);
    for (region, head) in &held.heads {
        let shown = played.people.hall.order.lock().chain(head.seq).copied();
        if shown.is_none_or(|shown| hex(&shown) != head.chain) {
            played.problems.push(format!(
                "{region} ends at {} {}, but the listeners received another end",
                head.seq, head.chain
            ));
        }
    }
    Ok(Report::new(options, machine, version, &played, held))
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
