//! `folkmoot demo`: starts a cluster with several regions on this machine and replays real
//! chat logs in it.
//!
//! The nodes are normal processes of this program. The demo adds the delays between the
//! regions ([`wan`]), the users ([`script`], [`replay`]), a web page and a final check.

pub mod cluster;
mod compare;
mod conversations;
mod crowd;
mod folder;
pub mod irc;
mod options;
mod page;
pub mod ports;
mod progress;
pub mod regions;
pub mod replay;
pub mod report;
pub mod script;
pub mod supervisor;
pub mod verify;
pub mod wan;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::{Context, bail};
use clap::ArgMatches;
use tokio::signal::unix::{SignalKind, signal};
use tokio::task::JoinSet;

use cluster::Cluster;
use conversations::Conversations;
use crowd::Crowd;
use folder::DemoFolder;
use options::Options;
use progress::Progress;
use replay::{Observers, Pace, Replay};
use report::{Bytes, Clients, Report, round_trips};
use supervisor::{Plan, Supervisor};
use verify::Witness;
use wan::{Sample, Wan};

pub use options::command;
pub use page::PageFiles;

/// Flags that raise the limits per user: one user sends for all users without a client, and
/// adds up to a million members.
const NO_USER_LIMITS: [&str; 7] = [
    "--sends-per-second=1000000",
    "--sends-burst=1000000",
    "--work-ms=1000000",
    "--messages-daily-mb=1000000",
    "--groups-daily=100000000",
    "--adds-daily=100000000",
    "--added-daily=100000000",
];

/// Time in which all regions must have the same logs after the last line.
const CONVERGENCE_TIMEOUT: Duration = Duration::from_secs(90);

/// The result of a replay, before the check of the data folders.
struct Played {
    replay: Arc<Replay>,
    replay_time: Duration,
    wall_time: Duration,
    before: Sample,
    after: Sample,
    problems: Vec<String>,
}

/// Runs the demo.
///
/// # Errors
/// When the demo cannot run, or when a region has a wrong log.
pub async fn run(args: &ArgMatches, json: bool, files: PageFiles) -> anyhow::Result<()> {
    let options = Options::of(args)?;
    if let Some(demo) = options.as_node {
        return Err(supervisor::become_node(demo, &options.node));
    }
    let logs = options.logs()?;
    folkmoot_ops::open_files::raise()?;
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let folder = DemoFolder::make(options.data.as_deref())?;
    let wan = Wan::new(options.regions, options.wan);
    let plan = Plan {
        program: std::env::current_exe().context("the path of this program")?,
        regions: options.regions,
        per_region: options.per_region,
        shards: options.shards,
        folder: folder.path().to_owned(),
        flags: NO_USER_LIMITS.map(str::to_owned).to_vec(),
    };
    print_status(
        json,
        format_args!(
            "starting {} regions with {} nodes each",
            plan.regions, plan.per_region
        ),
    );
    // If this is interrupted, the drop kills the nodes that have started.
    let (mut supervisor, cluster) = tokio::select! {
        biased;
        _ = terminate.recv() => return stopped(&options),
        _ = interrupt.recv() => return stopped(&options),
        started = Supervisor::start(&plan, &wan) => started?,
    };
    let played = tokio::select! {
        biased;
        _ = terminate.recv() => Ok(None),
        _ = interrupt.recv() => Ok(None),
        error = supervisor.watch() => Err(error),
        played = play(&options, cluster, logs, &wan, json, files) => played.map(Some),
    };
    print_status(json, format_args!("stopping the nodes"));
    let ended = supervisor.stop().await;
    let Some(played) = played? else {
        ended?;
        return stopped(&options);
    };
    ended?;
    let report = final_report(&options, played)?;
    print(&options, &report, json)
}

fn print_status(json: bool, what: std::fmt::Arguments<'_>) {
    if !json {
        eprintln!("{what}");
    }
}

/// The result after Ctrl-C. It is an error only with `--exit`, because the final check has then not
/// run.
fn stopped(options: &Options) -> anyhow::Result<()> {
    if options.exit {
        bail!("interrupted");
    }
    Ok(())
}

async fn play(
    options: &Options,
    cluster: Cluster,
    logs: Vec<replay::Log>,
    wan: &Arc<Wan>,
    json: bool,
    files: PageFiles,
) -> anyhow::Result<Played> {
    let cluster = Arc::new(cluster);
    let replay = Arc::new(Replay::prepare(Arc::clone(&cluster), logs).await?);
    let observers = Observers::start(&replay).await?;
    let crowd = match options.members {
        Some(members) => Some(Crowd::make(&cluster, &replay.dialers, members).await?),
        None => None,
    };
    let mut talking = JoinSet::new();
    let _page = match options.headless {
        true => None,
        false => {
            let conversations = Conversations::of(&replay);
            let page =
                page::serve(&replay, crowd.as_ref(), wan, &conversations, options, files).await?;
            println!("the page: http://{}/", page.addr);
            for (region, app) in &page.apps {
                println!("the app in {region}: {app}");
            }
            talking.spawn(async move {
                if let Err(error) = conversations.hold().await {
                    eprintln!("the app lacks some conversations: {error:#}");
                }
            });
            Some(page)
        }
    };
    let before = wan.traffic().sample();
    let start = tokio::time::Instant::now();
    let mut crowd_tasks = crowd.as_ref().map(|crowd| crowd.start(Options::lines()));
    let progress = Progress::show(&replay, crowd.as_ref());
    let pace = match options.pipelined {
        true => Pace::Pipelined,
        false => Pace::LineByLine,
    };
    let replay_time = replay.run(&observers, pace).await?;
    if let Some(crowd_tasks) = &mut crowd_tasks {
        crowd_tasks.all_joined().await?;
    }
    drop(progress);
    let mut problems = replay.refused.lock().clone();
    // A refused message is missing in all regions, so waiting for it is pointless.
    if problems.is_empty() {
        if let Err(error) = observers.all_seen(&replay, CONVERGENCE_TIMEOUT).await {
            problems.push(format!("{error:#}"));
        }
        if let Err(error) = verify::agree(&cluster, &replay, CONVERGENCE_TIMEOUT).await {
            problems.push(format!("{error:#}"));
        }
    }
    let played = Played {
        replay,
        replay_time,
        wall_time: start.elapsed(),
        before,
        after: wan.traffic().sample(),
        problems,
    };
    if !options.exit {
        let verdict = match played.problems.first() {
            None => "all regions agree",
            Some(problem) => problem,
        };
        print_status(
            json,
            format_args!("replayed in {:.1} s; {verdict}", replay_time.as_secs_f64()),
        );
        print_status(json, format_args!("Ctrl-C stops everything"));
        match crowd_tasks {
            Some(mut crowd_tasks) => crowd_tasks.failed().await?,
            None => std::future::pending::<()>().await,
        }
    }
    observers.close().await;
    Ok(played)
}

/// Checks the data folders and creates the report.
fn final_report(options: &Options, played: Played) -> anyhow::Result<Report> {
    let Played {
        replay,
        replay_time,
        wall_time,
        before,
        after,
        mut problems,
    } = played;
    let cluster = &replay.cluster;
    let witnesses: Vec<Witness<'_>> = (0..cluster.regions)
        .map(|region| Witness {
            name: regions::NAMES[region],
            folder: &cluster.of_region(region)[0].place.folder,
        })
        .collect();
    let export = options.export.as_deref();
    let verified = verify::offline(&replay, &witnesses, export, !options.pipelined)?;
    problems.extend(verified.problems);
    let mut kinds: BTreeMap<String, u64> = BTreeMap::new();
    for (kind, count) in verified.groups.iter().flat_map(|group| &group.kinds) {
        *kinds.entry(kind.clone()).or_default() += count;
    }
    let entry_bytes = verified.groups.iter().map(|group| group.entry_bytes).sum();
    let names = &regions::NAMES[..options.regions];
    let [quic, websocket] = &replay.clients;
    Ok(Report {
        ok: problems.is_empty(),
        problems,
        pipelined: options.pipelined,
        regions: names.iter().map(|name| (*name).to_owned()).collect(),
        nodes: replay.cluster.members.len(),
        round_trips_ms: round_trips(options.regions, options.wan),
        lines: replay.groups.iter().map(|group| group.lines).sum(),
        entries: kinds.values().sum(),
        kinds,
        clients: Clients {
            quic: quic.load(Ordering::Relaxed),
            websocket: websocket.load(Ordering::Relaxed),
        },
        replay_seconds: replay_time.as_secs_f64(),
        wall_seconds: wall_time.as_secs_f64(),
        bytes: Bytes::of(&before, &after, entry_bytes, verified.other_entry_bytes),
        send_to_commit: replay.send_to_commit(),
        send_to_deliver: replay.send_to_deliver(),
        groups: verified.groups,
    })
}

fn print(options: &Options, report: &Report, json: bool) -> anyhow::Result<()> {
    if let Some(export) = &options.export {
        std::fs::create_dir_all(export).with_context(|| export.display().to_string())?;
        let path = export.join("report.json");
        let text = serde_json::to_vec_pretty(report)?;
        std::fs::write(&path, text).with_context(|| path.display().to_string())?;
    }
    if json {
        println!("{}", serde_json::to_string(report)?);
    } else {
        print!("{report}");
    }
    if !report.ok {
        bail!("at least one region has a wrong or incomplete log: see the problems above");
    }
    Ok(())
}
