//! All machines: the nodes of one cluster.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context;
use folkmoot_demo::cluster::{Cluster, Member};
use folkmoot_demo::regions;
use folkmoot_demo::wan::Wan;
use parking_lot::Mutex;
use rustix::process::Signal;
use serde_json::Value;
use tokio::time::{Instant, sleep};

use super::lab::{self, REGIONS, Space};
use super::layout::Layout;
use super::machine::Machine;
use super::options::Options;
use super::rules::Rules;

const LOOK: Duration = Duration::from_millis(100);
/// The cluster starts, or recovers, within this time.
pub const PATIENCE: Duration = Duration::from_secs(90);

/// The machines.
pub struct Field {
    /// By region, then by number.
    pub machines: Vec<Machine>,
    /// Their number and their regions.
    pub layout: Layout,
    /// The current binary, and the one for the next rolling restart.
    binaries: Mutex<[PathBuf; 2]>,
    /// Whether an older build cannot run again after the first rolling restart.
    pub upgrades: bool,
}

impl Field {
    /// Creates the network and the machines, and starts a node on each.
    ///
    /// # Errors
    /// If something cannot be created, or the nodes do not find each other.
    pub async fn start(
        folder: &Path,
        binaries: [PathBuf; 2],
        options: &Options,
    ) -> anyhow::Result<Self> {
        lab::build()?;
        let layout = options.layout();
        let wan = Wan::new(layout.regions, options.wan);
        let mut machines = Vec::new();
        for region in 0..layout.regions {
            for number in 1..=layout.per_region {
                let name = format!("{}-{number}", regions::NAMES[region]);
                let space = Space::make(&name, region, number)?;
                machines.push(Machine::make(space, folder, &wan, options)?);
            }
        }
        let field = Self {
            machines,
            layout,
            binaries: Mutex::new(binaries),
            upgrades: options.next.is_some(),
        };
        field.found().await?;
        Ok(field)
    }

    async fn found(&self) -> anyhow::Result<()> {
        let binary = self.binary();
        for (at, machine) in self.machines.iter().enumerate() {
            let mut extra = Vec::new();
            if at == 0 {
                machine.init(&binary)?;
            } else {
                extra = self.invitation().await?;
            }
            machine.start(&binary, &extra)?;
            machine.becomes_ready(PATIENCE).await?;
            machine.keep_certificate()?;
        }
        self.is_whole(PATIENCE).await.map(drop)
    }

    /// The current binary.
    #[must_use]
    pub fn binary(&self) -> PathBuf {
        self.binaries.lock()[0].clone()
    }

    /// Switches to the next binary for all further starts, and returns it.
    pub fn change_binary(&self) -> PathBuf {
        let mut binaries = self.binaries.lock();
        match self.upgrades {
            true => binaries[0] = binaries[1].clone(),
            false => binaries.swap(0, 1),
        }
        binaries[0].clone()
    }

    /// Flags with which a node joins.
    ///
    /// # Errors
    /// If the founder returns no token.
    pub async fn invitation(&self) -> anyhow::Result<Vec<String>> {
        self.founder()?.launch().invitation().await
    }

    /// The founder, which has the meta shard.
    ///
    /// # Errors
    /// If there are no machines.
    pub fn founder(&self) -> anyhow::Result<&Machine> {
        self.machines.first().context("a field has machines")
    }

    /// Machines of a region.
    pub fn of_region(&self, region: usize) -> impl Iterator<Item = &Machine> {
        (self.machines.iter()).filter(move |machine| machine.space.region == region)
    }

    /// The cluster, in the form that the clients need.
    ///
    /// # Errors
    /// If a node does not answer.
    pub async fn cluster(&self) -> anyhow::Result<Cluster> {
        let mut members = Vec::new();
        for machine in &self.machines {
            members.push(Member::of(machine.place()?).await?);
        }
        Cluster::of(self.layout.regions, members).await
    }

    /// Waits until every node is ready and sees all others, and every shard has its
    /// voters. Returns what was missing last.
    ///
    /// # Errors
    /// If something is still missing after this time.
    pub async fn is_whole(&self, within: Duration) -> anyhow::Result<String> {
        let end = Instant::now() + within;
        let mut last = String::new();
        while let Some(why) = self.lacks().await {
            anyhow::ensure!(Instant::now() < end, "the cluster has not recovered: {why}");
            last = why;
            sleep(LOOK).await;
        }
        Ok(last)
    }

    /// Removes what a failed fault may have left behind.
    ///
    /// # Errors
    /// If that fails.
    pub fn revive(&self) -> anyhow::Result<()> {
        for machine in &self.machines {
            machine.space.filter(&Rules::default())?;
            (0..REGIONS).try_for_each(|to| machine.space.set_route(to, true))?;
            machine.clock.set(0)?;
            match machine.ended()? {
                Some(_) => machine.start(&self.binary(), &[])?,
                None => machine.signal(Signal::CONT)?,
            }
        }
        Ok(())
    }

    async fn lacks(&self) -> Option<String> {
        for machine in &self.machines {
            let name = machine.name();
            match machine.ended() {
                Ok(None) => {}
                Ok(Some(status)) => {
                    return Some(format!("{name} ended ({status}): {}", machine.last_words()));
                }
                Err(error) => return Some(format!("{name}: {error:#}")),
            }
            if let Err(why) = machine.ready().await {
                return Some(format!("{name} is not ready: {why}"));
            }
            match lacks(machine, self.layout).await {
                Ok(None) => {}
                Ok(Some(why)) => return Some(format!("{name} {why}")),
                Err(error) => return Some(format!("{name}: {error:#}")),
            }
        }
        None
    }
}

async fn lacks(machine: &Machine, layout: Layout) -> anyhow::Result<Option<String>> {
    let api = machine.place()?.api;
    let list = |answer: &Value, key: &str| answer[key].as_array().cloned().unwrap_or_default();
    let nodes = list(&api.get("/v1/nodes").await?, "nodes");
    let alive = nodes.iter().filter(|node| node["state"] == "alive").count();
    if alive != layout.nodes() {
        return Ok(Some(format!("sees {alive} nodes alive")));
    }
    let shards = list(&api.get("/v1/shards").await?, "shards");
    // At least one shard in each region. The list leaves out the meta shard.
    if shards.len() < layout.regions {
        return Ok(Some(format!("sees {} shards", shards.len())));
    }
    let changing = |shard: &Value| {
        shard["next"]
            .as_array()
            .is_some_and(|next| !next.is_empty())
    };
    let shard = shards.iter().find(|shard| changing(shard));
    Ok(shard.map(|shard| format!("sees shard {} change its voters", shard["shard"])))
}
