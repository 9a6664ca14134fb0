//! `folkmoot-bench upload`: uploads files to a lone node and to a cluster of three nodes, in turns.
//! Measures what the replicas of a file add to the wait and to the processor time.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use folkmoot_client::{Client, Group, NewGroup, Upload};
use folkmoot_demo::cluster::Cluster;
use folkmoot_demo::supervisor::{Plan, Supervisor};
use folkmoot_demo::wan::Wan;
use serde::Serialize;
use tokio::time::sleep;

use crate::download::{MB, connect, make_file};
use crate::flags::Common;
use crate::machine::{Cores, Machine, Meter};
use crate::peer::{Folkmoot, Peer};
use crate::run;
use crate::stats::Spread;
use crate::table::titled;

/// The sizes of the clusters.
const NODES: [usize; 2] = [1, 3];
/// The cluster gets its voters, and a file its replicas, within this time.
const PATIENCE: Duration = Duration::from_secs(180);
const POLL: Duration = Duration::from_millis(5);

/// Flags of `folkmoot-bench upload`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Sizes of the files, in MB
    #[arg(long, value_delimiter = ',', default_value = "1,100")]
    mb: Vec<u64>,
    /// Uploads of each size to each cluster
    #[arg(long, default_value_t = 5)]
    runs: usize,
    #[command(flatten)]
    common: Common,
}

#[derive(Debug, Serialize)]
struct Report {
    machine: Machine,
    rows: Vec<Row>,
}

/// The uploads of one size to one cluster.
#[derive(Debug, Serialize)]
struct Row {
    mb: u64,
    nodes: usize,
    /// Until the client has its answer.
    answer_ms: Spread,
    /// Until every node has the file.
    replicated_ms: Spread,
    /// Of all nodes together, until every node has the file.
    cpu_ms: Spread,
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    let measure = async |cores| measure(options, cores).await;
    run::printed(options.common.json, measure, print)?;
    Ok(())
}

fn print(report: &Report) {
    let mut table = titled(&["MB", "nodes", "answer, ms", "on all nodes, ms", "CPU, ms"]);
    for row in &report.rows {
        let times = [&row.answer_ms, &row.replicated_ms, &row.cpu_ms];
        let times = times.map(|spread| format!("{:.0}", spread.median));
        table.add_row(
            [row.mb.to_string(), row.nodes.to_string()]
                .into_iter()
                .chain(times),
        );
    }
    println!("{table}");
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let mut product = Folkmoot::new(options.common.folkmoot.clone())?;
    product.prepare().await?;
    let folder = run::folder(options.common.data.as_deref())?;
    let mut targets = Vec::new();
    for nodes in NODES {
        targets.push(Target::start(product.program(), folder.path(), nodes).await?);
    }
    let (path, mut rows) = (folder.path().join("file"), Vec::new());
    for &mb in &options.mb {
        make_file(&path, mb * MB)?;
        let mut runs = NODES.map(|_| Vec::new());
        for _ in 0..options.runs {
            for (target, runs) in targets.iter().zip(&mut runs) {
                runs.push(target.upload(&path, mb * MB, cores).await?);
            }
        }
        for (nodes, runs) in NODES.into_iter().zip(runs) {
            let spread = |figure: usize| {
                let values = Vec::from_iter(runs.iter().map(|run| run[figure]));
                Spread::of(&values).context("--runs must be at least 1")
            };
            rows.push(Row {
                mb,
                nodes,
                answer_ms: spread(0)?,
                replicated_ms: spread(1)?,
                cpu_ms: spread(2)?,
            });
        }
    }
    for target in targets {
        target.client.close().await;
        target.nodes.stop().await?;
    }
    let machine = Machine::here(&cores, folder.path());
    Ok(Report { machine, rows })
}

/// A cluster in one region, and a group in it.
struct Target {
    nodes: Supervisor,
    cluster: Cluster,
    client: Client,
    group: Group,
}

impl Target {
    async fn start(program: &Path, folder: &Path, nodes: usize) -> anyhow::Result<Self> {
        let folder = folder.join(nodes.to_string());
        fs::create_dir(&folder)?;
        let plan = Plan {
            program: program.to_owned(),
            regions: 1,
            per_region: nodes,
            shards: 1,
            folder,
            flags: vec!["--log=warn".to_owned()],
        };
        let (nodes, cluster) = Supervisor::start(&plan, &Wan::new(1, 0.0)).await?;
        let client = connect(&cluster, &cluster.members[0]).await?;
        let group = NewGroup {
            name: "files".to_owned(),
            nick: "ann".to_owned(),
            ..NewGroup::default()
        };
        let group = client.create_group(group).await?;
        Ok(Self {
            nodes,
            cluster,
            client,
            group,
        })
    }

    /// Uploads the file once. Returns the three figures of a [`Row`], in its order.
    async fn upload(&self, path: &Path, size: u64, cores: Cores) -> anyhow::Result<[f64; 3]> {
        let mut upload = Upload::open(path).await?;
        let wanted = self.stored_bytes() + size * self.cluster.members.len() as u64;
        let (meter, start) = (Meter::start(self.nodes.pids(), cores)?, Instant::now());
        let elapsed_ms = || start.elapsed().as_secs_f64() * 1_000.0;
        self.group.upload(&mut upload).await?;
        let answer_ms = elapsed_ms();
        while self.stored_bytes() < wanted {
            ensure!(start.elapsed() < PATIENCE, "a node does not get the file");
            sleep(POLL).await;
        }
        let replicated_ms = elapsed_ms();
        let cpu_ms = meter.stop()?.server / 100.0 * replicated_ms;
        Ok([answer_ms, replicated_ms, cpu_ms])
    }

    /// The size of the folders for files of all nodes together.
    fn stored_bytes(&self) -> u64 {
        let members = self.cluster.members.iter();
        (members.map(|member| size_of_folder(&member.place.folder.join("media")))).sum()
    }
}

/// Skips files that a node renames or deletes meanwhile.
fn size_of_folder(folder: &Path) -> u64 {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let size = |entry: fs::DirEntry| match entry.metadata() {
        Ok(metadata) if metadata.is_dir() => size_of_folder(&entry.path()),
        metadata => metadata.map_or(0, |metadata| metadata.len()),
    };
    entries.map(size).sum()
}
