//! Starts, watches and stops the nodes of the demo. Each node is a process of this program
//! with its own data folder and ports.

mod child;
mod ready;

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::cluster::{Cluster, Member, Place};
use super::ports;
use super::regions;
use super::wan::{Carried, Proxy, Wan};
use child::Child;
pub(super) use child::become_node;
use folkmoot_ops::AdminClient;

/// Time between two checks of the processes.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// The supervisor kills a node that takes longer than this to stop.
const GRACE: Duration = Duration::from_secs(20);
/// The supervisor gives up on a node after this many starts.
const STARTS_MAX: u32 = 20;

/// Describes the nodes to start.
#[derive(Debug, Clone)]
pub struct Plan {
    /// Path of the program `folkmoot`.
    pub program: PathBuf,
    /// Number of regions. They have the first of [`regions::NAMES`].
    pub regions: usize,
    /// Number of nodes in each region.
    pub per_region: usize,
    /// Number of shards in each region.
    pub shards: u32,
    /// Folder for the data folders and the log files of the nodes.
    pub folder: PathBuf,
    /// Additional flags for all nodes.
    pub flags: Vec<String>,
}

/// A node and the proxies that delay its packets from other regions.
struct Site {
    place: Place,
    quic: Proxy,
    gossip: Proxy,
    local_http: SocketAddr,
}

/// The running nodes. Dropping this kills them.
pub struct Supervisor {
    children: Vec<Child>,
    /// Kept here because they stop when they are dropped.
    proxies: Vec<Proxy>,
}

impl Supervisor {
    /// Starts all nodes and waits until each node knows all others.
    ///
    /// # Errors
    /// When a node does not start. The error has the last lines of all logs.
    pub async fn start(plan: &Plan, wan: &Arc<Wan>) -> anyhow::Result<(Self, Cluster)> {
        let sites = sites(plan, wan).await?;
        let mut supervisor = Self {
            children: Vec::new(),
            proxies: Vec::new(),
        };
        let members = match supervisor.start_all(plan, sites).await {
            Ok(members) => members,
            Err(error) => {
                let logs = supervisor.log_tails();
                return Err(error.context(format!("the nodes did not start\n{logs}")));
            }
        };
        let cluster = Cluster::of(plan.regions, members).await?;
        Ok((supervisor, cluster))
    }

    async fn start_all(&mut self, plan: &Plan, sites: Vec<Site>) -> anyhow::Result<Vec<Member>> {
        let flags: Vec<Vec<String>> = sites.iter().map(|site| flags(plan, site)).collect();
        let mut places = Vec::with_capacity(sites.len());
        for site in sites {
            places.push(site.place);
            self.proxies.extend([site.quic, site.gossip]);
        }
        let Some((first, _)) = places.split_first() else {
            bail!("the demo needs at least one node");
        };
        child::run(&plan.program, "init", &flags[0]).await?;
        for (at, place) in places.iter().enumerate() {
            let mut extra = Vec::new();
            if at > 0 {
                let answer = first
                    .api
                    .post("/v1/tokens", &json!({ "region": "" }))
                    .await?;
                let token = answer["token"]
                    .as_str()
                    .context("the first node returned no join token")?;
                extra.push(format!("--join={}", first.listen));
                extra.push(format!("--token={token}"));
            }
            let log = plan.folder.join(format!("{}.log", place.name));
            let all = (&flags[at][..], &extra[..]);
            let child = Child::start(&plan.program, &place.name, all, log)?;
            self.children.push(child);
            ready::wait_for_node(place, &mut self.children).await?;
        }
        let mut members = Vec::with_capacity(places.len());
        for place in places {
            members.push(Member::of(place).await?);
        }
        ready::wait_for_cluster(plan, &members, &mut self.children).await?;
        Ok(members)
    }

    /// Starts killed nodes again. Returns the reason when a node stops by itself.
    pub async fn watch(&mut self) -> anyhow::Error {
        loop {
            sleep(CHECK_INTERVAL).await;
            for child in &mut self.children {
                match child.keep_alive(STARTS_MAX) {
                    Ok(None) => {}
                    Ok(Some(status)) => {
                        let name = child.name();
                        eprintln!("{name} was killed ({status}): starting it again");
                    }
                    Err(error) => return error,
                }
            }
        }
    }

    /// The process ids of the nodes.
    #[must_use]
    pub fn pids(&self) -> Vec<u32> {
        self.children.iter().filter_map(Child::pid).collect()
    }

    /// Stops all nodes. Kills nodes that do not stop in time.
    ///
    /// # Errors
    /// When it had to kill a node. The error has the last lines of all logs.
    pub async fn stop(mut self) -> anyhow::Result<()> {
        for child in &self.children {
            child.terminate();
        }
        let deadline = Instant::now() + GRACE;
        let mut killed = Vec::new();
        for child in &mut self.children {
            if !child.stopped_by(deadline).await? {
                killed.push(child.name().to_owned());
            }
        }
        if killed.is_empty() {
            return Ok(());
        }
        bail!(
            "killed {}, because it did not stop within {} s\n{}",
            killed.join(", "),
            GRACE.as_secs(),
            self.log_tails()
        )
    }

    fn log_tails(&self) -> String {
        self.children.iter().map(Child::log_tail).collect()
    }
}

/// Chooses the ports and the folders, and starts the proxies.
async fn sites(plan: &Plan, wan: &Arc<Wan>) -> anyhow::Result<Vec<Site>> {
    let mut sites = Vec::new();
    for region in 0..plan.regions {
        for number in 1..=plan.per_region {
            let name = format!("{}-{number}", regions::NAMES[region]);
            let (listen, gossip, admin) = (ports::free()?, ports::free()?, ports::free()?);
            wan.place(listen, region);
            wan.place(gossip, region);
            let place = Place {
                folder: plan.folder.join(&name),
                name,
                region,
                listen,
                gossip,
                admin,
                api: AdminClient::at(admin, true)?,
            };
            sites.push(Site {
                place,
                quic: wan.proxy(Carried::Quic, region, listen).await?,
                gossip: wan.proxy(Carried::Gossip, region, gossip).await?,
                local_http: ports::free()?,
            });
        }
    }
    Ok(sites)
}

fn flags(plan: &Plan, site: &Site) -> Vec<String> {
    let place = &site.place;
    let path = |path: &Path| path.display().to_string();
    let mut flags = vec![
        format!("--data={}", path(&place.folder)),
        format!("--name={}", place.name),
        format!("--region={}", regions::NAMES[place.region]),
        format!("--listen={}", place.listen),
        format!("--gossip={}", place.gossip),
        format!("--admin={}", place.admin),
        format!("--local-http={}", site.local_http),
        "--sign-in-by-name=loopback".to_owned(),
        // The demo calls nothing outside this machine.
        "--link-previews=off".to_owned(),
        format!("--advertise={}", site.quic.addr()),
        format!("--advertise-gossip={}", site.gossip.addr()),
        format!("--shards={}", plan.shards),
        "--follow=full".to_owned(),
        // A single node represents a region with several nodes, where commits wait for no
        // other region.
        "--survival-goal=node".to_owned(),
    ];
    flags.extend(plan.flags.iter().cloned());
    flags
}
