//! A cluster of a few nodes in one region.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_client::GroupId;
use folkmoot_demo::ports;
use folkmoot_demo::supervisor::Launch;
use folkmoot_ops::AdminClient;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::{Folkmoot, flags_without_limits};
use crate::peer::Setup;
use crate::process::{self, Server};

const REGION: &str = "bench";
/// Interval between two requests to the nodes.
const LOOK: Duration = Duration::from_millis(5);
/// Time within which a new leader has taken over.
const PASSED: Duration = Duration::from_secs(10);

/// A node, with its addresses for clients and operators.
pub(crate) struct Node {
    name: String,
    pub(crate) listen: SocketAddr,
    launch: Launch,
    api: AdminClient,
    /// The number of the node in the cluster.
    id: u64,
    /// The fingerprint of its certificate for clients.
    pub(crate) fingerprint: String,
}

/// The processes.
pub(crate) struct Cluster {
    servers: Vec<Server>,
    pub(crate) nodes: Vec<Node>,
    program: PathBuf,
    shards: usize,
    voters: usize,
    core: Option<usize>,
}

impl Cluster {
    /// Starts all nodes with these additional flags, and waits until every shard has
    /// all its voters.
    pub(crate) async fn start(
        product: &Folkmoot,
        setup: &Setup,
        flags: Vec<String>,
    ) -> anyhow::Result<Self> {
        let program = product.program();
        let (shards, voters) = (product.shards, product.voters.unwrap_or(setup.replicas));
        let [certificate, key] = write_certificate(&setup.folder)?;
        let common = vec![
            format!("--certificate={}", certificate.display()),
            format!("--certificate-key={}", key.display()),
            format!("--region={REGION}"),
            format!("--shards={shards}"),
            format!("--voters={voters}"),
            "--log=warn".to_owned(),
        ];
        let flags = [common, flags_without_limits(program).await?, flags].concat();
        let mut cluster = Self {
            servers: Vec::new(),
            nodes: Vec::new(),
            program: program.to_owned(),
            shards,
            voters,
            core: setup.core,
        };
        for number in 0..setup.replicas {
            let mut node = Node::new(number, &setup.folder, &flags)?;
            let mut once = Vec::new();
            match cluster.nodes.first() {
                None => node.launch.init(process::command(program, None)?)?,
                Some(first) => once = first.launch.invitation().await?,
            }
            cluster.servers.push(cluster.run(&node, &once)?);
            let api = &node.api;
            process::until(&mut cluster.servers, || async move {
                let status = api.get("/v1/status").await?;
                let is_known = status["nodes"].as_u64() > Some(0);
                Ok((!is_known).then(|| format!("status: {status}")))
            })
            .await?;
            node.meet().await?;
            cluster.nodes.push(node);
        }
        cluster.wait_whole().await?;
        if let Some(count) = product.words {
            cluster.set_words(count).await?;
        }
        Ok(cluster)
    }

    /// Adds a list that refuses words of 7 to 10 letters. Every tenth entry is a phrase.
    async fn set_words(&mut self, count: u16) -> anyhow::Result<()> {
        let entry = |number: u16| {
            let bits = (u64::from(number) + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
            let letter = |place: u16| char::from(b'a' + ((bits >> (5 * place)) % 26) as u8);
            let word: String = (0..7 + number % 4).map(letter).collect();
            if number.is_multiple_of(10) {
                word + " now"
            } else {
                word
            }
        };
        let words: Vec<String> = (0..count).map(entry).collect();
        let (api, list) = (
            &self.nodes[0].api,
            &json!({ "name": "bench", "words": words }),
        );
        // A new cluster takes lists a moment after its start.
        process::until(&mut self.servers, || async move {
            let refusal = api.post("/v1/word-lists", list).await.err();
            Ok(refusal.map(|error| format!("the word list: {error:#}")))
        })
        .await
    }

    fn run(&self, node: &Node, once: &[String]) -> anyhow::Result<Server> {
        let command = process::command(&self.program, self.core)?;
        node.launch.start(command, once)
    }

    /// Waits until every node sees all others, and every shard has a leader.
    pub(crate) async fn wait_whole(&mut self) -> anyhow::Result<()> {
        let (nodes, shards, voters) = (&self.nodes, self.shards, self.voters);
        process::until(&mut self.servers, || async move {
            for node in nodes {
                if let Some(missing) = node.missing(nodes.len(), shards, voters).await? {
                    return Ok(Some(format!("{}: {missing}", node.name)));
                }
            }
            Ok(None)
        })
        .await
    }

    /// The seq of the group's last entry.
    pub(super) async fn head(&self, group: GroupId) -> anyhow::Result<u64> {
        let leader = &self.nodes[self.leader(group).await?];
        let shown = leader.api.get(&format!("/v1/groups/{group}")).await?;
        shown["seq"].as_u64().context("the group has no head")
    }

    /// Kills a node, and waits until the process has ended.
    pub(super) async fn kill(&mut self, at: usize) -> anyhow::Result<()> {
        self.servers[at].kill().await
    }

    /// Stops a node cleanly, and waits until the process has ended.
    pub(super) async fn terminate(&mut self, at: usize) -> anyhow::Result<()> {
        self.servers[at].terminate().await
    }

    /// Stops a node cleanly, and starts it again. It is not ready yet when this returns.
    pub(crate) async fn restart(&mut self, at: usize) -> anyhow::Result<()> {
        self.terminate(at).await?;
        self.servers[at] = self.run(&self.nodes[at], &[])?;
        Ok(())
    }

    /// Restarts a node. Waits until its copy of the group has everything that
    /// the others had at the start.
    pub(super) async fn again(&mut self, at: usize, group: GroupId) -> anyhow::Result<()> {
        self.servers[at] = self.run(&self.nodes[at], &[])?;
        self.wait_whole().await?;
        let wanted = self.head(group).await?;
        let node = &self.nodes[at];
        let path = &format!("/v1/groups/{group}?node={}", node.id);
        process::until(&mut self.servers, || async move {
            let seq = node.api.get(path).await?["seq"].as_u64();
            Ok((seq < Some(wanted)).then(|| format!("its copy has {seq:?} of {wanted} entries")))
        })
        .await
    }

    /// The node that leads the shard of a group, according to that node itself, because
    /// the others may be behind. During a change of leaders, no node may claim it.
    pub(super) async fn leader(&self, group: GroupId) -> anyhow::Result<usize> {
        let path = format!("/v1/groups/{group}");
        let shard = self.nodes[0].api.get(&path).await?["shard"].clone();
        let give_up = Instant::now() + PASSED;
        while Instant::now() < give_up {
            if let Some(at) = self.leads(&shard).await? {
                return Ok(at);
            }
            sleep(LOOK).await;
        }
        bail!(
            "shard {shard} of the group has no leader for {} s",
            PASSED.as_secs()
        )
    }

    /// The node that claims to lead a shard.
    async fn leads(&self, shard: &Value) -> anyhow::Result<Option<usize>> {
        for (at, node) in self.nodes.iter().enumerate() {
            let shards = node.api.get("/v1/shards").await?;
            let leads = |s: &Value| s["shard"] == *shard && s["leader"].as_u64() == Some(node.id);
            if list(&shards, "shards").iter().any(leads) {
                return Ok(Some(at));
            }
        }
        Ok(None)
    }

    /// The shards of these groups.
    pub(crate) async fn shards_of(
        &self,
        groups: impl Iterator<Item = GroupId>,
    ) -> anyhow::Result<BTreeMap<GroupId, u64>> {
        let mut shards = BTreeMap::new();
        for group in groups {
            let shown = self.nodes[0]
                .api
                .get(&format!("/v1/groups/{group}"))
                .await?;
            let shard = shown["shard"].as_u64().context("the group has no shard")?;
            shards.insert(group, shard);
        }
        Ok(shards)
    }

    /// Index of the last payload that the leader of a group's shard has applied.
    pub(crate) async fn applied(&self, group: GroupId) -> anyhow::Result<u64> {
        let leader = &self.nodes[self.leader(group).await?];
        let shown = leader.api.get(&format!("/v1/groups/{group}")).await?;
        let shards = leader.api.get("/v1/shards").await?;
        let of_group = |shard: &&Value| shard["shard"] == shown["shard"];
        let shard = list(&shards, "shards").iter().find(of_group);
        let applied = shard.and_then(|shard| shard["applied"].as_u64());
        applied.context("the shard has applied nothing")
    }

    /// The number of messages in a group, according to its home.
    pub(crate) async fn count(&self, group: GroupId) -> anyhow::Result<u64> {
        let leader = &self.nodes[self.leader(group).await?];
        let shown = leader.api.get(&format!("/v1/groups/{group}")).await?;
        shown["count"]
            .as_u64()
            .context("the group has no message count")
    }

    /// Splits a shard in the middle. Returns the number of the new shard when the
    /// cluster knows its leader.
    pub(crate) async fn split(&self, shard: u64) -> anyhow::Result<u64> {
        let api = &self.nodes[0].api;
        let path = format!("/v1/shards/{shard}/split");
        let asked = api.post(&path, &json!({})).await?;
        let child = asked["new_shard"]
            .as_u64()
            .context("the answer names no new shard")?;
        loop {
            let shards = api.get("/v1/shards").await?;
            let mut shards = list(&shards, "shards").iter();
            let is_born =
                |one: &&Value| one["shard"].as_u64() == Some(child) && one["unborn"] == false;
            if shards.any(|one| is_born(&one)) {
                return Ok(child);
            }
            sleep(LOOK).await;
        }
    }

    /// Enforces that no message stays longer than this.
    pub(crate) async fn keep_only(&self, seconds: u64) -> anyhow::Result<()> {
        let limits =
            json!({ "keep_seconds": seconds, "at_least_seconds": 0, "dissolved_seconds": 0 });
        for path in ["/v1/retention", "/v1/retention/enforce"] {
            self.nodes[0].api.post(path, &limits).await?;
        }
        Ok(())
    }

    /// The number of shards.
    pub(super) fn shards(&self) -> usize {
        self.shards
    }

    pub(crate) fn pids(&self) -> Vec<u32> {
        self.servers.iter().filter_map(Server::pid).collect()
    }

    pub(crate) fn must_run(&mut self) -> anyhow::Result<()> {
        self.servers.iter_mut().try_for_each(Server::must_run)
    }

    pub(crate) async fn stop(self) -> anyhow::Result<()> {
        // The founder stops last, because it has the meta shard.
        for server in self.servers.into_iter().rev() {
            server.stop().await?;
        }
        Ok(())
    }
}

impl Node {
    fn new(number: usize, folder: &Path, flags: &[String]) -> anyhow::Result<Self> {
        let name = format!("node-{}", number + 1);
        let launch = Launch {
            data: folder.join(&name),
            log: folder.join(format!("{name}.log")),
            listen: ports::free()?,
            gossip: ports::free()?,
            admin: ports::free()?,
            flags: [&[format!("--name={name}")], flags].concat(),
        };
        Ok(Self {
            name,
            listen: launch.listen,
            api: AdminClient::at(launch.admin, true)?,
            launch,
            id: 0,
            fingerprint: String::new(),
        })
    }

    /// Learns the node's number and certificate.
    async fn meet(&mut self) -> anyhow::Result<()> {
        let status = self.api.get("/v1/status").await?;
        self.id = status["node"].as_u64().context("the node has no number")?;
        let fingerprint = status["certificate"].as_str();
        self.fingerprint = fingerprint
            .context("the node has no certificate")?
            .to_owned();
        Ok(())
    }

    /// The part of the cluster that this node does not see yet.
    async fn missing(
        &self,
        nodes: usize,
        of: usize,
        voters: usize,
    ) -> anyhow::Result<Option<String>> {
        let answer = self.api.get("/v1/nodes").await?;
        let alive = list(&answer, "nodes")
            .iter()
            .filter(|node| node["state"] == "alive")
            .count();
        if alive != nodes {
            return Ok(Some(format!("sees {alive} of {nodes} nodes alive")));
        }
        let answer = self.api.get("/v1/shards").await?;
        let shards = list(&answer, "shards");
        if shards.len() != of {
            return Ok(Some(format!("sees {} of {of} shards", shards.len())));
        }
        let unfit = shards.iter().find(|shard| {
            list(shard, "voters").len() != voters || shard["leader"].as_u64() == Some(0)
        });
        Ok(unfit.map(|shard| format!("shard: {shard}")))
    }

    /// The path of its store, for reading after the node has ended.
    pub(crate) fn store(&self) -> PathBuf {
        self.launch.data.join("db")
    }

    /// A token for a user.
    pub(crate) async fn user(&self, subject: &str) -> anyhow::Result<String> {
        let asked = json!({ "subject": subject });
        let answer = self.api.post("/v1/client-token", &asked).await?;
        match answer["token"].as_str() {
            Some(token) => Ok(token.to_owned()),
            None => bail!("the node returned no token"),
        }
    }
}

/// Writes one certificate for all nodes, so that a client can move from any node to any
/// other. Returns the files of the certificate and of its key.
fn write_certificate(folder: &Path) -> anyhow::Result<[PathBuf; 2]> {
    let pair = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
    let made = rcgen::CertificateParams::new(["127.0.0.1".to_owned()])?
        .self_signed(&pair)
        .context("creating a certificate")?;
    let [certificate, key] =
        ["certificate.pem", "certificate-key.pem"].map(|name| folder.join(name));
    std::fs::write(&certificate, made.pem())?;
    std::fs::write(&key, pair.serialize_pem())?;
    Ok([certificate, key])
}

fn list<'a>(answer: &'a Value, key: &str) -> &'a [Value] {
    answer[key].as_array().map_or(&[], Vec::as_slice)
}
