//! Folkmoot: the real program, and clients with the Rust SDK over QUIC.

mod clients;
mod cluster;
mod lasting;
mod limits;

use std::path::{Path, PathBuf};

use anyhow::Context;
use async_trait::async_trait;
use folkmoot_client::{Client, GroupId, Start};

use super::{Peer, Publisher, Replicated, Servers, Setup, Subscriber, User};
use crate::load::payload::Texts;
use crate::process;
pub(crate) use clients::publisher;
use clients::{Reader, Sender};
pub(crate) use cluster::{Cluster, Node};
pub(crate) use limits::flags_without_limits;

/// Number of shards of a new region, unless its first node sets another one.
const SHARDS: usize = 1;

/// The peer.
#[derive(Clone)]
pub(crate) struct Folkmoot {
    program: PathBuf,
    /// Number of shards in the region.
    shards: usize,
    /// Voters of each shard; `None`: all nodes.
    voters: Option<usize>,
    has_search: bool,
    /// The setting `window_ms`; `None`: its default.
    window_ms: Option<u16>,
    /// The length of a word list that no message matches.
    words: Option<u16>,
    /// What the publishers write.
    texts: Texts,
}

impl Folkmoot {
    /// Without a path: the program that was built beside this one.
    pub(crate) fn new(program: Option<PathBuf>) -> anyhow::Result<Self> {
        let program = match program {
            Some(program) => program,
            None => sibling()?,
        };
        Ok(Self {
            program,
            shards: SHARDS,
            voters: None,
            has_search: true,
            window_ms: None,
            words: None,
            texts: Texts::Fixed,
        })
    }

    /// Sets the number of shards.
    pub(crate) fn with_shards(mut self, shards: usize) -> Self {
        self.shards = shards;
        self
    }

    /// Sets the number of voters for each shard.
    pub(crate) fn with_voters(mut self, voters: usize) -> Self {
        self.voters = Some(voters);
        self
    }

    /// Turns the search index on or off.
    pub(crate) fn with_search(mut self, has_search: bool) -> Self {
        self.has_search = has_search;
        self
    }

    /// Sets the longest time for which an edge gathers entries. `None` keeps the node's default.
    pub(crate) fn with_window_ms(mut self, window_ms: Option<u16>) -> Self {
        self.window_ms = window_ms;
        self
    }

    /// Sets the length of a word list that no message matches.
    pub(crate) fn with_words(mut self, words: Option<u16>) -> Self {
        self.words = words;
        self
    }

    /// Sets the texts that the publishers write.
    pub(crate) fn with_texts(mut self, texts: Texts) -> Self {
        self.texts = texts;
        self
    }

    /// The path of the program.
    pub(crate) fn program(&self) -> &Path {
        &self.program
    }
}

fn sibling() -> anyhow::Result<PathBuf> {
    let own = std::env::current_exe().context("the path of this program")?;
    Ok(own.parent().unwrap_or(Path::new(".")).join("folkmoot"))
}

#[async_trait]
impl Peer for Folkmoot {
    fn name(&self) -> &'static str {
        "folkmoot"
    }

    fn replicas(&self) -> &'static [usize] {
        &[1, 3]
    }

    fn durability(&self, replicas: usize) -> String {
        let of = match replicas {
            1 => "its one voter",
            _ => "a majority of the shard's voters",
        };
        let shards = match self.shards {
            1 => "one shard".to_owned(),
            shards => format!("{shards} shards"),
        };
        let search = if self.has_search { "with" } else { "no" };
        let window = self.window_ms.map(|ms| format!("; window_ms = {ms}"));
        let window = window.unwrap_or_default();
        let words = self.words.map(|count| format!("; a list of {count} words"));
        let words = words.unwrap_or_default();
        format!(
            "acknowledged after fsync on {of} and apply; dedup by client_msg_id; QUIC with TLS; {shards}; {search} search index{window}{words}"
        )
    }

    async fn prepare(&mut self) -> anyhow::Result<String> {
        let said = process::output(&self.program, &["--version".to_owned()])
            .await
            .context(
                "folkmoot is missing beside this program: build it with `cargo build --release -p folkmoot-node`, or name it with --folkmoot PATH",
            )?;
        Ok(said
            .trim()
            .rsplit(' ')
            .next()
            .unwrap_or("unknown")
            .to_owned())
    }

    async fn start(&self, setup: &Setup) -> anyhow::Result<Box<dyn Servers>> {
        Ok(Box::new(self.run(setup).await?))
    }

    async fn start_replicated(&self, setup: &Setup) -> anyhow::Result<Box<dyn Replicated>> {
        Ok(Box::new(self.run(setup).await?))
    }
}

impl Folkmoot {
    async fn run(&self, setup: &Setup) -> anyhow::Result<Running> {
        let mut flags = match self.has_search {
            true => Vec::new(),
            false => limits::flags_without_search(&self.program).await?,
        };
        flags.extend(self.window_ms.map(|ms| format!("--window-ms={ms}")));
        let mut cluster = Cluster::start(self, setup, flags).await?;
        let groups = clients::make_groups(&mut cluster, setup)
            .await
            .context("creating the groups")?;
        Ok(Running {
            cluster,
            groups,
            publishers: setup.publishers,
            texts: self.texts,
        })
    }
}

struct Running {
    cluster: Cluster,
    groups: Vec<GroupId>,
    publishers: usize,
    texts: Texts,
}

impl Running {
    /// The nodes for the clients: for one group the leader of its shard; for many
    /// groups, whose leaders are spread over the cluster, all nodes in turn.
    async fn edges(&self, targets: usize) -> anyhow::Result<Vec<usize>> {
        if targets == 1 || self.cluster.shards() == 1 {
            Ok(vec![self.cluster.leader(self.groups[0]).await?])
        } else {
            Ok((0..self.cluster.nodes.len()).collect())
        }
    }
}

#[async_trait]
impl Servers for Running {
    fn pids(&self) -> Vec<u32> {
        self.cluster.pids()
    }

    async fn publishers(&mut self, targets: usize) -> anyhow::Result<Vec<Box<dyn Publisher>>> {
        let edges = self.edges(targets).await?;
        let mut all: Vec<Box<dyn Publisher>> = Vec::new();
        for number in 0..self.publishers {
            let node = &self.cluster.nodes[edges[number % edges.len()]];
            let client: Client = clients::publisher(&[node], number).await?;
            all.push(Box::new(Sender::new(
                client,
                &self.groups[..targets],
                self.texts,
            )));
        }
        Ok(all)
    }

    async fn subscriber(&mut self) -> anyhow::Result<Box<dyn Subscriber>> {
        let edge = self.edges(1).await?[0];
        let node = &self.cluster.nodes[edge];
        let reader = Reader::connect(node, self.groups[0], Start::Recent(0)).await?;
        Ok(Box::new(reader))
    }

    async fn user(&mut self, publisher: usize) -> anyhow::Result<User> {
        let edges = self.edges(self.groups.len()).await?;
        let node = &self.cluster.nodes[edges[publisher % edges.len()]];
        let client = clients::publisher(&[node], publisher).await?;
        let groups = self.groups.iter().map(|id| client.group(*id)).collect();
        Ok(User { client, groups })
    }

    fn must_run(&mut self) -> anyhow::Result<()> {
        self.cluster.must_run()
    }

    async fn stop(self: Box<Self>) -> anyhow::Result<()> {
        self.cluster.stop().await
    }
}
