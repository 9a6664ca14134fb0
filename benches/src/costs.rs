//! `folkmoot-bench costs`: the processor time that all nodes together spend on each part of a
//! message, and on a sign-in. `scale --plan` computes with these figures.
//!
//! A round sends one message to each of many groups, as the users of direct chats do: nodes cannot
//! gather the news of one group. The cost of a part is what a round with it costs more than one
//! without it. The viewers of `room` then add what the app asks for.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::Context;
use folkmoot_client::{Client, GroupId, NewGroup};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use serde::{Deserialize, Serialize};
use tokio::time::sleep;

use crate::flags::Common;
use crate::machine::{Cores, Machine, Meter};
use crate::peer::{self, Cluster, Peer};
use crate::progress::Progress;
use crate::room::costs::{self as viewers, Viewing};
use crate::run::{self, Clean};
use crate::stats::Spread;
use crate::table::{align, thousands, titled};

/// Requests of a client that wait for their answers at the same time.
const AT_ONCE: usize = 64;
/// Nodes send notices and read marks at most once a second, so their work ends within this pause.
const SETTLE: Duration = Duration::from_millis(1_200);
/// Groups on the list of a user who signs in.
const LISTED: usize = 20;

/// Flags of `folkmoot-bench costs`.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Short run with few groups, to check that it works
    #[arg(long)]
    quick: bool,
    #[command(flatten)]
    common: Common,
}

/// The whole report.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Report {
    machine: Machine,
    pub(crate) micros: Costs,
}

/// Processor time of all nodes, in microseconds.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct Costs {
    /// Three voters commit a message of one of their own clients.
    pub(crate) commit: f64,
    /// The sender is connected to a node without a vote.
    pub(crate) hop: f64,
    /// A member at such a node has the group on the list.
    pub(crate) notice: f64,
    /// The member has the group open.
    pub(crate) delivery: f64,
    /// The member marks the message as read.
    pub(crate) read_mark: f64,
    /// A user connects to such a node for the first time, and reads the list of groups.
    pub(crate) sign_in: f64,
    /// Missing in the files of older versions.
    pub(crate) app: Option<App>,
}

/// Viewers that send the requests of the app.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct App {
    /// Among 10.
    pub(crate) small: Viewing,
    /// Among 2,500, where each message gets one read mark and no other request.
    pub(crate) large: Viewing,
}

/// Measures and prints.
pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    let measure = async |cores| measure(options, cores).await;
    run::printed(options.common.json, measure, print)?;
    Ok(())
}

fn print(report: &Report) {
    let costs = report.micros;
    let mut table = titled(&["part", "µs of all nodes"]);
    for (part, micros) in [
        ("commit by three voters", costs.commit),
        ("hop from the sender's edge", costs.hop),
        ("notice to a member", costs.notice),
        ("delivery to an open group", costs.delivery),
        ("read mark", costs.read_mark),
        ("sign-in with 20 groups", costs.sign_in),
    ] {
        table.add_row([part.to_owned(), thousands(micros)]);
    }
    align(&mut table);
    println!("{table}");
    let App { small, large } = costs.app.unwrap_or_default();
    let mut table = titled(&[
        "viewer like the app",
        "µs in a small group",
        "in a large one",
    ]);
    for (part, small, large) in [
        ("delivery with its requests", small.delivery, large.delivery),
        ("these requests alone", small.requests, large.requests),
        ("arrival", small.arrival, large.arrival),
        ("return", small.reconnect, large.reconnect),
    ] {
        table.add_row([part.to_owned(), thousands(small), thousands(large)]);
    }
    align(&mut table);
    println!("{table}");
}

async fn measure(options: &Options, cores: Cores) -> anyhow::Result<Report> {
    let folder = run::folder(options.common.data.as_deref())?;
    let data = folder.path().join("servers");
    let progress = Progress::show(4);
    progress.step("three voters");
    let commit = {
        let _clean = Clean(&data);
        let bench = Bench::start(options, &data, cores, 3, 3).await?;
        let sender = bench.connect(0, SENDER).await?;
        let commit = bench.messages(&sender).await?;
        sender.close().await;
        bench.cluster.stop().await?;
        commit
    };
    progress.note(&format!("commit: {commit:.0} µs"));
    progress.step("a voter and an edge");
    let mut micros = {
        let _clean = Clean(&data);
        let bench = Bench::start(options, &data, cores, 2, 1).await?;
        let micros = bench.parts(commit).await?;
        bench.cluster.stop().await?;
        micros
    };
    progress.note(&format!("µs: {}", serde_json::to_string(&micros)?));
    let product = peer::Folkmoot::new(options.common.folkmoot.clone())?;
    let (small_groups, many, seconds) = match options.quick {
        true => (2, 250, 1),
        false => (50, 2_500, 8),
    };
    progress.step("the app in small groups");
    let small = viewers::measure(&product, &data, cores, (small_groups, 10), seconds).await?;
    progress.note(&format!(
        "µs in small groups: {}",
        serde_json::to_string(&small)?
    ));
    progress.step("the app in a large group");
    let large = viewers::measure(&product, &data, cores, (1, many), seconds).await?;
    micros.app = Some(App { small, large });
    let machine = Machine::here(&cores, folder.path());
    Ok(Report { machine, micros })
}

/// The numbers of users, and the places of nodes.
const SENDER: usize = 0;
const READER: usize = 1;
const VOTER: usize = 0;
const EDGE: usize = 1;

/// A cluster with one shard, and groups of the sender.
struct Bench {
    cluster: Cluster,
    cores: Cores,
    groups: Vec<GroupId>,
    rounds: usize,
}

/// Does `work` for each item, several at a time.
async fn for_all<T, R>(
    items: impl IntoIterator<Item = T>,
    work: impl AsyncFn(T) -> anyhow::Result<R>,
) -> anyhow::Result<Vec<R>> {
    let all = stream::iter(items).map(|item| work(item));
    all.buffered(AT_ONCE).try_collect().await
}

impl Bench {
    async fn start(
        options: &Options,
        folder: &Path,
        cores: Cores,
        nodes: usize,
        voters: usize,
    ) -> anyhow::Result<Self> {
        let product = peer::Folkmoot::new(options.common.folkmoot.clone())?;
        let mut product = product.with_shards(1).with_voters(voters);
        product.prepare().await?;
        std::fs::create_dir(folder)?;
        let setup = peer::Setup {
            replicas: nodes,
            ..peer::Setup::of_one(folder.to_owned(), cores.server)
        };
        let cluster = Cluster::start(&product, &setup, Vec::new()).await?;
        let (count, rounds) = if options.quick { (40, 1) } else { (1_000, 5) };
        let sender = peer::publisher(&[&cluster.nodes[VOTER]], SENDER).await?;
        let create = async |number| {
            let group = NewGroup {
                name: format!("group {number}"),
                nick: "sender".to_owned(),
                open: true,
                ..NewGroup::default()
            };
            Ok(sender.create_group(group).await?.id())
        };
        let groups = for_all(0..count, create).await?;
        sender.close().await;
        Ok(Self {
            cluster,
            cores,
            groups,
            rounds,
        })
    }

    async fn connect(&self, node: usize, user: usize) -> anyhow::Result<Client> {
        peer::publisher(&[&self.cluster.nodes[node]], user).await
    }

    /// The processor time of the nodes for `work` and for what follows from it, in microseconds.
    async fn cost<T>(
        &self,
        work: impl Future<Output = anyhow::Result<T>>,
    ) -> anyhow::Result<(f64, T)> {
        let (meter, start) = (
            Meter::start(self.cluster.pids(), self.cores)?,
            Instant::now(),
        );
        let result = work.await?;
        sleep(SETTLE).await;
        let micros = start.elapsed().as_secs_f64() * 1e6;
        Ok((meter.stop()?.server / 100.0 * micros, result))
    }

    /// The median cost of a round for each group. The first round warms the nodes up.
    async fn median(&self, round: impl AsyncFn() -> anyhow::Result<f64>) -> anyhow::Result<f64> {
        round().await?;
        let mut costs = Vec::new();
        for _ in 0..self.rounds {
            costs.push(round().await? / self.groups.len() as f64);
        }
        Ok(Spread::of(&costs).context("no round has run")?.median)
    }

    /// Sends a message to each group. Returns their seqs.
    async fn send(&self, sender: &Client) -> anyhow::Result<Vec<(GroupId, u64)>> {
        let text = "A message of the usual length, about as long as one line of a chat.";
        let send = async |group| Ok((group, sender.group(group).send(text).await?.seq));
        for_all(self.groups.clone(), send).await
    }

    async fn messages(&self, sender: &Client) -> anyhow::Result<f64> {
        self.median(async || Ok(self.cost(self.send(sender)).await?.0))
            .await
    }

    /// A node keeps following the groups of a user who has left, so each step adds to the last.
    async fn parts(&self, commit: f64) -> anyhow::Result<Costs> {
        let sender = self.connect(VOTER, SENDER).await?;
        let reader = self.connect(VOTER, READER).await?;
        let join = async |group| Ok(reader.group(group).join("reader").await?);
        for_all(self.groups.clone(), join).await?;
        reader.close().await;
        let alone = self.messages(&sender).await?;

        let reader = self.connect(EDGE, READER).await?;
        reader.list_groups().await?;
        let noticed = self.messages(&sender).await?;
        let open = async |group| Ok(reader.group(group).activate().await?);
        for_all(self.groups.clone(), open).await?;
        let delivered = self.messages(&sender).await?;
        let mark = async |(group, seq)| Ok(reader.group(group).mark_read(seq).await?);
        let marks = async || {
            let (_, sent) = self.cost(self.send(&sender)).await?;
            Ok(self.cost(for_all(sent, &mark)).await?.0)
        };
        let read_mark = self.median(marks).await?;

        sender.close().await;
        let sender = self.connect(EDGE, SENDER).await?;
        let from_edge = self.messages(&sender).await?;
        sender.close().await;
        reader.close().await;
        Ok(Costs {
            commit,
            hop: (from_edge - delivered).max(0.0),
            notice: (noticed - alone).max(0.0),
            delivery: (delivered - alone).max(0.0),
            read_mark,
            sign_in: self.sign_ins().await?,
            app: None,
        })
    }

    /// Includes the creation of the token, which an application would do.
    async fn sign_ins(&self) -> anyhow::Result<f64> {
        let users = || (0..self.groups.len() / 5).map(|number| READER + 1 + number);
        let join = async |user: usize| {
            let client = self.connect(VOTER, user).await?;
            for group in self.groups.iter().cycle().skip(user * LISTED).take(LISTED) {
                client.group(*group).join(format!("user {user}")).await?;
            }
            client.close().await;
            Ok(())
        };
        self.cost(for_all(users(), join)).await?;
        let sign_in = async |user| {
            let client = self.connect(EDGE, user).await?;
            client.list_groups().await?;
            client.close().await;
            Ok(())
        };
        let (micros, signed_in) = self.cost(for_all(users(), sign_in)).await?;
        Ok(micros / signed_in.len() as f64)
    }
}
