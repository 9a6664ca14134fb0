//! Starts, watches and stops the nodes of the demo. Each node is a process of this program
//! with its own data folder and ports.
//!
//! Tests and benchmarks start their nodes in the same way, with [`Launch`] and [`Process`].

mod launch;
mod process;
mod ready;

use std::net::SocketAddr;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::cluster::{Cluster, Member, Place};
use super::ports;
use super::regions;
use super::wan::{Carried, Proxy, Wan};
use folkmoot_ops::AdminClient;
pub use launch::Launch;
pub use process::{Process, clean_command, end_with_parent, open_log, until};

/// Time between two checks of the processes.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// The supervisor gives up on a node after this many starts.
const STARTS_MAX: u32 = 20;

/// Describes the nodes to start.
#[derive(Debug, Clone)]
pub struct Plan {
    /// Path of the program `folkmoot`.
    pub program: PathBuf,
    /// Number of regions. Their names are the first ones of [`regions::NAMES`].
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
    program: PathBuf,
    processes: Vec<Process>,
    /// For each process: its launch settings, and the number of times that it has been started.
    launches: Vec<(Launch, u32)>,
    /// The nodes' proxies, which are kept here because dropping one stops it.
    proxies: Vec<Proxy>,
}

impl Supervisor {
    /// Starts all nodes and waits until each node knows all others.
    ///
    /// # Errors
    /// When a node does not start. The error has the last lines of its log.
    pub async fn start(plan: &Plan, wan: &Arc<Wan>) -> anyhow::Result<(Self, Cluster)> {
        let sites = sites(plan, wan).await?;
        let mut supervisor = Self {
            program: plan.program.clone(),
            processes: Vec::new(),
            launches: Vec::new(),
            proxies: Vec::new(),
        };
        let members = supervisor.start_all(plan, sites).await;
        let members = members.context("the nodes did not start")?;
        let cluster = Cluster::of(plan.regions, members).await?;
        Ok((supervisor, cluster))
    }

    async fn start_all(&mut self, plan: &Plan, sites: Vec<Site>) -> anyhow::Result<Vec<Member>> {
        ensure!(!sites.is_empty(), "the demo needs at least one node");
        let mut members = Vec::with_capacity(sites.len());
        for site in sites {
            let launch = launch(plan, &site);
            self.proxies.extend([site.quic, site.gossip]);
            let mut once = Vec::new();
            match self.launches.first() {
                None => launch.init(command(&plan.program))?,
                Some((founder, _)) => once = founder.invitation().await?,
            }
            self.processes
                .push(launch.start(command(&plan.program), &once)?);
            let reasons = || async { Ok(launch.ready().await.err()) };
            let ready = until(&mut self.processes, reasons).await;
            ready.with_context(|| format!("waiting for {}", site.place.name))?;
            self.launches.push((launch, 1));
            members.push(Member::of(site.place).await?);
        }
        ready::wait_for_cluster(plan, &members, &mut self.processes).await?;
        Ok(members)
    }

    /// Starts killed nodes again. Returns the reason when a node stops by itself, which it does
    /// only after a fatal error.
    pub async fn watch(&mut self) -> anyhow::Error {
        loop {
            sleep(CHECK_INTERVAL).await;
            if let Err(error) = self.keep_alive() {
                return error;
            }
        }
    }

    fn keep_alive(&mut self) -> anyhow::Result<()> {
        for (process, (launch, starts)) in self.processes.iter_mut().zip(&mut self.launches) {
            let Some(status) = process.ended() else {
                continue;
            };
            if status.signal().is_none() || *starts >= STARTS_MAX {
                return process.must_run();
            }
            eprintln!(
                "{} was killed ({status}): starting it again",
                process.name()
            );
            *starts += 1;
            *process = launch.start(command(&self.program), &[])?;
        }
        Ok(())
    }

    /// The process ids of the nodes.
    #[must_use]
    pub fn pids(&self) -> Vec<u32> {
        self.processes.iter().filter_map(Process::pid).collect()
    }

    /// Stops all nodes. Kills nodes that do not stop in time.
    ///
    /// # Errors
    /// When it had to kill a node. The error has the last lines of its log.
    pub async fn stop(self) -> anyhow::Result<()> {
        let stopping: JoinSet<_> = self.processes.into_iter().map(Process::stop).collect();
        stopping.join_all().await.into_iter().collect()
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

fn launch(plan: &Plan, site: &Site) -> Launch {
    let place = &site.place;
    let mut flags = vec![
        format!("--name={}", place.name),
        format!("--region={}", regions::NAMES[place.region]),
        format!("--local-http={}", site.local_http),
        "--sign-in-by-name=loopback".to_owned(),
        // The demo calls nothing outside this machine.
        "--link-previews=off".to_owned(),
        format!("--advertise={}", site.quic.addr()),
        format!("--advertise-gossip={}", site.gossip.addr()),
        format!("--shards={}", plan.shards),
        "--follow=full".to_owned(),
        // Each single node stands in for a region with several nodes, whose commits would not wait
        // for another region.
        "--survival-goal=node".to_owned(),
    ];
    flags.extend(plan.flags.iter().cloned());
    Launch {
        data: place.folder.clone(),
        log: plan.folder.join(format!("{}.log", place.name)),
        listen: place.listen,
        gossip: place.gossip,
        admin: place.admin,
        flags,
    }
}

/// A command of this program in a separate process group, so that Ctrl-C in the terminal
/// reaches only the demo.
fn command(program: &Path) -> Command {
    let mut command = clean_command(program);
    command
        .args(["demo", "--as-node", &std::process::id().to_string(), "--"])
        .process_group(0);
    command
}

/// Turns this process into a node that stops when the demo ends. Returns only if this fails.
pub(super) fn become_node(demo: u32, args: &[String]) -> anyhow::Error {
    let program = std::env::current_exe().context("the path of this program");
    match end_with_parent(demo).and(program) {
        Ok(program) => Command::new(program).args(args).exec().into(),
        Err(error) => error,
    }
}
