//! `folkmoot-bench groups`: the memory that nodes need for groups that none of their clients has.

use std::cell::RefCell;
use std::time::{Duration, Instant};

use folkmoot_client::NewGroup;
use futures_util::stream::{self, StreamExt, TryStreamExt};
use serde::Serialize;
use tokio::time::sleep;

use crate::flags::Common;
use crate::load::payload::Payloads;
use crate::machine::{Cores, Machine, Memory};
use crate::peer::{self, Cluster, Peer};
use crate::progress::Progress;
use crate::run::{self, Clean};
use crate::table::{align, thousands, titled};

/// The first node is the only voter.
const NODES: usize = 3;
/// Groups that one user creates.
const PER_USER: usize = 500;
/// Groups that are being created at the same time.
const AT_ONCE: usize = 64;
/// Nodes send their news within this pause.
const SETTLE: Duration = Duration::from_secs(3);

/// Flags of `folkmoot-bench groups`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Number of groups to create
    #[arg(long, default_value_t = 100_000)]
    groups: usize,
    /// Messages that each group gets right after its creation
    #[arg(long, default_value_t = 0)]
    messages: usize,
    #[command(flatten)]
    common: Common,
}

/// The whole report.
#[derive(Debug, Serialize)]
struct Report {
    machine: Machine,
    groups: usize,
    /// Messages in each group.
    messages: usize,
    /// Groups with their messages.
    created_per_second: f64,
    /// The memory of each node, in bytes.
    before: Vec<u64>,
    after: Vec<u64>,
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    let measure = async |cores| measure(options, cores).await;
    run::printed(options.common.json, measure, print)?;
    Ok(())
}

fn print(report: &Report) {
    let (groups, rate) = (report.groups as f64, report.created_per_second);
    let (groups, rate, messages) = (thousands(groups), thousands(rate), report.messages);
    println!("{groups} groups, {rate} a second; messages in each: {messages}");
    let mut table = titled(&["node", "MB before", "MB after"]);
    let megabytes = |bytes: &u64| format!("{:.1}", *bytes as f64 / 1e6);
    for (place, (before, after)) in report.before.iter().zip(&report.after).enumerate() {
        let role = if place == 0 { "voter" } else { "no vote" };
        table.add_row([role.to_owned(), megabytes(before), megabytes(after)]);
    }
    align(&mut table);
    println!("{table}");
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let folder = run::folder(options.common.data.as_deref())?;
    let data = folder.path().join("servers");
    let product = peer::Folkmoot::new(options.common.folkmoot.clone())?;
    let mut product = product.with_shards(1).with_voters(1);
    product.prepare().await?;
    std::fs::create_dir(&data)?;
    let _clean = Clean(&data);
    let setup = peer::Setup {
        replicas: NODES,
        ..peer::Setup::of_one(data.clone(), cores.server)
    };
    let cluster = Cluster::start(&product, &setup, Vec::new()).await?;
    let before = settled_memory(&cluster).await?;
    let users = options.groups.div_ceil(PER_USER);
    let (progress, start) = (Progress::show(users), Instant::now());
    for user in 0..users {
        progress.step("creating groups");
        let count = PER_USER.min(options.groups - user * PER_USER);
        create_groups(&cluster, user, count, options.messages).await?;
    }
    let created_per_second = options.groups as f64 / start.elapsed().as_secs_f64();
    let after = settled_memory(&cluster).await?;
    cluster.stop().await?;
    Ok(Report {
        machine: Machine::here(&cores, folder.path()),
        groups: options.groups,
        messages: options.messages,
        created_per_second,
        before,
        after,
    })
}

async fn create_groups(
    cluster: &Cluster,
    user: usize,
    count: usize,
    messages: usize,
) -> anyhow::Result<()> {
    let client = peer::publisher(&[&cluster.nodes[0]], user).await?;
    let payloads = RefCell::new(Payloads::new());
    let create = async |number| {
        let group = NewGroup {
            name: format!("group {number}"),
            nick: "owner".to_owned(),
            ..NewGroup::default()
        };
        let group = client.create_group(group).await?;
        for message in 0..messages {
            let tag = (user * PER_USER + number) * messages + message;
            let text = payloads.borrow_mut().of(tag as u64).to_owned();
            group.send(text).await?;
        }
        anyhow::Ok(())
    };
    let created = stream::iter(0..count)
        .map(&create)
        .buffer_unordered(AT_ONCE);
    created.try_for_each(async |()| Ok(())).await?;
    client.close().await;
    Ok(())
}

async fn settled_memory(cluster: &Cluster) -> anyhow::Result<Vec<u64>> {
    sleep(SETTLE).await;
    let of_node = |pid| Ok(Memory::of(&[pid])?.server);
    cluster.pids().into_iter().map(of_node).collect()
}
