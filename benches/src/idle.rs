//! `folkmoot-bench connections`: the memory of an idle connection.

use std::time::Duration;

use anyhow::{Context, bail};
use serde::Serialize;
use tokio::task::JoinSet;
use tokio::time::sleep;

use crate::crowd::{Host, Hosts, Listener, Room, Setup, Which, gathered};
use crate::flags::Common;
use crate::machine::{Cores, Machine, Memory};
use crate::progress::Progress;
use crate::run::{self, Clean};
use crate::table::{align, titled};

/// Pause before the memory is read.
const SETTLE: Duration = Duration::from_secs(60);
const SETTLE_QUICKLY: Duration = Duration::from_secs(3);

/// The systems that can be measured.
const HOSTS: [Which; 5] = [
    Which::Websocket,
    Which::Quic,
    Which::Redis,
    Which::Nats,
    Which::FloorTcp,
];

/// Flags of `folkmoot-bench connections`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Short run with few connections, to check that it works
    #[arg(long)]
    quick: bool,
    /// [default: 10000]
    #[arg(long)]
    connections: Option<usize>,
    /// Groups, subjects or topics of each connection
    #[arg(long, default_value_t = 10)]
    groups: usize,
    #[command(flatten)]
    common: Common,
    #[command(flatten)]
    hosts: Hosts,
}

/// The whole report.
#[derive(Debug, Serialize)]
struct Report {
    machine: Machine,
    connections: usize,
    groups: usize,
    rows: Vec<Row>,
    failed: Vec<Failed>,
}

/// A host whose measurement failed.
#[derive(Debug, Serialize)]
struct Failed {
    host: String,
    error: String,
}

/// One host, in bytes per connection.
#[derive(Debug, Serialize)]
struct Row {
    host: String,
    version: String,
    /// Memory of the server (PSS).
    server: f64,
    /// Memory in the kernel's slabs, for both ends.
    slab: f64,
    /// Memory of the server without connections, in bytes. If membership outlives a
    /// connection, the users are already in their rooms.
    empty: u64,
    /// Memory of the server with all connections, in bytes.
    full: u64,
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    run::printed(
        options.common.json,
        async |cores| measure(options, cores).await,
        print,
    )?;
    Ok(())
}

fn print(report: &Report) {
    println!(
        "{} idle connections, each in {} groups: KiB per connection",
        report.connections, report.groups
    );
    let mut table = titled(&[
        "host",
        "server",
        "kernel, both ends",
        "empty server, MiB",
        "full server, MiB",
    ]);
    let kib = |bytes: f64| format!("{:.1}", bytes / 1024.0);
    for row in &report.rows {
        table.add_row([
            format!("{} {}", row.host, row.version),
            kib(row.server),
            kib(row.slab),
            kib(row.empty as f64 / 1024.0),
            kib(row.full as f64 / 1024.0),
        ]);
    }
    align(&mut table);
    println!("{table}");
    for Failed { host, error } in &report.failed {
        println!("{host} failed: {error}");
    }
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let connections = match (options.connections, options.quick) {
        (Some(connections), _) => connections,
        (None, true) => 200,
        (None, false) => 10_000,
    };
    if !(1..=1_000_000).contains(&connections) {
        bail!("--connections must be between 1 and 1000000");
    }
    let folder = run::folder(options.common.data.as_deref())?;
    let mut hosts = options.hosts.hosts(&options.common, &HOSTS)?;
    let progress = Progress::show(hosts.len());
    let (mut rows, mut failed) = (Vec::new(), Vec::new());
    for host in &mut hosts {
        let name = host.name();
        progress.step(&name);
        let version = host.prepare().await?;
        let setup = Setup {
            listeners: connections,
            folder: folder.path().join("server"),
            core: cores.server,
        };
        match one(&**host, version, &setup, options).await {
            Ok(row) => rows.push(row),
            // The other hosts took minutes: print their figures all the same.
            Err(error) => failed.push(Failed {
                host: name,
                error: format!("{error:#}"),
            }),
        }
    }
    if let ([], Some(Failed { host, error })) = (rows.as_slice(), failed.first()) {
        bail!("{host}: {error}");
    }
    Ok(Report {
        machine: Machine::here(&cores, folder.path()),
        connections,
        groups: options.groups,
        rows,
        failed,
    })
}

async fn one(
    host: &dyn Host,
    version: String,
    setup: &Setup,
    options: &Options,
) -> anyhow::Result<Row> {
    std::fs::create_dir(&setup.folder)?;
    let _clean = Clean(&setup.folder);
    let mut room = host.open(setup).await?;
    let settle = match options.quick {
        true => SETTLE_QUICKLY,
        false => SETTLE,
    };
    gathered(room.enter(options.groups))
        .await
        .context("entering")?;
    sleep(SETTLE_QUICKLY).await;
    let before = Memory::of(&room.pids())?;
    let idlers = gathered(room.idlers(options.groups)).await;
    let idlers = idlers.context("connecting")?;
    let after = settled(&mut *room, idlers, settle).await?;
    // A clean stop with very many connections could miss its deadline.
    drop(room);
    let each = |more: u64, less: u64| (more as f64 - less as f64) / setup.listeners as f64;
    Ok(Row {
        host: host.name(),
        version,
        server: each(after.server, before.server),
        slab: each(after.slab, before.slab),
        empty: before.server,
        full: after.server,
    })
}

/// The memory some time after all clients have connected.
async fn settled(
    room: &mut dyn Room,
    idlers: Vec<Box<dyn Listener>>,
    settle: Duration,
) -> anyhow::Result<Memory> {
    let mut tasks = JoinSet::new();
    for mut idler in idlers {
        tasks.spawn(async move {
            let mut heard = Vec::new();
            loop {
                if let Err(error) = idler.hear(&mut heard).await {
                    return error;
                }
            }
        });
    }
    let ended = tokio::select! {
        () = sleep(settle) => None,
        ended = tasks.join_next() => ended,
    };
    if let Some(error) = ended {
        return Err(error?.context("a connection"));
    }
    room.must_run()?;
    Memory::of(&room.pids())
}
